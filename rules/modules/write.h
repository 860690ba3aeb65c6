/* Writes pieces as a text in the common layout, and records where each came from. */
#ifndef RULES_MODULES_WRITE_H
#define RULES_MODULES_WRITE_H

#include "rules/modules/pieces.h"

/* In the order of the text. */
struct expansion_mark {
    uint32_t line, column;
    size_t ink; /* the bytes of the body before it, apart from blanks and line ends */
    struct source_place origin;
};

/* Sets the text, with its notice, and the marks. Fails with LIMIT if the text is longer than a
 * contract may be. */
err write_expansion(struct expander *x, struct span text, struct expansion *ret) ERR_MUST_USE;

#endif
