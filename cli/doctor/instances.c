#include "cli/doctor/instances.h"

#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *instance_name(struct arena *a, const char *plain, const char *instance)
{
    return instance[0] == '\0' ? plain : arena_printf(a, "%s@%s", plain, instance);
}

const char *instance_file(struct arena *a, const char *dir, const char *instance, const char *file)
{
    const char *path = arena_printf(a, "%s/%s", instance_name(a, dir, instance), file);
    return access(path, F_OK) == 0 || errno == EACCES ? path : NULL;
}

static void add_if_installed(struct arena *a, struct instances *found, const char *name)
{
    for (size_t i = 0; i < found->count; i++) {
        if (strcmp(found->names[i], name) == 0) {
            return;
        }
    }
    if (instance_file(a, INSTANCE_NODE_DIR, name, "node.yaml") != NULL ||
        instance_file(a, INSTANCE_GATEWAY_DIR, name, "gateway.yaml") != NULL ||
        instance_file(a, INSTANCE_MAIL_DIR, name, "mail.yaml") != NULL) {
        found->names[found->count++] = arena_printf(a, "%s", name);
    }
}

static int by_name(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

struct instances instances_find(struct arena *a)
{
    glob_t dirs = {0};
    const size_t count = glob("/etc/concordat*@*", 0, NULL, &dirs) == 0 ? dirs.gl_pathc : 0;
    struct instances found = {arena_new(a, count + 1, sizeof *found.names), 0};
    add_if_installed(a, &found, "");
    for (size_t i = 0; i < count; i++) {
        add_if_installed(a, &found, strchr(dirs.gl_pathv[i], '@') + 1);
    }
    globfree(&dirs);
    qsort(found.names, found.count, sizeof *found.names, by_name);
    return found;
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

const char *instance_remedy(struct arena *a, const char *remedy, const char *instance)
{
    const char *done = "";
    const char *rest = remedy;
    for (const char *open = strchr(remedy, '`'); open != NULL && instance[0] != '\0';) {
        const char *close = strchr(open + 1, '`');
        if (close == NULL) {
            break;
        }
        const char *unit = strstr(open, " concordat-");
        if ((starts_with(open, "`systemctl ") || starts_with(open, "`journalctl ")) &&
            unit != NULL && unit < close) {
            const char *end = unit + 1 + strcspn(unit + 1, " .`");
            done = arena_printf(a, "%s%.*s@%s", done, (int)(end - rest), rest, instance);
            rest = end;
        }
        open = strchr(close + 1, '`');
    }
    return arena_printf(a, "%s%s", done, rest);
}
