#include "rules/modules/read.h"

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/syntax/roles.h"
#include "rules/syntax/tokenize.h"

enum { BRACKETS_MAX = 256 }; /* more than the compiler's limits for blocks and expressions */

/* ---- what a name is used for ---- */

static bool is_one_of(const struct token *t, const char *const *words)
{
    while (*words != NULL && !token_is(t, *words)) {
        words++;
    }
    return *words != NULL;
}

/* A name that cannot continue an expression. */
static bool is_plain_name(const struct token *t)
{
    static const char *const BEFORE_BRACKET[] = {"against", "wait", "and", NULL};
    return t->kind == TOKEN_NAME && !lex_reserved(false, t->text) && !is_one_of(t, BEFORE_BRACKET);
}

/* The new keywords stay free as names. Nowhere else can a name be followed by a call. */
static bool is_before_call(const struct token *t)
{
    return is_plain_name(&t[1]) && token_is(&t[2], "(");
}

static bool begins_keep(const struct token *t)
{
    static const char *const AFTER_TABLE[] = {"[", ",", "forever", "until", NULL};
    return token_is(t, "keep") && is_plain_name(&t[1]) && is_one_of(&t[2], AFTER_TABLE);
}

static enum name_use keyword_use(const struct token *t, bool in_module)
{
    static const char *const NEEDED[] = {"define", "procedure", "table", "account",
                                         "party",  "term",      NULL};
    if (in_module && token_is(t, "needs") && is_one_of(&t[1], NEEDED)) {
        return USE_NEEDS;
    }
    if (in_module && roles_begins_comparison(t)) {
        return USE_COMPARISON;
    }
    if (begins_keep(t)) {
        return USE_KEEP;
    }
    if (t->kind != TOKEN_NAME || !is_before_call(t)) {
        return USE_FIXED;
    }
    return token_is(t, "include")     ? USE_INCLUDE
           : token_is(t, "procedure") ? USE_PROCEDURE
           : token_is(t, "do")        ? USE_DO
                                      : USE_FIXED;
}

/* The `h` of `2 h` or `2 EUR/h`, which a variable may be called too. */
static bool is_unit_of_number(const struct token *t, const struct token *const before[3])
{
    const bool divides = token_is(before[0], "/") && roles_may_be_unit(before[1]->text);
    const struct token *number = before[divides ? 2 : 0];
    return (number->kind == TOKEN_INT || number->kind == TOKEN_DECIMAL) &&
           roles_may_be_unit(t->text) && t->text.data[0] >= 'a';
}

/* `before` has the three preceding tokens, the nearest first. */
static enum name_use name_use(const struct token *t, const struct token *const before[3],
                              bool in_round)
{
    static const char *const BEFORE_ITEM[] = {"(", "[", "{", ",", NULL};
    static const char *const BINDERS[] = {"let", "as", "giving", "tally", NULL};
    static const char *const WITH_ITEM[] = {"all",    "exists", "exists_one", "map",
                                            "filter", "sum",    "sort",       NULL};
    if (lex_reserved(false, t->text) && !token_is(&t[1], ":") && !token_is(&t[1], "?")) {
        return USE_FIXED;
    }
    if (is_one_of(before[0], BEFORE_ITEM) &&
        (token_is(&t[1], ":") || (token_is(&t[1], "?") && token_is(&t[2], ":")))) {
        return USE_LABEL;
    }
    const bool is_rounding_mode = in_round && token_is(&t[1], ")");
    const bool is_event = token_is(before[0], "emit") && !token_is(before[1], ".");
    if (lex_reserved(false, t->text) || token_is(before[0], ".") || is_event || is_rounding_mode ||
        is_unit_of_number(t, before)) {
        return USE_FIXED;
    }
    if (token_is(&t[1], "(")) {
        return USE_CALL;
    }
    if (token_is(before[0], "(") && is_one_of(before[1], WITH_ITEM) && token_is(before[2], ".") &&
        token_is(&t[1], ",")) {
        return USE_BINDS_ITEM;
    }
    const bool binds = is_one_of(before[0], BINDERS) ||
                       (token_is(before[0], "for") && token_is(&t[1], "in")) ||
                       (token_is(before[0], "at") && token_is(before[2], "giving"));
    return binds && !token_is(before[1], ".") ? USE_BINDS : USE_VALUE;
}

static bool tokens_satisfy(struct bytes text, bool (*holds)(const struct token *first))
{
    struct arena arena;
    struct tokenized tokens;
    struct rules_diag diag;
    arena_init(&arena, RULES_COMPILE_ARENA_MAX);
    const bool found = !failed(tokenize(text, &arena, &tokens, &diag)) && holds(tokens.at);
    arena_done(&arena);
    return found;
}

static bool has_keyword(const struct token *t)
{
    while (t->kind != TOKEN_END && keyword_use(t, false) == USE_FIXED) {
        t++;
    }
    return t->kind != TOKEN_END;
}

static bool has_heading(const struct token *t)
{
    return token_is(t, "module") && is_before_call(t);
}

bool read_needs_expansion(struct bytes text)
{
    return tokens_satisfy(text, has_keyword);
}

bool read_is_module(struct bytes text)
{
    return tokens_satisfy(text, has_heading);
}

/* ---- pieces ---- */

struct reader {
    struct expander *x;
    struct source_place place; /* of the octet `at`; its column is not kept up */
    struct bytes code;         /* the file's text, with blanks for the marks of optional lines */
    size_t at, line_start;
    struct pieces list;
    size_t open[BRACKETS_MAX]; /* indexes of the unclosed brackets */
    size_t open_count;
};

static struct bytes mark_at(struct bytes text, size_t at)
{
    return optional_line_mark(bytes_of(text.data + at, text.size - at));
}

static size_t skip_blanks(struct bytes text, size_t at)
{
    while (at < text.size && text.data[at] == ' ') {
        at++;
    }
    return at;
}

/* Optional lines are code that templates switch on, so they are expanded like any other. */
static err uncover_optional_lines(struct reader *r)
{
    const struct bytes text = r->place.file->text;
    void *room = NULL;
    TRY(expander_new(r->x, &(struct piece){.place = r->place}, text.size, 1, &room));
    uint8_t *code = room;
    for (size_t at = 0; at < text.size; at++) {
        code[at] = text.data[at];
    }
    for (size_t at = 0; at < text.size; at++) {
        const size_t first =
            at == 0 || text.data[at - 1] == '\n' ? skip_blanks(text, at) : SIZE_MAX;
        if (first != SIZE_MAX) {
            memset(code + first, ' ', mark_at(text, first).size);
        }
    }
    r->code = bytes_of(code, text.size);
    return err_ok();
}

/* Skips blanks and line ends, and returns a piece with the layout of what follows them. */
static struct piece read_layout(struct reader *r)
{
    const struct bytes text = r->place.file->text;
    struct piece p = {.breaks = r->at == 0 ? 1 : 0};
    const size_t from = r->at;
    for (; r->at < text.size && (r->code.data[r->at] == ' ' || r->code.data[r->at] == '\n');
         r->at++) {
        if (r->code.data[r->at] == '\n') {
            p.breaks = p.breaks < 2 ? p.breaks + 1 : 2;
            r->place.line++;
            r->line_start = r->at + 1;
        }
    }
    if (p.breaks > 0) {
        const size_t first = skip_blanks(text, r->line_start);
        p.option = mark_at(text, first);
        p.mark = p.option.size > 0 ? (uint32_t)(first - r->line_start) : 0;
        p.indent = (uint32_t)(r->at - r->line_start - p.option.size);
    } else {
        const struct piece *last = &r->list.at[r->list.count - 1];
        p = (struct piece){.blanks = (uint32_t)(r->at - from),
                           .indent = last->indent,
                           .mark = last->mark,
                           .option = last->option};
    }
    p.place = r->place;
    p.place.column = p.indent + 1;
    return p;
}

/* Adds the comments before a token, and returns the token's layout. */
static err read_comments(struct reader *r, const struct token *t, struct piece *ret)
{
    for (*ret = read_layout(r); r->at < t->offset; *ret = read_layout(r)) {
        const size_t from = r->at;
        while (r->at < t->offset && r->code.data[r->at] != '\n') {
            r->at++;
        }
        ret->kind = PIECE_COMMENT;
        ret->text = bytes_of(r->code.data + from, r->at - from);
        TRY(pieces_add(r->x, &r->list, *ret));
    }
    require(r->at == t->offset);
    r->place.line = t->line; /* a string may have spanned lines */
    ret->place = r->place;
    ret->place.column = t->column;
    return err_ok();
}

static err match_bracket(struct reader *r, const struct piece *p)
{
    if (piece_opens(p)) {
        if (r->open_count == BRACKETS_MAX) {
            return expander_fail(r->x, p, "brackets are nested more than %d deep", BRACKETS_MAX);
        }
        r->open[r->open_count++] = r->list.count;
    } else if (piece_closes(p) || p->kind == PIECE_END) {
        if (r->open_count == 0) {
            return p->kind == PIECE_END
                       ? err_ok()
                       : expander_fail(r->x, p, "this '%.*s' closes nothing", BYTES_ARG(p->text));
        }
        const struct piece *open = &r->list.at[r->open[--r->open_count]];
        const char *closing = piece_is(open, "(") ? ")" : piece_is(open, "[") ? "]" : "}";
        if (!piece_is(p, closing)) {
            return expander_fail(r->x, open, "this '%.*s' has no '%s' before line %u",
                                 BYTES_ARG(open->text), closing, p->place.line + 1);
        }
    }
    return err_ok();
}

static enum piece_kind kind_of(const struct token *t)
{
    switch (t->kind) {
    case TOKEN_NAME:
        return PIECE_NAME;
    case TOKEN_INT:
    case TOKEN_DECIMAL:
        return PIECE_NUMBER;
    case TOKEN_STRING:
    case TOKEN_BYTES:
        return PIECE_TEXT;
    case TOKEN_OPERATOR:
        return PIECE_OPERATOR;
    case TOKEN_END:
        break;
    }
    return PIECE_END;
}

static enum name_use use_of(const struct reader *r, const struct tokenized *tokens, size_t i)
{
    const struct token *none = &tokens->at[tokens->count];
    const struct token *t = &tokens->at[i];
    const struct token *const before[3] = {i > 0 ? t - 1 : none, i > 1 ? t - 2 : none,
                                           i > 2 ? t - 3 : none};
    const size_t bracket = r->open_count > 0 ? r->open[r->open_count - 1] : 0;
    const bool in_round = bracket > 0 && piece_is(&r->list.at[bracket - 1], "round");
    const enum name_use keyword = keyword_use(t, r->place.via != NULL);
    return keyword != USE_FIXED ? keyword : name_use(t, before, in_round);
}

err read_pieces(struct expander *x, const struct source_file *file, const struct source_place *via,
                struct span *ret)
{
    struct reader r = {.x = x, .place = {.file = file, .line = 1, .column = 1, .via = via}};
    struct tokenized tokens;
    struct rules_diag diag;
    struct piece p = {.place = r.place};
    TRY(uncover_optional_lines(&r));
    if (failed(tokenize(r.code, x->arena, &tokens, &diag))) {
        p.place.line = diag.line;
        p.place.column = diag.column;
        return expander_fail(x, &p, "%s", diag.message);
    }
    for (size_t i = 0; i < tokens.count; i++) {
        const struct token *t = &tokens.at[i];
        TRY(read_comments(&r, t, &p));
        p.kind = kind_of(t);
        p.text = bytes_of(file->text.data + t->offset, t->size);
        p.use = t->kind == TOKEN_NAME ? use_of(&r, &tokens, i) : USE_FIXED;
        r.at += t->size;
        TRY(match_bracket(&r, &p));
        TRY(pieces_add(x, &r.list, p));
    }
    TRY(read_comments(&r, &tokens.at[tokens.count], &p));
    TRY(match_bracket(&r, &p));
    return pieces_finish(x, &r.list, &p, ret);
}
