/* Parses the head of a request to a metrics port with llhttp. The head arrives whole, so each of
 * llhttp's callbacks gets a complete view into it. */
#include <llhttp.h>
#include <string.h>
#include <strings.h>

#include "net/http.h"

struct head {
    struct bytes target, accept;
    struct bytes field_name; /* of the header that is being read */
    bool has_host, has_body, keep_alive;
    bool is_complete;
};

static bool is_field(const struct head *h, const char *name)
{
    return h->field_name.size == strlen(name) &&
           strncasecmp((const char *)h->field_name.data, name, h->field_name.size) == 0;
}

static int on_target(llhttp_t *parser, const char *at, size_t size)
{
    struct head *h = parser->data;
    h->target = bytes_of(at, size);
    return 0;
}

static int on_field_name(llhttp_t *parser, const char *at, size_t size)
{
    struct head *h = parser->data;
    h->field_name = bytes_of(at, size);
    if (is_field(h, "host")) {
        h->has_host = true;
    }
    return 0;
}

static int on_field_value(llhttp_t *parser, const char *at, size_t size)
{
    struct head *h = parser->data;
    if (is_field(h, "accept")) {
        while (size > 0 && (at[size - 1] == ' ' || at[size - 1] == '\t')) {
            size--; /* llhttp leaves trailing white space in the value */
        }
        h->accept = bytes_of(at, size);
    }
    return 0;
}

static int on_head_complete(llhttp_t *parser)
{
    struct head *h = parser->data;
    h->has_body = parser->content_length > 0 || (parser->flags & F_TRANSFER_ENCODING) != 0;
    h->keep_alive = parser->http_minor == 1 && llhttp_should_keep_alive(parser);
    h->is_complete = true;
    return HPE_PAUSED;
}

static const llhttp_settings_t SETTINGS = {
    .on_url = on_target,
    .on_header_field = on_field_name,
    .on_header_value = on_field_value,
    .on_headers_complete = on_head_complete,
};

/* Some versions of llhttp accept folded lines, and several spaces after the method. RFC 9112
 * lets a server refuse both. */
static bool has_extra_space(struct bytes text, const struct head *h)
{
    const uint8_t *space = memchr(text.data, ' ', text.size);
    return space == NULL || h->target.data != space + 1 ||
           memmem(text.data, text.size, "\n ", 2) != NULL ||
           memmem(text.data, text.size, "\n\t", 2) != NULL;
}

unsigned http_head_read(struct bytes head, struct http_request *ret)
{
    struct head h = {.is_complete = false};
    llhttp_t parser;
    *ret = (struct http_request){.last = true};
    llhttp_init(&parser, HTTP_REQUEST, &SETTINGS);
    parser.data = &h;
    (void)llhttp_execute(&parser, (const char *)head.data, head.size);
    if (parser.http_major > 1) {
        return 505;
    }
    if (!h.is_complete || parser.http_major != 1 || has_extra_space(head, &h) ||
        (parser.http_minor == 1 && !h.has_host)) {
        return 400;
    }
    if (parser.method != HTTP_GET) {
        return 405;
    }
    if (h.has_body) {
        return 413;
    }
    const uint8_t *mark = memchr(h.target.data, '?', h.target.size);
    ret->path = h.target;
    if (mark != NULL) {
        ret->path.size = (size_t)(mark - h.target.data);
        ret->query = bytes_of(mark + 1, h.target.size - ret->path.size - 1);
    }
    ret->accept = h.accept;
    ret->last = !h.keep_alive;
    return 0;
}
