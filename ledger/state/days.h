/* The ledger's calendar. The legal date of an event without a date is the day of its block in the
 * ledger's time zone. The genesis names the first zone. From feature level 2 the institutions can
 * change it (the setting `zone`), effective from the next block.
 *
 *   old zone  | 1 July          | 2 July               change at 00:30, an hour to the west:
 *   new zone  |    1 July          | 2 July            it would be 1 July again,
 *   ledger    | 1 July          | 2 July               and stays 2 July
 *
 * Days never go back, so a contract that was in force stays in force. No day is skipped either: a
 * change to the east begins the next day early by at most ZONE_STEP_MAX_S and an hour of summer
 * time, which leaves nearly half of it. Earlier zones are kept, so that a past decision is
 * explained with the day that it had.
 *
 * Stored in FAMILY_META under "zone/", u64 height of the block that changed it: u8 version, u32
 * legal day of that block, sized zone. Use this module only on the event loop. */
#ifndef LEDGER_STATE_DAYS_H
#define LEDGER_STATE_DAYS_H

#include "ledger/ledger.h"
#include "proto/genesis.h"
#include "rules/model/civil.h"

/* ---- public interface ---- */

/* Returns the zone of the next block, such as "Europe/Paris". The view is valid until a block is
 * applied. */
struct bytes ledger_zone(const struct ledger *l);

/* The legal day of an instant, in a block of that height. */
int32_t ledger_day(const struct ledger *l, uint64_t height, uint64_t now_ns);

/* ---- internal to ledger/ ---- */

enum {
    ZONE_BYTES_MAX = 32,         /* "America/Argentina/ComodRivadavia" */
    ZONE_STEP_MAX_S = 12 * 3600, /* between the standard times of the old zone and the new one */
};

struct days {
    struct zone_from {
        char zone[ZONE_BYTES_MAX + 1];
        bool is_known;
        struct civil_zone parsed; /* once, because every read asks for the day */
        uint64_t height;          /* of the block that set it, or 0; it applies to later ones */
        int32_t day;              /* no later block has an earlier day */
    } *list;                      /* owned; ascending */
    size_t count;
};

/* Initializes the list with the zone of the genesis. Fails with INVALID if that zone is unknown. */
err days_from_genesis(struct days *d, const struct genesis *genesis,
                      struct errtext *reterr) ERR_MUST_USE;

/* Frees; accepts an all-zero struct. */
void days_done(struct days *d);

/* Reads the stored changes. Fails with CORRUPT or IO. */
err days_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Returns the zone of a block of that height. Pass UINT64_MAX for the latest one decided. */
const struct zone_from *days_zone(const struct days *d, uint64_t height);

/* Changes the zone from the next block on. The zone must be known. The change goes into the block's
 * batch. */
void zone_put(struct ledger *l, struct bytes zone);

#endif
