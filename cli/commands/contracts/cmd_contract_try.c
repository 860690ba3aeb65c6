/* concordat contract try: a contract in a terminal, event by event. */
#include "cli/commands/commands.h"

#include "cli/authoring/repl.h"
#include "cli/common/law.h"

static const struct option OPTIONS[] = {
    {"lang", "LANG", "language of decisions: en, fr, nl or de; default: en", false},
    FILE_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

const struct command CONTRACT_TRY = {
    "contract try",
    "FILE [STEPS]",
    1,
    2,
    "Run a contract interactively, without a ledger\n\n"
    "Type an event, such as `admit who=ann` or in test syntax, to see its outcome.\n"
    "You can advance time, inspect balances and rows, undo, and save the session as a\n"
    "test. Type `help` for all commands. When reading from a pipe or the file STEPS,\n"
    "exits with 1 if a `then` or `rejected by clause` fails, and with 2 at the first\n"
    "invalid line.",
    OPTIONS,
    "  concordat contract try contracts/community.rules\n"
    "  concordat contract try --lang fr purse.rules steps.txt\n"
    "  printf 'admit who=ann\\nrows\\n' | concordat contract try purse.rules\n",
    repl_run};
