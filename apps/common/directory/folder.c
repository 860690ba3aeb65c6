#include "apps/common/directory/folder.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/name.h"
#include "clients/core/profile.h"

/* Leaves room for the names inside. */
enum { FOLDER_PATH_MAX = PATH_MAX / 2 };

static void clear_if_absent(char *path)
{
    if (access(path, F_OK) != 0) {
        path[0] = '\0';
    }
}

err folder_open(const char *option, const struct profile *profile, const char *contract,
                struct folder *ret, struct errtext *reterr)
{
    const char *root = option != NULL ? option : getenv("CONCORDAT_DIRECTORY");
    const char *staging = getenv("CONCORDAT_STAGING");
    *ret = (struct folder){.in_job = staging != NULL};
    if (!name_party_valid(bytes_text(contract))) {
        return err_fail(reterr, ERR_INVALID, "'%s' is not the name of a contract", contract);
    }
    if (root != NULL && root[0] != '\0') {
        snprintf(ret->path, sizeof ret->path, "%s/%s", root, contract);
    } else {
        const char *slash = strrchr(profile->path, '/');
        const int size = slash == NULL ? 0 : (int)(slash + 1 - profile->path);
        snprintf(ret->path, sizeof ret->path, "%.*sdirectory/%s", size, profile->path, contract);
    }
    if (strlen(ret->path) > FOLDER_PATH_MAX) {
        return err_fail(reterr, ERR_INVALID, "the directory's path has more than %d bytes",
                        FOLDER_PATH_MAX);
    }
    if (staging != NULL) {
        snprintf(ret->staging, sizeof ret->staging, "%s/%s", staging, contract);
        clear_if_absent(ret->staging);
        clear_if_absent(ret->path);
    }
    return err_ok();
}
