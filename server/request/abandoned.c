#include "server/request/abandoned.h"

#include <string.h>

#include "base/require.h"
#include "server/request/inflight.h"

void astray_add(struct astray *a, const struct inflight *r, uint64_t now_ns)
{
    struct astray_request *one = &a->list[a->next];
    if (r->state != INFLIGHT_FORWARDED) {
        return;
    }
    require(r->key_size <= sizeof one->key);
    *one = (struct astray_request){.token = r->token,
                                   .to = r->forwarded_to,
                                   .until_ns = now_ns + PEER_SILENCE_NS,
                                   .key_size = r->key_size};
    memcpy(one->key, r->key, r->key_size);
    a->next = (a->next + 1) % ASTRAY_MAX;
}

void astray_answered(struct astray *a, uint64_t token)
{
    for (size_t i = 0; i < ASTRAY_MAX; i++) {
        if (a->list[i].token == token) {
            a->list[i].token = 0;
        }
    }
}

void astray_link(struct astray *a, uint64_t to)
{
    for (size_t i = 0; i < ASTRAY_MAX; i++) {
        if (a->list[i].to == to) {
            a->list[i].token = 0;
        }
    }
}

bool astray_has(const struct astray *a, struct bytes party, const uint8_t id[16], uint64_t now_ns)
{
    for (size_t i = 0; i < ASTRAY_MAX; i++) {
        const struct astray_request *one = &a->list[i];
        if (one->token != 0 && now_ns < one->until_ns && one->key_size == party.size + 1 + 16 &&
            memcmp(one->key, party.data, party.size) == 0 && one->key[party.size] == 0 &&
            memcmp(one->key + party.size + 1, id, 16) == 0) {
            return true;
        }
    }
    return false;
}
