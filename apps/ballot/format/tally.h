/* The encrypted tally: the sum of the last ballot of each credential. */
#ifndef APPS_BALLOT_FORMAT_TALLY_H
#define APPS_BALLOT_FORMAT_TALLY_H

#include "apps/ballot/format/ballot.h"
#include "base/buf.h"
#include "base/map.h"

struct ballot_tally {
    size_t options;
    struct map last; /* by credential, 64 bytes per option; its count is the turnout */
};

void ballot_tally_init(struct ballot_tally *t, size_t options);

/* Takes a verified ballot, in place of an earlier one with its credential. */
void ballot_tally_add(struct ballot_tally *t, const struct ballot *b);

/* Appends the specification's `encrypted_tally`. */
void ballot_tally_print(const struct ballot_tally *t, struct buf *ret);

void ballot_tally_done(struct ballot_tally *t);

#endif
