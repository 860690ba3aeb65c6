/* Parses one HTTP/1.x request, without I/O. llhttp does the syntax. This file adds the rules of
 * RFC 9112 that llhttp leaves to the server or that differ between its versions, because a request
 * that a proxy frames differently than the gateway can smuggle another one (section 11.2). */
#ifndef GATEWAY_HTTP_HTTP1_PARSER_H
#define GATEWAY_HTTP_HTTP1_PARSER_H

#include "base/bytes.h"

struct http1_parser;

struct http1_head {
    struct bytes method;
    struct bytes target; /* an absolute-form target is reduced to path and query */
    bool version_1_0;
    bool keep_alive;
};

/* In this order. Views are valid during the call. Trailer fields are dropped. */
struct http1_events {
    bool (*on_begin)(void *ctx); /* false: fail with 503 */
    void (*on_field)(void *ctx, struct bytes name, struct bytes value);
    void (*on_head)(void *ctx, const struct http1_head *head);
    void (*on_body)(void *ctx, struct bytes data);
    void (*on_complete)(void *ctx);
};

struct http1_parser *http1_parser_new(const struct http1_events *events, void *ctx);
void http1_parser_free(struct http1_parser *p);

/* Consumes *data up to the end of the request. Returns 0, or the status with which to answer before
 * closing the connection: 400, 431, 501 or 503. A failure is final. */
unsigned http1_parser_feed(struct http1_parser *p, struct bytes *data);

#endif
