/* Opens the template and the settings that a command line names. */
#ifndef CLI_GOVERNANCE_TEMPLATES_H
#define CLI_GOVERNANCE_TEMPLATES_H

#include <jansson.h>

#include "cli/common/session.h"
#include "cli/template/build.h"
#include "cli/template/upgrade.h"

/* For option tables. */
#define USES_OPTION                                                                                \
    {"uses", "CONTRACT[=NAME]",                                                                    \
     "also read this optional contract, such as registry.mandates; NAME: its\n"                    \
     "name on your ledger",                                                                        \
     true}

#define DROP_PENDING_OPTION                                                                        \
    {"drop-pending", NULL, "discard the settings of pending versions from that day on", false}
#define REPAIR_OPTION                                                                              \
    {"repair", NULL, "also replace versions that have begun; past terms cannot change", false}

struct template_input {
    struct arena arena;
    struct rules_registry *registry, *default_registry;
    struct rules_env env; /* of the ledger that the output is for */
    uint32_t level;       /* its feature level, which can be above that of the language */
    struct contract_template from;
    struct template_settings settings;
    struct template_settings safeguards; /* optional_contracts.h */
};

/* Fails with INVALID if the rendered read policy needs a higher feature level than the ledger
 * has. */
err template_check_level(const struct template_input *in, const struct template_build *built,
                         struct errtext *reterr) ERR_MUST_USE;

/* Reads the first argument, --settings, --uses and --effective, and runs the template's tests.
 * Without a session, the target has the highest level and the measures of --registry. Close the
 * result even after a failure. With a session, reterr must be its `why`. */
err template_input_open(const struct given *g, struct session *s, struct template_input *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* The same for a template and a settings file (or NULL) that the caller names. */
err template_input_open_named(const struct given *g, struct session *s, const char *name,
                              const char *settings, struct template_input *ret,
                              struct errtext *reterr) ERR_MUST_USE;

void template_input_close(struct template_input *in);

/* The input's settings as changes, with --drop-pending and --repair. */
struct upgrade_request template_upgrade_request(const struct given *g,
                                                const struct template_input *in);

/* The contract that an upgrade continues. */
struct upgrade_base {
    const struct version_history *history;
    int64_t version;   /* the latest, */
    struct bytes text; /* and its source */
    struct upgrade_request request;
};

/* Renders the first step of an upgrade; no text if none is needed. */
err template_render_upgrade(const struct upgrade_base *base,
                            const struct contract_template *candidate,
                            const struct template_settings *changes, struct template_source *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* Warns if a step discards changes that were voted for its day. */
void template_warn_overridden(const struct upgrade_step *step);

/* Says which new terms do not get their default, and how to choose it. */
void template_note_withheld(const struct upgrade_step *step, struct arena *a);

/* Reads a file that is not empty and no larger than a contract. */
err template_file_read(const char *path, struct arena *a, struct bytes *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* Fails with INVALID if the file exists with other content, and --force is not given. */
err template_check_overwrite(const struct given *g, const char *path, struct bytes content,
                             struct arena *a, struct errtext *reterr) ERR_MUST_USE;

/* INVALID for missing settings, a violated condition, or a fault of the worked example. Further
 * violated conditions are printed. */
err template_check_values(const struct contract_template *from, const struct template_build *built,
                          struct errtext *reterr) ERR_MUST_USE;

/* Prints the notes and warnings about a rendered contract. Returns the warnings as a new array. */
json_t *template_report(struct template_input *in, const struct template_build *built);

/* Its worked example, safe to print. */
const char *template_example_text(struct template_input *in, const struct template_build *built);

#endif
