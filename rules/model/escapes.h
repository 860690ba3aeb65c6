/* Few strings need escapes, so these functions copy and check them eight bytes at a time. */
#ifndef RULES_MODEL_ESCAPES_H
#define RULES_MODEL_ESCAPES_H

#include "rules/model/canon.h"

#define ESCAPES_ONES UINT64_C(0x0101010101010101)

/* Not zero if a byte of the word is below n, which is at most 128. */
static inline uint64_t escapes_below(uint64_t word, uint8_t n)
{
    return (word - ESCAPES_ONES * n) & ~word & ESCAPES_ONES * 0x80;
}

/* Whether a byte of the word must be escaped in JSON, or else in a key. */
ALWAYS bool escapes_needed(uint64_t word, bool json)
{
    if (!json) {
        return escapes_below(word, 1) != 0;
    }
    return (escapes_below(word, 0x20) | escapes_below(word ^ ESCAPES_ONES * '"', 1) |
            escapes_below(word ^ ESCAPES_ONES * '\\', 1)) != 0;
}

/* Copies a string, in words that may overlap at its end. Returns false if it needs escapes; the
 * copy is then invalid. */
ALWAYS bool escapes_copy_plain(uint8_t *to, struct bytes text, bool json)
{
    const size_t size = text.size;
    uint64_t word = 0;
    if (size >= 8) {
        for (size_t i = 0; i < size - 8; i += 8) {
            memcpy(&word, text.data + i, 8);
            memcpy(to + i, &word, 8);
            if (escapes_needed(word, json)) {
                return false;
            }
        }
        memcpy(&word, text.data + size - 8, 8);
        memcpy(to + size - 8, &word, 8);
    } else if (size >= 4) {
        uint32_t head = 0;
        uint32_t tail = 0;
        memcpy(&head, text.data, 4);
        memcpy(&tail, text.data + size - 4, 4);
        memcpy(to, &head, 4);
        memcpy(to + size - 4, &tail, 4);
        word = (uint64_t)head << 32 | tail;
    } else if (size > 0) {
        canon_copy(to, text);
        word = ESCAPES_ONES * text.data[0] << 16 | (uint64_t)text.data[size / 2] << 8 |
               text.data[size - 1];
    }
    return size == 0 || !escapes_needed(word, json);
}

#endif
