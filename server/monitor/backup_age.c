#include "server/monitor/backup_age.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "ledger/state/recovery.h"
#include "server/parts.h"
#include "storage/smallfile.h"

enum { PATH_SIZE = 4096 };
#define READ_EVERY_NS (UINT64_C(5) * NS_PER_S) /* the alarm clears soon after a backup */

static void read_proved(struct pool_job *job)
{
    struct backups *b = (struct backups *)job;
    const struct fileops files = fileops_system();
    struct errtext why;
    struct buf text;
    b->latest = (struct proved){0};
    buf_init(&text, PROVED_BYTES_MAX);
    err e = smallfile_read(&files, b->path, &text, &why);
    e = failed(e) ? e : proved_decode(buf_bytes(&text), &b->latest);
    (void)e; /* Then none is known, which the alarm says. */
    buf_done(&text);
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
    b->proved = b->latest.epoch == b->epoch ? b->latest : (struct proved){0};
}

void backups_init(struct node *n)
{
    struct backups *b = &n->backups;
    b->job = (struct pool_job){.run = read_proved, .done = has_read};
    if (n->config.backups != NULL) {
        char path[PATH_SIZE];
        snprintf(path, sizeof path, "%s/" PROVED_FILE, n->config.backups);
        b->path = mem_text(path);
    }
}

void backups_done(struct node *n)
{
    free(n->backups.path);
    n->backups.path = NULL;
}

void backups_second(struct node *n)
{
    struct backups *b = &n->backups;
    uint64_t now = loop_now_ns(n->loop);
    if (b->path == NULL) {
        return;
    }
    b->epoch = n->ledger == NULL ? b->epoch : ledger_epoch(n->ledger).number;
    if (!b->reading && (b->asked_ns == 0 || now - b->asked_ns > READ_EVERY_NS)) {
        b->reading = !failed(pool_submit(n->names, &b->job));
        b->asked_ns = now;
    }
    if (b->read) {
        judge(n);
    }
}
