#include "rules/syntax/roles.h"

#include <string.h>

static const char *const SECTIONS[] = {"clause",  "under", "dated", "since",     "of",    "signed",
                                       "prepare", "while", "after", "gradually", "until", "with",
                                       "then",    "page",  "batch", NULL};

struct bracket {
    const struct token *token;
    size_t open_choices; /* each `?` that still lacks its `:` */
    bool is_keep;        /* the braces of a `keep`, which hold sections */
};

struct reader {
    const struct token *first;
    struct bracket open[ROLES_BRACKETS_MAX + 1]; /* [0] is the text itself */
    size_t depth;
    const struct token *closed; /* the opening bracket of the last pair */
};

static const struct token *before(const struct reader *r, const struct token *t, size_t distance)
{
    static const struct token NONE = {.kind = TOKEN_END};
    return (size_t)(t - r->first) >= distance ? t - distance : &NONE;
}

static bool is_one_of(const struct token *t, const char *const *words)
{
    while (*words != NULL && !token_is(t, *words)) {
        words++;
    }
    return *words != NULL;
}

bool roles_is_section(const struct token *t)
{
    return t->role == ROLE_OPENS && is_one_of(t, SECTIONS);
}

static bool is_capitalized(struct bytes name)
{
    return name.size > 0 && name.data[0] >= 'A' && name.data[0] <= 'Z';
}

bool roles_may_be_unit(struct bytes name)
{
    static const char *const LOWER_CASE[] = {"kWh", "kW", "h",  "min", "g", "kg",
                                             "pct", "km", "m2", "m3",  NULL};
    return is_capitalized(name) ||
           is_one_of(&(struct token){.kind = TOKEN_NAME, .text = name}, LOWER_CASE);
}

static bool is_unit(const struct token *t)
{
    return t->kind == TOKEN_NAME && roles_may_be_unit(t->text);
}

static bool ends_operand(const struct reader *r, const struct token *t)
{
    static const char *const LITERALS[] = {"true", "false", "effective", NULL};
    if (roles_is_section(t)) {
        return false;
    }
    if (t->kind == TOKEN_NAME) {
        return !lex_reserved(false, t->text) || is_one_of(t, LITERALS) ||
               token_is(before(r, t, 1), ".");
    }
    return t->kind != TOKEN_OPERATOR || token_is(t, ")") || token_is(t, "]") || token_is(t, "}");
}

static enum token_role role_of_minus(const struct reader *r, const struct token *t)
{
    const struct token *keyword = before(r, t, 2);
    const bool in_date = before(r, t, 1)->kind == TOKEN_INT && t[1].kind == TOKEN_INT &&
                         (token_is(keyword, "from") || token_is(keyword, "effective") ||
                          (token_is(keyword, "-") && keyword->role == ROLE_JOINED));
    if (in_date) {
        return ROLE_JOINED;
    }
    return t > r->first && ends_operand(r, t - 1) ? ROLE_PLAIN : ROLE_SIGN;
}

/* A record begins with a label, and no statement does. */
static enum token_role role_of_brace(const struct reader *r, const struct token *t)
{
    if (t[1].kind != TOKEN_NAME || !(token_is(&t[2], ":") || token_is(&t[2], "?"))) {
        return ROLE_BLOCK;
    }
    const struct token *name = before(r, t, 1);
    const bool is_named = name->kind == TOKEN_NAME && is_capitalized(name->text) &&
                          !token_is(before(r, t, 2), "record");
    return is_named ? ROLE_NAMED : ROLE_PLAIN;
}

/* `?` and `:`, of a choice or of a field. */
static enum token_role role_in_choice(struct reader *r, const struct token *t)
{
    size_t *open = &r->open[r->depth].open_choices;
    if (token_is(t, "?")) {
        const bool is_optional = token_is(&t[1], ":") || (token_is(before(r, t, 1), "procedure") &&
                                                          token_is(before(r, t, 2), "needs"));
        *open += !is_optional;
        return is_optional ? ROLE_CLOSING : ROLE_PLAIN;
    }
    const bool is_choice = *open > 0;
    *open -= is_choice;
    return is_choice ? ROLE_CHOICE : ROLE_PLAIN;
}

static enum token_role role_of_operator(struct reader *r, const struct token *t)
{
    const struct token *previous = before(r, t, 1);
    if (token_is(t, "-")) {
        return role_of_minus(r, t);
    }
    if (token_is(t, "{")) {
        return role_of_brace(r, t);
    }
    if (token_is(t, "?") || token_is(t, ":")) {
        return role_in_choice(r, t);
    }
    if (token_is(t, ">") && token_is(before(r, t, 2), "max") && token_is(before(r, t, 3), ",")) {
        return ROLE_CLOSING;
    }
    const bool opens_list = token_is(t, "<") && token_is(previous, "list") &&
                            (token_is(before(r, t, 2), ":") || token_is(before(r, t, 2), "<"));
    if (opens_list || (token_is(t, "/") && is_unit(previous) && is_unit(&t[1]))) {
        return ROLE_JOINED;
    }
    return token_is(t, "!") ? ROLE_SIGN : ROLE_PLAIN;
}

bool roles_begins_comparison(const struct token *t)
{
    return token_is(t, "needs") && t[1].kind == TOKEN_NAME &&
           (token_is(&t[2], "==") || token_is(&t[2], "!="));
}

static bool begins_keep(const struct token *t)
{
    static const char *const AFTER_NAME[] = {"[", ",", "forever", "until", NULL};
    return token_is(t, "keep") && t[1].kind == TOKEN_NAME && !lex_reserved(false, t[1].text) &&
           is_one_of(&t[2], AFTER_NAME);
}

/* The words of a `keep` are also names, so they begin a section only after a whole expression. */
static bool begins_section(const struct reader *r, const struct token *t)
{
    const struct bracket *in = &r->open[r->depth];
    if (!in->is_keep || !is_one_of(t, SECTIONS)) {
        return false;
    }
    const bool follows_each =
        token_is(t - 1, "each") && (token_is(t - 2, ",") || roles_is_section(t - 2));
    return t - 1 == in->token || (ends_operand(r, t - 1) && !follows_each);
}

/* These words are keywords only where they begin a declaration or a statement. */
static bool opens(const struct token *t)
{
    static const char *const BEFORE_NAME[] = {"define",    "parameter", "module", "include",
                                              "procedure", "do",        NULL};
    static const char *const BEFORE_TITLE[] = {"allow",           "only",    "sensitive", "secret",
                                               "representatives", "without", NULL};
    static const char *const NEEDED[] = {"define", "procedure", "table", "account",
                                         "party",  "term",      NULL};
    if (is_one_of(t, BEFORE_NAME)) {
        return t[1].kind == TOKEN_NAME && !lex_reserved(false, t[1].text) &&
               (token_is(&t[2], "(") || token_is(&t[2], ":"));
    }
    return (is_one_of(t, BEFORE_TITLE) && t[1].kind == TOKEN_STRING) ||
           (token_is(t, "needs") && is_one_of(&t[1], NEEDED)) || roles_begins_comparison(t) ||
           begins_keep(t) || (token_is(t, "access") && t[1].kind == TOKEN_INT);
}

static bool is_title(const struct reader *r, const struct token *t)
{
    const struct token *keyword = before(r, t, 2);
    return t->kind == TOKEN_STRING && before(r, t, 1)->kind == TOKEN_INT &&
           (token_is(keyword, "replaces") || keyword->role == ROLE_JOINED);
}

/* Returns the bracket at fault, or NULL. */
static const struct token *follow_bracket(struct reader *r, struct token *t)
{
    static const char OPENING[] = "([{";
    static const char CLOSING[] = ")]}";
    const char *closing = strchr(CLOSING, t->text.data[0]);
    if (strchr(OPENING, t->text.data[0]) != NULL) {
        if (r->depth == ROLES_BRACKETS_MAX) {
            return t;
        }
        const bool is_keep = token_is(t, "{") && token_is(before(r, t, 1), "]") &&
                             begins_keep(before(r, r->closed, 2));
        r->open[++r->depth] = (struct bracket){.token = t, .is_keep = is_keep};
    } else if (closing != NULL) {
        if (r->depth == 0) {
            return t;
        }
        const struct token *open = r->open[r->depth--].token;
        r->closed = open;
        t->role = open->role == ROLE_NAMED ? ROLE_NAMED : ROLE_PLAIN;
        return open->text.data[0] == OPENING[closing - CLOSING] ? NULL : open;
    }
    return NULL;
}

const struct token *roles_infer(struct token *tokens)
{
    struct reader r = {.first = tokens};
    for (struct token *t = tokens; t->kind != TOKEN_END; t++) {
        if (t->kind != TOKEN_OPERATOR) {
            t->role = begins_section(&r, t) || opens(t) ? ROLE_OPENS : ROLE_PLAIN;
            t->silent = is_title(&r, t);
            continue;
        }
        t->role = role_of_operator(&r, t);
        const struct token *unmatched = follow_bracket(&r, t);
        if (unmatched != NULL) {
            return unmatched;
        }
    }
    return r.open[r.depth].token;
}
