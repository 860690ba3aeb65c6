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

static void write_file(char *path, const void *data, size_t size)
{
    strcpy(path, "/tmp/concordat-source-XXXXXX");
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, data, size), size);
    close(fd);
}

static void expect(const void *data, size_t size, enum source_encoding encoding, const char *text)
{
    char path[64];
    struct source s;
    struct errtext why;
    uint8_t got[64];
    write_file(path, data, size);
    assert_false(failed(source_open(path, &s, &why)));
    source_recognise(&s);
    assert_int_equal(s.encoding, encoding);
    /* Twice: a rewind brings everything back. Small pieces: characters are not torn. */
    for (int round = 0; round < 2; round++) {
        size_t total = 0;
        size_t more;
        while ((more = source_text(&s, got + total, 16)) > 0) {
            total += more;
        }
        assert_int_equal(total, strlen(text));
        assert_memory_equal(got, text, total);
        source_rewind(&s);
    }
    source_close(&s);
    unlink(path);
}

static void encodings_are_recognised(void **state)
{
    static const char UTF8[] = "D\xc3\xa9"
                               "but;c01 (kWh) \xe2\x82\xac";
    (void)state;
    expect(UTF8, sizeof UTF8 - 1, SOURCE_UTF8, UTF8);
    expect("\xef\xbb\xbf"
           "D\xc3\xa9"
           "but",
           9, SOURCE_UTF8,
           "D\xc3\xa9"
           "but");
    expect("D\xe9"
           "but \x80",
           7, SOURCE_CP1252,
           "D\xc3\xa9"
           "but \xe2\x82\xac");
    expect("\xff\xfe"
           "D\0\xe9\0b\0\r\0\n\0",
           12, SOURCE_UTF16LE,
           "D\xc3\xa9"
           "b\r\n");
    expect("\xfe\xff"
           "\0D\0\xe9\0b",
           8, SOURCE_UTF16BE,
           "D\xc3\xa9"
           "b");
    expect("t\0s\0;\0c\0", 8, SOURCE_UTF16LE, "ts;c");
    expect("", 0, SOURCE_UTF8, "");
}

static void a_long_text_may_end_a_block_within_a_character(void **state)
{
    char path[64];
    struct source s;
    struct errtext why;
    size_t size = (64 << 10) + 1;
    char *text = malloc(size + 1);
    (void)state;
    memset(text, 'a', size + 1);
    memcpy(text + size - 2, "\xe2\x82\xac", 3);
    write_file(path, text, size + 1);
    assert_false(failed(source_open(path, &s, &why)));
    source_recognise(&s);
    assert_int_equal(s.encoding, SOURCE_UTF8);
    source_close(&s);
    write_file(path, text, size); /* cut off */
    assert_false(failed(source_open(path, &s, &why)));
    source_recognise(&s);
    assert_int_equal(s.encoding, SOURCE_CP1252);
    source_close(&s);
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
        cmocka_unit_test(encodings_are_recognised),
        cmocka_unit_test(a_long_text_may_end_a_block_within_a_character),
        cmocka_unit_test(what_is_no_file_is_said),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
