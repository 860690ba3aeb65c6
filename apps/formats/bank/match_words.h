/* Carries out what a person has decided (apps/formats/bank/match.h). Assigning, splitting, skipping
 * and undoing are one act: the item's shares are undone, and the new ones booked. */
#ifndef APPS_FORMATS_BANK_MATCH_WORDS_H
#define APPS_FORMATS_BANK_MATCH_WORDS_H

#include "apps/formats/bank/match.h"

/* Sets the word's `is_used` if its item exists, and m->failure if it cannot be carried out. A word
 * that makes a return is taken only with `of_returns`, and any other only without. Until then it
 * reserves its line. */
void match_take_word(struct match *m, struct match_word *w, bool of_returns);

/* Undoes all shares of a line that is struck, or sets m->failure. */
void match_strike(struct match *m, struct bank_line *line);

#endif
