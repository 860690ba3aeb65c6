/* Splits a source or a module into pieces. */
#ifndef RULES_MODULES_READ_H
#define RULES_MODULES_READ_H

#include "rules/modules/pieces.h"

/* Whether the text includes a module, declares or calls a procedure, or has a `keep`. */
bool read_needs_expansion(struct bytes text);

/* Whether the text begins with `module NAME(`. */
bool read_is_module(struct bytes text);

/* `via` is the place of the `include`, or NULL for the source. Fails with INVALID for a bad token,
 * or for brackets that do not match. */
err read_pieces(struct expander *x, const struct source_file *file, const struct source_place *via,
                struct span *ret) ERR_MUST_USE;

#endif
