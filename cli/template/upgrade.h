/* Plans the versions that change a contract from a day on. The ledger applies the version with the
 * latest effective date, and the higher one of a tie. So a change from day D takes one version for
 * D and one for each later effective date; otherwise it would end on that date.
 *
 * A plan depends only on the deployed versions. Once its first step is deployed, the same request
 * yields the remaining steps. */
#ifndef CLI_TEMPLATE_UPGRADE_H
#define CLI_TEMPLATE_UPGRADE_H

#include "cli/template/template.h"

/* A date further ahead is probably mistyped, and is not worth a vote with every upgrade. */
enum { UPGRADE_HORIZON_DAYS = 731 };

enum { UPGRADE_STEPS_MAX = 32 }; /* so that their sources fit the template's arena */

struct deployed_version {
    int64_t number;
    int32_t effective;
};

struct version_history {
    const struct deployed_version *versions; /* by number; at least one */
    size_t count;
    bool partial; /* earlier versions exist, but are not available */
    int32_t today;
    err (*source)(void *ctx, int64_t number, struct bytes *ret, struct errtext *reterr);
    void *ctx;
};

struct upgrade_request {
    const struct template_settings *changes;    /* including the effective date */
    const struct template_settings *safeguards; /* for versions that lack them; may be NULL */
    const struct rules_env *env;
    bool drop_pending;   /* discard the settings of pending versions from that date on */
    bool repair;         /* also replace versions that have begun */
    bool even_unchanged; /* a new date gets a version anyway; a plan without a step fails */
};

/* A new term that gets the template's value for upgrades, because the request does not set it. */
struct withheld_default {
    const struct withheld_default *next;
    const struct template_setting *term; /* the template's default */
};

struct upgrade_step {
    struct upgrade_step *next;
    int32_t effective;
    int64_t based_on; /* the version whose settings it continues */
    struct template_settings settings;
    const char *overridden; /* "terms.vat, parties.payer": pending changes that are lost; or "" */
    const struct withheld_default *withheld;
};

struct upgrade_plan {
    struct upgrade_step *first; /* in date order; NULL: nothing changes */
    bool repairable;            /* there is no step, but a repair would change earlier days */
};

/* All other values, and all earlier ones, stay as they are, even where the template's default has
 * changed. The plan is in the template's arena. Fails with INVALID or LIMIT. */
err template_upgrade_plan(const struct contract_template *t, const struct version_history *history,
                          const struct upgrade_request *request, struct upgrade_plan *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* Adds to *ret what keeps the values of `old` under the template `t`: the recorded settings that
 * still exist, and the old values of defaults that differ. Fails with LIMIT. */
err template_inherit_settings(const struct contract_template *t,
                              const struct contract_template *old,
                              const struct template_settings *recorded,
                              struct template_settings *ret, struct errtext *reterr) ERR_MUST_USE;

/* Among the first `count` versions; NULL before the earliest. */
const struct deployed_version *version_in_force(const struct version_history *h, size_t count,
                                                int32_t day);

/* The first effective date after a day, or INT32_MAX. */
int32_t version_next_date(const struct version_history *h, int32_t day);

/* The first version, current or due within the horizon, that takes over from a newer one: the sign
 * of an unfinished plan. NULL if there is none. Does not use `source`. */
const struct deployed_version *version_history_unfinished(const struct version_history *history);

#endif
