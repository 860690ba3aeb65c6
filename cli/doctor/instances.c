#include "cli/doctor/instances.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/instance.h"
#include "input/json_access.h"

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
    qsort(found.names, found.count, sizeof *found.names, compare_texts);
    return found;
}

/* The top-level key `instance` of a settings.yaml; or "". */
static const char *instance_in_settings(struct arena *a, const char *path)
{
    char line[256];
    char name[32] = "";
    FILE *file = fopen(path, "re");
    while (file != NULL && name[0] == '\0' && fgets(line, sizeof line, file) != NULL) {
        (void)sscanf(line, "instance:%*[ \"']%31[a-z0-9-]", name);
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return arena_printf(a, "%s", name);
}

const char *instance_of_profile(struct arena *a, const char *path)
{
    if (instance_own()[0] != '\0') {
        return instance_own();
    }
    char name[32];
    if (sscanf(path, "/etc/concorda%*[a-z-]@%31[a-z0-9-]", name) == 1) {
        return arena_printf(a, "%s", name);
    }
    const char *slash = strrchr(path, '/');
    const int size = slash == NULL ? 0 : (int)(slash + 1 - path);
    const char *dir = arena_printf(a, "/%.*s", size, path);
    const char *last = strrchr(dir, '/');
    while (last > dir && last[-1] != '/') {
        last--;
    }
    const bool of_node = strcmp(last, "node/") == 0 || strcmp(last, "node2/") == 0;
    return instance_in_settings(
        a, arena_printf(a, "%s%ssettings.yaml", dir + 1, of_node ? "../" : ""));
}

void instance_adapt_remedies(struct arena *a, json_t *findings, const char *instance)
{
    JSON_EACH (finding, findings) {
        const char *remedy = json_get_text_or_null(finding, "remedy");
        if (remedy != NULL) {
            json_set_text(finding, "remedy", instance_remedy(a, remedy, instance));
        }
    }
}
