/* A month of a community by real meter numbers: what each consumer gets, and of what. */
#ifndef APPS_ENERGY_KEYS_KEY_TABLE_H
#define APPS_ENERGY_KEYS_KEY_TABLE_H

#include "apps/energy/import/point_table.h"
#include "apps/energy/keys/key_layout.h"
#include "apps/energy/meter/points.h"

enum { KEY_SLOT_S = 900 };

/* Successive holders of a meter have one column. */
struct key_column {
    const char *number;
    bool produces;
    int64_t *values; /* by slot: a consumer's share, or a producer's production */
};

/* A coefficient is a consumer's value divided by the total. From readings, a slot is a quarter-hour
 * and values are in mWh. A static key has one slot, in millionths. */
struct key_table {
    int32_t first_day, day_count;
    struct civil_zone zone;
    int64_t start_s;
    size_t slot_count;
    int64_t *totals;
    struct key_column *columns; /* in the order of the member list */
    size_t column_count;
    struct map by_meter; /* columns by the ledger's names */
    struct arena arena;
};

struct key_request {
    struct law *law;
    int32_t month;
    const struct key_layout *layout;
    const struct point_table *points;
    const struct points_list *numbers;
    bool allows_gaps;
    struct findings *findings; /* after an error, the table must not be written */
};

/* Makes a column for each meter that takes part in the month. The caller frees *ret. */
void key_table_init(const struct key_request *r, struct key_table *ret);

/* From the shares that the contract has computed (month_shares.c). DENIED, INVALID, TIMEOUT. */
err key_table_read_shares(const struct key_request *r, struct key_table *t) ERR_MUST_USE;

/* From the key of the month's last day (month_key.c). DENIED, INVALID, TIMEOUT. */
err key_table_read_key(const struct key_request *r, struct key_table *t) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void key_table_done(struct key_table *t);

#endif
