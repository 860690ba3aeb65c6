/* Where bills come from: the rows of a contract's tables, by the names of their keys and fields,
 * and what its text says of clauses, parties and zone. */
#ifndef APPS_ENERGY_BILLING_BILL_SOURCE_H
#define APPS_ENERGY_BILLING_BILL_SOURCE_H

#include <jansson.h>

#include "apps/energy/bill/bill.h"
#include "cli/common/law.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"

struct bill_source {
    struct session *session;
    struct bill_month *month;
    const char *period;                   /* "2026-07-01" */
    const struct rules_program *newest;   /* says which tables there are */
    const struct rules_program *in_force; /* in that month: its clauses are cited */
    struct civil_zone zone;
    struct map clauses; /* by number, in the month's arena */
    uint64_t time_ns;   /* of the last answer */
    bool local;         /* a follower may answer */
    bool filtered;      /* rows or accounts were hidden from the reader */
};

/* Fails with INVALID if there is no such table, or a row is not as needed. Can also fail with
 * DENIED or TIMEOUT. */
err source_read(struct bill_source *s, const struct table_scan *scan) ERR_MUST_USE;

/* The same for one row of an existing table, given as {"key":[...],"row":{...}}. */
err source_take_row(struct bill_source *s, const struct table_scan *scan,
                    struct bytes json) ERR_MUST_USE;

/* Makes room for one more item in an array that only this function has allocated. */
void *source_grow(struct arena *a, void *items, size_t count, size_t size);

/* The field `kind` of a line. */
enum bill_kind field_kind(struct table_row *row);

/* ---- the text ---- */

/* The contract whose table it is, and the party that the text calls so: in the month's arena;
 * NULL if there is none. */
const char *source_owner(struct bill_source *s, const char *table);
const char *source_party(struct bill_source *s, const char *name);

/* The quarter-hours of a day: 96, unless the clocks change. */
int64_t source_day_slots(const struct bill_source *s, int32_t day);

/* The clause of that number, and the first that sets a row of the table (with `word` among its
 * keys, unless that is NULL); NULL if there is none. */
const struct bill_clause *source_clause(struct bill_source *s, struct bytes number);
const struct bill_clause *source_clause_setting(struct bill_source *s, const char *table,
                                                const char *word);

/* The event in which a clause stands; empty if none. */
struct bytes source_event(const struct rules_program *p, struct bytes number);

#endif
