/* What the city applications add to the ledger's own commands.
 *
 * The ledger's commands reach the applications only through this table, which cli/applications
 * fills. A build of the ledger alone has none; then each command leaves that part out. */
#ifndef CLI_COMMON_APPLICATIONS_H
#define CLI_COMMON_APPLICATIONS_H

#include <jansson.h>

#include "cli/common/command.h"

struct arena;
struct doctor;
struct genesis;
struct profile;
struct proposal_shown;
struct reader;
struct rules_program;
struct session;

#define DIRECTORY_OPTION                                                                           \
    {"directory", "DIR", "stored lists and archive; default: `directory` beside the profile", false}

/* Receives the lines of a person's export. put_line takes the reference to `fields`. */
struct export_lines {
    void (*put_line)(void *ctx, const char *type, json_t *fields);
    void (*put_omission)(void *ctx, const char *what, const char *text);
    void *ctx;
};

struct applications {
    /* Adds the contracts that every application uses to a genesis, in the arena. */
    err (*add_registers)(const struct given *g, struct genesis *genesis, struct arena *a,
                         struct errtext *reterr);

    /* Runs `contract show --text`, and returns its exit code. */
    int (*show_contract_text)(const struct given *g);

    /* Prints in everyday words what a proposed version of a contract changes. */
    void (*print_contract_changes)(struct session *s, const struct proposal_shown *p,
                                   const struct reader *r);

    /* Offers the parties of a new contract, which is at `path`, roles in the register of holds. */
    void (*offer_hold_roles)(const struct given *g, struct session *s,
                             const struct rules_program *contract, const char *path);

    /* Warns if a party that is being closed still owes or is owed money. */
    err (*warn_of_balances)(struct session *s, const char *party);

    /* Adds what people lists and the archive store about the session's party. */
    void (*export_personal_files)(struct session *s, const struct export_lines *out);

    /* Returns the path of a profile's directory in the doctor's arena; NULL if it is too long. */
    const char *(*profile_directory)(struct doctor *d, const struct profile *p);

    /* Checks the lists, the archive and the backup of a directory. */
    void (*check_directory)(struct doctor *d, const char *directory);
};

/* Returns NULL in a build of the ledger alone. */
static inline const struct applications *applications_of(const struct given *g)
{
    return g->table->applications;
}

/* Says that `what`, a command or an option, needs the full build. Returns the exit code. */
static inline int complain_of_missing_applications(const char *what)
{
    return complain(EXIT_USAGE,
                    "`%s` belongs to the applications, and this is a build of the ledger alone; "
                    "use the default build or its packages (docs/how-to/operate/install.md)",
                    what);
}

#endif
