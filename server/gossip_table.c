/* Lookups in what the other nodes last reported (gossip.h). Sends and receives nothing. */
#include "server/gossip.h"
#include "server/parts.h"

struct told *gossip_of(struct node *n, uint64_t id)
{
    struct told *free_slot = NULL;
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->told[i].id == id) {
            return &n->told[i];
        }
        if (free_slot == NULL && members_find(n, n->told[i].id) == NULL) {
            free_slot = &n->told[i]; /* the slot of a former node is reused */
        }
    }
    return free_slot;
}

uint64_t gossip_height(struct node *n, const struct consensus_status *s)
{
    uint64_t own = ledger_head(n->ledger).height;
    uint64_t heights[NODES_MAX + 1];
    size_t count = 0;
    if (s->member == CONSENSUS_VOTER) {
        heights[count++] = own;
    }
    for (uint32_t i = 0; i < s->peer_count && i < NODES_MAX; i++) {
        const struct told *t = gossip_of(n, s->peers[i].id);
        if (s->peers[i].member != CONSENSUS_VOTER || t == NULL || t->id != s->peers[i].id) {
            continue;
        }
        size_t at = count++;
        while (at > 0 && heights[at - 1] > t->height) {
            heights[at] = heights[at - 1];
            at--;
        }
        heights[at] = t->height;
    }
    uint64_t median = count == 0 ? 0 : heights[count / 2];
    return median > own ? median : own;
}
