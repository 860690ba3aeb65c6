#include "cli/genesis/genesis_layout.h"

#include "proto/genesis_hosts.h"

#define TWO_VOTERS_EACH                                                                            \
    "with two hosts, each runs two nodes (`concordat founding keygen --second-host HOST`)"

err genesis_layout_check(const struct genesis *g, struct errtext *reterr)
{
    const uint32_t hosts = genesis_host_count(g);
    const uint32_t needed = threshold_count(THRESHOLD_MAJORITY, g->institution_count);
    if (hosts == g->institution_count) {
        return err_ok();
    }
    if (hosts < needed) {
        return err_fail(reterr, ERR_INVALID,
                        "only %u of %u institutions would run a node, and a receipt needs the "
                        "signatures of %u: more of them must make their keys with --host instead "
                        "of --no-node",
                        hosts, g->institution_count, needed);
    }
    if (g->node_count < VOTERS_MIN) {
        return err_fail(reterr, ERR_INVALID, "%u nodes survive no failure: " TWO_VOTERS_EACH,
                        g->node_count);
    }
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct bytes name = g->institutions[i].name;
        const uint32_t voters = genesis_nodes_of(g, name);
        if (2 * voters > g->node_count) {
            return err_fail(reterr, ERR_INVALID,
                            "%.*s would run %u of the %u voters, and so commit requests that no "
                            "other institution has stored: " TWO_VOTERS_EACH,
                            (int)name.size, (const char *)name.data, voters, g->node_count);
        }
    }
    return err_ok();
}
