/* A contract's retention floors and legal holds (docs/reference/contracts/retention.md).
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_RETENTION_H
#define APPS_COMMON_RETENTION_RETENTION_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "clients/core/row_fields.h"
#include "input/figures.h"

bool retention_is_supported(const struct rules_program *program);

/* Whether it uses a table of that other contract. */
bool retention_reads(const struct rules_program *program, const char *contract);

/* False for a reader that has no retention period, because it uses only rows that are in force. */
bool retention_reader_needs_old_rows(const char *reader);

/* The first day from which every version has a retention floor. CIVIL_DAY_MIN: all have.
 * CIVIL_DAY_MAX: the last one has none. */
err retention_governed_from(struct law *law, int32_t *ret) ERR_MUST_USE;

/* First retained days, or NO_DAY. A kind without a floor makes `earliest` NO_DAY. */
struct retention_floors {
    int32_t earliest, latest;
};

/* Of one kind, or of all if it is NULL. A contract without retention has none. */
err retention_read_floors(const struct law *law, const char *kind,
                          struct retention_floors *ret) ERR_MUST_USE;

/* Adds the sum of the forgotten bank entries. *ret_is_hidden: there may be some, and the profile
 * does not read it. */
err retention_add_forgotten(const struct law *law, int64_t *cents,
                            bool *ret_is_hidden) ERR_MUST_USE;

/* The public row `hold_count` of a contract or a register. */
struct hold_count {
    int64_t holds;
    int64_t shared;   /* those that are in the register too */
    bool is_hidden;   /* from the profile, so that there may be holds */
    uint64_t time_ns; /* of the ledger's last block; 0: nothing was read */
};

err retention_count_holds(const struct law *law, struct hold_count *ret) ERR_MUST_USE;

/* Adds to the set each person whom the profile sees held in the contract's own table. */
err retention_read_holds(const struct law *law, json_t *held) ERR_MUST_USE;

/* CONFLICT if the profile reads a legal hold on that person. */
err retention_check_not_held(const struct law *law, const char *party) ERR_MUST_USE;

/* A search of the tables that name people, apart from legal holds and the cursors of sweeps. */
struct text_search {
    json_t *texts;  /* gets each text of the readable rows as a key, apart from dates */
    json_t *hidden; /* gets each table of which the profile may not read all rows */
    void (*on_row)(void *ctx, struct table_row *row, json_t *its_texts);
    void *ctx;
};

err retention_read_texts(const struct law *law, struct text_search *search) ERR_MUST_USE;

#endif
