/* Requests of public checks, and the claims that follow from a dry run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <jansson.h>

#include "gateway/credential.h"

#define ZEROS "00000000000000000000000000000000"
#define REQUEST(options) "{\"options\":{\"contract\":\"a.b\"," options "}}"
#define ANSWER "\"effects\":[[\"put\",1,\"answer\",[\"g\"],{\"expires\":1000,\"exp\":9999}]]"

static void requests(void **state)
{
    static const char *const BAD[] = {
        "",
        REQUEST("\"secret\":7"),
        REQUEST("\"secret\":\"" ZEROS "00\""),
        REQUEST("\"seal\":\"" ZEROS ZEROS "\""),
        REQUEST("\"secret\":\"" ZEROS "\",\"event\":\"may_act\""),
        "{\"options\":{\"contract\":\"a" ZEROS ZEROS "\",\"secret\":\"" ZEROS "\"}}",
    };
    const struct bytes good = bytes_text(REQUEST("\"secret\":\"" ZEROS "\""));
    struct credential_request r;
    struct errtext why;
    assert_false(failed(credential_request_read(CREDENTIAL_MANDATE, good, &r, &why)));
    assert_string_equal(r.subject,
                        "374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb");
    for (size_t i = 0; i < sizeof BAD / sizeof *BAD; i++) {
        const err e = credential_request_read(CREDENTIAL_MANDATE, bytes_text(BAD[i]), &r, &why);
        assert_true(err_is(e, ERR_INVALID));
    }
}

/* 0: not valid; -1: no answer. */
static int64_t expiry(const char *dry_run, int64_t now_s)
{
    json_t *claims = NULL;
    struct errtext why;
    const err e = credential_claims(bytes_text(dry_run), now_s, &claims, &why);
    const int64_t expiry_s = json_integer_value(json_object_get(claims, "exp"));
    json_decref(claims);
    return failed(e) ? -1 : expiry_s;
}

static void dry_runs(void **state)
{
    const char *after_timer = "{\"accepted\":true,\"events\":[{\"timer\":true},{" ANSWER "}]}";
    assert_true(expiry(after_timer, 100) == 400);
    assert_true(expiry(after_timer, 990) == 1000);
    assert_true(expiry(after_timer, 1000) == -1); /* judged as of a pause */
    assert_true(expiry("{\"accepted\":false,\"events\":[{\"why\":\"not valid\"}]}", 0) == 0);
    assert_true(expiry("{\"accepted\":false,\"events\":[{" ANSWER "}]}", 0) == -1);
    assert_true(expiry("{\"accepted\":true,\"events\":[{\"effects\":[]}]}", 0) == -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(requests), cmocka_unit_test(dry_runs)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
