/* Deploying contracts and setting their read policies. */
#include "base/require.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"
#include "rules/access/policy_leaks.h"
#include "rules/access/policy_renumber.h"

static bool policy_fits(struct deed *d)
{
    if (d->args[ARG_POLICY].size > READ_POLICY_BYTES_MAX) {
        deed_reject(d, "31.2", "args.policy: a read policy has at most %d bytes",
                    READ_POLICY_BYTES_MAX);
    }
    return d->clause == NULL;
}

/* ["policy_set","31",0,contract,version,revision,hash] */
static void policy_store(struct deed *d, const struct ledger_contract *contract, struct bytes text)
{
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

/* ---- what level 6 asks of a policy ---- */

static bool checks_policies(const struct deed *d)
{
    return ledger_level(d->l) >= LEVEL_6;
}

/* NULL if it does not compile. A later release may know later languages; this level does not. */
static struct rules_policy *policy_compiled(const struct rules_program *program, struct bytes text)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    const bool compiles = rules_policy_language(text) <= RULES_POLICY_HIDING &&
                          !failed(rules_policy_compile(program, text, &policy, &diag));
    return compiles ? policy : NULL;
}

/* Frees the policy. One that does not compile is stored as voted, and adds no readers. */
static bool policy_holds(struct deed *d, struct rules_policy *policy)
{
    struct errtext why;
    if (policy != NULL && failed(rules_policy_leaks_check(policy, &why))) {
        deed_reject(d, "31.4", "args.policy: %s", why.text);
    }
    rules_policy_free(policy);
    return d->clause == NULL;
}

struct deployment {
    struct deed *deed;
    struct buf kept; /* the policy of the replaced version, if the deployment brings none */
};

/* Appends the policy of the replaced version, if there is one. False: rejected. */
static bool read_previous_policy(struct deed *d, const struct rules_facts *next, struct buf *out)
{
    const struct ledger_contract *last =
        contracts_find(&d->l->contracts, next->contract, 0, UINT64_MAX);
    if (last == NULL) {
        return true;
    }
    if (read_policy_is_unfinished(d->l, last)) {
        deed_reject(d, "31.3",
                    "args.policy: missing, and the policy of version %llu was set in this block; "
                    "send the deployment again",
                    (unsigned long long)last->version);
        return false;
    }
    SCOPED(arena) a = arena_empty(2 * READ_POLICY_BYTES_MAX);
    struct ledger_read_policy stored;
    struct errtext why;
    if (failed(ledger_read_policy(d->l, last->name, last->version, &a, &stored, &why))) {
        die("state database: %s", why.text);
    }
    if (stored.text.size > 0) {
        rules_policy_renumber(stored.text, next->version, out);
    }
    return true;
}

/* Without this, a version that omits its policy would open all that the previous one had closed. */
static bool keep_policy(struct deployment *x, const struct rules_program *program)
{
    const struct rules_facts *facts = rules_program_facts(program);
    if (!read_previous_policy(x->deed, facts, &x->kept)) {
        return false;
    }
    if (x->kept.size == 0) {
        return true;
    }
    struct rules_policy *policy = policy_compiled(program, buf_bytes(&x->kept));
    if (policy == NULL) {
        deed_reject(x->deed, "31.3",
                    "args.policy: missing, and the policy of version %lld does not compile for "
                    "this version; deploy it with a policy of its own",
                    (long long)facts->replaces);
    }
    return policy_holds(x->deed, policy);
}

static bool deployment_has_policy(void *ctx, const struct rules_program *program)
{
    struct deployment *x = ctx;
    struct deed *d = x->deed;
    if (d->args[ARG_POLICY].size > 0) {
        return policy_holds(d, policy_compiled(program, d->args[ARG_POLICY]));
    }
    return d->early || keep_policy(x, program); /* the replaced version may be yet to come */
}

/* ---- the actions ---- */

static bool new_policy_holds(struct deed *d, const struct ledger_contract *contract)
{
    const struct bytes text = d->args[ARG_POLICY];
    return !checks_policies(d) || text.size == 0 ||
           policy_holds(d, policy_compiled(contract->program, text));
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
    } else if (policy_fits(d) && new_policy_holds(d, contract) && !d->trial) {
        buf_put_u8(&d->effects, '[');
        policy_store(d, contract, d->args[ARG_POLICY]);
        buf_put_u8(&d->effects, ']');
    }
}

static void deploy_effects(struct deed *d, const struct ledger_contract *contract,
                           struct bytes policy)
{
    buf_put_text(&d->effects, "[[\"contract\",\"1\",0,");
    json_put_string(&d->effects, contract->name);
    char day[11];
    rules_day_print(contract->effective, day);
    buf_printf(&d->effects, ",%llu,\"%s\",", (unsigned long long)contract->version, day);
    json_put_hex(&d->effects, bytes_of(contract->text_hash, sizeof(contract->text_hash)));
    buf_put_u8(&d->effects, ']');
    if (policy.size > 0) {
        buf_put_u8(&d->effects, ',');
        policy_store(d, contract, policy);
    }
    buf_put_u8(&d->effects, ']');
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
    struct deployment x = {d, buf_empty(2 * READ_POLICY_BYTES_MAX)};
    const struct deploy_check policy_check = {deployment_has_policy, &x};
    const struct deploy_check *last = checks_policies(d) ? &policy_check : NULL;
    const enum deploy_end end =
        d->early ? contracts_check_early(all, d->args[ARG_TEXT], height, last, &d->why)
                 : contracts_deploy(all, d->args[ARG_TEXT], height, last,
                                    d->trial ? NULL : d->l->batch, &contract, &d->why);
    if (end != DEPLOY_OK && end != DEPLOY_POLICY) {
        require((size_t)end < sizeof(CLAUSES) / sizeof(CLAUSES[0]));
        d->clause = CLAUSES[end];
    }
    if (end == DEPLOY_OK && !d->trial) {
        deploy_effects(d, contract, x.kept.size > 0 ? buf_bytes(&x.kept) : d->args[ARG_POLICY]);
    }
    buf_done(&x.kept);
}
