#include "cli/template/tokens.h"

#include "base/limits.h"
#include "rules/syntax/tokenize.h"

err tokens_read(struct bytes text, struct arena *a, struct source_tokens *ret,
                struct errtext *reterr)
{
    const struct bytes copy = arena_copy(a, text);
    struct tokenized tokens;
    struct rules_diag diag;
    const err e = tokenize(copy, a, &tokens, &diag);
    if (failed(e)) {
        return err_fail(reterr, e.code, "line %u: %s", diag.line, diag.message);
    }
    *ret = (struct source_tokens){copy, tokens.at, tokens.count};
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

static bool is_any(const struct token *k, const char *const *words)
{
    while (*words != NULL && !token_is(k, *words)) {
        words++;
    }
    return *words != NULL;
}

size_t tokens_next_declaration(const struct source_tokens *t, size_t i)
{
    static const char *const OF_CONTRACTS[] = {"measure", "party", "term",   "parameter",
                                               "define",  "on",    "record", "table",
                                               "account", "uses",  "test",   NULL};
    static const char *const OF_POLICIES[] = {"allow",           "only", "secret", "sensitive",
                                              "representatives", NULL};
    while (i < t->count && !is_any(&t->at[i], OF_CONTRACTS) &&
           !(is_any(&t->at[i], OF_POLICIES) && t->at[i + 1].kind == TOKEN_STRING)) {
        i = tokens_skip(t, i);
    }
    return i;
}

size_t tokens_declaration_end(const struct source_tokens *t, size_t i)
{
    /* Their type can be `party`, which also begins a declaration. */
    static const char *const TYPED[] = {"term", "parameter", "define", NULL};
    return tokens_next_declaration(t, is_any(&t->at[i], TYPED) ? tokens_find(t, i, "=") : i + 1);
}

struct bytes tokens_source(const struct source_tokens *t, size_t first, size_t end)
{
    const size_t from = t->at[first].offset;
    return bytes_of(t->text.data + from, t->at[end - 1].offset + t->at[end - 1].size - from);
}

static size_t skip_tests(const struct source_tokens *t, size_t i)
{
    while (i < t->count && tokens_test_end(t, i) > 0) {
        i = tokens_test_end(t, i);
    }
    return i;
}

bool tokens_same_code(const struct source_tokens *a, const struct source_tokens *b)
{
    size_t i = skip_tests(a, 0);
    size_t k = skip_tests(b, 0);
    while (i < a->count && k < b->count && a->at[i].kind == b->at[k].kind &&
           bytes_equal(a->at[i].text, b->at[k].text)) {
        i = skip_tests(a, i + 1);
        k = skip_tests(b, k + 1);
    }
    return i == a->count && k == b->count;
}

err tokens_write(const struct source_tokens *k, const struct token_edit *edits, bool keep_tests,
                 struct arena *a, struct bytes *ret, struct errtext *reterr)
{
    const char *text = (const char *)k->text.data;
    size_t copied = 0;
    struct buf out;
    buf_init_in(&out, a, CONTRACT_BYTES_MAX);
    for (size_t i = 0; i < k->count;) {
        const size_t test_end = keep_tests ? 0 : tokens_test_end(k, i);
        const size_t gap = k->at[i].offset - copied;
        if (test_end > 0) { /* with the comments above it, but not one behind the previous line */
            const size_t line = strcspn(text + copied, "\n");
            buf_put(&out, text + copied, line < gap ? line : gap);
            buf_put_text(&out, line > 0 ? "\n" : "");
            i = test_end;
        } else if (edits[i].text != NULL) {
            buf_put(&out, text + copied, edits[i].text[0] == '\0' ? 0 : gap);
            buf_put_text(&out, edits[i].text);
            i = edits[i].end;
        } else {
            buf_put(&out, text + copied, gap + k->at[i++].size);
        }
        copied = (size_t)k->at[i - 1].offset + k->at[i - 1].size;
    }
    buf_put_text(&out, text + copied);
    *ret = buf_bytes(&out);
    return out.overflow ? err_fail(reterr, ERR_LIMIT, "the contract would exceed %d bytes",
                                   CONTRACT_BYTES_MAX)
                        : err_ok();
}
