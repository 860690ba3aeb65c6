/* Encodes and decodes recovery documents. Needs no state, so clients link it without the
 * database. */
#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/govern.h"
#include "ledger/state/recovery.h"
#include "ledger/state/state.h"

enum { NODES_VERSION = 1, ARGUMENTS = 4 };

static void nodes_put_all(const struct recovery *r, struct buf *ret)
{
    buf_put_u8(ret, NODES_VERSION);
    buf_put_u8(ret, (uint8_t)r->node_count);
    for (size_t i = 0; i < r->node_count; i++) {
        const struct ledger_node *n = &r->nodes[i];
        require(n->head_key.size == SIGN_PUBLIC_SIZE);
        buf_put_sized(ret, n->institution);
        buf_put_sized(ret, n->name);
        buf_put_sized(ret, n->peer_address);
        buf_put_sized(ret, n->client_address);
        buf_put_sized(ret, n->transport_key);
        buf_put_bytes(ret, n->head_key);
    }
}

static void cas_put(const struct recovery *r, struct buf *ret)
{
    struct buf list;
    buf_init(&list, (size_t)RECOVERY_CAS_MAX * (8 + NAME_BYTES_MAX + CERT_BYTES_MAX));
    for (size_t i = 0; i < r->ca_count; i++) {
        buf_put_sized(&list, r->cas[i].institution);
        buf_put_sized(&list, r->cas[i].certificate);
    }
    if (r->ca_count > 0) {
        rules_args_put_octets(ret, "authorities", buf_bytes(&list));
    }
    buf_done(&list);
}

err recovery_cas_read(struct bytes wire, struct recovery *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(wire);
    ret->ca_count = 0;
    while (cursor_ok(&c) && cursor_left(&c) > 0 && ret->ca_count < RECOVERY_CAS_MAX) {
        struct recovery_ca *ca = &ret->cas[ret->ca_count++];
        ca->institution = cursor_sized(&c, NAME_BYTES_MAX);
        ca->certificate = cursor_sized(&c, CERT_BYTES_MAX);
    }
    return cursor_done(&c) ? err_ok()
                           : err_fail(reterr, ERR_INVALID, "args.authorities: malformed list");
}

void recovery_args(const struct recovery *r, struct buf *ret)
{
    struct buf nodes;
    require(r != NULL);
    require(r->node_count <= VOTERS_MAX);
    buf_init(&nodes, RECOVERY_NODES_BYTES_MAX);
    nodes_put_all(r, &nodes);
    require(!nodes.overflow);
    rules_args_put_int(ret, "epoch", (int64_t)r->epoch);
    rules_args_put_int(ret, "height", (int64_t)r->height);
    rules_args_put_octets(ret, "base", bytes_of(r->base, sizeof(r->base)));
    rules_args_put_octets(ret, "nodes", buf_bytes(&nodes));
    buf_done(&nodes);
    cas_put(r, ret);
}

err recovery_nodes_read(struct bytes wire, struct recovery *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(wire);
    uint8_t version = cursor_u8(&c);
    uint8_t count = cursor_u8(&c);
    if (!cursor_ok(&c) || version != NODES_VERSION || count > VOTERS_MAX) {
        return err_fail(reterr, ERR_INVALID, "args.nodes: 3 to %d nodes are expected", VOTERS_MAX);
    }
    for (size_t i = 0; i < count; i++) {
        struct ledger_node *n = &ret->nodes[i];
        *n = (struct ledger_node){.wish = LEDGER_WISH_VOTER};
        n->institution = cursor_sized(&c, NAME_BYTES_MAX);
        n->name = cursor_sized(&c, NAME_BYTES_MAX);
        n->peer_address = cursor_sized(&c, ADDRESS_BYTES_MAX);
        n->client_address = cursor_sized(&c, ADDRESS_BYTES_MAX);
        n->transport_key = cursor_sized(&c, SPKI_BYTES_MAX);
        n->head_key = cursor_bytes(&c, SIGN_PUBLIC_SIZE);
    }
    ret->node_count = count;
    return cursor_done(&c) ? err_ok()
                           : err_fail(reterr, ERR_INVALID, "args.nodes: they do not decode");
}

static bool arg_is(const struct rules_arg *arg, const char *name, enum rules_arg_kind kind)
{
    return arg->kind == kind && bytes_equal(arg->name, bytes_text(name));
}

bool recovery_asked(const struct body *body)
{
    const struct event *event = &body->events[0];
    return body->event_count == 1 &&
           bytes_equal(event->contract, bytes_text(GOVERNANCE_CONTRACT)) &&
           bytes_equal(event->action, bytes_text("recover"));
}

err recovery_read(const struct body *body, struct recovery *ret, struct errtext *reterr)
{
    struct recovery r = {.epoch = 0};
    struct rules_arg arg;
    size_t at = 0;
    unsigned found = 0;
    bool more = false;
    if (!recovery_asked(body)) {
        return err_fail(reterr, ERR_INVALID, "it is a request, and no recovery document");
    }
    while (!failed(rules_args_next(body->events[0].args, &at, &arg, &more)) && more) {
        bool number = arg.number > 0 && arg.number <= UINT32_MAX;
        if (arg_is(&arg, "epoch", RULES_ARG_INT) && number) {
            r.epoch = (uint32_t)arg.number;
        } else if (arg_is(&arg, "height", RULES_ARG_INT) && arg.number >= 0) {
            r.height = (uint64_t)arg.number;
        } else if (arg_is(&arg, "base", RULES_ARG_OCTETS) && arg.bytes.size == sizeof(r.base)) {
            memcpy(r.base, arg.bytes.data, sizeof(r.base));
        } else if (arg_is(&arg, "nodes", RULES_ARG_OCTETS)) {
            TRY(recovery_nodes_read(arg.bytes, &r, reterr));
        } else if (arg_is(&arg, "authorities", RULES_ARG_OCTETS)) {
            TRY(recovery_cas_read(arg.bytes, &r, reterr));
            continue; /* optional */
        } else {
            break;
        }
        found++;
    }
    if (found != ARGUMENTS || more) {
        return err_fail(reterr, ERR_INVALID, "the recovery document does not decode");
    }
    *ret = r;
    return err_ok();
}
