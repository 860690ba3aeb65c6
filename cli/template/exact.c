#include "cli/template/exact.h"

#include "base/limits.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"

static size_t end_of(const struct token *token)
{
    return (size_t)token->offset + token->size;
}

/* The token after the lines `without "description"` at the start. */
static size_t withouts_end(const struct source_tokens *exact)
{
    size_t i = 0;
    while (token_is(&exact->at[i], "without") && exact->at[i + 1].kind == TOKEN_STRING) {
        i += 2;
    }
    return i;
}

static bool begins_statement(const struct source_tokens *k, size_t i)
{
    static const char *const WORDS[] = {"allow",  "only",      "representatives",
                                        "secret", "sensitive", "test"};
    for (size_t w = 0; w < sizeof WORDS / sizeof *WORDS; w++) {
        if (token_is(&k->at[i], WORDS[w]) && k->at[i + 1].kind == TOKEN_STRING) {
            return true;
        }
    }
    return false;
}

static size_t statement_end(const struct source_tokens *k, size_t i)
{
    do {
        i = tokens_skip(k, i);
    } while (i < k->count && !begins_statement(k, i));
    return i;
}

/* Marks the first token of each `allow` that a line `without` names. */
static err mark_dropped(const struct source_tokens *policy, const struct source_tokens *exact,
                        bool *dropped, struct errtext *reterr)
{
    for (size_t named = 1; named < withouts_end(exact); named += 2) {
        const struct bytes description = exact->at[named].text;
        bool found = false;
        for (size_t i = 0; i < policy->count; i = statement_end(policy, i)) {
            if (token_is(&policy->at[i], "allow") &&
                bytes_equal(policy->at[i + 1].text, description)) {
                dropped[i] = found = true;
            }
        }
        if (!found) {
            return err_fail(reterr, ERR_INVALID, "line %u: the read policy has no allow \"%.*s\"",
                            exact->at[named].line, BYTES_ARG(description));
        }
    }
    return err_ok();
}

/* Each statement is copied with the comments above it. */
static void put_kept(const struct source_tokens *k, const bool *dropped, struct buf *out)
{
    const struct token *language = &k->at[1];
    size_t from = end_of(language);
    buf_put(out, k->text.data, language->offset);
    buf_put_text(out, token_is(language, "3") ? "3" : "2");
    for (size_t i = 0; i < k->count; i = statement_end(k, i)) {
        const size_t until = end_of(&k->at[statement_end(k, i) - 1]);
        if (!dropped[i] && tokens_test_end(k, i) == 0) {
            buf_put(out, k->text.data + from, until - from);
        }
        from = until;
    }
}

err template_exact_policy(const struct template_source *source, struct arena *a, struct bytes *ret,
                          struct errtext *reterr)
{
    struct source_tokens policy = {0};
    struct source_tokens exact = {0};
    struct buf out;
    TRY(tokens_read(source->policy, a, &policy, reterr));
    TRY(tokens_read(source->exact, a, &exact, reterr));
    if (!token_is(&policy.at[0], "access") || statement_end(&policy, 0) < 2) {
        return err_fail(reterr, ERR_INVALID, "%s.exact needs a read policy in %s.access",
                        source->name, source->name);
    }
    bool *dropped = arena_new(a, policy.count, sizeof *dropped);
    TRY(mark_dropped(&policy, &exact, dropped, reterr));
    const size_t first = withouts_end(&exact);
    const size_t from = first == 0 ? 0 : end_of(&exact.at[first - 1]);
    buf_init_in(&out, a, CONTRACT_BYTES_MAX);
    put_kept(&policy, dropped, &out);
    buf_put_text(&out, first == 0 ? "\n\n" : "");
    buf_put(&out, exact.text.data + from, exact.text.size - from);
    *ret = buf_bytes(&out);
    return out.overflow ? err_fail(reterr, ERR_LIMIT, "the read policy is too long") : err_ok();
}
