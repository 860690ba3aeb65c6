/* A message that keeps its parts, so that a program can translate it and act on it without parsing
 * English. */
#ifndef INPUT_MESSAGE_H
#define INPUT_MESSAGE_H

#include <stdarg.h>
#include <stddef.h>

enum {
    MESSAGE_OPTIONS_MAX = 4,        /* no message offers more alternatives */
    MESSAGE_VALUE_BYTES_MAX = 4096, /* of an option; longer than any ID or real heading */
};

/* From the highest to the lowest. */
enum severity {
    SEVERITY_ERROR,    /* something that was asked for is not done */
    SEVERITY_WARNING,  /* the result is right, but somebody should act */
    SEVERITY_NOTE,     /* explains a result; nobody needs to act */
    SEVERITY_PROGRESS, /* of long work */
};

/* "error", "warning", "note" or "progress". */
const char *severity_name(enum severity severity);

/* A command-line option that may resolve what a message reports. */
struct message_option {
    const char *name; /* static, without dashes */
    char *value;      /* NULL: the user chooses it, or the option is a flag */
};

/* Owns its strings. */
struct message {
    enum severity severity;
    char *text;
    char *format;     /* with "%s" in place of each conversion */
    char **arguments; /* as they are printed */
    size_t argument_count;
    struct message_option options[MESSAGE_OPTIONS_MAX];
    size_t option_count;
};

/* Formats as vsnprintf does, and cuts the text and each argument to size_max bytes. */
void message_init(struct message *m, enum severity severity, size_t size_max, const char *fmt,
                  va_list args) __attribute__((format(printf, 4, 0)));

/* Adds an option, unless m is NULL or the value (copied, may be NULL) is too long. */
void message_suggest(struct message *m, const char *option, const char *value);

/* Accepts an all-zero struct. */
void message_done(struct message *m);

#endif
