/* The compression function of SHA-256 over whole blocks of 64 bytes, for crypto/sha256.c. The state
 * is the eight words of FIPS 180-4. Any thread. */
#ifndef CRYPTO_SHA256_BLOCKS_H
#define CRYPTO_SHA256_BLOCKS_H

#include <stddef.h>
#include <stdint.h>

void sha256_blocks(uint32_t state[8], const uint8_t *blocks, size_t count);

/* The same for two hashes, with as many blocks of each. */
void sha256_blocks_both(uint32_t first[8], const uint8_t *first_blocks, uint32_t second[8],
                        const uint8_t *second_blocks, size_t count);

#if defined(__x86_64__)
/* The implementation of sha256_blocks_both for processors with AVX-512VL but without the SHA
 * extensions. */
void sha256_blocks_lanes(uint32_t first[8], const uint8_t *first_blocks, uint32_t second[8],
                         const uint8_t *second_blocks, size_t count);
#endif

/* The fallback for both functions without the SHA extensions, which calls OpenSSL. */
void sha256_blocks_portable(uint32_t state[8], const uint8_t *blocks, size_t count);

#endif
