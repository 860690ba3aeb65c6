#include "clients/c/request.h"

#include <stdlib.h>

#include "base/mem.h"
#include "clients/c/errors.h"

bool request_take_id(const struct concordat_options *o, uint8_t ret[REQUEST_ID_SIZE],
                     bool *ret_given, struct concordat_error **error)
{
    if (!error_unless_zero(error, o->reserved, sizeof o->reserved) ||
        (o->id != NULL && !error_unless_text(error, o->id, "id"))) {
        return false;
    }
    if (o->id != NULL && (o->raw_id != NULL || o->id[0] == '\0')) {
        return ERROR_SET(error, CONCORDAT_BAD_ARGUMENT,
                         "give one of the two, unique to the request",
                         "id is empty, or stands beside raw_id");
    }
    if (o->id != NULL) {
        request_id_of_text(bytes_text(o->id), ret);
    } else if (o->raw_id != NULL) {
        memcpy(ret, o->raw_id, REQUEST_ID_SIZE);
    }
    *ret_given = o->id != NULL || o->raw_id != NULL;
    return true;
}

const char *request_party(const struct concordat_ledger *l, const struct concordat_options *o,
                          struct concordat_error **error)
{
    if (o->as != NULL) {
        return error_unless_text(error, o->as, "as") ? o->as : NULL;
    }
    if (l->signer != NULL) {
        return l->signer->party;
    }
    if (o->signers != NULL && o->signers[0] != NULL) {
        return o->signers[0]->party;
    }
    ERROR_SET(error, CONCORDAT_UNKNOWN_PARTY,
              "name it to concordat_open, or as `as` in the options", "the request is of no party");
    return NULL;
}

/* Replaces the request's envelope; on failure it stays. */
static bool take_wire(struct concordat_request *r, struct bytes wire, struct errtext *reterr)
{
    struct concordat_request next = *r;
    buf_init(&next.wire, wire.size);
    buf_put_bytes(&next.wire, wire);
    arena_init(&next.arena, ENVELOPE_ARENA_MAX);
    const bool good =
        !failed(envelope_decode(buf_bytes(&next.wire), &next.arena, &next.envelope, reterr));
    struct concordat_request *unused = good ? r : &next;
    buf_done(&unused->wire);
    arena_done(&unused->arena);
    if (good) {
        *r = next;
        memcpy(r->id, r->envelope->body.request_id, sizeof r->id);
    }
    return good;
}

static bool add_signature(struct concordat_request *r, const struct envelope *e,
                          const struct concordat_signer *signer, struct concordat_error **error)
{
    struct signing use;
    struct signers one = {.list = {{signer->party, signer_key(signer, &use)}}, .count = 1};
    struct errtext why;
    struct buf wire;
    buf_init(&wire, GRPC_MESSAGE_BYTES_MAX);
    const bool added = !failed(request_add(e, &one, &wire, &why));
    signers_done(&one);
    if (signer_has_signed(&use, error) && !(added && take_wire(r, buf_bytes(&wire), &why))) {
        ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "make several requests of it", "%s", why.text);
    }
    buf_done(&wire);
    return *error == NULL;
}

struct concordat_request *request_of_body(struct concordat_ledger *l, const struct body *body,
                                          const struct concordat_signer *signer,
                                          struct concordat_error **error)
{
    struct concordat_request *r = mem_new(1, sizeof *r);
    struct buf encoded;
    r->ledger = l;
    buf_init(&encoded, GRPC_MESSAGE_BYTES_MAX);
    body_encode(body, &encoded);
    if (!add_signature(r, &(struct envelope){.body_bytes = buf_bytes(&encoded)}, signer, error)) {
        concordat_request_free(r);
        r = NULL;
    }
    buf_done(&encoded);
    return r;
}

struct concordat_request *concordat_restore(struct concordat_ledger *ledger, const void *bytes,
                                            size_t size, struct concordat_error **error)
{
    struct errtext why = {"it is too large"};
    if (!error_unless_given(error, ledger, "ledger") ||
        !error_unless_given(error, bytes, "bytes")) {
        return NULL;
    }
    const struct profile *p = &ledger->connection.s.profile;
    struct concordat_request *r = mem_new(1, sizeof *r);
    *r = (struct concordat_request){.ledger = ledger, .doubt = true};
    if (size > ENVELOPE_BYTES_MAX || !take_wire(r, bytes_of(bytes, size), &why)) {
        ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "give all that concordat_request_bytes gave",
                  "these bytes are no signed request: %s", why.text);
    } else if (memcmp(r->envelope->body.ledger_id, p->ledger_id, sizeof p->ledger_id) != 0) {
        ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "open the profile of that one",
                  "the request is for another ledger than that of %s", p->path);
    }
    if (*error != NULL) {
        concordat_request_free(r);
        return NULL;
    }
    return r;
}

const uint8_t *concordat_request_id(const struct concordat_request *request)
{
    return request == NULL ? NULL : request->id;
}

const uint8_t *concordat_request_bytes(const struct concordat_request *request, size_t *size)
{
    if (size != NULL) {
        *size = request == NULL ? 0 : request->wire.size;
    }
    return request == NULL ? NULL : request->wire.data;
}

bool concordat_request_sign(struct concordat_request *request,
                            const struct concordat_signer *signer, struct concordat_error **error)
{
    return error_unless_given(error, request, "request") &&
           error_unless_given(error, signer, "signer") &&
           add_signature(request, request->envelope, signer, error);
}

void concordat_request_free(struct concordat_request *request)
{
    if (request != NULL) {
        buf_done(&request->wire);
        arena_done(&request->arena);
        free(request);
    }
}
