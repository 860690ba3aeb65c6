/* What to say of stored bytes that are sound and of another version than this build knows: never
 * that they are damaged, which would have a person replace what the next release reads. */
#ifndef BASE_NEWER_H
#define BASE_NEWER_H

#include <stdint.h>

#include "base/err.h"

/* UNSUPPORTED, with the release to start. */
err err_version(struct errtext *reterr, uint32_t version, uint32_t known);

#endif
