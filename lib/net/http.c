#include "net/http.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "net/conn.h"
#include "net/listener.h"

struct session {
    struct http_server *server;
    struct session *next, *prev; /* in one of the server's rings */
    struct conn *conn;           /* owned by itself */
    struct buf in;               /* what was received and not answered */
    size_t head;                 /* of it: the request that waits for its answer; 0: none */
    struct loop_timer timeout;
};

struct http_server {
    struct http_server_options options;
    struct listener *listener; /* owned */
    struct session silent;     /* ring, those that asked longest ago first */
    struct session asking;     /* ring, first come first served */
    size_t count;              /* in both */
    struct loop_timer turn;    /* of the next one who asks */
    uint64_t turn_ns;          /* no answer before */
};

/* ---- rings ---- */

static void leave(struct session *s)
{
    s->next->prev = s->prev;
    s->prev->next = s->next;
}

static void enter(struct session *ring, struct session *s)
{
    s->next = ring;
    s->prev = ring->prev;
    s->prev->next = s;
    ring->prev = s;
}

static void move(struct session *ring, struct session *s)
{
    leave(s);
    enter(ring, s);
}

/* ---- answers ---- */

static const char *status_text(unsigned status)
{
    static const struct {
        unsigned status;
        const char *text;
    } texts[] = {
        {200, "OK"},
        {400, "Bad Request"},
        {404, "Not Found"},
        {405, "Method Not Allowed"},
        {413, "Content Too Large"},
        {431, "Request Header Fields Too Large"},
        {503, "Service Unavailable"},
        {505, "HTTP Version Not Supported"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (texts[i].status == status) {
            return texts[i].text;
        }
    }
    return "Other";
}

static void get(const struct http_server *server, const struct http_request *r,
                struct http_answer *ret)
{
    const struct http_server_options *o = &server->options;
    for (size_t i = 0; i < o->path_count; i++) {
        if (bytes_equal(r->path, bytes_text(o->paths[i].path))) {
            o->paths[i].on_get(o->ctx, r, ret);
            return;
        }
    }
    ret->status = 404;
    buf_put_text(&ret->body, "not here; there are:");
    for (size_t i = 0; i < o->path_count; i++) {
        buf_printf(&ret->body, " %s", o->paths[i].path);
    }
    buf_put_text(&ret->body, "\n");
}

/* The head with its body; then the connection waits for the next request or ends. */
static void send_answer(struct session *s, const struct http_answer *a, bool last)
{
    char head[256];
    int size =
        snprintf(head, sizeof head,
                 "HTTP/1.1 %u %s\r\nContent-Type: %s\r\nContent-Length: %zu\r\n"
                 "Cache-Control: no-store\r\n%s%s\r\n",
                 a->status, status_text(a->status), a->type, a->body.size,
                 a->status == 405 ? "Allow: GET\r\n" : "", last ? "Connection: close\r\n" : "");
    require(size > 0 && (size_t)size < sizeof head);
    const struct bytes parts[] = {bytes_of(head, (size_t)size), buf_bytes(&a->body)};
    if (failed(conn_write_parts(s->conn, parts, 2))) {
        conn_abort(s->conn, "the answer cannot be sent");
    } else if (last) {
        conn_close(s->conn);
    }
}

static void answer(struct session *s)
{
    struct http_request r;
    struct http_answer a = {.status = 200, .type = "text/plain; charset=utf-8"};
    bool whole = s->head <= s->in.size;
    unsigned refused = whole ? http_head_read(bytes_of(s->in.data, s->head), &r) : 431;
    bool last = refused != 0 || r.last;
    buf_init(&a.body, HTTP_BODY_BYTES_MAX);
    if (refused == 0) {
        get(s->server, &r, &a);
        require(!a.body.overflow);
    } else {
        a.status = refused;
        buf_printf(&a.body, "%s\n", status_text(refused));
    }
    send_answer(s, &a, last);
    buf_done(&a.body);
}

/* ---- turns ---- */

static void arm_turn(struct http_server *server)
{
    struct loop *loop = server->options.loop;
    uint64_t now_ns = loop_now_ns(loop);
    if (server->asking.next != &server->asking && !loop_timer_armed(&server->turn)) {
        loop_timer_start(loop, &server->turn,
                         server->turn_ns > now_ns ? server->turn_ns - now_ns : 0, 0);
    }
}

/* Is there a whole request, or more than one may be? Then it has a turn, and nothing more is read
 * until it is over. */
static void queue_if_complete(struct session *s)
{
    const uint8_t *end = s->in.size == 0 ? NULL : memmem(s->in.data, s->in.size, "\r\n\r\n", 4);
    if (end == NULL && !s->in.overflow) {
        return;
    }
    s->head = end != NULL ? (size_t)(end - s->in.data) + 4 : SIZE_MAX;
    loop_timer_stop(s->server->options.loop, &s->timeout);
    conn_read_pause(s->conn);
    move(&s->server->asking, s);
    arm_turn(s->server);
}

static void on_turn(struct loop_timer *timer)
{
    struct http_server *server = timer->ctx;
    struct session *s = server->asking.next;
    require(s != &server->asking);
    server->turn_ns = loop_now_ns(server->options.loop) + HTTP_APART_NS;
    move(&server->silent, s);
    if (conn_out_size(s->conn) > 0) {
        conn_abort(s->conn, "asks for more than it takes");
    } else {
        answer(s);
        buf_consume(&s->in, s->head < s->in.size ? s->head : s->in.size);
        s->head = 0;
        loop_timer_start(server->options.loop, &s->timeout, HTTP_IDLE_NS, 0);
        conn_read_resume(s->conn);
        if (conn_is_open(s->conn)) {
            queue_if_complete(s);
        }
    }
    arm_turn(server);
}

static void on_timeout(struct loop_timer *timer)
{
    struct session *s = timer->ctx;
    conn_abort(s->conn, "no request came in time");
}

/* ---- connections ---- */

static void on_open(struct conn *conn, void *ctx)
{
}

static void on_data(struct conn *conn, void *ctx, struct bytes data)
{
    struct session *s = ctx;
    if (s->in.size == 0) {
        loop_timer_start(s->server->options.loop, &s->timeout, HTTP_REQUEST_NS, 0);
    }
    buf_put_bytes(&s->in, data);
    if (s->head == 0) {
        queue_if_complete(s);
    }
}

static void forget(struct session *s)
{
    loop_timer_stop(s->server->options.loop, &s->timeout);
    leave(s);
    s->server->count--;
    buf_done(&s->in);
    free(s);
}

static void on_close(struct conn *conn, void *ctx, const char *reason)
{
    struct session *s = ctx;
    forget(s);
}

static const struct conn_events EVENTS = {
    .on_open = on_open, .on_data = on_data, .on_close = on_close};

static bool on_accept(void *ctx, struct conn *conn)
{
    struct http_server *server = ctx;
    if (server->count >= HTTP_CONNS_MAX && server->silent.next != &server->silent) {
        struct session *oldest = server->silent.next;
        conn_abort(oldest->conn, "others came, and this one asked nothing for longest");
        move(&server->silent, oldest); /* the next newcomer of this turn takes another place */
    }
    struct session *s = mem_new(1, sizeof *s);
    s->server = server;
    s->conn = conn;
    buf_init(&s->in, HTTP_HEAD_BYTES_MAX);
    loop_timer_init(&s->timeout, on_timeout, s);
    loop_timer_start(server->options.loop, &s->timeout, HTTP_REQUEST_NS, 0);
    enter(&server->silent, s);
    server->count++;
    conn_set_events(conn, &EVENTS, s);
    return true;
}

/* ---- life ---- */

err http_server_new(const struct http_server_options *options, struct http_server **ret_server,
                    struct errtext *reterr)
{
    require(options->loop != NULL);
    require(options->path_count > 0);
    struct http_server *server = mem_new(1, sizeof *server);
    const struct listener_options o = {
        .loop = options->loop,
        .address = options->address,
        .on_accept = on_accept,
        .ctx = server,
        .conns_max = HTTP_CONNS_MAX + HTTP_DOOR_CONNS,
        .conn = {.events = &EVENTS,
                 .priority = LOOP_PRIORITY_LOW,
                 .stall_timeout_ns = HTTP_REQUEST_NS},
    };
    server->options = *options;
    server->options.address = NULL; /* the caller's text may go */
    server->silent.next = server->silent.prev = &server->silent;
    server->asking.next = server->asking.prev = &server->asking;
    loop_timer_init(&server->turn, on_turn, server);
    err e = listener_new(&o, &server->listener, reterr);
    if (failed(e)) {
        free(server);
        return e;
    }
    *ret_server = server;
    return e;
}

uint16_t http_server_port(const struct http_server *server)
{
    return listener_port(server->listener);
}

void http_server_free(struct http_server *server)
{
    if (server == NULL) {
        return;
    }
    struct session *const rings[] = {&server->silent, &server->asking};
    for (size_t i = 0; i < 2; i++) {
        while (rings[i]->next != rings[i]) {
            struct session *s = rings[i]->next;
            conn_free(s->conn);
            forget(s);
        }
    }
    listener_free(server->listener);
    loop_timer_stop(server->options.loop, &server->turn);
    free(server);
}
