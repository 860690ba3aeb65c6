#include "cli/governance/govern.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/pkcs11_key.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/governance/margin_change.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/public_key.h"
#include "crypto/random.h"
#include "rules/model/civil.h"

void govern_body(const struct profile *p, const struct event *event, const char *on_behalf,
                 struct body *ret)
{
    *ret = (struct body){
        .events = (struct event *)event, .event_count = 1, .on_behalf = bytes_text(on_behalf)};
    memcpy(ret->ledger_id, p->ledger_id, sizeof ret->ledger_id);
    random_bytes(ret->request_id, sizeof ret->request_id);
    random_bytes(ret->salt, sizeof ret->salt);
}

err govern_send(struct session *s, const struct body *body, const struct signers *signers,
                struct submit_reply **ret)
{
    struct buf wire;
    struct bytes answer;
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    request_sign(body, signers, &wire);
    struct submit_request q = {.envelope = buf_bytes(&wire)};
    submit_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_SUBMIT, &answer);
    buf_done(&wire);
    TRY(e);
    return submit_reply_decode(answer, &s->arena, ret, &s->why);
}

err govern_enter(struct session *s, const struct body *body, const struct signers *signers,
                 int *ret_code, uint64_t *ret_height)
{
    struct submit_reply *r = NULL;
    TRY(govern_send(s, body, signers, &r));
    show_reply(r, s->given->json);
    *ret_code = request_code(r);
    *ret_height = r->height;
    return err_ok();
}

err govern_submit(struct session *s, const struct body *body, const struct signers *signers,
                  int *ret_code)
{
    uint64_t height = 0;
    return govern_enter(s, body, signers, ret_code, &height);
}

err govern_dry_run(struct session *s, const struct body *body, int *ret_code)
{
    struct simulate_reply *r = NULL;
    struct bytes answer;
    struct buf wire;
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    body_encode(body, &wire);
    const struct simulate_request q = {.body = buf_bytes(&wire), .language = bytes_text("en")};
    simulate_request_encode(&q, &s->request);
    buf_done(&wire);
    TRY(session_ask(s, METHOD_SIMULATE, &answer));
    TRY(simulate_reply_decode(answer, &s->arena, &r, &s->why));
    show_simulation(r, s->given->json);
    *ret_code = r->accepted ? EXIT_DONE : EXIT_REFUSED;
    return err_ok();
}

const char *govern_party(struct profile *p, const char *as)
{
    return strncmp(as, "ledger.", 7) == 0 ? as : arena_printf(&p->arena, "ledger.%s", as);
}

err govern_act(struct session *s, const char *action, const struct buf *args, int *ret_code)
{
    const char *officer = govern_party(&s->profile, given_value(s->given, "as"));
    const struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(args)};
    struct signers signers = {.count = 0};
    struct body body;
    err e = signers_add_party(&signers, &s->profile, officer, &s->why);
    if (!failed(e)) {
        govern_body(&s->profile, &event, officer, &body);
        e = govern_submit(s, &body, &signers, ret_code);
    }
    signers_done(&signers);
    return e;
}

/* Keys of institutions, not of officers: "ledger.ville", not "ledger.ville.anna". */
static bool is_governance(const char *party)
{
    return strncmp(party, "ledger.", 7) == 0 && strchr(party + 7, '.') == NULL;
}

bool govern_has_key(const struct given *g, const struct profile *p)
{
    bool found = given_has(g, "key");
    for (size_t i = 0; i < p->key_count; i++) {
        found |= is_governance(p->keys[i].name);
    }
    return found;
}

err govern_signers(const struct given *g, const struct profile *p, struct arena *a,
                   struct signers *signers, struct errtext *reterr)
{
    const char *text;
    for (size_t i = 0; (text = given_each(g, "key", i)) != NULL; i++) {
        const char *equals = strchr(text, '=');
        if (keyfile_is_uri(bytes_text(text))) {
            return err_fail(reterr, ERR_INVALID, "--key: write INSTITUTION= before the URI");
        }
        if (equals == NULL || equals == text) {
            return err_fail(reterr, ERR_INVALID, "--key %s: INSTITUTION=FILE is expected", text);
        }
        TRY(signers_add(signers, arena_printf(a, "ledger.%.*s", (int)(equals - text), text),
                        equals + 1, reterr));
    }
    for (size_t i = 0; i < p->key_count && !given_has(g, "key"); i++) {
        if (is_governance(p->keys[i].name)) {
            TRY(signers_add(signers, p->keys[i].name, p->keys[i].path, reterr));
        }
    }
    return signers->count > 0
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "%s: no governance key; give --key", p->path);
}

err govern_save(const char *path, const struct body *body, const struct signers *signers,
                struct errtext *reterr)
{
    struct buf wire;
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    request_sign(body, signers, &wire);
    err e = keyfile_write_public(path, buf_bytes(&wire), reterr);
    buf_done(&wire);
    return e;
}

err govern_write(const struct given *g, const struct body *body, const struct signers *signers,
                 struct errtext *reterr)
{
    const char *out = given_value(g, "out");
    err e = govern_save(out, body, signers, reterr);
    if (!failed(e)) {
        printf(g->json ? "{\"request\":\"%s\",\"signatures\":%zu}\n"
                       : "%s: signed by %zu; others add theirs with `concordat request sign`, then "
                         "`concordat submit` enters it\n",
               out, signers->count);
    }
    return e;
}

/* From the text itself, a .pub file, or the .pub beside a private key's file. */
err govern_public_key(const char *from, uint8_t ret[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    struct buf text;
    struct bytes view = bytes_text(from);
    if (keyfile_is_uri(view)) {
        return pkcs11_key_public(from, ret, reterr);
    }
    buf_init(&text, 256);
    err e = err_ok();
    if (!bytes_has_prefix(view, bytes_text("ed25519:"))) {
        e = keyfile_read_public(from, &text, reterr);
        view = buf_bytes(&text);
    }
    while (view.size > 0 && view.data[view.size - 1] == '\n') {
        view.size--;
    }
    if (!failed(e)) {
        e = sign_public_parse(view, ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", from) : e;
    }
    buf_done(&text);
    return e;
}

err govern_new_key(const char *from, uint8_t ret[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    TRY(govern_public_key(from, ret, reterr));
    const err e = public_key_check(ret, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s", from) : e;
}

err govern_certificate(const char *path, struct buf *ret, struct errtext *reterr)
{
    struct cert *cert = NULL;
    TRY(cert_read(path, &cert, reterr));
    cert_der(cert, ret);
    cert_free(cert);
    return err_ok();
}

err govern_ask(struct session *s, struct institutions_reply **ret)
{
    struct bytes answer;
    TRY(session_ask(s, METHOD_INSTITUTIONS, &answer));
    return institutions_reply_decode(answer, &s->arena, ret, &s->why);
}

int govern_list(const struct given *g, govern_print *json, govern_print *table)
{
    struct session s;
    struct institutions_reply *r = NULL;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = govern_ask(&s, &r);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    (g->json ? json : table)(r);
    return session_close(&s, EXIT_DONE);
}

err govern_decide(struct session *s, const char *action, const struct buf *args, int *ret_code,
                  uint64_t *ret_height)
{
    const struct given *g = s->given;
    struct signers signers = {.count = 0};
    struct body body;
    struct event event = {
        .contract = bytes_text("ledger"), .action = bytes_text(action), .args = buf_bytes(args)};
    *ret_height = 0;
    margin_change_warn(s, event.action, event.args);
    err e = govern_signers(g, &s->profile, &s->profile.arena, &signers, &s->why);
    if (!failed(e)) {
        govern_body(&s->profile, &event, signers.list[0].party, &body);
        e = given_has(g, "out") ? govern_write(g, &body, &signers, &s->why)
                                : govern_enter(s, &body, &signers, ret_code, ret_height);
    }
    signers_done(&signers);
    return e;
}

err govern_zone(struct session *s, struct civil_zone *ret)
{
    struct status_reply *r = NULL;
    struct bytes answer;
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    TRY(status_reply_decode(answer, &s->arena, &r, &s->why));
    return civil_zone_parse(r->zone, ret) == NUM_OK
               ? err_ok()
               : err_fail(&s->why, ERR_INVALID, "this program does not know the ledger's zone %.*s",
                          (int)r->zone.size, (const char *)r->zone.data);
}

err govern_date(struct session *s, const char *option, bool its_end, int64_t *ret)
{
    const struct bytes text = bytes_text(given_value(s->given, option));
    struct civil_time at;
    struct civil_zone zone;
    int32_t day;
    if (civil_time_parse(text, &at) == NUM_OK) {
        *ret = at.seconds;
        return err_ok();
    }
    if (civil_day_parse(text, &day) != NUM_OK) {
        return err_fail(&s->why, ERR_INVALID,
                        "--%s: 2026-12-31 or 2026-12-31T18:00:00Z is expected", option);
    }
    TRY(govern_zone(s, &zone));
    if (civil_day_midnight(day + its_end, zone, &at) != NUM_OK) {
        return err_fail(&s->why, ERR_INVALID, "--%s: no day of the ledger's zone", option);
    }
    *ret = at.seconds;
    return err_ok();
}
