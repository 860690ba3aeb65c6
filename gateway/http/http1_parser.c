#include "gateway/http/http1_parser.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <llhttp.h>
#include <stdlib.h>

#include "base/buf.h"
#include "base/mem.h"
#include "gateway/http/limits.h"
#include "gateway/http/web.h"

enum stage { STAGE_REQUEST_LINE, STAGE_FIELDS, STAGE_BODY, STAGE_COMPLETE };

struct http1_parser {
    llhttp_t llhttp;
    const struct http1_events *events;
    void *ctx;
    enum stage stage;
    unsigned failure;
    struct buf line, target, name, value;
    size_t framing_size; /* of the head, or of chunk lines and trailers since the last body byte */
    uint64_t body_left;  /* of the content or the current chunk */
    bool has_host;
    unsigned coding_count;
    bool ends_chunked;
};

/* ---- hosts and targets (RFC 3986, RFC 9112 section 3.2) ---- */

static struct bytes skip(struct bytes text, size_t size)
{
    return size == 0 ? text : bytes_of(text.data + size, text.size - size);
}

static bool is_one_of(uint8_t byte, const char *set)
{
    return byte != 0 && strchr(set, byte) != NULL;
}

/* Takes the text before the first of these bytes off *text. */
static struct bytes take_until(struct bytes *text, const char *set)
{
    struct bytes taken = bytes_of(text->data, 0);
    while (taken.size < text->size && !is_one_of(text->data[taken.size], set)) {
        taken.size++;
    }
    *text = skip(*text, taken.size);
    return taken;
}

static bool take_prefix(struct bytes *text, const char *prefix)
{
    const size_t size = strlen(prefix);
    const bool found = text->size >= size && web_text_is(bytes_of(text->data, size), prefix);
    *text = skip(*text, found ? size : 0);
    return found;
}

static bool is_ipv6(struct bytes text)
{
    char terminated[INET6_ADDRSTRLEN] = "";
    struct in6_addr address;
    memcpy(terminated, text.data, text.size < sizeof terminated ? text.size : 0);
    return inet_pton(AF_INET6, terminated, &address) == 1;
}

static bool is_registered_name(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++) {
        const uint8_t *at = name.data + i;
        const bool escape = *at == '%' && i + 2 < name.size && isxdigit(at[1]) && isxdigit(at[2]);
        if (!escape && !isalnum(*at) && !is_one_of(*at, "-._~!$&'()*+,;=")) {
            return false;
        }
    }
    return true;
}

/* uri-host [ ":" port ] */
static bool is_host(struct bytes text)
{
    uint64_t port = 0;
    const bool valid = take_prefix(&text, "[")
                           ? is_ipv6(take_until(&text, "]")) && take_prefix(&text, "]")
                           : is_registered_name(take_until(&text, ":"));
    const bool colon = take_prefix(&text, ":");
    return valid && (text.size == 0 || (colon && web_text_number(text, &port)));
}

/* Returns an empty view if the target has no form that its method allows. */
static struct bytes normalize_target(struct http1_parser *p)
{
    const struct bytes invalid = bytes_text("");
    struct bytes target = buf_bytes(&p->target);
    if (target.size == 0 || memchr(target.data, '#', target.size) != NULL) {
        return invalid;
    }
    if (take_prefix(&target, "http://") || take_prefix(&target, "https://")) {
        const struct bytes authority = take_until(&target, "/?");
        if (authority.size == 0 || authority.data[0] == ':' || !is_host(authority)) {
            return invalid;
        }
        (void)take_prefix(&target, "/"); /* an empty path gets its slash, too */
        uint8_t *slash = p->target.data + p->target.size - target.size - 1;
        *slash = '/';
        return bytes_of(slash, target.size + 1);
    }
    const bool asterisk = p->llhttp.method == HTTP_OPTIONS && web_text_is(target, "*");
    return target.data[0] == '/' || asterisk || p->llhttp.method == HTTP_CONNECT ? target : invalid;
}

/* ---- callbacks of llhttp ---- */

static int fail(struct http1_parser *p, unsigned status)
{
    p->failure = p->failure == 0 ? status : p->failure;
    return -1;
}

static int on_begin(llhttp_t *llhttp)
{
    struct http1_parser *p = llhttp->data;
    return p->events->on_begin(p->ctx) ? 0 : fail(p, 503);
}

static int on_target(llhttp_t *llhttp, const char *at, size_t size)
{
    struct http1_parser *p = llhttp->data;
    buf_put(&p->target, at, size);
    return 0;
}

static int on_name(llhttp_t *llhttp, const char *at, size_t size)
{
    struct http1_parser *p = llhttp->data;
    buf_put(&p->name, at, size);
    return 0;
}

static int on_value(llhttp_t *llhttp, const char *at, size_t size)
{
    struct http1_parser *p = llhttp->data;
    buf_put(&p->value, at, size);
    return 0;
}

static void take_header(struct http1_parser *p, struct bytes name, struct bytes value)
{
    p->events->on_field(p->ctx, name, value);
    if (web_text_is(name, "host")) {
        if (p->has_host || !is_host(value)) {
            fail(p, 400);
        }
        p->has_host = true;
    } else if (web_text_is(name, "transfer-encoding")) {
        do {
            p->ends_chunked = web_text_is(web_text_take(&value, ','), "chunked");
            p->coding_count++;
        } while (value.size > 0);
    }
}

static int on_field(llhttp_t *llhttp)
{
    struct http1_parser *p = llhttp->data;
    struct bytes name = buf_bytes(&p->name);
    struct bytes value = buf_bytes(&p->value);
    if (take_until(&name, " \t").size == 0 || name.size > 0) { /* section 5.1 */
        return fail(p, 400);
    }
    if (p->stage == STAGE_FIELDS) {
        take_header(p, buf_bytes(&p->name), web_text_take(&value, '\n'));
    }
    buf_clear(&p->name);
    buf_clear(&p->value);
    return p->failure == 0 ? 0 : -1;
}

static int on_head(llhttp_t *llhttp)
{
    struct http1_parser *p = llhttp->data;
    const bool old = llhttp->http_minor == 0;
    const struct http1_head head = {
        .method = bytes_text(llhttp_method_name(llhttp->method)),
        .target = normalize_target(p),
        .version_1_0 = old,
        .keep_alive = !old && llhttp->method != HTTP_CONNECT && llhttp_should_keep_alive(llhttp),
    };
    const bool framed = /* sections 6.1 and 6.3 */
        p->coding_count == 0 || (!old && p->ends_chunked && (llhttp->flags & F_CHUNKED) != 0 &&
                                 (llhttp->flags & F_CONTENT_LENGTH) == 0);
    if (head.target.size == 0 || (!old && !p->has_host) || !framed) {
        return fail(p, 400);
    }
    if (p->coding_count > 1) {
        return fail(p, 501);
    }
    p->stage = STAGE_BODY;
    p->framing_size = 0;
    p->body_left = llhttp->content_length;
    p->events->on_head(p->ctx, &head);
    return 0;
}

static int on_chunk(llhttp_t *llhttp)
{
    struct http1_parser *p = llhttp->data;
    p->body_left = llhttp->content_length;
    return 0;
}

static int on_body(llhttp_t *llhttp, const char *at, size_t size)
{
    const struct http1_parser *p = llhttp->data;
    p->events->on_body(p->ctx, bytes_of(at, size));
    return 0;
}

static int on_complete(llhttp_t *llhttp)
{
    struct http1_parser *p = llhttp->data;
    p->stage = STAGE_COMPLETE;
    p->events->on_complete(p->ctx);
    return HPE_PAUSED;
}

static const llhttp_settings_t SETTINGS = {
    .on_message_begin = on_begin,
    .on_url = on_target,
    .on_header_field = on_name,
    .on_header_value = on_value,
    .on_header_value_complete = on_field,
    .on_headers_complete = on_head,
    .on_chunk_header = on_chunk,
    .on_body = on_body,
    .on_message_complete = on_complete,
};

/* ---- lines ---- */

static bool has_suffix(struct bytes text, const char *suffix)
{
    const size_t size = strlen(suffix);
    return text.size >= size && memcmp(text.data + text.size - size, suffix, size) == 0;
}

/* Rejects a bare CR or LF (section 2.2), line folding (5.2) and other protocols (2.3). */
static void end_line(struct http1_parser *p)
{
    const struct bytes line = buf_bytes(&p->line);
    bool valid = has_suffix(line, "\r\n") && memchr(line.data, '\r', line.size - 2) == NULL &&
                 !is_one_of(line.data[0], " \t");
    if (valid && p->stage == STAGE_REQUEST_LINE && line.size > 2) {
        valid = has_suffix(line, " HTTP/1.1\r\n") || has_suffix(line, " HTTP/1.0\r\n");
        p->stage = STAGE_FIELDS;
    }
    if (!valid) {
        fail(p, 400);
    }
    buf_clear(&p->line);
}

/* The next bytes for llhttp: body, or at most one line, which is checked before it takes effect. */
static struct bytes next_piece(struct http1_parser *p, struct bytes data)
{
    if (p->body_left > 0) {
        data.size = data.size < p->body_left ? data.size : (size_t)p->body_left;
        p->body_left -= data.size;
        p->framing_size = 0;
        return data;
    }
    const size_t room = WEB_HEAD_BYTES_MAX - p->framing_size;
    data.size = data.size < room ? data.size : room;
    const uint8_t *end = memchr(data.data, '\n', data.size);
    data.size = end == NULL ? data.size : (size_t)(end - data.data) + 1;
    p->framing_size += data.size;
    buf_put_bytes(&p->line, data);
    if (room == 0) {
        fail(p, 431);
    } else if (end != NULL) {
        end_line(p);
    }
    return data;
}

unsigned http1_parser_feed(struct http1_parser *p, struct bytes *data)
{
    while (data->size > 0 && p->failure == 0 && p->stage != STAGE_COMPLETE) {
        const struct bytes piece = next_piece(p, *data);
        *data = skip(*data, piece.size);
        if (p->failure == 0 &&
            llhttp_execute(&p->llhttp, (const char *)piece.data, piece.size) != HPE_OK &&
            p->stage != STAGE_COMPLETE) {
            fail(p, 400);
        }
    }
    return p->failure;
}

struct http1_parser *http1_parser_new(const struct http1_events *events, void *ctx)
{
    struct http1_parser *p = mem_new(1, sizeof *p);
    llhttp_init(&p->llhttp, HTTP_REQUEST, &SETTINGS);
    p->llhttp.data = p;
    p->events = events;
    p->ctx = ctx;
    buf_init(&p->line, WEB_HEAD_BYTES_MAX);
    buf_init(&p->target, WEB_HEAD_BYTES_MAX);
    buf_init(&p->name, WEB_HEAD_BYTES_MAX);
    buf_init(&p->value, WEB_HEAD_BYTES_MAX);
    return p;
}

void http1_parser_free(struct http1_parser *p)
{
    buf_done(&p->line);
    buf_done(&p->target);
    buf_done(&p->name);
    buf_done(&p->value);
    free(p);
}
