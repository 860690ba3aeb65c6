/* Contracts as a client needs them: the texts come from the ledger and are compiled here, so that
 * arguments are typed, amounts are exact and mistakes are found before anything is signed. */
#ifndef CLI_LAW_H
#define CLI_LAW_H

#include <limits.h>

#include "cli/common/session.h"
#include "cli/common/test_folder.h"
#include "clients/core/contract_fetch.h"
#include "rules/modules/expand.h"
#include "rules/rules.h"

/* For option tables: which measures there are, for a command that asks the ledger, */
#define REGISTRY_OPTION                                                                            \
    {"registry", "FILE", "measure registry; default: fetched from the ledger", false}
/* and for one that needs none. */
#define FILE_REGISTRY_OPTION                                                                       \
    {"registry", "FILE", "measure registry; default: EUR, Wh, h, g, pct, CIG", false}
#define LANGUAGE_LEVEL_OPTION                                                                      \
    {"level", "N", "feature level to compile for; default: the highest", false}
#define LEDGER_REGISTRY_OPTION                                                                     \
    {"ledger", NULL, "use the measures and feature level of the profile's ledger", false}

/* The registry that --registry names, or the default one; the caller frees it. */
err law_registry(const struct given *g, struct rules_registry **ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* The name of the contract's delivered template, if an upgrade to it adds this event; or NULL. */
const char *law_template_with_event(const struct law *law, struct bytes action, struct arena *a);

/* A contract's text in a file, for commands that need no ledger. */
struct law_file {
    struct rules_env env;
    struct rules_registry *registry;
    struct rules_program *program;
    const char *path; /* borrowed */
};

/* Loads (source.h) and compiles the file of the first argument by the registry that --registry
 * names, or by the ledger's (--ledger). Returns the exit code; unless it is EXIT_DONE it was said
 * why ("FILE:LINE:COLUMN: ...") and nothing is owned. */
int law_file_open(const struct given *g, struct law_file *ret);

/* The same for another path. */
int law_file_open_path(const struct given *g, const char *path, struct law_file *ret);

/* The same without reading the file: measures and level, and no program. */
int law_file_begin(const struct given *g, struct law_file *ret);

/* Another file, with the measures of one that is open and stays so: it owns its program alone. One
 * that is deployed is read at the first level that takes it. */
int law_file_beside(const struct law_file *open, const char *path, bool deployed,
                    struct law_file *ret);

/* The caller's program; or NULL, and it was said why, and which level would take the text. */
struct rules_program *law_text_compile(const struct rules_env *env, struct bytes text,
                                       const char *path);

/* The first level at which the text compiles with these measures; 0: at none. */
uint32_t law_level_needed(const struct rules_env *env, struct bytes text);

/* Frees what is owned; returns the code. */
int law_file_close(struct law_file *file, int code);

/* Fills in the measures and the level with which the ledger would compile a text now. */
err law_file_ask(struct session *s, struct law_file *ret) ERR_MUST_USE;

/* The path and the compiled text, for source_map.h. */
struct source_file law_file_loaded(const struct law_file *file);

/* Runs the tests in the contract itself, like test_files_run. */
bool law_own_tests_run(const struct law_file *file, const void *ctx, test_passed *on_passed);

/* Prints why not, if the contract would silently charge a wrong amount. */
bool law_charges_right(const struct law_file *file);

/* Compiles a text into such a file, and runs its examples. False: it was said why. */
bool law_text_tested(struct law_file *file, struct bytes text, const char *path);

/* Finds a release's version of a delivered contract: beside the file, or else as installed. */
bool law_find_released(const char *path, const char *release, char ret[PATH_MAX]);

/* Prints a compile error with its source line on standard error. */
void law_print_diag(struct rules_diag *diag, const char *path);

/* Fails with INVALID if e->json has an amount such as "1.250 EUR", which would be read as 1.25 but
 * may be meant as 1250. Needs e->program and e->action. */
err law_refuse_thousands(const struct law_event *e, struct errtext *reterr) ERR_MUST_USE;

/* The JSON text of `--arg NAME=VALUE` for that action: by the declared type, a bool, an int or a
 * list is JSON and everything else is a text. */
err law_args_json(struct law *law, struct bytes action, const struct given *g, struct arena *a,
                  struct bytes *ret) ERR_MUST_USE;

#endif
