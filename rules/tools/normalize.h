/* Undoes what editors do to a contract: the characters of rules/syntax/confusables.h become those
 * that they stand for. Lines stay where they are. In quotes and in notes only what a contract may
 * have nowhere is touched: line ends, tabs, invisible characters. */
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

/* Appends the mended text, which is UTF-8 like the given one, and tells every change. */
void rules_normalize(struct bytes text, struct buf *out, void *to,
                     void (*on_mended)(void *to, const struct rules_normalized *mended));

#endif
