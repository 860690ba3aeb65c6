/* Requests against RFC 9112. Each gives the same result whole and byte by byte. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "gateway/http/limits.h"
#include "http1_transcript.h"

#define GET "GET / HTTP/1.1\r\nHost: a\r\n"
#define POST "POST / HTTP/1.1\r\nHost: a\r\n"
#define CHUNKED POST "Transfer-Encoding: chunked\r\n\r\n"
#define TARGET(text) "GET " text " HTTP/1.1\r\nHost: a\r\n\r\n"
#define HOST(text) "GET / HTTP/1.1\r\nHost: " text "\r\n\r\n"

static void expect(const char *request, const char *expected)
{
    const size_t steps[] = {strlen(request), 1};
    for (size_t i = 0; i < 2; i++) {
        struct buf got;
        transcribe(bytes_text(request), steps[i], &got);
        if (strcmp((const char *)got.data, expected) != 0) {
            fail_msg("%.200s\ngives '%.200s', not '%s'", request, got.data, expected);
        }
        buf_done(&got);
    }
}

static void request_lines(void **state)
{
    expect("\r\n" GET "\r\nGET /next", "Host=a GET=/ []GET /next");
    expect("GET /a?b={\"c\":1} HTTP/1.0\r\n\r\n", "GET=/a?b={\"c\":1} close []");
    expect(TARGET("http://b:80/x?y"), "Host=a GET=/x?y []");
    expect(TARGET("HTTPS://[::1]"), "Host=a GET=/ []");
    expect(TARGET("http://b?y"), "Host=a GET=/?y []");
    expect("OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n", "Host=a OPTIONS=* []");
    expect(TARGET("*"), "400");
    expect(TARGET("http:///x"), "400");
    expect(TARGET("http://user@b/"), "400");
    expect(TARGET("ftp://b/"), "400");
    expect(TARGET("/a b"), "400");
    expect(TARGET("/a\tb"), "400");
    expect(TARGET("/a#b"), "400");
    expect("GET /\r\n\r\n", "400");
    expect("GET / HXXX/1.1\r\nHost: a\r\n\r\n", "400");
    expect("GET / RTSP/1.0\r\n\r\n", "400");
    expect("GET / HTTP/2.0\r\nHost: a\r\n\r\n", "400");
    expect("\x16\x03\x01", "400");
}

static void hosts(void **state)
{
    expect(HOST("a.example:8443 "), "Host=a.example:8443 GET=/ []");
    expect(HOST("[2001:db8::1]:80"), "Host=[2001:db8::1]:80 GET=/ []");
    expect(HOST(""), "Host= GET=/ []");
    expect("GET / HTTP/1.1\r\n\r\n", "400");
    expect(GET "host: a\r\n\r\n", "400");
    expect("GET / HTTP/1.0\r\nHost: a\r\nHost: b\r\n\r\n", "400");
    expect(HOST("a b"), "400");
    expect(HOST("a/b"), "400");
    expect(HOST("user@a"), "400");
    expect(HOST("a:http"), "400");
    expect(HOST("a%4"), "400");
    expect(HOST("[::1"), "400");
    expect(HOST("[::1]80"), "400");
    expect(HOST("[a]"), "400");
}

static void fields(void **state)
{
    expect(GET "A:\r\nB:\t\xc3\xa9 c \r\n\r\n", "Host=a A= B=\xc3\xa9 c GET=/ []");
    expect(GET "Connection: close\r\n\r\n", "Host=a Connection=close GET=/ close []");
    expect(GET "Connection: upgrade\r\nUpgrade: h2c\r\n\r\n",
           "Host=a Connection=upgrade Upgrade=h2c GET=/ []");
    expect(POST "Content-Length : 2\r\n\r\n{}", "400");
    expect(GET "A : b\r\n\r\n", "400");
    expect(GET "A B: c\r\n\r\n", "400");
    expect(GET "A(: b\r\n\r\n", "400");
    expect(GET ": b\r\n\r\n", "400");
    expect(GET "A\r\n\r\n", "400");
    expect(GET "A: b\x01\r\n\r\n", "400");
    expect(GET "A: b\r\n c\r\n\r\n", "400");
    expect(GET "A:\rB: c\r\n\r\n", "400");
    expect(GET "A: b\n\r\n", "400");
    expect(GET "\rX\r\n\r\n", "400");
}

static void bodies(void **state)
{
    expect(POST "Content-Length: 3\r\n\r\n\n \rG", "Host=a Content-Length=3 POST=/ [\n \r]G");
    expect(CHUNKED "1;a=\"b\"\r\n\n\r\nA\r\n0123456789\r\n0\r\nHost: b\r\n\r\nG",
           "Host=a Transfer-Encoding=chunked POST=/ [\n0123456789]G");
    expect(POST "Content-Length: 3\r\nContent-Length: 2\r\n\r\n{}", "400");
    expect(POST "Content-Length: +2\r\n\r\n{}", "400");
    expect(POST "Content-Length:\r\n\r\n", "400");
    expect(POST "Content-Length: 18446744073709551616\r\n\r\n", "400");
    expect(POST "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", "400");
    expect(POST "Transfer-Encoding:\r\nContent-Length: 2\r\n\r\n{}", "400");
    expect(POST "Transfer-Encoding: gzip\r\n\r\n", "400");
    expect(POST "Transfer-Encoding: chunked, gzip\r\n\r\n", "400");
    expect(POST "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", "501");
    expect("POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", "400");
    expect(CHUNKED "2\r\n{}XX0\r\n\r\n", "400");
    expect(CHUNKED "2;a\nb\r\n{}\r\n0\r\n\r\n", "400");
    expect(CHUNKED "2 zz\r\n{}\r\n0\r\n\r\n", "400");
    expect(CHUNKED "0x2\r\n{}\r\n0\r\n\r\n", "400");
    expect(CHUNKED "10000000000000000\r\n", "400");
    expect(CHUNKED "0\r\nA : b\r\n\r\n", "400");
}

static void everything_but_the_body_is_bounded(void **state)
{
    const char *const starts[] = {"GET /", GET "A: ", CHUNKED "1;", CHUNKED "0\r\nA: "};
    static char request[2 * WEB_HEAD_BYTES_MAX];
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++) {
        const struct bytes start = bytes_text(starts[i]);
        memset(request, 'a', sizeof request - 1);
        memcpy(request, start.data, start.size);
        expect(request, "431");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(request_lines),
        cmocka_unit_test(hosts),
        cmocka_unit_test(fields),
        cmocka_unit_test(bodies),
        cmocka_unit_test(everything_but_the_body_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
