#include "ledger/state/timers_list.h"

#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/timers.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"

enum { PAGE_TIMERS = 128 }; /* looked at for one page: about a millisecond */

const struct ledger_timers_refused *ledger_timers_refused(const struct ledger *l)
{
    require(l != NULL);
    return &l->timers_refused;
}

/* Arguments that would fill an answer are left out. */
static bool keep_args(const struct ledger *l, const struct timer *t, struct arena *a,
                      struct bytes *ret)
{
    bool known = false;
    struct buf json;
    const struct rules_program *program =
        contracts_pick(&l->contracts, t->contract, t->legal, next_height(l), &known);
    buf_init(&json, RECORDS_ANSWER_BYTES_MAX);
    const bool printed = program != NULL && rules_args_to_json(program, t->event, t->args, &json);
    const bool kept = !printed || json.overflow || keep(a, buf_bytes(&json), ret);
    buf_done(&json);
    return kept;
}

static err describe(const struct ledger *l, const struct timer_stored *from, struct arena *a,
                    struct ledger_timer *ret, struct errtext *reterr)
{
    const struct timer *t = &from->timer;
    *ret = (struct ledger_timer){
        .at = t->at, .legal = t->legal, .scheduled = t->position, .refused = from->refused};
    if (!keep(a, t->contract, &ret->contract) || !keep(a, t->event, &ret->event) ||
        !keep_args(l, t, a, &ret->args_json)) {
        return no_room(reterr);
    }
    if (from->refused && from->refusal < ledger_history(l)->cut.position) {
        ret->outcome = (struct ledger_outcome){.position = from->refusal,
                                               .end = LEDGER_REJECTED,
                                               .text = bytes_text("its record was pruned"),
                                               .contract = ret->contract,
                                               .action = ret->event};
    } else if (from->refused) {
        struct ledger_record record;
        struct buf value;
        buf_init_in(&value, a, ROW_BYTES_MAX);
        TRY(stored_record(l->kv, from->refusal, &value, &record, reterr));
        ret->outcome = record.outcome;
    }
    return err_ok();
}

static bool is_asked(const struct ledger_timers_query *query, struct bytes contract)
{
    return !bytes_equal(contract, bytes_text(GOVERNANCE_CONTRACT)) &&
           (query->contract.size == 0 || bytes_equal(contract, query->contract));
}

struct page {
    const struct ledger *ledger;
    const struct ledger_timers_query *query;
    struct arena *arena;
    struct ledger_timers *timers;
    size_t seen, bytes;
};

/* Adds a stored timer, or makes its key the token if the page is full. */
static err page_add(struct page *p, struct bytes key, struct bytes value, struct errtext *reterr)
{
    struct ledger_timers *to = p->timers;
    struct timer_stored stored;
    if (p->seen++ == PAGE_TIMERS || to->count == page_limit(p->query->limit) ||
        p->bytes >= RECORDS_ANSWER_BYTES_MAX) {
        return keep(p->arena, key, &to->token) ? err_ok() : no_room(reterr);
    }
    if (!timer_decode(key, value, &stored)) {
        return err_fail(reterr, ERR_CORRUPT, "a stored timer does not decode");
    }
    p->bytes += value.size;
    if (is_asked(p->query, stored.timer.contract)) {
        TRY(describe(p->ledger, &stored, p->arena, &to->list[to->count], reterr));
        p->bytes += to->list[to->count++].args_json.size;
    }
    return err_ok();
}

/* Reads the timers whose keys have that prefix, from the token on. With `queued`, the prefix is a
 * contract's queue, whose keys end in those of the timers. */
static err page_read(struct page *p, struct bytes prefix, bool queued, struct errtext *reterr)
{
    struct kv *kv = p->ledger->kv;
    struct buf from;
    struct buf timer;
    struct bytes key;
    struct bytes value;
    buf_init(&from, ROW_BYTES_MAX);
    buf_init(&timer, ROW_BYTES_MAX);
    if (bytes_has_prefix(p->query->token, queued ? bytes_text(TIMERS_WAITING) : prefix)) {
        buf_put_bytes(&from, queued ? prefix : bytes_of(NULL, 0));
        buf_put_bytes(&from, p->query->token);
    }
    struct kv_iter *it = range_open(kv, FAMILY_TIMERS, prefix, buf_bytes(&from));
    err e = err_ok();
    while (!failed(e) && p->timers->token.size == 0 && kv_iter_next(it, &key, &value)) {
        if (queued) {
            key = bytes_of(key.data + prefix.size, key.size - prefix.size);
            buf_clear(&timer);
            e = kv_get(kv, FAMILY_TIMERS, key, &timer, reterr);
            value = buf_bytes(&timer);
        }
        e = failed(e) ? e : page_add(p, key, value, reterr);
    }
    buf_done(&from);
    buf_done(&timer);
    return iter_end(it, e, reterr);
}

/* "KIND", or "KIND contract 00". */
static struct bytes prefix_of(const char *kind, struct bytes contract, struct arena *a)
{
    struct buf prefix;
    buf_init_in(&prefix, a, NAME_BYTES_MAX + 2);
    buf_put_text(&prefix, kind);
    if (contract.size > 0) {
        buf_put_bytes(&prefix, contract);
        buf_put_u8(&prefix, 0);
    }
    return buf_bytes(&prefix);
}

static err page_fill(struct page *p, struct errtext *reterr)
{
    const struct ledger_timers_query *q = p->query;
    const bool queued = q->contract.size > 0 && timer_queues_exist(p->ledger);
    if (!bytes_has_prefix(q->token, bytes_text(TIMERS_WAITING))) {
        TRY(page_read(p, prefix_of(TIMERS_REFUSED, q->contract, p->arena), false, reterr));
    }
    if (!q->refused) {
        TRY(page_read(p,
                      queued ? prefix_of(TIMER_QUEUE_ENTRY, q->contract, p->arena)
                             : bytes_text(TIMERS_WAITING),
                      queued, reterr));
    }
    return q->contract.size == 0
               ? err_ok()
               : timers_waiting_stored(p->ledger->kv, q->contract, &p->timers->waiting, reterr);
}

err ledger_query_timers(const struct ledger *l, const struct ledger_timers_query *query,
                        struct arena *a, struct ledger_timers *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    const struct bytes name = query->contract;
    if (name.size > 0 && contracts_find(&l->contracts, name, 0, next_height(l)) == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "no contract '%.*s' on this ledger",
                        (int)(name.size < NAME_BYTES_MAX ? name.size : NAME_BYTES_MAX),
                        (const char *)name.data);
    }
    if (query->token.size > 0 && !bytes_has_prefix(query->token, bytes_text(TIMERS_REFUSED)) &&
        (query->refused || !bytes_has_prefix(query->token, bytes_text(TIMERS_WAITING)))) {
        return err_fail(reterr, ERR_INVALID, "page_token: not of this list");
    }
    struct ledger_timers page = {.list = arena_try(a, PAGE_TIMERS, sizeof(*page.list))};
    if (page.list == NULL) {
        return no_room(reterr);
    }
    struct page filling = {.ledger = l, .query = query, .arena = a, .timers = &page};
    TRY(page_fill(&filling, reterr));
    *ret = page;
    return err_ok();
}
