/* concordat: the command of operators, contract authors and members. */
#include <malloc.h>
#include <signal.h>

#include "cli/commands/commands.h"
#include "cli/common/dispatch.h"
#include "crypto/secret.h"

/* By default glibc returns a compiled contract's memory to the kernel, and a command that compiles
 * many spends a quarter of its time on page faults. These are the limits that glibc itself reaches
 * after it has freed a large block. */
static void keep_freed_memory(void)
{
    enum { MAPPED_BYTES_MIN = 32 << 20 };
    if (mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES_MIN) == 1) {
        (void)mallopt(M_TRIM_THRESHOLD, 2 * MAPPED_BYTES_MIN);
    }
}

int main(int argc, char **argv)
{
    signal(SIGPIPE, SIG_IGN);
    keep_freed_memory();
    secret_start();
    return command_main(&COMMAND_TABLE, argc, argv);
}
