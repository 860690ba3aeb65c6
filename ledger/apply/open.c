/* Opening: the genesis state is written once; later starts load it and check that it belongs. */
#include <stdlib.h>

#include "base/mem.h"
#include "base/newer.h"
#include "base/require.h"
#include "ledger/state/record.h"
#include "ledger/state/revoked.h"
#include "ledger/state/state.h"
#include "ledger/state/timers.h"

/* ---- tables made of genesis ---- */

static err genesis_read(struct ledger *l, struct bytes genesis, struct errtext *reterr)
{
    if (genesis.size > GENESIS_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "genesis: longer than %d bytes", GENESIS_BYTES_MAX);
    }
    arena_init(&l->arena, 64 * (size_t)GENESIS_BYTES_MAX);
    struct bytes kept = arena_copy(&l->arena, genesis);
    TRY(genesis_decode(kept, &l->arena, &l->genesis, reterr));
    genesis_ledger_id(kept, l->id);
    if (l->genesis->level > ledger_level_known(l)) {
        return err_wrapf(reterr, err_version(reterr, l->genesis->level, ledger_level_known(l)),
                         "genesis: level");
    }
    TRY(days_from_genesis(&l->days, l->genesis, reterr));
    institutions_from_genesis(&l->institutions, l->genesis);
    settings_from_genesis(&l->settings, l->genesis);
    return measures_from_genesis(&l->measures, l->genesis, reterr);
}

/* ---- the state of height 0 ---- */

static void party_found(struct ledger *l, enum party_kind kind, const char *name,
                        struct bytes institution)
{
    struct party form = {.kind = kind,
                         .name = (char *)(uintptr_t)name,
                         .institution = arena_text(&l->arena, institution)};
    (void)parties_add(&l->parties, &form);
}

static void found_institution(struct ledger *l, const struct institution *from)
{
    const char *name =
        arena_printf(&l->arena, "ledger.%.*s", (int)from->name.size, (const char *)from->name.data);
    party_found(l, PARTY_GOVERNANCE, name, from->name);
    struct party *party = parties_find(&l->parties, bytes_text(name));
    for (uint32_t i = 0; i < from->governance_key_count; i++) {
        parties_add_key(&l->parties, party, from->governance_keys[i], 0);
    }
    parties_put(&l->parties, l->batch, party);
    for (uint32_t i = 0; i < from->officer_count; i++) {
        const struct officer *officer = &from->officers[i];
        const char *full = arena_printf(&l->arena, "%s.%.*s", name, (int)officer->name.size,
                                        (const char *)officer->name.data);
        require(strlen(full) <= NAME_BYTES_MAX); /* genesis_decode has checked */
        party_found(l, PARTY_OFFICER, full, from->name);
        party = parties_find(&l->parties, bytes_text(full));
        parties_add_key(&l->parties, party, officer->key, 0);
        parties_put(&l->parties, l->batch, party);
    }
}

/* Names and keys are unique: genesis_decode has checked. */
static void found_parties(struct ledger *l)
{
    const struct genesis *g = l->genesis;
    for (uint32_t i = 0; i < g->institution_count; i++) {
        found_institution(l, &g->institutions[i]);
    }
    for (uint32_t i = 0; i < g->party_count; i++) {
        const struct party_entry *from = &g->parties[i];
        party_found(l, PARTY_PLAIN, arena_text(&l->arena, from->name), from->institution);
        struct party *party = parties_find(&l->parties, from->name);
        for (uint32_t k = 0; k < from->key_count; k++) {
            parties_add_key(&l->parties, party, from->keys[k], 0);
        }
        parties_put(&l->parties, l->batch, party);
    }
}

/* A genesis sorts its contracts by text. From level 3, one that uses a table of a later contract is
 * retried after the others. */
static err found_contracts(struct ledger *l, struct errtext *reterr)
{
    const uint32_t count = l->genesis->contract_count;
    bool deployed[GENESIS_CONTRACTS_MAX] = {0};
    uint32_t deferred = 0; /* since the last success */
    for (uint32_t i = 0, left = count; left > 0; i = (i + 1) % count) {
        if (deployed[i]) {
            continue;
        }
        const struct ledger_contract *contract = NULL;
        struct errtext why = {{0}};
        enum deploy_end end = contracts_deploy(&l->contracts, l->genesis->contracts[i], 0, NULL,
                                               l->batch, &contract, &why);
        if (end == DEPLOY_USES && level_at_least(l, 0, LEVEL_3) && ++deferred < left) {
            continue;
        }
        if (end != DEPLOY_OK) {
            return err_fail(reterr, ERR_INVALID, "genesis: contracts[%u]: %s", i, why.text);
        }
        const struct bytes policy = l->genesis->policies[i];
        if (policy.size > READ_POLICY_BYTES_MAX) {
            return err_fail(reterr, ERR_INVALID, "genesis: contracts[%u]: policy over %d bytes", i,
                            READ_POLICY_BYTES_MAX);
        }
        if (policy.size > 0) {
            (void)read_policy_put(l, contract, policy);
        }
        deployed[i] = true;
        deferred = 0;
        left--;
    }
    return err_ok();
}

static err found(struct ledger *l, struct bytes genesis, struct errtext *reterr)
{
    struct merkle_hash root;
    if (l->genesis->level >= LEVEL_3) {
        parties_index(&l->parties, l->batch);
    }
    found_parties(l);
    parties_write(&l->parties, l->batch);
    nodes_found(&l->nodes, l->genesis, l->batch);
    level_from_genesis(l);
    TRY(found_contracts(l, reterr));
    l->head = (struct ledger_head){.time_ns = l->genesis->created_ns};
    tiles_root(l->tiles, &root);
    memcpy(l->head.root, root.bytes, sizeof(l->head.root));
    kv_batch_put(l->batch, l->kv, FAMILY_META, bytes_text(GENESIS_KEY), genesis);
    head_put(l, &l->head, 0);
    TRY(kv_commit(l->kv, l->batch, true, reterr));
    kv_batch_clear(l->batch);
    return accounts_load(&l->accounts, reterr); /* that there are none: nobody looks for one */
}

/* How many entries a family has whose keys are numbers without a gap; first is the least. */
static err count_numbered(struct kv *kv, size_t family, uint64_t first, uint64_t *ret,
                          struct errtext *reterr)
{
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family, .reverse = true});
    struct bytes key;
    struct bytes value;
    *ret = 0;
    if (kv_iter_next(it, &key, &value)) {
        struct cursor c = cursor_of(key);
        *ret = cursor_u64(&c) - first + 1;
    }
    return kv_iter_close(it, reterr);
}

/* The database keeps whole blocks in all families, or else it is none to go on from: whatever broke
 * that promise, what follows would be another ledger. */
static err check_whole(const struct ledger *l, struct errtext *reterr)
{
    uint64_t blocks = 0;
    uint64_t records = 0;
    TRY(count_numbered(l->kv, FAMILY_BLOCKS, 1, &blocks, reterr));
    TRY(count_numbered(l->kv, FAMILY_RECORDS, 0, &records, reterr));
    if (blocks != l->head.height || records != l->head.position) {
        return err_fail(reterr, ERR_CORRUPT,
                        "the state is of no single block: its head says height %llu with %llu "
                        "records, and it holds %llu blocks and %llu records",
                        (unsigned long long)l->head.height, (unsigned long long)l->head.position,
                        (unsigned long long)blocks, (unsigned long long)records);
    }
    return err_ok();
}

/* Otherwise the first trial balance or unfiltered watch would compile hundreds of contracts in one
 * turn of the event loop, which takes longer than an election timeout. */
static void compile_used_contracts(const struct ledger *l)
{
    struct bytes name; /* contract 00 family */
    void *family = NULL;
    for (size_t at = 0; map_next(&l->accounts.families, &at, &name, &family);) {
        name.size = strnlen((const char *)name.data, name.size);
        (void)contracts_find(&l->contracts, name, 0, next_height(l));
    }
}

static err load(struct ledger *l, struct errtext *reterr)
{
    TRY(head_load(l, reterr));
    TRY(check_whole(l, reterr));
    TRY(history_load(l, reterr));
    TRY(level_load(l, reterr));
    TRY(recovery_load(l, reterr));
    TRY(void_blocks_load(l, reterr));
    TRY(parties_load(&l->parties, level_at_least(l, l->head.height, LEVEL_3), reterr));
    TRY(measures_load(l, reterr));
    TRY(contracts_load(&l->contracts, reterr));
    TRY(read_policies_load(l, reterr));
    TRY(nodes_load(&l->nodes, reterr));
    TRY(institutions_load(l, reterr));
    TRY(revoked_load(l, reterr));
    TRY(settings_load(l, reterr));
    TRY(grants_load(l, reterr));
    TRY(brakes_load(l, reterr));
    TRY(erasures_height(l->kv, &l->erasures.height, reterr));
    TRY(days_load(l, reterr));
    TRY(row_index_load(l, reterr));
    TRY(tiles_load(l->tiles, &l->head, reterr));
    TRY(accounts_load(&l->accounts, reterr));
    compile_used_contracts(l);
    l->contracts.unflushed_bytes = 0; /* every start compiles these, with or without a flush */
    return err_ok();
}

static err open_state(struct ledger *l, struct bytes genesis, struct errtext *reterr)
{
    struct buf stored;
    buf_init(&stored, GENESIS_BYTES_MAX);
    err e = kv_get(l->kv, FAMILY_META, bytes_text(GENESIS_KEY), &stored, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        e = found(l, genesis, reterr);
    } else if (!failed(e) && !bytes_equal(buf_bytes(&stored), genesis)) {
        e = err_fail(reterr, ERR_CONFLICT, "this state belongs to another ledger");
    } else if (!failed(e)) {
        e = load(l, reterr);
    }
    buf_done(&stored);
    return e;
}

static void prepare(struct ledger *l, struct kv *kv)
{
    const uint64_t *seed = l->options.map_seed;
    l->kv = kv;
    l->batch = kv_batch_new();
    l->timer_next_ns = UINT64_MAX;
    names_init(&l->names, seed);
    record_run_init(&l->records);
    accounts_init(&l->accounts, kv,
                  l->options.accounts_bytes != 0 ? l->options.accounts_bytes
                                                 : ACCOUNTS_CACHE_BYTES_MAX,
                  seed);
    if (l->options.accounts_lag != 0) {
        l->accounts.lag = l->options.accounts_lag;
    }
    rows_init(&l->rows, kv, FAMILY_ROWS, seed);
    rows_init(&l->timers, kv, FAMILY_TIMERS, seed);
    l->timers.cached = false;
    l->rows.ahead.enabled = l->timers.ahead.enabled = true;
    rows_init(&l->proposals, kv, FAMILY_META, seed);
    l->proposals.cached = false;
    rows_init(&l->closed, kv, FAMILY_META, seed);
    l->closed.cached = false;
    buf_init(&l->history.cursor, ROW_BYTES_MAX);
    erasures_init(&l->erasures, kv, seed);
    parties_init(&l->parties, kv, seed);
    read_policies_init(&l->read_policies, seed);
    grants_init(&l->grants, kv, seed);
    nodes_init(&l->nodes, kv);
    l->tiles = tiles_new(kv);
    buf_init(&l->key, ROW_BYTES_MAX);
    buf_init(&l->value, 2 * (size_t)ROW_BYTES_MAX);
    buf_init(&l->record, RECORD_BYTES_MAX);
    arena_init(&l->apply.arena, RULES_APPLY_ARENA_MAX);
    arena_init(&l->apply.envelope_arena, 2 * RULES_APPLY_ARENA_MAX);
    arena_init(&l->apply.event_arena, RULES_APPLY_ARENA_MAX);
    arena_init(&l->apply.timer_arena, RULES_APPLY_ARENA_MAX);
    arena_reserve(&l->apply.event_arena, RULES_ARENA_RESERVE);
    arena_init(&l->apply.requests_arena, RULES_APPLY_ARENA_MAX);
    inputs_init(&l->inputs);
    store_init(l);
}

err ledger_open(struct kv *kv, struct bytes genesis, const struct ledger_options *options,
                struct ledger **ret, struct errtext *reterr)
{
    require(kv != NULL);
    require(options != NULL);
    require(ret != NULL);
    struct ledger *l = mem_new(1, sizeof(*l));
    l->options = *options;
    prepare(l, kv);
    err e = genesis_read(l, genesis, reterr);
    if (!failed(e)) {
        contracts_init(&l->contracts, kv, &l->measures, &l->levels, options->spill);
        e = open_state(l, genesis, reterr);
    }
    if (failed(e)) {
        ledger_close(l);
        return e;
    }
    timer_next_update(l);
    *ret = l;
    return err_ok();
}

void ledger_close(struct ledger *l)
{
    if (l == NULL) {
        return;
    }
    if (l->contracts.kv != NULL) {
        contracts_done(&l->contracts);
    }
    accounts_done(&l->accounts);
    record_run_done(&l->records);
    rows_done(&l->rows);
    rows_done(&l->timers);
    rows_done(&l->proposals);
    rows_done(&l->closed);
    buf_done(&l->history.cursor);
    buf_done(&l->row_index.next_row);
    erasures_done(&l->erasures);
    parties_done(&l->parties);
    read_policies_done(&l->read_policies);
    nodes_done(&l->nodes);
    institutions_done(&l->institutions);
    tiles_free(l->tiles);
    measures_done(&l->measures);
    grants_done(&l->grants);
    brakes_done(&l->brakes);
    names_done(&l->names);
    days_done(&l->days);
    kv_batch_free(l->batch);
    buf_done(&l->key);
    buf_done(&l->value);
    buf_done(&l->record);
    timer_backlog_done(&l->apply.backlog);
    inputs_done(&l->inputs);
    arena_done(&l->apply.arena);
    arena_done(&l->apply.envelope_arena);
    arena_done(&l->apply.event_arena);
    arena_done(&l->apply.timer_arena);
    arena_done(&l->apply.requests_arena);
    arena_done(&l->arena);
    free(l);
}

/* ---- facts ---- */

struct ledger_head ledger_head(const struct ledger *l)
{
    require(l != NULL);
    return l->head;
}

uint64_t ledger_applied_index(const struct ledger *l)
{
    require(l != NULL);
    return l->applied_index;
}

uint64_t ledger_head_interval_ns(const struct ledger *l)
{
    require(l != NULL);
    return l->settings.now[SETTING_HEAD_INTERVAL_MS].number * 1000000;
}

uint64_t ledger_timer_next_ns(const struct ledger *l)
{
    require(l != NULL);
    return l->timer_next_ns;
}

bool ledger_timers_behind(struct ledger *l, uint64_t now_ns)
{
    require(l != NULL);
    return l->timer_next_ns <= now_ns &&
           (ledger_timer_blocks(l) || timers_due_above(&l->timers, now_ns, RULES_TIMERS_MAX));
}

const struct ledger_node *ledger_nodes(const struct ledger *l, size_t *ret_count)
{
    require(l != NULL);
    *ret_count = l->nodes.live_count;
    return l->nodes.live;
}

uint64_t ledger_nodes_height(const struct ledger *l)
{
    require(l != NULL);
    return l->nodes.changed_height;
}

const struct ledger_node *ledger_nodes_ever(const struct ledger *l, size_t *ret_count)
{
    require(l != NULL);
    *ret_count = l->nodes.ever_count;
    return l->nodes.ever;
}

struct bytes ledger_key_party(const struct ledger *l, const uint8_t key_id[32])
{
    const struct ledger_key *key = NULL;
    const struct party *party = parties_find_key(&l->parties, key_id, &key);
    return bytes_text(party == NULL ? "" : party->name);
}

bool ledger_party_find(const struct ledger *l, struct bytes name, struct ledger_party *ret)
{
    require(l != NULL);
    const struct party *party = parties_find(&l->parties, name);
    if (party == NULL || party->added_height > l->head.height) {
        return false;
    }
    /* Keys are appended: those of the block being applied stand last and are left out. */
    size_t count = 0;
    while (count < party->key_count && party->keys[count].added_height <= l->head.height) {
        count++;
    }
    *ret = (struct ledger_party){bytes_text(party->name), bytes_text(party->institution),
                                 party->keys, count};
    return true;
}
