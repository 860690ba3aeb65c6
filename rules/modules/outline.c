#include "rules/modules/outline.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/require.h"
#include "rules/modules/read.h"

#define PLACEHOLDER "quoted__"

enum { TEXT_SIZE_MAX = 64 << 10, LINE_SIZE_MAX = 1024, CONTINUED_INDENT = 2 * PIECES_INDENT };

err outline_begin(struct expander *x, const struct piece *site, struct outline *ret)
{
    void *quotes = NULL;
    TRY(expander_new(x, site, OUTLINE_QUOTES_MAX, sizeof *ret->quotes, &quotes));
    *ret = (struct outline){.x = x, .site = site, .quotes = quotes};
    buf_init_in(&ret->text, x->arena, TEXT_SIZE_MAX);
    return err_ok();
}

ERR_PRINTF(3, 0)
static void put_line(struct outline *o, uint32_t indent, const char *fmt, va_list args)
{
    char line[LINE_SIZE_MAX];
    const int size = vsnprintf(line, sizeof line, fmt, args);
    require(size > 0);
    require((size_t)size < sizeof line); /* names and keys are limited, and the rest is quoted */
    if (line[0] == '}') {
        require(o->depth > 0);
        o->depth--;
    }
    buf_printf(&o->text, "%*s%s\n", (int)((o->depth * PIECES_INDENT) + indent), "", line);
    o->depth += line[size - 1] == '{';
}

void outline_line(struct outline *o, const char *fmt, ...)
{
    va_list args;
    va_start(args, fmt);
    put_line(o, 0, fmt, args);
    va_end(args);
}

void outline_continue(struct outline *o, const char *fmt, ...)
{
    va_list args;
    va_start(args, fmt);
    put_line(o, CONTINUED_INDENT, fmt, args);
    va_end(args);
}

static const char *add_quote(struct outline *o, struct outline_quote quote)
{
    require(quote.pieces.first < quote.pieces.end);
    require(o->quote_count < OUTLINE_QUOTES_MAX);
    o->quotes[o->quote_count] = quote;
    return arena_printf(o->x->arena, PLACEHOLDER "%zu", o->quote_count++);
}

const char *outline_quote(struct outline *o, struct span pieces)
{
    return add_quote(o, (struct outline_quote){pieces, false});
}

const char *outline_quote_block(struct outline *o, struct span statements)
{
    return add_quote(o, (struct outline_quote){statements, true});
}

/* NULL if the piece is no placeholder. */
static const struct outline_quote *quote_at(const struct outline *o, const struct piece *p)
{
    if (p->kind != PIECE_NAME || !bytes_has_prefix(p->text, bytes_text(PLACEHOLDER))) {
        return NULL;
    }
    const size_t index = strtoul(arena_text(o->x->arena, p->text) + strlen(PLACEHOLDER), NULL, 10);
    return index < o->quote_count ? &o->quotes[index] : NULL;
}

static err add_expression(struct expander *x, struct pieces *out, struct span quoted,
                          const struct piece *placeholder)
{
    for (const struct piece *p = quoted.first; p < quoted.end; p = piece_next(p)) {
        struct piece copy = *p;
        copy.indent = placeholder->indent + CONTINUED_INDENT;
        copy.breaks = p->breaks > 0;
        if (p == quoted.first) {
            copy.indent = placeholder->indent;
            copy.breaks = placeholder->breaks;
            copy.blanks = placeholder->blanks;
        }
        TRY(pieces_add(x, out, copy));
    }
    return err_ok();
}

err outline_finish(struct outline *o, struct bytes option, struct pieces *out)
{
    struct expander *x = o->x;
    struct pieces joined = {0};
    struct span text;
    require(o->depth == 0);
    if (o->text.overflow) {
        return expander_fail(x, o->site, "this expands to more than %d bytes", TEXT_SIZE_MAX);
    }
    const struct source_file file = {o->site->place.file->path, buf_bytes(&o->text)};
    const err read = read_pieces(x, &file, NULL, &text);
    if (failed(read)) {
        x->error->place = o->site->place;
        return read;
    }
    for (const struct piece *p = text.first; p < text.end; p++) {
        const struct outline_quote *quote = quote_at(o, p);
        struct piece copy = *p;
        copy.place = o->site->place;
        TRY(quote == NULL     ? pieces_add(x, &joined, copy)
            : quote->is_block ? pieces_add_at_site(x, &joined, quote->pieces, &copy)
                              : add_expression(x, &joined, quote->pieces, &copy));
    }
    TRY(pieces_finish(x, &joined, o->site, &text));
    const struct piece position = {.place = o->site->place, .breaks = 2, .option = option};
    return pieces_add_at_site(x, out, text, &position);
}
