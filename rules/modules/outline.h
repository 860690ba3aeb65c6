/* Generated source text that quotes tokens of the author's source (pieces.h).
 *
 * The generated parts are written like any text. A quotation stands in it as a placeholder, so it
 * keeps its own place, and a mistake in it is reported where the author made it. */
#ifndef RULES_MODULES_OUTLINE_H
#define RULES_MODULES_OUTLINE_H

#include "base/buf.h"
#include "rules/modules/pieces.h"

enum { OUTLINE_QUOTES_MAX = 1024 };

struct outline_quote {
    struct span pieces;
    bool is_block;
};

struct outline {
    struct expander *x;
    const struct piece *site; /* the source location given to all generated text */
    struct buf text;
    uint32_t depth; /* of the open blocks */
    struct outline_quote *quotes;
    size_t quote_count;
};

/* Fails with LIMIT. */
err outline_begin(struct expander *x, const struct piece *site, struct outline *ret) ERR_MUST_USE;

/* Begins a line. Indentation follows the depth of blocks: a line's last character can open a block,
 * and its first character can close one. */
void outline_line(struct outline *o, const char *fmt, ...) ERR_PRINTF(2, 3);

/* Continues the statement on a further line. */
void outline_continue(struct outline *o, const char *fmt, ...) ERR_PRINTF(2, 3);

/* Placeholders for a part of an expression, and for a block's statements, which need a line. */
const char *outline_quote(struct outline *o, struct span pieces);
const char *outline_quote_block(struct outline *o, struct span statements);

/* Adds the text, after an empty line. `option` is the prefix that marks all its lines as optional,
 * such as "//+ ", or is empty. */
err outline_finish(struct outline *o, struct bytes option, struct pieces *out) ERR_MUST_USE;

#endif
