#include "ledger/governance/proposals.h"

#include "base/cursor.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/govern.h"
#include "ledger/state/state.h"
#include "ledger/tables/read.h"

#define OPEN_KEY "proposals"
enum { KEY_SIZE = sizeof(PROPOSAL_PREFIX) - 1 + 8 };

/* The format versions of a proposal and of the list of open proposals. VERSION_AFTER is written
 * only if it is needed. */
enum { VERSION_PLAIN = 1, VERSION_AFTER = 2 };

struct proposal_key {
    uint8_t data[KEY_SIZE];
};

static struct proposal_key key_of(uint64_t number)
{
    struct proposal_key key;
    struct buf b;
    buf_init(&b, KEY_SIZE);
    buf_put_text(&b, PROPOSAL_PREFIX);
    buf_put_u64(&b, number);
    require(!b.overflow);
    memcpy(key.data, b.data, KEY_SIZE);
    buf_done(&b);
    return key;
}

/* ---- one proposal ---- */

void proposal_put(struct ledger *l, const struct ledger_proposal *p)
{
    require(l != NULL);
    require(p->number > 0);
    const struct proposal_key key = key_of(p->number);
    struct buf *v = &l->value;
    buf_clear(v);
    buf_put_u8(v, p->after == 0 ? VERSION_PLAIN : VERSION_AFTER);
    buf_put_u8(v, (uint8_t)p->state);
    buf_put_sized(v, p->institution);
    buf_put_sized(v, p->action);
    buf_put_sized(v, p->args);
    buf_put_sized(v, p->note);
    buf_put_sized(v, p->trial);
    buf_put_u64(v, (uint64_t)p->closes);
    buf_put_u64(v, (uint64_t)p->from);
    buf_put_u64(v, p->position);
    buf_put_u64(v, p->opened_ns);
    buf_put_u64(v, p->timer);
    buf_put_u64(v, p->ended_height);
    buf_put_u64(v, p->ended_ns);
    buf_put_sized(v, p->clause);
    buf_put_sized(v, p->why);
    buf_put_u32(v, p->needed);
    buf_put_u8(v, (uint8_t)p->vote_count);
    for (size_t i = 0; i < p->vote_count; i++) {
        buf_put_sized(v, p->votes[i].institution);
        buf_put_u8(v, (uint8_t)p->votes[i].ballot);
        buf_put_u64(v, p->votes[i].height);
    }
    if (p->after != 0) {
        buf_put_u64(v, p->after);
        buf_put_u8(v, (uint8_t)p->after_state);
        buf_put_u64(v, p->wakes_ns);
    }
    require(!v->overflow);
    rows_put(&l->proposals, bytes_of(key.data, KEY_SIZE), buf_bytes(v));
}

static void votes_decode(struct cursor *c, struct ledger_proposal *p)
{
    p->vote_count = cursor_u8(c);
    if (p->vote_count > INSTITUTIONS_MAX) {
        cursor_fail(c);
    }
    for (size_t i = 0; i < p->vote_count && cursor_ok(c); i++) {
        struct ledger_vote *vote = &p->votes[i];
        vote->institution = cursor_sized(c, NAME_BYTES_MAX);
        vote->ballot = (enum ledger_ballot)cursor_u8(c);
        vote->height = cursor_u64(c);
        if (vote->ballot > BALLOT_ABSTAIN) {
            cursor_fail(c);
        }
    }
}

static bool is_state(enum ledger_proposal_state state)
{
    return state >= PROPOSAL_OPEN && state <= PROPOSAL_WITHDRAWN;
}

static void predecessor_decode(struct cursor *c, struct ledger_proposal *p)
{
    p->after = cursor_u64(c);
    p->after_state = (enum ledger_proposal_state)cursor_u8(c);
    p->wakes_ns = cursor_u64(c);
    if (p->after == 0 || !is_state(p->after_state)) {
        cursor_fail(c);
    }
}

/* Views into value. */
static err proposal_decode(uint64_t number, struct bytes value, struct ledger_proposal *ret)
{
    struct cursor c = cursor_of(value);
    struct ledger_proposal p = {.number = number};
    uint8_t version = cursor_u8(&c);
    p.state = (enum ledger_proposal_state)cursor_u8(&c);
    p.institution = cursor_sized(&c, NAME_BYTES_MAX);
    p.action = cursor_sized(&c, NAME_BYTES_MAX);
    p.args = cursor_sized(&c, DEPLOY_ARGS_BYTES_MAX);
    p.note = cursor_sized(&c, PROPOSAL_NOTE_BYTES_MAX);
    p.trial = cursor_sized(&c, NAME_BYTES_MAX);
    p.closes = (int64_t)cursor_u64(&c);
    p.from = (int64_t)cursor_u64(&c);
    p.position = cursor_u64(&c);
    p.opened_ns = cursor_u64(&c);
    p.timer = cursor_u64(&c);
    p.ended_height = cursor_u64(&c);
    p.ended_ns = cursor_u64(&c);
    p.clause = cursor_sized(&c, NAME_BYTES_MAX);
    p.why = cursor_sized(&c, ERR_TEXT_MAX);
    p.needed = cursor_u32(&c);
    votes_decode(&c, &p);
    if (version == VERSION_AFTER) {
        predecessor_decode(&c, &p);
    }
    if (!cursor_done(&c) || (version != VERSION_PLAIN && version != VERSION_AFTER) ||
        !is_state(p.state)) {
        return (err){ERR_CORRUPT};
    }
    *ret = p;
    return err_ok();
}

bool proposal_get(struct ledger *l, uint64_t number, struct arena *a, struct ledger_proposal *ret)
{
    require(l != NULL);
    require(ret != NULL);
    const struct proposal_key key = key_of(number);
    struct bytes row;
    if (!rows_get(&l->proposals, bytes_of(key.data, KEY_SIZE), &row)) {
        return false;
    }
    if (failed(proposal_decode(number, arena_copy(a, row), ret))) {
        die("state database: proposal %llu does not decode", (unsigned long long)number);
    }
    return true;
}

void proposal_remove_ended(struct ledger *l, struct bytes key, struct bytes value, uint64_t height)
{
    struct ledger_proposal p;
    if (failed(proposal_decode(0, value, &p))) {
        die("state database: a proposal does not decode");
    }
    if (p.ended_height != 0 && p.ended_height <= height) {
        rows_remove(&l->proposals, key);
    }
}

/* A value of the last finished block, in the arena. */
static err value_read(const struct ledger *l, struct bytes key, struct arena *a, struct bytes *ret,
                      struct errtext *reterr)
{
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    err e = kv_get(l->kv, FAMILY_META, key, &value, reterr);
    if (!failed(e) && !keep(a, buf_bytes(&value), ret)) {
        e = no_room(reterr);
    }
    buf_done(&value);
    return e;
}

err proposal_read(const struct ledger *l, uint64_t number, struct arena *a,
                  struct ledger_proposal *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    const struct proposal_key key = key_of(number);
    struct bytes value;
    err e = value_read(l, bytes_of(key.data, KEY_SIZE), a, &value, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_fail(reterr, ERR_NOT_FOUND, "there is no proposal %llu",
                        (unsigned long long)number);
    }
    TRY(e);
    return failed(proposal_decode(number, value, ret))
               ? err_fail(reterr, ERR_CORRUPT, "proposal %llu does not decode",
                          (unsigned long long)number)
               : err_ok();
}

/* ---- which are open ---- */

static err open_decode(struct bytes value, struct proposals_open *ret)
{
    struct cursor c = cursor_of(value);
    uint8_t version = cursor_u8(&c);
    *ret = (struct proposals_open){.last = cursor_u64(&c)};
    while (cursor_ok(&c) && cursor_left(&c) > 0 && ret->count < PROPOSALS_OPEN_MAX) {
        ret->list[ret->count].number = cursor_u64(&c);
        ret->list[ret->count].institution = cursor_sized(&c, NAME_BYTES_MAX);
        ret->list[ret->count].after = version == VERSION_AFTER ? cursor_u64(&c) : 0;
        ret->count++;
    }
    return cursor_done(&c) && (version == VERSION_PLAIN || version == VERSION_AFTER)
               ? err_ok()
               : (err){ERR_CORRUPT};
}

void proposals_open_get(struct ledger *l, struct arena *a, struct proposals_open *ret)
{
    require(l != NULL);
    struct bytes row;
    *ret = (struct proposals_open){.last = 0};
    if (rows_get(&l->proposals, bytes_text(OPEN_KEY), &row) &&
        failed(open_decode(arena_copy(a, row), ret))) {
        die("state database: the list of open proposals does not decode");
    }
}

void proposals_open_put(struct ledger *l, const struct proposals_open *open)
{
    require(l != NULL);
    require(open->count <= PROPOSALS_OPEN_MAX);
    bool has_after = false;
    for (size_t i = 0; i < open->count; i++) {
        has_after = has_after || open->list[i].after != 0;
    }
    buf_clear(&l->value);
    buf_put_u8(&l->value, has_after ? VERSION_AFTER : VERSION_PLAIN);
    buf_put_u64(&l->value, open->last);
    for (size_t i = 0; i < open->count; i++) {
        buf_put_u64(&l->value, open->list[i].number);
        buf_put_sized(&l->value, open->list[i].institution);
        if (has_after) {
            buf_put_u64(&l->value, open->list[i].after);
        }
    }
    require(!l->value.overflow);
    rows_put(&l->proposals, bytes_text(OPEN_KEY), buf_bytes(&l->value));
}

/* ---- reading ---- */

/* As the last finished block left it. */
static err open_read(const struct ledger *l, struct arena *a, struct proposals_open *ret,
                     struct errtext *reterr)
{
    struct bytes value;
    *ret = (struct proposals_open){.last = 0};
    err e = value_read(l, bytes_text(OPEN_KEY), a, &value, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    TRY(e);
    return failed(open_decode(value, ret))
               ? err_fail(reterr, ERR_CORRUPT, "the list of open proposals does not decode")
               : err_ok();
}

/* The next number of a list; 0: none. */
static uint64_t next_of(const struct proposals_open *open, bool ended, uint64_t from)
{
    from = from == 0 ? 1 : from;
    if (ended) {
        return from <= open->last ? from : 0;
    }
    for (size_t i = 0; i < open->count; i++) {
        if (open->list[i].number >= from) {
            return open->list[i].number;
        }
    }
    return 0;
}

/* One as readers see it: the votes of an open one are weighed by the institutions of now. */
static err show(const struct ledger *l, uint64_t number, struct arena *a,
                struct ledger_proposal *ret, struct errtext *reterr)
{
    TRY(proposal_read(l, number, a, ret, reterr));
    govern_proposal_describe(l, a, ret);
    return err_ok();
}

static err list(const struct ledger *l, const struct ledger_proposals_query *query, struct arena *a,
                struct ledger_proposals *ret, struct errtext *reterr)
{
    struct proposals_open open;
    size_t size = 0;
    TRY(open_read(l, a, &open, reterr));
    ret->next = next_of(&open, query->ended, query->from);
    while (ret->next != 0 && ret->count < page_limit(query->limit) &&
           size < RECORDS_ANSWER_BYTES_MAX) {
        struct ledger_proposal *p = &ret->list[ret->count];
        const err e = show(l, ret->next, a, p, reterr);
        if (!err_is(e, ERR_NOT_FOUND)) { /* else it was pruned */
            TRY(e);
            size += p->args.size + p->note.size + sizeof(*p);
            ret->count++;
        }
        ret->next = next_of(&open, query->ended, ret->next + 1);
    }
    return err_ok();
}

/* The proposal that a record opened: numbers grow with positions. NOT_FOUND. */
static err number_at(const struct ledger *l, uint64_t position, struct arena *a, uint64_t *ret,
                     struct errtext *reterr)
{
    struct proposals_open open = {.last = 0};
    struct ledger_proposal p = {.position = UINT64_MAX};
    TRY(history_check_position(l, position, reterr));
    TRY(open_read(l, a, &open, reterr));
    uint64_t least = 1;
    uint64_t most = open.last;
    while (least <= most && p.position != position) {
        const uint64_t middle = least + (most - least) / 2;
        const err e = proposal_read(l, middle, a, &p, reterr);
        if (err_is(e, ERR_NOT_FOUND)) { /* it was pruned, so it was opened earlier */
            least = middle + 1;
            continue;
        }
        TRY(e);
        least = p.position < position ? middle + 1 : least;
        most = p.position > position ? middle - 1 : most;
    }
    *ret = p.number;
    return p.position == position
               ? err_ok()
               : err_fail(reterr, ERR_NOT_FOUND, "record %llu opened no proposal",
                          (unsigned long long)position);
}

static err show_numbered(const struct ledger *l, uint64_t number, struct arena *a,
                         struct ledger_proposal *ret, struct errtext *reterr)
{
    struct proposals_open open;
    TRY(open_read(l, a, &open, reterr));
    const err e = show(l, number, a, ret, reterr);
    return err_is(e, ERR_NOT_FOUND) && number <= open.last
               ? history_refuse(&ledger_history(l)->cut, "proposal", number, reterr)
               : e;
}

err ledger_query_proposals(const struct ledger *l, const struct ledger_proposals_query *query,
                           struct arena *a, struct ledger_proposals *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(query != NULL);
    require(ret != NULL);
    const bool one = query->number != 0 || query->has_position;
    uint64_t number = query->number;
    struct ledger_proposals found = {
        .list = arena_try(a, one ? 1 : page_limit(query->limit), sizeof(*found.list))};
    if (found.list == NULL) {
        return no_room(reterr);
    }
    if (query->has_position) {
        TRY(number_at(l, query->position, a, &number, reterr));
    }
    if (one) {
        TRY(show_numbered(l, number, a, &found.list[0], reterr));
        found.count = 1;
    } else {
        TRY(list(l, query, a, &found, reterr));
    }
    *ret = found;
    return err_ok();
}

void ledger_proposal_digest(struct bytes action, struct bytes args, int64_t from, uint8_t ret[32])
{
    struct sha256 hash;
    sha256_init(&hash);
    sha256_add_bytes(&hash, bytes_text("concordat/proposal/v1\n"));
    sha256_add_u64(&hash, (uint64_t)from);
    sha256_add_u32(&hash, (uint32_t)action.size);
    sha256_add_bytes(&hash, action);
    sha256_add_bytes(&hash, args);
    sha256_end(&hash, ret);
}
