#include "cli/genesis/genesis_level.h"

#include "cli/common/current_level.h"
#include "cli/genesis/genesis_spec.h"
#include "ledger/state/level.h"

err genesis_level_set(const struct given *g, struct genesis *to, struct errtext *reterr)
{
    to->level = to->draft || given_has(g, "draft") ? LEVEL_KNOWN : level_current();
    to->draft = ledger_level_facts(to->level)->draft;
    to->strict_reads = true;
    if (to->contract_count + genesis_annex_count(to) > GENESIS_CONTRACTS_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "too many contracts and read policies: a genesis holds %d in all; deploy "
                        "the others later",
                        GENESIS_CONTRACTS_MAX - to->strict_reads);
    }
    return genesis_spec_check_policies(to, reterr);
}

err genesis_level_check(const struct genesis *g, struct errtext *reterr)
{
    const uint32_t level = g->level == 0 ? 1 : g->level;
    const struct ledger_level_facts *facts = ledger_level_facts(level);
    if (facts == NULL) {
        return err_fail(
            reterr, ERR_UNSUPPORTED,
            "it founds a ledger of level %u, and this release knows the levels 1 to %d: "
            "install the release with which it was made",
            level, LEVEL_KNOWN);
    }
    if (level < level_current() || !g->strict_reads) {
        return err_fail(reterr, ERR_UNSUPPORTED,
                        "an earlier release has made it, with a feature level below %u or without "
                        "strict reads: make the genesis again with this release",
                        level_current());
    }
    if (facts->draft && !g->draft) {
        return err_fail(reterr, ERR_INVALID,
                        "level %u (%s) is a draft until release %s: what it decides may still "
                        "change, and then no later release reads a ledger founded now. For a test "
                        "ledger add --draft, which marks it permanently",
                        level, facts->brings, facts->release);
    }
    return err_ok();
}
