#include "gateway/http/proxies.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "gateway/http/web.h"

enum { IPV4_AT = 12 };
static const uint8_t IPV4[IPV4_AT] = {[10] = 0xff, [11] = 0xff};

/* With or without a port. */
static bool parse_ip(struct bytes text, uint8_t ret[16])
{
    char plain[ADDRESS_TEXT_SIZE];
    struct address with_port;
    if (text.size == 0 || text.size >= sizeof plain) {
        return false;
    }
    snprintf(plain, sizeof plain, "%.*s", (int)text.size, (const char *)text.data);
    if (inet_pton(AF_INET6, plain, ret) == 1) {
        return true;
    }
    const char *host = failed(address_parse(plain, &with_port, NULL)) ? plain : with_port.host;
    if (inet_pton(AF_INET, host, ret + IPV4_AT) == 1) {
        memcpy(ret, IPV4, sizeof IPV4);
        return true;
    }
    return inet_pton(AF_INET6, host, ret) == 1;
}

bool proxies_add(struct proxies *p, const char *network)
{
    struct bytes rest = bytes_text(network);
    const struct bytes host = web_text_take(&rest, '/');
    const char *colon = strchr(network, ':');
    const unsigned most = colon != NULL ? 128 : 32;
    uint64_t bits = most;
    if (p->count == PROXIES_MAX || !parse_ip(host, p->networks[p->count].ip) || network[0] == '[' ||
        (colon != NULL && colon == strrchr(network, ':')) ||
        (strchr(network, '/') != NULL && !web_text_number(rest, &bits)) || bits > most) {
        return false;
    }
    p->networks[p->count++].bits = (unsigned)bits + 128 - most;
    return true;
}

static bool contain(const struct proxies *p, const uint8_t ip[16])
{
    for (size_t i = 0; i < p->count; i++) {
        const uint8_t *network = p->networks[i].ip;
        const unsigned whole = p->networks[i].bits / 8;
        const unsigned rest = p->networks[i].bits % 8;
        if (memcmp(ip, network, whole) == 0 &&
            (rest == 0 || (ip[whole] ^ network[whole]) >> (8 - rest) == 0)) {
            return true;
        }
    }
    return false;
}

bool proxies_have(const struct proxies *p, const char *address)
{
    uint8_t ip[16];
    return parse_ip(bytes_text(address), ip) && contain(p, ip);
}

static void print_origin(const uint8_t ip[16], char ret[ADDRESS_TEXT_SIZE])
{
    struct sockaddr_storage from = {0};
    struct sockaddr_in6 six = {.sin6_family = AF_INET6};
    if (memcmp(ip, IPV4, sizeof IPV4) == 0) {
        inet_ntop(AF_INET, ip + IPV4_AT, ret, ADDRESS_TEXT_SIZE);
        return;
    }
    memcpy(&six.sin6_addr, ip, 16);
    memcpy(&from, &six, sizeof six);
    address_origin(&from, sizeof six, ret);
}

bool proxies_find_client(const struct proxies *p, struct bytes forwarded,
                         char ret[ADDRESS_TEXT_SIZE])
{
    bool found = false;
    while (forwarded.size > 0) {
        uint8_t ip[16];
        if (!parse_ip(web_text_take(&forwarded, ','), ip)) {
            found = false;
        } else if (!found || !contain(p, ip)) {
            print_origin(ip, ret);
            found = true;
        }
    }
    return found;
}
