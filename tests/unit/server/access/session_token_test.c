/* Challenges and sessions as texts: only what was handed out comes back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "server/access/session_token.h"

static void names_of_all_lengths_come_back(void **state)
{
    struct session_token p = {TOKEN_AUDITOR, 7, UINT64_MAX - 1, ""};
    char text[SESSION_TOKEN_TEXT_SIZE];
    struct session_token back;
    struct hmac key;
    (void)state;
    hmac_init(&key, bytes_text("one start"));
    for (size_t size = 0; size <= NAME_BYTES_MAX; size++) {
        memset(p.party, 'a', size);
        session_token_print(&p, &key, text);
        assert_true(session_token_parse(bytes_text(text), &key, &back));
        assert_true(back.kind == p.kind && back.key == p.key && back.since_ns == p.since_ns);
        assert_string_equal(back.party, p.party);
    }
}

static void nothing_else_is_taken(void **state)
{
    char text[2 * SESSION_TOKEN_TEXT_SIZE];
    struct session_token back;
    struct hmac key;
    (void)state;
    hmac_init(&key, bytes_text("one start"));
    session_token_print(&(struct session_token){TOKEN_PERSON, 0, 5, "lea"}, &key, text);
    const size_t size = strlen(text);
    memset(text + size, 'A', sizeof text - size);
    for (size_t i = 0; i <= sizeof text; i++) {
        assert_int_equal(session_token_parse(bytes_of(text, i), &key, &back), i == size);
    }
    for (size_t i = 0; i < size; i++) {
        text[i] ^= 1;
        assert_false(session_token_parse(bytes_of(text, size), &key, &back));
        text[i] ^= 1;
    }
    hmac_init(&key, bytes_text("the next"));
    assert_false(session_token_parse(bytes_of(text, size), &key, &back));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_of_all_lengths_come_back),
        cmocka_unit_test(nothing_else_is_taken),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
