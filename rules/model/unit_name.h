/* What the name of a unit looks like, for callers that have no registry to look it up in. */
#ifndef RULES_UNIT_NAME_H
#define RULES_UNIT_NAME_H

/* Whether the text is WORD or WORD/WORD, as "m3" and "EUR/m3". A word starts with a letter, so that
 * the last digits of "1 000" are not taken for a unit. */
bool unit_name_is_valid(const char *text);

#endif
