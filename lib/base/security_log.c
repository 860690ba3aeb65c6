#include "base/security_log.h"

#include <stdio.h>

#include "base/require.h"

enum { VALUE_BYTES_MAX = 160, FIELD_SIZE = sizeof " about=" + VALUE_BYTES_MAX };

static const char *const NAMES[SECURITY_EVENTS] = {
    [SECURITY_SIGN_IN] = "sign-in",       [SECURITY_SIGN_IN_FAILED] = "sign-in-failed",
    [SECURITY_SIGN_OUT] = "sign-out",     [SECURITY_DENIED] = "denied",
    [SECURITY_KEY_CHANGE] = "key-change", [SECURITY_LIST_DOWNLOAD] = "list-download",
};

/* A caller chooses some values, so none may contain what would begin another field. */
static const char *field(const char *label, struct bytes value, char ret[FIELD_SIZE])
{
    size_t size = value.size == 0 ? 0 : strlen(label);
    memcpy(ret, label, size);
    for (size_t i = 0; i < value.size && i < VALUE_BYTES_MAX; i++) {
        const uint8_t c = value.data[i];
        ret[size++] = (char)(c > ' ' && c <= '~' && c != '=' ? c : '?');
    }
    ret[size] = '\0';
    return ret;
}

bool security_log_line(struct security_log *log, enum security_event event,
                       struct security_line line, char ret[SECURITY_LINE_SIZE])
{
    require(event < SECURITY_EVENTS);
    if (log->lines_per_s == 0) {
        return false;
    }
    if (log->written[event] >= log->lines_per_s) {
        log->omitted[event]++;
        return false;
    }
    char who[FIELD_SIZE];
    char from[FIELD_SIZE];
    char what[FIELD_SIZE];
    char about[FIELD_SIZE];
    char party[FIELD_SIZE];
    char key[FIELD_SIZE];
    log->written[event]++;
    snprintf(ret, SECURITY_LINE_SIZE, "security: %s%s%s%s%s%s%s", NAMES[event],
             field(" who=", line.who, who), field(" from=", line.from, from),
             field(" what=", line.what, what), field(" about=", line.about, about),
             field(" party=", line.party, party), field(" key=", line.key, key));
    return true;
}

bool security_log_second(struct security_log *log, char ret[SECURITY_LINE_SIZE])
{
    bool any = false;
    size_t size = (size_t)snprintf(ret, SECURITY_LINE_SIZE, "security: omitted");
    for (size_t event = 0; event < SECURITY_EVENTS; event++) {
        if (log->omitted[event] > 0) {
            any = true;
            size += (size_t)snprintf(ret + size, SECURITY_LINE_SIZE - size, " %s=%llu",
                                     NAMES[event], (unsigned long long)log->omitted[event]);
            require(size < SECURITY_LINE_SIZE);
        }
        log->written[event] = 0;
        log->omitted[event] = 0;
    }
    return any;
}
