#include "input/message.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"

static char *copy_text(const char *text, size_t size, size_t size_max)
{
    const size_t kept = size < size_max ? size : size_max;
    return memcpy(mem_new(1, kept + 1), text, kept);
}

/* The size of what the format prints up to `end`. This locates an argument in the text without
 * knowing its type, because printf ignores excess arguments (C23 7.23.6.1). */
static size_t printed_size(const char *fmt, const char *end, va_list args)
{
    char *prefix = mem_text(fmt);
    prefix[end - fmt] = '\0';
    va_list copy;
    va_copy(copy, args);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral" /* the whole format has been checked */
    const int size = vsnprintf(NULL, 0, prefix, copy);
#pragma GCC diagnostic pop
    va_end(copy);
    free(prefix);
    require(size >= 0);
    return (size_t)size;
}

const char *severity_name(enum severity severity)
{
    static const char *const NAMES[] = {
        [SEVERITY_ERROR] = "error",
        [SEVERITY_WARNING] = "warning",
        [SEVERITY_NOTE] = "note",
        [SEVERITY_PROGRESS] = "progress",
    };
    return NAMES[severity];
}

void message_init(struct message *m, enum severity severity, size_t size_max, const char *fmt,
                  va_list args)
{
    char *text = NULL;
    va_list copy;
    va_copy(copy, args);
    const int size = vasprintf(&text, fmt, copy);
    va_end(copy);
    require(size >= 0);

    /* No conversion is shorter than "%s", so the format cannot grow. */
    *m = (struct message){.severity = severity,
                          .text = copy_text(text, (size_t)size, size_max),
                          .format = mem_new(1, strlen(fmt) + 1)};
    char *to = m->format;
    for (const char *at = fmt; *at != '\0';) {
        if (*at != '%') {
            *to++ = *at++;
            continue;
        }
        const char *specifier = strpbrk(at + 1, "%aAcdeEfFgGiopsuxX");
        require(specifier != NULL);
        const size_t start = printed_size(fmt, at, args);
        const size_t end = printed_size(fmt, specifier + 1, args);
        require(start <= end && end <= (size_t)size);
        m->arguments = mem_resize(m->arguments, m->argument_count + 1, sizeof *m->arguments);
        m->arguments[m->argument_count++] = copy_text(text + start, end - start, size_max);
        *to++ = '%';
        *to++ = 's';
        at = specifier + 1;
    }
    free(text);
}

void message_suggest(struct message *m, const char *option, const char *value)
{
    require(option != NULL && option[0] != '-');
    if (m == NULL || (value != NULL && strlen(value) > MESSAGE_VALUE_BYTES_MAX)) {
        return;
    }
    require(m->option_count < MESSAGE_OPTIONS_MAX);
    m->options[m->option_count++] =
        (struct message_option){option, value == NULL ? NULL : mem_text(value)};
}

void message_done(struct message *m)
{
    for (size_t i = 0; i < m->argument_count; i++) {
        free(m->arguments[i]);
    }
    for (size_t i = 0; i < m->option_count; i++) {
        free(m->options[i].value);
    }
    free(m->arguments);
    free(m->format);
    free(m->text);
    *m = (struct message){0};
}
