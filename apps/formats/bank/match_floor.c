#include "apps/formats/bank/match_floor.h"

#include "base/require.h"

/* The files may have the whole entry, of which only some payments were kept. */
static bool was_kept(const struct camt *c, const struct movement *v, const struct camt_payment *p)
{
    const struct camt_entry *kept = v->kept_entry;
    if (kept == NULL || kept == v->entry || kept->count == 1 || v->entry->count == 1) {
        return kept != NULL;
    }
    const ptrdiff_t no = p - &c->payments[v->entry->first] + 1;
    for (size_t i = 0; i < kept->count; i++) {
        if (c->payments[kept->first + i].no == no) {
            return true;
        }
    }
    return false;
}

bool match_floor_may_keep(const struct match *m, const struct movement *v,
                          const struct camt_payment *p)
{
    return v->entry->day >= m->latest_floor || was_kept(m->camt, v, p);
}

bool match_floor_take(struct match *m, const struct line *l)
{
    require(l->day < m->floor);
    const struct match_word *w = match_word_on(m, l);
    const bool skips = w != NULL && w->to == NULL && w->share_count == 0 && !w->distinct;
    const bool is_booked = l->whole || match_booked(m, l->ref) != NULL;
    if (was_kept(m->camt, l->movement, l->payment)) {
        if (is_booked) {
            return false;
        }
        if (skips) {
            match_decide(m, l, NULL);
        } else {
            const char *cause = "it was never booked, and now lies before the retention floor";
            const char *why = arena_printf(
                &m->arena,
                "%s; if the money still counts, record it with a later date, then give --skip "
                "'%s'",
                cause, l->ref);
            match_leave(m, l, why)->cause = cause;
        }
    } else if (w != NULL && (!skips || (w->undo && is_booked))) {
        match_leave(m, l, "it lies before the retention floor, where nothing can be changed");
    } else if (is_booked) {
        m->there++;
    } else {
        m->expired[m->expired_count++] =
            (struct match_booking){.ref = l->ref, .cents = l->cents, .day = l->day};
    }
    return true;
}
