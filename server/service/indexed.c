#include "server/service/indexed.h"

#include "base/cursor.h"
#include "ledger/query/pages.h"
#include "server/parts.h"

enum {
    FEW = 16,    /* rows or records; checking them is cheaper than a search */
    GAP_MAX = 8, /* records between two candidates: reading them is cheaper than a seek */
};

static void index_records(struct loop_task *task)
{
    struct node *n = task->ctx;
    if (!lane_enter(n, task, true)) {
        return;
    }
    bool more = true;
    while (more && !lane_over(n)) {
        more = party_index_step(n);
    }
    lane_leave(n, task, more);
}

void indexed_init(struct node *n)
{
    loop_task_init(&n->index.task, index_records, n);
}

void indexed_second(struct node *n)
{
    if (n->index.wanted) {
        loop_post(n->loop, &n->index.task);
    }
}

static bool may_help(const struct indexed_read *read)
{
    return !read->scan && read->who->node->config.index_mib > 0 &&
           principal_lists_parties(read->who);
}

/* One more than a page, to know where the next one begins. */
static struct index_matches new_matches(uint32_t page, struct arena *a)
{
    return (struct index_matches){
        .keys = arena_new(a, page + 1, sizeof(struct bytes)), .limit = page + 1, .arena = a};
}

static void take_end(struct indexed_read *read, enum candidates_end end)
{
    read->scan = end == CANDIDATES_SCAN;
    read->used = end == CANDIDATES_FOUND;
}

err indexed_rows(struct indexed_read *read, const struct ledger_rows_query *query, struct arena *a,
                 struct ledger_rows *ret, struct errtext *reterr)
{
    const struct ledger *l = read->who->node->ledger;
    struct ledger_rows_query few = *query;
    struct kv_range range;
    const struct row_condition *condition = read->search->indexed;
    if (!row_lookup_ready(l) || (!may_help(read) && condition == NULL)) {
        return ledger_query_rows_begin(l, query, a, ret, reterr);
    }
    few.limit = FEW;
    TRY(ledger_query_rows_begin(l, &few, a, ret, reterr));
    if (ret->token.size == 0) {
        return err_ok();
    }
    struct index_matches matches = new_matches(query->limit, a);
    TRY(ledger_query_rows_range(l, query, a, &range, reterr));
    /* A person's own rows are fewer than those with a status, but more than those with a name. */
    read->used = false;
    if (may_help(read) && (condition == NULL || condition->selectivity != ROW_IDENTIFIER)) {
        take_end(read, candidates_rows(read->who, &query->place, &range, &matches));
    }
    if (!read->used && condition != NULL) {
        matches.count = 0;
        read->used = row_search_candidates(read->search, l, &range, &matches);
    }
    if (!read->used) {
        return ledger_query_rows_begin(l, query, a, ret, reterr);
    }
    const struct ledger_row_keys keys = {matches.keys, matches.count, query->limit};
    return ledger_query_rows_at(l, &keys, a, ret, reterr);
}

static uint64_t position_at(const struct index_matches *matches, size_t index)
{
    struct cursor c = cursor_of(matches->keys[index]);
    return cursor_u64(&c);
}

/* The records from one candidate up to the last one that follows closely. */
static struct ledger_records_query run_from(const struct index_matches *matches, size_t first)
{
    const uint64_t from = position_at(matches, first);
    uint64_t last = from;
    for (size_t i = first + 1; i < matches->count && position_at(matches, i) - last <= GAP_MAX;
         i++) {
        last = position_at(matches, i);
    }
    return (struct ledger_records_query){.from = from, .limit = (uint32_t)(last - from + 1)};
}

static err load_records(const struct ledger *l, const struct index_matches *matches,
                        struct ledger_records *ret, struct errtext *reterr)
{
    const size_t count = matches->count - (matches->count == matches->limit);
    struct ledger_records page = {.records =
                                      arena_new(matches->arena, count + 1, sizeof *page.records)};
    for (size_t bytes = 0; page.count < count && bytes < RECORDS_ANSWER_BYTES_MAX;) {
        const struct ledger_records_query query = run_from(matches, page.count);
        struct ledger_records run;
        TRY(ledger_query_records(l, &query, matches->arena, &run, reterr));
        if (run.count == 0 || run.records[0].record.position != query.from) {
            return err_fail(reterr, ERR_CORRUPT, "record %llu is missing",
                            (unsigned long long)query.from);
        }
        for (size_t i = 0; i < run.count && page.count < count; i++) {
            const struct ledger_record *r = &run.records[i];
            bytes += r->effects_json.size + r->outcome_json.size;
            if (r->record.position == position_at(matches, page.count)) {
                page.records[page.count++] = *r;
            }
        }
    }
    page.next =
        page.count < matches->count ? position_at(matches, page.count) : ledger_head(l).position;
    *ret = page;
    return err_ok();
}

err indexed_records(struct indexed_read *read, const struct ledger_records_query *query,
                    struct arena *a, struct ledger_records *ret, struct errtext *reterr)
{
    const struct ledger *l = read->who->node->ledger;
    const uint64_t size = ledger_head(l).position;
    read->used = false;
    if (may_help(read) && size > FEW && query->from < size - FEW) {
        struct index_matches matches = new_matches(query->limit, a);
        take_end(read, candidates_records(read->who, &read->records, query->from, &matches));
        if (read->used) {
            return load_records(l, &matches, ret, reterr);
        }
    }
    return ledger_query_records(l, query, a, ret, reterr);
}
