#include "server/request/abandoned.h"

#include <string.h>

#include "base/require.h"
#include "server/request/inflight.h"

void abandoned_add(struct abandoned_requests *a, const struct inflight *r, uint64_t now_ns)
{
    struct abandoned_request *one = &a->list[a->next];
    if (r->state != INFLIGHT_FORWARDED) {
        return;
    }
    require(r->key_size <= sizeof one->key);
    *one = (struct abandoned_request){.token = r->token,
                                      .to = r->forwarded_to,
                                      .until_ns = now_ns + PEER_SILENCE_NS,
                                      .key_size = r->key_size};
    memcpy(one->key, r->key, r->key_size);
    a->next = (a->next + 1) % ABANDONED_MAX;
}

void abandoned_on_answer(struct abandoned_requests *a, uint64_t token)
{
    for (size_t i = 0; i < ABANDONED_MAX; i++) {
        if (a->list[i].token == token) {
            a->list[i].token = 0;
        }
    }
}

void abandoned_on_reconnect(struct abandoned_requests *a, uint64_t to)
{
    for (size_t i = 0; i < ABANDONED_MAX; i++) {
        if (a->list[i].to == to) {
            a->list[i].token = 0;
        }
    }
}

bool abandoned_contains(const struct abandoned_requests *a, struct bytes party,
                        const uint8_t id[16], uint64_t now_ns)
{
    for (size_t i = 0; i < ABANDONED_MAX; i++) {
        const struct abandoned_request *one = &a->list[i];
        if (one->token != 0 && now_ns < one->until_ns && one->key_size == party.size + 1 + 16 &&
            memcmp(one->key, party.data, party.size) == 0 && one->key[party.size] == 0 &&
            memcmp(one->key + party.size + 1, id, 16) == 0) {
            return true;
        }
    }
    return false;
}
