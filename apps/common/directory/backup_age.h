/* When deploy/concordat-directory-backup last backed up the directory that holds a folder. */
#ifndef APPS_COMMON_DIRECTORY_BACKUP_AGE_H
#define APPS_COMMON_DIRECTORY_BACKUP_AGE_H

#include "storage/folder.h"

enum { BACKUP_AGE_S_MAX = 3600 }; /* twelve runs of the timer */

struct backup_age {
    bool configured;
    bool overdue;
    int64_t seconds; /* -1: there is no backup yet */
};

struct backup_age backup_age_read(const struct folder *f);

#endif
