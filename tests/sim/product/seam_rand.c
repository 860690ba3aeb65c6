#define OPENSSL_SUPPRESS_DEPRECATED /* its successor is a whole provider */
#include "tests/sim/product/seam_rand.h"

#include <openssl/rand.h>

#include "base/require.h"
#include "tests/sim/product/world.h"

static uint64_t state;

static int fill(unsigned char *bytes, int size)
{
    for (int i = 0; i < size; i++) {
        bytes[i] = (unsigned char)draw(&state);
    }
    return 1;
}

void seam_rand_seed(uint64_t seed)
{
    static const RAND_METHOD SEEDED = {.bytes = fill, .pseudorand = fill};
    state = seed;
    const int done = RAND_set_rand_method(&SEEDED);
    require(done == 1);
}
