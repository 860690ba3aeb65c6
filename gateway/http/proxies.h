/* The proxies whose X-Forwarded-For is trusted. Pure. */
#ifndef GATEWAY_HTTP_PROXIES_H
#define GATEWAY_HTTP_PROXIES_H

#include "base/bytes.h"
#include "net/address.h"

enum { PROXIES_MAX = 64 };

struct proxies {
    struct {
        uint8_t ip[16]; /* IPv4 as ::ffff:a.b.c.d */
        unsigned bits;
    } networks[PROXIES_MAX];
    size_t count;
};

/* Adds a network such as "127.0.0.1", "10.0.0.0/8" or "fd00::/8". Returns false if it is malformed
 * or the list is full. */
bool proxies_add(struct proxies *p, const char *network);

/* Whether a numeric "host:port" belongs to a trusted proxy. */
bool proxies_have(const struct proxies *p, const char *address);

/* Finds the last address in the header that is not a proxy, and writes its origin (address_origin).
 * The client may have forged anything before it. Returns false if the header has no usable
 * address. */
bool proxies_find_client(const struct proxies *p, struct bytes forwarded,
                         char ret[ADDRESS_TEXT_SIZE]);

#endif
