/* concordat rules try: a contract in a terminal, event by event. */
#include "cli/commands/commands.h"

#include "cli/authoring/repl.h"
#include "cli/common/law.h"

static const struct option OPTIONS[] = {
    {"lang", "LANG", "decisions in en, fr, nl or de; default en", false},
    FILE_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

const struct command RULES_TRY = {
    "rules try",
    "FILE [STEPS]",
    1,
    2,
    "Runs a contract in a terminal, event by event, without a ledger\n\n"
    "Type an event, as `admit who=ann` or as in a test, and read what is decided; let time pass,\n"
    "look at balances and rows, undo, and keep the session as a test. `help` there tells all.\n"
    "From a pipe or the file STEPS: exit 1 if a `then` or a `rejected by clause` does not hold,\n"
    "2 at the first line that is not understood.",
    OPTIONS,
    "  concordat rules try contracts/solar.rules\n"
    "  concordat rules try --lang fr purse.rules steps.txt\n"
    "  printf 'admit who=ann\\nrows\\n' | concordat rules try purse.rules\n",
    trying_run};
