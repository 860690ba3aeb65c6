#include "base/utf8.h"

/* Length of the well-formed sequence at p, or 0 (RFC 3629 section 4). */
static size_t sequence_size(const uint8_t *p, size_t left)
{
    uint8_t first = p[0];
    if (first < 0x80) {
        return 1;
    }
    size_t size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
    if (first < 0xc2 || first > 0xf4 || size > left) {
        return 0;
    }
    for (size_t i = 1; i < size; i++) {
        if ((p[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    bool overlong = (first == 0xe0 && p[1] < 0xa0) || (first == 0xf0 && p[1] < 0x90);
    bool surrogate = first == 0xed && p[1] > 0x9f;
    bool too_large = first == 0xf4 && p[1] > 0x8f;
    return overlong || surrogate || too_large ? 0 : size;
}

static bool starts_with_ascii_word(const uint8_t *p, size_t left)
{
    uint64_t word;
    if (left < sizeof word) {
        return false;
    }
    memcpy(&word, p, sizeof word);
    return (word & UINT64_C(0x8080808080808080)) == 0;
}

bool utf8_valid(struct bytes text)
{
    for (size_t at = 0; at < text.size;) {
        const size_t left = text.size - at;
        size_t size = starts_with_ascii_word(text.data + at, left)
                          ? sizeof(uint64_t)
                          : sequence_size(text.data + at, left);
        if (size == 0) {
            return false;
        }
        at += size;
    }
    return true;
}

size_t utf8_count(struct bytes text)
{
    size_t count = 0;
    for (size_t i = 0; i < text.size; i++) {
        count += (text.data[i] & 0xc0) != 0x80;
    }
    return count;
}

size_t utf8_misleading(struct bytes text)
{
    const uint8_t *t = text.data;
    if (text.size >= 2 && ((t[0] == 0xC2 && t[1] < 0xA0) || (t[0] == 0xD8 && t[1] == 0x9C))) {
        return 2;
    }
    if (text.size < 3) {
        return 0;
    }
    bool general = t[0] == 0xE2 && ((t[1] == 0x80 && t[2] >= 0x8B && t[2] <= 0x8F) ||
                                    (t[1] == 0x80 && t[2] >= 0xA8 && t[2] <= 0xAE) ||
                                    (t[1] == 0x81 && t[2] >= 0xA0 && t[2] <= 0xAF));
    return general || (t[0] == 0xEF && t[1] == 0xBB && t[2] == 0xBF) ? 3 : 0;
}

size_t utf8_make_plain(char *text, size_t size)
{
    size_t to = 0;
    for (size_t i = 0; i < size; i++) {
        size_t misleading = utf8_misleading(bytes_of(text + i, size - i));
        uint8_t c = (uint8_t)text[i];
        bool control = (c < ' ' && c != '\t' && c != '\n') || c == 0x7F;
        text[to++] = control || misleading > 0 ? '?' : text[i];
        i += misleading > 0 ? misleading - 1 : 0;
    }
    return to;
}
