/* Finds the name that a typing error was meant to be. */
#ifndef CLI_COMMON_SUGGESTION_H
#define CLI_COMMON_SUGGESTION_H

#include <stddef.h>

/* Zero but for `typed`, before the first candidate. */
struct suggestion {
    const char *typed;
    const char *best; /* NULL if no candidate is similar enough */
    size_t distance;
};

/* If `name` is the nearest so far, `meaning` becomes the suggestion. */
void suggestion_consider(struct suggestion *s, const char *name, const char *meaning);

#endif
