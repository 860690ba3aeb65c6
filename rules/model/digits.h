/* Most numbers have at most eight digits and no sign, and an event may print ten thousand of them.
 * These are printed in line and without a loop. */
#ifndef RULES_MODEL_DIGITS_H
#define RULES_MODEL_DIGITS_H

#include <endian.h>

#include "rules/model/num.h"

/* The three digits of each number below 1000 as text, the first in the lowest byte. */
extern const uint32_t digits_of[1000] __attribute__((visibility("hidden")));

/* Returns the eight digits of a number below 10^8 in the same form. */
static inline uint64_t digits_spread(uint32_t v)
{
    const uint32_t thousands = v / 1000;
    const uint32_t millions = v / 1000000;
    return digits_of[millions] >> 8 | (uint64_t)digits_of[thousands - 1000 * millions] << 16 |
           (uint64_t)digits_of[v - 1000 * thousands] << 40;
}

/* Writes eight bytes, of which the first are the digits from the `first`th on. */
static inline void digits_put(uint64_t digits, unsigned first, char *at)
{
    uint64_t text = htole64(digits >> 8 * first);
    memcpy(at, &text, sizeof text);
}

/* Counts the digits from the number, not from its text, so that the next write need not wait for
 * the conversion. */
static inline unsigned digits_count(uint32_t v)
{
    static const uint32_t powers[] = {0,      10,      100,      1000,     10000,
                                      100000, 1000000, 10000000, 100000000};
    unsigned least = (unsigned)(32 - __builtin_clz(v | 1)) * 1233 >> 12; /* times log10 2 */
    return least + (v >= powers[least]);
}

static inline bool digits_fit(int128 v, unsigned decimals)
{
    return (uint128)v < 100000000 && decimals < 8;
}

/* A whole number below 1000; writes four bytes. */
static inline size_t digits_print_few(uint32_t v, char *text)
{
    unsigned zeros = (unsigned)(v < 100) + (unsigned)(v < 10);
    uint32_t few = htole32(digits_of[v] >> 8 * zeros);
    memcpy(text, &few, sizeof few);
    return 3 - zeros;
}

/* num_print_decimal of a count that fits, with the multiple 1; but no NUL follows it. */
__attribute__((always_inline)) static inline size_t digits_print(uint32_t v, unsigned decimals,
                                                                 char *text)
{
    if (v < 1000 && decimals == 0) {
        return digits_print_few(v, text);
    }
    uint64_t digits = digits_spread(v);
    unsigned count = digits_count(v);
    unsigned whole = count > decimals ? count - decimals : 1;
    size_t length = whole;
    digits_put(digits, 8 - decimals - whole, text);
    if (decimals > 0) {
        text[whole] = '.';
        digits_put(digits, 8 - decimals, text + whole + 1);
        length += 1 + decimals;
    }
    return length;
}

#endif
