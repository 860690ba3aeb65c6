/* Makes an edit of one person part of the stored list.
 *
 * In a registered list, an edit first adds only a version that counts nowhere, and leaves the
 * owner's entry alone. It is adopted once her entry on the ledger has its commitment. So edits can
 * be signed in any order, and one that is never signed never reaches a resident or a download. */
#ifndef APPS_COMMON_DIRECTORY_LIST_ADOPTION_H
#define APPS_COMMON_DIRECTORY_LIST_ADOPTION_H

#include "apps/common/directory/list_in_force.h"

/* Puts this version of the party's row in the list, or removes the party if `version` is 0, and
 * records the change. Writes nothing to disk. */
void list_adopt(struct list_index *index, const char *party, int64_t version);

/* Reads the party's entry on the ledger, and adopts the party's edit if it is signed. */
err list_adopt_if_signed(struct list_in_force *list, const char *party) ERR_MUST_USE;

/* The same for the latest edits that await a signature; see index_pending. */
err list_adopt_signed(struct list_in_force *list, int most) ERR_MUST_USE;

#endif
