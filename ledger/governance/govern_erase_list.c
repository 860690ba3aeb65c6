/* One decision erases a list of requests (level 3). Erasing rewrites a block, so the decision
 * only schedules one timer per request, due at once. This bounds the work of each block, and gives
 * each request a record with the effect or the rejection of a single `erase`. */
#include "ledger/governance/govern_erase_list.h"

#include <string.h>

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/stored.h"
#include "ledger/state/timers.h"
#include "rules/model/num.h"

bool govern_erase_list_parse(struct bytes text, struct erase_list *ret)
{
    for (size_t at = 0; at <= text.size;) {
        const uint8_t *comma = memchr(text.data + at, ',', text.size - at);
        const size_t end = comma == NULL ? text.size : (size_t)(comma - text.data);
        int64_t position = 0;
        if (ret->count == ERASURES_A_LIST_MAX ||
            num_int_parse(bytes_of(text.data + at, end - at), &position) != NUM_OK ||
            position < 0 ||
            (ret->count > 0 && (uint64_t)position <= ret->positions[ret->count - 1])) {
            return false;
        }
        ret->positions[ret->count++] = (uint64_t)position;
        at = end + 1;
    }
    return true;
}

/* Sets the height and first position of the request that has this record, or rejects. */
static bool request_find(struct deed *d, uint64_t position, struct ledger_erasure *ret)
{
    struct ledger_record r;
    struct errtext why = {{0}};
    if (position >= d->l->head.position) {
        deed_reject(d, "29.1", "args.positions: there is no record %llu",
                    (unsigned long long)position);
        return false;
    }
    if (!govern_erase_retained(d, position)) {
        return false;
    }
    if (failed(stored_record(d->l->kv, position, &d->l->value, &r, &why))) {
        die("state database: %s", why.text);
    }
    if (r.record.kind != RECORD_EVENT) {
        deed_reject(d, "29.2",
                    "args.positions: record %llu is a timer or governance action, which cannot be "
                    "erased",
                    (unsigned long long)position);
        return false;
    }
    ret->height = r.record.height;
    ret->position = position - r.record.index;
    return true;
}

/* Leaves the first position of each request that is not erased yet. */
static void list_resolve(struct deed *d, struct erase_list *list)
{
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        struct ledger_erasure request = {0};
        if (!request_find(d, list->positions[i], &request)) {
            return;
        }
        const bool repeated = kept > 0 && list->positions[kept - 1] == request.position;
        if (!repeated && !erasures_find(d->l, &request, NULL)) {
            list->positions[kept++] = request.position;
        }
    }
    list->count = kept;
    if (kept == 0) {
        deed_reject(d, "29.3", "args.positions: all these requests are erased already");
    }
}

static void schedule(struct deed *d, uint64_t position, uint32_t ordinal)
{
    const struct ledger_head *head = &d->l->apply.head;
    struct buf args;
    buf_init(&args, 64);
    rules_args_put_int(&args, "position", (int64_t)position);
    struct timer timer = {
        .at = rules_time_of_ns(head->time_ns),
        .position = head->position,
        .ordinal = ordinal,
        .legal = d->l->apply.day,
        .contract = bytes_text(GOVERNANCE_CONTRACT),
        .event = bytes_text("erase"),
        .args = buf_bytes(&args),
    };
    memcpy(timer.salt, d->salt, sizeof(timer.salt));
    event_hash(head->digest, ordinal, timer.hash);
    timer_enqueue(d->l, &timer);
    buf_done(&args);
}

/* ["erase_list","32",0,[first position of each request]] */
void govern_erase_list(struct deed *d)
{
    static_assert(64 + (20 * ERASURES_A_LIST_MAX) < EFFECTS_BYTES_MAX - 4096, "the list fits");
    struct erase_list *list = arena_new(&d->l->apply.event_arena, 1, sizeof(*list));
    if (!govern_erase_list_parse(d->args[ARG_POSITIONS], list)) {
        deed_reject(d, "32.1",
                    "args.positions: 1 to %d ascending positions are expected, as 17,204,1742",
                    ERASURES_A_LIST_MAX);
    } else if (govern_erase_counted(d)) {
        list_resolve(d, list);
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    buf_put_text(&d->effects, "[[\"erase_list\",\"32\",0,");
    for (uint32_t i = 0; i < list->count; i++) {
        schedule(d, list->positions[i], i + 1);
        buf_printf(&d->effects, "%c%llu", i == 0 ? '[' : ',',
                   (unsigned long long)list->positions[i]);
    }
    buf_put_text(&d->effects, "]]]");
}

void govern_erase_due(struct deed *d, const struct timer *timer)
{
    const bool decoded = deed_arguments(d, timer->args);
    require(decoded);
    govern_erase_request(d, (uint64_t)d->numbers[ARG_POSITION]);
    if (d->clause != NULL) {
        const struct errtext cause = d->why;
        deed_reject(d, d->clause, "record %lld: %.200s", (long long)d->numbers[ARG_POSITION],
                    cause.text);
    }
}

/* ---- what a request asks, for a leader ---- */

static uint64_t erasures_of(const struct ledger *l, const struct event *event, struct arena *a)
{
    struct deed d = {.l = (struct ledger *)(uintptr_t)l, /* nothing is made */
                     .action = deed_action(event->action)};
    if (d.action == ACTION_ERASE) {
        return 1;
    }
    if (d.action != ACTION_ERASE_LIST || !deed_arguments(&d, event->args)) {
        return 0;
    }
    struct erase_list *list = arena_new(a, 1, sizeof *list);
    return govern_erase_list_parse(d.args[ARG_POSITIONS], list) ? list->count : 0;
}

uint64_t govern_erasures_asked(const struct ledger *l, struct bytes envelope)
{
    struct arena request_arena;
    struct arena event_arena;
    struct envelope *e = NULL;
    uint64_t count = 0;
    arena_init(&request_arena, ENVELOPE_ARENA_MAX + ARENA_SLACK);
    arena_init(&event_arena, LEDGER_QUERY_ARENA_MAX);
    const bool decodes = !failed(envelope_decode(envelope, &request_arena, &e, NULL));
    for (uint32_t i = 0; decodes && i < e->body.event_count; i++) {
        struct event event = e->body.events[i];
        arena_reset(&event_arena);
        /* Every vote counts as the deciding one, since another may be under way. */
        (void)govern_asks(l, e, &event, &event_arena);
        count += erasures_of(l, &event, &event_arena);
    }
    arena_done(&event_arena);
    arena_done(&request_arena);
    return count;
}
