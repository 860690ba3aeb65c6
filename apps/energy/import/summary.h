/* The table that people look at before anything is sent: what each member used or made in each
 * month, what is missing or implausible, and what differs from what is settled. */
#ifndef APPS_ENERGY_IMPORT_SUMMARY_H
#define APPS_ENERGY_IMPORT_SUMMARY_H

#include <jansson.h>

#include "apps/energy/import/slots.h"

enum { SUMMARY_CHANGES_MAX = 20 }; /* that are shown one by one */

struct summary_cell {
    int64_t sum_mwh, most_mwh;
    int64_t night_mwh, noon_mwh; /* from 22 to 4 and from 10 to 16 hours */
    uint32_t readings;
    uint32_t changes;              /* readings that are settled otherwise */
    int64_t before_mwh, after_mwh; /* of those */
};

struct summary_month {
    int32_t day;                /* its first */
    int64_t first_s, last_s;    /* slots in the files */
    struct summary_cell *cells; /* owned; of each point of the plan */
};

struct summary_change {
    const char *party;
    int64_t start_s, before_mwh, after_mwh; /* before: below 0: no reading */
};

struct summary {
    const struct plan *plan;
    const struct meter *meter;
    struct summary_month *months; /* owned */
    size_t month_count;
    struct summary_change changes[SUMMARY_CHANGES_MAX];
    size_t change_count; /* of all */
    size_t share_count;  /* of those: the reading is the same, and the change is its share's */
};

void summary_init(struct summary *s, const struct plan *plan, const struct meter *m);
void summary_done(struct summary *s);

/* Counts a slot; slots come in order of time. */
void summary_slot(struct summary *s, const struct slots *slot);

/* Counts a reading that is settled otherwise; of the slot counted last. */
void summary_change(struct summary *s, const struct slots *slot, const struct slot_value *value,
                    int64_t before_mwh);

/* For people, on standard output. */
void summary_print(const struct summary *s);

/* The same, a new array. */
json_t *summary_json(const struct summary *s);

/* The changes that are shown one by one, a new array. */
json_t *summary_changes_json(const struct summary *s);

#endif
