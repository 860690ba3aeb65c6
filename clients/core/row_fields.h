/* The keys and fields of one row, by name and type.
 *
 * An accessor that finds something else returns a neutral value and records a fault, which fails
 * the whole read. So callers need no check for each field. */
#ifndef CLIENTS_CORE_ROW_FIELDS_H
#define CLIENTS_CORE_ROW_FIELDS_H

#include <jansson.h>

#include "input/figures.h"
#include "rules/rules.h"

struct table;

struct table_row {
    const struct table *table; /* NULL: keys have no names */
    struct bytes text;         /* {"key":[...],"row":{...}}; a view */
    json_t *json;              /* the same, owned; NULL: no row */
    const json_t *keys, *fields;
    const char *fault; /* the first field that was not as needed */
};

/* Fails with INVALID if the text is not a row. */
err table_row_parse(const struct table *table, struct bytes text, struct table_row *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* Frees the row, which may be all zero. Fails with INVALID if a fault was recorded. */
err table_row_finish(struct table_row *row, struct errtext *reterr) ERR_MUST_USE;

/* Records a fault in that field. */
void field_reject(struct table_row *row, const char *name);

/* A key or field that must be there. Units are those of figures.h. */
const char *field_text(struct table_row *row, const char *name);
int64_t field_int(struct table_row *row, const char *name);
int32_t field_day(struct table_row *row, const char *name);
int64_t field_money(struct table_row *row, const char *name);
int64_t field_quantity(struct table_row *row, const char *name);

/* "0.13000 EUR/kWh" as a count of 10^-decimals of that unit. */
int64_t field_amount(struct table_row *row, const char *name, const char *unit, unsigned decimals);

/* These accept an absent field, and then return false, 0 or FIGURE_UNKNOWN. */
bool field_has(const struct table_row *row, const char *name);
bool field_true(const struct table_row *row, const char *name);
int64_t field_count(struct table_row *row, const char *name);
int64_t field_energy(struct table_row *row, const char *name);
int64_t field_price(struct table_row *row, const char *name);
int64_t field_rate(struct table_row *row, const char *name);

/* Whether the table is there and has that key or field. */
bool program_has_field(const struct rules_program *p, const char *table, const char *field);

#endif
