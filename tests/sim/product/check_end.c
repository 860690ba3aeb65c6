/* What must hold when all has healed and is quiet. */
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "ledger/state/row_index.h"
#include "server/parts.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/check_heads.h"
#include "tests/sim/product/check_index.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/officer.h"

struct final {
    struct ledger_head head;
    uint8_t digest[32];
};

static void read_final(struct machine *m, void *arg)
{
    struct final *f = arg;
    struct errtext why = {""};
    f->head = ledger_head(m->ledger);
    err e = ledger_state_digest(m->ledger, f->digest, &why);
    require(!failed(e));
    check_sums(m);
    model_check_book(m);
    if (m->world->options.index) {
        check_index(m);
    }
}

/* The machine takes part at the end. */
static bool takes_part(const struct machine *m)
{
    return !machine_is_past(m) && !m->ruined && !m->wiped &&
           officer_wish(m->world, m->number) != LEDGER_WISH_REMOVED;
}

/* A node that was removed, or whose disk was wiped, learns it from most of those whom it knows, if
 * they are still there; then it stops, at least once: somebody may start it again. */
static bool must_stop(const struct machine *m)
{
    const struct world *w = m->world;
    size_t there = 0;
    if (m->gone || !m->up || m->ledger == NULL) {
        return !m->gone;
    }
    const struct members *known = &m->node->members; /* with itself */
    for (size_t i = 0; i < known->count; i++) {
        const struct machine *other = machine_of(w, known->rows[i].id);
        there += other != NULL && other != m && other->up && takes_part(other);
    }
    return 2 * there >= known->count;
}

/* A majority of institutions has a node that can sign. */
static bool institutions_sign(const struct world *w)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        bool signs = takes_part(m) && m->up && m->node != NULL && m->node->heads.able;
        set |= signs ? UINT32_C(1) << m->institution : 0;
    }
    const uint32_t all = model_institutions(w->model, model_records(w->model));
    return 2 * (uint32_t)__builtin_popcount(set) > all;
}

/* Why this machine is not well, or NULL. */
static const char *unwell(const struct machine *m)
{
    if (m->ruined) {
        return NULL;
    }
    if (!takes_part(m)) {
        return must_stop(m) ? "has no part in it and does not stop" : NULL;
    }
    if (!m->up || m->node == NULL || m->ledger == NULL) {
        return "is down";
    }
    if (ledger_head(m->ledger).height != model_height(m->world->model)) {
        return "is behind";
    }
    if (m->node->lost_tail) {
        return "still abstains";
    }
    if (row_index_is_building(m->ledger)) {
        return "still builds its row index";
    }
    bool uncovered = institutions_sign(m->world) && !heads_check_covers(m);
    return uncovered ? "has no signed head of all" : NULL;
}

/* Nodes that were given up are told so by the new ones. */
static bool ghosts_are_gone(const struct world *w, struct errtext *ret)
{
    for (uint32_t e = 0; e + 1 < w->epoch; e++) {
        for (uint32_t i = 0; i < w->past[e].nodes; i++) {
            const struct machine *m = w->past[e].machines[i];
            if (m->up && !m->gone) {
                snprintf(ret->text, sizeof ret->text, "node %llu of an earlier epoch does not stop",
                         (unsigned long long)m->id);
                return false;
            }
        }
    }
    return true;
}

bool check_is_well(const struct world *w, struct errtext *ret)
{
    if (!ghosts_are_gone(w, ret)) {
        return false;
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        const char *why = unwell(w->machines[i]);
        if (why != NULL) {
            snprintf(ret->text, sizeof ret->text, "node %u %s", i + 1, why);
            return false;
        }
    }
    bool as_wished = check_voters(w) == officer_voters(w) && check_members(w) == officer_members(w);
    bool all_well = (officer_hurt(w) & (officer_members(w) | check_members(w))) == 0;
    snprintf(ret->text, sizeof ret->text, "%s",
             !officer_is_idle(w) ? "the officer waits"
                                 : "the configuration is not as the table wishes");
    return officer_is_idle(w) && (as_wished || !all_well);
}

void check_end(struct world *w)
{
    struct final first;
    const struct machine *of = NULL;
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        struct final f;
        if (!takes_part(m)) {
            continue;
        }
        machine_call(m, read_final, &f);
        if (of == NULL) {
            heads_check_past(m);
            of = m;
            first = f;
        }
        if (f.head.height != first.head.height || f.head.height != model_height(w->model) ||
            memcmp(f.head.digest, first.head.digest, 32) != 0 ||
            memcmp(f.digest, first.digest, 32) != 0) {
            violation(w, "at the end nodes %llu and %llu differ (heights %llu, %llu, of %llu)",
                      (unsigned long long)of->id, (unsigned long long)m->id,
                      (unsigned long long)first.head.height, (unsigned long long)f.head.height,
                      (unsigned long long)model_height(w->model));
        }
    }
}
