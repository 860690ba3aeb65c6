#include "cli/genesis/genesis_layout.h"

#include <strings.h>

#include "proto/genesis_hosts.h"

#define TWO_VOTERS_EACH                                                                            \
    "with two hosts, each runs two nodes (`concordat founding keygen --second-host HOST`)"

/* Adds the fix if a host of two has only one node. */
static err name_short_host(const struct genesis *g, err e, struct errtext *reterr)
{
    for (uint32_t i = 0; i < g->institution_count && genesis_host_count(g) == 2; i++) {
        const struct bytes name = g->institutions[i].name;
        if (genesis_nodes_of(g, name) == 1 && g->node_count > 2) {
            const struct errtext why = *reterr;
            return err_fail(
                reterr, e.code,
                "%.300s. %.*s has only one: it deletes its unused folder, and makes its "
                "keys again",
                why.text, BYTES_ARG(name));
        }
    }
    return e;
}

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
            const err e =
                err_fail(reterr, ERR_INVALID,
                         "%.*s would run %u of the %u voters, and so commit requests that no "
                         "other institution has stored: " TWO_VOTERS_EACH,
                         BYTES_ARG(name), voters, g->node_count);
            return name_short_host(g, e, reterr);
        }
    }
    return err_ok();
}

/* Each node has two: that for peers, then that for clients. */
static struct bytes address_at(const struct node_entry *nodes, uint32_t index)
{
    return index % 2 == 0 ? nodes[index / 2].peer_address : nodes[index / 2].client_address;
}

err genesis_addresses_check(const struct node_entry *nodes, uint32_t count, struct errtext *reterr)
{
    static const char *const USES[] = {"peers", "clients"};
    for (uint32_t i = 0; i < 2 * count; i++) {
        const struct bytes a = address_at(nodes, i);
        for (uint32_t k = 0; k < i && a.size > 0; k++) {
            const struct bytes b = address_at(nodes, k);
            if (a.size == b.size &&
                strncasecmp((const char *)a.data, (const char *)b.data, a.size) == 0) {
                return err_fail(reterr, ERR_INVALID,
                                "%.*s is the address of both %.*s (for %s) and %.*s (for %s): give "
                                "one of them another host or port",
                                BYTES_ARG(a), BYTES_ARG(nodes[k / 2].name), USES[k % 2],
                                BYTES_ARG(nodes[i / 2].name), USES[i % 2]);
            }
        }
    }
    return err_ok();
}
