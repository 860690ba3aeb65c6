#include "bench/hand.h"

#include <stdlib.h>
#include <string.h>

#include "rules/model/num.h"

enum { MEMBERS = 150, PRODUCERS = 20 };

struct remainder {
    uint64_t rest;
    int at;
};

static int by_rest(const void *a, const void *b)
{
    const struct remainder *x = a;
    const struct remainder *y = b;
    return x->rest != y->rest ? (x->rest < y->rest ? 1 : -1) : x->at - y->at;
}

static int64_t sum_of(const int64_t *numbers, int count)
{
    int64_t sum = 0;
    for (int i = 0; i < count; i++) {
        sum += numbers[i];
    }
    return sum;
}

/* Largest remainders, ties to the earlier one. */
static void share(int64_t total, const int64_t *weights, int count, int64_t *ret)
{
    struct remainder rests[MEMBERS];
    const uint64_t sum = (uint64_t)sum_of(weights, count);
    int64_t given = 0;
    if (sum == 0) {
        memset(ret, 0, (size_t)count * sizeof *ret);
        return;
    }
    for (int i = 0; i < count; i++) {
        const uint128 product = (uint128)(uint64_t)total * (uint64_t)weights[i];
        ret[i] = (int64_t)(product / sum);
        rests[i] = (struct remainder){(uint64_t)(product % sum), i};
        given += ret[i];
    }
    if (given < total) {
        qsort(rests, (size_t)count, sizeof *rests, by_rest);
    }
    for (int i = 0; given < total; i++, given++) {
        ret[rests[i].at]++;
    }
}

int64_t hand_share(uint64_t round)
{
    int64_t used[MEMBERS], need[MEMBERS], made[PRODUCERS], sold[PRODUCERS];
    int64_t supply[PRODUCERS][MEMBERS];
    for (unsigned i = 0; i < MEMBERS; i++) {
        used[i] = 100000 + 7919 * i % 400000 + (int64_t)((round + MEMBERS - i) / MEMBERS);
    }
    for (int i = 0; i < PRODUCERS; i++) {
        made[i] = 300000 + 104729 * i % 900000;
    }
    const int64_t all_made = sum_of(made, PRODUCERS);
    const int64_t all_used = sum_of(used, MEMBERS);
    const int64_t local = all_made < all_used ? all_made : all_used;
    share(local, used, MEMBERS, need);
    share(local, made, PRODUCERS, sold);
    for (int p = 0; p < PRODUCERS; p++) {
        share(sold[p], need, MEMBERS, supply[p]);
        for (int i = 0; i < MEMBERS; i++) {
            need[i] -= supply[p][i];
        }
    }
    return supply[3][7] + need[2];
}
