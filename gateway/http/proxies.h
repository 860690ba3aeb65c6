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

/* "127.0.0.1", "10.0.0.0/8", "fd00::/8". False: it is none of these, or there are too many. */
bool proxies_add(struct proxies *p, const char *network);

/* Of a numeric "host:port". */
bool proxies_have(const struct proxies *p, const char *address);

/* The origin (address_origin) of the last address in the header that is no proxy: what stands
 * before that, the client may have written. False: it names none. */
bool proxies_find_client(const struct proxies *p, struct bytes forwarded,
                         char ret[ADDRESS_TEXT_SIZE]);

#endif
