/* A contract's retention floors and legal holds (docs/reference/contracts/retention.md).
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_RETENTION_H
#define APPS_COMMON_RETENTION_RETENTION_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "input/figures.h"

bool retention_is_supported(const struct rules_program *program);

/* First retained days, or NO_DAY. A kind without a floor makes `earliest` NO_DAY. */
struct retention_floors {
    int32_t earliest, latest;
};

/* Of one kind, or of all if it is NULL. A contract without retention has none. */
err retention_read_floors(const struct law *law, const char *kind,
                          struct retention_floors *ret) ERR_MUST_USE;

/* Adds the sum of the forgotten bank entries, if the profile reads it. */
err retention_add_forgotten(const struct law *law, int64_t *cents) ERR_MUST_USE;

/* Adds each held person as a key of the empty object, and counts the holds that the profile cannot
 * read. */
err retention_read_holds(const struct law *law, json_t *held, int64_t *ret_hidden) ERR_MUST_USE;

/* CONFLICT if the profile reads a legal hold on that person. */
err retention_check_not_held(const struct law *law, const char *party) ERR_MUST_USE;

/* Adds each text in the readable rows of tables that name people as a key of the object, apart from
 * dates and legal holds. */
err retention_read_texts(const struct law *law, json_t *texts) ERR_MUST_USE;

/* CONFLICT, with the remedy, if the contract has no retention or the floor is NO_DAY. */
err retention_require_floor(const struct law *law, int32_t floor, bool of_all_kinds) ERR_MUST_USE;

struct reader_check {
    int32_t floor;             /* that each reader must have reached; NO_DAY: any */
    bool hidden_holds_checked; /* by the user */
};

/* CONFLICT if a contract that reads this one's tables may still need its expired rows. */
err retention_check_readers(const struct law *law, const struct reader_check *check) ERR_MUST_USE;

#endif
