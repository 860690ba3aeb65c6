/* When deploy/concordat-directory-backup last backed up the directory that holds a folder, and
 * what it found when it last read that backup. The script describes its markers. */
#ifndef APPS_COMMON_DIRECTORY_BACKUP_AGE_H
#define APPS_COMMON_DIRECTORY_BACKUP_AGE_H

#include "storage/folder.h"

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

struct backup_age backup_age_read(const struct folder *f);

#endif
