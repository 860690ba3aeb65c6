/* Shows places in an author's files: "FILE:LINE", the line itself, and how it got into the
 * contract. Control characters never reach the terminal. */
#ifndef CLI_COMMON_SOURCE_PRINT_H
#define CLI_COMMON_SOURCE_PRINT_H

#include <stdio.h>

#include "rules/modules/expand.h"

/* Begins the path of a delivered module, which is part of the program and not a file. */
#define SOURCE_DELIVERED "<delivered>/"

/* The line of a place, cut if it is long. */
const char *source_line(struct source_place place, struct arena *a);

/* "called from FILE:LINE" or "included from FILE:LINE", for the `via` of a place. */
const char *source_via(const struct source_place *via, struct arena *a);

/* Prints the line with its number, and under it each call and include that led to it. */
void source_print_line(struct source_place place, FILE *out);

/* Prints an error in the compiler's form on standard error. */
void source_print_error(struct source_place place, const char *message);

/* Prints a second place that explains an error. */
void source_print_note(struct source_place place, const char *note);

#endif
