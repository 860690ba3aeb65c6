/* The content coding gzip (RFC 9110, section 8.4.1.3). Never compress a response that holds both a
 * secret and a caller's text: its size would reveal how much of them is equal. */
#ifndef GATEWAY_HTTP_GZIP_H
#define GATEWAY_HTTP_GZIP_H

#include "base/buf.h"

/* zlib's levels. */
enum gzip_effort { GZIP_FAST = 3, GZIP_SMALL = 6 };

/* Whether this value of Accept-Encoding allows gzip. */
bool gzip_is_accepted(struct bytes accepted);

/* Appends the compressed bytes. Returns false, and appends nothing, unless that saves a tenth. */
bool gzip_compress(struct bytes plain, enum gzip_effort effort, struct buf *ret);

#endif
