/* The backup of the directory that holds a contract's folder. */
#ifndef APPS_COMMON_DIRECTORY_BACKUP_AGE_H
#define APPS_COMMON_DIRECTORY_BACKUP_AGE_H

#include "storage/directory_backup.h"
#include "storage/folder.h"

struct backup_age backup_age_read(const struct folder *f);

#endif
