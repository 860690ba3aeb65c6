#include "crypto/secret.h"

#include <malloc.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/crypto.h>

#include "base/mem.h"
#include "base/require.h"

enum {
    SECRET_BYTES_MAX = 1 << 20, /* the process's keys, and some 64 bytes a handshake under way */
    SECRET_PIECE_MIN = 32,
    STACK_WIPED = 64 << 10, /* several times what libcrypto takes to read a key */
};

static thread_local bool wiping;

/* ---- libcrypto's plain memory ---- */

static void *take(size_t size, const char *file, int line)
{
    return size == 0 ? NULL : malloc(size);
}

static void give(void *p, const char *file, int line)
{
    if (wiping && p != NULL) {
        mem_wipe(p, malloc_usable_size(p));
    }
    free(p);
}

static void *take_more(void *p, size_t size, const char *file, int line)
{
    if (!wiping || p == NULL || size == 0) {
        return size == 0 ? (give(p, file, line), NULL) : realloc(p, size);
    }
    size_t before = malloc_usable_size(p);
    void *more = malloc(size);
    if (more != NULL) {
        memcpy(more, p, before < size ? before : size);
        give(p, file, line);
    }
    return more;
}

void secret_wipe_begin(void)
{
    wiping = true;
}

/* What was called before left its variables there. */
__attribute__((noinline)) static void wipe_stack(void)
{
    uint8_t below[STACK_WIPED];
    mem_wipe(below, sizeof below);
}

void secret_wipe_end(void)
{
    wiping = false;
    wipe_stack();
}

/* ---- memory that dumps leave out ---- */

void secret_start(void)
{
    (void)CRYPTO_set_mem_functions(take, take_more, give); /* refused once it has taken any */
    /* 2: the memory could not be locked, which is no fault: swap is the machine's. */
    require(CRYPTO_secure_malloc_init(SECRET_BYTES_MAX, SECRET_PIECE_MIN) != 0);
}

void *secret_new(size_t size)
{
    void *secret = OPENSSL_secure_zalloc(size);
    secret = secret == NULL ? OPENSSL_zalloc(size) : secret; /* full: better there than nowhere */
    require(secret != NULL);
    return secret;
}

void secret_free(void *secret, size_t size)
{
    OPENSSL_secure_clear_free(secret, size);
}

struct bytes secret_copy(struct bytes content)
{
    uint8_t *copy = secret_new(content.size + 1);
    if (content.size > 0) {
        memcpy(copy, content.data, content.size);
    }
    return bytes_of(copy, content.size);
}
