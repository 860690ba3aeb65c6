#include "apps/formats/table/scratch.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int scratch_open(void)
{
    const char *const folders[] = {getenv("TMPDIR"), "/var/tmp", "/tmp"};
    int fd = -1;
    for (size_t i = 0; i < 3 && fd < 0; i++) {
        char path[4096];
        if (folders[i] == NULL || folders[i][0] == '\0') {
            continue;
        }
        snprintf(path, sizeof path, "%s/concordat-XXXXXX", folders[i]);
        fd = mkstemp(path);
        if (fd >= 0) {
            (void)unlink(path);
        }
    }
    return fd;
}
