#include "storage/directory_backup.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/clock.h"

enum { DAY_S = 86400, CHECK_GRACE_DAYS = 2, PATH_SIZE = PATH_MAX + 2 * NAME_MAX };

struct marker {
    bool exists;
    bool is_unset;   /* its time is 0 */
    int64_t seconds; /* since its time; -1 if it is unset or missing */
    int64_t number;  /* that it begins with, or 0 */
};

static struct marker marker_read(const char *root, const char *name)
{
    char path[PATH_SIZE];
    char line[8];
    struct stat facts;
    snprintf(path, sizeof path, "%s/%s", root, name);
    if (stat(path, &facts) != 0) {
        return (struct marker){.seconds = -1};
    }
    const struct clock clock = clock_system();
    const int64_t now = (int64_t)(clock_wall_ns(&clock) / NS_PER_S);
    struct marker m = {.exists = true, .is_unset = facts.st_mtime == 0, .seconds = -1};
    if (!m.is_unset) {
        m.seconds = now > facts.st_mtime ? now - facts.st_mtime : 0;
    }
    FILE *file = fopen(path, "re");
    if (file != NULL) {
        m.number = fgets(line, sizeof line, file) == NULL ? 0 : strtol(line, NULL, 10);
        fclose(file);
    }
    return m;
}

static struct backup_reading read_check(const char *root)
{
    const struct marker checked = marker_read(root, ".checked");
    const bool overdue = checked.exists
                             ? checked.seconds > (checked.number + CHECK_GRACE_DAYS) * DAY_S
                             : marker_read(root, ".checking").seconds > BACKUP_AGE_S_MAX;
    return (struct backup_reading){.damaged = marker_read(root, ".damaged").exists,
                                   .overdue = overdue,
                                   .seconds = checked.seconds};
}

struct backup_age directory_backup_age(const char *root)
{
    const struct marker backup = marker_read(root, ".backup");
    if (!backup.exists) {
        return BACKUP_AGE_NONE;
    }
    return (struct backup_age){.configured = true,
                               .overdue = backup.is_unset || backup.seconds > BACKUP_AGE_S_MAX,
                               .seconds = backup.seconds,
                               .check = read_check(root)};
}
