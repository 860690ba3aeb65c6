/* concordat: the command of operators, contract authors and members. */
#include <signal.h>

#include "cli/commands/commands.h"
#include "cli/common/dispatch.h"
#include "crypto/secret.h"

int main(int argc, char **argv)
{
    signal(SIGPIPE, SIG_IGN);
    secret_start();
    return command_main(&COMMAND_TABLE, argc, argv);
}
