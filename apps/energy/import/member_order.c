#include "apps/energy/import/member_order.h"

#include <string.h>

#include "apps/energy/import/member_list.h"
#include "base/require.h"

enum turn {
    TURN_FREES_SEAT,   /* up to the last departure of a meter that has a seat */
    TURN_BORROWS_SEAT, /* the same for any other meter, which needs a seat until then */
    TURN_REST
};

static const enum turn *find_turns(struct list_import *m, const struct map *seated)
{
    enum turn *turns = arena_new(&m->arena, m->row_count, sizeof *turns);
    struct map leaves_later = {0};
    for (size_t i = m->row_count; i-- > 0;) {
        struct import_row *row = &m->rows[i];
        const struct bytes meter = member_list_meter(m, row);
        if (bytes_equal(row->typed.action, bytes_text("leave"))) {
            (void)map_put(&leaves_later, meter, row);
        }
        if (map_get(&leaves_later, meter) == NULL) {
            turns[i] = TURN_REST;
        } else if (map_get(seated, meter) != NULL) {
            turns[i] = TURN_FREES_SEAT;
        } else {
            turns[i] = TURN_BORROWS_SEAT;
        }
    }
    map_done(&leaves_later);
    return turns;
}

/* Each borrower leaves before the next one comes, so that they need only one seat. */
static void add_borrowers(struct list_import *m, const enum turn *turns, struct member_order *order)
{
    struct bytes *waiting = arena_new(&m->arena, m->row_count, sizeof *waiting);
    for (size_t i = 0; i < m->row_count; i++) {
        waiting[i] =
            turns[i] == TURN_BORROWS_SEAT ? member_list_meter(m, &m->rows[i]) : bytes_text("");
    }
    for (size_t first = 0; first < m->row_count; first++) {
        const struct bytes meter = waiting[first];
        for (size_t i = first; i < m->row_count && meter.size > 0; i++) {
            if (bytes_equal(waiting[i], meter)) {
                order->rows[order->count++] = i;
                waiting[i].size = 0;
            }
        }
    }
}

static void add_turn(const struct list_import *m, const enum turn *turns, enum turn turn,
                     struct member_order *order)
{
    for (size_t i = 0; i < m->row_count; i++) {
        if (turns[i] == turn) {
            order->rows[order->count++] = i;
        }
    }
}

struct member_order member_order_of(struct list_import *m, const struct map *seated)
{
    const enum turn *turns = find_turns(m, seated);
    struct member_order order = {.rows = arena_new(&m->arena, m->row_count, sizeof(size_t))};
    add_turn(m, turns, TURN_FREES_SEAT, &order);
    add_borrowers(m, turns, &order);
    add_turn(m, turns, TURN_REST, &order);
    require(order.count == m->row_count);
    return order;
}

err member_order_try(struct member_order order, struct member_trial *t)
{
    struct list_import *m = t->import;
    struct map rejected = {0};
    err e = err_ok();
    for (size_t i = 0; i < order.count && !failed(e); i++) {
        struct import_row *row = &m->rows[order.rows[i]];
        const struct bytes meter = member_list_meter(m, row);
        bool accepted = true;
        if (!row->there && map_get(&rejected, meter) == NULL) {
            e = member_trial_row(t, row, &accepted);
        }
        if (!accepted) {
            (void)map_put(&rejected, meter, row);
        }
    }
    map_done(&rejected);
    return e;
}

void member_order_apply(struct member_order order, struct list_import *m)
{
    require(order.count <= m->row_count);
    struct import_row *sorted = arena_new(&m->arena, order.count, sizeof *sorted);
    for (size_t i = 0; i < order.count; i++) {
        sorted[i] = m->rows[order.rows[i]];
    }
    memcpy(m->rows, sorted, order.count * sizeof *sorted);
}
