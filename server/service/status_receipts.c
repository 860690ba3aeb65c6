#include "server/service/status_receipts.h"

#include "ledger/state/institutions.h"
#include "proto/margin.h"
#include "server/monitor/mesh.h"
#include "server/parts.h"

struct signed_sizes {
    uint64_t oldest, newest; /* oldest is 0 until HEADS_KEPT heads are known */
};

static struct signed_sizes sizes_of(const struct heads_signer *signer)
{
    struct signed_sizes sizes = {.oldest = UINT64_MAX};
    for (size_t k = 0; k < HEADS_KEPT; k++) {
        const uint64_t size = signer->said[k].head.size;
        sizes.oldest = size < sizes.oldest ? size : sizes.oldest;
        sizes.newest = size > sizes.newest ? size : sizes.newest;
    }
    return sizes;
}

/* A node whose apply is paused still votes, but signs nothing, long before an alarm says so. It has
 * then missed all the heads that are kept of some other node. */
static bool signs_current_heads(const struct heads_plan *plan, uint64_t id)
{
    const struct heads_signer *own = NULL;
    uint64_t expected = 0;
    for (const struct heads_signer *s = plan->signers; s < plan->signers + plan->signer_count;
         s++) {
        const uint64_t oldest = s->counts ? sizes_of(s).oldest : 0;
        expected = oldest > expected ? oldest : expected;
        own = s->id == id ? s : own;
    }
    return own != NULL && own->counts && sizes_of(own).newest >= expected;
}

static bool cosigns(const struct node *n, const struct node_status *node)
{
    return node->role != NODE_ROLE_UNKNOWN && node->role != NODE_ROLE_CATCHING_UP &&
           !mesh_reports(n, node->id, ALARM_HEAD_KEY, node->id) &&
           signs_current_heads(&n->heads.plan, node->id);
}

void status_add_receipt_margin(struct node *n, const struct consensus_status *s,
                               struct status_reply *r)
{
    uint64_t ids[NODES_MAX];
    struct bytes signers[NODES_MAX];
    uint32_t count = 0;
    size_t institutions = 0;
    for (size_t i = 0; i < r->node_count; i++) {
        if (cosigns(n, &r->nodes[i])) {
            ids[count++] = r->nodes[i].id;
        }
    }
    count = mesh_keep_healthy(n, s, ids, count);
    for (uint32_t i = 0; i < count; i++) {
        signers[i] = members_find(n, ids[i])->institution;
    }
    (void)ledger_institutions(n->ledger, &institutions);
    r->institutions = (uint32_t)institutions;
    const struct receipt_margin m =
        margin_of_receipts(signers, count, r->institutions, r->failures_survived);
    r->cosigners_needed = m.needed;
    r->cosigners = m.cosigners;
    r->receipt_failures_survived = m.failures;
}
