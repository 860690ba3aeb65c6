/* Checks the ledger's backups. */
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "cli/backup/catalog.h"
#include "cli/doctor/instances.h"
#include "cli/doctor/tool.h"
#include "cli/genesis/genesis_file.h"

enum { BACKUP_HOURS_MAX = 72 };

#define SEE_BACKUP_LOG "see `journalctl -u concordat-backup`, then start that service"

static void report_backup(struct doctor *d, const struct backup *b)
{
    const struct diagnosis backups = doctor_part(d, "backups");
    const long long hours = ((int64_t)time(NULL) - (int64_t)(b->current_ns / NS_PER_S)) / HOUR_S;
    struct backup_check check;
    backup_check_read(b->dir, &check);
    if (hours >= BACKUP_HOURS_MAX) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, SEE_BACKUP_LOG,
                      "the newest backup, %s, is %lld days old", b->dir, hours / 24);
    } else if (!check.proved) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, SEE_BACKUP_LOG, "%s is not verified%s%s", b->dir,
                      check.is ? ": " : "", check.is ? check.why : "");
    } else {
        diagnosis_add(backups, DIAGNOSIS_OK, NULL, "%s is verified, and %lld hours old", b->dir,
                      hours);
    }
    if (b->key_id[0] == '\0') {
        diagnosis_add(backups, DIAGNOSIS_OFF,
                      "remove `encrypt: false` from settings.yaml, or set the unit's BACKUP_KEY",
                      "backups are not encrypted");
    }
}

/* No problem, since cron may take the backups; their age has its own check. */
void doctor_check_timer(struct doctor *d, const char *service)
{
    if (d->installed == NULL) {
        return;
    }
    const char *timer =
        arena_printf(&d->arena, "%s.timer", instance_name(&d->arena, service, d->installed));
    const char *const argv[] = {"systemctl", "show", "--property=LoadState,ActiveState", timer,
                                NULL};
    const char *state = doctor_run(d, argv, 0).output;
    const bool exists =
        strstr(state, "LoadState=loaded") != NULL || strstr(state, "LoadState=masked") != NULL;
    if (exists && strstr(state, "ActiveState=active") == NULL) {
        diagnosis_add(doctor_part(d, "backups"), DIAGNOSIS_OFF,
                      arena_printf(&d->arena, "run `systemctl enable --now %s`", timer),
                      "%s is stopped, so it takes no further backups", timer);
    }
}

/* The node reports a genesis that cannot be read. */
static bool is_of_another_ledger(const struct backup *b, const struct config *c)
{
    struct genesis_file own;
    struct errtext why;
    const bool differs = !failed(genesis_file_read(c->genesis, &own, &why)) &&
                         memcmp(own.id, b->ledger_id, sizeof own.id) != 0;
    genesis_file_done(&own);
    return differs;
}

static bool share_file_system(const char *a, const char *b)
{
    struct stat first;
    struct stat second;
    return stat(a, &first) == 0 && stat(b, &second) == 0 && first.st_dev == second.st_dev;
}

void doctor_check_backups(struct doctor *d, const struct config *c)
{
    const struct diagnosis backups = doctor_part(d, "backups");
    char newest[BACKUP_PATH_MAX];
    struct errtext why;
    struct backup b;
    if (c->backups == NULL) {
        diagnosis_add(backups, DIAGNOSIS_OFF, "set `backups` to their directory in node.yaml",
                      "nothing monitors the ledger's backups");
        return;
    }
    doctor_check_timer(d, "concordat-backup");
    if (failed(backups_newest(c->backups, newest, &why))) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, SEE_BACKUP_LOG, "%s", why.text);
        return;
    }
    if (failed(backup_read(newest, &b, &why))) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, SEE_BACKUP_LOG, "%s", why.text);
    } else if (is_of_another_ledger(&b, c)) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, "give each ledger its own folder of backups",
                      "%s holds backups of another ledger, %s", c->backups, b.origin);
    } else {
        report_backup(d, &b);
    }
    backup_done(&b);
    if (share_file_system(c->backups, c->data)) {
        diagnosis_add(backups, DIAGNOSIS_OFF, "move them, or copy them to another machine",
                      "backups are on the disk of the node's data");
    }
}
