/* The ballots on the ledger, in order. They are arguments of records, so a watch reads them. */
#ifndef APPS_BALLOT_ELECTION_BOARD_H
#define APPS_BALLOT_ELECTION_BOARD_H

#include "apps/ballot/election/election.h"
#include "apps/ballot/format/bel.h"

struct board_cursor {
    uint64_t position; /* of the next record */
    int64_t ballots;   /* read so far */
};

struct board_count {
    const char *tally;
    int64_t counted;
    json_t *discarded; /* objects with no, box and reason */
};

/* Checks every ballot against the roll (a JSON array), its proofs and the box's claims. Writes the
 * first copy of each valid one. */
err board_check(struct election *e, const char *roll, struct bel *out,
                struct board_count *ret) ERR_MUST_USE;

/* The numbers that a trustee has discarded, as the keys of an object. Seat 0: a majority. */
err board_discarded(struct election *e, int64_t seat, json_t **ret) ERR_MUST_USE;

/* Writes the ballots that are not discarded, without checking them. A `size_max` other than 0 stops
 * it at about that size; the session then makes no more calls. */
err board_copy(struct election *e, const json_t *discarded, uint64_t size_max,
               struct board_cursor *at, struct bel *out) ERR_MUST_USE;

/* The cursor before the first ballot. */
struct board_cursor board_start(const struct election *e);

#endif
