#include "ledger/state/contracts.h"

#include <stdlib.h>

#include "base/arena_pages.h"
#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"
#include "rules/host/compact.h"
#include "rules/host/lookup.h"
#include "rules/tools/wrong_charges.h"

enum { CONTRACT_VALUE_VERSION = 1 };

void contracts_init(struct contracts *c, struct kv *kv, const struct measures *measures,
                    const struct levels *levels, struct spill *spill)
{
    require(c != NULL);
    require(measures != NULL);
    *c = (struct contracts){.kv = kv, .measures = measures, .levels = levels, .spill = spill};
}

/* For a contract of a block of that height. */
static struct rules_env env_at(const struct contracts *c, uint64_t height)
{
    return (struct rules_env){measures_registry(c->measures, height), sha256,
                              level_of_language(c->levels, height)};
}

static struct spill_region *make_evictable(const struct contracts *c, struct bytes pages)
{
    return c->spill == NULL ? NULL : spill_add(c->spill, pages);
}

static void program_drop(struct contract_entry *entry)
{
    rules_program_free((struct rules_program *)(uintptr_t)entry->is.program);
    entry->is.program = NULL;
    spill_remove(entry->program_pages);
    entry->program_pages = NULL;
}

/* Accepts NULL. */
static const struct ledger_contract *compiled(const struct contracts *c,
                                              struct contract_entry *entry)
{
    if (entry == NULL) {
        return NULL;
    }
    if (entry->is.program == NULL) {
        const struct rules_env env = env_at(c, entry->is.height);
        struct rules_program *program = NULL;
        struct rules_diag diag;
        if (failed(rules_compile_compact(&env, entry->is.text, &program, &diag))) {
            die("the contract %.*s, which compiled when it was deployed, does not: %u:%u: %s",
                (int)entry->is.name.size, (const char *)entry->is.name.data, diag.line, diag.column,
                diag.message);
        }
        entry->is.program = program;
        entry->program_pages = make_evictable(c, rules_program_pages(program));
        entry->compilations++;
        ((struct contracts *)(uintptr_t)c)->unflushed_bytes += entry->is.text.size;
    }
    spill_touch(entry->text_pages);
    spill_touch(entry->program_pages);
    entry->used = true;
    return &entry->is;
}

static bool is_newest(const struct contracts *c, size_t i)
{
    return i + 1 == c->count || !bytes_equal(c->list[i].is.name, c->list[i + 1].is.name);
}

/* Newest versions stay: an unfiltered watch would compile them all again at once. */
void contracts_trim(struct contracts *c)
{
    if (++c->trims % CONTRACTS_IDLE_TRIMS != 0) {
        return;
    }
    for (size_t i = 0; i < c->count; i++) {
        if (!c->list[i].used && !is_newest(c, i)) {
            program_drop(&c->list[i]);
        }
        c->list[i].used = false;
    }
}

void contracts_committed(struct contracts *c)
{
    if (c->unflushed_bytes >= CONTRACTS_UNFLUSHED_BYTES_MAX) {
        c->unflushed_bytes = 0;
        kv_flush_begin(c->kv);
    }
}

void contracts_done(struct contracts *c)
{
    require(c != NULL);
    for (size_t i = 0; i < c->count; i++) {
        program_drop(&c->list[i]);
        arena_done(&c->list[i].text_arena);
        spill_remove(c->list[i].text_pages);
        arena_done(&c->list[i].arena);
    }
    free(c->list);
    *c = (struct contracts){0};
}

static int order(const struct ledger_contract *contract, struct bytes name, uint64_t version)
{
    int by_name = bytes_compare(contract->name, name);
    if (by_name != 0) {
        return by_name;
    }
    return (contract->version > version) - (contract->version < version);
}

/* Index of the first entry that is not below (name, version). */
static size_t lower_bound(const struct contracts *c, struct bytes name, uint64_t version)
{
    size_t first = 0;
    size_t last = c->count;
    while (first < last) {
        size_t middle = first + (last - first) / 2;
        if (order(&c->list[middle].is, name, version) < 0) {
            first = middle + 1;
        } else {
            last = middle;
        }
    }
    return first;
}

const struct ledger_contract *contracts_find(const struct contracts *c, struct bytes name,
                                             uint64_t version, uint64_t below)
{
    require(c != NULL);
    struct contract_entry *found = NULL;
    for (size_t i = lower_bound(c, name, version); i < c->count; i++) {
        const struct ledger_contract *at = &c->list[i].is;
        if (!bytes_equal(at->name, name) || (version != 0 && at->version != version)) {
            break;
        }
        if (at->height < below) {
            found = &c->list[i];
        }
    }
    return compiled(c, found);
}

const struct rules_program *contracts_pick(const struct contracts *c, struct bytes name,
                                           int32_t day, uint64_t below, bool *ret_known)
{
    require(c != NULL);
    require(ret_known != NULL);
    *ret_known = false;
    struct contract_entry *found = NULL;
    for (size_t i = lower_bound(c, name, 0); i < c->count; i++) {
        const struct ledger_contract *at = &c->list[i].is;
        if (!bytes_equal(at->name, name)) {
            break;
        }
        if (at->height >= below) {
            continue;
        }
        *ret_known = true;
        /* Ascending versions: of equal dates the later, higher version stays. */
        if (at->effective <= day && (found == NULL || at->effective >= found->is.effective)) {
            found = &c->list[i];
        }
    }
    return found == NULL ? NULL : compiled(c, found)->program;
}

const struct contract_entry *ledger_contract_entry(const struct ledger *l,
                                                   const struct ledger_contract *contract)
{
    const size_t at = lower_bound(&l->contracts, contract->name, contract->version);
    require(at < l->contracts.count);
    return &l->contracts.list[at];
}

const struct contract_entry *ledger_contract_in_force(const struct ledger *l, struct bytes name,
                                                      int32_t day)
{
    const struct contracts *c = &l->contracts;
    struct contract_entry *found = NULL;
    for (size_t i = lower_bound(c, name, 0); i < c->count; i++) {
        const struct ledger_contract *at = &c->list[i].is;
        if (!bytes_equal(at->name, name) || at->height >= next_height(l)) {
            break;
        }
        const int32_t best = found == NULL ? at->effective : found->is.effective;
        if (best > day ? at->effective <= best : at->effective >= best && at->effective <= day) {
            found = &c->list[i];
        }
    }
    (void)compiled(c, found);
    return found;
}

static bool uses(const struct contract_entry *entry, struct bytes owner)
{
    for (size_t i = 0; i < entry->uses.count; i++) {
        if (bytes_equal(entry->uses.list[i], owner)) {
            return true;
        }
    }
    return false;
}

bool contracts_use(const struct contracts *c, struct bytes user, struct bytes owner, uint64_t below)
{
    size_t i = lower_bound(c, user, 0);
    for (; i < c->count && bytes_equal(c->list[i].is.name, user); i++) {
        if (c->list[i].is.height < below && uses(&c->list[i], owner)) {
            return true;
        }
    }
    return false;
}

bool contracts_have_event(const struct contracts *c, struct bytes name, struct bytes event)
{
    size_t i = lower_bound(c, name, 0);
    for (; i < c->count && bytes_equal(c->list[i].is.name, name); i++) {
        for (size_t k = 0; k < c->list[i].events.count; k++) {
            if (bytes_equal(c->list[i].events.list[k], event)) {
                return true;
            }
        }
    }
    return false;
}

static void keep_roles(struct contract_entry *e, const struct rules_program *program)
{
    size_t count = 0;
    while (rules_role_name(program, count).size > 0) {
        count++;
    }
    e->roles =
        (struct contract_names){arena_new(&e->arena, count + 1, sizeof(struct bytes)), count};
    e->holders =
        (struct contract_names){arena_new(&e->arena, count + 1, sizeof(struct bytes)), count};
    for (size_t i = 0; i < count; i++) {
        e->roles.list[i] = arena_copy(&e->arena, rules_role_name(program, i));
        e->holders.list[i] = arena_copy(&e->arena, rules_party_in_role(program, e->roles.list[i]));
    }
}

static struct contract_entry entry_of(const struct rules_program *program, uint64_t height)
{
    const struct rules_facts *facts = rules_program_facts(program);
    struct contract_entry e = {.is = {.effective = facts->effective, .height = height}};
    e.is.version = (uint64_t)facts->version;
    e.replaces = (uint64_t)facts->replaces;
    arena_init(&e.arena, RULES_COMPILE_ARENA_MAX);
    e.events.list = arena_new(&e.arena, facts->event_count + 1, sizeof(struct bytes));
    e.uses.list = arena_new(&e.arena, facts->table_count + 1, sizeof(struct bytes));
    for (size_t i = 0; i < facts->event_count; i++) {
        const struct bytes name = rules_program_event(program, i)->name;
        e.events.list[e.events.count++] = arena_copy(&e.arena, name);
    }
    for (size_t i = 0; i < facts->table_count; i++) {
        const struct bytes owner = rules_program_table(program, i)->owner;
        if (!bytes_equal(owner, facts->contract) && !uses(&e, owner)) {
            e.uses.list[e.uses.count++] = arena_copy(&e.arena, owner);
        }
    }
    keep_roles(&e, program);
    e.is.name = arena_copy(&e.arena, facts->contract);
    e.is.title = arena_copy(&e.arena, facts->title);
    arena_init(&e.text_arena, RULES_COMPILE_ARENA_MAX);
    arena_reserve_pages(&e.text_arena, facts->text.size + ARENA_SLACK);
    e.is.text = arena_copy(&e.text_arena, facts->text);
    arena_freeze(&e.text_arena);
    memcpy(e.is.text_hash, facts->text_hash, sizeof(e.is.text_hash));
    memcpy(e.is.code_hash, facts->code_hash, sizeof(e.is.code_hash));
    return e;
}

/* Keeps the facts of the program, which may be an outline. */
static const struct ledger_contract *insert(struct contracts *c,
                                            const struct rules_program *program, uint64_t height)
{
    struct contract_entry entry = entry_of(program, height);
    entry.text_pages = make_evictable(c, arena_frozen_pages(&entry.text_arena));
    if (c->count == c->capacity) {
        c->capacity = c->capacity * 2 + 16;
        c->list = mem_resize(c->list, c->capacity, sizeof(*c->list));
    }
    size_t at = lower_bound(c, entry.is.name, entry.is.version);
    memmove(&c->list[at + 1], &c->list[at], (c->count - at) * sizeof(*c->list));
    c->list[at] = entry;
    c->count++;
    return &c->list[at].is;
}

/* Key: name 00 u64 version. Value: u8 version | u64 height | sized text. */
static void contract_put(const struct contracts *c, struct kv_batch *batch,
                         const struct ledger_contract *contract)
{
    struct buf key;
    struct buf value;
    buf_init(&key, 4 * NAME_BYTES_MAX);
    buf_init(&value, CONTRACT_BYTES_MAX + 64);
    buf_put_bytes(&key, contract->name);
    buf_put_u8(&key, 0);
    buf_put_u64(&key, contract->version);
    buf_put_u8(&value, CONTRACT_VALUE_VERSION);
    buf_put_u64(&value, contract->height);
    buf_put_sized(&value, contract->text);
    require(!key.overflow);
    require(!value.overflow);
    kv_batch_put(batch, c->kv, FAMILY_CONTRACTS, buf_bytes(&key), buf_bytes(&value));
    buf_done(&key);
    buf_done(&value);
}

static err contract_read(struct contracts *c, struct bytes value, struct arena *scratch,
                         struct errtext *reterr)
{
    struct cursor at = cursor_of(value);
    uint8_t version = cursor_u8(&at);
    uint64_t height = cursor_u64(&at);
    struct bytes text = cursor_sized(&at, CONTRACT_BYTES_MAX);
    if (!cursor_done(&at) || version != CONTRACT_VALUE_VERSION) {
        return err_fail(reterr, ERR_CORRUPT, "a stored contract does not decode");
    }
    const struct rules_program *program = NULL;
    struct rules_diag diag;
    const struct rules_env env = env_at(c, height);
    arena_reset(scratch);
    if (failed(rules_outline(&env, text, scratch, &program, &diag))) {
        return err_fail(reterr, ERR_CORRUPT, "a stored contract does not compile: %u:%u: %s",
                        diag.line, diag.column, diag.message);
    }
    insert(c, program, height);
    return err_ok();
}

err contracts_load(struct contracts *c, struct errtext *reterr)
{
    require(c != NULL);
    require(c->count == 0);
    struct kv_iter *it = range_open(c->kv, FAMILY_CONTRACTS, bytes_of(NULL, 0), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    struct arena scratch; /* for one text after another, so that its pages are touched once */
    arena_init(&scratch, RULES_COMPILE_ARENA_MAX);
    arena_reserve_pages(&scratch, COMPACT_PAGES_BYTES);
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        e = contract_read(c, value, &scratch, reterr);
    }
    arena_done(&scratch);
    struct errtext why;
    err closed = kv_iter_close(it, &why);
    if (!failed(e) && failed(closed)) {
        return err_fail(reterr, closed.code, "read the contracts: %s", why.text);
    }
    return e;
}

static bool name_reserved(struct bytes name)
{
    return bytes_equal(name, bytes_text(GOVERNANCE_CONTRACT)) ||
           bytes_has_prefix(name, bytes_text(GOVERNANCE_CONTRACT "."));
}

/* Every `uses` table of the program against its owner, and those of others against the program. */
static err uses_check(const struct contracts *c, const struct rules_program *program,
                      struct errtext *reterr)
{
    const struct rules_facts *facts = rules_program_facts(program);
    for (size_t i = 0; i < facts->table_count; i++) {
        struct bytes owner = rules_program_table(program, i)->owner;
        if (owner.size == 0 || bytes_equal(owner, facts->contract)) {
            continue;
        }
        const struct ledger_contract *other = contracts_find(c, owner, 0, UINT64_MAX);
        if (other == NULL) {
            return err_fail(reterr, ERR_INVALID, "contract '%.*s' is not on the ledger",
                            (int)owner.size, (const char *)owner.data);
        }
        TRY(rules_uses_check(program, other->program, reterr));
    }
    for (size_t i = 0; i < c->count; i++) {
        if (is_newest(c, i) && uses(&c->list[i], facts->contract)) {
            TRY(rules_uses_check(compiled(c, &c->list[i])->program, program, reterr));
        }
    }
    return err_ok();
}

static err tests_run(const struct rules_program *program, struct errtext *reterr)
{
    const struct rules_facts *facts = rules_program_facts(program);
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < facts->test_count; i++) {
        struct rules_test_result result = {0};
        rules_test_run(program, i, &steps, &result);
        if (!result.passed) {
            return err_fail(reterr, ERR_INVALID, "test \"%.*s\", line %u: %.300s",
                            (int)(result.name.size < 100 ? result.name.size : 100),
                            (const char *)result.name.data, result.line, result.message);
        }
    }
    return err_ok();
}

static enum deploy_end checks(const struct contracts *c, const struct rules_program *program,
                              bool early, struct errtext *reterr)
{
    const struct rules_facts *facts = rules_program_facts(program);
    if (name_reserved(facts->contract)) {
        (void)err_fail(reterr, ERR_INVALID, "the name '%.*s' is reserved",
                       (int)facts->contract.size, (const char *)facts->contract.data);
        return DEPLOY_NAME;
    }
    const struct ledger_contract *last = contracts_find(c, facts->contract, 0, UINT64_MAX);
    if (last != NULL && (uint64_t)facts->version <= last->version) {
        (void)err_fail(reterr, ERR_INVALID, "version %lld is not above version %llu on the ledger",
                       (long long)facts->version, (unsigned long long)last->version);
        return DEPLOY_VERSION;
    }
    if (!early && last != NULL && failed(rules_successor_check(last->program, program, reterr))) {
        return DEPLOY_VERSION;
    }
    if (!early && failed(uses_check(c, program, reterr))) {
        return DEPLOY_USES;
    }
    return failed(tests_run(program, reterr)) ? DEPLOY_TEST : DEPLOY_OK;
}

static enum deploy_end check_last(const struct deploy_check *last,
                                  const struct rules_program *program)
{
    return last == NULL || last->passes(last->ctx, program) ? DEPLOY_OK : DEPLOY_POLICY;
}

/* The caller owns *ret, also after a failure. */
static enum deploy_end compile_new(struct contracts *c, struct bytes text, uint64_t height,
                                   struct rules_program **ret, struct errtext *reterr)
{
    require(c != NULL);
    require(reterr != NULL);
    const bool raised = level_at(c->levels, height) >= LEVEL_3;
    if (c->count == (raised ? (size_t)LEVEL_3_CONTRACTS_MAX : (size_t)CONTRACTS_MAX)) {
        (void)err_fail(reterr, ERR_LIMIT, "the ledger holds %zu contract versions%s", c->count,
                       raised ? ", which is its limit: deploy on another ledger" : "");
        return DEPLOY_LIMIT;
    }
    struct rules_diag diag;
    const struct rules_env env = env_at(c, height);
    if (failed(rules_compile(&env, text, ret, &diag)) ||
        (env.level >= LEVEL_6 && failed(rules_charges_check(*ret, &diag)))) {
        (void)err_fail(reterr, ERR_INVALID, "%u:%u: %s", diag.line, diag.column, diag.message);
        return DEPLOY_TEXT;
    }
    return DEPLOY_OK;
}

enum deploy_end contracts_check_early(struct contracts *c, struct bytes text, uint64_t height,
                                      const struct deploy_check *last, struct errtext *reterr)
{
    struct rules_program *program = NULL;
    enum deploy_end end = compile_new(c, text, height, &program, reterr);
    end = end == DEPLOY_OK ? checks(c, program, true, reterr) : end;
    end = end == DEPLOY_OK ? check_last(last, program) : end;
    rules_program_free(program);
    return end;
}

enum deploy_end contracts_deploy(struct contracts *c, struct bytes text, uint64_t height,
                                 const struct deploy_check *last, struct kv_batch *batch,
                                 const struct ledger_contract **ret, struct errtext *reterr)
{
    require(ret != NULL);
    struct rules_program *program = NULL;
    enum deploy_end end = compile_new(c, text, height, &program, reterr);
    end = end == DEPLOY_OK ? checks(c, program, false, reterr) : end;
    end = end == DEPLOY_OK ? check_last(last, program) : end;
    if (end != DEPLOY_OK || batch == NULL) {
        rules_program_free(program);
        return end;
    }
    *ret = insert(c, program, height);
    rules_program_free(program);
    contract_put(c, batch, *ret);
    c->unflushed_bytes += text.size;
    return DEPLOY_OK;
}
