#include "apps/common/bank/statements/bank_repeated.h"

#include "apps/formats/text/name_list.h"
#include "base/scoped.h"

enum { COMMAND_BYTES_MAX = 1 << 27 };

static struct bytes party_and_way(const struct match_order *o, struct arena *a)
{
    return bytes_text(arena_printf(a, "%d %s", o->cents > 0, o->who));
}

static const char *import_command(const struct match *m, const struct match_step *s,
                                  struct arena *a)
{
    const char *command = arena_printf(a, "concordat bank import %s", m->contracts[0].name);
    for (size_t i = 1; i < m->contract_count; i++) {
        command = arena_printf(a, "%s --with %s", command, m->contracts[i].name);
    }
    /* A kept entry does not remember its assignment. */
    for (const struct match_word *w = m->words; w < m->words + m->word_count; w++) {
        if (s->assigned_as != NULL && w->to != NULL && strcmp(w->ref, s->assigned_as) == 0) {
            return arena_printf(a, "%s --assign '%s=%s'", command, w->ref, w->to);
        }
    }
    return command;
}

static const char *explained(const struct match *m, const struct match_step *s, const char *refusal,
                             struct arena *a)
{
    const struct match_order *open = s->replacement;
    if (open == NULL) {
        return arena_printf(a,
                            "the bank has executed the withdrawn order %s of %s; `%s` books it "
                            "once she is owed that much, as after her repayment (%s)",
                            s->withdrawn->id, s->booking.who, import_command(m, s, a), refusal);
    }
    return arena_printf(a,
                        "the bank has executed the withdrawn order %s of %s, and %s would pay her "
                        "again; run `concordat bank withdraw %s %s %s` and then `%s`, or, if the "
                        "bank cannot stop that order, import the statement that shows it (%s)",
                        s->withdrawn->id, s->booking.who, open->id,
                        m->contracts[match_contract_of(m, open->who)].name, open->batch,
                        match_bare(m, open->who), import_command(m, s, a), refusal);
}

void bank_repeated_explain(const struct bank_account *a, const struct match *m,
                           struct bank_tables_event *events)
{
    for (size_t i = 0; i < m->step_count; i++) {
        if (events[i].refusal != NULL && match_step_is_withdrawn_transfer(&m->steps[i])) {
            events[i].refusal = explained(m, &m->steps[i], events[i].refusal, &a->tables->arena);
        }
    }
}

/* Returns the order after the batch of `first`. */
static const struct match_order *warn_of_batch(const struct bank_account *a, const struct match *m,
                                               const struct match_order *first,
                                               const struct map *executed, json_t *ids)
{
    struct arena *arena = &a->tables->arena;
    struct name_list names = {0};
    SCOPED(buf) parties = buf_empty(COMMAND_BYTES_MAX);
    size_t open = 0;
    const struct match_order *o = first;
    for (; o < m->orders + m->order_count && strcmp(o->batch, first->batch) == 0; o++) {
        open += o->state == MATCH_OPEN;
        if (o->state == MATCH_OPEN && map_get(executed, party_and_way(o, arena)) != NULL) {
            name_list_add(&names, o->who, arena);
            buf_printf(&parties, " %s", match_bare(m, o->who));
            json_array_append_new(ids, json_string(o->id));
        }
    }
    if (names.count > 0) {
        report_warning(
            "%s is still open for %s, and would move that money a second time; "
            "unless the bank has its file and cannot stop it, run: concordat bank withdraw %s "
            "%s%s",
            first->batch, name_list_text(&names, arena),
            m->contracts[match_contract_of(m, first->who)].name, first->batch,
            names.count == open ? "" : arena_text(arena, buf_bytes(&parties)));
    }
    return o;
}

json_t *bank_repeated_report(const struct bank_account *a, const struct match *m)
{
    struct arena *arena = &a->tables->arena;
    struct name_list withdrawn = {0};
    struct map executed;
    json_t *ids = json_array();
    map_init(&executed, 0, 0);
    for (size_t i = 0; i < m->step_count; i++) {
        const struct match_order *o = m->steps[i].withdrawn;
        if (o != NULL) {
            name_list_add(&withdrawn, o->id, arena);
            (void)map_put(&executed, party_and_way(o, arena), ids);
        }
    }
    if (withdrawn.count > 0) {
        report_warning("the bank has executed orders that were withdrawn: %s",
                       name_list_text(&withdrawn, arena));
        for (const struct match_order *o = m->orders; o < m->orders + m->order_count;) {
            o = warn_of_batch(a, m, o, &executed, ids);
        }
    }
    map_done(&executed);
    return ids;
}
