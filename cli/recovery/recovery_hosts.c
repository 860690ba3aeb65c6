#include "cli/recovery/recovery_hosts.h"

#include "cli/common/command.h"
#include "cli/governance/sentences.h"
#include "cli/recovery/recovery_members.h"
#include "input/json_access.h"

void recovery_hosts_warn_sources(const json_t *annex)
{
    if (recovery_members_hosts(json_object_get(annex, "members")) == 2 &&
        json_get_int(annex, "logs") < 2) {
        report_warning("one node can lack acknowledged requests. If a host still has the "
                       "data directories of both its nodes, pass both to `recovery propose`");
    }
}

static size_t nodes_of(const struct recovery *r, size_t count, struct bytes institution)
{
    size_t found = 0;
    for (size_t i = 0; i < count; i++) {
        found += bytes_equal(r->nodes[i].institution, institution);
    }
    return found;
}

void recovery_hosts_warn_nodes(const json_t *annex, const struct recovery *r)
{
    for (size_t i = 0; i < r->node_count; i++) {
        const struct bytes name = r->nodes[i].institution;
        if (nodes_of(r, i, name) > 0) {
            continue;
        }
        if (recovery_members_is_non_hosting(json_object_get(annex, "members"), name)) {
            sentences_warn(HOST_WARNING_NEW, name);
        }
        if (2 * nodes_of(r, r->node_count, name) > r->node_count) {
            sentences_warn(HOST_WARNING_MOST_VOTERS, name);
        }
    }
}
