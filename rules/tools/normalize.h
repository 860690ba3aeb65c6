/* Replaces confusable characters (rules/syntax/confusables.h) in contract source, preserving line
 * numbers. In strings and comments it changes only what is invalid everywhere: line endings, tabs
 * and invisible characters. */
#ifndef RULES_TOOLS_NORMALIZE_H
#define RULES_TOOLS_NORMALIZE_H

#include "base/buf.h"

enum rules_normalize_place { RULES_NORMALIZE_CODE, RULES_NORMALIZE_QUOTES, RULES_NORMALIZE_NOTE };

struct rules_normalized {
    uint32_t line;
    enum rules_normalize_place place;
    const char *what; /* "a tab"; static */
    const char *with; /* what stands there instead, "" if nothing; static */
};

/* Appends the normalized text, which is UTF-8 like the given one, and reports every change. */
void rules_normalize(struct bytes text, struct buf *out, void *to,
                     void (*on_change)(void *to, const struct rules_normalized *change));

#endif
