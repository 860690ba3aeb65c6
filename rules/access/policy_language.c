/* Reads a policy's language version without the lexer, which refuses a source as a whole: a node
 * must know that a policy removes readers even if a later line is broken. */
#include <string.h>

#include "rules/access/policy.h"

enum { LANGUAGE_MAX = 1000000 }; /* larger numbers are read as this one */

/* The offset after white space and comments. Bytes outside ASCII count as white space, so that a
 * byte order mark does not hide the header. */
static size_t skip_blank(struct bytes text, size_t at)
{
    bool in_comment = false;
    for (; at < text.size; at++) {
        const uint8_t c = text.data[at];
        const bool begins_comment = c == '/' && at + 1 < text.size && text.data[at + 1] == '/';
        in_comment = (in_comment || begins_comment) && c != '\n';
        if (!in_comment && c > ' ' && c < 0x7F) {
            break;
        }
    }
    return at;
}

uint32_t rules_policy_language(struct bytes text)
{
    const struct bytes keyword = bytes_text("access");
    size_t at = skip_blank(text, 0);
    uint32_t language = 0;
    if (text.size - at < keyword.size || memcmp(text.data + at, keyword.data, keyword.size) != 0) {
        return 0;
    }
    at = skip_blank(text, at + keyword.size);
    for (; at < text.size && text.data[at] >= '0' && text.data[at] <= '9'; at++) {
        language = 10 * language + (uint32_t)(text.data[at] - '0');
        language = language < LANGUAGE_MAX ? language : LANGUAGE_MAX;
    }
    return language;
}
