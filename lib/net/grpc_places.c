/* Connection slots. At the connection limit, clients with a certificate take precedence over those
 * without, and earlier connections over later ones. */
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "net/grpc_core.h"

struct peer_count {
    size_t conns;
};

/* The others, as a newcomer finds them. */
struct crowd {
    size_t served, neighbours;               /* neighbours: strangers from the same address */
    struct grpc_session *idle, *idle_nearby; /* strangers that have asked nothing for longest */
    struct grpc_session *turned_away;        /* the first of them */
    size_t turned_away_count;
};

/* A client with an expired certificate counts as anonymous, so that it cannot keep others out. */
static bool is_stranger(const struct grpc_session *s)
{
    return s->peer == NULL || !s->peer->has_identity || s->peer->expiry_forgiven;
}

static void take_longest_idle(struct grpc_session **best, struct grpc_session *s)
{
    if (*best == NULL || s->busy_ns < (*best)->busy_ns) {
        *best = s;
    }
}

static struct crowd look_around(const struct grpc_session *newcomer)
{
    struct grpc_server *server = newcomer->server;
    const char *origin = conn_origin(newcomer->conn);
    struct crowd c = {0};
    for (struct grpc_session *s = server->sessions.next; s != &server->sessions; s = s->next) {
        if (s == newcomer || s->h2 == NULL || s->closing) {
            continue;
        }
        if (s->turned_away != NULL) {
            c.turned_away = c.turned_away == NULL ? s : c.turned_away;
            c.turned_away_count++;
            continue;
        }
        c.served++;
        if (is_stranger(s)) {
            take_longest_idle(&c.idle, s);
            if (strcmp(conn_origin(s->conn), origin) == 0) {
                c.neighbours++;
                take_longest_idle(&c.idle_nearby, s);
            }
        }
    }
    return c;
}

static void give_way(struct grpc_session *s, const char *reason)
{
    s->closing = true;
    conn_abort(s->conn, reason);
}

static bool count_peer(struct grpc_session *s)
{
    struct grpc_server *server = s->server;
    if (is_stranger(s)) {
        return true;
    }
    char uri[IDENTITY_URI_SIZE];
    identity_print(&s->peer->identity, uri);
    struct bytes key = bytes_text(uri);
    struct peer_count *p = map_get(&server->peers, key);
    if (p == NULL) {
        p = mem_new(1, sizeof(*p));
        map_put(&server->peers, key, p);
    }
    if (p->conns >= server->options.conns_per_peer_max) {
        return false;
    }
    p->conns++;
    s->peer_key = bytes_of(mem_copy(key.data, key.size), key.size);
    return true;
}

void grpc_places_leave(struct grpc_server *server, struct bytes key)
{
    if (key.size == 0) {
        return;
    }
    struct peer_count *p = map_get(&server->peers, key);
    require(p != NULL);
    require(p->conns > 0);
    if (--p->conns == 0) {
        map_remove(&server->peers, key);
        free(p);
    }
    free((void *)(uintptr_t)key.data);
}

/* Closing the connection would give the client no reason, so it may make one call, which is refused
 * with the reason. */
static void turn_away(struct grpc_session *s, const struct crowd *c, enum grpc_refusal kind,
                      const char *why)
{
    s->turned_away = why;
    s->turned_away_kind = kind;
    if (c->turned_away_count >= GRPC_DOOR_CONNS / 2) {
        give_way(c->turned_away, c->turned_away->turned_away);
    }
}

void grpc_places_enter(struct grpc_session *s)
{
    const struct grpc_server_options *o = &s->server->options;
    bool shares = count_peer(s);
    bool roomy = s->server->stats.conns <= o->conns_max &&
                 s->server->stats.conns <= GRPC_STRANGERS_PER_ADDRESS_MAX;
    if (shares && roomy) {
        return; /* the usual case: nobody is looked at */
    }
    struct crowd c = look_around(s);
    if (!shares) {
        turn_away(s, &c, GRPC_REFUSED_SHARE,
                  "too many connections with this certificate: send calls over one, or close some");
    } else if (is_stranger(s) && c.neighbours >= GRPC_STRANGERS_PER_ADDRESS_MAX) {
        give_way(c.idle_nearby, "idle while others waited");
    } else if (c.served >= o->conns_max && c.idle != NULL) {
        give_way(c.idle, "idle while others waited");
    } else if (c.served >= o->conns_max) {
        turn_away(s, &c, GRPC_REFUSED_BUSY,
                  "this node has no place for more connections: ask another one, or later");
    }
}
