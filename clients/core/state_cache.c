#include "clients/core/state_cache.h"

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/tree.h"
#include "clients/core/rows.h"
#include "proto/service.h"
#include "rules/model/civil.h"
#include "rules/model/program.h"

enum { PAGE_ARENA = 64 << 20, KEY_MAX = 1 << 20 };

struct pair {
    struct bytes key, row;
    bool removed; /* by state_cache_apply */
};

/* All rows of a table from one key up to another. */
struct page {
    struct arena arena;
    size_t table;
    struct bytes from;  /* the least key that it would hold */
    struct bytes until; /* the first that it does not; empty: the table ends here */
    struct pair *rows;
    size_t count;
    uint64_t used; /* the time of last use, for eviction */
};

/* Accounts for one Balances call; half its limit, to fit a message. */
struct prefetch {
    struct account accounts[BALANCES_MAX / 2];
    struct bytes keys[BALANCES_MAX / 2];
    size_t count;
    struct tree seen;
};

struct state_cache {
    struct session *session;
    const struct rules_program *program;
    struct rules_store store;
    struct bytes *tables; /* owned; their prefixes, in the arena */
    struct arena arena;   /* prefixes */
    struct page pages[MIRROR_PAGES];
    uint64_t uses;
    uint32_t page_size;
    struct buf found_key, found_row; /* of seek */
    struct arena balance_arena;
    struct tree balances;
    struct arena assumed_arena;
    struct map assumed;        /* rows by key; see state_cache_assume */
    struct map assumed_quanta; /* by account; see state_cache_assume_postings */
    struct bytes ignored;      /* a table's prefix; see state_cache_ignore */
    struct bytes omitted;      /* likewise; see state_cache_omit */
    struct page applied;       /* only its rows, in assumed_arena; see state_cache_apply */
    size_t applied_capacity;
    struct prefetch *prefetch; /* while set, balances are queued and read as 0 */
    const char *signer;
    err failure;
    bool filtered;
    bool uses_visible, local; /* see state_cache_use_visible */
};

static int order(struct bytes a, struct bytes b)
{
    size_t size = a.size < b.size ? a.size : b.size;
    int first = size == 0 ? 0 : memcmp(a.data, b.data, size);
    return first != 0 ? first : (a.size > b.size) - (a.size < b.size);
}

/* ---- pages ---- */

static err read_rows(struct state_cache *m, struct page *page, const struct rows_reply *r)
{
    struct buf key;
    struct buf row;
    err e = err_ok();
    buf_init(&key, KEY_MAX);
    buf_init(&row, KEY_MAX);
    page->rows = arena_new(&page->arena, r->row_count + 1, sizeof *page->rows);
    for (size_t i = 0; i < r->row_count && !failed(e); i++) {
        buf_clear(&key);
        buf_clear(&row);
        e = rules_row_parse(m->program, page->table, r->rows[i].json, &key, &row, &m->session->why);
        page->rows[i] = (struct pair){.key = arena_copy(&page->arena, buf_bytes(&key)),
                                      .row = arena_copy(&page->arena, buf_bytes(&row))};
    }
    page->count = r->row_count;
    page->until = arena_copy(&page->arena, r->next_page_token);
    buf_done(&key);
    buf_done(&row);
    return e;
}

/* Of the tables that name people, a node refuses only a secret one. Like the hidden rows of any
 * other, its rows count as missing, and the result as filtered. */
static bool is_secret(const struct state_cache *m, size_t table, err e)
{
    const struct table *t = m->program->tables[table];
    return session_is_hidden(m->session, e) && !m->session->profile.auditor && t->uses &&
           t->key_count > 0 && t->row->fields[0].type->kind == TYPE_PARTY;
}

/* A page token is the key with which a page begins (query.proto). */
static err fetch(struct state_cache *m, size_t table, struct bytes from, struct page *page)
{
    struct rows_reply *r;
    const struct rules_facts *f = rules_program_facts(m->program);
    struct rows_request q = {.contract = f->contract,
                             .place = rules_program_table(m->program, table)->name,
                             .page_size = m->page_size,
                             .page_token = from,
                             .local = m->local};
    arena_reset(&page->arena);
    page->table = table;
    page->from = arena_copy(&page->arena, from);
    struct rows_reply none = {.filtered = true};
    const err e = rows_fetch_page(m->session, &q, &page->arena, &r);
    if (is_secret(m, table, e) || (m->uses_visible && session_is_hidden(m->session, e))) {
        r = &none;
    } else {
        TRY(e);
    }
    m->filtered = m->filtered || r->filtered;
    return read_rows(m, page, r);
}

bool state_cache_filtered(const struct state_cache *m)
{
    return m->filtered;
}

static size_t table_of(const struct state_cache *m, struct bytes key)
{
    size_t count = rules_program_facts(m->program)->table_count;
    size_t i = 0;
    while (i < count && !bytes_has_prefix(key, m->tables[i])) {
        i++;
    }
    require(i < count);
    return i;
}

/* The page that would hold the key; NULL after a failure. */
static struct page *page_of(struct state_cache *m, struct bytes key)
{
    size_t table = table_of(m, key);
    struct page *oldest = &m->pages[0];
    m->uses++;
    for (size_t i = 0; i < MIRROR_PAGES; i++) {
        struct page *p = &m->pages[i];
        if (p->used > 0 && p->table == table && order(key, p->from) >= 0 &&
            (p->until.size == 0 || order(key, p->until) < 0)) {
            p->used = m->uses;
            return p;
        }
        oldest = p->used < oldest->used ? p : oldest;
    }
    oldest->used = 0;
    err e = failed(m->failure) ? m->failure : fetch(m, table, key, oldest);
    if (failed(e)) {
        m->failure = e;
        return NULL;
    }
    oldest->used = m->uses;
    return oldest;
}

/* The index of the first row whose key is not below. */
static size_t at_least(const struct page *p, struct bytes key)
{
    size_t low = 0;
    size_t high = p->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (order(p->rows[middle].key, key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* ---- the store ---- */

static bool is_in_table(struct bytes key, struct bytes table)
{
    return table.size > 0 && bytes_has_prefix(key, table);
}

static bool get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    const struct state_cache *m = ctx;
    const struct bytes *assumed = map_get(&m->assumed, key);
    const size_t applied = at_least(&m->applied, key);
    if (is_in_table(key, m->ignored) || is_in_table(key, m->omitted)) {
        return false;
    }
    if (applied < m->applied.count && bytes_equal(m->applied.rows[applied].key, key)) {
        *ret_row = m->applied.rows[applied].row;
        return !m->applied.rows[applied].removed;
    }
    if (assumed != NULL) {
        *ret_row = *assumed;
        return true;
    }
    const struct page *p = page_of(ctx, key);
    size_t i = p == NULL ? 0 : at_least(p, key);
    if (p == NULL || i == p->count || !bytes_equal(p->rows[i].key, key)) {
        return false;
    }
    *ret_row = p->rows[i].row;
    return true;
}

static void scan_recorded(void *ctx, struct bytes prefix, struct bytes from, void *to,
                          bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct buf at;
    buf_init(&at, KEY_MAX);
    buf_put_bytes(&at, from);
    for (bool more = true; more;) {
        const struct page *p = page_of(ctx, buf_bytes(&at));
        size_t i = p == NULL ? 0 : at_least(p, buf_bytes(&at));
        for (; p != NULL && i < p->count && more; i++) {
            more = bytes_has_prefix(p->rows[i].key, prefix) &&
                   on_row(to, p->rows[i].key, p->rows[i].row);
        }
        more = more && p != NULL && bytes_has_prefix(p->until, prefix) && p->until.size > 0;
        if (more) {
            buf_clear(&at);
            buf_put_bytes(&at, p->until);
        }
    }
    buf_done(&at);
}

/* A scan that merges the applied rows into the recorded ones. */
struct merging {
    const struct page *applied;
    size_t next;
    bool more;
    void *to;
    bool (*on_row)(void *to, struct bytes key, struct bytes row);
};

static void pass_applied(struct merging *s)
{
    const struct pair *p = &s->applied->rows[s->next++];
    s->more = p->removed || s->on_row(s->to, p->key, p->row);
}

static bool merge_row(void *to, struct bytes key, struct bytes row)
{
    struct merging *s = to;
    bool replaced = false;
    while (s->more && s->next < s->applied->count &&
           order(s->applied->rows[s->next].key, key) <= 0) {
        replaced = bytes_equal(s->applied->rows[s->next].key, key);
        pass_applied(s);
    }
    s->more = s->more && (replaced || s->on_row(s->to, key, row));
    return s->more;
}

static void scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                 bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    const struct state_cache *m = ctx;
    struct merging s = {&m->applied, at_least(&m->applied, from), true, to, on_row};
    if (is_in_table(prefix, m->omitted)) {
        return;
    }
    scan_recorded(ctx, prefix, from, &s, merge_row);
    while (s.more && s.next < m->applied.count &&
           bytes_has_prefix(m->applied.rows[s.next].key, prefix)) {
        pass_applied(&s);
    }
}

struct seeking {
    struct state_cache *m;
    struct bytes key;
    bool found;
};

static bool keep_at_most(void *to, struct bytes key, struct bytes row)
{
    struct seeking *s = to;
    if (order(key, s->key) > 0) {
        return false;
    }
    buf_clear(&s->m->found_key);
    buf_put_bytes(&s->m->found_key, key);
    buf_clear(&s->m->found_row);
    buf_put_bytes(&s->m->found_row, row);
    s->found = true;
    return true;
}

static bool seek_at_most(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                         struct bytes *ret_row)
{
    struct state_cache *m = ctx;
    struct seeking s = {.m = m, .key = key};
    scan(m, prefix, prefix, &s, keep_at_most);
    *ret_key = buf_bytes(&m->found_key);
    *ret_row = buf_bytes(&m->found_row);
    return s.found;
}

static bool add_one(void *to, struct bytes key, struct bytes row)
{
    uint64_t *count = to;
    (*count)++;
    return true;
}

static uint64_t count(void *ctx, struct bytes prefix)
{
    uint64_t rows = 0;
    scan(ctx, prefix, prefix, &rows, add_one);
    return rows;
}

static err ask_balance(struct state_cache *m, struct bytes place, int64_t *ret)
{
    struct session *s = m->session;
    struct bytes answer;
    struct balance_reply *r;
    struct balance_request q = {
        .account = {.contract = rules_program_facts(m->program)->contract, .place = place},
        .local = m->local};
    buf_clear(&s->request);
    balance_request_encode(&q, &s->request);
    err e = session_ask_into(s, METHOD_BALANCE, &m->balance_arena, &answer);
    if (m->uses_visible && session_is_hidden(s, e) && memchr(place.data, '[', place.size) == NULL) {
        return err_ok();
    }
    TRY(e);
    TRY(balance_reply_decode(answer, &m->balance_arena, &r, &s->why));
    *ret = r->quanta;
    return err_ok();
}

/* Only a timeout is a failure; the single reads that follow report any refusal. */
static void prefetch_flush(struct state_cache *m)
{
    struct session *s = m->session;
    struct prefetch *p = m->prefetch;
    struct bytes answer;
    struct balances_reply *r = NULL;
    struct balances_request q = {
        .accounts = p->accounts, .account_count = p->count, .partial = true};
    if (p->count == 0) {
        return;
    }
    buf_clear(&s->request);
    balances_request_encode(&q, &s->request);
    err e = session_ask_into(s, METHOD_BALANCES, &m->balance_arena, &answer);
    e = failed(e) ? e : balances_reply_decode(answer, &m->balance_arena, &r, &s->why);
    for (size_t i = 0; !failed(e) && r->balance_count == p->count && i < p->count; i++) {
        if (r->balances[i].has_quanta) {
            int64_t *known = tree_add(&m->balances, p->keys[i], sizeof *known, true)->value;
            *known = r->balances[i].quanta;
        }
    }
    m->failure = err_is(e, ERR_TIMEOUT) ? e : m->failure;
    p->count = 0;
}

static void prefetch_add(struct state_cache *m, struct bytes account, struct bytes place)
{
    struct prefetch *p = m->prefetch;
    p->keys[p->count] = arena_copy(&m->balance_arena, account);
    p->accounts[p->count++] =
        (struct account){.contract = rules_program_facts(m->program)->contract,
                         .place = arena_copy(&m->balance_arena, place)};
    if (p->count == sizeof p->keys / sizeof *p->keys) {
        prefetch_flush(m);
    }
}

/* What was issued in all matters only near the limit of 64 bits. */
static int64_t recorded_balance(struct state_cache *m, struct bytes account)
{
    struct tree *cache = m->prefetch != NULL ? &m->prefetch->seen : &m->balances;
    int64_t *known = tree_get(cache, account);
    struct buf place;
    size_t family;
    int64_t quanta = 0;
    if (known != NULL) {
        return *known;
    }
    buf_init(&place, KEY_MAX);
    bool own = !failed(rules_account_print(m->program, account, &place, &family));
    if (own && place.size > 0 && place.data[place.size - 1] != ')' && !failed(m->failure)) {
        struct buf json;
        buf_init(&json, KEY_MAX);
        const bool odd = rules_account_exact(m->program, family, account, buf_bytes(&place), &json);
        if (m->prefetch != NULL) {
            prefetch_add(m, account, buf_bytes(odd ? &json : &place));
        } else {
            m->failure = ask_balance(m, buf_bytes(odd ? &json : &place), &quanta);
        }
        buf_done(&json);
    }
    buf_done(&place);
    known = tree_add(cache, account, sizeof *known, true)->value;
    *known = quanta;
    return quanta;
}

static int64_t balance(void *ctx, struct bytes account)
{
    struct state_cache *m = ctx;
    const int64_t *assumed = map_get(&m->assumed_quanta, account);
    return recorded_balance(m, account) + (assumed == NULL ? 0 : *assumed);
}

/* ---- its life ---- */

struct state_cache *state_cache_new(struct session *s, const struct rules_program *program)
{
    struct state_cache *m = mem_new(1, sizeof *m);
    size_t tables = rules_program_facts(program)->table_count;
    *m = (struct state_cache){.session = s, .program = program, .page_size = PAGE_SIZE_MAX};
    m->store = (struct rules_store){.ctx = m,
                                    .get = get,
                                    .seek_at_most = seek_at_most,
                                    .scan = scan,
                                    .count = count,
                                    .balance = balance};
    arena_init(&m->arena, KEY_MAX);
    arena_init(&m->balance_arena, PAGE_ARENA);
    arena_init(&m->assumed_arena, PAGE_ARENA);
    m->balances.arena = &m->balance_arena;
    buf_init(&m->found_key, KEY_MAX);
    buf_init(&m->found_row, KEY_MAX);
    m->tables = mem_new(tables + 1, sizeof *m->tables);
    for (size_t i = 0; i < tables; i++) {
        struct buf prefix;
        size_t table;
        buf_init_in(&prefix, &m->arena, KEY_MAX);
        err e = rules_row_prefix(program, rules_program_table(program, i)->name, &prefix, &table,
                                 &s->why);
        require(!failed(e));
        m->tables[i] = buf_bytes(&prefix);
    }
    for (size_t i = 0; i < MIRROR_PAGES; i++) {
        arena_init(&m->pages[i].arena, PAGE_ARENA);
    }
    return m;
}

void state_cache_set_signer(struct state_cache *m, const char *party)
{
    m->signer = party;
}

void state_cache_use_visible(struct state_cache *m, uint32_t page_size, bool local)
{
    m->uses_visible = true;
    m->page_size = page_size;
    m->local = local;
}

void state_cache_forget(struct state_cache *m)
{
    for (size_t i = 0; i < MIRROR_PAGES; i++) {
        m->pages[i].used = 0;
    }
    arena_reset(&m->balance_arena);
    m->balances = (struct tree){.arena = &m->balance_arena};
}

void state_cache_free(struct state_cache *m)
{
    if (m == NULL) {
        return;
    }
    for (size_t i = 0; i < MIRROR_PAGES; i++) {
        arena_done(&m->pages[i].arena);
    }
    buf_done(&m->found_key);
    buf_done(&m->found_row);
    map_done(&m->assumed);
    map_done(&m->assumed_quanta);
    arena_done(&m->assumed_arena);
    arena_done(&m->balance_arena);
    arena_done(&m->arena);
    free(m->tables);
    free(m);
}

struct rules_store *state_cache_store(struct state_cache *m)
{
    return &m->store;
}

err state_cache_failure(struct state_cache *m)
{
    err e = m->failure;
    m->failure = err_ok();
    return e;
}

/* A later version has all tables of an earlier one, but may declare new ones between them. */
static void renumber_tables(const struct state_cache *m, const struct rules_program *applied,
                            struct arena *a, struct rules_out *out)
{
    struct rules_row_change *rows = arena_new(a, out->row_count + 1, sizeof *rows);
    for (size_t i = 0; i < out->row_count; i++) {
        const struct bytes name = rules_program_table(applied, out->rows[i].table)->name;
        rows[i] = out->rows[i];
        for (uint32_t k = 0; k < rules_program_facts(m->program)->table_count; k++) {
            if (bytes_equal(rules_program_table(m->program, k)->name, name)) {
                rows[i].table = k;
            }
        }
    }
    out->rows = rows;
}

err state_cache_try(struct state_cache *m, struct law *law, const struct law_event *e,
                    struct arena *a, struct rules_out *ret)
{
    uint64_t now_ns = clock_system().wall_ns(NULL);
    if (law->date_count > 1) { /* by the clock that has chosen the version */
        TRY(law_ledger_now(law->session, &now_ns));
    }
    struct bytes anyone = bytes_text(m->signer == NULL ? "anyone" : m->signer);
    const struct rules_program *p = e->program != NULL ? e->program : law_today(law);
    if (e->has_legal && e->legal != CIVIL_DAY_MIN) { /* see legal_by_row */
        TRY(law_in_force(law, e->legal, &p));
    }
    const struct rules_event_facts *facts = rules_program_event_find(p, e->action);
    struct rules_event ev = {.name = e->action,
                             .now = rules_time_of_ns(now_ns),
                             .has_legal = e->has_legal,
                             .legal = e->legal,
                             .args = e->args};
    if (facts != NULL) {
        ev.signers = facts->anyone ? &anyone : facts->signers;
        ev.signer_count = facts->anyone ? 1 : facts->signer_count;
    }
    rules_apply(p, &ev, &m->store, a, ret);
    if (p != m->program) {
        renumber_tables(m, p, a, ret);
    }
    return state_cache_failure(m);
}

void state_cache_assume(struct state_cache *m, const struct rules_out *out)
{
    require(out->end == RULES_ACCEPTED);
    for (const struct rules_row_change *c = out->rows; c < out->rows + out->row_count; c++) {
        if (!c->removed) {
            struct bytes *row = arena_new(&m->assumed_arena, 1, sizeof *row);
            *row = arena_copy(&m->assumed_arena, c->row);
            (void)map_put(&m->assumed, c->key, row);
        }
    }
}

static struct pair *applied_row(struct state_cache *m, struct bytes key)
{
    struct page *p = &m->applied;
    const size_t i = at_least(p, key);
    if (i < p->count && bytes_equal(p->rows[i].key, key)) {
        return &p->rows[i];
    }
    if (p->count == m->applied_capacity) {
        m->applied_capacity = (2 * p->count) + 1;
        struct pair *rows = arena_new(&m->assumed_arena, m->applied_capacity, sizeof *rows);
        p->rows = p->count == 0 ? rows : memcpy(rows, p->rows, p->count * sizeof *rows);
    }
    memmove(&p->rows[i + 1], &p->rows[i], (p->count++ - i) * sizeof *p->rows);
    p->rows[i] = (struct pair){.key = arena_copy(&m->assumed_arena, key)};
    return &p->rows[i];
}

void state_cache_apply(struct state_cache *m, const struct rules_out *out)
{
    require(out->end == RULES_ACCEPTED);
    for (const struct rules_row_change *c = out->rows; c < out->rows + out->row_count; c++) {
        struct pair *p = applied_row(m, c->key);
        p->removed = c->removed;
        if (!c->removed && !bytes_equal(p->row, c->row)) {
            p->row = arena_copy(&m->assumed_arena, c->row);
        }
    }
}

/* Empty if the contract has no such table. */
static struct bytes prefix_of(const struct state_cache *m, const char *table)
{
    for (size_t i = 0; i < rules_program_facts(m->program)->table_count; i++) {
        if (bytes_equal(rules_program_table(m->program, i)->name, bytes_text(table))) {
            return m->tables[i];
        }
    }
    return bytes_of(NULL, 0);
}

void state_cache_ignore(struct state_cache *m, const char *table)
{
    m->ignored = prefix_of(m, table);
}

void state_cache_omit(struct state_cache *m, const char *table)
{
    m->omitted = prefix_of(m, table);
}

static void assume_quanta(struct state_cache *m, struct bytes account, int64_t quanta)
{
    int64_t *sum = map_get(&m->assumed_quanta, account);
    if (sum == NULL) {
        sum = arena_new(&m->assumed_arena, 1, sizeof *sum);
        *sum = 0;
        (void)map_put(&m->assumed_quanta, account, sum);
    }
    *sum += quanta;
}

void state_cache_assume_postings(struct state_cache *m, const struct rules_out *out)
{
    require(out->end == RULES_ACCEPTED);
    for (const struct rules_posting *p = out->postings; p < out->postings + out->posting_count;
         p++) {
        assume_quanta(m, p->debit, -p->quanta);
        assume_quanta(m, p->credit, p->quanta);
    }
}

err state_cache_prefetch(struct state_cache *m, struct law *law, const struct law_event *e)
{
    struct prefetch queue = {.seen = {.arena = &m->balance_arena}};
    struct rules_out out;
    struct arena scratch;
    arena_reset(&m->balance_arena);
    m->balances = (struct tree){.arena = &m->balance_arena};
    arena_init(&scratch, RULES_APPLY_ARENA_MAX);
    m->prefetch = &queue;
    m->failure = state_cache_try(m, law, e, &scratch, &out);
    if (!failed(m->failure)) {
        prefetch_flush(m);
    }
    m->prefetch = NULL;
    arena_done(&scratch);
    return state_cache_failure(m);
}

static bool legal_by_row(struct law *law, const struct law_event *e, int32_t *ret_day)
{
    struct state_cache *m = state_cache_new(law->session, law->programs[0]);
    struct law_event never = *e; /* of a day that is none of its own: it ends before its body */
    struct rules_out out;
    struct arena scratch;
    never.has_legal = true;
    never.legal = CIVIL_DAY_MIN;
    m->page_size = 1; /* The node logs every party whose row it returns. */
    arena_init(&scratch, RULES_APPLY_ARENA_MAX);
    const bool found = !failed(state_cache_try(m, law, &never, &scratch, &out)) && out.has_legal;
    *ret_day = out.legal;
    arena_done(&scratch);
    state_cache_free(m);
    return found;
}

err state_cache_type_event(struct law *law, struct law_event *e, struct arena *a)
{
    TRY(law_type_event(law, e, a));
    if (e->dated_by_row && legal_by_row(law, e, &e->legal)) {
        e->has_legal = true;
        TRY(law_type_event(law, e, a));
    }
    return err_ok();
}
