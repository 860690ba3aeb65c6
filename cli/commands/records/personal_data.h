/* What `party export` and `erasure new party` share with each other and with the read commands. */
#ifndef CLI_COMMANDS_RECORDS_PERSONAL_DATA_H
#define CLI_COMMANDS_RECORDS_PERSONAL_DATA_H

#include "cli/common/session.h"
#include "cli/common/show.h"
#include "proto/persons.h"

enum {
    PERSONAL_EXPORT_FORMAT = 1,
    PERSONAL_EXPORT_BYTES_MAX = 1 << 30, /* it is built in memory */
};

/* Appends every readable record, as `ledger watch --json` prints it.
 * On failure, close the session. */
err watch_collect(struct session *s, json_t *records) ERR_MUST_USE;

/* Opens a person's session with the current list of nodes; otherwise as session_open. */
int access_log_open(const struct given *g, struct session *ret);

/* Appends each node's log, as `access-log show --json` prints it. Returns false if one has an
 * "error". */
bool access_log_collect(struct session *s, uint64_t deadline_s, json_t *nodes);

/* A line of `statement show --json`. */
json_t *posting_json(const struct posting *p);

/* Sets each record's "relation" to an enum relation. Records need "position" and "request_hash";
 * `requests` is as in ClassifyRequest. */
err personal_classify(struct session *s, const char *party, bool requests,
                      json_t *records) ERR_MUST_USE;

#endif
