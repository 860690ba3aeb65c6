/* A text as a list of pieces, and what all steps of the expansion share.
 *
 * A piece is a token or a comment, with the layout before it and the place where it was written.
 * Every finished list ends with a PIECE_END, and its brackets are balanced, so a scan needs no
 * length. A span is a part of a list: [first, end). */
#ifndef RULES_MODULES_PIECES_H
#define RULES_MODULES_PIECES_H

#include "base/arena.h"
#include "rules/modules/expand.h"

enum { PIECES_INDENT = 2 };

enum piece_kind { PIECE_END, PIECE_COMMENT, PIECE_NAME, PIECE_NUMBER, PIECE_TEXT, PIECE_OPERATOR };

/* What a name is used for, as far as its neighbours show it. */
enum name_use {
    USE_FIXED,      /* nothing that may be replaced: a keyword, a field, or an argument put in */
    USE_LABEL,      /* before the colon of a field or argument */
    USE_CALL,       /* of a definition or an event */
    USE_VALUE,      /* a variable, or a name of the header */
    USE_BINDS,      /* declares a variable for the rest of its block */
    USE_BINDS_ITEM, /* declares the variable of `map`, `filter` and the like */
    USE_INCLUDE,    /* the keywords of this folder */
    USE_NEEDS,
    USE_COMPARISON, /* the `needs` of `needs a == b` */
    USE_PROCEDURE,
    USE_DO,
    USE_KEEP, /* also of the comment that a `keep` without a period leaves behind */
};

struct piece {
    struct bytes text; /* as written */
    struct source_place place;
    enum piece_kind kind;
    enum name_use use;
    uint32_t breaks;     /* before it: 0 on the same line, 1 on a new one, 2 after an empty line */
    uint32_t blanks;     /* before it on the same line */
    uint32_t indent;     /* of its line */
    uint32_t mark;       /* on an optional line: the blanks before the mark */
    struct bytes option; /* that mark, such as "//+ "; empty on other lines */
    bool is_argument;    /* it has replaced a parameter */
    bool is_read_only;   /* it stands in a `prepare`, or has been inserted there */
};

struct span {
    const struct piece *first, *end;
};

struct pieces {
    struct piece *at;
    size_t count, capacity;
    uint32_t next_breaks;            /* the least for the next piece */
    const struct piece *open_clause; /* the site of a block that has left a clause in force */
};

struct included_module {
    const char *name;
    const struct source_file *file;
};

struct expander {
    const struct expand_request *request;
    struct arena *arena;
    struct expand_error *error;
    uint64_t steps; /* spent so far */
    struct included_module modules[EXPAND_MODULES_MAX];
    size_t module_count;
};

/* A parameter or variable, and what takes its place. */
struct replacement {
    struct bytes name;
    struct span value;
};

/* Returns INVALID, with the piece's position. */
err expander_fail(struct expander *x, const struct piece *at, const char *fmt, ...)
    ERR_PRINTF(3, 4) ERR_MUST_USE;

/* Charges steps, and fails with LIMIT if too many are spent. Calls can multiply, so a short source
 * could otherwise take hours. */
err expander_spend(struct expander *x, const struct piece *at, uint64_t steps) ERR_MUST_USE;

/* Zeroed memory. Fails with LIMIT. */
err expander_new(struct expander *x, const struct piece *at, size_t count, size_t size,
                 void **ret) ERR_MUST_USE;

/* The piece is this name or operator. */
bool piece_is(const struct piece *p, const char *text);
bool piece_opens(const struct piece *p);
bool piece_closes(const struct piece *p);

/* p itself, or the first piece after the comments that begin at p. */
const struct piece *piece_code(const struct piece *p);

/* The next piece that is no comment. */
const struct piece *piece_next(const struct piece *p);

/* The piece after p or, if p opens a bracket, after the closing one. It may be a comment. */
const struct piece *piece_after(const struct piece *p);

/* What stands between the bracket p and its counterpart. */
struct span piece_inside(const struct piece *p);

/* The first `{` from p on that opens a block, or else the end of the enclosing bracket or list. */
const struct piece *piece_find_block(const struct piece *p);

/* The piece is one of the names or operators, whose list ends with NULL. */
bool piece_is_one_of(const struct piece *p, const char *const *words);

/* Removes the first of the comma-separated items from *list. Returns false if there is none. */
bool span_take_item(struct span *list, struct span *ret);

/* The name in the declaration `KEYWORD NAME` at the top level of the text, or NULL if there is
 * none. */
const struct piece *span_find_declared(struct span text, const char *keyword, struct bytes name);

/* Whether the name occurs with that use. */
bool span_mentions(struct span s, struct bytes name, enum name_use use);

/* INVALID if the lines have different marks: what is inserted is optional as a whole. */
err span_check_optional(struct expander *x, struct span s) ERR_MUST_USE;

/* The tokens on one line, for messages. */
const char *span_text(struct span s, struct arena *a);

/* LIMIT, or INVALID if a statement would come under the clause of an inserted block. */
err pieces_add(struct expander *x, struct pieces *list, struct piece p) ERR_MUST_USE;
err pieces_add_span(struct expander *x, struct pieces *list, struct span s) ERR_MUST_USE;

/* Adds the PIECE_END. `at` is the place for a failure. */
err pieces_finish(struct expander *x, struct pieces *list, const struct piece *at,
                  struct span *ret) ERR_MUST_USE;

/* Adds a block's content so that its first line has no indentation. */
err pieces_add_unindented(struct expander *x, struct pieces *list, struct span body) ERR_MUST_USE;

/* Adds a block's content in place of the statement or declaration that begins at `site`. */
err pieces_add_at_site(struct expander *x, struct pieces *list, struct span body,
                       const struct piece *site) ERR_MUST_USE;

/* Leaves out [site, end), with the comments directly above it and behind it. Returns the piece to
 * go on with. */
const struct piece *pieces_omit(struct pieces *list, const struct piece *site,
                                const struct piece *end);

/* A lasting copy of the place of an `include` or `do`, for `via`. */
err piece_keep_place(struct expander *x, const struct piece *site,
                     const struct source_place **ret) ERR_MUST_USE;

#endif
