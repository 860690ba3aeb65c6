/* Release 0.2 could deploy care-recovery.rules without the mandate registry. Its next version reads
 * that registry, and the language has no optional imports. So that such scripts keep working, they
 * get the source of release 0.2, which can be upgraded later. Edited copies are never replaced. */
#ifndef CLI_COMMON_FALLBACK_H
#define CLI_COMMON_FALLBACK_H

#include "base/arena.h"

#define FALLBACK_UNLESS_DEPLOYED "registry.mandates"

enum { FALLBACK_VERSION = 2 }; /* of the contract in release 0.2 */

enum fallback {
    FALLBACK_NONE,
    FALLBACK_WITHOUT_MANDATES,
    FALLBACK_NEXT_VERSION, /* that of release 0.3, which alone can replace FALLBACK_VERSION */
};

/* Whether this is exactly the delivered source that has a fallback. */
bool fallback_exists(struct bytes source);

/* Returns the file to deploy instead and prints a notice; or `path` if that file is missing. */
const char *fallback_choose(enum fallback kind, const char *path, struct arena *a);

#endif
