#include "ledger/state/timers_list.h"

#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/timers.h"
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
    const bool told = program != NULL && rules_args_to_json(program, t->event, t->args, &json);
    const bool kept = !told || json.overflow || keep(a, buf_bytes(&json), ret);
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

static err page_read(const struct ledger *l, const struct ledger_timers_query *query,
                     struct arena *a, struct ledger_timers *ret, struct errtext *reterr)
{
    const struct kv_range range = {
        .family = FAMILY_TIMERS,
        .lower = query->token.size > 0 ? query->token : bytes_text(TIMERS_REFUSED),
        .upper = bytes_text(query->refused ? TIMERS_WAITING : ""),
    };
    struct kv_iter *it = kv_iter_open(l->kv, &range);
    struct bytes key;
    struct bytes value;
    struct timer_stored stored;
    size_t bytes = 0;
    err e = err_ok();
    for (size_t seen = 0; !failed(e) && kv_iter_next(it, &key, &value); seen++) {
        if (seen == PAGE_TIMERS || ret->count == page_limit(query->limit) ||
            bytes >= RECORDS_ANSWER_BYTES_MAX) {
            e = keep(a, key, &ret->token) ? e : no_room(reterr);
            break;
        }
        if (!timer_decode(key, value, &stored)) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored timer does not decode");
        } else if (is_asked(query, stored.timer.contract)) {
            e = describe(l, &stored, a, &ret->list[ret->count], reterr);
            bytes += ret->list[ret->count++].args_json.size;
        }
        bytes += value.size;
    }
    return iter_end(it, e, reterr);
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
    TRY(page_read(l, query, a, &page, reterr));
    *ret = page;
    return err_ok();
}
