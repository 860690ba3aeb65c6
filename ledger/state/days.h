/* The ledger's days: an event without a date has the day of its block, in the ledger's zone, as its
 * legal date. Genesis names the first zone; from level 2 on the institutions decide on another one
 * (the setting `zone`), which counts from the next block on.
 *
 *   old zone  | 1 July          | 2 July               change at 00:30, an hour to the west:
 *   new zone  |    1 July          | 2 July            it would be 1 July again,
 *   ledger    | 1 July          | 2 July               and stays 2 July
 *
 * Days never go back, for a contract that was in force stays so. And none is passed over: a change
 * to the east begins the next day early, by ZONE_STEP_MAX_S and an hour of summer time at most, so
 * that nearly half of it is left. Which zone counted when is kept: a decision of the past is told
 * with the day that it had.
 *
 * Stored in FAMILY_META under "zone/", u64 height of the block that changed it: u8 version, u32
 * legal day of that block, sized zone. Loop only. */
#ifndef LEDGER_STATE_DAYS_H
#define LEDGER_STATE_DAYS_H

#include "ledger/ledger.h"
#include "proto/genesis.h"
#include "rules/model/civil.h"

/* ---- for everybody ---- */

/* The zone that counts for the next block: "Europe/Paris". Lives until a block
 * is applied. */
struct bytes ledger_zone(const struct ledger *l);

/* The legal day of an instant, in a block of that height. */
int32_t ledger_day(const struct ledger *l, uint64_t height, uint64_t now_ns);

/* ---- for this folder ---- */

enum {
    ZONE_BYTES_MAX = 32,         /* "America/Argentina/ComodRivadavia" */
    ZONE_STEP_MAX_S = 12 * 3600, /* between the standard times of the old zone and the new one */
};

struct days {
    struct zone_from {
        char zone[ZONE_BYTES_MAX + 1];
        bool is_known;
        struct civil_zone parsed; /* once, because every read asks for the day */
        uint64_t height; /* of the block that changed it: it counts for later ones; genesis: 0 */
        int32_t day;     /* no block after that has an earlier one */
    } *list;             /* owned; ascending */
    size_t count;
};

/* The zone of genesis. INVALID. */
err days_found(struct days *d, const struct genesis *genesis, struct errtext *reterr) ERR_MUST_USE;

/* Frees; accepts an all-zero struct. */
void days_done(struct days *d);

/* Reads the stored changes. CORRUPT, IO. */
err days_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The zone that counts for a block of that height; UINT64_MAX: the last one decided on. */
const struct zone_from *days_zone(const struct days *d, uint64_t height);

/* Another zone, which is known, from the next block on. Into the batch. */
void zone_put(struct ledger *l, struct bytes zone);

#endif
