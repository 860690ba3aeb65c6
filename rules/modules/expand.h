/* Expands a source with modules and procedures into an ordinary contract or read policy.
 *
 * The expansion works on tokens and knows no types, so the compiler finds most mistakes later, in
 * the expanded text. expansion_locate leads from there back to the author's line.
 *
 * The same source and modules always give the same bytes, wherever the files are. */
#ifndef RULES_MODULES_EXPAND_H
#define RULES_MODULES_EXPAND_H

#include "rules/rules.h"

enum {
    EXPAND_MODULES_MAX = 64,     /* `include`s in one source, those in modules too */
    EXPAND_DEPTH_MAX = 16,       /* of modules in modules, and of calls in procedures */
    EXPAND_ARENA_MAX = 512 << 20 /* an arena of this size is enough for any source */
};

struct source_file {
    const char *path; /* as messages name it */
    struct bytes text;
};

struct source_place {
    const struct source_file *file;
    uint32_t line, column; /* from 1; the column counts code points */
    /* The `include` or `do` that brought this text in; NULL if the author wrote it in place. */
    const struct source_place *via;
    bool is_call; /* this is the place of a `do`, not of an `include` */
};

/* Finds the module that the file `from` includes. Its path and text must outlive the expansion. */
typedef err expand_find_module(void *ctx, const char *name, const struct source_file *from,
                               struct source_file *ret, struct errtext *reterr);

struct expand_request {
    struct source_file source;
    rules_sha256 *sha256;
    void *ctx;
    expand_find_module *find_module;
};

struct expansion_mark;

/* It refers to the arena and to the texts of the source and its modules. */
struct expansion {
    struct bytes text;
    bool is_generated; /* false: the source has no modules or procedures, and `text` is its own */

    /* Private. */
    const struct source_file *source;
    const struct expansion_mark *marks;
    size_t mark_count;
};

struct expand_error {
    struct source_place place;
    struct errtext why;
};

/* Expands a source. Fails with INVALID or LIMIT, or with the error of find_module. A text that
 * cannot even be split into tokens is returned unchanged, so that the compiler reports it in its
 * own words. Any thread. */
err expand_source(const struct expand_request *request, struct arena *a, struct expansion *ret,
                  struct expand_error *reterr) ERR_MUST_USE;

/* The origin of a position in the expanded text. Column 0 stands for the line's first token. */
struct source_place expansion_locate(const struct expansion *e, uint32_t line, uint32_t column);

#endif
