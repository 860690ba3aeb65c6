/* Most numbers have at most eight digits and no sign, and an event may print ten thousand of them.
 * These are printed in line and without a loop. */
#ifndef RULES_DIGITS_H
#define RULES_DIGITS_H

#include <endian.h>

#include "rules/num.h"

/* The eight digits of a number below 10^8, one in each octet, the first in the lowest. All halves,
 * then all quarters of the word are divided at once, by multiplying. */
static inline uint64_t digits_spread(uint64_t v)
{
    uint64_t fours = v / 10000 | v % 10000 << 32;
    uint64_t hundreds = (fours * 10486 >> 20) & UINT64_C(0x0000007F0000007F);
    uint64_t twos = hundreds | (fours - 100 * hundreds) << 16;
    uint64_t tens = (twos * 103 >> 10) & UINT64_C(0x000F000F000F000F);
    return tens | (twos - 10 * tens) << 8;
}

/* Writes eight octets, of which the first are the digits from the `first`th on. */
static inline void digits_put(uint64_t digits, unsigned first, char *at)
{
    uint64_t text = htole64((digits | UINT64_C(0x3030303030303030)) >> 8 * first);
    memcpy(at, &text, sizeof text);
}

/* Not read from the digits: whoever writes next would have to wait for them. */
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

/* A whole number below 1000; writes four octets. */
static inline size_t digits_print_few(uint32_t v, char *text)
{
    uint32_t hundreds = v * 41 >> 12;
    uint32_t tens = v * 205 >> 11;
    uint32_t digits = hundreds | (tens - 10 * hundreds) << 8 | (v - 10 * tens) << 16;
    unsigned zeros = (unsigned)(v < 100) + (unsigned)(v < 10);
    uint32_t few = htole32((digits | 0x303030U) >> 8 * zeros);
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
