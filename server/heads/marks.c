#include "server/heads/marks.h"

#include <string.h>

#include "base/require.h"
#include "crypto/random.h"
#include "crypto/statement.h"
#include "ledger/state/tree.h"
#include "server/failure.h"
#include "server/host.h"
#include "server/parts.h"

enum {
    WAITS_MAX = 64,                     /* statements under way; one more goes without marks */
    ASKED_A_SECOND_MAX = 4 * WAITS_MAX, /* of one node: a mark costs some 0.2 ms */
};
#define PATIENCE_NS (UINT64_C(3) * NS_PER_S) /* a majority answers within milliseconds, or not */

static void unlink_wait(struct node *n, struct marks_wait *w)
{
    *w->prev = w->next;
    if (w->next != NULL) {
        w->next->prev = w->prev;
    }
    w->prev = NULL;
    n->marks.wait_count--;
}

/* Those that are done are told; each may begin or cancel others. */
static void call_done(struct loop_task *task)
{
    struct node *n = task->ctx;
    struct marks_wait *w = n->marks.waits;
    while (w != NULL) {
        struct marks_wait *next = w->next;
        if (w->over) {
            unlink_wait(n, w);
            w->on_done(w);
            next = n->marks.waits;
        }
        w = next;
    }
}

void marks_init(struct node *n)
{
    loop_task_init(&n->marks.task, call_done, n);
    /* An answer to a question of this node's last life must not fit one of this life. */
    n->marks.token_last = random_u64() >> 1;
}

static void end_wait(struct node *n, struct marks_wait *w, bool enough)
{
    w->over = true;
    w->enough = enough;
    loop_post(n->loop, &n->marks.task);
}

/* ---- signing ---- */

/* Whether this node may speak for its state: it has reached the size, what it once signed is
 * behind it, and no majority contradicts it. */
static bool may_sign(const struct node *n, uint64_t size)
{
    return n->heads.able && n->heads.mark.size == 0 && n->failure[0] == '\0' &&
           n->lies.standing != HEADS_ALONE && size <= ledger_head(n->ledger).position;
}

static void message_of(const struct node *n, const struct marks_wait *w, struct buf *ret)
{
    buf_init(ret, STATEMENT_ACCOUNT_BYTES_MAX + 256);
    account_mark_put(ledger_id(n->ledger), w->size, w->account, &w->end,
                     w->signs_balance ? &w->balance : NULL, ret);
    require(!ret->overflow);
}

/* ---- gathering ---- */

static bool has_given(const struct marks_wait *w, uint64_t node)
{
    for (size_t i = 0; i < w->given_count; i++) {
        if (w->given[i].node == node) {
            return true;
        }
    }
    return false;
}

/* Takes a signature that was verified, if the policy of the size knows its key. */
static void take(struct node *n, struct marks_wait *w, const struct heads_key *key,
                 const uint8_t signature[SIGN_SIGNATURE_SIZE])
{
    struct bytes institution;
    const struct note_key *known = heads_policy_witness(w->policy, &key->witness, &institution);
    const struct note_key *keys[NODES_MAX];
    if (known == NULL || w->given_count == NODES_MAX) {
        return;
    }
    w->given[w->given_count].node = key->node;
    w->given[w->given_count].key = known;
    w->given[w->given_count].institution = institution;
    memcpy(w->given[w->given_count].signature, signature, SIGN_SIGNATURE_SIZE);
    w->given_count++;
    for (size_t i = 0; i < w->given_count; i++) {
        keys[i] = w->given[i].key;
    }
    if (heads_policy_quorum(w->policy, w->size, keys, w->given_count)) {
        end_wait(n, w, true);
    }
}

static void sign_own(struct node *n, struct marks_wait *w)
{
    uint8_t signature[SIGN_SIGNATURE_SIZE];
    struct buf message;
    if (may_sign(n, w->size)) {
        message_of(n, w, &message);
        sign_message(n->heads.key, buf_bytes(&message), signature);
        take(n, w, &n->heads.own, signature);
        buf_done(&message);
    }
}

static void ask(struct node *n, const struct marks_wait *w)
{
    uint64_t ids[NODES_MAX];
    struct buf head;
    buf_init(&head, 16);
    buf_put_u64(&head, w->token);
    buf_put_u64(&head, w->size);
    const struct bytes parts[] = {buf_bytes(&head), w->account};
    size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        if (!has_given(w, ids[i])) {
            err e = peer_send(n->links, ids[i],
                              w->signs_balance ? FRAME_BALANCE_ASK : FRAME_MARK_ASK, parts, 2);
            (void)e; /* a node that is down gives none */
        }
    }
    buf_done(&head);
}

static err read_policy(struct node *n, struct marks_wait *w, struct errtext *reterr)
{
    struct buf text;
    buf_init(&text, POLICY_BYTES_MAX);
    err e = ledger_policy(n->ledger, w->size, &text, reterr);
    if (!failed(e)) {
        e = heads_policy_read(buf_bytes(&text), &w->arena, &w->policy, reterr);
    }
    buf_done(&text);
    return e;
}

void marks_gather(struct node *n, struct marks_wait *w)
{
    struct marks *m = &n->marks;
    struct errtext why;
    require(w->on_done != NULL);
    require(w->prev == NULL);
    w->token = ++m->token_last;
    w->since_ns = loop_now_ns(n->loop);
    w->prev = &m->waits;
    w->next = m->waits;
    if (w->next != NULL) {
        w->next->prev = &w->next;
    }
    m->waits = w;
    m->wait_count++;
    arena_init(&w->arena, HEADS_POLICY_ARENA);
    if (m->wait_count > WAITS_MAX || failed(read_policy(n, w, &why))) {
        end_wait(n, w, false);
        return;
    }
    sign_own(n, w);
    if (!w->over) {
        ask(n, w);
    }
}

void marks_cancel(struct node *n, struct marks_wait *w)
{
    if (w->prev != NULL) {
        unlink_wait(n, w);
    }
    arena_done(&w->arena);
    w->enough = false;
}

/* Whether the mark is the first one of its institution. */
static bool speaks_first(const struct marks_wait *w, size_t at)
{
    for (size_t i = 0; i < at; i++) {
        if (bytes_equal(w->given[i].institution, w->given[at].institution)) {
            return false;
        }
    }
    return true;
}

uint32_t marks_put(const struct node *n, const struct marks_wait *w, struct buf *ret)
{
    struct statement_mark marks[NODES_MAX];
    uint32_t institutions = 0;
    if (!w->enough) {
        return 0;
    }
    for (size_t i = 0; i < w->given_count; i++) {
        struct statement_mark mark = {.name = bytes_text(w->given[i].key->name)};
        size_t at = i;
        memcpy(mark.id, w->given[i].key->id, sizeof mark.id);
        memcpy(mark.signature, w->given[i].signature, sizeof mark.signature);
        for (; at > 0 && bytes_compare(marks[at - 1].name, mark.name) > 0; at--) {
            marks[at] = marks[at - 1];
        }
        marks[at] = mark;
        institutions += speaks_first(w, i) ? 1 : 0;
    }
    statement_put_end(ledger_id(n->ledger), marks, w->given_count, ret);
    return institutions;
}

/* ---- frames ---- */

static bool too_many(struct node *n, uint64_t from)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->marks.asked[i].id == from || n->marks.asked[i].id == 0) {
            n->marks.asked[i].id = from;
            return ++n->marks.asked[i].frames > ASKED_A_SECOND_MAX;
        }
    }
    return true;
}

/* Another node wants to know how an account stood: what is not known here is not answered. */
void marks_asked(struct node *n, uint64_t from, struct bytes frame, bool signs_balance)
{
    struct frame_mark_ask f;
    struct errtext why;
    struct buf message;
    struct buf reply;
    uint8_t signature[SIGN_SIGNATURE_SIZE];
    if (!frame_mark_ask_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed question for an end mark");
        return;
    }
    struct marks_wait w = {.size = f.size, .account = f.account, .signs_balance = signs_balance};
    if (too_many(n, from) || !may_sign(n, f.size)) {
        return;
    }
    const err read = ledger_account_at(n->ledger, f.account, f.size, &w.end,
                                       signs_balance ? &w.balance : NULL, &why);
    if (err_is(read, ERR_PRUNED)) { /* the other node has not applied the pruning yet */
        return;
    }
    if (failed(read)) {
        node_fail(n, "the postings of an account cannot be read: %s", why.text);
        return;
    }
    message_of(n, &w, &message);
    sign_message(n->heads.key, buf_bytes(&message), signature);
    buf_init(&reply, 128);
    buf_put_u64(&reply, f.token);
    buf_put(&reply, n->heads.own.witness.id, NOTE_KEY_ID_SIZE);
    buf_put(&reply, signature, sizeof signature);
    struct bytes part = buf_bytes(&reply);
    err e = peer_send(n->links, from, FRAME_MARK_IS, &part, 1);
    (void)e; /* it asks again, or goes without */
    buf_done(&reply);
    buf_done(&message);
}

static const struct heads_key *key_of(const struct node *n, uint64_t node,
                                      const uint8_t id[NOTE_KEY_ID_SIZE])
{
    for (size_t i = 0; i < n->heads.key_count; i++) {
        const struct heads_key *k = &n->heads.keys[i];
        if (k->node == node && memcmp(k->witness.id, id, NOTE_KEY_ID_SIZE) == 0) {
            return k;
        }
    }
    return NULL;
}

void marks_told(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_mark_is f;
    struct buf message;
    if (!frame_mark_is_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed end mark");
        return;
    }
    struct marks_wait *w = n->marks.waits;
    while (w != NULL && w->token != f.token) {
        w = w->next;
    }
    const struct heads_key *key = key_of(n, from, f.key_id);
    if (w == NULL || w->over || key == NULL || has_given(w, from)) {
        return;
    }
    message_of(n, w, &message);
    if (sign_check(key->witness.public, buf_bytes(&message), f.signature)) {
        take(n, w, key, f.signature);
    } else {
        host_frame_refused(n, from, "an end mark that is forged, or of another end");
    }
    buf_done(&message);
}

/* Those that have not answered are asked again: the frame may be lost, or they were behind. */
void marks_second(struct node *n)
{
    uint64_t now = loop_now_ns(n->loop);
    memset(n->marks.asked, 0, sizeof n->marks.asked);
    for (struct marks_wait *w = n->marks.waits; w != NULL; w = w->next) {
        if (w->over) {
            continue;
        }
        if (now - w->since_ns > PATIENCE_NS) {
            end_wait(n, w, false);
        } else {
            ask(n, w);
        }
    }
}
