#include "apps/common/directory/backup_age.h"

#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>

#include "apps/common/directory/folder.h"
#include "base/clock.h"

/* The backup of a directory includes its ledgers' subdirectories. */
static bool stat_marker(const struct folder *f, struct stat *ret)
{
    char path[PATH_MAX + sizeof "/../../.backup"];
    snprintf(path, sizeof path, "%s/../.backup", f->path);
    if (stat(path, ret) == 0) {
        return true;
    }
    snprintf(path, sizeof path, "%s", f->path);
    if (basename(dirname(path))[0] != FOLDER_LEDGER_PREFIX[0]) {
        return false;
    }
    snprintf(path, sizeof path, "%s/../../.backup", f->path);
    return stat(path, ret) == 0;
}

struct backup_age backup_age_read(const struct folder *f)
{
    struct stat marker;
    if (f->path[0] == '\0' || !stat_marker(f, &marker)) {
        return (struct backup_age){.seconds = -1};
    }
    if (marker.st_mtime == 0) {
        return (struct backup_age){.configured = true, .overdue = true, .seconds = -1};
    }
    const struct clock clock = clock_system();
    const int64_t now = (int64_t)(clock_wall_ns(&clock) / NS_PER_S);
    const int64_t age = now > marker.st_mtime ? now - marker.st_mtime : 0;
    return (struct backup_age){
        .configured = true, .overdue = age > BACKUP_AGE_S_MAX, .seconds = age};
}
