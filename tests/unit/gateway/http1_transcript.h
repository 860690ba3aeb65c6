/* What the HTTP/1 parser makes of an input, as text; for its unit test and its fuzz target. */
#ifndef TESTS_HTTP1_TRANSCRIPT_H
#define TESTS_HTTP1_TRANSCRIPT_H

#include "base/buf.h"
#include "gateway/http/http1_parser.h"

static inline bool transcribe_begin(void *out)
{
    return true;
}

static inline void transcribe_field(void *out, struct bytes name, struct bytes value)
{
    buf_put_bytes(out, name);
    buf_put_text(out, "=");
    buf_put_bytes(out, value);
    buf_put_text(out, " ");
}

static inline void transcribe_head(void *out, const struct http1_head *head)
{
    transcribe_field(out, head->method, head->target);
    buf_put_text(out, head->keep_alive ? "[" : "close [");
}

static inline void transcribe_body(void *out, struct bytes data)
{
    buf_put_bytes(out, data);
}

static inline void transcribe_complete(void *out)
{
    buf_put_text(out, "]");
}

/* Feeds `step` bytes at a time. Writes "FIELD=VALUE METHOD=TARGET [BODY]REST", or a status. */
static inline void transcribe(struct bytes input, size_t step, struct buf *out)
{
    static const struct http1_events EVENTS = {transcribe_begin, transcribe_field, transcribe_head,
                                               transcribe_body, transcribe_complete};
    struct http1_parser *parser = http1_parser_new(&EVENTS, out);
    unsigned status = 0;
    buf_init(out, 2 * input.size + 64);
    for (size_t at = 0; at < input.size && status == 0; at += step) {
        const size_t left = input.size - at;
        struct bytes piece = bytes_of(input.data + at, left < step ? left : step);
        status = http1_parser_feed(parser, &piece);
        buf_put_bytes(out, piece);
    }
    if (status != 0) {
        buf_clear(out);
        buf_printf(out, "%u", status);
    }
    buf_put_u8(out, 0);
    http1_parser_free(parser);
}

#endif
