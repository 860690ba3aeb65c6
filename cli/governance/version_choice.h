/* The one rule for delivered contracts and templates: if a version cannot follow what the ledger
 * has, take the newest earlier release's that can, say so, and name the commands that lead on. So a
 * script keeps working when a release adds a version that needs other upgrades first.
 *
 * Only what is byte for byte as delivered is replaced, and only by what is compiled into this
 * program, so a voter verifies the result like any other. If no version fits, the wanted one
 * stands. */
#ifndef CLI_GOVERNANCE_VERSION_CHOICE_H
#define CLI_GOVERNANCE_VERSION_CHOICE_H

#include "cli/governance/contract_fit.h"

struct version_request {
    const struct contract_template *wanted; /* its arena holds the choice */
    const struct template_settings *settings;
    /* The contract and policy that would be deployed with a candidate; no text if the ledger needs
     * none. INVALID and LIMIT rule an earlier version out. */
    err (*render)(void *ctx, const struct contract_template *candidate,
                  const struct template_settings *settings, struct template_source *ret,
                  struct errtext *reterr);
    void *ctx;
};

struct version_choice {
    struct obstacle obstacle; /* of the wanted version */
    bool replaced;
    /* Only if replaced: */
    struct contract_template earlier;  /* close it in any case, before the wanted one */
    struct template_settings settings; /* without defaults that only the wanted version has */
    struct template_source rendered;
    const char *notice; /* one line for the user */
};

/* Fails if the wanted version does not render. With a session, reterr must be its `why`. */
err version_choose(struct fit_target *t, const struct version_request *request,
                   struct version_choice *ret, struct errtext *reterr) ERR_MUST_USE;

/* Prints the notice or the obstacle, and the commands that lead to the wanted version, which end
 * with `last`. Silent if nothing is replaced and no command helps. */
void version_choice_warn(const struct version_choice *c, const char *contract, const char *last);

/* Whether the rule applies to a file and its policy, which may be empty: an unedited delivered
 * contract, or the unedited first version that `contract new` has rendered from one. */
bool version_file_is_delivered(const struct template_source *file, struct arena *a);

/* Applies the rule to such a file, and warns. If it is replaced, *file is the earlier version, in
 * `a`. Any other file stays as it is. */
err version_choose_file(struct fit_target *t, struct template_source *file, struct arena *a,
                        struct errtext *reterr) ERR_MUST_USE;

#endif
