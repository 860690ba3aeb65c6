/* HMAC-SHA-256 against RFC 4231. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/hex.h"
#include "crypto/hmac.h"

static void case_2_and_no_other_code(void **state)
{
    const struct bytes message = bytes_text("what do ya want for nothing?");
    uint8_t code[SHA256_SIZE];
    char text[2 * SHA256_SIZE + 1];
    struct hmac h;
    (void)state;
    hmac_init(&h, bytes_text("Jefe"));
    hmac_make(&h, message, code);
    hex_encode(bytes_of(code, sizeof code), text);
    assert_string_equal(text, "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
    assert_true(hmac_check(&h, message, code));
    for (size_t i = 0; i < sizeof code; i++) {
        code[i] ^= 1;
        assert_false(hmac_check(&h, message, code));
        code[i] ^= 1;
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(case_2_and_no_other_code),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
