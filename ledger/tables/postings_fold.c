#include "ledger/tables/postings_fold.h"

#include <stdckdint.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/varint.h"
#include "ledger/tables/families.h"
#include "proto/wire.h"

/* One in this many of an account's postings stores its chain hash, so a read computes half as many
 * hashes on average. The number is part of the format. */
enum { CHAIN_EVERY = 64 };

/* ---- folding ---- */

void posting_run_init(struct posting_run *run)
{
    *run = (struct posting_run){0};
    buf_init(&run->clause, NAME_BYTES_MAX);
    buf_init(&run->shape, UINT32_MAX);
    buf_init(&run->figures, UINT32_MAX);
}

void posting_run_done(struct posting_run *run)
{
    buf_done(&run->clause);
    buf_done(&run->shape);
    buf_done(&run->figures);
}

static void head_fold(struct posting_run *run, const struct posting *p)
{
    varint_put(&run->shape, p->position - run->position);
    varint_put(&run->shape, p->time_ns - run->time_ns);
    varint_put(&run->shape, p->position == run->position ? p->ordinal - run->ordinal : p->ordinal);
    run->position = p->position;
    run->time_ns = p->time_ns;
    run->ordinal = p->ordinal;
    if (bytes_equal(p->clause, buf_bytes(&run->clause))) {
        varint_put(&run->shape, 0);
    } else {
        varint_put(&run->shape, p->clause.size + 1);
        buf_put_bytes(&run->shape, p->clause);
        buf_clear(&run->clause);
        buf_put_bytes(&run->clause, p->clause);
    }
    varint_put(&run->figures, (uint64_t)p->quanta);
}

static void side_fold(struct posting_run *run, uint64_t place, const struct posting_side *side,
                      const struct account_state *before)
{
    const bool met = before->head.count > 0 && before->places[0] >= 2 * run->first;
    varint_put(&run->shape, met ? place - before->places[0] : 0);
    if (!met) {
        varint_put(&run->shape, side->account.size);
        buf_put_bytes(&run->shape, side->account);
        varint_put(&run->figures, before->head.count);
        varint_put(&run->figures, wire_zigzag(before->balance));
        for (size_t i = 0, levels = posting_places(before->head.count); i < levels; i++) {
            varint_put(&run->figures, (i == 0 ? place : before->places[i - 1]) - before->places[i]);
        }
    }
    if (!met || (before->head.count + 1) % CHAIN_EVERY == 0) {
        buf_put(&run->figures, side->chain, sizeof(side->chain));
    }
}

bool posting_run_add(struct posting_run *run, uint64_t number, const struct posting *p,
                     const struct account_state before[2])
{
    if (run->count == 0) {
        run->first = number;
    }
    require(number == run->first + run->count);
    head_fold(run, p);
    side_fold(run, 2 * number, &p->debit, &before[0]);
    side_fold(run, 2 * number + 1, &p->credit, &before[1]);
    run->count++;
    return run->count == KV_FOLDED_VALUES || run->shape.size + run->figures.size >= KV_PACK_BYTES;
}

void posting_run_put(struct posting_run *run, struct kv_batch *batch, const struct kv *kv)
{
    if (run->count == 0) {
        return;
    }
    const uint32_t shape_size = (uint32_t)run->shape.size;
    buf_put_bytes(&run->shape, buf_bytes(&run->figures));
    buf_put_u32(&run->shape, shape_size);
    require(!run->clause.overflow && !run->figures.overflow && !run->shape.overflow);
    const struct kv_folded folded = {run->first, run->count, buf_bytes(&run->shape)};
    kv_batch_put_folded(batch, kv, FAMILY_POSTINGS, &folded);
    buf_clear(&run->clause);
    buf_clear(&run->shape);
    buf_clear(&run->figures);
    run->count = run->ordinal = 0;
    run->position = run->time_ns = 0;
}

/* ---- unfolding ---- */

/* What is known of a side besides its posting. Sides are numbered by their places in the run. */
struct side_note {
    uint64_t number;  /* within its account */
    uint16_t account; /* index of its state */
    uint16_t before;  /* the account's side before it, unless it is chained */
    bool chained;     /* its chain is there */
};
static_assert(2 * KV_FOLDED_VALUES <= UINT16_MAX, "sides have numbers of two octets");

/* A run that is read. All is derived at opening but the chains, which cost the most. */
struct unfolded {
    uint64_t first;
    struct cursor shape, figures;
    struct posting *postings;       /* owned */
    struct side_note *notes;        /* owned */
    struct account_state *accounts; /* owned; without their chains */
    uint16_t account_count;
    struct buf value;
};

static struct posting_side *side_at(const struct unfolded *u, size_t side)
{
    struct posting *p = &u->postings[side / 2];
    return side % 2 == 0 ? &p->debit : &p->credit;
}

static int64_t quanta_at(const struct unfolded *u, size_t side)
{
    const int64_t quanta = u->postings[side / 2].quanta;
    return side % 2 == 0 ? -quanta : quanta;
}

static bool head_unfold(struct unfolded *u, const struct posting *last, struct posting *ret)
{
    ret->position = last->position + varint_read(&u->shape);
    ret->time_ns = last->time_ns + varint_read(&u->shape);
    ret->ordinal =
        (ret->position == last->position ? last->ordinal : 0) + (uint32_t)varint_read(&u->shape);
    const uint64_t size = varint_read(&u->shape);
    ret->clause = size == 0 ? last->clause : cursor_bytes(&u->shape, size - 1);
    ret->quanta = (int64_t)varint_read(&u->figures);
    return ret->quanta > 0;
}

/* An account that the run meets for the first time, as it stood before. */
static void account_unfold(struct unfolded *u, uint64_t place, struct account_state *ret)
{
    *ret = (struct account_state){.head.count = varint_read(&u->figures)};
    ret->balance = wire_unzigzag(varint_read(&u->figures));
    for (size_t i = 0, levels = posting_places(ret->head.count); i < levels; i++) {
        ret->places[i] = (i == 0 ? place : ret->places[i - 1]) - varint_read(&u->figures);
    }
}

static bool side_unfold(struct unfolded *u, size_t side)
{
    struct posting_side *own = side_at(u, side);
    struct side_note *note = &u->notes[side];
    const uint64_t place = 2 * u->first + side;
    const uint64_t back = varint_read(&u->shape);
    if (back > side) {
        return false;
    }
    note->before = (uint16_t)(side - back);
    if (back == 0) {
        note->account = u->account_count++;
        own->account = cursor_bytes(&u->shape, varint_read(&u->shape));
        account_unfold(u, place, &u->accounts[note->account]);
    } else {
        note->account = u->notes[note->before].account;
        own->account = side_at(u, note->before)->account;
    }
    struct account_state *state = &u->accounts[note->account];
    if ((back > 0 && state->places[0] != place - back) || state->head.count >= INT64_MAX ||
        ckd_add(&state->balance, state->balance, quanta_at(u, side))) {
        return false;
    }
    own->balance = state->balance;
    posting_link(state, own);
    note->number = ++state->head.count;
    posting_note(state, place);
    note->chained = back == 0 || note->number % CHAIN_EVERY == 0;
    if (note->chained) {
        cursor_copy(&u->figures, own->chain, sizeof(own->chain));
    }
    return true;
}

static void run_close(void *opened)
{
    struct unfolded *u = opened;
    free(u->postings);
    free(u->notes);
    free(u->accounts);
    buf_done(&u->value);
    free(u);
}

static void *run_open(const struct kv_folded *folded)
{
    require(folded->count > 0 && folded->count <= KV_FOLDED_VALUES);
    struct cursor c = cursor_of(folded->bytes);
    struct cursor both = cursor_of(cursor_bytes(&c, cursor_left(&c) - sizeof(uint32_t)));
    struct unfolded *u = mem_new(1, sizeof(*u));
    u->first = folded->first;
    u->shape = cursor_of(cursor_bytes(&both, cursor_u32(&c)));
    u->figures = cursor_of(cursor_bytes(&both, cursor_left(&both)));
    u->postings = mem_resize(NULL, folded->count, sizeof(*u->postings));
    u->notes = mem_resize(NULL, 2 * (size_t)folded->count, sizeof(*u->notes));
    u->accounts = mem_resize(NULL, 2 * (size_t)folded->count, sizeof(*u->accounts));
    buf_init(&u->value, SIZE_MAX / 2); /* its texts are in the run */
    const struct posting none = {0};
    bool sound = true;
    for (size_t i = 0; i < folded->count && sound; i++) {
        sound = head_unfold(u, i == 0 ? &none : &u->postings[i - 1], &u->postings[i]) &&
                side_unfold(u, 2 * i) && side_unfold(u, 2 * i + 1);
    }
    if (!sound || !cursor_done(&u->shape) || !cursor_done(&u->figures)) {
        run_close(u);
        return NULL;
    }
    return u;
}

/* Recursion follows the sides of one account, of which each CHAIN_EVERYth has its chain. */
static void chain_derive(struct unfolded *u, size_t side)
{
    struct side_note *note = &u->notes[side];
    if (note->chained) {
        return;
    }
    chain_derive(u, note->before);
    const struct posting *p = &u->postings[side / 2];
    struct posting_side *own = side_at(u, side);
    const struct account_posting link = {
        .position = p->position,
        .ordinal = p->ordinal,
        .quanta = quanta_at(u, side),
        .balance = own->balance,
        .counter = side_at(u, side ^ 1)->account,
    };
    struct account_head head = {.count = note->number - 1};
    memcpy(head.chain, side_at(u, note->before)->chain, sizeof(head.chain));
    account_chain_add(&head, &link);
    memcpy(own->chain, head.chain, sizeof(own->chain));
    note->chained = true;
}

static struct bytes run_value(void *opened, uint32_t index)
{
    struct unfolded *u = opened;
    chain_derive(u, 2 * (size_t)index);
    chain_derive(u, 2 * (size_t)index + 1);
    posting_encode(&u->postings[index], &u->value);
    return buf_bytes(&u->value);
}

const struct kv_folding POSTINGS_FOLDING = {run_open, run_value, run_close};
