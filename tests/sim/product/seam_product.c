/* Where the checks look into the product: as it opens its parts, and when a block is applied.
 * Nothing is changed here, but that accounts are written after fewer postings, and that an older
 * release knows fewer levels. */
#include <stddef.h>
#include <string.h>

#include "base/require.h"
#include "consensus/consensus.h"
#include "server/heads/heads_plan.h"
#include "server/members/levels.h"
#include "server/parts.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/clock_faults.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/releases.h"
#ifdef SIM_PLANTED
#include "tests/sim/product/bugs.h"
#endif

enum { ACCOUNTS_LAG = 50 }; /* a history has some hundred postings */

err __real_consensus_open(const struct consensus_host *host,
                          const struct consensus_options *options,
                          const struct consensus_disk *disk, struct consensus **ret,
                          struct errtext *reterr);
err __wrap_consensus_open(const struct consensus_host *host,
                          const struct consensus_options *options,
                          const struct consensus_disk *disk, struct consensus **ret,
                          struct errtext *reterr);
void __real_consensus_close(struct consensus *c);
void __wrap_consensus_close(struct consensus *c);
err __real_ledger_open(struct kv *kv, struct bytes genesis, const struct ledger_options *options,
                       struct ledger **ret, struct errtext *reterr);
err __wrap_ledger_open(struct kv *kv, struct bytes genesis, const struct ledger_options *options,
                       struct ledger **ret, struct errtext *reterr);
void __real_ledger_close(struct ledger *l);
void __wrap_ledger_close(struct ledger *l);
const struct ledger_result *__real_ledger_apply_finish(struct ledger *l);
const struct ledger_result *__wrap_ledger_apply_finish(struct ledger *l);
err __real_ledger_block_apply(struct ledger *l, const struct ledger_input *input,
                              const struct ledger_result **ret, struct errtext *reterr);
err __wrap_ledger_block_apply(struct ledger *l, const struct ledger_input *input,
                              const struct ledger_result **ret, struct errtext *reterr);
bool __real_levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret);
bool __wrap_levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret);
uint64_t __real_clocks_leader(struct node *n);
uint64_t __wrap_clocks_leader(struct node *n);
bool __real_ledger_apply_void(struct ledger *l, uint64_t raft_index);
bool __wrap_ledger_apply_void(struct ledger *l, uint64_t raft_index);
void __real_heads_plan_signing(struct heads_plan *p, uint64_t size, uint64_t now_ns);
void __wrap_heads_plan_signing(struct heads_plan *p, uint64_t size, uint64_t now_ns);

err __wrap_consensus_open(const struct consensus_host *host,
                          const struct consensus_options *options,
                          const struct consensus_disk *disk, struct consensus **ret,
                          struct errtext *reterr)
{
    struct machine *m = machine_running();
#ifdef SIM_PLANTED
    struct consensus_host other_host = *host;
    struct consensus_options other_options = {0};
    /* The node was built without the switches: they are not in what it passes. */
    memcpy(&other_options, options, offsetof(struct consensus_options, switches_off));
    bugs_consensus(&other_host, &other_options);
    host = &other_host;
    options = &other_options;
    m->bug_ctx = host->ctx;
#endif
    TRY(__real_consensus_open(host, options, disk, ret, reterr));
    m->consensus = *ret;
    return err_ok();
}

void __wrap_consensus_close(struct consensus *c)
{
    machine_running()->consensus = NULL;
    __real_consensus_close(c);
}

err __wrap_ledger_open(struct kv *kv, struct bytes genesis, const struct ledger_options *options,
                       struct ledger **ret, struct errtext *reterr)
{
    struct ledger_options hasty = *options;
    hasty.accounts_lag = ACCOUNTS_LAG;
    hasty.level_known = machine_running()->old_release ? 1 : 0;
    TRY(__real_ledger_open(kv, genesis, &hasty, ret, reterr));
    machine_running()->ledger = *ret;
    if (!machine_running()->desk) {
        check_state_opened(machine_running());
        releases_check_level(machine_running());
        model_check_book(machine_running());
    }
    return err_ok();
}

void __wrap_ledger_close(struct ledger *l)
{
    machine_running()->ledger = NULL;
    __real_ledger_close(l);
}

const struct ledger_result *__wrap_ledger_apply_finish(struct ledger *l)
{
    struct machine *m = machine_running();
    const struct ledger_result *result = __real_ledger_apply_finish(l);
    if (m->desk) {
        require(result != NULL);
        m->ledger = l;
        model_recomputed(m, result);
        return result;
    }
    require(m->ledger == l);
    if (!m->dead && result != NULL) { /* NULL: its disk refused the block */
        check_applied(m, result);
        releases_check_level(m);
    }
    return result;
}

/* Only for the document of a recovery, on an operator's desk. */
err __wrap_ledger_block_apply(struct ledger *l, const struct ledger_input *input,
                              const struct ledger_result **ret, struct errtext *reterr)
{
    struct machine *m = machine_running();
    require(m->desk);
    TRY(__real_ledger_block_apply(l, input, ret, reterr));
    m->ledger = l;
    model_recomputed(m, *ret);
    return err_ok();
}

uint64_t __wrap_clocks_leader(struct node *n)
{
    return clock_faults_stamp(machine_running(), __real_clocks_leader(n));
}

bool __wrap_ledger_apply_void(struct ledger *l, uint64_t raft_index)
{
    const struct machine *m = machine_running();
    if (!m->dead) { /* every leader here is honest */
        violation(m->world, "node %llu passes over entry %llu, which is no block",
                  (unsigned long long)m->id, (unsigned long long)raft_index);
    }
    return __real_ledger_apply_void(l, raft_index);
}

bool __wrap_levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret)
{
    bool admitted = __real_levels_admit(n, a, ret);
#ifdef SIM_PLANTED
    admitted = admitted || bugs_admit_level(a);
#endif
    if (admitted && a->raises_to != 0 && n->role == CONSENSUS_LEADER) {
        releases_admitted(machine_running());
    }
    return admitted;
}

void __wrap_heads_plan_signing(struct heads_plan *p, uint64_t size, uint64_t now_ns)
{
    if (!machine_running()->dead) {
        check_signing(machine_running(), size);
    }
    __real_heads_plan_signing(p, size, now_ns);
}
