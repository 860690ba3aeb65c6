/* Renders a template by replacing tokens. The output depends only on the template, the settings and
 * the version. Voters compare it byte for byte, so it must not change between releases. */
#ifndef CLI_TEMPLATE_RENDER_H
#define CLI_TEMPLATE_RENDER_H

#include "cli/template/template.h"

struct template_output {
    struct template_source source;     /* the contract and its policy, without tests */
    struct template_settings settings; /* as recorded in its header */
    const char *merged_signers; /* "correct, refund": events in which one party has two roles */
};

/* The result is not compiled; template_open does that. Fails with INVALID or LIMIT. */
err template_render(const struct contract_template *t, const struct template_settings *settings,
                    int64_t version, struct template_output *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* For a worked example: the contract with its tests and without a header, and its example file. */
err template_render_with_tests(const struct contract_template *t,
                               const struct template_settings *checked, struct template_source *ret,
                               struct errtext *reterr) ERR_MUST_USE;

#endif
