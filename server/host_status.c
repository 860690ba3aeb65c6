/* The functions of host.h that call no other part of the server: leader and refused frames. */
#include "base/log.h"
#include "server/host.h"
#include "server/parts.h"

bool host_leads(const struct node *n)
{
    return consensus_ready(n->consensus);
}

uint64_t host_leader(const struct node *n)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    return s.leader;
}

uint64_t host_leader_of(const struct node *n, uint64_t term)
{
    bool known = term != 0 && n->leaders[term % LEADERS_KEPT].term == term;
    return known ? n->leaders[term % LEADERS_KEPT].leader : 0;
}

void host_frame_refused(struct node *n, uint64_t from, const char *why)
{
    n->frames_refused++;
    if ((n->frames_refused & (n->frames_refused - 1)) == 0) {
        log_warn("a frame of node %llu was refused (%llu so far of all nodes): %s",
                 (unsigned long long)from, (unsigned long long)n->frames_refused, why);
    }
}
