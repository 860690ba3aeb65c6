/* For jws_test.py: prints "X Y TOKEN" for 1,000 keys and payloads of every length modulo 3. */
#include <stdio.h>

#include "crypto/jws.h"

int main(void)
{
    for (size_t i = 0; i < 1000; i++) {
        struct cert_key *key = cert_key_generate();
        struct jws_public jwk;
        struct buf token;
        buf_init(&token, 1024);
        jws_public_of(key, &jwk);
        jws_sign(key, "dc+sd-jwt", bytes_of("\xfb\xff\xfe{}", i % 6), &token);
        printf("%s %s %.*s\n", jwk.x, jwk.y, (int)token.size, (const char *)token.data);
        buf_done(&token);
        cert_key_free(key);
    }
    return 0;
}
