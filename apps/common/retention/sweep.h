/* Sends a contract's events sweep_TABLE, by which the contract itself finds and deletes what has
 * expired (docs/reference/contracts/retention.md). Only public rows are read.
 *
 *   a pass:  restart > continue, many events in a request > until the public row says `done`
 *   a sweep: a pass over each table > again over those that a deletion since may have changed
 *
 * The cursor is in the contract, so an interrupted pass is resumed. Institutions that run the same
 * pass at once share it. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_SWEEP_H
#define APPS_COMMON_RETENTION_SWEEP_H

#include <jansson.h>

#include "apps/common/retention/floors.h"

/* Whether any table has a sweep. */
bool sweep_is_supported(const struct rules_program *program);

/* Whether today's version lets that party of its header sweep. */
bool sweep_allows(const struct law *law, const char *party, uint64_t now_ns);

struct sweep_request {
    struct law *law;
    const char *signer;
    const struct floors *floors; /* it deletes before `present`, or counts before `proposed` */
    int32_t governed_from;
    bool deletes;
    bool silent; /* no progress on standard error */
};

/* Appends {table, before, due, in_part, open, waiting, older} for each table whose kind has a
 * floor. `due` is the sum of all passes, without what an earlier command has deleted. A table that
 * could not be finished also has `fault`, or `contested` if other passes kept replacing this one.
 * If the array has the result of an earlier sweep, that is continued from the tables with waiting
 * rows, and replaced. DENIED, TIMEOUT. */
err sweep_contract(const struct sweep_request *request, json_t *tables) ERR_MUST_USE;

/* What the public rows say of the last passes, whoever made them. */
struct sweep_outcome {
    bool is_complete; /* each has ended, and has left nothing that was due before that day */
    int64_t open;     /* old rows of the given tables that stay for a reason of their own */
};

/* `tables` is a set of names, or NULL. A contract without sweeps is never complete. */
err sweep_read_outcome(const struct law *law, int32_t before, const json_t *tables,
                       struct sweep_outcome *ret) ERR_MUST_USE;

#endif
