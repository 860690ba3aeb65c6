#include "proto/margin.h"

#include "base/limits.h"
#include "base/require.h"

uint32_t margin_of_commits(uint32_t voters, uint32_t working)
{
    const uint32_t quorum = voters / 2 + 1;
    return working > quorum ? working - quorum : 0;
}

/* The nodes of the institution at that index; 0 unless this is its first. */
static uint32_t nodes_of(const struct bytes signers[], size_t count, size_t index)
{
    uint32_t nodes = 0;
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(signers[i], signers[index])) {
            if (i < index) {
                return 0;
            }
            nodes++;
        }
    }
    return nodes;
}

struct receipt_margin margin_of_receipts(const struct bytes signers[], size_t count,
                                         uint32_t institutions, uint32_t commit_margin)
{
    require(count <= NODES_MAX);
    struct receipt_margin m = {.needed = institutions / 2 + 1};
    uint32_t with_nodes[NODES_MAX + 1] = {0}; /* institutions, by their number of nodes */
    for (size_t i = 0; i < count; i++) {
        const uint32_t nodes = nodes_of(signers, count, i);
        with_nodes[nodes]++;
        m.cosigners += nodes > 0;
    }
    if (m.cosigners < m.needed) {
        return m;
    }
    /* In the worst case, the institutions with the fewest nodes fail first. */
    uint32_t fatal = 0;
    for (uint32_t nodes = 1, left = m.cosigners - m.needed + 1; left > 0; nodes++) {
        require(nodes <= NODES_MAX);
        const uint32_t lost = with_nodes[nodes] < left ? with_nodes[nodes] : left;
        fatal += lost * nodes;
        left -= lost;
    }
    m.failures = fatal - 1 < commit_margin ? fatal - 1 : commit_margin;
    return m;
}
