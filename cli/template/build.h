/* Builds a checked contract from a template: its first version, or the next one. */
#ifndef CLI_TEMPLATE_BUILD_H
#define CLI_TEMPLATE_BUILD_H

#include "cli/template/conditions.h"

struct template_build {
    struct template_output output;
    struct contract_template compiled; /* close it, even after a failure */
    struct violation *violations;      /* they do not fail the build, */
    const char *missing;               /* nor do these keys of required settings; or "" */
};

/* Renders and compiles version 1, or the version after the source `previous`; upgrade.h finds the
 * settings of that one. Fails with INVALID or LIMIT. */
err template_build(const struct contract_template *t, const struct template_settings *settings,
                   struct bytes previous, const struct rules_env *env, struct template_build *ret,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
