/* Releases up to 0.6 stored a people list as it was given, and guessed its encoding whenever they
 * read it. The ledger has commitments to the cells as they were decoded, so a stored list is still
 * decoded by that rule. Lists are now stored as UTF-8. */
#ifndef APPS_FORMATS_TABLE_STORED_TEXT_H
#define APPS_FORMATS_TABLE_STORED_TEXT_H

#include <stdio.h>

/* Whether a list's index, OWNER.db, lies beside the file. */
bool stored_text_has_index(const char *path);

/* Whether the file is a stored list of this contract, which may be NULL. Release 0.3 wrote no index
 * and no commitments, so there the user's own answer comes first. */
bool stored_text_is_at(const char *path, const char *contract);

/* Leaves `in` at the first character. */
const char *stored_text_encoding(FILE *in);

#endif
