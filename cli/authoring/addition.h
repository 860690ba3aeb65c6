/* What the forms of `contract new FILE --add MODULE` share. */
#ifndef CLI_AUTHORING_ADDITION_H
#define CLI_AUTHORING_ADDITION_H

#include "cli/common/law.h"
#include "cli/template/tokens.h"

struct addition {
    const char *what; /* "the bank events" */
    const struct law_file *file;
    struct bytes source;         /* as its author wrote it, and with a line end */
    struct source_tokens tokens; /* of that */
    const char *account;         /* the family that --account names, or NULL */
    const char *signer;          /* the role that --signer names, */
    struct bytes party;          /* and its party */
    struct bytes zone;
    const char *out; /* the path to write */
    struct arena *arena;
    unsigned first_clause, last_clause;
};

/* Returns the exit code. */
typedef int addition_make(const struct given *g, struct addition *add);

/* Reads the first argument, --signer, --account and --out, and returns the exit code of `make`. */
int addition_run(const struct given *g, const char *what, addition_make *make);

/* Where the line after the declaration before token i begins. */
size_t addition_line_before(const struct addition *add, size_t i);

/* The same for the first test, since each `keep` must stand above the tests. */
size_t addition_end_of_rules(const struct addition *add);

/* Writes the new source and says so, but only if it compiles. Returns the exit code. */
int addition_write(const struct given *g, struct addition *add, struct bytes source);

#endif
