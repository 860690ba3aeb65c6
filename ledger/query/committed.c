#include "ledger/query/committed.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/query/successors.h"
#include "ledger/state/state.h"

enum { CACHE_BYTES_MAX = 1 << 20 }; /* a policy reads the same few rows for many items */

struct ledger_committed {
    const struct ledger *ledger;
    struct rules_store store;
    struct rows rows; /* never written */
    uint64_t height;  /* of what they have cached */
    int32_t today;
    struct rules_registry *registry; /* owned, as the next */
    struct rules_program *successors;
    struct buf successor_row;
};

static bool get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    struct ledger_committed *c = ctx;
    if (!successors_is_table_key(key)) {
        return rows_get(&c->rows, key, ret_row);
    }
    buf_clear(&c->successor_row);
    const bool found = successors_row(c->ledger, c->today, key, &c->successor_row);
    *ret_row = buf_bytes(&c->successor_row);
    return found;
}

static bool seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                 struct bytes *ret_row)
{
    struct ledger_committed *c = ctx;
    return rows_seek_at_most(&c->rows, prefix, key, ret_key, ret_row);
}

static void scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                 bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct ledger_committed *c = ctx;
    rows_scan_from(&c->rows, prefix, from, to, on_row);
}

static uint64_t count(void *ctx, struct bytes prefix)
{
    struct ledger_committed *c = ctx;
    return rows_count(&c->rows, prefix);
}

static int64_t balance(void *ctx, struct bytes account)
{
    const struct ledger_committed *c = ctx;
    struct account_state state;
    struct errtext why;
    if (failed(accounts_read(&c->ledger->accounts, account, &state, &why))) {
        die("cannot read an account: %s", why.text);
    }
    return state.balance;
}

static const struct rules_program *owner(void *ctx, struct bytes contract)
{
    const struct ledger_committed *c = ctx;
    struct ledger_contract found;
    if (bytes_equal(contract, bytes_text(SUCCESSORS_CONTRACT))) {
        return c->successors;
    }
    return ledger_contract_find(c->ledger, contract, 0, &found) ? found.program : NULL;
}

struct ledger_committed *ledger_committed_new(const struct ledger *l)
{
    struct ledger_committed *c = mem_new(1, sizeof *c);
    c->ledger = l;
    buf_init(&c->successor_row, ROW_BYTES_MAX);
    c->store = (struct rules_store){.ctx = c,
                                    .get = get,
                                    .seek_at_most = seek,
                                    .scan = scan,
                                    .count = count,
                                    .balance = balance,
                                    .owner = owner};
    return c;
}

void ledger_committed_free(struct ledger_committed *c)
{
    if (c != NULL) {
        rows_done(&c->rows);
        buf_done(&c->successor_row);
        rules_program_free(c->successors);
        rules_registry_free(c->registry);
        free(c);
    }
}

const struct rules_store *ledger_committed_store(struct ledger_committed *c)
{
    const struct ledger *l = c->ledger;
    if (c->rows.kv == NULL || c->height != l->head.height ||
        c->rows.cache_bytes + c->rows.arena.used > CACHE_BYTES_MAX) {
        rows_done(&c->rows);
        rows_init(&c->rows, l->kv, FAMILY_ROWS, l->options.map_seed);
        c->rows.ahead.enabled = true;
        c->height = l->head.height;
    }
    return &c->store;
}

const struct rules_store *ledger_committed_policy_store(struct ledger_committed *c, int32_t today)
{
    if (c->successors == NULL) {
        c->registry = rules_registry_default();
        c->successors = successors_program(c->registry);
    }
    c->today = today;
    return ledger_committed_store(c);
}
