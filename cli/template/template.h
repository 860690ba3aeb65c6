/* A contract source used as a template: its program, its read policy and what can be set in them.
 * Everything in this folder allocates from the template's arena. */
#ifndef CLI_TEMPLATE_TEMPLATE_H
#define CLI_TEMPLATE_TEMPLATE_H

#include "cli/template/optional.h"
#include "cli/template/settings.h"
#include "rules/rules.h"

/* For a few copies of the tokens of the largest contract. */
enum { TEMPLATE_ARENA_MAX = 512 << 20, TEMPLATE_NAME_MAX = 64 };

struct template_source {
    const char *name;          /* the file's stem */
    struct bytes text, policy; /* the policy may be empty */
    struct bytes conditions;   /* on its terms; may be empty */
    struct bytes exact;        /* only of released templates; see exact.h */
    struct bytes example;      /* the test file with its worked example; may be empty */
    bool delivered;
    const char *release; /* "0.3" for a delivered source of contracts/released; otherwise NULL */
};

/* Compiled in from contracts/: first the current ones, then the releases, newest first. */
extern const struct template_source TEMPLATES[];
extern const size_t TEMPLATES_CURRENT, TEMPLATES_COUNT;

/* A delivered template, or NULL. */
const struct template_source *template_by_name(const char *name);
const struct template_source *template_by_hash(const char *sha256_hex);

/* The delivered template with this text, unless the source has a policy of its own; or NULL. */
const struct template_source *template_unedited(const struct template_source *source);

/* The version before an element of TEMPLATES, as the last release that had it; or NULL. */
const struct template_source *template_earlier(const struct template_source *delivered);

const char *template_hash(struct bytes text, struct arena *a);

/* The hash that rendered contracts record. A delivered template that has only lost its tests since
 * a release renders the same contracts as before, so it keeps the hash of that release's file. */
const char *template_identity(const struct template_source *source, struct arena *a);

struct contract_template {
    struct template_source source;
    struct arena *arena;
    struct rules_registry *registry; /* owned; NULL if no measure was missing */
    struct rules_program *program;   /* owned */
    struct rules_program *example;   /* owned; see template_open_example */
    const char *missing_measures;    /* lines `measure CHF to 0.01` that the environment lacks */
    struct optional_parts optional;
    struct template_settings defaults;
    struct rules_diag diag; /* why it does not compile; otherwise its line is 0 */
};

/* Compiles a source. The environment's registry must outlive the result, which must be closed even
 * after a failure. Fails with INVALID or LIMIT. */
err template_open(const struct template_source *source, const struct rules_env *env,
                  struct arena *a, struct contract_template *ret,
                  struct errtext *reterr) ERR_MUST_USE;

/* The same, and compiles the source's example file unless the contract has tests of its own. */
err template_open_example(const struct template_source *source, const struct rules_env *env,
                          struct arena *a, struct contract_template *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* The set of optional parts whose contracts the settings name. */
uint32_t template_parts_on(const struct contract_template *t,
                           const struct template_settings *settings);

/* The first feature level at which it compiles with these parts; UINT32_MAX if there is none. */
uint32_t template_level_needed(const struct contract_template *t, uint32_t on);

/* Fails with INVALID if the contract would silently charge a wrong amount. */
err template_check_charges(const struct contract_template *t, struct errtext *reterr) ERR_MUST_USE;

/* Checks the policy, and runs the tests of the contract and the policy. Fails with INVALID. */
err template_test(const struct contract_template *t, struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void template_close(struct contract_template *t);

#endif
