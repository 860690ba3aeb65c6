#include "apps/energy/import/missing.h"

#include <string.h>

static bool has_value(const struct import_compared *c, const struct plan_missing *member)
{
    for (const struct slot_value *v = c->values; v < c->values + c->count; v++) {
        if (v->inlet == member->inlet && strcmp(v->party, member->party) == 0) {
            return true;
        }
    }
    return false;
}

void missing_note_event(struct plan *p, const struct slot_event *e, const struct import_compared *c)
{
    for (size_t i = 0; i < p->missing_count; i++) {
        struct plan_missing *m = &p->missing[i];
        if (m->inlet->intake != e->intake || !roster_counts(&m->inlet->roster, m->member, e->day)) {
            continue;
        }
        if (!c->settled) {
            m->is_needed = true;
        } else if (!m->is_recorded) {
            m->is_recorded = has_value(c, m);
        }
    }
}

void missing_drop_recorded(struct plan *p)
{
    size_t kept = 0;
    for (size_t i = 0; i < p->missing_count; i++) {
        if (p->missing[i].is_needed || !p->missing[i].is_recorded) {
            p->missing[kept++] = p->missing[i];
        }
    }
    p->missing_count = kept;
}
