/* Profiles: what is taken, and what is said about what is not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "clients/core/profile.h"

#define ID "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
/* The members that must be there; the object is not closed. */
#define NODES "\"nodes\": [{\"name\": \"n\", \"address\": \"h:1\"}]"
#define FILES "\"ca\": [\"ca.crt\"], \"cert\": \"/abs.crt\", \"key\": \"c.key\""
#define HEAD "{\"origin\": \"o\", \"ledger_id\": \"" ID "\", " NODES ", " FILES

static err load(const char *text, struct profile *p, struct errtext *why)
{
    char path[] = "/tmp/concordat-profile-XXXXXX";
    int fd = mkstemp(path);
    FILE *f = fdopen(fd, "w");
    assert_non_null(f);
    fputs(text, f);
    fclose(f);
    static const struct profile_host host = {0};
    err e = profile_read(path, &host, p, why);
    unlink(path);
    return e;
}

static void a_profile_is_read(void **state)
{
    (void)state;
    struct profile p;
    struct errtext why;
    assert_false(failed(load(HEAD ", \"parties\": {\"enedis\": \"e.key\"}, \"governance\": "
                                  "{\"ville\": \"g.key\"}, \"officers\": {\"ville.anna\": "
                                  "\"a.key\"}}",
                             &p, &why)));
    assert_string_equal(p.cert, "/abs.crt");
    assert_string_equal(p.key, "/tmp/c.key");
    assert_int_equal(p.ledger_id[1], 0x11);
    assert_string_equal(p.nodes[0].address, "h:1");
    assert_string_equal(profile_key_path(&p, "enedis"), "/tmp/e.key");
    assert_string_equal(profile_key_path(&p, "ledger.ville"), "/tmp/g.key");
    assert_string_equal(profile_key_path(&p, "ledger.ville.anna"), "/tmp/a.key");
    assert_null(profile_key_path(&p, "ville"));
    profile_done(&p);
}

static void mistakes_are_named(void **state)
{
    static const struct {
        const char *text, *words;
    } cases[] = {
        {"{", ":1:"},
        {"[]", "object"},
        {"{\"origin\": \"o\"}", "ledger_id"},
        {HEAD ", \"colour\": 1}", "colour"},
        {HEAD ", \"parties\": []}", "parties"},
        {HEAD ", \"parties\": {\"a\": 1}}", "parties"},
        {HEAD ", \"origin\": \"again\"}", "origin"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct profile p;
        struct errtext why = {""};
        assert_true(failed(load(cases[i].text, &p, &why)));
        assert_non_null(strstr(why.text, "/tmp/concordat-profile-"));
        assert_non_null(strstr(why.text, cases[i].words));
        assert_int_equal(p.node_count, 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_profile_is_read),
        cmocka_unit_test(mistakes_are_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
