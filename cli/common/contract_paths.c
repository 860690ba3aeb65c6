#include "cli/common/contract_paths.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/require.h"

#define SOURCES "src"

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

const char *path_beside(const char *path, const char *name, struct arena *a)
{
    return arena_printf(a, "%.*s%s", (int)(file_name(path) - path), path, name);
}

/* The name of the file's folder, whatever links and dots the path has; "" if it is unknown. */
static const char *folder_name(const char *path, struct arena *a)
{
    char real[PATH_MAX];
    const bool found = realpath(path_beside(path, ".", a), real) != NULL;
    return arena_printf(a, "%s", found ? file_name(real) : "");
}

/* "a/b/" and "a/src/../b/" are the same, and the first reads better in messages. */
const char *path_above(const char *path, const char *name, struct arena *a)
{
    char *folder = arena_printf(a, "%.*s", (int)(file_name(path) - path), path);
    if (folder[0] != '\0') {
        folder[strlen(folder) - 1] = '\0';
    }
    return folder[0] != '\0' && strcmp(file_name(folder), folder_name(path, a)) == 0
               ? path_beside(folder, name, a)
               : path_beside(path, arena_printf(a, "../%s", name), a);
}

const char *contract_expansion_path(const char *source_path, struct arena *a)
{
    return strcmp(folder_name(source_path, a), SOURCES) == 0
               ? path_above(source_path, file_name(source_path), a)
               : NULL;
}

const char *contract_source_path(const char *contract_path, struct arena *a)
{
    const char *name = arena_printf(a, SOURCES "/%s", file_name(contract_path));
    return if_exists(path_beside(contract_path, name, a));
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
    if (source != NULL || if_exists(contract) != NULL) {
        return source != NULL ? source : contract;
    }
    const char *above = contract_expansion_path(contract, a); /* only the policy has a source */
    return above != NULL && if_exists(above) != NULL ? above : contract;
}
