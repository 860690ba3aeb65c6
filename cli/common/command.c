#include "cli/common/command.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/common/findings_report.h"
#include "cli/common/option_values.h"

const struct option COMMON_OPTIONS[] = {
    {"profile", "FILE",
     "client profile: node addresses and credentials; default:\n"
     "$CONCORDAT_PROFILE, then ~/.config/concordat/profile.json",
     false},
    {"encoding", "NAME", "encoding of input files that are not UTF-8, such as windows-1252", false},
    {"passphrase-file", "FILE",
     "passphrases for encrypted keys, one per line; default:\n"
     "$CONCORDAT_PASSPHRASE_FILE, then a prompt",
     false},
    {"json", NULL, "print JSON on standard output", false},
    {"help", NULL, "show this help", false},
    {NULL, NULL, NULL, false},
};

__attribute__((format(printf, 2, 0))) static void report(enum severity severity, const char *fmt,
                                                         va_list ap)
{
    struct message message;
    message_init(&message, severity, SIZE_MAX, fmt, ap);
    findings_write_message(&message);
    message_done(&message);
}

void report_error(const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    report(SEVERITY_ERROR, fmt, ap);
    va_end(ap);
    findings_mark_incomplete();
}

void report_warning(const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    report(SEVERITY_WARNING, fmt, ap);
    va_end(ap);
}

void report_note(const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    report(SEVERITY_NOTE, fmt, ap);
    va_end(ap);
}

void report_progress(const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    report(SEVERITY_PROGRESS, fmt, ap);
    va_end(ap);
}

int complain(int code, const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    report(SEVERITY_ERROR, fmt, ap);
    va_end(ap);
    return code;
}

int complain_err(err e, const struct errtext *why)
{
    int code = EXIT_REFUSED;
    switch (e.code) {
    case ERR_INVALID:
    case ERR_LIMIT:
    case ERR_IO:
    case ERR_NOT_FOUND:
    case ERR_EXISTS:
    case ERR_UNSUPPORTED:
    case ERR_CORRUPT:
        code = EXIT_USAGE;
        break;
    case ERR_AGAIN:
    case ERR_TIMEOUT:
    case ERR_CANCELLED:
        code = EXIT_UNKNOWN;
        break;
    case ERR_OK:
    case ERR_FULL:
    case ERR_DENIED:
    case ERR_CONFLICT:
    case ERR_PRUNED:
        break;
    }
    return complain(code, "%s", why->text[0] == '\0' ? err_name(e.code) : why->text);
}

/* ---- what is given ---- */

const char *given_each(const struct given *g, const char *name, size_t i)
{
    for (size_t k = 0; k < g->value_count; k++) {
        if (strcmp(g->values[k].option->name, name) == 0 && i-- == 0) {
            return g->values[k].value;
        }
    }
    return NULL;
}

const char *given_value(const struct given *g, const char *name)
{
    return given_each(g, name, 0);
}

bool given_has(const struct given *g, const char *name)
{
    return given_value(g, name) != NULL;
}

bool given_number(const struct given *g, const char *name, uint64_t least, uint64_t most,
                  uint64_t *number)
{
    return option_number(given_value(g, name), name, least, most, number);
}

struct option_values given_all(const struct given *g, const char *name)
{
    struct option_values values = {0};
    for (size_t i = 0; i < g->value_count; i++) {
        if (strcmp(g->values[i].option->name, name) == 0) {
            values.items[values.count++] = g->values[i].value;
        }
    }
    return values;
}

bool option_selects(const struct option_values *values, const char *value)
{
    for (size_t i = 0; i < values->count; i++) {
        if (strcmp(values->items[i], value) == 0) {
            return true;
        }
    }
    return values->count == 0;
}

bool option_number(const char *text, const char *name, uint64_t least, uint64_t most,
                   uint64_t *number)
{
    char *end = NULL;
    if (text == NULL) {
        return true;
    }
    errno = 0;
    unsigned long long v = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || errno != 0 || v < least || v > most) {
        complain(EXIT_USAGE, "--%s must be a number from %llu to %llu, not '%s'", name,
                 (unsigned long long)least, (unsigned long long)most, text);
        return false;
    }
    *number = v;
    return true;
}

bool given_place(const struct given *g, struct bytes *ret_contract, struct bytes *ret_name)
{
    const char *first = g->arguments[0];
    const char *slash = strchr(first, '/');
    if (g->argument_count == 1 && slash == NULL) {
        complain(EXIT_USAGE, "usage: concordat %s %s [options]; see --help", g->command->name,
                 g->command->arguments);
        return false;
    }
    *ret_contract =
        g->argument_count > 1 ? bytes_text(first) : bytes_of(first, (size_t)(slash - first));
    *ret_name = bytes_text(g->argument_count > 1 ? g->arguments[1] : slash + 1);
    return true;
}
