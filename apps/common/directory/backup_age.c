#include "apps/common/directory/backup_age.h"

#include <libgen.h>
#include <stdio.h>

#include "apps/common/directory/folder.h"

/* The backup of a directory includes its ledgers' subdirectories. */
struct backup_age backup_age_read(const struct folder *f)
{
    char root[PATH_MAX + sizeof "/../.."];
    if (f->path[0] == '\0') {
        return BACKUP_AGE_NONE;
    }
    snprintf(root, sizeof root, "%s", f->path);
    const bool in_subdirectory = basename(dirname(root))[0] == FOLDER_LEDGER_PREFIX[0];
    snprintf(root, sizeof root, "%s/..", f->path);
    const struct backup_age age = directory_backup_age(root);
    snprintf(root, sizeof root, "%s/../..", f->path);
    return in_subdirectory && !age.configured ? directory_backup_age(root) : age;
}
