/* The node's configuration: what is read, and what is refused with file, line and remedy. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "server/config/config.h"

#define WHOLE                                                                                      \
    "institution: ville\nnode: ville\ndata: data\ngenesis: /g.bin\ngenesis_signatures: g.sig\n"    \
    "listen_client: 127.0.0.1:1\nlisten_peer: 127.0.0.1:2\ncertificate: n.crt\n"                   \
    "private_key: n.key\n"

static err load(const char *text, struct config *ret, struct errtext *why)
{
    char path[] = "/tmp/concordat-config-XXXXXX";
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
    close(fd);
    err e = config_load(path, ret, why);
    unlink(path);
    return e;
}

static void a_whole_file_is_read(void **state)
{
    (void)state;
    struct config c;
    struct errtext why;
    assert_false(failed(load("# a node\n" WHOLE "heartbeat_ms: 50\nlog_level: warn\n", &c, &why)));
    assert_string_equal(c.institution, "ville");
    assert_string_equal(c.data, "/tmp/data"); /* relative to the file */
    assert_string_equal(c.genesis, "/g.bin");
    assert_int_equal(c.heartbeat_ms, 50);
    assert_int_equal(c.election_timeout_ms, 1000);
    assert_int_equal(c.log_level, LOG_LEVEL_WARN);
    assert_null(c.metrics);
    config_done(&c);
    assert_false(failed(load(WHOLE "metrics: 127.0.0.1:9464\n", &c, &why)));
    assert_string_equal(c.metrics, "127.0.0.1:9464");
    config_done(&c);
    assert_false(failed(load(WHOLE "peer_fallbacks: ab=a.example:1, a=[::1]:2\n", &c, &why)));
    assert_true(bytes_equal(config_peer_fallback(&c, bytes_text("a")), bytes_text("[::1]:2")));
    assert_int_equal(config_peer_fallback(&c, bytes_text("b")).size, 0);
    config_done(&c);
}

static void aliases_set_the_same_fields(void **state)
{
    struct config c;
    assert_false(failed(load(
        WHOLE "snapshot_bytes: 8589934592\naccess_log_days: 7\naccess_log_mib: 9\n", &c, NULL)));
    assert_int_equal(c.checkpoint_bytes, UINT64_C(8589934592));
    assert_int_equal(c.looks_days, 7);
    assert_int_equal(c.looks_mib, 9);
    config_done(&c);
}

static void all_documents_are_read(void **state)
{
    struct config c;
    assert_false(failed(load("---\nworkers: 5\n---\n" WHOLE, &c, NULL)));
    assert_int_equal(c.workers, 5);
    config_done(&c);
}

static void bad_files_are_refused_with_line_and_reason(void **state)
{
    (void)state;
    static const struct {
        const char *text, *expect;
    } cases[] = {
        {WHOLE "datta: x\n", ":10: unknown key 'datta'; known keys: institution, node"},
        {WHOLE "node: b\n", ":10: given twice: 'node'"},
        {WHOLE "looks_days: 1\naccess_log_days: 1\n",
         ":11: 'looks_days' and 'access_log_days' are the same setting"},
        {WHOLE "snapshot_bytes: 65536\ncheckpoint_bytes: 65536\n", "are the same setting"},
        {WHOLE "access_log_mib: 1\n", ":10: access_log_mib must be a number from 8"},
        {WHOLE "workers: 18446744073709551617\n", "from 1 to 64"},
        {"institution: ville\n", "the key 'node' is missing"},
        {WHOLE "workers: many\n", ":10: workers must be a number from 1 to 64, not 'many'"},
        {WHOLE "workers: 65\n", "from 1 to 64, not '65'"},
        {WHOLE "workers: 0\n", "from 1 to 64, not '0'"},
        {WHOLE "workers: -1\n", "from 1 to 64, not '-1'"},
        {WHOLE "log_level: loud\n", ":10: log_level is debug, info, warn or error, not 'loud'"},
        {WHOLE "heartbeat_ms: 400\n", "at most a third of election_timeout_ms"},
        {WHOLE "peer_fallbacks: a.example:7102\n", "write NODE=HOST:PORT"},
        {WHOLE "peer_fallbacks: a=a.example:1, b=b.example\n", "at 'b'"},
        {WHOLE "peer_fallbacks: a=a.example:1, a=b.example:1\n", "once per node"},
        {WHOLE "workers:\n", ":10: "},
        {WHOLE "workers: [1, 2]\n", ":10: only 'key: value' lines"},
        {WHOLE "workers: {a: 1}\n", ":10: a nested mapping is not expected"},
        {WHOLE "workers: [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[\n", ":10: nested more than 32 levels"},
        {WHOLE "\"workers\n", ": not YAML:"},
        {"ville\n", ":1: expected 'key: value' lines"},
        {"", "the key 'institution' is missing"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct config c;
        struct errtext why = {""};
        assert_true(failed(load(cases[i].text, &c, &why)));
        if (strstr(why.text, cases[i].expect) == NULL) {
            fail_msg("case %zu: '%s' is not in '%s'", i, cases[i].expect, why.text);
        }
    }
}

/* As it is printed, and with all keys that it shows as comments. */
static void the_example_is_a_valid_file(void **state)
{
    (void)state;
    struct config plain, whole;
    struct errtext why = {""};
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    assert_non_null(f);
    config_print_example(f);
    assert_int_equal(fclose(f), 0);
    assert_false(failed(load(text, &plain, &why)));
    for (char *at = text; (at = strstr(at, "\n#")) != NULL; at++) {
        if (at[2] != ' ') {
            memmove(at + 1, at + 2, strlen(at + 2) + 1);
        }
    }
    if (failed(load(text, &whole, &why))) {
        fail_msg("%s", why.text);
    }
    assert_int_equal(whole.workers, plain.workers);
    assert_int_equal(whole.checkpoint_bytes, plain.checkpoint_bytes);
    assert_int_equal(whole.log_level, plain.log_level);
    assert_null(plain.bootstrap);
    assert_non_null(whole.bootstrap);
    free(text);
    config_done(&plain);
    config_done(&whole);
}

/* systemd names the folder to the service alone. */
static void handed_keys_are_found(void **state)
{
    (void)state;
    static const char TEXT[] = "institution: ville\nnode: ville\ndata: data\ngenesis: /g.bin\n"
                               "genesis_signatures: g.sig\nlisten_client: 127.0.0.1:1\n"
                               "listen_peer: 127.0.0.1:2\ncertificate: n.crt\n"
                               "private_key: ${CREDENTIALS_DIRECTORY}/n.key\n";
    struct config c;
    struct errtext why = {""};
    unsetenv("CREDENTIALS_DIRECTORY");
    assert_true(failed(load(TEXT, &c, &why)));
    assert_non_null(strstr(why.text, ":9: CREDENTIALS_DIRECTORY is not set"));
    setenv("CREDENTIALS_DIRECTORY", "/run/credentials/x", 1);
    assert_false(failed(load(TEXT, &c, &why)));
    assert_string_equal(c.private_key, "/run/credentials/x/n.key");
    assert_string_equal(c.head_key, "/run/credentials/x/head.key");
    config_done(&c);
}

/* What a running node cannot take waits, and is named. */
static void a_running_node_takes_a_part(void **state)
{
    (void)state;
    struct config now;
    struct config fresh;
    char waits[64];
    assert_false(failed(load(WHOLE, &now, NULL)));
    assert_false(failed(load(WHOLE "log_level: warn\ndisk_low_mib: 700\nheartbeat_ms: 50\n"
                                   "head_key: other.key\n",
                             &fresh, NULL)));
    config_take(&now, &fresh, waits, sizeof waits);
    assert_int_equal(now.log_level, LOG_LEVEL_WARN);
    assert_int_equal(now.disk_low_mib, 700);
    assert_int_equal(now.heartbeat_ms, 100);
    assert_string_equal(now.head_key, "/tmp/head.key");
    assert_string_equal(waits, "head_key, heartbeat_ms");
    config_done(&fresh);
    config_done(&now);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_whole_file_is_read),
        cmocka_unit_test(aliases_set_the_same_fields),
        cmocka_unit_test(all_documents_are_read),
        cmocka_unit_test(bad_files_are_refused_with_line_and_reason),
        cmocka_unit_test(the_example_is_a_valid_file),
        cmocka_unit_test(handed_keys_are_found),
        cmocka_unit_test(a_running_node_takes_a_part),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
