#include "cli/common/fallback.h"

#include <limits.h>
#include <string.h>

#include "base/hex.h"
#include "cli/common/fallback_hash.h"
#include "cli/common/law.h"
#include "crypto/sha256.h"

bool fallback_exists(struct bytes source)
{
    uint8_t digest[SHA256_SIZE];
    char hex[2 * SHA256_SIZE + 1];
    struct sha256 hash;
    sha256_init(&hash);
    sha256_add_bytes(&hash, source);
    sha256_end(&hash, digest);
    hex_encode(bytes_of(digest, sizeof digest), hex);
    return strcmp(hex, FALLBACK_SOURCE_SHA256) == 0;
}

const char *fallback_choose(enum fallback kind, const char *path, struct arena *a)
{
    const char *slash = strrchr(path, '/');
    const int folder = slash == NULL ? 0 : (int)(slash + 1 - path);
    char released[PATH_MAX];
    if (!law_find_released(arena_printf(a, "%.*scare-recovery.rules", folder, path),
                           kind == FALLBACK_NEXT_VERSION ? "0.3" : "0.2", released)) {
        return path;
    }
    if (kind == FALLBACK_NEXT_VERSION) {
        complain(
            EXIT_DONE,
            "warning: an upgrade cannot skip a version, so %s is used. Afterwards, deploy %s again",
            released, path);
        return arena_printf(a, "%s", released);
    }
    complain(EXIT_DONE,
             "warning: %s must be deployed after a current " FALLBACK_UNLESS_DEPLOYED
             ", so its previous version "
             "%s is used, in which representatives cannot object. To upgrade, deploy "
             "mandates.rules and then this file again",
             path, released);
    return arena_printf(a, "%s", released);
}
