/* Contracts as a client needs them: the texts come from the ledger and are compiled here, so that
 * arguments are typed, amounts are exact and mistakes are found before anything is signed. */
#ifndef CLI_LAW_H
#define CLI_LAW_H

#include "cli/common/session.h"
#include "rules/rules.h"

enum { LAW_VERSIONS_MAX = 64 };

struct law {
    struct session *session;
    const char *name;
    struct rules_program *programs[LAW_VERSIONS_MAX];    /* owned; newest first */
    struct rules_registry *registries[LAW_VERSIONS_MAX]; /* owned: what each is compiled with */
    size_t count;
    bool whole; /* the ledger has no older version */
};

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

/* The same of a file; NULL: the default one. */
err law_registry_read(const char *path, struct rules_registry **ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The caller's program of a text that was deployed, at the first level that takes it or at a later
 * one; NULL: none takes it. */
struct rules_program *law_compile_deployed(struct bytes text, const struct rules_registry *registry,
                                           struct rules_diag *reterr);

/* A contract's text in a file, for commands that need no ledger. */
struct law_file {
    struct rules_env env;
    struct rules_registry *registry;
    struct rules_program *program;
};

/* Compiles the file of the first argument by the registry that --registry names, or by the ledger's
 * (--ledger). Returns the exit code; unless it is EXIT_DONE it was said why ("FILE:LINE:COLUMN:
 * ...") and nothing is owned. */
int law_file_open(const struct given *g, struct law_file *ret);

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

/* The text of the same file, in the profile's arena, if it compiles with the ledger's measures and
 * level, and its examples pass: worth sending. False: it was said why. */
bool law_text_tested(struct session *s, struct bytes *ret);

/* Fetches and compiles the latest version. DENIED: no such contract; TIMEOUT; INVALID. On failure
 * nothing is owned. */
err law_load(struct session *s, const char *contract, struct law *ret) ERR_MUST_USE;

/* The same from that version (0: the latest) on, as if there were no later one. */
err law_load_version(struct session *s, const char *contract, uint64_t version,
                     struct law *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void law_done(struct law *law);

/* The version in force on a day, which the law owns; before any was, the oldest. Fetches older
 * versions if it must. */
err law_in_force(struct law *law, int32_t day, const struct rules_program **ret) ERR_MUST_USE;

/* One event in its typed form. */
struct law_event {
    struct bytes action, json; /* as given */
    bool has_legal;            /* set: the legal date was given, or may not be the ledger's day */
    int32_t legal;
    bool dated_by_row;        /* set: its legal date cannot be found without the state */
    struct bytes args;        /* an Args message, in the arena */
    struct rules_bound bound; /* what the event may cost */
    const struct rules_event_facts *facts;
    const struct rules_program *program; /* that has typed it, or has refused to */
};

/* Types e->args from e->json by the version in force on its legal date, which is computed when
 * e->has_legal is not set. Fetches older versions if it must. INVALID with the path. */
err law_type_event(struct law *law, struct law_event *e, struct arena *a) ERR_MUST_USE;

/* Warns on standard error about each amount such as "1.250 EUR" in e->json, which is read as 1.25
 * but may be meant as 1250. Needs e->program and e->action. file is NULL for the command line. */
void law_warn_thousands(const struct law_event *e, const char *file, uint64_t line);

/* The JSON text of `--arg NAME=VALUE` for that action: by the declared type, a bool, an int or a
 * list is JSON and everything else is a text. */
err law_args_json(struct law *law, struct bytes action, const struct given *g, struct arena *a,
                  struct bytes *ret) ERR_MUST_USE;

/* The same of texts NAME=VALUE, the last of which is NULL. */
err law_texts_json(struct law *law, struct bytes action, const char *const *texts, struct arena *a,
                   struct bytes *ret) ERR_MUST_USE;

#endif
