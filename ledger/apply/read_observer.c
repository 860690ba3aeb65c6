#include "ledger/apply/read_observer.h"

#include <string.h>

#include "rules/access/owners.h"

struct report {
    const struct read_observer *observer;
    struct bytes contract;
};

static void report_party(void *ctx, struct bytes party)
{
    const struct report *r = ctx;
    r->observer->on_party(r->observer->ctx, r->contract, party);
}

/* A key starts with its contract's name and a zero byte. `row` is NULL if none was read. */
static void report(const struct read_observer *o, struct bytes key, const struct bytes *row)
{
    struct report r = {o, bytes_of(key.data, strnlen((const char *)key.data, key.size))};
    const struct rules_program *owner = o->store.owner(o->store.ctx, r.contract);
    if (owner != NULL) {
        arena_reset(o->scratch);
        rules_owners_of_stored(owner, key, row,
                               &(struct rules_owners){report_party, &r, o->scratch});
    }
}

static bool observe_get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    const struct read_observer *o = ctx;
    const bool found = o->store.get(o->store.ctx, key, ret_row);
    report(o, key, found ? ret_row : NULL);
    return found;
}

static bool observe_seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                         struct bytes *ret_row)
{
    const struct read_observer *o = ctx;
    const bool found = o->store.seek_at_most(o->store.ctx, prefix, key, ret_key, ret_row);
    report(o, found ? *ret_key : prefix, found ? ret_row : NULL);
    return found;
}

struct scan {
    const struct read_observer *observer;
    bool (*on_row)(void *to, struct bytes key, struct bytes row);
    void *to;
};

static bool observe_row(void *ctx, struct bytes key, struct bytes row)
{
    const struct scan *scan = ctx;
    report(scan->observer, key, &row);
    return scan->on_row(scan->to, key, row);
}

static void observe_scan(void *ctx, struct bytes prefix, void *to,
                         bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    const struct read_observer *o = ctx;
    report(o, prefix, NULL);
    o->store.scan(o->store.ctx, prefix, &(struct scan){o, on_row, to}, observe_row);
}

static uint64_t observe_count(void *ctx, struct bytes prefix)
{
    const struct read_observer *o = ctx;
    report(o, prefix, NULL);
    return o->store.count(o->store.ctx, prefix);
}

static int64_t observe_balance(void *ctx, struct bytes account)
{
    const struct read_observer *o = ctx;
    report(o, account, NULL);
    return o->store.balance(o->store.ctx, account);
}

static const struct rules_program *forward_owner(void *ctx, struct bytes contract)
{
    const struct read_observer *o = ctx;
    return o->store.owner(o->store.ctx, contract);
}

struct rules_store read_observer_store(struct read_observer *observer)
{
    return (struct rules_store){
        .ctx = observer,
        .get = observe_get,
        .seek_at_most = observe_seek,
        .scan = observe_scan,
        .count = observe_count,
        .balance = observe_balance,
        .owner = forward_owner,
    };
}
