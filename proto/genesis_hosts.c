#include "proto/genesis_hosts.h"

uint32_t genesis_nodes_of(const struct genesis *g, struct bytes institution)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < g->node_count; i++) {
        count += bytes_equal(g->nodes[i].institution, institution);
    }
    return count;
}

uint32_t genesis_host_count(const struct genesis *g)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < g->institution_count; i++) {
        count += genesis_nodes_of(g, g->institutions[i].name) > 0;
    }
    return count;
}
