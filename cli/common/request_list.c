#include "cli/common/request_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/events.h"
#include "cli/common/proofs.h"
#include "clients/core/cosigners.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

enum { LIST_BYTES_MAX = 1 << 30 }; /* as much as --unsigned writes */

bool request_list_is(const char *path)
{
    struct stat file;
    FILE *f = stat(path, &file) == 0 && S_ISREG(file.st_mode) ? fopen(path, "rb") : NULL;
    if (f == NULL) {
        return false;
    }
    const int first = fgetc(f);
    (void)fclose(f);
    return first == '{' || first == EOF;
}

static err parse_lines(struct session *s, const char *path, struct bytes text, json_t *lines)
{
    for (size_t at = 0, number = 1; at < text.size; number++) {
        const char *begin = (const char *)text.data + at;
        const char *end = memchr(begin, '\n', text.size - at);
        const size_t size = end == NULL ? text.size - at : (size_t)(end - begin);
        json_t *line = json_loadb(begin, size, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
        json_array_append_new(lines, line);
        if (!json_is_string(json_object_get(line, "id")) ||
            !json_is_string(json_object_get(line, "as")) ||
            json_array_size(json_object_get(line, "events")) == 0) {
            return err_fail(&s->why, ERR_INVALID, "%s:%zu: not an unsigned request", path, number);
        }
        at += size + 1;
    }
    return err_ok();
}

err request_list_read(struct session *s, const char *path, json_t **ret)
{
    SCOPED(buf) text = buf_empty(LIST_BYTES_MAX);
    *ret = json_array();
    TRY(keyfile_read_public(path, &text, &s->why));
    return parse_lines(s, path, buf_bytes(&text), *ret);
}

static struct bytes text_of(const json_t *line, const char *name)
{
    return session_text(json_get_text_or_null(line, name));
}

err request_list_envelope(struct session *s, const json_t *line, struct arena *a,
                          struct bytes *ret_wire, struct envelope **ret)
{
    const struct bytes text = text_of(line, "envelope");
    size_t size = 0;
    if (text.size == 0) {
        return err_fail(&s->why, ERR_INVALID, "nobody has signed it; use `concordat request sign`");
    }
    if (text.size > base64_length(ENVELOPE_BYTES_MAX)) {
        return err_fail(&s->why, ERR_INVALID, "its envelope is too large");
    }
    uint8_t *wire = arena_new(a, text.size / 4 * 3 + 3, 1);
    if (failed(base64_decode(text, wire, &size))) {
        return err_fail(&s->why, ERR_INVALID, "its envelope is damaged");
    }
    *ret_wire = bytes_of(wire, size);
    return envelope_decode(*ret_wire, a, ret, &s->why);
}

err request_list_body(struct events *typed, const json_t *line, struct body *ret)
{
    struct session *s = typed->s;
    const json_t *events = json_object_get(line, "events");
    const size_t first = typed->count;
    if (json_array_size(events) > EVENTS_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "it has more than %d events", EVENTS_MAX);
    }
    for (size_t i = 0; i < json_array_size(events); i++) {
        SCOPED_FREE char *text =
            json_dumps(json_array_get(events, i), JSON_COMPACT | JSON_ENCODE_ANY);
        TRY(events_add_json(typed, bytes_text(text)));
    }
    *ret = (struct body){.atomic = json_get_bool(line, "atomic"),
                         .events = typed->list + first,
                         .event_count = (uint32_t)(typed->count - first),
                         .on_behalf = text_of(line, "as")};
    memcpy(ret->ledger_id, s->profile.ledger_id, sizeof ret->ledger_id);
    return failed(hex_decode(text_of(line, "id"), ret->request_id, sizeof ret->request_id))
               ? err_fail(&s->why, ERR_INVALID, "its id is not 32 hexadecimal digits")
               : err_ok();
}

static bool is_same_request(const struct body *a, const struct body *b)
{
    bool same = memcmp(a->ledger_id, b->ledger_id, sizeof a->ledger_id) == 0 &&
                memcmp(a->request_id, b->request_id, sizeof a->request_id) == 0 &&
                bytes_equal(a->on_behalf, b->on_behalf) && a->atomic == b->atomic &&
                a->event_count == b->event_count;
    for (uint32_t i = 0; same && i < a->event_count; i++) {
        same = bytes_equal(a->events[i].contract, b->events[i].contract) &&
               bytes_equal(a->events[i].action, b->events[i].action) &&
               bytes_equal(a->events[i].args, b->events[i].args);
    }
    return same;
}

static err sign_line(struct events *typed, json_t *line, const struct signers *signers,
                     struct arena *a)
{
    struct session *s = typed->s;
    struct body shown;
    struct envelope *before = NULL;
    struct envelope *after = NULL;
    struct bytes old_wire;
    struct buf wire;
    TRY(request_list_body(typed, line, &shown));
    if (json_object_get(line, "envelope") != NULL) {
        TRY(request_list_envelope(s, line, a, &old_wire, &before));
        if (!is_same_request(&before->body, &shown)) {
            return err_fail(&s->why, ERR_INVALID,
                            "it was changed after it was signed, or is for another ledger");
        }
    }
    json_set_int(line, "signatures", before == NULL ? 0 : before->signature_count);
    if (signers->count == 0) {
        return err_ok();
    }
    buf_init_in(&wire, a, ENVELOPE_BYTES_MAX);
    if (before != NULL) {
        TRY(request_add(before, signers, &wire, &s->why));
    } else {
        TRY(cosigners_name(s, signers, typed->facts + typed->count - shown.event_count, &shown));
        request_salt(signers->list[0].key, &shown);
        request_sign(&shown, signers, &wire);
    }
    TRY(envelope_decode(buf_bytes(&wire), a, &after, &s->why));
    char *text = arena_new(a, base64_length(wire.size) + 1, 1);
    base64_encode(buf_bytes(&wire), text);
    json_set_int(line, "signatures", after->signature_count);
    json_set_text(line, "envelope", text);
    return err_ok();
}

err request_list_sign(struct session *s, json_t *lines, const struct signers *signers)
{
    struct events typed;
    struct arena a;
    err e = err_ok();
    events_init(&typed, s);
    arena_init(&a, (size_t)2 * ENVELOPE_ARENA_MAX + (size_t)8 * ENVELOPE_BYTES_MAX);
    for (size_t i = 0; i < json_array_size(lines) && !failed(e); i++) {
        arena_reset(&a);
        e = sign_line(&typed, json_array_get(lines, i), signers, &a);
        e = failed(e) ? err_wrapf(&s->why, e, "the request in line %zu", i + 1) : e;
    }
    arena_done(&a);
    events_done(&typed);
    return e;
}

err request_list_write(struct session *s, const json_t *lines, const char *path)
{
    SCOPED(buf) text = buf_empty(LIST_BYTES_MAX);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        SCOPED_FREE char *line = json_dumps(json_array_get(lines, i), JSON_COMPACT);
        buf_put_text(&text, line);
        buf_put_text(&text, "\n");
    }
    return text.overflow
               ? err_fail(&s->why, ERR_LIMIT, "%s would exceed 1 GiB; split it", path)
               : proofs_write(path, text.size == 0 ? bytes_text("") : buf_bytes(&text), &s->why);
}
