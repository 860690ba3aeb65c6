/* The ledger's backups, and the directory with its lists, archive and backup. */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "apps/common/directory/backup_age.h"
#include "apps/common/directory/kept_entries.h"
#include "base/name.h"
#include "cli/backup/catalog.h"
#include "cli/doctor/instances.h"
#include "cli/doctor/tool.h"
#include "cli/genesis/genesis_file.h"

enum { HOUR_S = 3600, BACKUP_HOURS_MAX = 72 };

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
static void check_timer(struct doctor *d, const char *service)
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
    check_timer(d, "concordat-backup");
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

/* ---- the directory ---- */

static void report_lists(struct doctor *d, const char *contract, const json_t *lists)
{
    const struct diagnosis part = doctor_part(d, "lists");
    for (size_t i = 0; i < json_array_size(lists); i++) {
        const json_t *list = json_array_get(lists, i);
        const json_t *problems = json_object_get(list, "problems");
        const char *owner = diagnosis_text(list, "owner");
        if (json_array_size(problems) == 0) {
            diagnosis_add(part, DIAGNOSIS_OK, NULL, "%s: the list and archive of %s are intact",
                          contract, owner);
        } else {
            const json_t *first = json_array_get(problems, 0);
            diagnosis_add(part, DIAGNOSIS_PROBLEM,
                          strcmp(diagnosis_text(first, "problem"), "inaccessible") == 0
                              ? "give this user and profile the right to read it, or run "
                                "`concordat directory verify` with ones that have it"
                              : "`concordat directory verify` lists all; restore a backup from "
                                "before the change (docs/how-to/operate/back-up-the-directory.md)",
                          "%s, %s: %s", contract, owner, diagnosis_text(first, "text"));
        }
    }
}

/* Verifying repairs indexes, so it runs as the directory's owner. Root becomes her, in the group
 * that reads the profile. */
static struct tool_result run_verify(struct doctor *d, const char *directory, const char *contract)
{
    enum { SETPRIV_WORDS = 4 };
    const char *profile =
        d->has_gateway_directory && d->lists_profile != NULL ? d->lists_profile : d->profile;
    /* Only a directory that is not named leads to this ledger's subdirectory. */
    const char *option =
        d->has_gateway_directory ? arena_printf(&d->arena, "--directory=%s", directory) : NULL;
    char *self = realpath("/proc/self/exe", NULL);
    struct stat owner;
    struct stat readers;
    struct tool_result result = {-1, "", "only root and the directory's owner verify it"};
    if (self != NULL && stat(directory, &owner) == 0 && stat(profile, &readers) == 0 &&
        (owner.st_uid == geteuid() || geteuid() == 0)) {
        const char *const argv[] = {"setpriv",
                                    arena_printf(&d->arena, "--reuid=%u", owner.st_uid),
                                    arena_printf(&d->arena, "--regid=%u", readers.st_gid),
                                    "--clear-groups",
                                    self,
                                    "directory",
                                    "verify",
                                    contract,
                                    arena_printf(&d->arena, "--profile=%s", profile),
                                    "--json",
                                    option,
                                    NULL};
        result = doctor_run(d, owner.st_uid == geteuid() ? argv + SETPRIV_WORDS : argv, 0);
    }
    free(self);
    return result;
}

static void verify_contract(struct doctor *d, const char *directory, const char *contract)
{
    const char *remedy = d->has_gateway_directory
                             ? "run the doctor as root, and name the list's owner under `managers`"
                             : "run the doctor as the list's owner, with her profile";
    if (d->level == 0) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_SKIPPED, "let the ledger answer first",
                      "%s: lists and archive were not verified", contract);
        return;
    }
    const struct tool_result r = run_verify(d, directory, contract);
    json_t *report = json_loads(r.output, 0, NULL);
    if (json_object_get(report, "lists") == NULL) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_SKIPPED, remedy, "%s: %s", contract,
                      r.error);
    }
    report_lists(d, contract, json_object_get(report, "lists"));
    json_decref(report);
}

static const char *late_backup_remedy(struct doctor *d)
{
    return d->has_gateway_directory
               ? "see `journalctl -u concordat-directory-backup`"
               : arena_printf(&d->arena, "run `concordat-directory-backup run %s`",
                              d->own_directory);
}

static void report_directory_check(struct doctor *d, struct backup_reading check)
{
    const struct diagnosis backups = doctor_part(d, "backups");
    const long long hours = check.seconds / HOUR_S;
    if (check.overdue && check.seconds < 0) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, late_backup_remedy(d),
                      "no check of the directory's backup has finished");
    } else if (check.overdue) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, late_backup_remedy(d),
                      "the directory's backup has not been read for %lld days", hours / 24);
    } else if (check.seconds < 0) {
        diagnosis_add(backups, DIAGNOSIS_SKIPPED,
                      "run `systemctl start concordat-directory-backup`, which reads it",
                      "the directory's backup has not been read yet");
    } else {
        diagnosis_add(backups, DIAGNOSIS_OK, NULL,
                      "the directory's backup was intact when it was read %lld hours ago", hours);
    }
}

static void report_directory_backup(struct doctor *d, const char *folder_path)
{
    const struct diagnosis backups = doctor_part(d, "backups");
    struct folder folder = {.path = ""};
    snprintf(folder.path, sizeof folder.path, "%s", folder_path);
    const struct backup_age age = backup_age_read(&folder);
    if (age.configured && d->has_gateway_directory) {
        check_timer(d, "concordat-directory-backup");
    }
    if (!age.configured && !d->has_gateway_directory) {
        /* An office may back its machine up by other means. */
        diagnosis_add(backups, DIAGNOSIS_OFF, "see docs/how-to/operate/back-up-the-directory.md",
                      "concordat-directory-backup is not set up for %s", d->own_directory);
    } else if (!age.configured) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM,
                      "set `directory` under `backups` in settings.yaml",
                      "people lists and issued documents are in no backup");
    } else if (age.check.damaged) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, BACKUP_DAMAGED_REMEDY,
                      "the directory's backup was damaged when it was read %lld hours ago",
                      (long long)age.check.seconds / HOUR_S);
    } else if (age.overdue) {
        diagnosis_add(backups, DIAGNOSIS_PROBLEM, late_backup_remedy(d),
                      "the backup of people lists and issued documents is overdue");
    } else {
        diagnosis_add(backups, DIAGNOSIS_OK, NULL, "the directory's backup is %lld minutes old",
                      (long long)age.seconds / 60);
        report_directory_check(d, age.check);
    }
}

/* Unbooked entries are the bookkeeper's work, and no problem of the installation. */
static void report_kept_entries(struct doctor *d, const char *directory, const char *contract)
{
    struct folder folder = {.path = ""};
    struct errtext why;
    json_t *file = NULL;
    snprintf(folder.path, sizeof folder.path, "%s/%s", directory, contract);
    if (failed(kept_entries_load(&folder, &file, &why))) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_SKIPPED, "run the doctor as root", "%s",
                      why.text);
    } else if (kept_entries_oldest(file) != NULL) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_OK, NULL,
                      "%s keeps bank entries that are not booked, the oldest of %s; `concordat "
                      "bank import %s` lists them",
                      contract, kept_entries_oldest(file), contract);
    }
    json_decref(file);
}

static int is_contract_folder(const struct dirent *entry)
{
    return name_party_valid(bytes_text(entry->d_name));
}

static void check_directory(struct doctor *d, const char *directory)
{
    struct dirent **entries = NULL;
    const int count = scandir(directory, &entries, is_contract_folder, alphasort);
    if (count < 0) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_PROBLEM,
                      "run the doctor as root; if the folder is lost, restore its backup",
                      "%s cannot be read", directory);
    } else if (count > 0) {
        report_directory_backup(d, arena_printf(&d->arena, "%s/%s", directory, entries[0]->d_name));
    }
    for (int i = 0; i < count; i++) {
        verify_contract(d, directory, entries[i]->d_name);
        report_kept_entries(d, directory, entries[i]->d_name);
        free(entries[i]);
    }
    free((void *)entries);
}

void doctor_check_directory(struct doctor *d, const char *directory)
{
    d->has_gateway_directory = true;
    check_directory(d, directory);
}

void doctor_check_own_directory(struct doctor *d)
{
    if (!d->has_gateway_directory && d->own_directory != NULL) {
        check_directory(d, d->own_directory);
    }
}
