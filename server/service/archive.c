/* The archive service: the ledger as a whole, page by page. Everything is read from the state, as
 * it was applied; whoever asks computes it again. */
#include <string.h>

#include "crypto/keyfile.h"
#include "ledger/query/pages.h"
#include "ledger/state/settings.h"
#include "ledger/state/tree.h"
#include "proto/service.h"
#include "server/heads/attest.h"
#include "server/heads/heads.h"
#include "server/parts.h"
#include "server/service/query.h"

QUERY_DECODE(genesis_request)
QUERY_DECODE(blocks_request)
QUERY_DECODE(heads_request)

static err serve_genesis(struct node *n, const void *request, struct arena *a, struct buf *reply,
                         struct refusal *no, struct errtext *reterr)
{
    struct genesis_reply r = {.genesis = n->genesis};
    struct buf signatures;
    (void)request;
    (void)a;
    (void)no;
    buf_init(&signatures, GENESIS_BYTES_MAX);
    err e = keyfile_read_public(n->config.genesis_signatures, &signatures, reterr);
    r.signatures = buf_bytes(&signatures);
    if (!failed(e)) {
        query_at(n, &r.at);
        genesis_reply_encode(&r, reply);
    }
    buf_done(&signatures);
    return e;
}

/* A block and its records, of which only the bytes that are hashed are sent: their effects may be
 * large, and whoever asks computes them again. */
static err block_add(const struct node *n, uint64_t height, uint64_t *position, struct arena *a,
                     struct archived_block *ret, struct errtext *reterr)
{
    struct buf block;
    struct buf records;
    buf_init_in(&block, a, STORED_BLOCK_BYTES_MAX);
    buf_init_in(&records, a, GRPC_MESSAGE_BYTES_MAX);
    TRY(ledger_query_block(n->ledger, height, &block, reterr));
    TRY(ledger_query_block_records(n->ledger, height, position, &records, reterr));
    *ret = (struct archived_block){.block = buf_bytes(&block), .records = buf_bytes(&records)};
    return err_ok();
}

struct blocks_reading {
    const struct blocks_request *q;
    struct blocks_reply reply;
    uint64_t position; /* of the next block's first record */
    size_t bytes;
};

static err decode_blocks(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                         struct errtext *reterr)
{
    void *request;
    TRY(decode_blocks_request(wire, a, &request, ret_local, reterr));
    struct blocks_reading *r = arena_new(a, 1, sizeof *r);
    r->q = request;
    *ret = r;
    return err_ok();
}

static void permit_blocks(const struct principal *who, void *request, struct refusal *no)
{
    (void)request;
    if (access_may_read_blocks(who)) {
        return;
    }
    if (ledger_strict_reads(who->node->ledger)) {
        *no = refusal_of(REASON_OTHERS_DATA,
                         "blocks hold personal data: under strict reads the institutions must "
                         "grant them to your party (sight_grant, contract=ledger, place=blocks)");
    } else {
        *no = refusal_of(REASON_OTHERS_DATA,
                         "blocks hold personal data: ask the node of your own institution%s with "
                         "an officer's certificate",
                         ledger_closed_books(who->node->ledger) ? "" : ", or");
    }
}

/* One block more. */
static err piece_blocks(struct node *n, void *request, struct arena *a, bool *ret_more,
                        struct errtext *reterr)
{
    struct blocks_reading *r = request;
    struct blocks_reply *reply = &r->reply;
    uint64_t last = ledger_head(n->ledger).height;
    uint64_t height = r->q->from_height + reply->block_count;
    *ret_more = false;
    if (r->q->from_height == 0) {
        return err_fail(reterr, ERR_INVALID, "from_height: heights count from 1");
    }
    if (r->q->from_height > last) {
        return err_ok();
    }
    if (reply->blocks == NULL) {
        reply->blocks = arena_new(a, ARCHIVE_BLOCKS_MAX, sizeof(*reply->blocks));
        TRY(ledger_size_at(n->ledger, height - 1, &r->position, reterr));
    }
    struct archived_block *next = &reply->blocks[reply->block_count];
    TRY(block_add(n, height, &r->position, a, next, reterr));
    if (reply->block_count > 0 && next->block.size > BLOCK_BYTES_MAX) {
        return err_ok(); /* with its stubs it needs a page of its own */
    }
    reply->block_count++;
    r->bytes += next->block.size + next->records.size;
    *ret_more = height < last && reply->block_count < ARCHIVE_BLOCKS_MAX &&
                r->bytes < ARCHIVE_ANSWER_BYTES_MAX;
    return err_ok();
}

static err serve_blocks(struct node *n, const void *request, struct arena *a, struct buf *reply,
                        struct refusal *no, struct errtext *reterr)
{
    const struct blocks_reading *read = request;
    struct blocks_reply r = read->reply;
    (void)a;
    (void)no;
    (void)reterr;
    query_at(n, &r.at);
    blocks_reply_encode(&r, reply);
    return err_ok();
}

static err serve_heads(struct node *n, const void *request, struct arena *a, struct buf *reply,
                       struct refusal *no, struct errtext *reterr)
{
    const struct heads_request *q = request;
    struct heads_reply r = {.heads = arena_new(a, ARCHIVE_HEADS_MAX, sizeof(*r.heads))};
    uint64_t from = q->from_size;
    (void)no;
    while (r.head_count < ARCHIVE_HEADS_MAX) {
        struct heads_stored head = {.size = 0};
        buf_init_in(&head.note, a, NOTE_BYTES_MAX);
        err e = heads_store_find(n->kv, from, &head, reterr);
        if (err_is(e, ERR_NOT_FOUND)) {
            break;
        }
        TRY(e);
        struct signed_head next = {head.size, buf_bytes(&head.note)};
        const struct bytes link = attest_head_from(n, from); /* so that exports have the chain */
        if (link.size > 0 && attestations_head_size(link) <= next.size) {
            next = (struct signed_head){attestations_head_size(link), link};
        }
        r.heads[r.head_count++] = next;
        from = next.size + 1;
    }
    query_at(n, &r.at);
    heads_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind ARCHIVE_KINDS[] = {
    {.path = METHOD_GENESIS,
     .decode = decode_genesis_request,
     .permit = query_everybody,
     .serve = serve_genesis},
    {.path = METHOD_BLOCKS,
     .decode = decode_blocks,
     .permit = permit_blocks,
     .serve = serve_blocks,
     .piece = piece_blocks},
    {.path = METHOD_HEADS,
     .decode = decode_heads_request,
     .permit = query_everybody,
     .serve = serve_heads},
};
const size_t ARCHIVE_KIND_COUNT = sizeof(ARCHIVE_KINDS) / sizeof(*ARCHIVE_KINDS);
