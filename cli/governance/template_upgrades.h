/* Finds the deployed contracts that were made from a template, and renders their next versions. */
#ifndef CLI_GOVERNANCE_TEMPLATE_UPGRADES_H
#define CLI_GOVERNANCE_TEMPLATE_UPGRADES_H

#include "cli/governance/templates.h"

enum upgrade_state {
    UPGRADE_READY,
    UPGRADE_DEFERRED, /* ready, but the limit of open proposals is reached */
    UPGRADE_PENDING,  /* a proposal for this contract is open */
    UPGRADE_CURRENT,
    UPGRADE_FAILED,
};

/* In the words of `proposal show`. NULL: the setting is not given, so its default counts. */
struct setting_change {
    const char *key, *before, *after;
    struct setting_change *next;
};

struct template_upgrade {
    const char *contract;
    enum upgrade_state state;
    const char *detail;
    struct setting_change *changes;    /* with --dry-run: against the version that it continues */
    struct bytes args;                 /* of contract_deploy, if ready */
    struct template_upgrade *follower; /* from level 5 on, the contract's next version, or NULL */
    struct template_upgrade *next;
};

/* Reads the options of `proposal new upgrades`. `institution` will propose; NULL if unknown. The
 * list is in the input's arena, and may be empty. Resets the session's arena. */
err template_upgrades_plan(struct session *s, struct template_input *in, const char *institution,
                           struct template_upgrade **ret) ERR_MUST_USE;

/* Whether a version's read policy was voted separately, so that an upgrade must not replace it
 * unnoticed. */
struct get_contract_reply;
bool template_has_own_policy(const struct contract_template *t,
                             const struct get_contract_reply *deployed);

#endif
