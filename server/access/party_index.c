#include "server/access/party_index.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/log.h"
#include "crypto/sha256.h"
#include "ledger/query/origin.h"
#include "ledger/state/contracts.h"
#include "ledger/state/history.h"
#include "ledger/state/outcome.h"
#include "ledger/state/recovery.h"
#include "ledger/state/row_index.h"
#include "rules/model/json_split.h"
#include "server/parts.h"
#include "storage/dir.h"

enum {
    FORMAT = 2, /* 1 also had the rows: a release that expects them must rebuild it */
    STEP_RECORDS = 256,
    STEP_BYTES = 64 << 10, /* of effects: about a millisecond */
    CATCH_UP_STEPS = 2,    /* that a read takes itself rather than scan */
    PACE_RECORDS = 64,     /* fewer are left to the next read, or to the background */
    OPEN_FILES = 24,       /* within FILES_OTHERS */
    RETRY_S = 60,
    IN_USE_S = 10, /* after a read, for which the index keeps pace with writes */
    RECENT_TERMS = 1024,
    TERM_KEY_SIZE = 1 + 8,
};

static const char AT_KEY[] = "at";

static void start_key(struct buf *key, uint64_t term)
{
    buf_clear(key);
    buf_put_u8(key, 'p');
    buf_put_u64(key, term);
}

static struct bytes after(struct bytes text, size_t size)
{
    return bytes_of(text.data + size, text.size - size);
}

/* ---- opening ---- */

static void path_of(const struct node *n, char ret[PATH_MAX])
{
    snprintf(ret, PATH_MAX, "%s/index", n->config.data);
}

void party_index_close(struct node *n)
{
    kv_close(n->index.kv);
    n->index.kv = NULL;
    n->index.size = 0;
}

static void remove_index(struct node *n)
{
    char path[PATH_MAX];
    struct errtext left;
    path_of(n, path);
    party_index_close(n);
    if (failed(dir_remove(path, &left))) {
        log_warn("cannot remove the party index: %s", left.text);
    }
}

/* It grows in steps and can stop after each, so it needs space only for the next flush. */
static uint64_t write_buffer_bytes(const struct node *n)
{
    return (uint64_t)n->config.index_mib << 19;
}

bool party_index_has_space(const struct node *n)
{
    return write_buffer_bytes(n) <= disk_budget_room(n, DISK_WORK_INDEX);
}

void party_index_second(struct node *n)
{
    const struct disk_need need = {.peak_bytes = write_buffer_bytes(n)};
    if (n->index.wanted || row_index_is_building(n->ledger)) {
        (void)disk_budget_ask(n, DISK_WORK_INDEX,
                              need); /* for the alarm: each step checks itself */
    }
    const uint64_t swept = ledger_history(n->ledger)->swept_height;
    if (swept > purged_height(&n->purge.pruned) && swept != n->index.removed_for) {
        n->index.removed_for = swept;
        remove_index(n);
    }
}

/* The first failure since the start is retried at once. */
static void discard(struct node *n, const struct errtext *why)
{
    log_warn("the party index will be rebuilt, and watches scan meanwhile: %s", why->text);
    remove_index(n);
    n->index.retry_ns = loop_now_ns(n->loop) + (n->index.retry_ns == 0 ? 0 : RETRY_S * NS_PER_S);
}

/* AGAIN: the state is still being replayed up to where the index is. */
static err load_size(struct node *n, struct arena *a, struct errtext *reterr)
{
    struct ledger_records found;
    struct buf value;
    buf_init_in(&value, a, 256);
    const err e = kv_get(n->index.kv, 0, bytes_text(AT_KEY), &value, reterr);
    if (failed(e)) {
        return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
    }
    struct cursor c = cursor_of(buf_bytes(&value));
    const bool usable = cursor_u8(&c) == FORMAT && cursor_u32(&c) == ledger_epoch(n->ledger).number;
    const uint64_t size = cursor_u64(&c);
    const struct bytes digest = cursor_bytes(&c, SHA256_SIZE);
    if (!usable || !cursor_done(&c) || size == 0) {
        return err_fail(reterr, ERR_CONFLICT, "it has another format, or predates a recovery");
    }
    if (size > ledger_head(n->ledger).position) {
        return (err){ERR_AGAIN};
    }
    const struct ledger_records_query last = {.from = size - 1, .limit = 1};
    TRY(ledger_query_records(n->ledger, &last, a, &found, reterr));
    if (found.count != 1 || memcmp(found.records[0].record.digest, digest.data, digest.size) != 0) {
        return err_fail(reterr, ERR_CONFLICT, "it does not match the records");
    }
    n->index.size = size;
    return err_ok();
}

static err open_index(struct node *n, struct arena *a, struct errtext *reterr)
{
    static const struct kv_family FAMILY = {.name = "terms", .wordy = true, .gathers = true};
    const size_t half = write_buffer_bytes(n);
    const struct kv_options options = {.families = &FAMILY,
                                       .families_count = 1,
                                       .write_buffer_bytes = half,
                                       .block_cache_bytes = half,
                                       .files_max = OPEN_FILES};
    char path[PATH_MAX];
    path_of(n, path);
    TRY(dir_make(path, reterr));
    TRY(kv_open(path, &options, &n->index.kv, reterr));
    n->index.size = ledger_history(n->ledger)->cut.position;
    return load_size(n, a, reterr);
}

/* ---- adding records ---- */

struct occurrence {
    uint64_t term, position;
};

/* The texts are views of this step's records. */
struct recent_term {
    struct bytes scope, text;
    struct occurrence last;
};

#define STEP_NS_MAX (UINT64_C(50) * NS_PER_MS)

struct adding {
    uint64_t began_ns;
    struct node *node;
    struct kv_batch *batch;
    struct origin_cursor origins;
    struct buf occurrences; /* of struct occurrence */
    struct buf key, value;  /* scratch */
    const struct record *record;
    struct recent_term *recent; /* RECENT_TERMS, direct-mapped */
};

static void add_term(struct adding *x, struct bytes scope, struct bytes text)
{
    size_t slot = scope.size;
    for (size_t i = 0; i < text.size; i++) {
        slot = (slot * 31 + text.data[i]) % RECENT_TERMS;
    }
    struct recent_term *r = &x->recent[slot % RECENT_TERMS];
    if (r->last.term == 0 || !bytes_equal(r->text, text) || !bytes_equal(r->scope, scope)) {
        *r = (struct recent_term){scope, text, {party_index_term(scope, text), UINT64_MAX}};
    }
    if (r->last.position != x->record->position) {
        r->last.position = x->record->position;
        buf_put(&x->occurrences, &r->last, sizeof r->last);
    }
}

static void add_values(struct adding *x, struct bytes json)
{
    for (struct bytes value; json_next_text(&json, &value);) {
        if (party_index_holds(value)) {
            add_term(x, bytes_text(""), value);
        }
    }
}

/* Its strings are the kind, a clause unless it writes a row, a name, and values. */
static err add_effect(struct adding *x, struct bytes effect, struct errtext *reterr)
{
    struct bytes kind = bytes_text("");
    struct bytes name;
    (void)json_next_text(&effect, &kind);
    const bool row = bytes_equal(kind, bytes_text("del")) || bytes_equal(kind, bytes_text("put"));
    if ((!row && !json_next_text(&effect, &name)) || !json_next_text(&effect, &name) ||
        effect.size == 0) {
        return err_fail(reterr, ERR_CORRUPT, "a recorded effect has no name");
    }
    add_term(x, x->record->contract, name);
    if (bytes_equal(kind, bytes_text("transfer"))) {
        effect = after(effect, 1);
        add_values(x, json_next_item(&effect));
        (void)json_next_text(&effect, &name);
        add_term(x, x->record->contract, name);
    }
    add_values(x, effect);
    return err_ok();
}

static err add_signer(struct adding *x, struct errtext *reterr)
{
    struct party_index *index = &x->node->index;
    if (memcmp(index->request_hash, x->record->request_hash, sizeof index->request_hash) != 0) {
        const struct origin *origin = NULL;
        TRY(origin_cursor_find(&x->origins, x->node->ledger, x->record, &origin, reterr));
        index->signer_term = party_index_term(bytes_text(""), origin->envelope->body.on_behalf);
        memcpy(index->request_hash, x->record->request_hash, sizeof index->request_hash);
    }
    const struct occurrence found = {index->signer_term, x->record->position};
    buf_put(&x->occurrences, &found, sizeof found);
    return err_ok();
}

static err add_record(struct adding *x, const struct ledger_record *r, struct errtext *reterr)
{
    const struct bytes contract = r->record.contract;
    x->record = &r->record;
    if (r->record.kind != RECORD_TIMER) {
        TRY(add_signer(x, reterr));
    }
    if (bytes_equal(contract, bytes_text(GOVERNANCE_CONTRACT))) {
        if (access_is_public_action(r->outcome.action)) {
            add_term(x, contract, bytes_text(PARTY_INDEX_PUBLIC));
        } else {
            add_values(x, r->effects_json);
        }
        return err_ok();
    }
    add_term(x, contract, bytes_text(""));
    add_term(x, contract, r->outcome.action);
    struct bytes rest = after(r->effects_json, r->effects_json.size > 0);
    for (struct bytes e = json_next_item(&rest); e.size > 0; e = json_next_item(&rest)) {
        TRY(add_effect(x, e, reterr));
    }
    return err_ok();
}

static int compare_occurrences(const void *left, const void *right)
{
    const struct occurrence *a = left;
    const struct occurrence *b = right;
    return a->term != b->term ? (a->term > b->term) - (a->term < b->term)
                              : (a->position > b->position) - (a->position < b->position);
}

static void put_occurrences(struct adding *x)
{
    struct occurrence *all = (void *)x->occurrences.data;
    const size_t count = x->occurrences.size / sizeof *all;
    if (count > 0) {
        qsort(all, count, sizeof *all, compare_occurrences);
    }
    buf_clear(&x->value);
    for (size_t i = 0; i < count; i++) {
        const bool last = i + 1 == count || all[i + 1].term != all[i].term;
        if (last || all[i + 1].position != all[i].position) {
            buf_put_u64(&x->value, all[i].position);
        }
        if (last) {
            start_key(&x->key, all[i].term);
            buf_put_u64(&x->key, all[i].position);
            kv_batch_put(x->batch, x->node->index.kv, 0, buf_bytes(&x->key), buf_bytes(&x->value));
            buf_clear(&x->value);
        }
    }
}

/* Finding a signer may need a large block. */
static bool has_time(const struct adding *x)
{
    return clock_monotonic_ns(&x->node->clock) - x->began_ns < STEP_NS_MAX;
}

static err add_records(struct adding *x, struct arena *a, struct errtext *reterr)
{
    struct node *n = x->node;
    const uint32_t limit = n->index.step_records + 1;
    const struct ledger_records_query query = {
        .from = n->index.size, .limit = limit < STEP_RECORDS ? limit : STEP_RECORDS};
    struct ledger_records found;
    TRY(ledger_query_records(n->ledger, &query, a, &found, reterr));
    size_t bytes = 0;
    uint32_t i = 0;
    for (; i < found.count && bytes < STEP_BYTES && (i == 0 || has_time(x)); i++) {
        TRY(add_record(x, &found.records[i], reterr));
        bytes += found.records[i].effects_json.size;
    }
    n->index.step_records = (uint32_t)((size_t)i * STEP_BYTES / (bytes + 1));
    if (x->record == NULL || x->occurrences.overflow) {
        return err_fail(reterr, ERR_CORRUPT, "record %llu cannot be indexed",
                        (unsigned long long)query.from);
    }
    put_occurrences(x);
    buf_put_u8(&x->value, FORMAT);
    buf_put_u32(&x->value, ledger_epoch(n->ledger).number);
    buf_put_u64(&x->value, x->record->position + 1);
    buf_put(&x->value, x->record->digest, sizeof x->record->digest);
    kv_batch_put(x->batch, n->index.kv, 0, bytes_text(AT_KEY), buf_bytes(&x->value));
    TRY(kv_commit(n->index.kv, x->batch, false, reterr));
    n->index.size = x->record->position + 1;
    return err_ok();
}

static err add_batch(struct node *n, struct arena *a, struct errtext *reterr)
{
    struct adding x = {.node = n, .batch = kv_batch_new()};
    x.began_ns = clock_monotonic_ns(&n->clock);
    x.recent = arena_new(a, RECENT_TERMS, sizeof *x.recent);
    buf_init(&x.occurrences, LEDGER_QUERY_ARENA_MAX);
    buf_init(&x.key, ROW_BYTES_MAX);
    buf_init(&x.value, ROW_BYTES_MAX);
    const err e = add_records(&x, a, reterr);
    buf_done(&x.value);
    buf_done(&x.key);
    buf_done(&x.occurrences);
    origin_cursor_release(&x.origins);
    kv_batch_free(x.batch);
    return e;
}

static bool is_current(const struct node *n)
{
    return n->index.kv != NULL && n->index.size == ledger_head(n->ledger).position;
}

bool party_index_step(struct node *n)
{
    struct party_index *index = &n->index;
    struct errtext why;
    struct arena a;
    if (!index->wanted || n->ledger == NULL || !party_index_has_space(n) ||
        loop_now_ns(n->loop) < index->retry_ns || is_current(n) ||
        (index->kv != NULL && kv_busy(index->kv))) {
        return false;
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const err e = index->kv == NULL ? open_index(n, &a, &why) : add_batch(n, &a, &why);
    arena_done(&a);
    if (err_is(e, ERR_AGAIN)) {
        party_index_close(n);
        index->retry_ns = loop_now_ns(n->loop) + 5 * NS_PER_S;
    } else if (failed(e)) {
        discard(n, &why);
    }
    return !failed(e);
}

void party_index_applied(struct node *n, uint64_t records)
{
    const bool in_use = n->index.wanted && loop_now_ns(n->loop) < n->index.in_use_until_ns;
    n->index.owed = in_use ? 2 * records : 0;
}

bool party_index_keep_pace(struct node *n)
{
    struct party_index *index = &n->index;
    const uint64_t before = index->size;
    if (index->owed == 0 || ledger_head(n->ledger).position - before < PACE_RECORDS ||
        !party_index_step(n)) {
        index->owed = 0;
        return false;
    }
    const uint64_t added = index->size - before;
    index->owed = added >= index->owed ? 0 : index->owed - added;
    return true;
}

bool party_index_ready(struct node *n)
{
    n->index.in_use_until_ns = loop_now_ns(n->loop) + IN_USE_S * NS_PER_S;
    n->index.wanted = n->config.index_mib > 0;
    const uint64_t behind = ledger_head(n->ledger).position - n->index.size;
    size_t steps = behind <= (uint64_t)CATCH_UP_STEPS * STEP_RECORDS ? CATCH_UP_STEPS : 0;
    while (steps > 0 && party_index_step(n)) {
        steps--;
    }
    if (n->index.wanted && !is_current(n)) {
        loop_post(n->loop, &n->index.task);
    }
    return is_current(n);
}

/* ---- searches ---- */

static bool end_search(struct node *n, struct kv_iter *it, enum index_merge last)
{
    struct errtext why;
    if (failed(kv_iter_close(it, &why))) {
        discard(n, &why);
        return false;
    }
    return last != INDEX_NO_ROOM;
}

bool party_index_records(struct node *n, uint64_t term, uint64_t from,
                         struct index_matches *matches)
{
    enum index_merge last = INDEX_MERGED;
    struct kv_prefix_room room;
    struct bytes key;
    struct bytes positions;
    struct buf first;
    buf_init(&first, TERM_KEY_SIZE + sizeof from);
    start_key(&first, term);
    buf_put_u64(&first, from);
    struct kv_range range = kv_range_prefix(0, bytes_of(first.data, TERM_KEY_SIZE), &room);
    range.lower = buf_bytes(&first);
    range.fill_cache = true;
    struct kv_iter *it = kv_iter_open(n->index.kv, &range);
    while (last == INDEX_MERGED && kv_iter_next(it, &key, &positions)) {
        for (size_t at = 0; last == INDEX_MERGED && at + 8 <= positions.size; at += 8) {
            const struct bytes position = bytes_of(positions.data + at, 8);
            if (bytes_compare(position, after(range.lower, TERM_KEY_SIZE)) >= 0) {
                last = index_matches_add(matches, position, false);
            }
        }
    }
    buf_done(&first);
    return end_search(n, it, last);
}
