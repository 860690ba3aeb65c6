/* Finds and edits parts among the tokens of a contract or a read policy. */
#ifndef CLI_TEMPLATE_TOKENS_H
#define CLI_TEMPLATE_TOKENS_H

#include "rules/model/lex.h"
#include "rules/rules.h"

struct source_tokens {
    struct bytes text;
    const struct token *at; /* at[count] is TOKEN_END */
    size_t count;
};

err tokens_read(struct bytes text, struct arena *a, struct source_tokens *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* The index after token i or, if it opens a bracket, after the closing one. */
size_t tokens_skip(const struct source_tokens *t, size_t i);

/* The index of the next `word` outside brackets, or t->count. */
size_t tokens_find(const struct source_tokens *t, size_t i, const char *word);

/* The index after the dotted name at i. */
size_t tokens_name_end(const struct source_tokens *t, size_t i);

/* The tokens [first, end) without blanks. */
const char *tokens_join(const struct source_tokens *t, size_t first, size_t end, struct arena *a);

/* If token i begins a `uses` declaration, the index of the contract's name; otherwise 0. */
size_t tokens_used_contract(const struct source_tokens *t, size_t i);

/* If token i begins a call with a time zone, the index of that string; otherwise 0. */
size_t tokens_zone(const struct source_tokens *t, size_t i);

/* If token i begins a test, the index after it; otherwise 0. */
size_t tokens_test_end(const struct source_tokens *t, size_t i);

/* The index of the first declaration or policy statement from i on, or t->count. */
size_t tokens_next_declaration(const struct source_tokens *t, size_t i);

/* The index after the declaration that begins at i. */
size_t tokens_declaration_end(const struct source_tokens *t, size_t i);

/* The tokens [first, end) as written, with what stands between them. */
struct bytes tokens_source(const struct source_tokens *t, size_t first, size_t end);

/* Whether two sources differ only in layout, comments and tests. */
bool tokens_same_code(const struct source_tokens *a, const struct source_tokens *b);

struct token_edit {
    const char *text; /* NULL keeps the token; "" also removes the blanks before it */
    size_t end;       /* the token after the replaced ones */
};

/* The source with the edits, which are indexed by their first token. Fails with LIMIT. */
err tokens_write(const struct source_tokens *k, const struct token_edit *edits, bool keep_tests,
                 struct arena *a, struct bytes *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
