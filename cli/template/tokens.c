#include "cli/template/tokens.h"

#include "base/limits.h"
#include "rules/model/compile.h"

err tokens_read(struct bytes text, struct arena *a, struct source_tokens *ret,
                struct errtext *reterr)
{
    static const struct rules_env ENV = {.level = RULES_LEVEL_LAST};
    struct compile *c = arena_new(a, 1, sizeof *c);
    c->env = &ENV;
    c->arena = a;
    c->text = arena_copy(a, text);
    c->diag = arena_new(a, 1, sizeof *c->diag);
    if (setjmp(c->fail) != 0) {
        return err_fail(reterr, c->code, "line %u: %s", c->diag->line, c->diag->message);
    }
    lex_run(c);
    *ret = (struct source_tokens){c->text, c->tokens, c->token_count - 1};
    return err_ok();
}

size_t tokens_skip(const struct source_tokens *t, size_t i)
{
    for (int depth = 0; i < t->count;) {
        const struct token *k = &t->at[i++];
        depth += token_is(k, "(") || token_is(k, "[") || token_is(k, "{");
        depth -= token_is(k, ")") || token_is(k, "]") || token_is(k, "}");
        if (depth <= 0) {
            break;
        }
    }
    return i;
}

size_t tokens_find(const struct source_tokens *t, size_t i, const char *word)
{
    while (i < t->count && !token_is(&t->at[i], word)) {
        i = tokens_skip(t, i);
    }
    return i;
}

size_t tokens_name_end(const struct source_tokens *t, size_t i)
{
    while (i + 2 < t->count && token_is(&t->at[i + 1], ".")) {
        i += 2;
    }
    return i + 1;
}

const char *tokens_join(const struct source_tokens *t, size_t first, size_t end, struct arena *a)
{
    struct buf out;
    buf_init_in(&out, a, CONTRACT_BYTES_MAX);
    for (size_t i = first; i < end; i++) {
        buf_put_bytes(&out, t->at[i].text);
    }
    return arena_text(a, buf_bytes(&out));
}

size_t tokens_used_contract(const struct source_tokens *t, size_t i)
{
    if (!token_is(&t->at[i], "uses") || t->at[i + 1].kind != TOKEN_NAME ||
        (i > 0 && token_is(&t->at[i - 1], "."))) {
        return 0;
    }
    const size_t name = tokens_find(t, i + 2, "from") + 1;
    return name < t->count ? name : 0;
}

size_t tokens_zone(const struct source_tokens *t, size_t i)
{
    const struct token *k = &t->at[i];
    const bool getter = i > 0 && token_is(k - 1, ".") && k->kind == TOKEN_NAME &&
                        bytes_has_prefix(k->text, bytes_text("get"));
    if (!(getter || token_is(k, "day") || token_is(k, "midnight")) || !token_is(k + 1, "(")) {
        return 0;
    }
    const size_t last = tokens_skip(t, i + 1) - 2;
    return t->at[last].kind == TOKEN_STRING ? last : 0;
}

size_t tokens_test_end(const struct source_tokens *t, size_t i)
{
    return token_is(&t->at[i], "test") && t->at[i + 1].kind == TOKEN_STRING
               ? tokens_skip(t, tokens_find(t, i, "{"))
               : 0;
}
