/* One run of `care apply`. Each stage compares a part of the file with the ledger, does what the
 * profile's keys allow, and reports the rest:
 *
 *   roles > versions (only plans) > staff > deployment > registers > people
 *
 * Nothing is remembered between runs, so an interrupted one can be repeated. Reasons of failures
 * are in the session's `why`. */
#ifndef APPS_CARE_APPLY_RUN_H
#define APPS_CARE_APPLY_RUN_H

#include <jansson.h>

#include "apps/care/apply/scheme_file.h"
#include "cli/common/law.h"
#include "cli/governance/version_list.h"

enum step_state {
    STEP_PLANNED, /* a dry run: this profile would do it */
    STEP_DONE,
    STEP_PROPOSED,
    STEP_WRITTEN, /* to a request file */
    STEP_WAITING, /* for another party or step */
    STEP_FAILED,
    /* These two are no differences that a run could remove. */
    STEP_UNCHECKED, /* this profile may not read it */
    STEP_KEPT,
};

struct run {
    struct session *session;
    const struct given *given;
    struct arena arena;
    const char *path;
    struct scheme_file *file;
    bool is_dry;
    /* With --unsigned: the party whose steps are written for her to sign. The file may then be a
     * stranger's, so no path in it is used. */
    const char *signer;
    const char *today; /* in the scheme's zone */
    struct version_list deployed;
    struct law laws[CARE_CONTRACTS]; /* see run_law */
    const char *roles[CARE_ROLES];   /* as they will be */
    bool is_stated[CARE_ROLES];      /* by the file; deployed contracts keep their other roles */
    bool lacks_versions;             /* of the scheme; they wait for a vote or signatures */
    bool has_new_officers;           /* this run has registered some */
    size_t request_files;            /* written so far */
    json_t *steps, *warnings, *next;
    size_t differences;
    int code;
};

#define RUN_TEXT(r, ...) arena_printf(&(r)->arena, __VA_ARGS__)

/* Prints a step of the plan. `detail` may be NULL, or have several lines. */
void run_report(struct run *r, enum step_state state, const char *what, const char *detail);

void run_warn(struct run *r, const char *text);

/* Adds a sentence to those that end the output, unless it is there. */
void run_then(struct run *r, const char *text);

/* The same for a party that must run the command. */
void run_then_party(struct run *r, const char *party);

void run_print_summary(const struct run *r);

/* A deployed contract, fetched on first use; *ret is NULL if the ledger lacks it. */
err run_law(struct run *r, enum care_contract contract, struct law **ret) ERR_MUST_USE;

/* Lists the deployed versions again, and forgets the fetched ones. */
err run_refresh(struct run *r) ERR_MUST_USE;

/* The party that has a role in a program, in the run's arena; or NULL. */
const char *run_role_holder(struct run *r, const struct rules_program *p, enum care_role role);

/* A path of the settings file, which is relative to that file. */
const char *run_path(struct run *r, const char *path);

/* The path for the next request file: that of --out, then with .2, .3 and so on. */
const char *run_request_path(struct run *r);

/* With --unsigned, whether it is the signer. */
bool run_has_key(const struct run *r, const char *party);

/* ---- the stages ---- */

/* Sets `roles` and `is_stated`, and warns of a weak arrangement. Fails with INVALID. */
err roles_resolve(struct run *r) ERR_MUST_USE;

/* Whether the funder needs a row in the table `funder`. */
bool roles_need_admission(const struct run *r, const struct file_funder *funder);

err staff_register(struct run *r) ERR_MUST_USE;
err registers_apply(struct run *r) ERR_MUST_USE;
err people_apply(struct run *r) ERR_MUST_USE;

#endif
