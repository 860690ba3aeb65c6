#include "cli/common/alias.h"

#include <stddef.h>
#include <string.h>

/* Options are listed per command: in `found keys`, --trial means a test ledger, not a backtest. */
static const struct {
    const char *command, *option, *alias;
} ALIASES[] = {
    {"authority add", "", "ca add"},
    {"authority end", "", "ca end"},
    {"authority list", "", "ca list"},
    {"keygen authority", "", "keygen ca"},
    {"institution add", "authority", "ca"},
    {"looks", "", "access-log"},
    {"propose contract", "trial", "backtest"},
    {"proposal show", "trial", "backtest"},
    {"proposal show", "no-trial", "no-backtest"},
};

const char *alias_of(const char *command, const char *option)
{
    for (size_t i = 0; i < sizeof ALIASES / sizeof *ALIASES; i++) {
        if (strcmp(ALIASES[i].command, command) == 0 && strcmp(ALIASES[i].option, option) == 0) {
            return ALIASES[i].alias;
        }
    }
    return NULL;
}
