/* The steps that `request import` shares with an application's own import of a list:
 *
 *     open > law_load, list_import_read and the command's checks > send > report > close */
#ifndef APPS_COMMON_LISTS_LIST_COMMAND_H
#define APPS_COMMON_LISTS_LIST_COMMAND_H

#include "apps/common/lists/list_import.h"
#include "cli/common/unsigned.h"

/* clang-format off */
#define LIST_COMMAND_OPTIONS                                                                       \
    {"event", "NAME", "event of each row; for members, default: the one that fits", false},        \
    {"as", "PARTY", "signing party; default: the one that the contract names", true},              \
    {"column", "NAME=HEADING", "read this argument from the column with that heading", true},      \
    {"arg", "NAME=VALUE", "use this value in every row", true},                                    \
    {"dates", "dmy|mdy", "order of day and month in dates such as 04/11/2025", false},             \
    {"decimal", "point|comma", "decimal separator, for ambiguous numbers such as 1.250", false},   \
    {"split", NULL, "send several events if the rows exceed a list argument's size", false},       \
    {"batch", "LABEL", "name of this list; under another label its rows count again", false},      \
    {"dry-run", NULL, "show what would be done without submitting", false},                        \
    {"same-person", "NAME",                                                                        \
     "confirm that a name in use elsewhere in the ledger is the same\n"                            \
     "person; '*' confirms every name of the list",                                                \
     true},                                                                                        \
    UNSIGNED_OPTION("out"),                                                                        \
    REGISTRY_OPTION,                                                                               \
    SESSION_OPTIONS
/* clang-format on */

struct list_command {
    struct session session;
    struct law law;
    struct list_import import;
    bool checks_typos; /* see list_import_find_doubts; the command has --directory */
    int code;          /* the exit code; EXIT_USAGE until list_command_send */
};

/* Returns an exit code. Only after EXIT_DONE is there anything to close. */
int list_command_open(const struct given *g, struct list_command *ret);

/* Submits, simulates or writes the new rows of a list without errors. Sends nothing if that leaves
 * a name in import.taken, or finds an error; then `code` stays EXIT_USAGE. DENIED, TIMEOUT. */
err list_command_send(struct list_command *c) ERR_MUST_USE;

/* Prints the findings and the skipped rows. `e` is the result of the steps so far. Returns whether
 * the command's summary should follow. */
bool list_command_report(struct list_command *c, err e);

/* A new array, with the line of each row that was already recorded. */
json_t *list_command_skipped_json(const struct list_import *m);

/* Reports a failure, and returns the exit code. */
int list_command_close(struct list_command *c, err e);

#endif
