#include "apps/common/directory/backup_age.h"

#include <stdio.h>
#include <sys/stat.h>

#include "base/clock.h"

struct backup_age backup_age_read(const struct folder *f)
{
    static const char MARKER[] = "/../.backup";
    char path[PATH_MAX + sizeof MARKER];
    struct stat marker;
    snprintf(path, sizeof path, "%s%s", f->path, MARKER);
    if (f->path[0] == '\0' || stat(path, &marker) != 0) {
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
