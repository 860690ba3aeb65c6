/* Confusable characters that word processors insert into contract source: their names, their
 * replacements, and the compiler's diagnostics for them from feature level 2 on. */
#ifndef RULES_SYNTAX_CONFUSABLES_H
#define RULES_SYNTAX_CONFUSABLES_H

#include "rules/model/compile.h"

/* Ends the messages about what the formatter can fix. The ledger records them. */
#define FMT_HINT "; concordat rules fmt --write FILE mends it"

enum confusable_kind {
    CONFUSABLE_SIGN,      /* outside strings and comments, it is replaced by `write` */
    CONFUSABLE_HIDDEN,    /* never allowed; it is replaced by `write`, usually "" */
    CONFUSABLE_QUOTE,     /* opens a string, which a character of `write` closes */
    CONFUSABLE_AMBIGUOUS, /* ambiguous, so it is only reported */
};

struct stray {
    const char *text; /* the character */
    enum confusable_kind kind;
    const char *write;
    const char *name; /* "a non-breaking space" */
    const char *told; /* the message */
};

/* Returns the static entry of the confusable character at the start of a text, or NULL. */
const struct stray *confusable_at(struct bytes text);

enum confusable_encoding {
    CONFUSABLE_UTF8,
    CONFUSABLE_UTF16_LE,
    CONFUSABLE_UTF16_BE,
    CONFUSABLE_WINDOWS_1252, /* also ISO 8859-1 */
    CONFUSABLE_MIXED,        /* UTF-8 with bytes that are not */
    CONFUSABLE_DOCUMENT,     /* the file of a word processor */
};

enum confusable_encoding confusable_encoding_of(struct bytes file);

/* The lexer calls these three, and each ends the compilation if it finds a problem. The first
 * checks the whole text. */
void confusable_refuse_text(struct compile *c);
/* Checks a character at which no token begins. */
void confusable_refuse_sign(struct compile *c, size_t offset);
/* Checks a straight quote that nothing closes before `end`. */
void confusable_refuse_unclosed(struct compile *c, size_t offset, size_t end);

/* The first position from `at` that is neither printable ASCII nor a line feed, or the text's size.
 * No check of a contract's encoding or of hidden characters objects to those. */
size_t confusable_skip_plain(struct bytes text, size_t at);

#endif
