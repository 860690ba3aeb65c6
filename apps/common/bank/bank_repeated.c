#include "apps/common/bank/bank_repeated.h"

#include "apps/formats/text/name_list.h"

enum { COMMAND_BYTES_MAX = 1 << 27 };

static struct bytes party_and_way(const struct match_order *o, struct arena *a)
{
    return bytes_text(arena_printf(a, "%d %s", o->cents > 0, o->who));
}

/* Returns the order after the batch of `first`. */
static const struct match_order *warn_of_batch(const struct bank_account *a, const struct match *m,
                                               const struct match_order *first,
                                               const struct map *executed, json_t *ids)
{
    struct arena *arena = &a->tables->arena;
    struct name_list names = {0};
    struct buf parties;
    size_t open = 0;
    const struct match_order *o = first;
    buf_init(&parties, COMMAND_BYTES_MAX);
    for (; o < m->orders + m->order_count && strcmp(o->batch, first->batch) == 0; o++) {
        open += o->state == MATCH_OPEN;
        if (o->state == MATCH_OPEN && map_get(executed, party_and_way(o, arena)) != NULL) {
            name_list_add(&names, o->who, arena);
            buf_printf(&parties, " %s", match_bare(m, o->who));
            json_array_append_new(ids, json_string(o->id));
        }
    }
    if (names.count > 0) {
        complain(EXIT_DONE,
                 "warning: %s is still open for %s, and would move that money a second time; "
                 "unless the bank has its file and cannot stop it, run: concordat bank withdraw %s "
                 "%s%s",
                 first->batch, name_list_text(&names, arena),
                 m->contracts[match_contract_of(m, first->who)].name, first->batch,
                 names.count == open ? "" : arena_text(arena, buf_bytes(&parties)));
    }
    buf_done(&parties);
    return o;
}

json_t *bank_repeated_report(const struct bank_account *a, const struct match *m,
                             const struct bank_tables_event *events)
{
    struct arena *arena = &a->tables->arena;
    struct name_list withdrawn = {0};
    struct map executed;
    json_t *ids = json_array();
    map_init(&executed, 0, 0);
    for (size_t i = 0; i < m->step_count; i++) {
        const struct match_order *o = m->steps[i].withdrawn;
        if (o != NULL && events[i].refusal == NULL) {
            name_list_add(&withdrawn, o->id, arena);
            (void)map_put(&executed, party_and_way(o, arena), ids);
        }
    }
    if (withdrawn.count > 0) {
        complain(EXIT_DONE, "warning: the bank has executed orders that were withdrawn: %s",
                 name_list_text(&withdrawn, arena));
        for (const struct match_order *o = m->orders; o < m->orders + m->order_count;) {
            o = warn_of_batch(a, m, o, &executed, ids);
        }
    }
    map_done(&executed);
    return ids;
}
