#include "server/monitor/backup_age.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "ledger/state/recovery.h"
#include "proto/service.h"
#include "server/parts.h"

#define READ_EVERY_NS (UINT64_C(5) * NS_PER_S) /* the alarm clears soon after a backup */

static void read_proved(struct pool_job *job)
{
    struct backups *b = (struct backups *)job;
    b->latest = verified_backup_read(b->folder, b->ledger_id);
}

static void judge(struct node *n)
{
    const struct backups *b = &n->backups;
    uint64_t now = clock_wall_ns(&n->clock);
    uint64_t age = now > b->proved.at_ns ? now - b->proved.at_ns : 0;
    if (age < BACKUP_OLD_NS) {
        alarm_clear(n, ALARM_BACKUP, n->id);
    } else if (b->proved.at_ns == 0 && b->epoch > 1) {
        alarm_raise(n, ALARM_BACKUP, n->id, "no backup in %s has been verified since the recovery",
                    n->config.backups);
    } else if (b->proved.at_ns == 0) {
        alarm_raise(n, ALARM_BACKUP, n->id, "no backup in %s has been verified", n->config.backups);
    } else {
        alarm_raise(n, ALARM_BACKUP, n->id, "the last verified backup in %s is %llu days old",
                    n->config.backups, (unsigned long long)(age / (UINT64_C(86400) * NS_PER_S)));
    }
}

static void has_read(struct pool_job *job)
{
    struct backups *b = (struct backups *)job;
    b->reading = false;
    b->read = true;
    b->proved = b->latest.epoch == b->epoch ? b->latest : (struct verified_backup){0};
}

void backups_init(struct node *n)
{
    struct backups *b = &n->backups;
    b->job = (struct pool_job){.run = read_proved, .done = has_read};
    if (n->config.backups != NULL) {
        b->folder = mem_text(n->config.backups);
    }
}

void backups_done(struct node *n)
{
    free(n->backups.folder);
    n->backups.folder = NULL;
}

static void tell_peers(struct node *n)
{
    uint64_t ids[NODES_MAX];
    struct buf frame;
    buf_init(&frame, BACKUP_FRAME_BYTES);
    buf_put_u8(&frame, BACKUP_FRAME_VERSION);
    buf_put_u64(&frame, n->backups.proved.at_ns);
    buf_put_u64(&frame, n->backups.proved.records);
    const struct bytes part = buf_bytes(&frame);
    const size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        const err e = peer_send(n->links, ids[i], FRAME_BACKUP, &part, 1);
        (void)e; /* A node that is down gets the next one. */
    }
    buf_done(&frame);
}

/* That node's slot, or else the one that has been unused for longest. */
static struct peer_backup *slot_of(struct backups *b, uint64_t id)
{
    struct peer_backup *oldest = b->peers;
    for (struct peer_backup *peer = b->peers; peer < b->peers + NODES_MAX; peer++) {
        if (peer->id == id) {
            return peer;
        }
        oldest = peer->received_ns < oldest->received_ns ? peer : oldest;
    }
    return oldest;
}

void backups_heard(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_backup told;
    if (frame_backup_read(frame, &told)) {
        *slot_of(&n->backups, from) = (struct peer_backup){from, loop_now_ns(n->loop), told};
    }
}

/* A stopped node's backup still exists. A running node that reports none has lost its `backups`. */
static struct frame_backup backup_of(struct node *n, uint64_t id)
{
    if (id == n->id) {
        return (struct frame_backup){n->backups.proved.at_ns, n->backups.proved.records};
    }
    const struct peer_backup *peer = slot_of(&n->backups, id);
    const struct told *gossip = gossip_of(n, id);
    const bool is_withdrawn = gossip != NULL && gossip->id == id &&
                              gossip->received_ns > peer->received_ns + TOLD_FRESH_NS;
    return peer->id == id && !is_withdrawn ? peer->told : (struct frame_backup){0};
}

void backups_report(struct node *n, struct status_reply *r)
{
    r->backup_proved_ns = n->backups.proved.at_ns;
    r->backup_records = n->backups.proved.records;
    for (struct node_status *row = r->nodes; row < r->nodes + r->node_count; row++) {
        const struct frame_backup backup = backup_of(n, row->id);
        row->backup_proved_ns = backup.proved_ns;
        row->backup_records = backup.records;
    }
}

void backups_second(struct node *n)
{
    struct backups *b = &n->backups;
    uint64_t now = loop_now_ns(n->loop);
    if (b->folder == NULL) {
        return;
    }
    b->epoch = n->ledger == NULL ? b->epoch : ledger_epoch(n->ledger).number;
    const bool is_due = b->asked_ns == 0 || now - b->asked_ns > READ_EVERY_NS;
    if (!b->reading && is_due && n->ledger != NULL) {
        memcpy(b->ledger_id, ledger_id(n->ledger), sizeof b->ledger_id);
        b->reading = !failed(pool_submit(n->names, &b->job));
        b->asked_ns = now;
    }
    if (b->read) {
        judge(n);
        tell_peers(n);
    }
}
