#include "rules/host/event_shape.h"

#include <string.h>

#include "base/limits.h"
#include "rules/model/program.h"

size_t event_arguments(const struct rules_program *program, struct bytes event, struct arena *a,
                       const struct event_argument **ret)
{
    const struct event *e = program_event(program, event);
    uint32_t count = e == NULL ? 0 : e->arg_count;
    struct event_argument *list = arena_new(a, (size_t)count + 1, sizeof *list);
    for (uint32_t i = 0; i < count; i++) {
        struct buf type;
        buf_init_in(&type, a, RULES_TEXT_MAX);
        type_print(e->args[i].type, program->env.registry, &type);
        list[i] = (struct event_argument){e->args[i].name, buf_bytes(&type), e->args[i].optional};
    }
    *ret = list;
    return count;
}

/* ---- rows that arguments name ---- */

static bool take_place(const struct event *e, const struct stmt *set, struct event_row *ret)
{
    const struct place *to = &set->to;
    *ret = (struct event_row){.table = to->name, .key_count = to->key_count};
    bool named = to->kind == PLACE_ROW && to->key_count <= INTAKE_KEYS_MAX;
    for (uint32_t i = 0; named && i < to->key_count; i++) {
        const struct node *key = to->keys[i];
        named = key->kind == NODE_SLOT && key->slot < e->arg_count;
        ret->keys[i] = named ? e->args[key->slot].name : ret->keys[i];
    }
    return named;
}

/* Blocks are as deep as the parser allows. */
static void find_places(const struct event *e, const struct block *block, struct arena *a,
                        struct event_row **list, size_t *count)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *at = block->at[i];
        struct event_row place;
        if (at->kind == STMT_SET && take_place(e, at, &place)) {
            struct event_row *more = arena_new(a, *count + 1, sizeof place);
            if (*count > 0) {
                memcpy(more, *list, *count * sizeof place);
            }
            more[(*count)++] = place;
            *list = more;
        }
        find_places(e, at->body, a, list, count);
        find_places(e, at->other, a, list, count);
    }
}

size_t event_rows(const struct rules_program *program, struct bytes event, struct arena *a,
                  const struct event_row **ret)
{
    const struct event *e = program_event(program, event);
    struct event_row *list = NULL;
    size_t count = 0;
    if (e != NULL) {
        find_places(e, e->body, a, &list, &count);
    }
    *ret = list;
    return count;
}
