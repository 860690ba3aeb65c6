#include "input/plain_text.h"

#include "base/utf8.h"

const char *plain_text(struct arena *a, const char *text)
{
    const struct bytes all = bytes_text(text);
    const bool valid = utf8_valid(all);
    char *plain = arena_new(a, all.size + 1, 1);
    for (size_t at = 0, size = 0; at < all.size;) {
        const struct bytes rest = bytes_of(all.data + at, all.size - at);
        const uint8_t c = rest.data[0];
        const bool no_character = /* U+FFFE and U+FFFF, which XML refuses */
            valid && c == 0xef && rest.data[1] == 0xbf && rest.data[2] >= 0xbe;
        const size_t hidden = no_character ? 3 : valid && c >= 0xc0 ? utf8_misleading(rest) : 0;
        if (hidden == 0 && c != '\r') {
            const bool control = (c < ' ' && c != '\n') || c == 0x7f;
            plain[size++] = (char)(control ? ' ' : valid || c < 0x80 ? c : '?');
        }
        at += hidden == 0 ? 1 : hidden;
    }
    return plain;
}
