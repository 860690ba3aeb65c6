/* What a new people list changes, and which accounts it gives to several people. */
#ifndef APPS_COMMON_DIRECTORY_LIST_CHANGES_H
#define APPS_COMMON_DIRECTORY_LIST_CHANGES_H

#include <jansson.h>

#include "apps/common/people/people.h"

enum { LIST_CHANGES_SHOWN_MAX = 10000 }; /* a job's response holds them; the counts are complete */

struct list_changes {
    size_t added, changed, removed;
    size_t accounts_before, accounts_lost;
    /* Owned. [{party, name, kind, account, mandate_removed?, lost?, fields: [{field, old, new}]}],
     * changed accounts first. Empty if there was nobody before. */
    json_t *items;
};

/* `lost` has the parties whose row in `before` is only the last known one (lost_change.h), so that
 * they change in any case. Each value says whether `after` gives her new bank details. */
struct list_changes list_changes_find(const struct people *before, const struct people *after,
                                      const json_t *lost);

/* Returns one of those items, as a new object. `before` is NULL for an added person, and `after`
 * for a removed one. */
json_t *list_changes_item(const struct person *before, const struct person *after);

/* For an item that replaces a signed row which the folder lacks. */
void list_changes_mark_lost(json_t *item, bool changes_account);

void list_changes_print(const json_t *items);

/* The sentence on what these changes make wait in a registered list, or NULL. */
const char *list_changes_waiting(const json_t *items);

/* A new array: [{iban, parties}]. */
json_t *shared_accounts_find(const struct people *people);

void shared_accounts_warn(const json_t *shared);

#endif
