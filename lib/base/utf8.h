/* UTF-8 validation (RFC 3629). */
#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include "base/bytes.h"

#define UTF8_MARK "\xef\xbb\xbf"

/* Without the byte order mark with which editors on Windows begin a file. */
static inline struct bytes utf8_without_mark(struct bytes text)
{
    const struct bytes mark = bytes_text(UTF8_MARK);
    return bytes_has_prefix(text, mark) ? bytes_of(text.data + mark.size, text.size - mark.size)
                                        : text;
}

/* Valid UTF-8: shortest forms only, no surrogates, at most U+10FFFF. NUL counts as valid. */
bool utf8_valid(struct bytes text);

/* Number of code points of valid UTF-8. */
size_t utf8_count(struct bytes text);

/* The octets of the character at the start of a valid text if whoever reads it does not see it as
 * it is: one that is invisible, breaks a line, or shows what follows in another order (U+0080 to
 * U+009F, U+061C, U+200B to U+200F, U+2028 to U+202E, U+2060 to U+206F, U+FEFF); else 0. Unicode
 * Technical Report 36, section 2.5. */
size_t utf8_misleading(struct bytes text);

/* Puts '?' for each such character and each control character but tab and line feed, so that a text
 * of others does nothing to a terminal; returns the new size. */
size_t utf8_make_plain(char *text, size_t size);

#endif
