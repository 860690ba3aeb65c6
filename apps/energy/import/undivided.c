#include "apps/energy/import/undivided.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"

enum { HOUR_QUARTERS = 4 };

static uint32_t longest_span(const struct import *im, const struct slot_event *e)
{
    uint32_t longest = 1;
    for (size_t i = 0; i < e->count; i++) {
        const uint32_t span = im->slots.span[e->values[i].point];
        if (span > longest) {
            longest = span;
        }
    }
    return longest;
}

void undivided_note(const struct import *im, const struct slot_event *e,
                    const struct import_compared *c, struct unit *unit)
{
    const bool is_list = e->intake->inlets[0].list.size > 0;
    const size_t series =
        is_list ? (size_t)(e->intake - im->plan->intakes) : PLAN_INTAKES_MAX + e->values[0].point;
    const int64_t quarter = e->start_s / METER_QUARTER_S % HOUR_QUARTERS;
    require(series <= UINT16_MAX);
    unit->series = (uint16_t)series;
    unit->may_cover = 1;
    if (!e->intake->by_quarter_hour || quarter % 2 != 0) {
        return;
    }
    if (c->unknown) { /* there is no amount to compare, so only the files' step can tell */
        const uint32_t span = longest_span(im, e);
        unit->may_cover = (uint8_t)(span - quarter % span);
    } else if (c->lowers) {
        unit->may_cover = (uint8_t)(HOUR_QUARTERS - quarter);
    }
}

void undivided_keep_rest(struct import *im)
{
    SCOPED_FREE int64_t *covered_until_s =
        mem_new(PLAN_INTAKES_MAX + im->plan->point_count, sizeof *covered_until_s);
    for (size_t i = 0; i < im->unit_count; i++) {
        struct unit *unit = &im->units[i];
        int64_t *until_s = &covered_until_s[unit->series];
        if (unit->state == UNIT_KEPT) {
            *until_s = (int64_t)unit->start_s + (int64_t)unit->may_cover * METER_QUARTER_S;
        } else if (unit->state != UNIT_NEW) {
            *until_s = 0;
        } else if (unit->start_s < *until_s) {
            unit->state = unit->was = UNIT_KEPT;
            import_reason(&im->kept, bytes_text(""),
                          bytes_text("an earlier reading of this hour cannot be corrected, and may "
                                     "include this energy"),
                          unit->start_s);
        }
    }
}
