/* Reads that walk whole tables: rows, accounts, contracts. */
#include "base/key_ranges.h"
#include "base/require.h"
#include "ledger/query/pages.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/tables/read.h"
#include "rules/host/lookup.h"

/* ---- rows ---- */

struct rows_scan {
    const struct ledger *l;
    const struct rules_program *program;
    size_t table;
    struct arena *arena;
    struct errtext *reterr;
};

static err check_layout(const struct rows_scan *scan)
{
    const struct bytes name = rules_program_table(scan->program, scan->table)->owner;
    struct ledger_contract owner;
    if (bytes_equal(name, rules_program_facts(scan->program)->contract) ||
        !ledger_contract_find(scan->l, name, 0, &owner) ||
        rules_import_has_layout(scan->program, scan->table, owner.program)) {
        return err_ok();
    }
    return err_fail(scan->reterr, ERR_INVALID, "this table belongs to %.*s; read it there",
                    (int)name.size, (const char *)name.data);
}

static err row_keep(const struct rows_scan *scan, struct bytes key, struct bytes row,
                    struct bytes *ret)
{
    struct buf json;
    TRY(check_layout(scan));
    buf_init(&json, ROW_BYTES_MAX);
    buf_put_text(&json, "{\"key\":");
    err e = rules_key_print(scan->program, key, &json);
    buf_put_text(&json, ",\"row\":");
    if (!failed(e)) {
        e = rules_row_print(scan->program, scan->table, row, &json);
    }
    buf_put_text(&json, "}");
    if (failed(e)) {
        e = err_fail(scan->reterr, ERR_CORRUPT, "a stored row does not decode");
    } else if (json.overflow || !keep(scan->arena, buf_bytes(&json), ret)) {
        e = no_room(scan->reterr);
    }
    buf_done(&json);
    return e;
}

/* A place that names all keys has one row at most, which is found without looking through every
 * table of the database. NOT_FOUND: another place, or no row. */
static err rows_one(const struct rows_scan *scan, struct bytes key, struct ledger_rows *rows)
{
    struct buf row;
    buf_init(&row, ROW_BYTES_MAX);
    err e = kv_get(scan->l->kv, FAMILY_ROWS, key, &row, scan->reterr);
    if (!failed(e)) {
        bool kept = keep(scan->arena, key, &rows->stored[0]) &&
                    keep(scan->arena, buf_bytes(&row), &rows->stored[1]);
        rows->stored_count = 1;
        e = kept ? e : no_room(scan->reterr);
    }
    buf_done(&row);
    return e;
}

/* The keys of a page: lower <= key < upper. */
struct key_span {
    struct buf lower, upper;
    bool narrowed; /* it is not all that the place names */
};

static void span_raise(struct key_span *span, struct bytes lower)
{
    span->narrowed = true;
    if (bytes_compare(lower, buf_bytes(&span->lower)) > 0) {
        buf_clear(&span->lower);
        buf_put_bytes(&span->lower, lower);
    }
}

static void span_lower(struct key_span *span, struct bytes upper)
{
    span->narrowed = true;
    if (bytes_compare(upper, buf_bytes(&span->upper)) < 0) {
        buf_clear(&span->upper);
        buf_put_bytes(&span->upper, upper);
    }
}

/* Sets key to what all rows of a bound begin with. */
static err bound_key(const struct rows_scan *scan, struct bytes prefix, const char *name,
                     struct bytes bound, struct buf *key)
{
    size_t table = 0;
    buf_clear(key);
    err e = rules_row_prefix(scan->program, bound, key, &table, scan->reterr);
    if (!failed(e) && !bytes_has_prefix(buf_bytes(key), prefix)) {
        e = err_fail(scan->reterr, ERR_INVALID,
                     "a bound begins with the table and the keys that the place names");
    }
    return failed(e) ? err_wrapf(scan->reterr, e, "%s", name) : e;
}

/* Narrows the span to the bounds and the token; key: room to work. */
static err span_narrow(const struct rows_scan *scan, struct bytes prefix,
                       const struct ledger_rows_query *query, struct key_span *span,
                       struct buf *key)
{
    if (query->from.size > 0) {
        TRY(bound_key(scan, prefix, "from", query->from, key));
        span_raise(span, buf_bytes(key));
    }
    if (query->before.size > 0) {
        TRY(bound_key(scan, prefix, "before", query->before, key));
        span_lower(span, buf_bytes(key));
    }
    if (query->through.size > 0) {
        struct buf beyond;
        TRY(bound_key(scan, prefix, "through", query->through, key));
        buf_init(&beyond, ROW_BYTES_MAX);
        key_prefix_end(buf_bytes(key), &beyond);
        span_lower(span, buf_bytes(&beyond));
        buf_done(&beyond);
    }
    if (query->token.size > 0 && !bytes_has_prefix(query->token, prefix)) {
        return err_fail(scan->reterr, ERR_INVALID, "page token: not one of this list");
    }
    if (query->token.size > 0 && query->descending) {
        buf_clear(key);
        buf_put_bytes(key, query->token);
        buf_put_u8(key, 0); /* the least key above it */
        span_lower(span, buf_bytes(key));
    } else if (query->token.size > 0) {
        span_raise(span, query->token);
    }
    return err_ok();
}

/* The page as it is stored. */
static err rows_page(const struct rows_scan *scan, const struct key_span *span,
                     const struct ledger_rows_query *query, struct ledger_rows *ret)
{
    uint32_t limit = page_limit(query->limit);
    struct ledger_rows rows = {
        .json = arena_try(scan->arena, limit, sizeof(struct bytes)),
        .stored = arena_try(scan->arena, limit, 2 * sizeof(struct bytes)),
    };
    if (rows.json == NULL || rows.stored == NULL) {
        return no_room(scan->reterr);
    }
    const struct kv_range range = {.family = FAMILY_ROWS,
                                   .lower = buf_bytes(&span->lower),
                                   .upper = buf_bytes(&span->upper),
                                   .reverse = query->descending,
                                   .fill_cache = true};
    if (bytes_compare(range.lower, range.upper) >= 0) {
        *ret = rows;
        return err_ok();
    }
    err e = span->narrowed ? (err){ERR_NOT_FOUND} : rows_one(scan, range.lower, &rows);
    if (!err_is(e, ERR_NOT_FOUND)) {
        *ret = rows;
        return e;
    }
    struct kv_iter *it = kv_iter_open(scan->l->kv, &range);
    struct bytes key;
    struct bytes row;
    size_t bytes = 0;
    e = err_ok();
    while (!failed(e) && kv_iter_next(it, &key, &row)) {
        if (rows.stored_count == limit || bytes >= RECORDS_ANSWER_BYTES_MAX) {
            e = keep(scan->arena, key, &rows.token) ? e : no_room(scan->reterr);
            break;
        }
        struct bytes *to = &rows.stored[2 * rows.stored_count];
        e = keep(scan->arena, key, &to[0]) && keep(scan->arena, row, &to[1])
                ? e
                : no_room(scan->reterr);
        bytes += key.size + row.size;
        rows.stored_count++;
    }
    TRY(iter_end(it, e, scan->reterr));
    *ret = rows;
    return err_ok();
}

/* What the query names; prefix: of its rows. */
static err rows_place(struct rows_scan *scan, const struct ledger_rows_query *query,
                      struct buf *prefix)
{
    const struct ledger *l = scan->l;
    const struct ledger_contract *contract =
        contracts_find(&l->contracts, query->place.contract, 0, next_height(l));
    if (contract == NULL) {
        return err_fail(scan->reterr, ERR_NOT_FOUND, "contract: '%.*s' is not known",
                        (int)(query->place.contract.size < 64 ? query->place.contract.size : 64),
                        (const char *)query->place.contract.data);
    }
    scan->program = contract->program;
    return rules_row_prefix(contract->program, query->place.place, prefix, &scan->table,
                            scan->reterr);
}

/* The caller frees the span's bounds, whatever the end. */
static err span_of(struct rows_scan *scan, const struct ledger_rows_query *query,
                   struct key_span *span)
{
    struct buf prefix;
    struct buf key;
    buf_init(&prefix, ROW_BYTES_MAX);
    buf_init(&key, ROW_BYTES_MAX);
    buf_init(&span->lower, ROW_BYTES_MAX);
    buf_init(&span->upper, ROW_BYTES_MAX);
    err e = rows_place(scan, query, &prefix);
    if (!failed(e)) {
        buf_put_bytes(&span->lower, buf_bytes(&prefix));
        key_prefix_end(buf_bytes(&prefix), &span->upper); /* not empty: a prefix holds names */
        e = span_narrow(scan, buf_bytes(&prefix), query, span, &key);
    }
    buf_done(&key);
    buf_done(&prefix);
    return e;
}

err ledger_query_rows_begin(const struct ledger *l, const struct ledger_rows_query *query,
                            struct arena *a, struct ledger_rows *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct rows_scan scan = {.l = l, .arena = a, .reterr = reterr};
    struct key_span span = {.narrowed = false};
    err e = span_of(&scan, query, &span);
    if (!failed(e)) {
        e = rows_page(&scan, &span, query, ret);
    }
    buf_done(&span.upper);
    buf_done(&span.lower);
    return e;
}

err ledger_query_rows_range(const struct ledger *l, const struct ledger_rows_query *query,
                            struct arena *a, struct kv_range *ret, struct errtext *reterr)
{
    struct rows_scan scan = {.l = l, .arena = a, .reterr = reterr};
    struct key_span span = {.narrowed = false};
    err e = span_of(&scan, query, &span);
    *ret = (struct kv_range){.family = FAMILY_ROWS, .reverse = query->descending};
    if (!failed(e) && (!keep(a, buf_bytes(&span.lower), &ret->lower) ||
                       !keep(a, buf_bytes(&span.upper), &ret->upper))) {
        e = no_room(reterr);
    }
    buf_done(&span.upper);
    buf_done(&span.lower);
    return e;
}

err ledger_query_rows_at(const struct ledger *l, const struct ledger_row_keys *keys,
                         struct arena *a, struct ledger_rows *ret, struct errtext *reterr)
{
    const struct rows_scan scan = {.l = l, .arena = a, .reterr = reterr};
    struct ledger_rows rows = {.json = arena_try(a, keys->limit, sizeof(struct bytes)),
                               .stored = arena_try(a, keys->limit, 2 * sizeof(struct bytes))};
    if (rows.json == NULL || rows.stored == NULL) {
        return no_room(reterr);
    }
    for (size_t i = 0, bytes = 0; i < keys->count; i++) {
        if (i == keys->limit || bytes >= RECORDS_ANSWER_BYTES_MAX) {
            rows.token = keys->keys[i];
            break;
        }
        struct ledger_rows one = {.stored = &rows.stored[2 * rows.stored_count]};
        const err e = rows_one(&scan, keys->keys[i], &one);
        if (!err_is(e, ERR_NOT_FOUND)) {
            TRY(e);
            bytes += one.stored[0].size + one.stored[1].size;
            rows.stored_count++;
        }
    }
    *ret = rows;
    return err_ok();
}

err ledger_query_rows_more(const struct ledger *l, const struct ledger_rows_query *query,
                           size_t count, struct arena *a, struct ledger_rows *rows, bool *ret_more,
                           struct errtext *reterr)
{
    require(l != NULL);
    require(rows != NULL);
    struct rows_scan scan = {.l = l, .arena = a, .reterr = reterr};
    struct buf prefix;
    buf_init(&prefix, ROW_BYTES_MAX);
    err e = rows_place(&scan, query, &prefix);
    buf_done(&prefix);
    for (; !failed(e) && count > 0 && rows->count < rows->stored_count; count--) {
        const struct bytes *from = &rows->stored[2 * rows->count];
        if (rows->json_bytes >= RECORDS_ANSWER_BYTES_MAX) {
            rows->token = from[0];
            rows->stored_count = rows->count;
            break;
        }
        e = row_keep(&scan, from[0], from[1], &rows->json[rows->count]);
        if (!failed(e)) {
            rows->json_bytes += rows->json[rows->count].size;
            rows->count++;
        }
    }
    *ret_more = rows->count < rows->stored_count;
    return e;
}

static bool holds(struct bytes stored, struct bytes name)
{
    return stored.size > 0 && memmem(stored.data, stored.size, name.data, name.size) != NULL;
}

bool ledger_rows_seek(struct ledger_rows *rows, struct bytes party, struct bytes *ret_token,
                      struct bytes *ret_row)
{
    for (; rows->count < rows->stored_count; rows->count++) {
        const struct bytes *stored = &rows->stored[2 * rows->count];
        if (party.size == 0 || holds(stored[0], party) || holds(stored[1], party)) {
            *ret_token = stored[0];
            *ret_row = stored[1];
            return true;
        }
    }
    return false;
}

err ledger_query_rows(const struct ledger *l, const struct ledger_rows_query *query,
                      struct arena *a, struct ledger_rows *ret, struct errtext *reterr)
{
    bool more = false;
    TRY(ledger_query_rows_begin(l, query, a, ret, reterr));
    return ledger_query_rows_more(l, query, SIZE_MAX, a, ret, &more, reterr);
}

/* ---- accounts ---- */

static err account_keep(const struct ledger *l, struct bytes key, struct arena *a,
                        struct ledger_account_name *ret, struct errtext *reterr)
{
    struct bytes contract;
    struct bytes family;
    bool issuance = false;
    size_t number = 0;
    struct account_state state;
    TRY(accounts_read(&l->accounts, key, &state, reterr));
    if (!account_key_split(key, &contract, &family, &issuance)) {
        return err_fail(reterr, ERR_CORRUPT, "the key of a stored account does not decode");
    }
    const struct ledger_contract *c = contracts_find(&l->contracts, contract, 0, next_height(l));
    struct buf place;
    buf_init(&place, ROW_BYTES_MAX);
    err e = err_ok();
    if (c == NULL || failed(rules_account_print(c->program, key, &place, &number))) {
        e = err_fail(reterr, ERR_CORRUPT, "an account belongs to no family of a contract");
    } else if (!keep(a, contract, &ret->place.contract) || !keep(a, key, &ret->token) ||
               !keep(a, buf_bytes(&place), &ret->place.place)) {
        e = no_room(reterr);
    }
    buf_clear(&place);
    ret->exact = ret->place;
    if (!failed(e) && rules_account_exact(c->program, number, key, ret->place.place, &place) &&
        !keep(a, buf_bytes(&place), &ret->exact.place)) {
        e = no_room(reterr);
    }
    ret->postings = state.head.count;
    ret->issuance = issuance;
    buf_done(&place);
    return e;
}

static err narrow_to_family(const struct ledger *l, const struct ledger_accounts_query *query,
                            struct arena *a, struct kv_range *range, struct errtext *reterr)
{
    const struct ledger_contract *c =
        contracts_find(&l->contracts, query->contract, 0, next_height(l));
    if (c == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "contract: there is none of this name");
    }
    struct buf prefix;
    struct buf upper;
    buf_init_in(&prefix, a, ROW_BYTES_MAX);
    buf_init_in(&upper, a, ROW_BYTES_MAX);
    TRY(rules_account_prefix(c->program, query->family, &prefix, reterr));
    if (query->token.size > 0 && !bytes_has_prefix(query->token, buf_bytes(&prefix))) {
        return err_fail(reterr, ERR_INVALID, "page_token: it is of another list");
    }
    key_prefix_end(buf_bytes(&prefix), &upper);
    range->lower = query->token.size > 0 ? query->token : buf_bytes(&prefix);
    range->upper = buf_bytes(&upper);
    return err_ok();
}

err ledger_query_accounts(const struct ledger *l, const struct ledger_accounts_query *query,
                          struct arena *a, struct ledger_accounts *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    uint32_t limit = page_limit(query->limit);
    struct ledger_accounts found = {.accounts = arena_try(a, limit, sizeof(*found.accounts))};
    if (found.accounts == NULL) {
        return no_room(reterr);
    }
    struct kv_range range = {.family = FAMILY_ACCOUNTS, .lower = query->token};
    TRY(query->contract.size == 0 ? err_ok() : narrow_to_family(l, query, a, &range, reterr));
    struct kv_iter *it = kv_iter_open(l->kv, &range);
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        if (found.count == limit) {
            e = keep(a, key, &found.token) ? e : no_room(reterr);
            break;
        }
        e = account_keep(l, key, a, &found.accounts[found.count], reterr);
        found.count += failed(e) ? 0 : 1;
    }
    TRY(iter_end(it, e, reterr));
    *ret = found;
    return err_ok();
}

/* ---- contracts ---- */

const struct ledger_contract *ledger_contracts(const struct ledger *l, struct arena *a,
                                               size_t *ret_count)
{
    require(l != NULL);
    require(ret_count != NULL);
    struct ledger_contract *list = arena_new(a, l->contracts.count + 1, sizeof(*list));
    size_t count = 0;
    for (size_t i = 0; i < l->contracts.count; i++) {
        if (l->contracts.list[i].is.height <= l->head.height) {
            list[count] = l->contracts.list[i].is;
            list[count++].program = NULL;
        }
    }
    *ret_count = count;
    return list;
}

bool ledger_contract_find(const struct ledger *l, struct bytes name, uint64_t version,
                          struct ledger_contract *ret)
{
    require(l != NULL);
    require(ret != NULL);
    const struct ledger_contract *found =
        contracts_find(&l->contracts, name, version, next_height(l));
    if (found == NULL) {
        return false;
    }
    *ret = *found;
    return true;
}
