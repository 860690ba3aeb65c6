/* The lexer by itself, for tools that read or rewrite a text without compiling it. */
#ifndef RULES_SYNTAX_TOKENIZE_H
#define RULES_SYNTAX_TOKENIZE_H

#include "rules/model/lex.h"
#include "rules/rules.h"

/* Begins a comment that is code once a template's settings name its optional contract. */
#define OPTIONAL_LINE_MARK "//+ "

/* The mark with which the text begins, with its blank: "//+ ", or one with a label of small
 * letters, such as "//+holds ". Empty if there is none. Each label stands for one contract. */
struct bytes optional_line_mark(struct bytes text);

struct tokenized {
    const struct token *at; /* at[count] is TOKEN_END */
    size_t count;
};

/* The tokens refer to the text and the arena. Fails with INVALID or LIMIT. */
err tokenize(struct bytes text, struct arena *a, struct tokenized *ret,
             struct rules_diag *reterr) ERR_MUST_USE;

#endif
