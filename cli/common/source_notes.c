#include "cli/common/source_notes.h"

#include <string.h>

#include "base/arena.h"
#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/source_print.h"
#include "rules/model/compile.h"
#include "rules/syntax/tokenize.h"

struct mistake {
    const struct expansion *expansion;
    const struct token *first; /* of the expansion */
    const struct token *at;
    struct arena *arena;
};

const struct token *declared_name(const struct token *t)
{
    const bool declares = token_is(t, "table") || token_is(t, "account") || token_is(t, "define") ||
                          token_is(t, "on") || token_is(t, "term") || token_is(t, "party") ||
                          token_is(t, "parameter") || token_is(t, "uses");
    return declares && t[1].kind == TOKEN_NAME ? &t[1] : NULL;
}

static struct source_place place_of(const struct mistake *m, const struct token *t)
{
    return expansion_locate(m->expansion, t->line, t->column);
}

static bool is_included(struct source_place place)
{
    const struct source_place *via = place.via;
    while (via != NULL && via->is_call) {
        via = via->via;
    }
    return via != NULL;
}

/* Returns whether there is one. */
static bool note_other_name(const struct mistake *m)
{
    for (const struct token *t = m->first; t->kind != TOKEN_END; t++) {
        const struct token *name = declared_name(t);
        if (name != NULL && name != m->at && bytes_equal(name->text, m->at->text)) {
            const struct source_place place = place_of(m, name);
            const bool is_own = !is_included(place) && is_included(place_of(m, m->at));
            source_print_note(
                place, arena_printf(m->arena, "'%.*s' is declared here%s", BYTES_ARG(name->text),
                                    is_own ? "; rename it, since the module uses that name" : ""));
            return true;
        }
    }
    return false;
}

static void note_other_clause(const struct mistake *m)
{
    for (const struct token *t = m->first + 1; t + 1 < m->at; t++) {
        if (token_is(t, "clause") && !token_is(t - 1, "by") &&
            bytes_equal(t[1].text, m->at->text)) {
            const struct source_place place = place_of(m, &t[1]);
            const bool can_move = is_included(place) || is_included(place_of(m, m->at));
            source_print_note(
                place,
                arena_printf(
                    m->arena, "this is clause %.*s of the expansion too%s", BYTES_ARG(m->at->text),
                    can_move
                        ? "; `include … from clause N` moves a module's clauses to free numbers"
                        : ""));
            return;
        }
    }
}

/* Whether the name t is declared here: in the header, or as an argument or variable. */
static bool is_new_name(const struct token *t)
{
    const struct token *before = t - 1;
    const bool is_argument =
        (token_is(before, "(") || token_is(before, ",")) &&
        (token_is(t + 1, ":") || (token_is(t + 1, "?") && token_is(t + 2, ":")));
    return is_argument || declared_name(before) != NULL || token_is(before, "let") ||
           token_is(before, "for") || token_is(before, "as") || token_is(before, "tally");
}

static bool is_call_as_statement(const struct token *t)
{
    const struct token *before = t - 1;
    const bool continues =
        before->kind == TOKEN_OPERATOR && strchr(")]}", before->text.data[0]) == NULL;
    return token_is(t + 1, "(") &&
           (token_is(before, "{") || (before->line < t->line && !continues));
}

static void print_notes(const struct mistake *m)
{
    const bool is_name = m->at->kind == TOKEN_NAME;
    if (token_is(m->at - 1, "clause")) {
        note_other_clause(m);
    } else if (is_name && is_new_name(m->at)) {
        /* Apart from a repeated name, only an event's cost is reported at its name. */
        if (!note_other_name(m) && token_is(m->at - 1, "on") &&
            bytes_has_prefix(m->at->text, bytes_text("sweep_"))) {
            fputs("      = to make a sweep cheaper, lower `page` or `batch` in its `keep`\n",
                  stderr);
        }
    } else if (is_name && is_call_as_statement(m->at)) {
        fprintf(stderr, "      = to call a procedure, write `do %.*s(…)`\n",
                BYTES_ARG(m->at->text));
    }
}

void source_print_diag(const struct expansion *e, const struct rules_diag *diag)
{
    SCOPED(arena) a = arena_empty(RULES_COMPILE_ARENA_MAX);
    struct tokenized tokens;
    struct rules_diag unreadable;
    source_print_error(expansion_locate(e, diag->line, diag->column), diag->message);
    const size_t count = failed(tokenize(e->text, &a, &tokens, &unreadable)) ? 0 : tokens.count;
    for (size_t i = 1; i < count; i++) {
        if (tokens.at[i].line == diag->line && tokens.at[i].column == diag->column) {
            print_notes(&(struct mistake){e, tokens.at, &tokens.at[i], &a});
        }
    }
}
