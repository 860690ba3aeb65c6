#include "apps/ballot/format/tally.h"

#include <stdlib.h>

#include <sodium.h>

#include "apps/ballot/format/group.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"

struct ciphertext {
    uint8_t alpha[GROUP_POINT_SIZE], beta[GROUP_POINT_SIZE];
};

void ballot_tally_init(struct ballot_tally *t, size_t options)
{
    t->options = options;
    map_init(&t->last, random_u64(), random_u64());
}

void ballot_tally_add(struct ballot_tally *t, const struct ballot *b)
{
    struct ciphertext *choices = mem_new(t->options, sizeof *choices);
    for (size_t i = 0; i < t->options; i++) {
        const bool decoded = group_unhex(b->choices[i].alpha, choices[i].alpha) &&
                             group_unhex(b->choices[i].beta, choices[i].beta);
        require(decoded);
    }
    free(map_put(&t->last, b->credential, choices));
}

static struct ciphertext sum_of(const struct ballot_tally *t, size_t option)
{
    struct ciphertext sum = {{1}, {1}}; /* the identity */
    struct bytes credential;
    void *value = NULL;
    for (size_t at = 0; map_next(&t->last, &at, &credential, &value);) {
        const struct ciphertext *choices = value;
        const bool added =
            crypto_core_ed25519_add(sum.alpha, sum.alpha, choices[option].alpha) == 0 &&
            crypto_core_ed25519_add(sum.beta, sum.beta, choices[option].beta) == 0;
        require(added);
    }
    return sum;
}

void ballot_tally_print(const struct ballot_tally *t, struct buf *ret)
{
    for (size_t i = 0; i < t->options; i++) {
        const struct ciphertext sum = sum_of(t, i);
        char alpha[GROUP_POINT_DIGITS + 1];
        char beta[GROUP_POINT_DIGITS + 1];
        group_hex(sum.alpha, alpha);
        group_hex(sum.beta, beta);
        buf_printf(ret, "%s{\"alpha\":\"%s\",\"beta\":\"%s\"}", i == 0 ? "[[" : ",", alpha, beta);
    }
    buf_put_text(ret, "]]");
}

void ballot_tally_done(struct ballot_tally *t)
{
    struct bytes credential;
    void *value = NULL;
    for (size_t at = 0; map_next(&t->last, &at, &credential, &value);) {
        free(value);
    }
    map_done(&t->last);
}
