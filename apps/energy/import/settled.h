/* The readings that a contract has settled, slot by slot, as its own tables keep them. Slots are
 * asked for in order of time, so a month is read in a few hundred pages and never held. */
#ifndef APPS_ENERGY_IMPORT_SETTLED_H
#define APPS_ENERGY_IMPORT_SETTLED_H

#include "apps/energy/import/intake.h"
#include "cli/common/session.h"

#define SETTLED_UNKNOWN INT64_C(-1)

struct settled_reading {
    const char *party;
    int64_t mwh; /* SETTLED_UNKNOWN: the contract does not keep it */
    bool substitute;
};

struct settled;

/* The program and the session outlive it. The caller frees it. */
struct settled *settled_new(struct session *s, const struct rules_program *program);

/* Accepts NULL. */
void settled_free(struct settled *s);

/* What the slot has in an inlet; of one party alone where the event is for each meter (else NULL).
 * start_s does not fall from call to call. The list is valid until the next call. Nothing where no
 * table keeps readings. DENIED, TIMEOUT, INVALID. */
err settled_read(struct settled *s, const struct intake_inlet *inlet, const char *party,
                 int64_t start_s, const struct settled_reading **ret,
                 size_t *ret_count) ERR_MUST_USE;

#endif
