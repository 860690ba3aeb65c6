/* Largest remainders (section 7.1), without the language. */
#include "rules/eval/apportion.h"

#include "base/require.h"

/* Quotient and remainder; the 64-bit case, which is nearly every one, is several times faster. */
static uint128 divide(uint128 a, uint128 b, uint128 *ret_rest)
{
    require(b != 0);
    uint128 q;
    if (a <= UINT64_MAX && b <= UINT64_MAX) {
        q = (uint64_t)a / (uint64_t)b;
    } else {
        q = a / b;
    }
    *ret_rest = a - q * b;
    return q;
}

/* NEGATIVE before OVERFLOW, over all weights. */
static enum num_end sum_weights(const int128 *weights, size_t count, int128 *ret_sum,
                                int128 *ret_greatest)
{
    int128 sum = 0, greatest = 0;
    bool overflow = false;
    for (size_t i = 0; i < count; i++) {
        if (weights[i] < 0) {
            return NUM_NEGATIVE;
        }
        overflow |= __builtin_add_overflow(sum, weights[i], &sum);
        greatest = weights[i] > greatest ? weights[i] : greatest;
    }
    if (overflow) {
        return NUM_OVERFLOW;
    }
    *ret_sum = sum;
    *ret_greatest = greatest;
    return NUM_OK;
}

/* The floors; returns how many units they leave over. */
static int128 share_floors(int128 total, int128 sum, const int128 *weights, size_t count,
                           struct apportion_scratch scratch, int128 *shares)
{
    int128 left = total;
    size_t i = 0;
    /* No weight exceeds the sum, so all products fit 64 bits. */
    for (; total <= UINT32_MAX && sum <= UINT32_MAX && i < count; i++) {
        const uint64_t product = (uint64_t)total * (uint64_t)weights[i];
        shares[i] = product / (uint64_t)sum;
        scratch.remainders[i] = product % (uint64_t)sum;
        left -= shares[i];
    }
    for (; i < count; i++) {
        uint128 product = (uint128)total * (uint128)weights[i]; /* fits: checked for the greatest */
        shares[i] = (int128)divide(product, (uint128)sum, &scratch.remainders[i]);
        left -= shares[i];
    }
    require(left >= 0);
    require(count == 0 || left < (int128)count);
    return left;
}

enum { DIGIT_BITS = 6, DIGITS = 1 << DIGIT_BITS };

static unsigned count_bits(uint128 v)
{
    uint64_t high = (uint64_t)(v >> 64);
    return (unsigned)(high != 0 ? 128 - __builtin_clzll(high) : 64 - __builtin_clzll((uint64_t)v));
}

/* One unit each to the `left` largest remainders, which are below `sum`. They need no sorting: the
 * highest digit decides for all but those that share it with the last winner, among those the next
 * digit, and so on. Who is undecided stays in order, so ties go to the earlier item. */
static void share_rest(size_t left, uint128 sum, size_t count, struct apportion_scratch scratch,
                       int128 *shares)
{
    uint32_t *open = scratch.heap;
    for (size_t i = 0; i < count; i++) {
        open[i] = (uint32_t)i;
    }
    for (unsigned shift = count_bits(sum); shift > 0 && left > 0;) {
        shift = shift > DIGIT_BITS ? shift - DIGIT_BITS : 0;
        uint32_t having[DIGITS] = {0};
        for (size_t i = 0; i < count; i++) {
            having[(scratch.remainders[open[i]] >> shift) % DIGITS]++;
        }
        unsigned deciding = DIGITS - 1;
        require(left < count);
        for (; having[deciding] <= left; deciding--) {
            left -= having[deciding];
        }
        size_t kept = 0;
        for (size_t i = 0; i < count; i++) {
            uint32_t item = open[i];
            unsigned digit = (unsigned)((scratch.remainders[item] >> shift) % DIGITS);
            shares[item] += digit > deciding;
            open[kept] = item;
            kept += digit == deciding;
        }
        count = kept;
    }
    for (size_t i = 0; i < left; i++) {
        require(scratch.remainders[open[i]] > 0); /* so weight 0 gets 0 */
        shares[open[i]]++;
    }
}

enum num_end apportion(int128 total, const int128 *weights, size_t count,
                       struct apportion_scratch scratch, int128 *ret_shares)
{
    require(count <= UINT32_MAX);
    require(count == 0 || (weights != NULL && ret_shares != NULL && weights != ret_shares));
    require(count == 0 || (scratch.remainders != NULL && scratch.heap != NULL));
    if (total < 0) {
        return NUM_NEGATIVE;
    }
    int128 sum, greatest, product;
    enum num_end end = sum_weights(weights, count, &sum, &greatest);
    if (end != NUM_OK) {
        return end;
    }
    if (total > 0 && sum == 0) {
        return NUM_WEIGHTS;
    }
    if (num_mul(total, greatest, &product) != NUM_OK) {
        return NUM_OVERFLOW;
    }
    if (total == 0) {
        for (size_t i = 0; i < count; i++) {
            ret_shares[i] = 0;
        }
        return NUM_OK;
    }
    int128 left = share_floors(total, sum, weights, count, scratch, ret_shares);
    share_rest((size_t)left, (uint128)sum, count, scratch, ret_shares);
    return NUM_OK;
}
