#include "apps/ballot/format/code.h"

#include <sodium.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"

void ballot_code_fill(char *pattern)
{
    static const char BASE58[] = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    for (char *at = pattern; *at != '\0'; at++) {
        if (*at == 'X') {
            *at = BASE58[random_u64() % (sizeof BASE58 - 1)]; /* the bias is below 2^-58 */
        }
    }
}

void ballot_code_credential(const char *uuid, const char *code, char ret[GROUP_POINT_DIGITS + 1])
{
    uint8_t wide[2 * SHA256_SIZE];
    uint8_t secret[crypto_core_ed25519_SCALARBYTES];
    uint8_t point[GROUP_POINT_SIZE];
    for (size_t half = 0; half < 2; half++) {
        struct sha256 hash;
        sha256_init(&hash);
        sha256_add_bytes(&hash, bytes_text("derive_credential|"));
        sha256_add_bytes(&hash, bytes_text(uuid));
        sha256_add_bytes(&hash, bytes_text(half == 0 ? "|0|" : "|1|"));
        sha256_add_bytes(&hash, bytes_text(code));
        sha256_end(&hash, wide + half * SHA256_SIZE);
    }
    group_reverse(wide, sizeof wide);
    crypto_core_ed25519_scalar_reduce(secret, wide);
    const int failure = crypto_scalarmult_ed25519_base_noclamp(point, secret);
    require(failure == 0); /* only for a hash of zero */
    mem_wipe(wide, sizeof wide);
    mem_wipe(secret, sizeof secret);
    group_hex(point, ret);
}
