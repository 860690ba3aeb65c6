#include "base/version.h"

#include <assert.h>

#include "base/release.h" /* the build writes it */

const char *version_text(void)
{
    static const char text[] = CONCORDAT_RELEASE;
    static_assert(sizeof(text) <= 32, "GOSSIP_TEXT_MAX of server/frames.h");
    return text;
}
