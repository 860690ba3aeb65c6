/* Where bills come from: the rows of a contract's tables, by the names of their keys and fields,
 * and what its text says of its zone. */
#ifndef APPS_ENERGY_BILLING_BILL_SOURCE_H
#define APPS_ENERGY_BILLING_BILL_SOURCE_H

#include "cli/common/law.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"

/* For all that one command reads and composes. */
#define BILL_ARENA_MAX ((size_t)2 << 30)

struct bill_source {
    struct session *session;
    const struct rules_program *newest;   /* says which tables there are */
    const struct rules_program *in_force; /* at the start of the period */
    struct civil_zone zone;
    bool local;    /* a follower may answer */
    bool filtered; /* rows or accounts were hidden from the reader */
};

/* Fails with INVALID if there is no such table, or a row is not as needed. Can also fail with
 * DENIED or TIMEOUT. */
err source_read(struct bill_source *s, const struct table_scan *scan) ERR_MUST_USE;

/* The same for one row of an existing table, given as {"key":[...],"row":{...}}. */
err source_take_row(struct bill_source *s, const struct table_scan *scan,
                    struct bytes json) ERR_MUST_USE;

/* Makes room for one more item in an array that only this function has allocated. */
void *source_grow(struct arena *a, void *items, size_t count, size_t size);

/* The quarter-hours of a day: 96, unless the clocks change. */
int64_t source_day_slots(const struct bill_source *s, int32_t day);

#endif
