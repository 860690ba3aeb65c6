/* Lines from a person at a terminal, with editing and history where the build has libedit, or from
 * a file or pipe. */
#ifndef CLI_COMMON_PROMPT_H
#define CLI_COMMON_PROMPT_H

#include <stdio.h>

struct editor;

struct prompt {
    FILE *file; /* not owned */
    const char *name;
    bool terminal;
    size_t number;         /* of the last line read */
    bool dropped;          /* that line was given up by Ctrl-C, and is empty */
    struct editor *editor; /* owned, or NULL */
};

void prompt_init(struct prompt *in, FILE *file, const char *name);
void prompt_done(struct prompt *in);

/* The next line without its end, which the caller frees; NULL at the end. The words are shown
 * before it on a terminal alone. */
char *prompt_next(struct prompt *in, const char *words);

#endif
