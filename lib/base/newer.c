#include "base/newer.h"

#include "base/require.h"

err err_version(struct errtext *reterr, uint32_t version, uint32_t known)
{
    require(version != known);
    return version > known ? err_fail(reterr, ERR_UNSUPPORTED,
                                      "written by a newer release (format %u, this one knows %u): "
                                      "start that release",
                                      version, known)
                           : err_fail(reterr, ERR_UNSUPPORTED, "format %u is not known", version);
}
