/* Query.Rows. A page token is the key of the next row, so it shows that there is one. For a caller
 * who may read only some rows, the table is therefore filtered up to the next readable row, and
 * neither tokens nor the number of pages reveal the others. Conditions are tested in the same way,
 * and only on readable rows. */
#include "ledger/query/pages.h"
#include "server/parts.h"
#include "server/service/indexed.h"
#include "server/service/query.h"

enum {
    PIECE_ROWS = 16,                              /* put into words: some 0.1 ms */
    SIEVE_ROWS = 256,                             /* taken from the state at once: as long */
    ROWS_REQUEST_BYTES_MAX = 2 * QUERY_BYTES_MAX, /* a hundred party names fit beside a token */
};

struct rows_reading {
    const struct principal *who;
    struct ledger_rows_query query;
    struct ledger_rows rows; /* the page, or what is being filtered */
    struct rows_reply reply;
    struct indexed_read indexed;
    struct row_search search;
    bool begun, whole;
    struct arena sieve; /* of what is being filtered */
    struct buf from;    /* its first key */
    struct bytes *kept; /* the page that is left of it */
    size_t limit, bytes;
};

QUERY_DECODE(rows_request)

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    void *request;
    TRY(decode_rows_request(wire, a, &request, ret_local, reterr));
    const struct rows_request *q = request;
    struct rows_reading *r = arena_new(a, 1, sizeof *r);
    r->query = (struct ledger_rows_query){
        .place = {q->contract, query_place(q->place, q->keys, q->key_count, a)},
        .from = q->from_place,
        .through = q->through_place,
        .before = q->before_place,
        .token = q->page_token,
        .limit = q->page_size,
        .descending = q->descending,
    };
    r->reply.revision = READ_REVISION;
    r->indexed.search = &r->search;
    *ret = r;
    return row_search_take(&r->search, q, r->query.place, reterr);
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct rows_reading *r = request;
    r->who = r->indexed.who = who;
    access_authorize_table(who, &r->query.place, &r->whole, no);
}

/* Whether the page is a plain range of the table. */
static bool takes_all(const struct rows_reading *r)
{
    return r->whole && !row_search_is_used(&r->search);
}

static err sieve_fill(struct node *n, struct rows_reading *r, struct bytes from,
                      struct errtext *reterr)
{
    buf_clear(&r->from);
    buf_put_bytes(&r->from, from);
    arena_reset(&r->sieve);
    r->query.token = buf_bytes(&r->from);
    TRY(indexed_rows(&r->indexed, &r->query, &r->sieve, &r->rows, reterr));
    n->index.examined += r->rows.stored_count;
    return err_ok();
}

static err sieve_begin(struct node *n, struct rows_reading *r, struct arena *a,
                       struct errtext *reterr)
{
    const uint32_t asked = r->query.limit;
    r->limit = asked == 0 || asked > LEDGER_PAGE_MAX ? LEDGER_PAGE_MAX : asked;
    r->kept = arena_new(a, r->limit, sizeof *r->kept);
    r->query.limit = SIEVE_ROWS;
    arena_init(&r->sieve, LEDGER_QUERY_ARENA_MAX);
    buf_init(&r->from, (size_t)ROWS_REQUEST_BYTES_MAX + ROW_BYTES_MAX);
    TRY(row_search_begin(&r->search, n->ledger, a, reterr));
    return sieve_fill(n, r, r->query.token, reterr);
}

/* One piece: until the sieve is empty, or PIECE_ROWS were printed or had their rights checked. */
static err filter_rows(struct node *n, struct rows_reading *r, struct arena *a, bool *ret_more,
                       struct errtext *reterr)
{
    const struct bytes name = r->whole ? bytes_text("") : access_row_hint(r->who, &r->query.place);
    struct bytes key;
    struct bytes row;
    bool left;
    TRY(row_search_resume(&r->search, n->ledger, reterr));
    for (size_t costly = 0; costly < PIECE_ROWS; costly += !r->whole) {
        if (!ledger_rows_seek(&r->rows, name, &key, &row)) {
            *ret_more = r->rows.token.size > 0;
            return *ret_more ? sieve_fill(n, r, r->rows.token, reterr) : err_ok();
        }
        if ((!r->whole && !access_may_read_row(r->who, key, row)) ||
            !row_search_matches(&r->search, key, row)) {
            r->rows.count++;
            continue;
        }
        if (r->search.filter.sum.size > 0) {
            TRY(row_filter_add(&r->search.filter, r->search.program, r->search.table, row,
                               &r->reply.sum, reterr));
            r->reply.sum_rows++;
            r->rows.count++;
            continue;
        }
        costly += r->whole;
        const size_t at = r->rows.count;
        TRY(ledger_query_rows_more(n->ledger, &r->query, 1, &r->sieve, &r->rows, &left, reterr));
        if (r->rows.count == at) {
            continue;
        }
        if (r->reply.row_count == r->limit || r->bytes >= RECORDS_ANSWER_BYTES_MAX) {
            r->reply.next_page_token = key;
            *ret_more = false;
            break;
        }
        r->kept[r->reply.row_count++] = arena_copy(a, r->rows.json[at]);
        r->bytes += r->rows.json[at].size;
    }
    return err_ok();
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct rows_reading *r = request;
    *ret_more = true;
    if (r->begun) {
        return takes_all(r) ? ledger_query_rows_more(n->ledger, &r->query, PIECE_ROWS, a, &r->rows,
                                                     ret_more, reterr)
                            : filter_rows(n, r, a, ret_more, reterr);
    }
    r->begun = true;
    query_at(n, &r->reply.at);
    return takes_all(r) ? ledger_query_rows_begin(n->ledger, &r->query, a, &r->rows, reterr)
                        : sieve_begin(n, r, a, reterr);
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct rows_reading *read = request;
    const struct bytes *json = takes_all(read) ? read->rows.json : read->kept;
    struct rows_reply r = read->reply;
    (void)n;
    (void)reterr;
    if (takes_all(read)) {
        r.next_page_token = read->rows.token;
        r.row_count = read->rows.count;
    }
    r.filtered = !read->whole;
    r.rows = arena_try(a, r.row_count + 1, sizeof *r.rows);
    if (r.rows == NULL) {
        *no = refusal_of(REASON_TOO_LARGE, "the rows are too large; ask for a smaller page");
        return err_ok();
    }
    for (size_t i = 0; i < r.row_count; i++) {
        r.rows[i].json = json[i];
    }
    access_note_rows(read->who, &read->query.place, json, r.row_count);
    rows_reply_encode(&r, reply);
    return err_ok();
}

static void done(struct node *n, void *request)
{
    struct rows_reading *r = request;
    (void)n;
    arena_done(&r->sieve);
    buf_done(&r->from);
}

const struct query_kind ROWS_KIND = {.path = METHOD_ROWS,
                                     .bytes_max = ROWS_REQUEST_BYTES_MAX,
                                     .decode = decode,
                                     .permit = permit,
                                     .serve = serve,
                                     .piece = piece,
                                     .done = done};
