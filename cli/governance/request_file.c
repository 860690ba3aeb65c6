#include "cli/governance/request_file.h"

#include <stdlib.h>

#include "base/hex.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/request_list.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

#define GOVERNANCE "ledger"

enum { LIST_BYTES_MAX = 2 * REQUEST_FILE_REQUESTS_MAX * ENVELOPE_BYTES_MAX };

bool request_file_is_governance_list(const char *path)
{
    json_auto_t *line =
        request_list_is(path) ? json_load_file(path, JSON_DISABLE_EOF_CHECK, NULL) : NULL;
    const json_t *event = json_array_get(json_object_get(line, "events"), 0);
    const char *contract = json_get_text_or_null(event, "contract");
    const bool is_governance = contract != NULL && strcmp(contract, GOVERNANCE) == 0;
    return is_governance;
}

static err decode(struct bytes wire, struct arena *a, struct envelope *ret, struct errtext *reterr)
{
    struct envelope *e = NULL;
    if (!failed(envelope_decode(wire, a, &e, reterr))) {
        *ret = *e;
        return err_ok();
    }
    *ret = (struct envelope){.body_bytes = wire};
    return body_decode(wire, a, &ret->body, reterr);
}

/* Signers are shown the first request's ledger and party, so these must hold for all. */
static bool belongs_with(const struct body *body, const struct body *first)
{
    bool belongs = memcmp(body->ledger_id, first->ledger_id, sizeof body->ledger_id) == 0 &&
                   bytes_equal(body->on_behalf, first->on_behalf);
    for (uint32_t i = 0; belongs && i < body->event_count; i++) {
        belongs = bytes_equal(body->events[i].contract, bytes_text(GOVERNANCE));
    }
    return belongs;
}

static err decode_lines(struct session *s, const json_t *lines, struct arena *a,
                        struct request_file *ret)
{
    if (json_array_size(lines) > REQUEST_FILE_REQUESTS_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "more than %d requests", REQUEST_FILE_REQUESTS_MAX);
    }
    for (; ret->count < json_array_size(lines); ret->count++) {
        struct envelope *e = NULL;
        struct bytes wire;
        TRY(request_list_envelope(s, json_array_get(lines, ret->count), a, &wire, &e));
        ret->requests[ret->count] = *e;
        if (!belongs_with(&e->body, &ret->requests[0].body)) {
            return err_fail(
                &s->why, ERR_INVALID,
                "line %zu is not a governance request of the same ledger and institution",
                ret->count + 1);
        }
    }
    return ret->count > 0 ? err_ok() : err_fail(&s->why, ERR_INVALID, "no request");
}

static err read_list(const char *path, struct arena *a, struct request_file *ret,
                     struct errtext *reterr)
{
    struct session offline = {.given =
                                  NULL}; /* the list's functions only leave their reason here */
    json_auto_t *lines = NULL;
    err e = request_list_read(&offline, path, &lines);
    if (!failed(e)) {
        e = decode_lines(&offline, lines, a, ret);
        e = failed(e) ? err_wrapf(&offline.why, e, "%s", path) : e;
    }
    *reterr = offline.why;
    return e;
}

err request_file_read(const char *path, struct arena *a, struct request_file *ret,
                      struct errtext *reterr)
{
    struct buf wire;
    ret->count = 0;
    if (request_file_is_governance_list(path)) {
        return read_list(path, a, ret, reterr);
    }
    buf_init_in(&wire, a, ENVELOPE_BYTES_MAX);
    TRY(keyfile_read_public(path, &wire, reterr));
    const err e = decode(buf_bytes(&wire), a, &ret->requests[ret->count++], reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s: no request", path) : e;
}

err request_file_add(struct request_file *file, const struct body *body, struct arena *a,
                     struct errtext *reterr)
{
    struct buf wire;
    require(file->count < REQUEST_FILE_REQUESTS_MAX);
    buf_init_in(&wire, a, ENVELOPE_BYTES_MAX);
    body_encode(body, &wire);
    struct envelope *e = &file->requests[file->count++];
    *e = (struct envelope){.body_bytes = buf_bytes(&wire)};
    return body_decode(e->body_bytes, a, &e->body, reterr);
}

static void put_line(const struct body *body, struct bytes wire, struct arena *a, struct buf *out)
{
    char *envelope = arena_new(a, base64_length(wire.size) + 1, 1);
    json_t *events = json_array();
    base64_encode(wire, envelope);
    for (uint32_t i = 0; i < body->event_count; i++) {
        json_array_append_new(events, json_pack("{ss so}", "contract", GOVERNANCE, "action",
                                                show_text(body->events[i].action)));
    }
    json_auto_t *line =
        json_pack("{so so so ss}", "id", show_hex(bytes_of(body->request_id, REQUEST_ID_SIZE)),
                  "as", show_text(body->on_behalf), "events", events, "envelope", envelope);
    SCOPED_FREE char *text = json_dumps(line, JSON_COMPACT);
    require(text != NULL);
    buf_put_text(out, text);
    buf_put_text(out, "\n");
}

err request_file_sign(struct request_file *file, const struct signers *signers, const char *path,
                      struct arena *a, struct errtext *reterr)
{
    struct buf out;
    require(file->count > 0);
    require(signers->count > 0);
    buf_init_in(&out, a, LIST_BYTES_MAX);
    for (struct envelope *e = file->requests; e < file->requests + file->count; e++) {
        struct buf wire;
        buf_init_in(&wire, a, ENVELOPE_BYTES_MAX);
        TRY(request_add(e, signers, &wire, reterr));
        TRY(decode(buf_bytes(&wire), a, e, reterr));
        if (file->count == 1) {
            buf_put_bytes(&out, buf_bytes(&wire));
        } else {
            put_line(&e->body, buf_bytes(&wire), a, &out);
        }
    }
    require(!out.overflow);
    return keyfile_write_public(path, buf_bytes(&out), reterr);
}

struct body request_file_body(const struct request_file *file, struct arena *a)
{
    struct body all = file->requests[0].body;
    size_t count = 0;
    for (size_t i = 0; i < file->count; i++) {
        count += file->requests[i].body.event_count;
    }
    all.events = arena_new(a, count, sizeof *all.events);
    all.event_count = 0;
    for (size_t i = 0; i < file->count; i++) {
        const struct body *body = &file->requests[i].body;
        memcpy(all.events + all.event_count, body->events, body->event_count * sizeof *all.events);
        all.event_count += body->event_count;
    }
    return all;
}
