#include "rules/modules/pieces.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/require.h"
#include "rules/model/compile.h"

enum {
    STEPS_MAX = 100000000, /* under a second; the largest delivered source needs a hundredth */
    STEPS_PER_PIECE = 20,
    FIRST_CAPACITY = 16,
    MESSAGE_SPAN_MAX = 160,
    ARENA_KEPT_FOR_MESSAGES = 1 << 20,
};

err expander_fail(struct expander *x, const struct piece *at, const char *fmt, ...)
{
    va_list args;
    va_start(args, fmt);
    (void)vsnprintf(x->error->why.text, sizeof x->error->why.text, fmt, args);
    va_end(args);
    x->error->place = at->place;
    return (err){ERR_INVALID};
}

static err fail_too_large(struct expander *x, const struct piece *at)
{
    x->error->place = at->place;
    return err_fail(&x->error->why, ERR_LIMIT,
                    "the expansion is too large; every `do` and `include` inserts a copy");
}

err expander_spend(struct expander *x, const struct piece *at, uint64_t steps)
{
    x->steps += steps;
    return x->steps > STEPS_MAX ? fail_too_large(x, at) : err_ok();
}

err expander_new(struct expander *x, const struct piece *at, size_t count, size_t size, void **ret)
{
    const size_t room = x->arena->size_max - x->arena->used;
    if (room < ARENA_KEPT_FOR_MESSAGES || count >= (room - ARENA_KEPT_FOR_MESSAGES) / size) {
        return fail_too_large(x, at);
    }
    *ret = arena_new(x->arena, count + 1, size);
    return err_ok();
}

/* ---- scanning ---- */

bool piece_is(const struct piece *p, const char *text)
{
    return (p->kind == PIECE_NAME || p->kind == PIECE_OPERATOR) &&
           bytes_equal(p->text, bytes_text(text));
}

bool piece_is_one_of(const struct piece *p, const char *const *words)
{
    while (*words != NULL && !piece_is(p, *words)) {
        words++;
    }
    return *words != NULL;
}

bool piece_opens(const struct piece *p)
{
    return p->kind == PIECE_OPERATOR && strchr("([{", p->text.data[0]) != NULL;
}

bool piece_closes(const struct piece *p)
{
    return p->kind == PIECE_OPERATOR && strchr(")]}", p->text.data[0]) != NULL;
}

const struct piece *piece_code(const struct piece *p)
{
    while (p->kind == PIECE_COMMENT) {
        p++;
    }
    return p;
}

const struct piece *piece_next(const struct piece *p)
{
    return p->kind == PIECE_END ? p : piece_code(p + 1);
}

const struct piece *piece_after(const struct piece *p)
{
    require(p->kind != PIECE_END);
    if (!piece_opens(p)) {
        return p + 1;
    }
    for (size_t depth = 1; depth > 0;) {
        p++;
        require(p->kind != PIECE_END);
        depth += piece_opens(p);
        depth -= piece_closes(p);
    }
    return p + 1;
}

struct span piece_inside(const struct piece *p)
{
    require(piece_opens(p));
    return (struct span){p + 1, piece_after(p) - 1};
}

const struct piece *piece_find_block(const struct piece *p)
{
    for (; p->kind != PIECE_END && !piece_closes(p); p = piece_after(p)) {
        /* A record begins with a label, and no statement does. */
        if (piece_is(p, "{") && piece_next(p)->use != USE_LABEL) {
            break;
        }
    }
    return p;
}

bool span_take_item(struct span *list, struct span *ret)
{
    const struct piece *p = piece_code(list->first);
    if (p >= list->end) {
        return false;
    }
    *ret = (struct span){p, p};
    for (; p < list->end && !piece_is(p, ","); p = piece_code(ret->end)) {
        ret->end = piece_after(p);
    }
    list->first = p < list->end ? p + 1 : list->end;
    return true;
}

const struct piece *span_find_declared(struct span text, const char *keyword, struct bytes name)
{
    for (const struct piece *p = text.first; p < text.end; p = piece_after(p)) {
        if (p->use == USE_NEEDS) {
            p = piece_next(p); /* its keyword declares nothing */
        } else if (piece_is(p, keyword) && bytes_equal(piece_next(p)->text, name)) {
            return piece_next(p);
        }
    }
    return NULL;
}

bool span_mentions(struct span s, struct bytes name, enum name_use use)
{
    const struct piece *p = s.first;
    while (p < s.end && !(p->use == use && bytes_equal(p->text, name))) {
        p++;
    }
    return p < s.end;
}

err span_check_optional(struct expander *x, struct span s)
{
    for (const struct piece *p = s.first; p < s.end; p = piece_next(p)) {
        if (!bytes_equal(p->option, s.first->option)) {
            return expander_fail(x, p, "either all lines of this `%.*s` begin with //+, or none",
                                 BYTES_ARG(s.first->text));
        }
    }
    return err_ok();
}

const char *span_text(struct span s, struct arena *a)
{
    struct buf out;
    buf_init_in(&out, a, MESSAGE_SPAN_MAX);
    for (const struct piece *p = piece_code(s.first); p < s.end; p = piece_next(p)) {
        buf_put_text(&out, out.size > 0 && p->breaks + p->blanks > 0 ? " " : "");
        buf_put_bytes(&out, p->text);
    }
    return arena_text(a, buf_bytes(&out));
}

/* ---- building ---- */

static err grow(struct expander *x, struct pieces *list, const struct piece *at)
{
    const size_t capacity = list->capacity == 0 ? FIRST_CAPACITY : 2 * list->capacity;
    void *room = NULL;
    TRY(expander_new(x, at, capacity, sizeof *list->at, &room));
    if (list->count > 0) {
        memcpy(room, list->at, list->count * sizeof *list->at);
    }
    list->at = room;
    list->capacity = capacity;
    return err_ok();
}

/* A clause lasts to the end of its block, and an inserted block has lost its braces. */
static err end_open_clause(struct expander *x, struct pieces *list, const struct piece *next)
{
    const struct piece *site = list->open_clause;
    if (site == NULL || next->kind == PIECE_COMMENT) {
        return err_ok();
    }
    list->open_clause = NULL;
    if (next->kind == PIECE_END || piece_is(next, "}") || piece_is(next, "clause")) {
        return err_ok();
    }
    return expander_fail(x, site,
                         "this inserts a clause, which would also cover the statements after it; "
                         "put it last in its block, or begin a new clause after it");
}

err pieces_add(struct expander *x, struct pieces *list, struct piece p)
{
    TRY(expander_spend(x, &p, STEPS_PER_PIECE));
    TRY(end_open_clause(x, list, &p));
    if (list->count == list->capacity) {
        TRY(grow(x, list, &p));
    }
    p.breaks = p.breaks > list->next_breaks ? p.breaks : list->next_breaks;
    const bool at_brace =
        piece_is(&p, "}") || (list->count > 0 && piece_is(&list->at[list->count - 1], "{"));
    p.breaks = at_brace && p.breaks > 1 ? 1 : p.breaks;
    list->next_breaks = 0;
    list->at[list->count++] = p;
    return err_ok();
}

err pieces_add_span(struct expander *x, struct pieces *list, struct span s)
{
    for (const struct piece *p = s.first; p < s.end; p++) {
        TRY(pieces_add(x, list, *p));
    }
    return err_ok();
}

err pieces_finish(struct expander *x, struct pieces *list, const struct piece *at, struct span *ret)
{
    TRY(pieces_add(x, list, (struct piece){.kind = PIECE_END, .place = at->place}));
    *ret = (struct span){list->at, list->at + list->count - 1};
    return err_ok();
}

/* Moves a line's indentation from one column to another. */
static struct piece shifted(struct piece p, uint32_t from, uint32_t to)
{
    p.indent = (p.indent > from ? p.indent - from : 0) + to;
    p.mark = (p.mark > from ? p.mark - from : 0) + to;
    return p;
}

static uint32_t indent_of(struct span body)
{
    return body.first->indent + (body.first->breaks > 0 ? 0 : PIECES_INDENT);
}

err pieces_add_unindented(struct expander *x, struct pieces *list, struct span body)
{
    for (const struct piece *p = body.first; p < body.end; p++) {
        struct piece copy = shifted(*p, indent_of(body), 0);
        copy.breaks = p == body.first ? 1 : copy.breaks;
        TRY(pieces_add(x, list, copy));
    }
    return err_ok();
}

static bool needs_own_lines(struct span body, const struct piece *site)
{
    for (const struct piece *p = body.first; p < body.end; p++) {
        const bool breaks = p > body.first && p->breaks > 0;
        if (breaks || p->kind == PIECE_COMMENT || (p->option.size > 0 && site->option.size == 0)) {
            return true;
        }
    }
    return false;
}

static bool has_clause(struct span body)
{
    for (const struct piece *p = body.first; p < body.end; p = piece_after(p)) {
        if (piece_is(p, "clause") && piece_next(p)->kind == PIECE_NUMBER) {
            return true;
        }
    }
    return false;
}

err pieces_add_at_site(struct expander *x, struct pieces *list, struct span body,
                       const struct piece *site)
{
    require(body.first < body.end);
    const bool leaves_line = site->breaks == 0 && needs_own_lines(body, site);
    const uint32_t indent = site->indent + (leaves_line ? PIECES_INDENT : 0);
    for (const struct piece *p = body.first; p < body.end; p++) {
        struct piece copy = shifted(*p, indent_of(body), indent);
        copy.is_read_only = copy.is_read_only || site->is_read_only;
        if (p == body.first) {
            copy.breaks = leaves_line ? 1 : site->breaks;
            copy.blanks = site->blanks;
        }
        if (site->option.size > 0) {
            if (p->option.size > 0 && !bytes_equal(p->option, site->option)) {
                return expander_fail(x, p,
                                     "this line is inserted under another mark, `%.*s`; a line can "
                                     "have only one, so move this part into a definition",
                                     BYTES_ARG(site->option));
            }
            copy.option = site->option;
            copy.mark = site->mark;
        }
        TRY(pieces_add(x, list, copy));
    }
    list->next_breaks = leaves_line ? 1 : 0;
    list->open_clause = has_clause(body) ? site : NULL;
    return err_ok();
}

static bool is_authors_comment(const struct piece *p)
{
    return p->kind == PIECE_COMMENT && p->use != USE_KEEP;
}

const struct piece *pieces_omit(struct pieces *list, const struct piece *site,
                                const struct piece *end)
{
    uint32_t breaks = site->breaks > list->next_breaks ? site->breaks : list->next_breaks;
    while (breaks == 1 && list->count > 0 && is_authors_comment(&list->at[list->count - 1]) &&
           list->at[list->count - 1].breaks > 0) {
        breaks = list->at[--list->count].breaks;
    }
    list->next_breaks = breaks;
    return is_authors_comment(end) && end->breaks == 0 ? end + 1 : end;
}

err piece_keep_place(struct expander *x, const struct piece *site, const struct source_place **ret)
{
    void *room = NULL;
    TRY(expander_new(x, site, 1, sizeof **ret, &room));
    struct source_place *place = room;
    *place = site->place;
    place->is_call = site->use == USE_DO;
    *ret = place;
    return err_ok();
}
