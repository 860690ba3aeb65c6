#include "base/lab.h"

#include <string.h>
#include <unistd.h>

#define LAB_ORIGIN "concordat.example/lab"

bool lab_is_origin(struct bytes origin)
{
    return bytes_equal(origin, bytes_text(LAB_ORIGIN)) ||
           bytes_has_prefix(origin, bytes_text(LAB_ORIGIN "-")); /* and the names of its hosts */
}

static bool starts_with(const char *text, const char *start)
{
    return bytes_has_prefix(bytes_text(text), bytes_text(start));
}

/* The lab's own profile lies in its folder. Of any other, the user has to fill that in. */
static const char *folder_of(struct arena *a, const char *profile)
{
    const char *slash = strrchr(profile, '/');
    const char *folder =
        slash == NULL ? "." : arena_printf(a, "%.*s", (int)(slash - profile), profile);
    return access(arena_printf(a, "%s/lab.json", folder), F_OK) == 0 ? folder : "DIR";
}

/* `target` is a process with its --dir. A lab reloads a process by restarting it. */
static const char *lab_command(struct arena *a, const char *command, const char *target)
{
    if (starts_with(command, "journalctl ")) {
        return arena_printf(a, "deploy/lab logs %s", target);
    }
    const char *verb = command + strlen("systemctl ");
    if (starts_with(verb, "start ")) {
        return arena_printf(a, "deploy/lab start %s", target);
    }
    if (starts_with(verb, "disable ")) {
        return arena_printf(a, "deploy/lab stop %s", target);
    }
    return arena_printf(a, "deploy/lab stop %s && deploy/lab start %s", target, target);
}

const char *lab_remedy(struct arena *a, const char *remedy, const char *node, const char *profile)
{
    const char *done = "";
    for (;;) {
        const char *open = strchr(remedy, '`');
        const char *close = open == NULL ? NULL : strchr(open + 1, '`');
        if (close == NULL) {
            return arena_printf(a, "%s%s", done, remedy);
        }
        const char *command = arena_printf(a, "%.*s", (int)(close - open - 1), open + 1);
        if (starts_with(command, "systemctl ") || starts_with(command, "journalctl ")) {
            const char *unit = strrchr(command, ' ') + 1;
            const bool is_gateway = strcmp(unit, "concordat-gateway") == 0;
            if (!is_gateway && strcmp(unit, "concordat-node") != 0) {
                return arena_printf(a, "a lab does not run the service %s; do its work by hand",
                                    unit);
            }
            command =
                lab_command(a, command,
                            arena_printf(a, "%s%s --dir %s", node[0] == '\0' ? "NODE" : node,
                                         is_gateway ? "/gateway" : "", folder_of(a, profile)));
        }
        done = arena_printf(a, "%s%.*s`%s`", done, (int)(open - remedy), remedy, command);
        remedy = close + 1;
    }
}
