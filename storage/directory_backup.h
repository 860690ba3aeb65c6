/* Reads when deploy/concordat-directory-backup last backed up a directory, and what it found when
 * it last read that backup. The script describes its markers. */
#ifndef STORAGE_DIRECTORY_BACKUP_H
#define STORAGE_DIRECTORY_BACKUP_H

#include <stdint.h>

enum { BACKUP_AGE_S_MAX = 3600 }; /* twelve runs of the timer */

struct backup_reading {
    bool damaged;
    bool overdue;
    int64_t seconds; /* -1: no check has finished yet */
};

struct backup_age {
    bool configured;
    bool overdue;
    int64_t seconds; /* -1: there is no backup yet */
    struct backup_reading check;
};

#define BACKUP_DAMAGED_REMEDY                                                                      \
    "start a new repository (docs/how-to/operate/back-up-the-directory.md, \"Replace a damaged "   \
    "repository\")"

#define BACKUP_AGE_NONE ((struct backup_age){.seconds = -1, .check.seconds = -1})

struct backup_age directory_backup_age(const char *root);

#endif
