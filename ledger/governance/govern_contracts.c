/* Deploying contracts and setting their read policies. */
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"

static bool policy_fits(struct deed *d)
{
    if (d->args[ARG_POLICY].size > READ_POLICY_BYTES_MAX) {
        deed_reject(d, "31.2", "args.policy: a read policy has at most %d bytes",
                    READ_POLICY_BYTES_MAX);
    }
    return d->clause == NULL;
}

/* ["policy_set","31",0,contract,version,revision,hash] */
static void policy_store(struct deed *d, const struct ledger_contract *contract)
{
    const struct bytes text = d->args[ARG_POLICY];
    const uint64_t revision = read_policy_put(d->l, contract, text);
    uint8_t hash[SHA256_SIZE];
    sha256(text.data, text.size, hash);
    buf_put_text(&d->effects, "[\"policy_set\",\"31\",0,");
    json_put_string(&d->effects, contract->name);
    buf_printf(&d->effects, ",%llu,%llu,", (unsigned long long)contract->version,
               (unsigned long long)revision);
    json_put_hex(&d->effects, bytes_of(hash, sizeof(hash)));
    buf_put_u8(&d->effects, ']');
}

void govern_policy_set(struct deed *d)
{
    const int64_t version = d->numbers[ARG_VERSION];
    const struct ledger_contract *contract =
        version <= 0 ? NULL
                     : contracts_find(&d->l->contracts, d->args[ARG_CONTRACT], (uint64_t)version,
                                      next_height(d->l));
    if (contract == NULL) {
        deed_reject(d, "31.1",
                    "args.contract: version %lld of this contract is not deployed; see `concordat "
                    "contract list`",
                    (long long)version);
    } else if (policy_fits(d) && !d->trial) {
        buf_put_u8(&d->effects, '[');
        policy_store(d, contract);
        buf_put_u8(&d->effects, ']');
    }
}

void govern_deploy(struct deed *d)
{
    static const char *const CLAUSES[] = {"1", "1.1", "1.2", "1.3", "1.4", "1.5", "1.6"};
    const struct ledger_contract *contract = NULL;
    if (!policy_fits(d)) {
        return;
    }
    require(d->trial || !d->early);
    struct contracts *all = &d->l->contracts;
    const uint64_t height = d->l->apply.head.height;
    const enum deploy_end end =
        d->early ? contracts_check_early(all, d->args[ARG_TEXT], height, &d->why)
                 : contracts_deploy(all, d->args[ARG_TEXT], height, d->trial ? NULL : d->l->batch,
                                    &contract, &d->why);
    require((size_t)end < sizeof(CLAUSES) / sizeof(CLAUSES[0]));
    if (end != DEPLOY_OK) {
        d->clause = CLAUSES[end];
    }
    if (end != DEPLOY_OK || d->trial) {
        return;
    }
    buf_put_text(&d->effects, "[[\"contract\",\"1\",0,");
    json_put_string(&d->effects, contract->name);
    char day[11];
    rules_day_print(contract->effective, day);
    buf_printf(&d->effects, ",%llu,\"%s\",", (unsigned long long)contract->version, day);
    json_put_hex(&d->effects, bytes_of(contract->text_hash, sizeof(contract->text_hash)));
    buf_put_u8(&d->effects, ']');
    if (d->args[ARG_POLICY].size > 0) {
        buf_put_u8(&d->effects, ',');
        policy_store(d, contract);
    }
    buf_put_u8(&d->effects, ']');
}
