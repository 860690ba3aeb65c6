/* Expires what the bank commands note in a contract's folder (docs/reference/bank.md): decisions
 * about entries, the reasons why orders failed, and the accounts of bookings. An entry that was
 * never booked is an open case, and stays. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_EXPIRED_BANK_NOTES_H
#define APPS_COMMON_DIRECTORY_EXPIRED_BANK_NOTES_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "storage/folder.h"

#define REJECTIONS_FILE "bank-rejections.json"
#define RETURNS_FOLDER "returns/"
#define ORIGINS_FOLDER "entries/" /* a file YYYY-MM.json for each month */

struct expired_entries {
    struct law *law;
    struct folder *folder;
    int32_t floor;
    /* Private. */
    json_t *file;
    json_t *old; /* the days of the kept entries from before the floor */
};

/* Finds the kept entries from before the floor. Free it either way. CORRUPT. */
err expired_entries_find(struct expired_entries *e) ERR_MUST_USE;

size_t expired_entries_count(const struct expired_entries *e);

/* Deletes the assigned entries from before the floor, and the decisions except those of these
 * entries' days. The folder is locked since they were found. IO. */
err expired_decisions_delete(struct expired_entries *e) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void expired_entries_done(struct expired_entries *e);

/* Deletes the reasons of rejections and returns whose batch is not in the set. The folder is locked
 * since before the set was read. CORRUPT, IO. */
err expired_reasons_delete(struct folder *folder, const json_t *batches,
                           struct errtext *reterr) ERR_MUST_USE;

/* Deletes the accounts of the bookings of the months that end before the floor. They name no
 * person, so no hold keeps them. The folder is locked. IO. */
err expired_origins_delete(struct folder *folder, int32_t floor,
                           struct errtext *reterr) ERR_MUST_USE;

#endif
