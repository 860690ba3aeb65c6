/* Reads, compiles and tests the read policy file beside a contract: NAME.access for NAME.rules. */
#ifndef CLI_COMMON_POLICY_FILE_H
#define CLI_COMMON_POLICY_FILE_H

#include "cli/common/command.h"
#include "rules/access/policy.h"
#include "rules/modules/expand.h"

bool policy_file_named(const char *path);

/* The path of a contract's policy, or NULL if there is no such file. */
const char *policy_file_beside(const char *contract_path, struct arena *a);

/* source_load for a policy. */
err policy_file_read(const char *path, struct arena *a, struct bytes *ret,
                     struct errtext *reterr) ERR_MUST_USE;

/* Compiles a policy and runs its tests. Returns the caller's policy, or prints why not and returns
 * NULL. */
struct rules_policy *policy_file_tested(const struct rules_program *program, struct bytes text,
                                        const char *path);

/* Compiles a loaded policy against the contract beside it; returns the exit code. */
struct law_file;
int policy_file_compiles(const struct law_file *env, struct source_file file, struct arena *a);

/* For a ledger without strict reads. DENIED if the policy marks data as sensitive or secret. */
err policy_file_check_sensitive(const struct rules_policy *policy, bool access_control,
                                struct errtext *reterr) ERR_MUST_USE;

/* For a contract with retention: says which of its public tables the policy, which may be NULL,
 * does not open to everybody. The second reads the policy beside the contract's file. */
void policy_file_warn_retention(const struct rules_program *program,
                                const struct rules_policy *policy);
void policy_file_warn_retention_beside(const struct law_file *contract, struct arena *a);

/* `contract check` and `contract test` for the policy in the first argument; returns the exit
 * code. */
enum policy_file_action { POLICY_FILE_CHECK, POLICY_FILE_TEST };
int policy_file_run(const struct given *g, enum policy_file_action action);

#endif
