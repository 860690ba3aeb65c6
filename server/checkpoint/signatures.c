#include "server/checkpoint/signatures.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/snapshot_note.h"
#include "server/checkpoint/checkpoint_work.h"
#include "server/checkpoint/trust_chain.h"
#include "server/host.h"
#include "server/parts.h"
#include "storage/tree.h"

#define RETRY_NS NS_PER_S /* after a failed write or an unanswered request for a trust list */

/* The last SIGNATURES frames exchanged with a peer. Its signatures may arrive before this node has
 * the snapshot or knows the keys, so the received frame is kept. */
struct exchange {
    uint64_t peer; /* 0: free */
    struct buf sent, received;
    bool merged;
};

struct signatures {
    struct exchange exchanges[NODES_MAX];
    uint64_t nodes_height; /* of the node table that the last merge used */
    bool writing;
    uint64_t write_ns; /* no write starts before this */
    /* For the download that awaits confirmation: */
    uint64_t generation;
    struct trust_chain *trust_list; /* owned; may be NULL */
    uint64_t ask_ns;                /* when to ask for the next trust list */
};

/* ---- keys ---- */

/* The node's current or next tree head key, if the line names it. */
static bool key_of_node(const struct node *n, const struct ledger_node *row,
                        const struct note_signature *line, struct note_key *ret)
{
    const struct bytes origin = ledger_origin(n->ledger);
    const struct bytes keys[] = {row->head_key, row->head_key_next};
    char name[NOTE_NAME_BYTES_MAX + 1];
    snprintf(name, sizeof name, "%.*s/%.*s/%" PRIu64, (int)origin.size, (const char *)origin.data,
             (int)row->institution.size, (const char *)row->institution.data, row->id);
    for (size_t i = 0; i < 2 && bytes_equal(line->name, bytes_text(name)); i++) {
        if (keys[i].size == SIGN_PUBLIC_SIZE &&
            !failed(note_key_make(NOTE_COSIGNATURE, name, keys[i].data, ret, NULL)) &&
            memcmp(ret->id, line->id, sizeof ret->id) == 0) {
            return true;
        }
    }
    return false;
}

/* Includes removed nodes, whose signatures still count for the snapshots of their time. */
static bool find_key(const struct node *n, const struct note_signature *line, struct note_key *ret)
{
    const struct trust_chain *trust_list = n->checkpoints.signatures->trust_list;
    size_t count = 0;
    const struct ledger_node *ever = ledger_nodes_ever(n->ledger, &count);
    for (size_t i = 0; i < n->members.count; i++) {
        if (key_of_node(n, &n->members.rows[i], line, ret)) {
            return true;
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (key_of_node(n, &ever[i], line, ret)) {
            return true;
        }
    }
    const struct note_key *key = trust_list == NULL ? NULL : trust_chain_key(trust_list, line);
    if (key != NULL) {
        *ret = *key;
    }
    return key != NULL;
}

/* ---- notes ---- */

/* A note in memory is empty until it has a signature. */
static void parse_own(const struct buf *note, struct note *ret)
{
    ret->signature_count = 0;
    require(note->size == 0 || !failed(note_parse(buf_bytes(note), ret, NULL)));
}

static void put_text(const struct node *n, const struct checkpoint_id *id, struct buf *ret)
{
    struct snapshot_note s = {
        .index = id->index, .term = id->term, .height = id->height, .position = id->position};
    memcpy(s.ledger_id, ledger_id(n->ledger), sizeof s.ledger_id);
    memcpy(s.digest, id->digest, sizeof s.digest);
    memcpy(s.state_digest, id->state_digest, sizeof s.state_digest);
    snapshot_note_put(&s, ret);
}

static bool describes(const struct node *n, struct bytes text, const struct checkpoint_id *id)
{
    struct buf expected;
    buf_init(&expected, NOTE_BYTES_MAX);
    put_text(n, id, &expected);
    const bool same = bytes_equal(text, buf_bytes(&expected));
    buf_done(&expected);
    return same;
}

static bool has_line(const struct note *note, const struct note_signature *line)
{
    for (size_t i = 0; i < note->signature_count; i++) {
        if (bytes_equal(note->signatures[i].name, line->name) &&
            memcmp(note->signatures[i].id, line->id, sizeof line->id) == 0) {
            return true;
        }
    }
    return false;
}

/* A local note was verified before, so it keeps the signatures of keys rotated out since. */
enum note_origin { FROM_PEER, FROM_THIS_NODE };

/* Adds the offered note's new, valid signatures to the note of that snapshot. */
static void merge(const struct node *n, const struct checkpoint_id *id, const struct note *offered,
                  enum note_origin origin, struct buf *note)
{
    struct note known;
    if (!describes(n, offered->text, id)) {
        return;
    }
    parse_own(note, &known);
    for (size_t i = 0; i < offered->signature_count; i++) {
        const struct note_signature *line = &offered->signatures[i];
        struct note_key key;
        if (known.signature_count == NOTE_SIGNATURES_MAX || line->blob_size != NOTE_BLOB_MAX ||
            has_line(&known, line)) {
            continue;
        }
        const bool valid = find_key(n, line, &key)
                               ? note_signed_by(offered, &key, NULL) == NOTE_SIGNED
                               : origin == FROM_THIS_NODE;
        if (!valid) {
            continue;
        }
        if (note->size == 0) {
            buf_put_bytes(note, offered->text);
            buf_put_u8(note, '\n');
        }
        note_signature_print(line, note);
        parse_own(note, &known); /* the buffer may have moved */
    }
}

static void merge_local(const struct node *n, struct checkpoint *c, struct bytes wire)
{
    struct note note;
    if (wire.size > 0 && !failed(note_parse(wire, &note, NULL))) {
        merge(n, &c->manifest->id, &note, FROM_THIS_NODE, &c->note);
    }
}

static void sign(struct node *n, struct checkpoint *c)
{
    struct buf text;
    struct buf note;
    require(n->heads.able);
    buf_init(&text, NOTE_BYTES_MAX);
    buf_init(&note, NOTE_BYTES_MAX);
    put_text(n, &c->manifest->id, &text);
    buf_put_bytes(&note, buf_bytes(&text));
    buf_put_u8(&note, '\n');
    note_sign(&n->heads.own.witness, n->heads.key, buf_bytes(&text),
              clock_wall_ns(&n->clock) / NS_PER_S, &note);
    merge_local(n, c, buf_bytes(&note));
    c->signed_here = true;
    buf_done(&note);
    buf_done(&text);
}

/* ---- peers ---- */

static struct exchange *exchange_with(struct node *n, uint64_t peer)
{
    struct exchange *unused = NULL;
    for (size_t i = 0; i < NODES_MAX; i++) {
        struct exchange *x = &n->checkpoints.signatures->exchanges[i];
        if (x->peer == peer) {
            return x;
        }
        unused = unused == NULL && members_find(n, x->peer) == NULL ? x : unused;
    }
    if (unused != NULL) {
        unused->peer = peer;
        buf_clear(&unused->sent);
        buf_clear(&unused->received);
    }
    return unused;
}

static void merge_again(struct signatures *s)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        s->exchanges[i].merged = false;
    }
}

static void merge_received(struct node *n, struct exchange *x)
{
    struct fetch *f = &n->checkpoints.fetch;
    struct frame_signatures frame;
    if (x->merged || !frame_signatures_read(buf_bytes(&x->received), &frame)) {
        return;
    }
    x->merged = true;
    for (size_t i = 0; i < frame.count; i++) {
        struct snapshot_note about;
        struct note note;
        if (failed(note_parse(frame.notes[i], &note, NULL)) ||
            failed(snapshot_note_parse(note.text, &about, NULL))) {
            continue; /* perhaps a later version */
        }
        struct checkpoint *c = checkpoint_find(n, about.index);
        if (c != NULL && c->whole) {
            merge(n, &c->manifest->id, &note, FROM_PEER, &c->note);
        }
        if (f->phase == FETCH_AGREE) {
            merge(n, &f->id, &note, FROM_PEER, &f->note);
        }
    }
}

void signatures_received(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_signatures parsed;
    struct exchange *x = exchange_with(n, from);
    if (x == NULL || !frame_signatures_read(frame, &parsed)) {
        host_frame_refused(n, from, "malformed snapshot signatures");
        return;
    }
    buf_clear(&x->received);
    buf_put_bytes(&x->received, frame);
    x->merged = false;
    loop_post(n->loop, &n->checkpoints.fetch.task);
}

bool signatures_send(struct node *n, uint64_t peer, const struct checkpoint *const list[],
                     size_t count)
{
    struct exchange *x = exchange_with(n, peer);
    struct buf frame;
    bool sent = true;
    require(count <= CHECKPOINTS_TOLD_MAX);
    buf_init(&frame, SIGNATURES_FRAME_BYTES_MAX);
    buf_put_u8(&frame, SIGNATURES_FRAME_VERSION);
    for (size_t i = 0; i < count; i++) {
        if (list[i]->note.size > 0) {
            buf_put_sized(&frame, buf_bytes(&list[i]->note));
        }
    }
    const struct bytes part = buf_bytes(&frame);
    if (x != NULL && frame.size > 1 && !bytes_equal(part, buf_bytes(&x->sent))) {
        sent = !failed(peer_send(n->links, peer, FRAME_SIGNATURES, &part, 1));
        buf_clear(&x->sent);
        if (sent) {
            buf_put_bytes(&x->sent, part);
        }
    }
    buf_done(&frame);
    return sent;
}

void signatures_link_changed(struct node *n, uint64_t peer)
{
    struct exchange *x = exchange_with(n, peer);
    if (x != NULL) {
        buf_clear(&x->sent);
    }
}

/* ---- the download ---- */

static void request_trust_list(struct node *n)
{
    struct signatures *s = n->checkpoints.signatures;
    uint64_t peers[NODES_MAX];
    const size_t count = peer_ids(n->links, peers);
    struct buf frame;
    buf_init(&frame, 1 + sizeof(uint64_t));
    buf_put_u8(&frame, TRUST_LIST_FRAME_VERSION);
    buf_put_u64(&frame, trust_chain_height(s->trust_list));
    const struct bytes part = buf_bytes(&frame);
    for (size_t i = 0; i < count; i++) {
        const err e = peer_send(n->links, peers[i], FRAME_TRUST_LIST_REQUEST, &part, 1);
        (void)e; /* retried */
    }
    buf_done(&frame);
    s->ask_ns = loop_now_ns(n->loop) + RETRY_NS;
}

static void set_trust_list(struct node *n, struct trust_chain *trust_list)
{
    struct signatures *s = n->checkpoints.signatures;
    trust_chain_free(s->trust_list);
    s->trust_list = trust_list;
    s->ask_ns = 0;
    merge_again(s);
}

void signatures_trust_list_received(struct node *n, uint64_t from, struct bytes frame)
{
    const struct trust_chain *known = n->checkpoints.signatures->trust_list;
    struct frame_trust_list offered;
    if (!frame_trust_list_read(frame, &offered)) {
        host_frame_refused(n, from, "a malformed charter");
        return;
    }
    if (known == NULL || n->checkpoints.fetch.phase != FETCH_AGREE) {
        return;
    }
    struct trust_chain *next = trust_chain_next(known, ledger_id(n->ledger), &offered);
    if (next != NULL) {
        log_info("verified the change of keys or members in block %" PRIu64, offered.height);
        set_trust_list(n, next);
        loop_post(n->loop, &n->checkpoints.fetch.task);
    }
}

static void follow_download(struct node *n)
{
    struct signatures *s = n->checkpoints.signatures;
    struct fetch *f = &n->checkpoints.fetch;
    require(f->phase == FETCH_AGREE);
    if (s->generation != f->generation) {
        s->generation = f->generation;
        buf_clear(&f->note);
        /* An operator's node table supersedes the keys in this node's state. */
        set_trust_list(n, n->members.bootstrap.count > 0 ? NULL : trust_chain_new(n->ledger));
    }
    if (s->trust_list != NULL && loop_now_ns(n->loop) >= s->ask_ns) {
        request_trust_list(n);
    }
}

static bool has_signed(const struct node *n, const struct note *note, uint64_t node)
{
    const struct ledger_node *row = node_row(n, node);
    struct note_key key;
    for (size_t i = 0; i < note->signature_count && row != NULL; i++) {
        if (key_of_node(n, row, &note->signatures[i], &key) &&
            note_signed_by(note, &key, NULL) == NOTE_SIGNED) {
            return true;
        }
    }
    return false;
}

bool signatures_confirm(const struct node *n, const struct checkpoint_id *id,
                        const uint64_t voters[], size_t voter_count, size_t needed)
{
    const struct trust_chain *trust_list = n->checkpoints.signatures->trust_list;
    const struct fetch *f = &n->checkpoints.fetch;
    struct note note;
    size_t votes = 0;
    require(needed > 0);
    if (f->phase != FETCH_AGREE) {
        return false;
    }
    parse_own(&f->note, &note);
    if (note.signature_count == 0 || !describes(n, note.text, id)) {
        return false;
    }
    for (size_t i = 0; i < voter_count; i++) {
        votes += checkpoint_has(n, voters[i], id) || has_signed(n, &note, voters[i]);
    }
    return votes >= needed ||
           (trust_list != NULL && trust_chain_accepts(trust_list, buf_bytes(&f->note)));
}

/* ---- files ---- */

struct write_job {
    struct pool_job job;
    struct node *node;
    uint64_t index;
    err result;
    struct errtext why;
    size_t size;
    uint8_t note[];
};

static void write_run(struct pool_job *job) /* worker */
{
    struct write_job *w = (struct write_job *)job;
    const struct checkpoint_paths p = checkpoint_paths_of(w->node);
    w->result = tree_replace(p.files, checkpoint_dir(&p, w->index, NULL).text, SNAPSHOT_NOTE_FILE,
                             bytes_of(w->note, w->size), &w->why);
}

static void write_done(struct pool_job *job)
{
    struct write_job *w = (struct write_job *)job;
    struct node *n = w->node;
    struct checkpoint *c = checkpoint_find(n, w->index);
    n->checkpoints.signatures->writing = false;
    if (failed(w->result)) {
        log_warn("cannot save the signatures of a snapshot, will retry: %s", w->why.text);
        n->checkpoints.signatures->write_ns = loop_now_ns(n->loop) + RETRY_NS;
    } else if (c != NULL && bytes_has_prefix(buf_bytes(&c->note), bytes_of(w->note, w->size))) {
        c->note_saved = w->size;
    }
    loop_post(n->loop, &n->checkpoints.fetch.task);
    free(w);
}

/* Uses the worker that also creates and removes the snapshots' directories. */
static void write_begin(struct node *n, const struct checkpoint *c)
{
    struct signatures *s = n->checkpoints.signatures;
    struct write_job *w = mem_new(1, sizeof *w + c->note.size);
    require(!s->writing);
    w->job = (struct pool_job){.run = write_run, .done = write_done};
    w->node = n;
    w->index = c->manifest->id.index;
    w->size = c->note.size;
    memcpy(w->note, c->note.data, w->size);
    s->writing = !failed(pool_submit(n->checkpoints.bulk, &w->job));
    if (!s->writing) {
        free(w); /* the next update retries */
    }
}

bool signatures_durable(const struct checkpoint *c)
{
    require(c->note_saved <= c->note.size);
    return c->note_saved == c->note.size;
}

void signatures_load(struct node *n, struct checkpoint *c)
{
    const struct checkpoint_paths p = checkpoint_paths_of(n);
    const struct checkpoint_path path =
        checkpoint_dir(&p, c->manifest->id.index, SNAPSHOT_NOTE_FILE);
    struct errtext why;
    struct buf file;
    buf_init(&file, NOTE_BYTES_MAX);
    const err e = tree_read(p.files, path.text, NOTE_BYTES_MAX, &file, &why);
    if (!failed(e)) {
        merge_local(n, c, buf_bytes(&file));
    }
    if (!failed(e) && bytes_equal(buf_bytes(&file), buf_bytes(&c->note))) {
        c->note_saved = c->note.size;
    } else if (!err_is(e, ERR_NOT_FOUND)) {
        log_warn("%s is damaged; collecting the signatures again", path.text);
    }
    buf_done(&file);
}

/* ---- life cycle ---- */

void signatures_update(struct node *n)
{
    struct signatures *s = n->checkpoints.signatures;
    if (s->nodes_height != ledger_nodes_height(n->ledger)) {
        s->nodes_height = ledger_nodes_height(n->ledger);
        merge_again(s);
    }
    if (n->checkpoints.fetch.phase == FETCH_AGREE) {
        follow_download(n);
    }
    for (size_t i = 0; i < NODES_MAX; i++) {
        merge_received(n, &s->exchanges[i]);
    }
    for (struct checkpoint *c = n->checkpoints.newest; c != NULL; c = c->next) {
        if (!c->signed_here && !c->refuted && n->heads.able) {
            sign(n, c);
        }
        if (c->whole && !signatures_durable(c) && !s->writing && !n->checkpoints.closing &&
            loop_now_ns(n->loop) >= s->write_ns) {
            write_begin(n, c);
        }
    }
}

void signatures_snapshot_added(struct node *n, struct checkpoint *c)
{
    struct buf before = c->note;
    buf_init(&c->note, NOTE_BYTES_MAX);
    c->note_saved = 0;
    c->signed_here = false;
    merge_local(n, c, buf_bytes(&before));
    merge_local(n, c, buf_bytes(&n->checkpoints.fetch.note));
    buf_done(&before);
    merge_again(n->checkpoints.signatures);
}

void signatures_open(struct node *n)
{
    struct signatures *s = n->checkpoints.signatures = mem_new(1, sizeof *s);
    buf_init(&n->checkpoints.fetch.note, NOTE_BYTES_MAX);
    for (size_t i = 0; i < NODES_MAX; i++) {
        buf_init(&s->exchanges[i].sent, SIGNATURES_FRAME_BYTES_MAX);
        buf_init(&s->exchanges[i].received, SIGNATURES_FRAME_BYTES_MAX);
    }
}

void signatures_close(struct node *n)
{
    struct signatures *s = n->checkpoints.signatures;
    if (s == NULL) {
        return;
    }
    for (size_t i = 0; i < NODES_MAX; i++) {
        buf_done(&s->exchanges[i].sent);
        buf_done(&s->exchanges[i].received);
    }
    trust_chain_free(s->trust_list);
    buf_done(&n->checkpoints.fetch.note);
    free(s);
    n->checkpoints.signatures = NULL;
}
