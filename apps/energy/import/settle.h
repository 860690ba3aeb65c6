/* Settles the days that a community lists in its table `unsettled`.
 *
 * Each `settle_day` event takes a day one step through the stages of community_days.rules, and does
 * nothing once the day is settled. No period is billed while one of its days is listed, so every
 * command whose events can list days ends with one of these:
 *
 *     if it submitted its events     settle_run
 *     if it writes them unsigned     settle_add_unsigned or settle_append_unsigned
 *
 * All do nothing for a contract without `settle_day`. They read only tables that both the organiser
 * and the grid operator may read. Reasons of failures are in the session's `why`. */
#ifndef APPS_ENERGY_IMPORT_SETTLE_H
#define APPS_ENERGY_IMPORT_SETTLE_H

#include <jansson.h>

#include "cli/common/unsigned.h"
#include "input/findings.h"

/* In the order in which a day passes them. */
enum settle_stage { SETTLE_COLLECT, SETTLE_SHARE, SETTLE_QUEUE, SETTLE_PRICE };

struct settle_request {
    struct law *law;
    /* If NULL, the organiser signs, or the grid operator if the profile has only that key. */
    const char *signer;
    /* The days to settle; CIVIL_DAY_MIN and CIVIL_DAY_MAX for all. */
    int32_t first, last;
    bool quiet; /* no progress on standard error */
};

/* For all days, with the default signer. */
struct settle_request settle_request_of(struct law *law);

struct settle_day {
    int32_t day;
    enum settle_stage stage;
    size_t next;   /* the first quarter-hour, or place in the queue, that the stage has not done */
    size_t meters; /* an upper bound on the number of meters with readings */
};

/* Ascending. */
struct settle_days {
    struct settle_day *items;
    size_t count;
};

/* The unsettled days of the request, in the arena. Fails with DENIED or TIMEOUT. */
err settle_list(const struct settle_request *r, struct arena *a,
                struct settle_days *ret) ERR_MUST_USE;

/* Returns the stage's name in the contract, such as "share". */
const char *settle_stage_name(enum settle_stage stage);

struct settle_result {
    size_t settled, left; /* days */
    size_t requests;
};

/* Submits `settle_day` until no day is left or none makes progress. Each day that is left gets an
 * error in `findings`, with its cause and fix. *ret is set also on failure. Fails with INVALID if
 * the profile lacks the signer's key. Can also fail with DENIED or TIMEOUT. */
err settle_run(const struct settle_request *r, struct findings *findings,
               struct settle_result *ret) ERR_MUST_USE;

/* Prints a line such as "3 days settled", if there were any days. */
void settle_print(const struct settle_result *result);

/* A new object: {"settled": 3, "left": 0}. */
json_t *settle_json(const struct settle_result *result);

/* ---- requests that are signed elsewhere ---- */

/* How many events settle a day at most, from the beginning of that stage. */
size_t settle_steps_max(enum settle_stage stage, size_t meters);

/* What the caller's earlier requests will do. A zeroed struct means that they add no unsettled
 * day. */
struct settle_forecast {
    /* They bring readings for these days, which they leave at that stage. `meters` is not used. */
    struct settle_days new_readings;
    /* They change a key, seller or price, which may add each day with readings in this span to
     * `unsettled`. */
    bool changes_days;
    int32_t first_changed, last_changed;
    size_t new_meters; /* the number of meters that those requests admit */
};

/* Adds enough `settle_day` events for the days that are listed now or will be. Fails with DENIED or
 * TIMEOUT. */
err settle_add_unsigned(const struct settle_request *r, const struct settle_forecast *forecast,
                        struct unsigned_requests *u) ERR_MUST_USE;

/* Like settle_add_unsigned, but appends to the file that the command has written with
 * unsigned_write. Can also fail with IO. */
err settle_append_unsigned(const struct settle_request *r,
                           const struct settle_forecast *forecast) ERR_MUST_USE;

#endif
