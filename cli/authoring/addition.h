/* What the forms of `contract new FILE --add MODULE` share. */
#ifndef CLI_AUTHORING_ADDITION_H
#define CLI_AUTHORING_ADDITION_H

#include "cli/common/law.h"

struct addition {
    const char *what; /* "the bank events" */
    const struct law_file *file;
    struct bytes source; /* as its author wrote it, and with a line end */
    const char *account; /* the family that --account names, or NULL */
    const char *signer;  /* the role that --signer names, */
    struct bytes party;  /* and its party */
    struct bytes zone;
    const char *out; /* the path to write */
    struct arena *arena;
    unsigned first_clause, last_clause;
};

/* Returns the exit code. */
typedef int addition_make(const struct given *g, struct addition *add);

/* Reads the first argument, --signer, --account and --out, and returns the exit code of `make`. */
int addition_run(const struct given *g, const char *what, addition_make *make);

/* Writes the new source and says so, but only if it compiles. Returns the exit code. */
int addition_write(const struct given *g, struct addition *add, struct bytes source);

#endif
