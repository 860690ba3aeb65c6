/* Where bills come from: the rows of a contract's tables, by the names of their keys and fields,
 * and what its text says of clauses, parties and zone. */
#ifndef CLI_BILLING_BILL_SOURCE_H
#define CLI_BILLING_BILL_SOURCE_H

#include <jansson.h>

#include "cli/common/law.h"
#include "formats/bill/bill.h"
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
    bool sifted;        /* rows or accounts were hidden from the reader */
};

/* Valid during on_row. What is asked of it and is not as a bill needs it ends the reading. */
struct source_row {
    struct bill_source *source;
    const struct table *table;
    json_t *json;
    const char *fault; /* the first such field */
};

struct source_rows {
    const struct rules_program *program;
    const char *table;
    const char *prefix; /* its first keys; NULL: all rows */
    bool optional;      /* a table that the text lacks, or the reader may not see, has no rows */
    void (*on_row)(void *ctx, struct source_row *row);
    void *ctx;
};

/* INVALID: no such table, or a row is not as needed. DENIED, TIMEOUT. */
err source_read(struct bill_source *s, const struct source_rows *rows) ERR_MUST_USE;

/* The same for one row of an existing table, given as {"key":[...],"row":{...}}. */
err source_take_row(struct bill_source *s, const struct source_rows *rows,
                    struct bytes json) ERR_MUST_USE;

/* Whether a failure says that the reader may not see what was asked for. */
bool source_hidden(const struct bill_source *s, err e);

/* A key or field that must be there. Units are those of bill.h. */
const char *field_text(struct source_row *row, const char *name);
int64_t field_int(struct source_row *row, const char *name);
int32_t field_day(struct source_row *row, const char *name);
int64_t field_money(struct source_row *row, const char *name);
int64_t field_quantity(struct source_row *row, const char *name);
enum bill_kind field_kind(struct source_row *row);

/* These may be absent: then false, 0, BILL_UNKNOWN. */
bool field_has(const struct source_row *row, const char *name);
bool field_true(const struct source_row *row, const char *name);
int64_t field_count(struct source_row *row, const char *name);
int64_t field_energy(struct source_row *row, const char *name);
int64_t field_price(struct source_row *row, const char *name);
int64_t field_rate(struct source_row *row, const char *name);

/* ---- the text ---- */

/* Whether the table is there and has that key or field. */
bool source_has(const struct rules_program *p, const char *table, const char *field);

/* The contract whose table it is, and the party that the text calls so: in the month's arena;
 * NULL if there is none. */
const char *source_owner(struct bill_source *s, const char *table);
const char *source_party(struct bill_source *s, const char *name);

/* The first zone that the text names; UTC if none. */
struct civil_zone source_zone(const struct rules_program *p);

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
