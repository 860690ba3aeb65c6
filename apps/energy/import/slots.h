/* The readings of the files as events for a contract: slot after slot, and of each slot the events
 * that its text asks for. One slot is in memory. */
#ifndef APPS_ENERGY_IMPORT_SLOTS_H
#define APPS_ENERGY_IMPORT_SLOTS_H

#include "apps/energy/import/plan.h"

struct slot_value {
    const struct plan_inlet *inlet;
    const char *party;
    int64_t mwh;
    uint32_t point; /* of the plan; SLOT_NO_POINT: not of the files, but settled */
    bool substitute;
};
#define SLOT_NO_POINT UINT32_MAX

/* One event: of a whole slot, or of one meter in it. Values ascend by party. */
struct slot_event {
    const struct intake *intake;
    int64_t start_s;
    int32_t day; /* of the contract */
    const struct slot_value *values;
    size_t count;
    int64_t number; /* where the contract counts events of a slot */
};

struct slots {
    const struct plan *plan;
    struct meter *meter;
    uint32_t *point_of;        /* owned; of each point of the files, its number in the plan */
    int64_t *mwh;              /* owned; of each point of the plan; below 0: no reading */
    bool *estimated;           /* owned; the same */
    int64_t *allocated_mwh;    /* owned; the same, by the grid operator; below 0: none */
    uint32_t *span;            /* owned; the same; see meter_reading */
    struct slot_value *values; /* owned; of the slot */
    size_t count;
    int64_t start_s;
    int32_t day;
    struct meter_reading ahead;
    bool has_ahead, begun;
    size_t inlet, value; /* where the next event is looked for */
    uint64_t outside;    /* readings from before or after a membership, of all slots so far */
};

/* Before the first slot. Plan and meter outlive it. */
void slots_init(struct slots *s, const struct plan *plan, struct meter *m);

/* The next slot with a reading that counts; false after the last. */
bool slots_next(struct slots *s);

/* The next event of the slot; false after the last. Views live until the next slot. */
bool slots_event(struct slots *s, struct slot_event *ret);

void slots_done(struct slots *s);

/* Texts of --arg for each intake of the plan. Faults of the plan: what an event wants besides, and
 * what no event has. */
err slots_arguments(struct plan *p, struct arena *a, const char ***ret) ERR_MUST_USE;

/* Appends the event's arguments as JSON. */
void slot_event_json(const struct slot_event *e, const char *arguments, struct buf *out);

#endif
