/* Tests a peer's address in the node table while the link to it runs over another one. A wrong
 * address would otherwise show only at the next restart, when the quorum that its correction needs
 * may be gone. A probe is a TLS handshake without a hello, so it does not replace the open link. */
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "net/peer_core.h"

/* Enough for a handshake on a slow link, and short enough for the operator to still be watching. */
#define PROBE_TIMEOUT_NS (UINT64_C(3) * 1000000000)

static void on_open(struct conn *conn, void *ctx)
{
    struct peer *peer = ctx;
    require(peer->probe == conn);
    if (peer_row_judge(peer->row, peer->links->origin, conn_peer(conn)) == PEER_REASON_NONE) {
        peer_reached_at(peer, peer->row->address);
    }
    conn_close(conn);
}

static void on_data(struct conn *conn, void *ctx, struct bytes data)
{
    (void)conn;
    (void)ctx;
    (void)data;
}

static bool is_reached_elsewhere(const struct peer *peer)
{
    return peer->reached_at[0] != '\0' && strcmp(peer->reached_at, peer->row->address) != 0;
}

static void on_close(struct conn *conn, void *ctx, const char *reason)
{
    struct peer *peer = ctx;
    require(peer->probe == conn);
    (void)reason;
    peer->probe = NULL;
    peer->status.address_failed = is_reached_elsewhere(peer);
}

static const struct conn_events EVENTS = {on_open, on_data, NULL, on_close};

void peer_reached_at(struct peer *peer, const char *address)
{
    snprintf(peer->reached_at, sizeof peer->reached_at, "%s", address);
    if (!is_reached_elsewhere(peer)) {
        peer->status.address_failed = false;
    }
}

const char *peer_fallback(const struct peer *peer)
{
    if (peer->told_address[0] != '\0') {
        return peer->told_address;
    }
    if (is_reached_elsewhere(peer)) {
        return peer->reached_at;
    }
    return peer->row->fallback[0] != '\0' ? peer->row->fallback : peer->row->address;
}

void peer_probe(struct peer *peer)
{
    const bool linked = peer->out != NULL && peer->out->state == LINK_UP;
    if (!linked || peer->probe != NULL || !is_reached_elsewhere(peer)) {
        return;
    }
    const struct conn_options options = {
        .loop = peer->links->loop,
        .tls = peer->links->client_tls,
        .events = &EVENTS,
        .ctx = peer,
        .handshake_timeout_ns = PROBE_TIMEOUT_NS,
        .pool = peer->links->pool,
    };
    struct errtext why;
    if (failed(conn_dial(&options, peer->row->address, &peer->probe, &why))) {
        peer->status.address_failed = true;
    }
}

void peer_probe_reset(struct peer *peer)
{
    if (peer->probe != NULL) {
        conn_free(peer->probe);
        peer->probe = NULL;
    }
    peer->status.address_failed = false;
}
