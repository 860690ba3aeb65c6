#include "cli/common/contract_paths.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/require.h"

#define SOURCES "src/"

bool path_has_extension(const char *path, const char *extension)
{
    const char *dot = strrchr(path, '.');
    return dot != NULL && strcmp(dot, extension) == 0;
}

static const char *with_extension(const char *path, const char *extension, struct arena *a)
{
    const char *dot = strrchr(path, '.');
    require(dot != NULL);
    return arena_printf(a, "%.*s%s", (int)(dot - path), path, extension);
}

static const char *file_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

static const char *if_exists(const char *path)
{
    return access(path, F_OK) == 0 ? path : NULL;
}

const char *contract_expansion_path(const char *source_path, struct arena *a)
{
    char real[PATH_MAX];
    const char *name = file_name(source_path);
    const int size = (int)(name - source_path);
    const int parent = size - (int)strlen(SOURCES);
    if (parent >= 0 && strncmp(source_path + parent, SOURCES, strlen(SOURCES)) == 0 &&
        (parent == 0 || source_path[parent - 1] == '/')) {
        return arena_printf(a, "%.*s%s", parent, source_path, name);
    }
    const bool inside = realpath(arena_printf(a, "%.*s.", size, source_path), real) != NULL &&
                        strcmp(arena_printf(a, "%s/", file_name(real)), SOURCES) == 0;
    return inside ? arena_printf(a, "%.*s../%s", size, source_path, name) : NULL;
}

const char *contract_source_path(const char *contract_path, struct arena *a)
{
    const char *name = file_name(contract_path);
    return if_exists(
        arena_printf(a, "%.*s" SOURCES "%s", (int)(name - contract_path), contract_path, name));
}

const char *contract_companion(const char *contract_path, const char *extension, struct arena *a)
{
    if (!path_has_extension(contract_path, ".rules")) {
        return NULL;
    }
    const char *own = if_exists(with_extension(contract_path, extension, a));
    const char *expansion = own != NULL ? NULL : contract_expansion_path(contract_path, a);
    return expansion == NULL ? own : if_exists(with_extension(expansion, extension, a));
}

const char *companion_contract(const char *path, struct arena *a)
{
    const char *contract = with_extension(path, ".rules", a);
    const char *source = contract_source_path(contract, a);
    return source != NULL ? source : contract;
}
