#include "cli/genesis/connectivity.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "cli/common/command.h"
#include "cli/common/show.h"
#include "cli/genesis/genesis_file.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "net/address.h"
#include "net/loop.h"
#include "net/peer.h"
#include "net/pool.h"
#include "server/config/config.h"
#include "server/config/genesis_files.h"
#include "server/frames.h"

enum {
    CONNECT_S = 3,  /* a port that is open answers sooner */
    GRACE_S = 5,    /* a node that is reached has dialled this one by then: two of its pauses */
    FAREWELL_S = 3, /* so long the last one can still see that this node is done */
    LOOKUPS = 2,
    TEXT_MAX = 400,
};
#define SECOND_NS UINT64_C(1000000000)

struct checking;

/* One of the other nodes. What was seen once counts: who is done goes. */
struct other {
    struct checking *c;
    uint64_t id;
    const char *name, *institution;
    const char *peer, *client; /* addresses */
    bool reached, reaches;     /* this node has dialled it; it has dialled this one */
    bool done;                 /* it has seen all, or runs already */
    uint64_t reached_ns;
    /* Ports for clients, from here to there and back; -1: not known yet. */
    int client_open, own_client_open;
    struct pool_job job; /* tries its port for clients */
    bool busy;
    int job_error; /* errno; 0: connected */
    char told[TEXT_MAX];
};

struct checking {
    bool json;
    struct config config;
    struct arena arena;
    struct buf wire, certificate, key;
    struct genesis *genesis;
    const struct node_entry *own;
    const char *own_peer; /* where the others dial it */
    struct loop *loop;
    struct pool *pool;
    struct peer_links *links;
    struct loop_timer second;
    struct other others[NODES_MAX];
    size_t count;
    int listener; /* the port for clients; nobody is served there */
    uint64_t seconds, wait_s, done_s;
};

/* ---- the port for clients ---- */

static int connect_to(const struct addrinfo *at)
{
    struct timeval limit = {.tv_sec = CONNECT_S};
    int fd = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return errno;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    int code = connect(fd, at->ai_addr, at->ai_addrlen) == 0 ? 0 : errno;
    close(fd);
    return code == EINPROGRESS ? ETIMEDOUT : code;
}

static void job_run(struct pool_job *job)
{
    struct other *o = (struct other *)((char *)job - offsetof(struct other, job));
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *list = NULL;
    struct address address;
    o->job_error = EHOSTUNREACH;
    if (failed(address_parse(o->client, &address, NULL)) ||
        getaddrinfo(address.host, address.port, &hints, &list) != 0) {
        return;
    }
    for (const struct addrinfo *at = list; at != NULL && o->job_error != 0; at = at->ai_next) {
        o->job_error = connect_to(at);
    }
    freeaddrinfo(list);
}

static void job_done(struct pool_job *job)
{
    struct other *o = (struct other *)((char *)job - offsetof(struct other, job));
    o->busy = false;
    o->client_open = o->job_error == 0;
}

static err listen_client(struct checking *c, struct errtext *reterr)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    struct addrinfo *list = NULL;
    struct address address;
    int yes = 1;
    TRY(address_parse(c->config.listen_client, &address, reterr));
    int code = getaddrinfo(address.host, address.port, &hints, &list);
    if (code != 0) {
        return err_fail(reterr, ERR_INVALID, "listen_client: %s", address_lookup_error(code));
    }
    c->listener = socket(list->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    bool good = c->listener >= 0 &&
                setsockopt(c->listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
                bind(c->listener, list->ai_addr, list->ai_addrlen) == 0 &&
                listen(c->listener, 64) == 0;
    int why = errno;
    freeaddrinfo(list);
    return good ? err_ok()
                : err_fail(reterr, ERR_IO, "listen on %s: %s%s", c->config.listen_client,
                           strerror(why), why == EADDRINUSE ? " (does the node run already?)" : "");
}

static void turn_clients_away(const struct checking *c)
{
    for (int fd; (fd = accept4(c->listener, NULL, NULL, SOCK_CLOEXEC)) >= 0;) {
        close(fd);
    }
}

/* ---- what is seen ---- */

/* u8 version, u8 flags: what the sender has seen (docs/reference/formats/frames.md). */
enum { CHECK_VERSION = 1, CHECK_DONE = 1, CHECK_CLIENT_OPEN = 2, CHECK_CLIENT_SHUT = 4 };

static struct other *find(struct checking *c, uint64_t id)
{
    for (size_t i = 0; i < c->count; i++) {
        if (c->others[i].id == id) {
            return &c->others[i];
        }
    }
    return NULL;
}

static void on_frame(void *ctx, uint64_t from, uint8_t type, struct bytes bytes)
{
    struct other *o = find(ctx, from);
    if (o == NULL) {
        return;
    }
    if (type != FRAME_CHECK) {
        o->done = true; /* a node that runs */
        if (o->own_client_open < 0) {
            o->own_client_open = 1;
        }
    } else if (bytes.size >= 2 && bytes.data[0] == CHECK_VERSION) {
        uint8_t flags = bytes.data[1];
        o->done |= (flags & CHECK_DONE) != 0;
        o->own_client_open = (flags & CHECK_CLIENT_OPEN) != 0   ? 1
                             : (flags & CHECK_CLIENT_SHUT) != 0 ? 0
                                                                : o->own_client_open;
    }
}

static void on_link(void *ctx, uint64_t id, enum peer_direction direction,
                    enum peer_link_state state, enum peer_reason reason)
{
    struct checking *c = ctx;
    struct other *o = find(c, id);
    (void)reason;
    if (o == NULL || state != PEER_LINK_UP) {
        return;
    }
    if (direction == PEER_DIRECTION_IN) {
        o->reaches = true;
    } else if (!o->reached) {
        o->reached = true;
        o->reached_ns = loop_now_ns(c->loop);
    }
}

static bool all_seen(const struct checking *c)
{
    bool all = true;
    for (size_t i = 0; i < c->count; i++) {
        const struct other *o = &c->others[i];
        all &= o->reached && o->reaches && o->client_open >= 0 && o->own_client_open >= 0;
    }
    return all;
}

static bool all_done(const struct checking *c)
{
    bool all = all_seen(c);
    for (size_t i = 0; i < c->count; i++) {
        all &= c->others[i].done;
    }
    return all;
}

static void tell_other(struct checking *c, const struct other *o)
{
    uint8_t frame[2] = {CHECK_VERSION, 0};
    frame[1] |= all_seen(c) ? CHECK_DONE : 0;
    frame[1] |= o->client_open > 0 ? CHECK_CLIENT_OPEN : 0;
    frame[1] |= o->client_open == 0 ? CHECK_CLIENT_SHUT : 0;
    const struct bytes part = bytes_of(frame, sizeof frame);
    err e = peer_send(c->links, o->id, FRAME_CHECK, &part, 1);
    (void)e; /* again in a second */
}

/* ---- what is said ---- */

static const char *port_of(const char *address)
{
    const char *colon = strrchr(address, ':');
    return colon == NULL ? address : colon + 1;
}

static void say_unreached(const struct checking *c, const struct other *o, char ret[TEXT_MAX])
{
    struct peer_status s = {.last_reason = PEER_REASON_NONE};
    err e = peer_status(c->links, o->id, &s);
    if (failed(e) || s.last_reason == PEER_REASON_NONE) {
        snprintf(ret, TEXT_MAX, "waiting for an answer of %s", o->peer);
    } else if (s.last_reason == PEER_REASON_UNREACHABLE || s.last_reason == PEER_REASON_TIMEOUT) {
        snprintf(ret, TEXT_MAX,
                 "not reached at %s (%s). %s its TCP port %s is blocked: %s has to open it, or "
                 "outgoing connections are blocked here",
                 o->peer, s.last_error,
                 o->reaches ? "It reaches this node, so" : "If it has begun,", port_of(o->peer),
                 o->institution);
    } else if (s.last_reason == PEER_REASON_WRONG_LEDGER) {
        snprintf(ret, TEXT_MAX,
                 "has a different genesis: compare the ledger ids, which this command shows first");
    } else {
        snprintf(ret, TEXT_MAX, "answers at %s, but not as expected: %s", o->peer, s.last_error);
    }
}

/* What is wrong with one, or "". */
static void say_other(const struct checking *c, const struct other *o, char ret[TEXT_MAX])
{
    ret[0] = '\0';
    if (!o->reached) {
        say_unreached(c, o, ret);
    } else if (!o->reaches && loop_now_ns(c->loop) - o->reached_ns < GRACE_S * SECOND_NS) {
        snprintf(ret, TEXT_MAX, "reached; waiting for its connection to this node");
    } else if (!o->reaches) {
        snprintf(
            ret, TEXT_MAX,
            "is reached, but does not reach this node at %s: TCP port %s is blocked here. Open "
            "it (firewall, router) and lead it to port %s of this machine",
            c->own_peer, port_of(c->own_peer), port_of(c->config.listen_peer));
    }
}

static void say_clients(const struct checking *c, const struct other *o)
{
    struct bytes own = c->own->client_address;
    if (o->client_open == 0) {
        printf("note: the port for clients of %s, %s, is not reached from here (%s): people here "
               "can ask the other nodes\n",
               o->name, o->client, strerror(o->job_error));
    }
    if (o->own_client_open == 0) {
        printf("note: %s does not reach this node's port for clients, %.*s: open it if its people "
               "shall ask this node\n",
               o->institution, (int)own.size, (const char *)own.data);
    }
}

static void report(struct checking *c, struct other *o)
{
    char text[TEXT_MAX];
    say_other(c, o, text);
    if (strcmp(text, o->told) != 0 || (text[0] == '\0' && o->told[0] != '\0')) {
        memcpy(o->told, text, sizeof text);
        if (!c->json) {
            printf("%-12s %s\n", o->name, text[0] == '\0' ? "reached in both directions" : text);
            fflush(stdout);
        }
    }
}

static void on_second(struct loop_timer *timer)
{
    struct checking *c = timer->ctx;
    c->seconds++;
    turn_clients_away(c);
    for (size_t i = 0; i < c->count; i++) {
        struct other *o = &c->others[i];
        /* Its listener is there when it is reached; an answer that is bad may get better. */
        bool due = o->client_open < 0 || (o->client_open == 0 && c->seconds % 5 == 0);
        if (o->reached && due && !o->busy) {
            o->busy = !failed(pool_submit(c->pool, &o->job));
        }
        tell_other(c, o);
        report(c, o);
    }
    c->done_s = all_done(c) ? c->done_s + 1 : 0;
    if (c->done_s > FAREWELL_S || c->seconds >= c->wait_s) {
        loop_stop(c->loop);
    }
}

/* ---- opening ---- */

static void add_other(struct checking *c, const struct node_entry *n)
{
    struct other *o = &c->others[c->count++];
    *o = (struct other){.c = c,
                        .id = n->id,
                        .name = arena_text(&c->arena, n->name),
                        .institution = arena_text(&c->arena, n->institution),
                        .peer = arena_text(&c->arena, n->peer_address),
                        .client = arena_text(&c->arena, n->client_address),
                        .client_open = -1,
                        .own_client_open = -1,
                        .job = {.run = job_run, .done = job_done},
                        .told = "?"};
}

static err open_table(struct checking *c, struct errtext *reterr)
{
    const struct genesis *g = c->genesis;
    struct peer_node table[NODES_MAX] = {{0}};
    for (uint32_t i = 0; i < g->node_count; i++) {
        const struct node_entry *n = &g->nodes[i];
        struct peer_node *row = &table[i];
        *row = (struct peer_node){.id = n->id,
                                  .institution = arena_text(&c->arena, n->institution),
                                  .name = arena_text(&c->arena, n->name),
                                  .address = arena_text(&c->arena, n->peer_address),
                                  .key_count = 1};
        sha256(n->transport_key.data, n->transport_key.size, row->keys[0]);
        for (uint32_t k = 0; k < g->institution_count; k++) {
            const struct institution *in = &g->institutions[k];
            for (uint32_t ca = 0; bytes_equal(in->name, n->institution) && ca < in->ca_cert_count;
                 ca++) {
                row->cas[row->ca_count++] = in->ca_certs[ca];
            }
        }
        if (n != c->own) {
            add_other(c, n);
        }
    }
    return peer_links_set_nodes(c->links, table, g->node_count, reterr);
}

static err open_links(struct checking *c, struct errtext *reterr)
{
    const struct peer_host host = {.ctx = c, .on_frame = on_frame, .on_link = on_link};
    TRY(keyfile_read_public(c->config.certificate, &c->certificate, reterr));
    TRY(keyfile_read_secret(c->config.private_key, &c->key, reterr));
    TRY(loop_new(&c->loop, reterr));
    TRY(pool_new(c->loop, LOOKUPS, 2 * NODES_MAX, &c->pool, reterr));
    struct peer_config config = {.id = c->own->id,
                                 .origin = arena_text(&c->arena, c->genesis->origin),
                                 .listen = c->config.listen_peer,
                                 .certificate_pem = buf_bytes(&c->certificate),
                                 .key_pem = buf_bytes(&c->key),
                                 .jitter_seed = random_u64(),
                                 .pool = c->pool};
    genesis_ledger_id(buf_bytes(&c->wire), config.ledger_id);
    err e = peer_links_new(c->loop, &config, &host, &c->links, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "is the node running already?");
    }
    TRY(open_table(c, reterr));
    return listen_client(c, reterr);
}

static err open_all(struct checking *c, const char *path, struct errtext *reterr)
{
    TRY(config_load(path, &c->config, reterr));
    TRY(genesis_files_read(c->config.genesis, c->config.genesis_signatures, &c->wire, &c->arena,
                           &c->genesis, reterr));
    for (uint32_t i = 0; i < c->genesis->node_count; i++) {
        const struct node_entry *n = &c->genesis->nodes[i];
        if (bytes_equal(n->name, bytes_text(c->config.node)) &&
            bytes_equal(n->institution, bytes_text(c->config.institution))) {
            c->own = n;
            c->own_peer = arena_text(&c->arena, n->peer_address);
        }
    }
    return c->own != NULL ? open_links(c, reterr)
                          : err_fail(reterr, ERR_INVALID, "%s: the ledger has no node '%s' of '%s'",
                                     path, c->config.node, c->config.institution);
}

static void close_all(struct checking *c)
{
    loop_timer_stop(c->loop, &c->second);
    peer_links_free(c->links);
    pool_free(c->pool);
    loop_free(c->loop);
    if (c->listener >= 0) {
        close(c->listener);
    }
    buf_done(&c->wire);
    buf_done(&c->certificate);
    keyfile_wipe(&c->key);
    config_done(&c->config);
    arena_done(&c->arena);
}

/* ---- the begin and the end ---- */

static void tell_begin(const struct checking *c)
{
    uint8_t id[SHA256_SIZE];
    char text[2 * SHA256_SIZE + 1];
    genesis_ledger_id(buf_bytes(&c->wire), id);
    hex_encode(bytes_of(id, sizeof id), text);
    if (!c->json) {
        printf("ledger %s\n%s listens on %s for nodes and on %s for clients; this ends when all "
               "others have seen each other, too\n",
               text, c->config.node, c->config.listen_peer, c->config.listen_client);
        fflush(stdout);
    }
}

static int tell_end(const struct checking *c)
{
    bool well = all_done(c);
    json_t *nodes = json_array();
    for (size_t i = 0; i < c->count; i++) {
        const struct other *o = &c->others[i];
        char text[TEXT_MAX];
        say_other(c, o, text);
        json_array_append_new(nodes,
                              json_pack("{s:s,s:b,s:b,s:s,s:b,s:b}", "node", o->name, "reached",
                                        o->reached, "reaches_this_node", o->reaches, "problem",
                                        text, "clients_port_open", o->client_open == 1,
                                        "own_clients_port_open", o->own_client_open == 1));
        if (!c->json) {
            say_clients(c, o);
        }
    }
    if (c->json) {
        show_json_line(json_pack("{s:b,s:o}", "ready", well, "nodes", nodes));
        return well ? EXIT_DONE : EXIT_REFUSED;
    }
    json_decref(nodes);
    if (well) {
        printf("Every node reaches every other one: start yours.\n");
        return EXIT_DONE;
    }
    return complain(
        EXIT_REFUSED,
        all_seen(c) ? "the others have not seen all of each other yet: their commands "
                      "say what is missing. Run this again"
                    : "checks still fail after %llu s: fix the problems above and run this again",
        (unsigned long long)c->seconds);
}

int connectivity_check(const char *config_path, uint64_t wait_s, bool json)
{
    struct errtext why;
    struct checking *c;
    struct arena a;
    arena_init(&a, sizeof *c + 64);
    c = arena_new(&a, 1, sizeof *c);
    *c = (struct checking){.json = json, .listener = -1, .wait_s = wait_s};
    arena_init(&c->arena, 2 * GENESIS_ARENA_MAX);
    buf_init(&c->wire, GENESIS_BYTES_MAX);
    buf_init(&c->certificate, KEYFILE_BYTES_MAX);
    buf_init(&c->key, KEYFILE_BYTES_MAX);
    loop_timer_init(&c->second, on_second, c);
    err e = open_all(c, config_path, &why);
    int code = EXIT_DONE;
    if (failed(e)) {
        code = complain_err(e, &why);
    } else {
        tell_begin(c);
        loop_timer_start(c->loop, &c->second, SECOND_NS / 2, SECOND_NS);
        loop_run(c->loop);
        code = tell_end(c);
    }
    close_all(c);
    arena_done(&a);
    return code;
}
