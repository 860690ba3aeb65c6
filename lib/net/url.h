/* URLs of gateways, as profiles give them. */
#ifndef NET_URL_H
#define NET_URL_H

#include <stddef.h>

enum { URL_ORIGIN_SIZE = 256 };

/* Writes the origin (RFC 6454) of an http or https URL without user, query or fragment; false for
 * any other text. The result holds only scheme, host and port, so it is safe in a header. */
bool url_origin(const char *url, char *ret, size_t capacity);

#endif
