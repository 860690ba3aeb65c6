#include "base/instance.h"

#include <stdlib.h>
#include <string.h>

const char *instance_own(void)
{
    const char *name = getenv("CONCORDAT_INSTANCE");
    return name == NULL ? "" : name;
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static const char *command_for(struct arena *a, const char *command, const char *instance)
{
    const char *unit = strstr(command, " concordat-");
    if ((starts_with(command, "systemctl ") || starts_with(command, "journalctl ")) &&
        unit != NULL && strchr(unit, '@') == NULL) {
        const char *end = unit + 1 + strcspn(unit + 1, " .");
        return arena_printf(a, "%.*s@%s%s", (int)(end - command), command, instance, end);
    }
    if (strcmp(command, "concordat doctor") == 0) {
        return arena_printf(a, "%s --instance %s", command, instance);
    }
    /* The guides name a ledger's folder like its instance. */
    if (strcmp(command, "concordat-configure") == 0 ||
        starts_with(command, "concordat-configure --")) {
        return arena_printf(a, "concordat-configure %s%s", instance,
                            command + strcspn(command, " "));
    }
    return command;
}

const char *instance_remedy(struct arena *a, const char *remedy, const char *instance)
{
    if (instance[0] == '\0') {
        return remedy;
    }
    const char *done = "";
    for (;;) {
        const char *open = strchr(remedy, '`');
        const char *close = open == NULL ? NULL : strchr(open + 1, '`');
        if (close == NULL) {
            return arena_printf(a, "%s%s", done, remedy);
        }
        const char *command = arena_printf(a, "%.*s", (int)(close - open - 1), open + 1);
        done = arena_printf(a, "%s%.*s`%s`", done, (int)(open - remedy), remedy,
                            command_for(a, command, instance));
        remedy = close + 1;
    }
}
