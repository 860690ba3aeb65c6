#include "server/heads/attest.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/log.h"
#include "base/mem.h"
#include "ledger/governance/node_rotation.h"
#include "ledger/state/tree.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/confirmations.h"
#include "ledger/trust/trust_list.h"
#include "proto/envelope.h"
#include "server/parts.h"
#include "storage/smallfile.h"

enum {
    FRAME_VERSION = ATTESTATION_FRAME_VERSION,
    BATCH = ATTESTATIONS_ASKED_MAX, /* per second: each takes up to 1 ms to verify */
    ASK_BYTES_MAX = 1 + BATCH * (1 + 8 + 4),
    PEER_BUDGET = 4 * BATCH, /* notes per second from or to one peer */
    RECENT_LINKS = 8,        /* new signatures hardly complete older ones */
    WRITE_AT_ONCE_BYTES = 1 << 20,
};
#define WRITE_PAUSE_NS (10 * NS_PER_S) /* after a larger or failed write */

struct attest {
    struct node *node;
    struct attestations all;
    size_t ask_index;    /* where the next request starts */
    uint64_t signatures; /* changes with the tree head signatures in memory */
    uint64_t revocations_height;
    size_t revocations;
    bool warned_full;
    struct {
        uint64_t id, notes;
    } spent[NODES_MAX];
    uint64_t write_ns; /* no write starts before this */
    bool writing;      /* the worker owns the rest */
    struct pool_job job;
    struct buf file;
    err result;
    struct errtext why;
};

/* ---- the file ---- */

static struct attest *attest_of(struct pool_job *job)
{
    return (struct attest *)((char *)job - offsetof(struct attest, job));
}

static void save(struct attest *t)
{
    if (t->all.changed && !t->writing && loop_now_ns(t->node->loop) >= t->write_ns) {
        buf_clear(&t->file);
        attestations_encode(&t->all, &t->file);
        t->writing = !failed(pool_submit(t->node->heads.pool, &t->job));
        t->all.changed = !t->writing;
    }
}

static void write_run(struct pool_job *job) /* worker */
{
    struct attest *t = attest_of(job);
    const struct heads_writing *w = &t->node->heads.writing;
    t->result =
        smallfile_write(&w->files, w->data, ATTESTATIONS_FILE, buf_bytes(&t->file), &t->why);
}

static void write_done(struct pool_job *job)
{
    struct attest *t = attest_of(job);
    t->node->heads.writes_finished++;
    t->writing = false;
    if (failed(t->result) || t->file.size > WRITE_AT_ONCE_BYTES) {
        t->write_ns = loop_now_ns(t->node->loop) + WRITE_PAUSE_NS;
    }
    if (failed(t->result)) {
        log_warn("cannot save attestations, will retry: %s", t->why.text);
        t->all.changed = true;
    } else if (t->all.changed) {
        heads_wake(t->node);
    }
}

err attest_open(struct node *n, struct errtext *reterr)
{
    struct attest *t = n->heads.attest = mem_new(1, sizeof *t);
    t->node = n;
    t->job = (struct pool_job){.run = write_run, .done = write_done};
    buf_init(&t->file, ATTESTATIONS_BYTES_MAX);
    const err e = attestations_read(&n->heads.writing.files, n->config.data, &t->all, reterr);
    if (err_is(e, ERR_CORRUPT) || err_is(e, ERR_LIMIT)) {
        log_warn("%s; fetching its content from the other nodes", reterr->text);
    } else {
        TRY(e);
    }
    attestations_search(&t->all, n->ledger, n->kv);
    return err_ok();
}

void attest_close(struct node *n)
{
    struct attest *t = n->heads.attest;
    if (t != NULL) {
        attestations_done(&t->all);
        buf_done(&t->file);
        free(t);
        n->heads.attest = NULL;
    }
}

/* ---- links ---- */

static uint64_t sum_signatures(const struct heads_plan *p)
{
    uint64_t sum = p->complete;
    for (size_t i = 0; i < p->signer_count * HEADS_KEPT; i++) {
        const struct heads_said *said = &p->signers[i / HEADS_KEPT].said[i % HEADS_KEPT];
        sum += said->judgement == HEADS_EQUAL ? said->head.size : 0;
    }
    return sum;
}

static void offer_signed(struct node *n, const struct heads_head *head)
{
    const struct heads_ledger of = heads_ledger(n);
    struct buf note;
    buf_init(&note, NOTE_BYTES_MAX);
    heads_note(&of, head, bytes_of(NULL, 0), &note);
    heads_plan_lines(&n->heads.plan, head->size, &note);
    attestations_offer(&n->heads.attest->all, n->ledger, buf_bytes(&note));
    buf_done(&note);
}

/* A tree head is complete with the first majority. The previous trust list may need other or more
 * signatures, for example after an institution has left. */
void attest_heads_changed(struct node *n)
{
    struct attest *t = n->heads.attest;
    const struct heads_plan *p = &n->heads.plan;
    const uint64_t signatures = sum_signatures(p);
    if (signatures != t->signatures) {
        t->signatures = signatures;
        attestations_follow(&t->all, n->ledger);
        for (size_t i = 0; i < p->signer_count * HEADS_KEPT; i++) {
            const struct heads_signer *s = &p->signers[i / HEADS_KEPT];
            const struct heads_head *head = &s->said[i % HEADS_KEPT].head;
            if (s->id == n->id && head->size > 0 && attestations_lack_link(&t->all, RECENT_LINKS)) {
                offer_signed(n, head);
            }
        }
    }
    save(t);
}

void attest_state_replaced(struct node *n)
{
    attestations_follow(&n->heads.attest->all, n->ledger);
}

struct bytes attest_note(const struct node *n, enum attestation_kind kind, uint64_t key)
{
    const struct attestation *at = attestations_find(&n->heads.attest->all, kind, key);
    return at == NULL ? bytes_of(NULL, 0) : at->note;
}

struct bytes attest_head_from(const struct node *n, uint64_t size)
{
    const struct attestations *all = &n->heads.attest->all;
    struct bytes found = {NULL, 0};
    uint64_t limit = n->heads.newest_size;
    for (size_t i = 0; i < all->link_count; i++) {
        const struct attestation *at = &all->list[i];
        if (at->head_size > 0 && at->head_size >= size && at->head_size <= limit &&
            (at->head_size < limit || at->note.size > found.size)) {
            found = at->note;
            limit = at->head_size;
        }
    }
    return found;
}

uint64_t attest_trust_list_height(const struct node *n)
{
    const struct attestations *all = &n->heads.attest->all;
    for (size_t i = all->link_count; i > 0; i--) {
        const struct attestation *at = &all->list[i - 1];
        if (at->size > 0 && at->size <= n->heads.newest_size) {
            return at->key;
        }
    }
    return 0;
}

uint64_t attest_trust_list_size(const struct node *n)
{
    const uint64_t height = ledger_trust_list_changes(n->ledger, 0, UINT64_MAX).last;
    struct errtext why;
    uint64_t size = 0;
    return height == 0 || failed(ledger_size_at(n->ledger, height, &size, &why)) ? 0 : size;
}

size_t attest_revocations(const struct node *n, uint64_t height)
{
    struct attest *t = n->heads.attest;
    if (t->revocations_height != height && height <= ledger_head(n->ledger).height) {
        t->revocations_height = height;
        t->revocations = chain_revocations(n->ledger, height);
    }
    return t->revocations;
}

/* ---- peers ---- */

/* to: 0 for all peers. */
static void send_note(struct node *n, uint64_t to, struct bytes note)
{
    static const uint8_t VERSION = FRAME_VERSION;
    const struct bytes parts[] = {bytes_of(&VERSION, 1), note};
    if (to == 0) {
        heads_send_all(n, FRAME_ATTESTATION, parts, 2);
    } else {
        const err e = peer_send(n->links, to, FRAME_ATTESTATION, parts, 2);
        (void)e; /* the peer asks again */
    }
}

static bool within_budget(struct attest *t, uint64_t peer)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (t->spent[i].id == peer || t->spent[i].id == 0) {
            t->spent[i].id = peer;
            return ++t->spent[i].notes <= PEER_BUDGET;
        }
    }
    return false;
}

/* Rotates through the list, because some entries stay incomplete permanently. */
static void ask_peers(struct attest *t)
{
    struct buf frame;
    buf_init(&frame, ASK_BYTES_MAX);
    buf_put_u8(&frame, FRAME_VERSION);
    for (size_t i = 0; i < t->all.count && frame.size < ASK_BYTES_MAX; i++) {
        t->ask_index %= t->all.count;
        const struct attestation *at = &t->all.list[t->ask_index++];
        if (at->missing != 0) {
            buf_put_u8(&frame, (uint8_t)at->kind);
            buf_put_u64(&frame, at->key);
            buf_put_u32(&frame, at->missing);
        }
    }
    if (frame.size > 1) {
        const struct bytes part = buf_bytes(&frame);
        heads_send_all(t->node, FRAME_ATTESTATION_ASK, &part, 1);
    }
    buf_done(&frame);
}

void attest_asked(struct node *n, uint64_t from, struct bytes frame)
{
    struct attest *t = n->heads.attest;
    struct frame_attestation_ask ask;
    if (!frame_attestation_ask_read(frame, &ask)) {
        return;
    }
    for (size_t i = 0; i < ask.count; i++) {
        const struct attestation *at =
            attestations_find(&t->all, ask.list[i].kind, ask.list[i].key);
        if (at != NULL && (ask.list[i].missing & ~at->missing) != 0 && within_budget(t, from)) {
            send_note(n, from, at->note);
        }
    }
}

void attest_received(struct node *n, uint64_t from, struct bytes frame)
{
    struct attest *t = n->heads.attest;
    struct cursor c = cursor_of(frame);
    if (cursor_u8(&c) == FRAME_VERSION && within_budget(t, from)) {
        attestations_offer(&t->all, n->ledger, cursor_bytes(&c, cursor_left(&c)));
        save(t);
    }
}

/* ---- erasure confirmations ---- */

void attest_confirm(struct node *n, const struct ledger_erasure *erasure, struct buf *ret)
{
    struct attest *t = n->heads.attest;
    const uint64_t since_s = purged_since(&n->purge.done, erasure->decided_height);
    struct attestation *at = attestations_find(&t->all, ATTESTATION_ERASURE, erasure->position);
    struct buf note;
    if (since_s == 0 || !n->heads.able) {
        return;
    }
    buf_init(&note, NOTE_BYTES_MAX);
    confirmations_text(n->ledger, erasure, &note);
    note_sign(&n->heads.own.witness, n->heads.key, buf_bytes(&note), since_s, ret);
    if (at != NULL && at->missing != 0 && !at->confirmed) {
        at->confirmed = true;
        buf_put_u8(&note, '\n');
        buf_put_bytes(&note, buf_bytes(ret));
        attestations_offer(&t->all, n->ledger, buf_bytes(&note));
        send_note(n, 0, buf_bytes(&note));
        save(t);
    }
    buf_done(&note);
}

static void confirm_purged(struct node *n)
{
    const struct attestations *all = &n->heads.attest->all;
    const struct ledger_node *self = ledger_node_find(n->ledger, n->id);
    const uint64_t joined = self != NULL && n->heads.able ? self->added_height : UINT64_MAX;
    const uint64_t purged = purged_height(&n->purge.done);
    struct ledger_erasure erasure;
    struct errtext why;
    struct buf line;
    buf_init(&line, HEAD_LINES_BYTES_MAX);
    for (size_t i = all->link_count, done = 0; i < all->count && done < BATCH; i++) {
        const struct attestation *at = &all->list[i];
        if (at->missing != 0 && !at->confirmed && at->height > joined && at->height <= purged &&
            !failed(ledger_query_erasure(n->ledger, at->key, &erasure, &why))) {
            buf_clear(&line);
            attest_confirm(n, &erasure, &line);
            done++;
        }
    }
    buf_done(&line);
}

static bool rotates_now(const struct node *n, struct bytes envelope)
{
    struct ledger_node_ask ask;
    struct arena a;
    arena_init(&a, ENVELOPE_ARENA_MAX + ARENA_SLACK);
    ledger_node_asked(n->ledger, envelope, &a, &ask);
    arena_reset(&a);
    const bool rotates = !ask.waits && node_rotation_asked(n->ledger, envelope, &a);
    arena_done(&a);
    return rotates;
}

bool attest_admit(const struct node *n, struct bytes envelope, struct refusal *ret)
{
    struct attest *t = n->heads.attest;
    attestations_follow(&t->all, n->ledger);
    if (attestations_lack_link(&t->all, 1) && rotates_now(n, envelope)) {
        *ret = refusal_of(REASON_CHANGE_PENDING,
                          "the nodes have not cosigned the last change of keys yet; start those "
                          "that are down, and install the keys that were registered");
        return false;
    }
    return true;
}

void attest_second(struct node *n)
{
    struct attest *t = n->heads.attest;
    memset(t->spent, 0, sizeof t->spent);
    if (n->failure[0] != '\0' || n->failing[0] != '\0') {
        return;
    }
    attestations_follow(&t->all, n->ledger);
    confirm_purged(n);
    ask_peers(t);
    save(t);
    if (t->all.full && !t->warned_full) {
        t->warned_full = true;
        log_warn("%s/" ATTESTATIONS_FILE " is full, so new erasure confirmations are lost with "
                 "their node; save them with `concordat erasure status --out`",
                 n->config.data);
    }
}
