/* Opens the template and the settings that a command line names. */
#ifndef CLI_GOVERNANCE_TEMPLATES_H
#define CLI_GOVERNANCE_TEMPLATES_H

#include "cli/common/session.h"
#include "formats/template/build.h"

struct template_input {
    struct arena arena;
    struct rules_registry *registry, *default_registry;
    struct rules_env env; /* of the ledger that the output is for */
    struct contract_template from;
    struct template_settings settings;
};

/* Reads the first argument, --settings and --effective, and runs the template's tests. Without a
 * session, the target has the highest level and the measures of --registry. Close the result even
 * after a failure. With a session, reterr must be its `why`. */
err template_input_open(const struct given *g, struct session *s, struct template_input *ret,
                        struct errtext *reterr) ERR_MUST_USE;

void template_input_close(struct template_input *in);

/* Reads a file that is not empty and no larger than a contract. */
err template_file_read(const char *path, struct arena *a, struct bytes *ret,
                       struct errtext *reterr) ERR_MUST_USE;

#endif
