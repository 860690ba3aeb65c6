#include "apps/common/bank/tables/bank_floor.h"

#include "rules/tools/retention.h"

/* A community's readings have a floor of their own. */
#define PAYMENTS_KIND "invoices"

err bank_floor_read(const struct bank_tables *b, struct retention_floors *ret)
{
    const struct rules_program *program = b->law.programs[0];
    const struct rules_retention_kinds kinds = rules_retention_kinds(program);
    const char *kind = NULL;
    if (rules_program_event_find(program, bytes_text("forget_bank_entry")) == NULL) {
        *ret = (struct retention_floors){NO_DAY, NO_DAY};
        return err_ok();
    }
    for (size_t i = 0; i < kinds.count; i++) {
        if (bytes_equal(kinds.words[i], bytes_text(PAYMENTS_KIND))) {
            kind = PAYMENTS_KIND;
        }
    }
    return retention_read_floors(&b->law, kind, ret);
}
