/* The planted bugs that the invariants of liveness.h must find. */
#include "server/checkpoint/signatures.h"
#include "server/monitor/mesh.h"
#include "tests/sim/product/bugs.h"

WRAP(void, step_down_second, struct node *n);
WRAP(uint32_t, mesh_healthy_voters, struct node *n, const struct consensus_status *s);
WRAP(void, consensus_arriving, struct consensus *c, uint64_t from);
WRAP(uint64_t, slow_link_first_unsent, struct consensus *c, uint64_t to, uint64_t first,
     uint64_t end);
WRAP(err, lost_tail_record, struct node *n, struct errtext *reterr);
WRAP(void, resend_acknowledged, struct consensus *c, const struct packet *rejection);
WRAP(bool, signatures_confirm, const struct node *n, const struct checkpoint_id *id,
     const uint64_t voters[], size_t voter_count, size_t needed);

void __wrap_step_down_second(struct node *n)
{
    if (!bugs_is(BUG_STALLED_LEADS)) {
        __real_step_down_second(n);
    }
}

uint32_t __wrap_mesh_healthy_voters(struct node *n, const struct consensus_status *s)
{
    return bugs_is(BUG_STALLED_COUNTS) ? s->voters : __real_mesh_healthy_voters(n, s);
}

void __wrap_consensus_arriving(struct consensus *c, uint64_t from)
{
    if (!bugs_is(BUG_BYTES_IGNORED)) {
        __real_consensus_arriving(c, from);
    }
}

uint64_t __wrap_slow_link_first_unsent(struct consensus *c, uint64_t to, uint64_t first,
                                       uint64_t end)
{
    return bugs_is(BUG_ENTRIES_REPEATED) ? first : __real_slow_link_first_unsent(c, to, first, end);
}

err __wrap_lost_tail_record(struct node *n, struct errtext *reterr)
{
    return bugs_is(BUG_INCOMPLETE_VOTES) ? err_ok() : __real_lost_tail_record(n, reterr);
}

void __wrap_resend_acknowledged(struct consensus *c, const struct packet *rejection)
{
    if (!bugs_is(BUG_TAIL_UNRESTORED)) {
        __real_resend_acknowledged(c, rejection);
    }
}

bool __wrap_signatures_confirm(const struct node *n, const struct checkpoint_id *id,
                               const uint64_t voters[], size_t voter_count, size_t needed)
{
    return !bugs_is(BUG_SIGNATURES_IGNORED) &&
           __real_signatures_confirm(n, id, voters, voter_count, needed);
}
