/* The error for stored data that is intact but has a format version that this build does not know.
 * It must never be reported as damage, or an operator would replace data that a newer release can
 * read. */
#ifndef BASE_NEWER_H
#define BASE_NEWER_H

#include <stdint.h>

#include "base/err.h"

/* Returns UNSUPPORTED, with a message that says which release to start. */
err err_version(struct errtext *reterr, uint32_t version, uint32_t known);

#endif
