/* Locates a contract's folder of people lists and issued documents. The layout is the same at a
 * gateway and on an office's machine (docs/reference/directory.md):
 *
 *   DIRECTORY/CONTRACT/           of the ledger that first wrote to it
 *   DIRECTORY/@LEDGER/CONTRACT/   of any other ledger that has a contract of that name
 *
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_FOLDER_H
#define APPS_COMMON_DIRECTORY_FOLDER_H

#include <jansson.h>

#include "cli/common/applications.h"
#include "storage/folder.h"

/* No contract's name begins with it. */
#define FOLDER_LEDGER_PREFIX "@"

/* If `directory` beside the profile is a broken link, the name with this suffix is tried. */
#define FOLDER_FALLBACK_SUFFIX ".absolute"

struct profile;
struct session;

/* Creates nothing. The directory is `option` if that is not NULL, else $CONCORDAT_DIRECTORY, else
 * `directory` beside the profile. Only that default avoids another ledger's folder, since users
 * may share one that they name. A job has only the folders that the gateway gave it. May reset the
 * session's arena. INVALID, TIMEOUT. */
err folder_locate(const char *option, struct session *s, const char *contract,
                  struct folder *ret) ERR_MUST_USE;

/* The same for the contract that a command works on. Tells the user of another ledger's folder. */
err folder_open(const char *option, struct session *s, const char *contract,
                struct folder *ret) ERR_MUST_USE;

/* Whether the user has named a directory in which this folder belongs to another ledger. */
bool folder_is_foreign(const struct folder *f);

/* The directory of commands that name none. False if its path is too long. */
bool folder_default_directory(const struct profile *profile, char ret[PATH_MAX]);

/* The contracts for which this ledger may have a folder, as the keys of a new object. */
json_t *folder_contracts(const char *option, const struct profile *profile);

#endif
