/* Converts a list of community members into admission events.
 *
 *   meter,price           the header names arguments of one of the contract's events; `point` and
 *   c01,                  `member` are aliases for its meter, and a column `id` is not sent
 *   p01,0.12 EUR/kWh
 *
 * Rows already in the contract are skipped, so an extended list can be imported again. */
#ifndef CLI_IMPORT_MEMBER_LIST_H
#define CLI_IMPORT_MEMBER_LIST_H

#include <jansson.h>

#include "cli/common/law.h"
#include "clients/core/state_cache.h"
#include "proto/envelope.h"
#include "rules/host/intake.h"

enum { MEMBER_LIST_COLUMNS_MAX = 64, MEMBER_LIST_MAX = 65536 };

struct member_list_row {
    uint64_t line;
    const char **cells; /* by column; "" where there is nothing */
    struct event event;
    struct rules_bound bound;
    bool there; /* the contract has it */
};

struct member_list {
    struct session *session;
    struct law *law;
    struct mirror *mirror;
    struct arena arena;
    const char *file;
    const char *headings[MEMBER_LIST_COLUMNS_MAX];
    size_t column_count;
    struct member_list_row *rows; /* owned */
    size_t row_count;
    struct bytes event; /* the one that takes the columns */
    const struct intake_other *arguments;
    size_t argument_count;
    int32_t argument_of[MEMBER_LIST_COLUMNS_MAX]; /* of each column; below 0: left out */
    size_t faults, there;
    json_t *parties; /* owned; each party of a row to be sent, with its first line */
    json_t *taken;   /* owned; see member_list_check_names */
};

/* Reads the list, finds the event, types and tries every row. Faults are said at once and counted;
 * with any, nothing may be sent. INVALID: no event takes these columns. DENIED, TIMEOUT. */
err member_list_read(struct member_list *m, struct session *s, struct law *law,
                     const char *file) ERR_MUST_USE;

/* Reports the parties that are in use outside the contract and that --same-person does not confirm,
 * and lists them in m->taken; with any, nothing may be sent. DENIED, TIMEOUT. */
err member_list_check_names(struct member_list *m) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void member_list_done(struct member_list *m);

#endif
