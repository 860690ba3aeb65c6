#include "cli/recovery/recovery_hosts.h"

#include "cli/common/command.h"
#include "ledger/state/institutions.h"

#define TEXT(b) (int)(b).size, (const char *)(b).data

static size_t nodes_of(const struct ledger_node *rows, size_t count, struct bytes institution)
{
    size_t found = 0;
    for (size_t i = 0; i < count; i++) {
        found += bytes_equal(rows[i].institution, institution);
    }
    return found;
}

void recovery_hosts_warn_sources(const struct ledger *l, const struct recovery_source sources[],
                                 size_t count)
{
    size_t node_count = 0;
    size_t member_count = 0;
    size_t hosts = 0;
    size_t logs = 0;
    const struct ledger_node *nodes = ledger_nodes(l, &node_count);
    const struct ledger_institution *members = ledger_institutions(l, &member_count);
    for (size_t i = 0; i < member_count; i++) {
        hosts += nodes_of(nodes, node_count, members[i].name) > 0;
    }
    for (size_t i = 0; i < count; i++) {
        logs += sources[i].readable && sources[i].has_log;
    }
    if (hosts == 2 && logs < 2) {
        (void)complain(EXIT_DONE,
                       "warning: one node can lack acknowledged requests. If a host still has the "
                       "data directories of both its nodes, pass both");
    }
}

void recovery_hosts_warn_nodes(const struct ledger *l, const struct recovery *r)
{
    size_t node_count = 0;
    size_t member_count = 0;
    const struct ledger_node *nodes = ledger_nodes(l, &node_count);
    const struct ledger_institution *members = ledger_institutions(l, &member_count);
    for (size_t i = 0; i < member_count; i++) {
        const struct bytes name = members[i].name;
        const size_t voters = nodes_of(r->nodes, r->node_count, name);
        if (voters > 0 && nodes_of(nodes, node_count, name) == 0) {
            (void)complain(EXIT_DONE, "warning: %.*s ran no node, and would receive all data",
                           TEXT(name));
        }
        if (2 * voters > r->node_count) {
            (void)complain(EXIT_DONE,
                           "warning: %.*s would run most voters, and so commit requests that no "
                           "other institution has stored; with two hosts, each runs two nodes",
                           TEXT(name));
        }
    }
}
