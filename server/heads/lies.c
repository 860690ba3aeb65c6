#include "server/heads/lies.h"

#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "base/require.h"
#include "crypto/random.h"
#include "server/failure.h"
#include "server/host.h"
#include "server/parts.h"

enum {
    SEARCH_STEP_SECONDS = 2, /* no answer for so long: another node is asked */
    ANSWER_SECONDS = 2,      /* so long a node that is contradicted answers the others at least, */
    ALONE_SECONDS = 5,       /* and then it stops, though it has not found the position itself */
    REFUSE_SECONDS = 5,      /* the search for the position delays a refusal at most so long */
};

/* ---- keeping and telling ---- */

static struct bytes note_of(const struct evidence *e, size_t i)
{
    return bytes_of(e->notes[i], e->sizes[i]);
}

static void describe(uint64_t position, char ret[96])
{
    if (position == EVIDENCE_NO_POSITION) {
        snprintf(ret, 96, "the position is not known yet");
    } else if (position == EVIDENCE_NO_RECORD) {
        snprintf(ret, 96, "only that head is false: it answers with the same records");
    } else {
        snprintf(ret, 96, "the first record that differs is at position %llu",
                 (unsigned long long)position);
    }
}

static void raise_alarm(struct node *n, const struct evidence *e)
{
    const struct ledger_node *row = node_row(n, e->node);
    struct bytes institution = row == NULL ? bytes_text("?") : row->institution;
    struct bytes name = row == NULL ? bytes_text("?") : row->name;
    char where[96];
    describe(e->position, where);
    if (e->two_faced) {
        alarm_clear(n, ALARM_HEAD_DIFFERS, e->node); /* the other one says more */
        alarm_raise(n, ALARM_TWO_HEADS, e->node,
                    "node %.*s of %.*s signed two different heads of one size: its key is no "
                    "longer trusted; %s",
                    (int)name.size, (const char *)name.data, (int)institution.size,
                    (const char *)institution.data, where);
    } else {
        alarm_raise(n, ALARM_HEAD_DIFFERS, e->node,
                    "node %.*s of %.*s signed another root than this node; %s", (int)name.size,
                    (const char *)name.data, (int)institution.size, (const char *)institution.data,
                    where);
    }
}

static void save(struct node *n)
{
    struct errtext why;
    if (failed(evidence_write(&n->heads.writing.files, n->config.data, &n->lies.kept, &why))) {
        log_error("the evidence was not kept on disk: %s", why.text);
    }
}

/* What the two notes say; false: they are no heads of this ledger. */
static bool heads_of(struct node *n, const struct evidence *e, struct heads_head ret[2])
{
    const struct heads_ledger of = heads_ledger(n);
    struct note note;
    return heads_note_read(&of, note_of(e, 0), &note, &ret[0]) &&
           heads_note_read(&of, note_of(e, 1), &note, &ret[1]);
}

static bool of_one_size(struct node *n, const struct evidence *e)
{
    struct heads_head heads[2];
    return heads_of(n, e, heads) && heads[0].size == heads[1].size;
}

/* Notes of two sizes prove nothing to whoever has not the tree: each node judges the first. */
static void tell(struct node *n, uint64_t to, const struct evidence *e)
{
    struct buf frame;
    bool pair = of_one_size(n, e);
    buf_init(&frame, 1 + 2 * (4 + HEAD_NOTE_BYTES_MAX));
    buf_put_u8(&frame, HEAD_FRAME_VERSION);
    if (pair) {
        buf_put_sized(&frame, note_of(e, 0));
        buf_put_sized(&frame, note_of(e, 1));
    } else {
        buf_put_bytes(&frame, note_of(e, 0));
    }
    require(!frame.overflow);
    struct bytes part = buf_bytes(&frame);
    uint8_t type = pair ? FRAME_EVIDENCE : FRAME_HEAD;
    if (to == 0) {
        heads_send_all(n, type, &part, 1);
    } else {
        err sent = peer_send(n->links, to, type, &part, 1);
        (void)sent; /* again when the link is up again */
    }
    buf_done(&frame);
}

/* Heads that do not name their ledger prove no guilt: anybody may show one that an honest node
 * signed for a trial with the same origin and keys. */
static void plan_refusal(struct node *n, struct evidence *e)
{
    struct heads_head heads[2];
    if (heads_of(n, e, heads) && heads[0].named && heads[1].named) {
        e->refuse_by_ns = loop_now_ns(n->loop) + REFUSE_SECONDS * NS_PER_S;
    }
}

/* The search for the position needs the link, so it goes first. */
static void refuse_two_faced(struct node *n)
{
    for (size_t i = 0; i < n->lies.kept.count; i++) {
        struct evidence *e = &n->lies.kept.items[i];
        if (e->refuse_by_ns != 0 &&
            (e->position != EVIDENCE_NO_POSITION || loop_now_ns(n->loop) >= e->refuse_by_ns)) {
            e->refuse_by_ns = 0;
            peer_refuse_for_a_while(n, e->node, "signed two different tree heads of one size");
        }
    }
}

/* Two notes against a node. */
struct accusation {
    uint64_t node;
    bool two_faced;
    struct bytes notes[2];
};

static void keep(struct node *n, const struct accusation *a)
{
    struct evidence *e = evidence_place(&n->lies.kept, a->node, a->two_faced);
    if (e == NULL || a->notes[0].size > HEAD_NOTE_BYTES_MAX ||
        a->notes[1].size > HEAD_NOTE_BYTES_MAX) {
        return;
    }
    *e = (struct evidence){.node = a->node,
                           .two_faced = a->two_faced,
                           .since_ns = clock_wall_ns(&n->clock),
                           .position = EVIDENCE_NO_POSITION};
    for (size_t i = 0; i < 2; i++) {
        e->sizes[i] = a->notes[i].size;
        memcpy(e->notes[i], a->notes[i].data, a->notes[i].size);
    }
    save(n);
    raise_alarm(n, e);
    tell(n, 0, e);
    if (a->two_faced) {
        heads_members(n); /* its key counts no more */
        plan_refusal(n, e);
    }
}

static void make_note(struct node *n, const struct heads_said *said, struct buf *ret)
{
    buf_init(ret, HEAD_NOTE_BYTES_MAX);
    const struct heads_ledger of = heads_ledger(n);
    heads_note(&of, &said->head, bytes_of(said->lines, said->lines_size), ret);
}

static void accuse(struct node *n, uint64_t node, bool two_faced, const struct heads_said *first,
                   const struct heads_said *second)
{
    struct buf notes[2];
    make_note(n, first, &notes[0]);
    make_note(n, second, &notes[1]);
    const struct accusation a = {node, two_faced, {buf_bytes(&notes[0]), buf_bytes(&notes[1])}};
    keep(n, &a);
    buf_done(&notes[0]);
    buf_done(&notes[1]);
}

void lies_two_faced(struct node *n, const struct heads_saying *now, const struct heads_said *before)
{
    struct heads_said said = {.head = now->head, .lines_size = now->lines.size};
    require(now->lines.size <= sizeof said.lines);
    memcpy(said.lines, now->lines.data, now->lines.size);
    accuse(n, now->node, true, &said, before);
}

bool lies_by(struct node *n, uint64_t node)
{
    const struct evidence *e = evidence_of(&n->lies.kept, node);
    return e != NULL && e->two_faced;
}

/* ---- where ---- */

/* First what it signed, then the middle, again and again. */
static uint64_t size_to_ask(const struct lies_search *s)
{
    return s->differs ? s->low + (s->high - s->low) / 2 : s->high;
}

static void ask_root(struct node *n)
{
    struct lies_search *s = &n->lies.search;
    struct buf frame;
    s->asked_ns = loop_now_ns(n->loop);
    buf_init(&frame, 16);
    buf_put_u64(&frame, s->token);
    buf_put_u64(&frame, size_to_ask(s));
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, s->node, FRAME_ROOT_ASK, &part, 1);
    (void)e; /* the search ends when no answer comes */
    buf_done(&frame);
}

static bool is_record(uint64_t position)
{
    return position < EVIDENCE_NO_RECORD;
}

/* Says when this node stops, and why as far as it knows. */
static void stop_alone(struct node *n)
{
    const struct lies *l = &n->lies;
    char where[80] = "a position that it has not found out yet";
    bool known = is_record(l->alone_position);
    if (known) {
        snprintf(where, sizeof where, "position %llu", (unsigned long long)l->alone_position);
    }
    uint64_t seconds = known ? ANSWER_SECONDS : ALONE_SECONDS;
    node_fail_after(n, l->alone_ns + seconds * NS_PER_S,
                    "the ledger of this node differs from that of a majority of institutions from "
                    "%s on: keep its data directory as evidence and replace it (`concordat node "
                    "replace`)",
                    where);
}

static void begin_alone(struct node *n, uint64_t position)
{
    if (n->lies.alone_ns == 0) {
        n->lies.alone_ns = loop_now_ns(n->loop);
        n->lies.alone_position = position;
        stop_alone(n);
    }
}

/* The search is over. */
static void found(struct node *n, uint64_t position)
{
    struct lies *l = &n->lies;
    struct evidence *e = evidence_of(&l->kept, l->search.node);
    char where[96];
    describe(position, where);
    log_error("node %llu and this one: %s", (unsigned long long)l->search.node, where);
    l->search.node = 0;
    if (e != NULL && e->position == EVIDENCE_NO_POSITION) {
        e->position = position;
        save(n);
        raise_alarm(n, e);
    }
    if (l->alone_ns != 0 && is_record(position) && !is_record(l->alone_position)) {
        l->alone_position = position;
        stop_alone(n);
    }
}

static void advance(struct node *n)
{
    struct lies_search *s = &n->lies.search;
    if (s->differs && s->high - s->low <= 1) {
        found(n, s->low); /* the tree of low records is the same, the next record is not */
    } else {
        ask_root(n);
    }
}

static bool is_removed(const struct node *n, uint64_t id)
{
    const struct ledger_node *row = ledger_node_find(n->ledger, id);
    return row != NULL && row->wish == LEDGER_WISH_REMOVED;
}

/* Begins the next search: about evidence that has no position, in turn, so that a node which does
 * not answer holds up nothing. */
static void seek(struct node *n)
{
    struct lies *l = &n->lies;
    struct heads_head heads[2];
    size_t start = l->next;
    for (size_t i = 0; i < l->kept.count && l->search.node == 0; i++) {
        size_t at = (start + i) % l->kept.count;
        const struct evidence *e = &l->kept.items[at];
        if (e->position == EVIDENCE_NO_POSITION && e->node != n->id && !is_removed(n, e->node) &&
            heads_of(n, e, heads) && heads[0].size <= ledger_head(n->ledger).position) {
            l->search = (struct lies_search){
                .node = e->node, .token = random_u64(), .low = 0, .high = heads[0].size};
            l->next = at + 1;
            ask_root(n);
        }
    }
}

void lies_root_asked(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_root_ask f;
    struct merkle_hash root = {{0}};
    struct buf reply;
    if (!frame_root_ask_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed question for a root");
        return;
    }
    if (heads_too_many(n, from)) {
        return;
    }
    bool ok = f.size <= ledger_head(n->ledger).position && heads_own_root(n, f.size, &root);
    buf_init(&reply, 64);
    buf_put_u64(&reply, f.token);
    buf_put_u64(&reply, f.size);
    buf_put_u8(&reply, ok);
    buf_put(&reply, root.bytes, sizeof root.bytes);
    struct bytes part = buf_bytes(&reply);
    err e = peer_send(n->links, from, FRAME_ROOT_IS, &part, 1);
    (void)e; /* it asks again, or goes without */
    buf_done(&reply);
}

void lies_root_told(struct node *n, uint64_t from, struct bytes frame)
{
    struct lies_search *s = &n->lies.search;
    struct frame_root_is f;
    struct merkle_hash own;
    if (!frame_root_is_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed root");
        return;
    }
    if (s->node != from || f.token != s->token || f.size != size_to_ask(s)) {
        return;
    }
    if (!f.ok || !heads_own_root(n, f.size, &own)) {
        s->node = 0;
        return;
    }
    bool equal = memcmp(own.bytes, f.root, sizeof f.root) == 0;
    if (equal && !s->differs) { /* then one of the two has no more of the same */
        found(n, s->records ? f.size : EVIDENCE_NO_RECORD);
        return;
    }
    s->differs = true;
    *(equal ? &s->low : &s->high) = f.size;
    s->token = random_u64();
    advance(n);
}

/* ---- judging ---- */

/* Somebody, this node included, who says the same as this node at that size; else what this node
 * has said of the next larger one; NULL: nothing. */
static const struct heads_said *agreeing(const struct heads_plan *p, uint64_t size)
{
    const struct heads_said *larger = NULL;
    for (size_t i = 0; i < p->signer_count; i++) {
        const struct heads_signer *s = &p->signers[i];
        const struct heads_said *said = heads_plan_said(p, s->id, size);
        if (said != NULL && said->judgement == HEADS_EQUAL) {
            return said;
        }
        for (size_t k = 0; s->id == p->self && k < HEADS_KEPT; k++) {
            bool nearer = larger == NULL || s->said[k].head.size < larger->head.size;
            larger = s->said[k].head.size > size && nearer ? &s->said[k] : larger;
        }
    }
    return larger;
}

/* Keeps evidence about each node whose head contradicts. Gives the first position at which one of
 * them differs, if it is known of any. */
static uint64_t accuse_all(struct node *n)
{
    const struct heads_plan *p = &n->heads.plan;
    uint64_t position = EVIDENCE_NO_POSITION;
    for (size_t i = 0; i < p->signer_count; i++) {
        const struct heads_signer *s = &p->signers[i];
        const struct evidence *e = NULL;
        for (size_t k = 0; k < HEADS_KEPT; k++) {
            const struct heads_said *said = &s->said[k];
            if (said->head.size == 0 || said->judgement != HEADS_OTHER) {
                continue;
            }
            const struct heads_said *with = agreeing(p, said->head.size);
            e = evidence_of(&n->lies.kept, s->id);
            if (e == NULL && with != NULL) {
                accuse(n, s->id, false, said, with);
                e = evidence_of(&n->lies.kept, s->id);
            }
        }
        if (e != NULL && is_record(e->position) && e->position < position) {
            position = e->position;
        }
    }
    return position;
}

void lies_look(struct node *n)
{
    struct lies *l = &n->lies;
    uint64_t position = accuse_all(n);
    l->standing = heads_plan_standing(&n->heads.plan);
    if (l->standing == HEADS_ALONE) {
        begin_alone(n, position);
    }
    seek(n);
}

/* Whether nodes of a majority of institutions have another digest than this one. */
static bool has_no_majority(const struct node *n)
{
    const struct heads_plan *p = &n->heads.plan;
    uint32_t against = 0;
    for (size_t i = 0; i < p->signer_count; i++) {
        const struct heads_signer *s = &p->signers[i];
        bool differs = s->counts && alarm_is_raised(n, ALARM_DIVERGED, s->id);
        against |= differs ? 1U << s->institution : 0;
    }
    return (uint32_t)__builtin_popcount(against) > p->institutions / 2;
}

void lies_digest(struct node *n, uint64_t node, uint64_t size)
{
    struct lies *l = &n->lies;
    if (!has_no_majority(n)) {
        return;
    }
    begin_alone(n, size == 0 ? 0 : EVIDENCE_NO_POSITION);
    heads_plan_contradicted(&n->heads.plan);
    heads_wake(n);
    if (!is_record(l->alone_position) && l->search.node == 0) {
        l->search = (struct lies_search){
            .node = node, .token = random_u64(), .high = size, .records = true};
        ask_root(n);
    }
}

bool lies_refuse(struct node *n, bool governance, struct refusal *ret)
{
    const struct lies *l = &n->lies;
    uint64_t liar = 0;
    for (size_t i = 0; i < l->kept.count; i++) {
        const struct ledger_node *row = ledger_node_find(n->ledger, l->kept.items[i].node);
        bool in_force = row != NULL && row->wish != LEDGER_WISH_REMOVED;
        liar = l->kept.items[i].two_faced && in_force ? l->kept.items[i].node : liar;
    }
    bool open = liar != 0 || l->standing == HEADS_DISPUTED || l->standing == HEADS_ALONE;
    if (governance || !open) {
        return false;
    }
    *ret = liar != 0 ? refusal_of(REASON_LEDGER_FORKED,
                                  "node %llu signed two different heads of one size; the "
                                  "institutions have to remove or replace it first",
                                  (unsigned long long)liar)
                     : refusal_of(REASON_LEDGER_FORKED,
                                  "the nodes have different roots and no majority is known yet");
    return true;
}

/* ---- frames and time ---- */

/* The node whose key has signed both notes; 0: none. */
static uint64_t signer_of_both(struct node *n, const struct note notes[2])
{
    struct heads *h = &n->heads;
    struct buf lines;
    uint64_t node = 0;
    buf_init(&lines, 2 * HEAD_LINES_BYTES_MAX);
    for (size_t i = 0; i < h->key_count && node == 0; i++) {
        bool both = heads_lines_of(&notes[0], &h->keys[i], &lines) == NOTE_SIGNED &&
                    heads_lines_of(&notes[1], &h->keys[i], &lines) == NOTE_SIGNED;
        node = both ? h->keys[i].node : 0;
        buf_clear(&lines);
    }
    buf_done(&lines);
    return node;
}

void lies_evidence(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_evidence f;
    struct note notes[2];
    struct heads_head heads[2];
    const struct heads_ledger of = heads_ledger(n);
    if (heads_too_many(n, from)) {
        return;
    }
    if (!frame_evidence_read(frame, &f) ||
        !heads_note_read(&of, f.notes[0], &notes[0], &heads[0]) ||
        !heads_note_read(&of, f.notes[1], &notes[1], &heads[1]) || heads[0].size != heads[1].size ||
        heads[0].named != heads[1].named ||
        memcmp(&heads[0].root, &heads[1].root, sizeof heads[0].root) == 0) {
        host_frame_refused(n, from, "evidence that is none");
        return;
    }
    if (heads_settled(n, &heads[0])) {
        return;
    }
    uint64_t node = signer_of_both(n, notes);
    if (node != 0) {
        const struct accusation a = {node, true, {f.notes[0], f.notes[1]}};
        keep(n, &a);
        return;
    }
    /* Otherwise it is two sayings like any others: this node judges for itself. */
    for (size_t i = 0; i < 2; i++) {
        heads_hear(n, from, &notes[i], &heads[i]);
    }
}

void lies_link(struct node *n, uint64_t peer)
{
    for (size_t i = 0; i < n->lies.kept.count; i++) {
        if (!is_removed(n, n->lies.kept.items[i].node)) {
            tell(n, peer, &n->lies.kept.items[i]);
        }
    }
}

/* Evidence about nodes that the institutions have removed is history: it stays in data/evidence,
 * raises no alarm, and is not told any more. */
static void forget_removed(struct node *n)
{
    struct evidence_list *l = &n->lies.kept;
    for (size_t i = l->count; i > 0; i--) {
        if (is_removed(n, l->items[i - 1].node)) {
            alarm_clear(n, ALARM_TWO_HEADS, l->items[i - 1].node);
            alarm_clear(n, ALARM_HEAD_DIFFERS, l->items[i - 1].node);
        }
    }
}

void lies_second(struct node *n)
{
    struct lies *l = &n->lies;
    uint64_t now = loop_now_ns(n->loop);
    if (l->search.node != 0 && now - l->search.asked_ns > SEARCH_STEP_SECONDS * NS_PER_S) {
        l->search.node = 0;
    }
    seek(n);
    forget_removed(n);
    refuse_two_faced(n);
}

/* An institution's node may keep what was signed in a trial with the same keys. */
void lies_review(struct node *n)
{
    struct evidence_list *l = &n->lies.kept;
    struct heads_head heads[2];
    const size_t before = l->count;
    for (size_t i = before; i > 0; i--) {
        const uint64_t node = l->items[i - 1].node;
        if (heads_of(n, &l->items[i - 1], heads)) {
            continue;
        }
        log_warn("evidence about node %llu is dropped: what it signed is of another ledger",
                 (unsigned long long)node);
        alarm_clear(n, ALARM_TWO_HEADS, node);
        alarm_clear(n, ALARM_HEAD_DIFFERS, node);
        evidence_drop(l, i - 1);
    }
    if (l->count < before) {
        n->lies.search.node = 0;
        save(n);
    }
}

err lies_open(struct node *n, struct errtext *reterr)
{
    TRY(evidence_read(&n->heads.writing.files, n->config.data, &n->lies.kept, reterr));
    lies_review(n);
    for (size_t i = 0; i < n->lies.kept.count; i++) {
        raise_alarm(n, &n->lies.kept.items[i]);
    }
    return err_ok();
}
