/* The same text in every encoding that files come in. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "apps/formats/table/source.h"
#include "base/scoped.h"
#include "input/text_encoding.h"

static void write_file(char *path, const void *data, size_t size)
{
    strcpy(path, "/tmp/concordat-source-XXXXXX");
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, data, size), size);
    close(fd);
}

typedef bool decoder(struct source *s, struct findings *f);

static void expect(decoder *decode, const void *data, size_t size, const char *text)
{
    char path[64];
    struct source s;
    struct errtext why;
    uint8_t got[64];
    write_file(path, data, size);
    assert_false(failed(source_open(path, &s, &why)));
    assert_true(decode(&s, &(struct findings){0}));
    /* Twice: a rewind brings everything back. Small pieces: characters are not torn. */
    for (int round = 0; round < 2; round++) {
        size_t total = 0;
        size_t more;
        while ((more = source_bytes(&s, got + total, 16)) > 0) {
            total += more;
        }
        assert_int_equal(total, strlen(text));
        assert_memory_equal(got, text, total);
        source_rewind(&s);
    }
    source_close(&s);
    unlink(path);
}

static void expect_refusal(const void *data, size_t size, uint64_t line, const char *words)
{
    char path[64];
    struct source s;
    struct errtext why;
    struct findings f = {0};
    struct buf said = buf_empty(1000);
    write_file(path, data, size);
    assert_false(failed(source_open(path, &s, &why)));
    assert_false(source_decode(&s, &f));
    assert_int_equal(f.fault_count, 1);
    assert_int_equal(f.faults[0].first.line, line);
    finding_print(&f.faults[0], &said);
    assert_non_null(memmem(said.data, said.size, words, strlen(words)));
    buf_done(&said);
    findings_done(&f);
    source_close(&s);
    unlink(path);
}

#define TEXT(literal) literal, sizeof(literal) - 1

static void a_mark_or_the_format_names_the_encoding(void **state)
{
    expect(source_decode, TEXT("Début;c01 (kWh) €"), "Début;c01 (kWh) €");
    expect(source_decode, TEXT("\357\273\277Début"), "Début");
    expect(source_decode, TEXT("\377\376D\0\351\0b\0\r\0\n\0"), "Déb\r\n");
    expect(source_decode, TEXT("\376\377\0D\0\351\0b"), "Déb");
    expect(source_decode, TEXT("<?xml encoding='ISO-8859-2'?>\370"),
           "<?xml encoding='ISO-8859-2'?>ř");
    expect(source_decode, TEXT("UNB+UNOC:3+\374"), "UNB+UNOC:3+ü");
    expect(source_decode, TEXT(""), "");
}

static void no_encoding_is_guessed(void **state)
{
    expect_refusal(TEXT("name\nAnn\nJi\370\355;x\n"), 3, "Jiøí / Jiří");
    expect_refusal(TEXT("name\nM\374ller\nJi\370\355;x\n"), 3, "Jiøí / Jiří");
    expect_refusal(TEXT("D\351but"), 1, "--encoding windows-1252");
    expect_refusal(TEXT("t\0s\0;\0c\0"), 1, "--encoding UTF-16LE");
    expect_refusal(TEXT("\357\273\277a\n\351"), 2, "not UTF-8");
}

static void the_users_answer_does_not_garble_utf8(void **state)
{
    assert_false(text_encoding_set("no-such-encoding"));
    assert_true(text_encoding_set("windows-1250"));
    expect(source_decode, TEXT("Ji\370\355"), "Jiří");
    expect(source_decode, TEXT("Jiří"), "Jiří");
    expect_refusal(TEXT("a\n\201"), 2, "not windows-1250");
    assert_true(text_encoding_set("UTF-16LE"));
    expect(source_decode, TEXT("t\0s\0;\0c\0"), "ts;c");
    assert_true(text_encoding_set(NULL));
}

/* The ledger has commitments to these texts. */
static void stored_lists_are_read_as_they_were(void **state)
{
    assert_true(text_encoding_set("windows-1250"));
    expect(source_decode_stored, TEXT("Ji\370\355 \200 \201"), "Jiøí € ?");
    expect(source_decode_stored, TEXT("\357\273\277D\351"), "Dé");
    expect(source_decode_stored, TEXT("t\0s\0;\0c\0"), "ts;c");
    expect(source_decode_stored, TEXT("\0t\0s\0;\0c"), "ts;c");
    expect(source_decode_stored, TEXT("Jiří"), "Jiří");
    assert_true(text_encoding_set(NULL));
}

static void a_long_text_may_end_a_block_within_a_character(void **state)
{
    char path[64];
    struct source s;
    struct errtext why;
    size_t size = (64 << 10) + 1;
    char *text = malloc(size + 1);
    memset(text, 'a', size + 1);
    memcpy(text + size - 2, "\xe2\x82\xac", 3);
    write_file(path, text, size + 1);
    assert_false(failed(source_open(path, &s, &why)));
    assert_true(source_decode(&s, &(struct findings){0}));
    source_close(&s);
    unlink(path);
    expect_refusal(text, size, 1, "not UTF-8"); /* cut off */
    free(text);
}

static void what_is_no_file_is_said(void **state)
{
    struct source s;
    struct errtext why;
    (void)state;
    assert_true(err_is(source_open("/no/such", &s, &why), ERR_IO));
    assert_string_equal(why.text, "/no/such: No such file or directory");
    assert_true(err_is(source_open("/tmp", &s, &why), ERR_IO));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mark_or_the_format_names_the_encoding),
        cmocka_unit_test(no_encoding_is_guessed),
        cmocka_unit_test(the_users_answer_does_not_garble_utf8),
        cmocka_unit_test(stored_lists_are_read_as_they_were),
        cmocka_unit_test(a_long_text_may_end_a_block_within_a_character),
        cmocka_unit_test(what_is_no_file_is_said),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
