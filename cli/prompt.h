/* Lines from a person at a terminal, with editing and history where the build has libedit, or from
 * a file or pipe. */
#ifndef CLI_PROMPT_H
#define CLI_PROMPT_H

#include <stdbool.h>
#include <stdio.h>

struct prompt {
    FILE *file; /* not owned */
    const char *name;
    bool terminal;
    size_t number; /* of the last line read */
};

struct prompt prompt_of_file(FILE *file, const char *name);

/* The next line without its end, which the caller frees; NULL at the end. The prompt is shown on a
 * terminal alone. */
char *prompt_next(struct prompt *in, const char *prompt);

#endif
