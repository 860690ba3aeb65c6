/* Adds to a compiler's error what only the expansion knows. The compiler sees no modules, and its
 * messages cannot change, since nodes record them. */
#ifndef CLI_COMMON_SOURCE_NOTES_H
#define CLI_COMMON_SOURCE_NOTES_H

#include "rules/model/lex.h"
#include "rules/modules/expand.h"

/* The name that the declaration at t introduces; NULL if t begins none. */
const struct token *declared_name(const struct token *t);

/* Prints the error at the author's line, and then its notes, on standard error. */
void source_print_diag(const struct expansion *e, const struct rules_diag *diag);

#endif
