/* Remembers whom a pruning has erased from a list, so that an old spreadsheet does not bring her
 * back unnoticed. An erasure mark would do that, but names her on the ledger for another period.
 * An unregistered list has no marks, so `directory forget` records its erasures here too.
 *
 * The file has a hash of owner and party for each, and nothing of her row. An entry goes when the
 * floor has passed the day of the erasure, as a mark does. */
#ifndef APPS_COMMON_DIRECTORY_PRUNED_PEOPLE_H
#define APPS_COMMON_DIRECTORY_PRUNED_PEOPLE_H

#include <jansson.h>

#include "apps/common/directory/registry.h"
#include "storage/folder.h"

#define PRUNED_PEOPLE_FILE "pruned.json"

struct pruned_people {
    const char *owner;
    const json_t *parties; /* an array */
    int32_t today, floor;
};

/* Adds them, and drops the entries from before the floor. Needs the folder's lock. CORRUPT, IO. */
err pruned_people_record(struct folder *folder, const struct pruned_people *pruned,
                         struct errtext *reterr) ERR_MUST_USE;

/* A new object, which is empty without a file. The caller frees it either way. CORRUPT. */
err pruned_people_load(const struct folder *folder, json_t **ret,
                       struct errtext *reterr) ERR_MUST_USE;

bool pruned_people_has(const json_t *loaded, const struct succession *owners, const char *party);

#endif
