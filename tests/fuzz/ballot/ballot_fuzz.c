/* Target: ballot_parse and ballot_verify. The input is an election's fingerprint, then a ballot.
 * Mutations cannot pass the signature, so points and scalars are also read directly. A short
 * input is two scalars. */
#include "apps/ballot/format/group.h"
#include "apps/ballot/format/tally.h"
#include "base/require.h"

#define GENERATOR "6666666666666666666666666666666666666666666666666666666666666658"

enum { FINGERPRINT_SIZE = 43, SCALARS_SIZE = 64, OPTIONS = 2 };

static void add_up(const struct ballot *ballot)
{
    struct ballot_tally tally;
    struct buf text;
    buf_init(&text, SIZE_MAX);
    ballot_tally_init(&tally, OPTIONS);
    ballot_tally_add(&tally, ballot);
    ballot_tally_print(&tally, &text);
    require(memmem(text.data, text.size, ballot->choices[0].beta.data, GROUP_POINT_DIGITS) != NULL);
    ballot_tally_done(&tally);
    buf_done(&text);
}

/* Voters choose the scalars, so the fast multiplication must be right for all of them. */
static void compare_multiplications(const uint8_t *data, size_t size)
{
    decaf_255_scalar_t a, b;
    decaf_255_point_t generator, point, fast, plain;
    decaf_255_scalar_decode_long(a, data, size / 2);
    decaf_255_scalar_decode_long(b, data + size / 2, size - size / 2);
    require(group_point_read(bytes_text(GENERATOR), generator));
    group_multiple(size, point);
    group_combine(a, point, b, fast);
    decaf_255_point_double_scalarmul(plain, generator, a, point, b);
    require(decaf_255_point_eq(fast, plain));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct ballot_rules rules = {.uuid = "u", .key = GENERATOR, .options = OPTIONS, .most = 1};
    struct ballot ballot;
    struct errtext why;
    bool in_group = true;
    bool canonical = true;
    if (size <= SCALARS_SIZE) {
        compare_multiplications(data, size);
        return 0;
    }
    memcpy(rules.fingerprint, data, FINGERPRINT_SIZE);
    const struct bytes text = bytes_of(data + FINGERPRINT_SIZE, size - FINGERPRINT_SIZE);
    if (failed(ballot_parse(&rules, text, &ballot, &why))) {
        return 0;
    }
    for (size_t i = 0; i < OPTIONS; i++) {
        const struct ballot_choice *c = &ballot.choices[i];
        decaf_255_point_t point;
        decaf_255_scalar_t scalar;
        in_group =
            in_group && group_point_read(c->alpha, point) && group_point_read(c->beta, point);
        canonical = canonical && group_scalar_read(c->proofs[i].response, scalar);
    }
    require(failed(ballot_verify(&rules, &ballot, &why)) || (in_group && canonical));
    if (in_group) {
        add_up(&ballot);
    }
    return 0;
}
