/* Writes pieces as a text, and records where each came from. */
#ifndef RULES_MODULES_WRITE_H
#define RULES_MODULES_WRITE_H

#include "rules/modules/pieces.h"

/* In the order of the text. */
struct expansion_mark {
    uint32_t line, column;
    struct source_place origin;
};

/* Sets the text, with its notice, and the marks. LIMIT: it is longer than a contract may be. */
err write_expansion(struct expander *x, struct span text, struct expansion *ret) ERR_MUST_USE;

#endif
