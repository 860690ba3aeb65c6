#include "ledger/state/names.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"
#include "rules/access/owners.h"
#include "rules/access/policy.h"

enum { NAME_VERSION = 1, KNOWN_MAX = 65536 /* some 10 MB */ };
enum { POLICY_ARENA_MAX = 4 * READ_POLICY_BYTES_MAX };

void names_init(struct names *n, const uint64_t map_seed[2])
{
    map_init(&n->known, map_seed[0], map_seed[1]);
}

static void forget(struct names *n)
{
    struct bytes name;
    void *value;
    for (size_t at = 0; map_next(&n->known, &at, &name, &value);) {
        free(value);
    }
    map_done(&n->known);
}

void names_done(struct names *n)
{
    forget(n);
}

void names_forget(struct names *n)
{
    const uint64_t seed[2] = {n->known.seed[0], n->known.seed[1]};
    forget(n);
    names_init(n, seed);
}

void names_trim(struct names *n)
{
    if (n->known.count > KNOWN_MAX) {
        names_forget(n);
    }
}

static void key_put(struct buf *key, struct bytes name)
{
    buf_clear(key);
    buf_put_text(key, NAME_PREFIX);
    buf_put_bytes(key, name);
}

static void concealed_key_put(const struct ledger *l, struct buf *key, struct bytes name)
{
    const struct bytes parts[] = {bytes_of(l->id, sizeof l->id), name};
    uint8_t hash[SHA256_SIZE];
    sha256_tagged("concordat/name-owner/v1\n", parts, 2, hash);
    buf_clear(key);
    buf_put_text(key, "owner/");
    buf_put(key, hash, sizeof hash);
}

/* `key` is scratch space. NOT_FOUND. */
static err read_entry(const struct ledger *l, struct bytes name, struct buf *key, struct buf *value,
                      struct errtext *reterr)
{
    key_put(key, name);
    const err e = kv_get(l->kv, FAMILY_META, buf_bytes(key), value, reterr);
    if (!err_is(e, ERR_NOT_FOUND) || ledger_history(l)->cut.height == 0) {
        return e;
    }
    concealed_key_put(l, key, name);
    return kv_get(l->kv, FAMILY_META, buf_bytes(key), value, reterr);
}

/* Reads a name's owner from the database. Returns "" if it has none. */
static char *stored_owner(struct ledger *l, struct bytes name)
{
    struct errtext why = {{0}};
    buf_clear(&l->value);
    err e = read_entry(l, name, &l->key, &l->value, &why);
    if (err_is(e, ERR_NOT_FOUND)) {
        return mem_text("");
    }
    struct cursor c = cursor_of(buf_bytes(&l->value));
    const uint8_t version = cursor_u8(&c);
    (void)cursor_u64(&c);
    const struct bytes institution = cursor_sized(&c, NAME_BYTES_MAX);
    if (failed(e) || !cursor_done(&c) || version != NAME_VERSION) {
        die("state database: %s", failed(e) ? why.text : "a stored name does not decode");
    }
    char text[NAME_BYTES_MAX + 1] = {0};
    memcpy(text, institution.data, institution.size);
    return mem_text(text);
}

const char *names_owner(struct ledger *l, struct bytes name)
{
    require(l != NULL);
    char *owner = map_get(&l->names.known, name);
    if (owner == NULL) {
        owner = stored_owner(l, name);
        map_put(&l->names.known, name, owner);
    }
    return owner;
}

err names_reserved(const struct ledger *l, struct bytes name, bool *ret, struct errtext *reterr)
{
    struct buf key;
    struct buf value;
    buf_init(&key, ROW_BYTES_MAX);
    buf_init(&value, ROW_BYTES_MAX);
    const err e = read_entry(l, name, &key, &value, reterr);
    buf_done(&value);
    buf_done(&key);
    *ret = !failed(e);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

/* Under l->key. */
static void put_entry(struct ledger *l, uint64_t height, const char *institution)
{
    buf_clear(&l->value);
    buf_put_u8(&l->value, NAME_VERSION);
    buf_put_u64(&l->value, height);
    buf_put_sized(&l->value, bytes_text(institution));
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
}

void name_put(struct ledger *l, struct bytes name, const char *institution)
{
    require(l != NULL);
    free(map_put(&l->names.known, name, mem_text(institution)));
    key_put(&l->key, name);
    put_entry(l, l->apply.head.height, institution);
}

void name_delete(struct ledger *l, struct bytes name)
{
    key_put(&l->key, name);
    kv_batch_delete(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key));
    concealed_key_put(l, &l->key, name);
    kv_batch_delete(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key));
}

void name_conceal(struct ledger *l, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof NAME_PREFIX - 1;
    const struct bytes name = bytes_of(key.data + prefix, key.size - prefix);
    struct cursor c = cursor_of(value);
    (void)cursor_u8(&c);
    const uint64_t height = cursor_u64(&c);
    if (height <= l->history.is.cut.height) {
        const char *owner = names_owner(l, name); /* this block may have reassigned it */
        kv_batch_delete(l->batch, l->kv, FAMILY_META, key);
        concealed_key_put(l, &l->key, name);
        put_entry(l, height, owner);
    }
}

/* ---- what an event wrote ---- */

struct taking {
    struct ledger *l;
    const char *institution;
    const struct rules_program *program;
    size_t table; /* of the current row; SIZE_MAX: it is an account */
    struct arena arena;
    bool has_policy;
    struct bytes policy; /* its source, read when the first new name is found */
};

/* A reservation would show that somebody has written the name. The policy is that of the version
 * that decided, as of the previous block. */
static bool is_in_secret_row(struct taking *t)
{
    const struct rules_facts *facts = rules_program_facts(t->program);
    if (t->table == SIZE_MAX || ledger_level(t->l) < LEVEL_5) {
        return false;
    }
    if (!t->has_policy) {
        struct ledger_read_policy stored;
        struct errtext why;
        if (failed(ledger_read_policy(t->l, facts->contract, (uint64_t)facts->version, &t->arena,
                                      &stored, &why))) {
            die("state database: %s", why.text);
        }
        t->policy = stored.text;
        t->has_policy = true;
    }
    return rules_policy_source_hides(t->policy, rules_program_table(t->program, t->table)->name);
}

static void take(void *ctx, struct bytes name)
{
    struct taking *t = ctx;
    const char *known = map_get(&t->l->names.known, name);
    if (known != NULL && known[0] != '\0') {
        return; /* as nearly all are: a quarter-hour names each meter dozens of times */
    }
    if (parties_find(&t->l->parties, name) == NULL && names_owner(t->l, name)[0] == '\0' &&
        !is_in_secret_row(t)) {
        name_put(t->l, name, t->institution);
    }
}

void names_reserve_written(struct ledger *l, const struct rules_program *program,
                           const struct rules_out *out, const char *institution)
{
    struct taking taking = {.l = l, .institution = institution, .program = program};
    const struct rules_owners to = {take, &taking, &l->apply.event_arena};
    arena_init(&taking.arena, POLICY_ARENA_MAX);
    for (size_t i = 0; i < out->row_count; i++) {
        const struct rules_row_change *change = &out->rows[i];
        taking.table = change->table;
        if (!change->removed) {
            rules_owners_of_change(program, change, &to);
        }
    }
    arena_done(&taking.arena);
    taking.table = SIZE_MAX;
    const struct account_list *touched = &l->accounts.touched;
    for (size_t i = 0; out->posting_count > 0 && i < touched->count; i++) {
        const struct ledger_account *account = touched->items[i];
        if (account_is_new(account)) { /* the block has brought it */
            rules_owners_of_key(program, account_key(account), &to);
        }
    }
}
