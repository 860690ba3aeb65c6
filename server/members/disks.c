/* Whose disk is whose (identity.h), and whether this node still takes part. */
#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "base/require.h"
#include "ledger/state/recovery.h"
#include "server/failure.h"
#include "server/frames.h"
#include "server/host.h"
#include "server/members/left.h"
#include "server/members/levels.h"
#include "server/parts.h"
#include "storage/smallfile.h"

enum {
    UNWANTED_SECONDS = 5, /* so long others must refuse this node before it believes them */
    PATH_BYTES_MAX = 4096,
};

struct member_peer *members_peer(struct node *n, uint64_t id)
{
    struct member_peer *room = NULL;
    for (size_t i = 0; i < NODES_MAX; i++) {
        struct member_peer *p = &n->members.peers[i];
        if (p->id == id) {
            return p;
        }
        room = p->id == 0 && room == NULL ? p : room;
    }
    if (room != NULL) {
        *room = (struct member_peer){.id = id};
    }
    return room; /* NULL: more peers than nodes, which the links do not admit */
}

const struct member_peer *members_peer_known(const struct node *n, uint64_t id)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->members.peers[i].id == id) {
            return &n->members.peers[i];
        }
    }
    return NULL;
}

bool members_hears(const struct node *n, uint64_t id)
{
    const struct member_peer *p = members_peer_known(n, id);
    return p != NULL && p->proven && !p->copy && levels_supported_by(n, id);
}

bool members_speaks_to(const struct node *n, uint64_t id)
{
    const struct member_peer *p = members_peer_known(n, id);
    return (p == NULL || !p->other_disk) && levels_supported_by(n, id);
}

bool members_may_tell(struct node *n, uint64_t id, uint64_t pause_ns)
{
    struct member_peer *p = members_peer(n, id);
    uint64_t now = loop_now_ns(n->loop);
    if (p == NULL || (p->table_ns != 0 && now - p->table_ns < pause_ns)) {
        return false;
    }
    p->table_ns = now;
    return true;
}

static void send_disk(struct node *n, uint64_t to, uint8_t type, const uint8_t disk[DISK_ID_SIZE])
{
    struct buf frame;
    buf_init(&frame, 1 + DISK_ID_SIZE);
    buf_put_u8(&frame, DISK_FRAME_VERSION);
    buf_put(&frame, disk, DISK_ID_SIZE);
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, to, type, &part, 1);
    (void)e; /* The link broke: the next one begins with it again. */
    buf_done(&frame);
}

static void send_start(struct node *n, uint64_t to)
{
    const struct start *own = &n->members.starts.own;
    struct buf frame;
    buf_init(&frame, 1 + 8 + sizeof own->runs);
    buf_put_u8(&frame, START_FRAME_VERSION);
    buf_put_u64(&frame, own->number);
    buf_put(&frame, own->runs, own->run_count * RUN_SIZE);
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, to, FRAME_START, &part, 1);
    (void)e; /* as for the disk */
    buf_done(&frame);
}

void members_link(struct node *n, uint64_t peer, enum peer_direction direction, bool up)
{
    struct member_peer *p = members_peer(n, peer);
    if (p == NULL) {
        return;
    }
    if (direction == PEER_DIRECTION_IN) {
        p->proven = false; /* each link begins with the proof */
        p->copy = false;
        p->level_known = up ? 0 : p->level_known;
    } else if (up) {
        send_disk(n, peer, FRAME_DISK, n->members.disk.disk);
        send_start(n, peer);
        levels_send(n, peer);
    }
}

static void alarm_other_disk(struct node *n, uint64_t id)
{
    const struct ledger_node *row = members_find(n, id);
    alarm_raise(n, ALARM_DISK, id,
                "node %llu (%.*s) came back with another disk than it had; what it says is ignored",
                (unsigned long long)id, row == NULL ? 0 : (int)row->name.size,
                row == NULL ? "" : (const char *)row->name.data);
}

void members_disk(struct node *n, uint64_t from, struct bytes frame)
{
    uint8_t disk[DISK_ID_SIZE];
    struct errtext why;
    struct disk_identity *id = &n->members.disk;
    struct member_peer *p = members_peer(n, from);
    if (!frame_disk_read(frame, disk) || p == NULL) {
        host_frame_refused(n, from, "a malformed disk id");
        return;
    }
    enum identity_judgement judgement = identity_judge(id, from, disk);
    if (judgement == IDENTITY_NEW) {
        err e = identity_add(id, from, disk);
        if (!failed(e)) {
            e = identity_save(n->config.data, id, &why);
        }
        if (failed(e)) {
            node_fail(n, "the disk id of node %llu cannot be kept: %s", (unsigned long long)from,
                      why.text);
            return;
        }
        judgement = IDENTITY_KNOWN;
    }
    p->proven = judgement == IDENTITY_KNOWN;
    p->other_disk = judgement == IDENTITY_OTHER;
    memcpy(p->shown, disk, DISK_ID_SIZE);
    if (p->other_disk) {
        alarm_other_disk(n, from);
        send_disk(n, from, FRAME_STRANGER, disk);
    } else {
        alarm_clear(n, ALARM_DISK, from);
    }
}

static void alarm_copy(struct node *n, const struct member_peer *p)
{
    const struct ledger_node *row = members_find(n, p->id);
    alarm_raise(n, ALARM_COPY, p->id,
                "node %llu (%.*s) runs on a copy of its data: an old one was put back, or two "
                "processes have the same; what the copy says is ignored",
                (unsigned long long)p->id, row == NULL ? 0 : (int)row->name.size,
                row == NULL ? "" : (const char *)row->name.data);
    send_disk(n, p->id, FRAME_COPY, p->run);
}

void members_started(struct node *n, uint64_t from, struct bytes frame)
{
    struct starts *s = &n->members.starts;
    struct member_peer *p = members_peer(n, from);
    struct frame_start f;
    struct errtext why;
    if (!frame_start_read(frame, &f) || p == NULL) {
        host_frame_refused(n, from, "a malformed start");
        return;
    }
    if (p->other_disk) {
        return; /* its starts are counted anew, and it was told already */
    }
    struct start heard = {.number = f.number, .run_count = f.runs.size / RUN_SIZE};
    memcpy(heard.runs, f.runs.data, f.runs.size);
    memcpy(p->run, f.runs.data, RUN_SIZE);
    enum start_judgement judgement = starts_classify(s, from, &heard);
    p->copy = judgement == START_OF_COPY;
    if (p->copy) {
        alarm_copy(n, p);
    }
    bool changed = false;
    if (failed(starts_note(s, from, &heard, judgement, &changed)) ||
        (changed && failed(starts_save(n->config.data, s, &why)))) {
        node_fail(n, "the start of node %llu cannot be kept in %s/starts", (unsigned long long)from,
                  n->config.data);
    }
}

/* ---- does this node still take part? ---- */

void members_leave(struct node *n, const char *why)
{
    const struct fileops files = fileops_system();
    n->members.removed = true;
    node_fail(n, "%s", why);
    /* Without the mark the next start has to be told again, by those who are there then. */
    err e = smallfile_write(&files, n->config.data, LEFT_FILE, bytes_text(why), NULL);
    (void)e;
}

err members_check_left(struct node *n, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char path[PATH_BYTES_MAX];
    struct buf why;
    snprintf(path, sizeof path, "%s/%s", n->config.data, LEFT_FILE);
    buf_init(&why, ERR_TEXT_MAX);
    err e = smallfile_read(&files, path, &why, reterr);
    if (!failed(e)) {
        n->members.removed = true;
        node_fail(n, "%.*s", (int)why.size, (const char *)why.data);
    }
    buf_done(&why);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

/* This node has nothing but what its log began with: as the founders had it on their first day, or
 * the nodes of a recovery, and as one of them has it that comes back with an empty disk. */
static bool is_as_founded(const struct node *n)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    if (ledger_epoch(n->ledger).number == 1) {
        return s.last_index == 1;
    }
    /* A recovered log begins at its state's height. A leader's first entry is not a block. */
    return s.last_index == s.snapshot_index && s.last_index == ledger_head(n->ledger).height;
}

void members_stranger(struct node *n, uint64_t from, struct bytes frame)
{
    uint8_t disk[DISK_ID_SIZE];
    struct member_peer *p = members_peer(n, from);
    if (!frame_disk_read(frame, disk) || p == NULL) {
        host_frame_refused(n, from, "a malformed disk id");
        return;
    }
    p->calls_us_stranger = memcmp(disk, n->members.disk.disk, DISK_ID_SIZE) == 0;
    size_t others = 0;
    size_t say_so = 0;
    for (size_t i = 0; i < n->members.count; i++) {
        const struct member_peer *o = members_peer_known(n, n->members.rows[i].id);
        others += n->members.rows[i].id != n->id;
        say_so += o != NULL && o->calls_us_stranger;
    }
    /* One alone proves nothing against a node with a history. A founder without one goes at the
     * first word: most of the founders, back with empty disks, would found the ledger again. */
    if (2 * say_so > others || (say_so > 0 && is_as_founded(n))) {
        char why[ERR_TEXT_MAX];
        snprintf(
            why, sizeof why,
            "%zu of the %zu other nodes know node %llu with another disk: a node that has lost "
            "its data may not come back under its number, because it could vote twice; "
            "mount its disk, or if that is lost, replace it (`concordat node replace %llu`)",
            say_so, others, (unsigned long long)n->id, (unsigned long long)n->id);
        members_leave(n, why);
    }
}

void members_called_copy(struct node *n, uint64_t from, struct bytes frame)
{
    uint8_t run[RUN_SIZE];
    struct member_peer *p = members_peer(n, from);
    if (!frame_disk_read(frame, run) || p == NULL) {
        host_frame_refused(n, from, "a malformed start");
        return;
    }
    p->calls_us_copy = memcmp(run, n->members.starts.own.runs[0].bytes, RUN_SIZE) == 0;
}

/* Half of the nodes that are there call this one a copy, for some seconds: those that joined after
 * the original stopped cannot know. An old copy has an old table, whose other nodes may be gone for
 * ever. One alone proves nothing. */
static void check_copy(struct node *n)
{
    struct members *m = &n->members;
    size_t there = 0;
    size_t say_so = 0;
    for (size_t i = 0; i < m->count; i++) {
        const struct member_peer *p = members_peer_known(n, m->rows[i].id);
        struct peer_status s;
        bool linked = !failed(peer_status(n->links, m->rows[i].id, &s)) && (s.in_up || s.out_up);
        there += linked;
        say_so += linked && p != NULL && p->calls_us_copy;
    }
    m->copy_seconds = say_so > 1 && 2 * say_so >= there ? m->copy_seconds + 1 : 0;
    if (m->copy_seconds >= UNWANTED_SECONDS) {
        char why[ERR_TEXT_MAX];
        snprintf(
            why, sizeof why,
            "%zu of the %zu nodes that answer know a later start of node %llu: %s is an old copy, "
            "or its original runs elsewhere, and the node could vote twice; if nothing else runs "
            "as this node, replace it (`concordat node replace %llu`)",
            say_so, there, (unsigned long long)n->id, n->config.data, (unsigned long long)n->id);
        members_leave(n, why);
    }
}

/* What the other nodes make of this one. */
struct welcome {
    size_t others;
    size_t removed; /* their ledger does not have it any more */
    size_t unknown; /* their ledger has not had it yet: they, or it, are behind */
};

static struct welcome welcome_of(const struct node *n)
{
    uint64_t ids[NODES_MAX];
    struct welcome w = {.others = peer_ids(n->links, ids)};
    for (size_t i = 0; i < w.others; i++) {
        struct peer_status s;
        bool known = !failed(peer_status(n->links, ids[i], &s));
        bool refused = known && !s.out_up;
        w.removed += refused && s.last_reason == PEER_REASON_REMOVED;
        w.unknown += refused && s.last_reason == PEER_REASON_UNKNOWN_NODE;
    }
    return w;
}

static void check_part(struct node *n)
{
    struct members *m = &n->members;
    const struct ledger_node *row = ledger_node_find(n->ledger, n->id);
    struct welcome w = welcome_of(n);
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    bool gone = row != NULL && row->wish == LEDGER_WISH_REMOVED;
    bool out = gone && s.member == CONSENSUS_STRANGER && !s.changing;
    /* One alone proves nothing: it may be joining with an older table. */
    bool unwanted = 2 * w.removed > w.others;
    m->unwanted_seconds = unwanted || out ? m->unwanted_seconds + 1 : 0;
    bool strange = 2 * w.unknown > w.others;
    m->unknown_seconds = strange ? m->unknown_seconds + 1 : 0;
    if (row == NULL && m->unknown_seconds == UNWANTED_SECONDS) {
        log_warn("%zu of %zu nodes do not know this node yet: was `concordat node add` done, and "
                 "is the bootstrap table of the same ledger?",
                 w.unknown, w.others);
    }
    if (m->unwanted_seconds >= UNWANTED_SECONDS) {
        char why[ERR_TEXT_MAX];
        snprintf(why, sizeof why,
                 "node %llu (%s of %s) " LEFT_REMOVED "%s; its data is not needed any more "
                 "(`concordat node delete-data`), and the machine can come back as a new node "
                 "(`concordat node add`)",
                 (unsigned long long)n->id, n->config.node, n->config.institution,
                 gone ? "" : ", as most of the others say");
        members_leave(n, why);
    }
}

/* Again and again: the link to it may not have been up when it was seen. */
static void tell_strangers(struct node *n)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct member_peer *p = &n->members.peers[i];
        if (p->id != 0 && p->other_disk) {
            send_disk(n, p->id, FRAME_STRANGER, p->shown);
        }
        if (p->id != 0 && p->copy) {
            alarm_copy(n, p);
        }
    }
}

void members_second(struct node *n)
{
    if (n->failure[0] == '\0') {
        tell_strangers(n);
        check_part(n);
        check_copy(n);
        levels_second(n);
        tables_second(n);
        loop_post(n->loop, &n->members.task);
    }
}
