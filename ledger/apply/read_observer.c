#include "ledger/apply/read_observer.h"

static void report(const struct read_observer *o, enum ledger_read_kind kind, struct bytes key)
{
    o->on_read(o->ctx, &(struct ledger_read){.kind = kind, .key = key});
}

static void report_row(const struct read_observer *o, struct bytes key, struct bytes row)
{
    o->on_read(o->ctx, &(struct ledger_read){LEDGER_READ_ROW, key, row});
}

static bool observe_get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    const struct read_observer *o = ctx;
    const bool found = o->store.get(o->store.ctx, key, ret_row);
    if (found) {
        report_row(o, key, *ret_row);
    } else {
        report(o, LEDGER_READ_MISSING, key);
    }
    return found;
}

static bool observe_seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                         struct bytes *ret_row)
{
    const struct read_observer *o = ctx;
    const bool found = o->store.seek_at_most(o->store.ctx, prefix, key, ret_key, ret_row);
    if (found) {
        report_row(o, *ret_key, *ret_row);
    } else {
        report(o, LEDGER_READ_RANGE, prefix);
    }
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
    report_row(scan->observer, key, row);
    return scan->on_row(scan->to, key, row);
}

static void observe_scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                         bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    const struct read_observer *o = ctx;
    report(o, LEDGER_READ_RANGE, prefix);
    o->store.scan(o->store.ctx, prefix, from, &(struct scan){o, on_row, to}, observe_row);
}

static uint64_t observe_count(void *ctx, struct bytes prefix)
{
    const struct read_observer *o = ctx;
    report(o, LEDGER_READ_COUNT, prefix);
    return o->store.count(o->store.ctx, prefix);
}

static int64_t observe_balance(void *ctx, struct bytes account)
{
    const struct read_observer *o = ctx;
    report(o, LEDGER_READ_BALANCE, account);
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
