#include "server/config/memory_limit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"

/* Reads one limit, in MiB. Returns UINT32_MAX for "max", a huge value or an unreadable file. */
static uint32_t read_limit(const char *path)
{
    char text[32] = "";
    FILE *f = fopen(path, "r");
    if (f == NULL) {
        return UINT32_MAX;
    }
    size_t size = fread(text, 1, sizeof text - 1, f);
    fclose(f);
    unsigned long long bytes = strtoull(text, NULL, 10);
    return size == 0 || text[0] < '0' || text[0] > '9' || bytes >> 20 >= UINT32_MAX
               ? UINT32_MAX
               : (uint32_t)(bytes >> 20);
}

/* Returns the lowest limit of a group and its ancestors. A container may see its own as the
 * root. */
static uint32_t least_of(const char *root, char *group, const char *file)
{
    char path[4096];
    uint32_t least = UINT32_MAX;
    for (char *end = group + strlen(group); end != NULL; end = strrchr(group, '/')) {
        *end = '\0';
        snprintf(path, sizeof path, "%s%s/%s", root, group, file);
        uint32_t limit = read_limit(path);
        least = limit < least ? limit : least;
    }
    return least;
}

uint32_t memory_allowed_mib(void)
{
    char line[2048];
    uint32_t least = MEMORY_MIB;
    FILE *f = fopen("/proc/self/cgroup", "r");
    while (f != NULL && fgets(line, sizeof line, f) != NULL) {
        uint32_t limit = UINT32_MAX;
        char *group = strchr(line, '/');
        line[strcspn(line, "\n")] = '\0';
        if (group != NULL && strncmp(line, "0::", 3) == 0) {
            limit = least_of("/sys/fs/cgroup", group, "memory.max");
        } else if (group != NULL && strstr(line, ":memory:") != NULL) {
            limit = least_of("/sys/fs/cgroup/memory", group, "memory.limit_in_bytes");
        }
        least = limit < least ? limit : least;
    }
    if (f != NULL) {
        fclose(f);
    }
    return least;
}

void memory_size_caches(uint32_t mib, struct kv_options *kv, struct ledger_options *ledger)
{
    if (mib >= MEMORY_MIB) {
        return;
    }
    size_t bytes = (size_t)mib << 20;
    kv->write_buffer_bytes = bytes / 16;
    kv->block_cache_bytes = bytes / 16;
    ledger->accounts_bytes = bytes / 8;
}
