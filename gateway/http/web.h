/* A server of HTTP/1.1 and HTTP/2 on one port, plain or with TLS, that knows no path. An *exchange*
 * is a request and its answer:
 *
 *      on_request --> web_respond, web_write ..., web_end --> on_done
 *
 * on_done comes once, last, whenever the exchange is over, and never from inside a web_* call.
 * Thread: loop only. */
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

/* Why a request is not whole; the rest of it is dropped. */
enum web_trouble { WEB_WHOLE, WEB_LONG_HEAD, WEB_LONG_BODY, WEB_NO_MEMORY, WEB_TOO_SLOW };

struct web_events {
    /* With the head alone: whether the body may be as long as the desk takes it. */
    bool (*is_upload)(void *ctx, const struct web_exchange *x);
    /* Likewise: the longest body that it may have otherwise. */
    size_t (*body_max)(void *ctx, const struct web_exchange *x);
    /* Returns what the other events get. */
    void *(*on_request)(void *ctx, struct web_exchange *x, enum web_trouble trouble);
    /* All that was written has gone on, and the answer is not ended. */
    void (*on_drained)(void *user);
    void (*on_done)(void *user);
};

struct web_options {
    struct loop *loop;
    const char *address;
    struct tls_ctx *tls;             /* NULL: plain; else made with web_alpn */
    const struct proxies *proxies;   /* outlives the server; they have no limits of an address */
    const struct web_events *events; /* static */
    void *ctx;
    size_t conns_max, conns_per_address_max;
    uint64_t request_ns; /* from the first byte of a request to its last */
    uint64_t stall_ns;   /* an answer of which nothing is taken */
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

/* Cuts everything; accepts NULL. Not from inside an event. */
void web_free(struct web *web);

/* ---- the request: views, until on_request has returned ---- */

enum web_method web_method(const struct web_exchange *x);

/* Path and query, as they were sent. */
struct bytes web_target(const struct web_exchange *x);

struct bytes web_body(const struct web_exchange *x);

/* The caller owns it from here on. */
void web_take_body(struct web_exchange *x, struct buf *ret);

/* Without blanks around it; several of one name are joined. False: there is none, and it is "". */
bool web_header(const struct web_exchange *x, enum web_header header, struct bytes *ret);

/* Where it comes from (address_origin), in the words of a trusted proxy if one has brought it. */
void web_origin(const struct web_exchange *x, char ret[ADDRESS_TEXT_SIZE]);

/* ---- the answer ---- */

enum { WEB_FIELDS_MAX = 25 };
#define WEB_STREAM SIZE_MAX

/* Once. size: of what will be written, or WEB_STREAM. */
void web_respond(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                 size_t count, size_t size);

/* Copies, however much it is: who may write more than WEB_OWN_BYTES asks web_fits first. */
void web_write(struct web_exchange *x, struct bytes data);

void web_end(struct web_exchange *x);

/* Bytes that were written and have not gone on. */
size_t web_queued(const struct web_exchange *x);

/* Whether so many more bytes keep all answers together within shared_max beyond their own. */
bool web_fits(const struct web_exchange *x, size_t size, size_t shared_max);

/* ---- texts of HTTP ---- */

/* Equal but for the case of ASCII letters. */
bool web_text_is(struct bytes text, const char *word);

/* Takes what stands before the first separator (all, without one) off *text, without blanks. */
struct bytes web_text_take(struct bytes *text, char separator);

/* Decimal digits alone, of a number that fits. */
bool web_text_number(struct bytes text, uint64_t *ret);

#endif
