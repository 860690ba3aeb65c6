/* The frame of every command: a table of options, which also is its --help; exit codes; and the
 * one way to say what went wrong. */
#ifndef CLI_COMMAND_H
#define CLI_COMMAND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"

/* Exit codes. `status` has its own: 0 well, 1 degraded, 2 no quorum. */
enum exit_code {
    EXIT_DONE = 0,
    EXIT_REFUSED = 1, /* refused or rejected by the ledger, or a check failed */
    EXIT_USAGE = 2,   /* wrong use, or a bad input file */
    EXIT_UNKNOWN = 3, /* no node answers, or the outcome is not known */
};

enum { OPTION_VALUES_MAX = 1024, ARGUMENTS_MAX = 4096 }; /* a folder of meter files is named by * */

/* One option. With a placeholder it takes a value ("--key FILE" or "--key=FILE"). */
struct option {
    const char *name;        /* "key", without dashes */
    const char *placeholder; /* "FILE"; NULL: a switch */
    const char *help;
    bool repeats;
};

/* What stood on the command line. */
struct given {
    const struct command_table *table;
    const struct command *command;
    const char *contract; /* of a usage that begins with CONTRACT FILE; or NULL */
    const char *arguments[ARGUMENTS_MAX];
    size_t argument_count;
    struct {
        const struct option *option;
        const char *value;
    } values[OPTION_VALUES_MAX];
    size_t value_count;
    bool json;
};

struct command {
    const char *name;      /* "key new": a noun, a verb, and perhaps its object */
    const char *arguments; /* "CONTRACT ACTION" for the usage line; "" if none */
    size_t arguments_min, arguments_max;
    const char *summary;
    const struct option *options; /* ended by a NULL name; --profile, --json, --help are added */
    const char *examples;
    int (*run)(const struct given *g);
};

/* --profile, --json and --help, which every command has; ended by a NULL name. */
extern const struct option COMMON_OPTIONS[];

/* The first word of some commands. */
struct noun {
    const char *name, *summary;
    const char *heading; /* of the overview's part that begins here; or NULL */
};

struct command_table {
    const struct command *const *commands;   /* ended by NULL */
    const struct noun *nouns;                /* ended by a NULL name */
    const struct applications *applications; /* NULL in a build of the ledger alone */
};

/* A build of the ledger alone knows only the names of the applications' commands. */
static inline bool command_is_built(const struct command *c)
{
    return c->run != NULL;
}

/* The value of an option, or NULL; the last one counts. */
const char *given_value(const struct given *g, const char *name);

/* Whether a switch is there. */
bool given_has(const struct given *g, const char *name);

/* The i-th value of an option that repeats, or NULL. */
const char *given_each(const struct given *g, const char *name, size_t i);

/* A whole number between least and most, or the default when the option is not there. False: it
 * was said what is wrong. */
bool given_number(const struct given *g, const char *name, uint64_t least, uint64_t most,
                  uint64_t *number);

/* Messages go to standard error, each with its severity (input/message.h). */

/* Reports the error that ends the command; returns the code. */
int complain(int code, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* The same for a failure: usage or bad input 2, no answer 3, everything else 1. */
int complain_err(err e, const struct errtext *why);

/* Reports a person or item that is left out, while the command finishes for the others. The command
 * then exits with EXIT_REFUSED in place of EXIT_DONE. */
void report_error(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* Reports something on which the user should act. The result must be right even if nobody reads it:
 * otherwise do the right thing, or refuse. */
void report_warning(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* Explains a result, or names the usual next step. */
void report_note(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

void report_progress(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* The arguments CONTRACT/NAME, or CONTRACT NAME. False: it was said why. */
bool given_place(const struct given *g, struct bytes *ret_contract, struct bytes *ret_name);

#endif
