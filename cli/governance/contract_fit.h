/* Predicts whether a ledger would take a contract version, and finds the commands after which it
 * would. It makes the checks of contracts_deploy that depend on the ledger: feature level,
 * measures, predecessor, and `uses` in both directions. */
#ifndef CLI_GOVERNANCE_CONTRACT_FIT_H
#define CLI_GOVERNANCE_CONTRACT_FIT_H

#include "cli/governance/version_list.h"

struct fit_contract {
    const char *name;
    struct bytes text;  /* in a proposal; empty: the ledger is asked for it */
    bool reads_nothing; /* it is known to have no `uses`, and is not fetched again */
    struct fit_contract *next;
};

struct fit_target {
    struct session *session;
    const struct rules_registry *registry;
    uint32_t level;
    struct fit_contract *contracts;
    /* The version is only being written. Its predecessor and measures may yet be deployed, and so
     * may the contracts that a first version reads. */
    bool draft;
    bool without_vote; /* commands name `contract deploy` rather than a proposal */
    const char *file;  /* commands name the delivered files beside this one; may be NULL */
};

struct obstacle {
    const char *reason;   /* the first obstacle found, or NULL if the version fits */
    const char *commands; /* that remove all of them, each on a new line; may be empty */
};

/* Sets the session, and adds the listed contracts; allocates from the list's arena. */
void fit_target_add_list(struct fit_target *t, const struct version_list *deployed);

/* The same after listing them into `a`; also sets the level. */
err fit_target_fetch(struct session *s, struct arena *a, struct fit_target *t) ERR_MUST_USE;

/* Takes a proposed version for the latest one of its contract. */
void fit_target_expect(struct fit_target *t, struct bytes name, struct bytes text, struct arena *a);

/* Fails with INVALID if no ledger would compile the text. reterr must be the session's
 * `why`. */
err contract_fit(struct fit_target *t, const struct template_source *version, struct arena *a,
                 struct obstacle *ret, struct errtext *reterr) ERR_MUST_USE;

/* Fails with CONFLICT if the version does not fit, after printing the commands that make it fit.
 * They end with `last`, which is the caller's own command. */
err contract_fit_require(struct fit_target *t, const struct template_source *version,
                         const char *last, struct arena *a) ERR_MUST_USE;

/* The command that upgrades a contract which was made from a template. */
const char *fit_upgrade_command(const char *template_name, struct bytes contract, struct arena *a);

/* The command that deploys or proposes a file. */
const char *fit_deploy_command(const struct fit_target *t, const char *path, struct arena *a);

#endif
