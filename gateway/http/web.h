/* An HTTP/1.1 and HTTP/2 server on one port, with or without TLS. It does no routing. An *exchange*
 * is one request and its response:
 *
 *      on_request --> web_respond, web_write ..., web_end --> on_done
 *
 * on_done is called exactly once, last, however the exchange ends, and never from inside a web_*
 * call. Loop thread only. */
#ifndef GATEWAY_HTTP_WEB_H
#define GATEWAY_HTTP_WEB_H

#include "gateway/http/proxies.h"
#include "net/h2.h"
#include "net/loop.h"
#include "net/tls.h"

struct web;
struct web_exchange;

enum web_method { WEB_OTHER, WEB_GET, WEB_HEAD, WEB_POST, WEB_OPTIONS };

/* The headers that are kept. */
#define WEB_HEADERS(X)                                                                             \
    X(ACCEPT_ENCODING, "accept-encoding")                                                          \
    X(AUTHORIZATION, "authorization")                                                              \
    X(CONNECT_ENCODING, "connect-content-encoding")                                                \
    X(CONTENT_ENCODING, "content-encoding")                                                        \
    X(CONTENT_LENGTH, "content-length")                                                            \
    X(CONTENT_TYPE, "content-type")                                                                \
    X(COOKIE, "cookie")                                                                            \
    X(EXPECT, "expect")                                                                            \
    X(FORWARDED_FOR, "x-forwarded-for")                                                            \
    X(IF_NONE_MATCH, "if-none-match")                                                              \
    X(LAST_EVENT_ID, "last-event-id")                                                              \
    X(ORIGIN, "origin")                                                                            \
    X(SESSION, "concordat-session")                                                                \
    X(SIGNATURE, "concordat-signature")                                                            \
    X(TIMEOUT, "connect-timeout-ms")

enum web_header {
#define WEB_HEADER_ENUM(name, text) WEB_##name,
    WEB_HEADERS(WEB_HEADER_ENUM)
#undef WEB_HEADER_ENUM
        WEB_HEADER_COUNT
};

/* Why a request is incomplete. The rest of such a request is dropped. */
enum web_trouble { WEB_WHOLE, WEB_LONG_HEAD, WEB_LONG_BODY, WEB_NO_MEMORY, WEB_TOO_SLOW };

struct web_events {
    /* Given only the head, decides whether the body may be as large as a job's upload. */
    bool (*is_upload)(void *ctx, const struct web_exchange *x);
    /* Given only the head, returns the size limit of any other body. */
    size_t (*body_max)(void *ctx, const struct web_exchange *x);
    /* Returns the `user` argument of the events below, which must not be NULL. */
    void *(*on_request)(void *ctx, struct web_exchange *x, enum web_trouble trouble);
    /* Everything written has been sent, and the response is still open. */
    void (*on_drained)(void *user);
    void (*on_done)(void *user);
};

struct web_options {
    struct loop *loop;
    const char *address;
    struct tls_ctx *tls;             /* NULL: plain; else made with web_alpn */
    const struct proxies *proxies;   /* must outlive the server; exempt from per-address limits */
    const struct web_events *events; /* static */
    void *ctx;
    size_t conns_max, conns_per_address_max;
    uint64_t request_ns; /* from the first byte of a request to its last */
    uint64_t stall_ns;   /* for a client that reads nothing of a response */
};

extern const char *const web_alpn[];

/* Listens. INVALID for a malformed address, IO when it cannot be bound. */
err web_new(const struct web_options *options, struct web **ret_web,
            struct errtext *reterr) ERR_MUST_USE;

uint16_t web_port(const struct web *web);

/* For new connections. */
void web_set_tls(struct web *web, struct tls_ctx *tls);

/* Stops listening, lets exchanges end for WEB_GRACE_NS, then stops the loop. */
void web_drain(struct web *web);

/* Closes all connections. Accepts NULL. Must not be called from an event. */
void web_free(struct web *web);

/* ---- the request: views, until on_request has returned ---- */

enum web_method web_method(const struct web_exchange *x);

/* Path and query, as they were sent. */
struct bytes web_target(const struct web_exchange *x);

struct bytes web_body(const struct web_exchange *x);

/* Moves the body into *ret, which the caller then owns. */
void web_take_body(struct web_exchange *x, struct buf *ret);

/* Finds a header's value, trimmed; repeated headers are joined. Returns false, with an empty value,
 * if the header is missing. */
bool web_header(const struct web_exchange *x, enum web_header header, struct bytes *ret);

/* Writes the client's origin (address_origin). Behind a trusted proxy, it is from
 * X-Forwarded-For. */
void web_origin(const struct web_exchange *x, char ret[ADDRESS_TEXT_SIZE]);

/* ---- the response ---- */

enum { WEB_FIELDS_MAX = 25 };
#define WEB_STREAM SIZE_MAX

/* Starts the response; call it once. `size` is the length of the body, or WEB_STREAM. */
void web_respond(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                 size_t count, size_t size);

/* Copies the data without any limit. A caller that may write more than WEB_OWN_BYTES must ask
 * web_fits first. */
void web_write(struct web_exchange *x, struct bytes data);

void web_end(struct web_exchange *x);

/* Returns how many written bytes have not been sent yet. */
size_t web_queued(const struct web_exchange *x);

/* Whether `size` more bytes fit. Beyond WEB_OWN_BYTES each, all responses share shared_max
 * bytes. */
bool web_fits(const struct web_exchange *x, size_t size, size_t shared_max);

/* ---- header values ---- */

/* Compares without regard to the case of ASCII letters. */
bool web_text_is(struct bytes text, const char *word);

/* Removes the text up to the first separator, or all of it, from *text, and returns it trimmed. */
struct bytes web_text_take(struct bytes *text, char separator);

/* Parses decimal digits. Returns false for an empty text, any other character, or an overflow. */
bool web_text_number(struct bytes text, uint64_t *ret);

#endif
