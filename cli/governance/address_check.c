#include "cli/governance/address_check.h"

#include "base/clock.h"
#include "net/conn.h"

struct attempt {
    bool opened, ended;
    err result;
    struct errtext *why;
};

static void on_open(struct conn *conn, void *ctx)
{
    struct attempt *attempt = ctx;
    attempt->opened = true;
    conn_abort(conn, "checked");
}

static void on_data(struct conn *conn, void *ctx, struct bytes data)
{
    (void)conn;
    (void)ctx;
    (void)data;
}

static void on_close(struct conn *conn, void *ctx, const char *reason)
{
    struct attempt *attempt = ctx;
    (void)conn;
    attempt->ended = true;
    attempt->result = attempt->opened ? err_ok() : err_fail(attempt->why, ERR_IO, "%s", reason);
}

err address_check(const char *address, struct errtext *reterr)
{
    static const struct conn_events EVENTS = {on_open, on_data, NULL, on_close};
    struct attempt attempt = {.why = reterr};
    struct conn_options options = {
        .events = &EVENTS, .ctx = &attempt, .handshake_timeout_ns = 2 * NS_PER_S};
    struct conn *conn = NULL;
    TRY(loop_new(&options.loop, reterr));
    err e = conn_dial(&options, address, &conn, reterr);
    while (!failed(e) && !attempt.ended) {
        loop_turn(options.loop, NS_PER_S / 10);
    }
    loop_free(options.loop);
    return failed(e) ? e : attempt.result;
}
