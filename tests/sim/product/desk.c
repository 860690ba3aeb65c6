#include "tests/sim/product/desk.h"

#include <string.h>

#include "tests/sim/product/fixture.h"

const char *desk_folder(struct plan *p)
{
    const char *path = arena_printf(&p->arena, "/desk/%llu", (unsigned long long)p->copies++);
    disk_make(&p->desk->disk, path);
    return path;
}

struct recovery_file desk_sign(struct plan *p, const struct recovery *r, uint32_t signers)
{
    struct recovery_file f = {.path = "recovery.request"};
    struct errtext why = {""};
    struct envelope *envelope = NULL;
    struct buf args;
    struct buf bytes;
    const uint64_t number = RECOVERY_NUMBERS | ++p->world->recovery_documents;
    buf_init(&args, ARGS_BYTES_MAX);
    buf_init(&bytes, BODY_BYTES_MAX);
    recovery_args(r, &args);
    struct event event = {.contract = bytes_text("ledger"),
                          .action = bytes_text("recover"),
                          .args = buf_bytes(&args)};
    struct body body = {
        .events = &event, .event_count = 1, .on_behalf = bytes_text("ledger.inst1")};
    memcpy(body.ledger_id, p->ledger_id, sizeof body.ledger_id);
    for (size_t i = 0; i < 8; i++) {
        body.request_id[i] = (uint8_t)(number >> (8 * (7 - i)));
    }
    body_encode(&body, &bytes);
    f.wire = signing_by(&p->arena, p->keys, signers, buf_bytes(&bytes));
    err e = envelope_decode(f.wire, &p->arena, &envelope, &why);
    e = failed(e) ? e : recovery_read(&envelope->body, &f.recovery, &why);
    e = failed(e) ? e : recovery_followups_make(&body, p->annex, &p->arena, &f.followups, &why);
    if (failed(e)) {
        violation(p->world, "a recovery document cannot be read: %s", why.text);
    }
    f.envelope = *envelope;
    for (size_t i = 0; i < f.followups.count; i++) {
        struct recovery_followup *vote = &f.followups.list[i];
        vote->wire = signing_by(&p->arena, p->keys, signers, vote->body);
    }
    buf_done(&args);
    buf_done(&bytes);
    return f;
}
