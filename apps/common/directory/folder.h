/* Locates a contract's folder of people lists and issued documents. The layout is the same at a
 * gateway and on an office's machine (docs/reference/directory.md). */
#ifndef APPS_COMMON_DIRECTORY_FOLDER_H
#define APPS_COMMON_DIRECTORY_FOLDER_H

#include "storage/folder.h"

#define DIRECTORY_OPTION                                                                           \
    {"directory", "DIR", "stored lists and archive; default: `directory` beside the profile", false}

struct profile;

/* Creates nothing. The directory is `option` if that is not NULL, else $CONCORDAT_DIRECTORY, else
 * `directory` beside the profile. A job has only the folders that the gateway gave it. INVALID. */
err folder_open(const char *option, const struct profile *profile, const char *contract,
                struct folder *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
