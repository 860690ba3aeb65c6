/* What the `directory` commands share: a session, one contract and its folder. */
#ifndef APPS_COMMON_DIRECTORY_DIRECTORY_COMMAND_H
#define APPS_COMMON_DIRECTORY_DIRECTORY_COMMAND_H

#include "apps/common/directory/folder.h"
#include "apps/common/directory/registry.h"
#include "cli/common/session.h"

#define OWNER_OPTION                                                                               \
    {"owner", "PARTY", "whose list; default: the profile's party in the contract", false}

struct directory_command {
    const struct given *given;
    struct session session;
    struct law law; /* an outline: call law_compile before reading its tables, accounts or terms */
    struct folder folder;
    int code; /* the exit code, unless the action fails */
};

/* Runs the action, reports its failure, and returns the exit code. A NULL contract is a missing
 * --contract. */
int directory_command_run(const struct given *g, const char *contract,
                          err (*action)(struct directory_command *c));

/* --owner, or the profile's person, or the one party of the header whose key it has. Among several
 * of those, the one with a stored list. INVALID. */
err directory_command_owner(struct directory_command *c, char ret[PARTY_SIZE]) ERR_MUST_USE;

/* INVALID unless the text is a party's name. */
err directory_command_check_party(struct directory_command *c, const char *text) ERR_MUST_USE;

/* Prints a heading with the number of parties, and the first of them. */
void directory_print_names(const char *indent, const char *heading, const json_t *parties);

/* Prints the unbooked bank entries that an erasure leaves to the officer (kept_entries_find), if
 * there are any. */
void directory_print_entries(const char *indent, const json_t *entries);

#endif
