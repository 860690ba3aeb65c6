/* What `doctor` checks in a directory: its lists, its archive and its backup. */
#include "cli/applications/parts.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/common/directory/backup_age.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/kept_entries.h"
#include "base/name.h"
#include "base/scoped.h"
#include "cli/doctor/tool.h"
#include "input/json_access.h"

static void report_lists(struct doctor *d, const char *contract, const json_t *lists)
{
    const struct diagnosis part = doctor_part(d, "lists");
    JSON_EACH (list, lists) {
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
    SCOPED_FREE char *self = realpath("/proc/self/exe", NULL);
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
    json_auto_t *report = json_loads(r.output, 0, NULL);
    if (json_object_get(report, "lists") == NULL) {
        diagnosis_add(doctor_part(d, "lists"), DIAGNOSIS_SKIPPED, remedy, "%s: %s", contract,
                      r.error);
    }
    report_lists(d, contract, json_object_get(report, "lists"));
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
        doctor_check_timer(d, "concordat-directory-backup");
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
    json_auto_t *file = NULL;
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
}

static int is_contract_folder(const struct dirent *entry)
{
    return name_party_valid(bytes_text(entry->d_name));
}

void directory_check(struct doctor *d, const char *directory)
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

const char *directory_of_profile(struct doctor *d, const struct profile *p)
{
    char path[PATH_MAX];
    return folder_default_directory(p, path) ? arena_text(&d->arena, bytes_text(path)) : NULL;
}
