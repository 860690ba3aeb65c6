/* concordat document certify: registers a file's salted hash and writes its certificate. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hex.h"
#include "cli/common/law.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "clients/core/request.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "verify/certificate.h"

enum { GENERATED_ID_BYTES = 6, DAY_TEXT_SIZE = 11, DAY_S = 86400 };

static const struct option OPTIONS[] = {
    {"as", "PARTY", "the issuer; default: the profile's person", false},
    {"type", "TYPE", "a type of document that the issuer is entitled to", false},
    {"id", "TEXT", "your reference, which is recorded: use no names; default: random", false},
    {"replaces", "CERTIFICATE", "supersede that document, keeping its type and reference", false},
    {"from", "DATE", "first valid day; default: today, but after a replaced version's", false},
    {"expires", "DATE", "first invalid day, or `never`; default: a replaced version's", false},
    {"out", "FILE", "the certificate; default: FILE.certificate", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct certifying {
    struct session *s;
    const char *contract, *file, *out, *pending;
    struct arena arena;
    struct law law;
    struct signers signers;
    struct certificate certificate;
    struct certificate_entry entry;
};

static err load(struct certifying *c, const char *path)
{
    struct buf text;
    buf_init_in(&text, &c->arena, CERTIFICATE_BYTES_MAX);
    TRY(keyfile_read_public(path, &text, &c->s->why));
    const err e =
        certificate_parse(buf_bytes(&text), &c->arena, &c->certificate, &c->entry, &c->s->why);
    TRY(failed(e) ? err_wrapf(&c->s->why, e, "%s", path) : e);
    return bytes_equal(c->entry.contract, bytes_text(c->contract))
               ? err_ok()
               : err_fail(&c->s->why, ERR_INVALID, "%s is for another contract than %s", path,
                          c->contract);
}

static err store(struct certifying *c, const char *path)
{
    struct buf text;
    buf_init_in(&text, &c->arena, CERTIFICATE_BYTES_MAX);
    certificate_print(&c->certificate, &text);
    return keyfile_write_public(path, buf_bytes(&text), &c->s->why);
}

/* ---- the request ---- */

/* Sets id, type and version, and the earliest day on which it can begin. */
static err name_entry(struct certifying *c)
{
    const struct given *g = c->s->given;
    const char *type = given_value(g, "type");
    const char *id = given_value(g, "id");
    if (given_has(g, "replaces") ? type != NULL || id != NULL : type == NULL) {
        return err_fail(&c->s->why, ERR_INVALID,
                        "give either --type, with an optional --id, or --replaces");
    }
    if (type == NULL) {
        TRY(load(c, given_value(g, "replaces")));
        c->entry.version++;
        c->entry.since++;
        return err_ok();
    }
    if (type[0] == '\0' || strcmp(type, "agreement") == 0) {
        return err_fail(&c->s->why, ERR_INVALID,
                        "--type: only a type that needs an entitlement can be certified");
    }
    if (id == NULL || id[0] == '\0') {
        uint8_t drawn[GENERATED_ID_BYTES];
        char *text = arena_new(&c->arena, 2 * sizeof drawn + 1, 1);
        random_bytes(drawn, sizeof drawn);
        hex_encode(bytes_of(drawn, sizeof drawn), text);
        id = text;
    }
    c->entry =
        (struct certificate_entry){.id = bytes_text(id), .type = bytes_text(type), .version = 1};
    return err_ok();
}

/* NULL: none. A new version must not lift an expiry unasked. */
static const char *expiry_of(struct certifying *c)
{
    const char *given = given_value(c->s->given, "expires");
    if (given != NULL) {
        return strcmp(given, "never") == 0 ? NULL : given;
    }
    char *day = arena_new(&c->arena, DAY_TEXT_SIZE, 1);
    rules_day_print(c->entry.until, day);
    return c->entry.has_until ? day : NULL;
}

static err type_event(struct certifying *c, struct law_event *ret)
{
    struct arena *a = &c->arena;
    const char *from = given_value(c->s->given, "from");
    const char *expires = expiry_of(c);
    char seal[2 * SHA256_SIZE + 1];
    char since[DAY_TEXT_SIZE];
    hex_encode(c->entry.seal, seal);
    rules_day_print(c->entry.since, since);
    const char *const texts[] = {arena_printf(a, "id=%s", arena_text(a, c->entry.id)),
                                 arena_printf(a, "no=%lld", (long long)c->entry.version),
                                 arena_printf(a, "type=%s", arena_text(a, c->entry.type)),
                                 arena_printf(a, "seal=%s", seal),
                                 arena_printf(a, "since=%s", from != NULL ? from : since),
                                 expires != NULL ? arena_printf(a, "until=%s", expires) : NULL,
                                 NULL};
    *ret = (struct law_event){.action = bytes_text("register")};
    TRY(law_texts_json(&c->law, ret->action, texts, a, &ret->json));
    return law_type_event(&c->law, ret, a);
}

/* A typed event has a legal date only while the contract's day differs from the ledger's. */
static int32_t today_of(const struct session_clock *clock, const struct law_event *typed)
{
    const uint64_t now_ns = clock_system().wall_ns(NULL) + clock->ahead_ns;
    const struct civil_time now = {(int64_t)(now_ns / NS_PER_S), 0};
    int32_t day = 0;
    if (typed->has_legal) {
        return typed->legal;
    }
    return clock->has_zone && civil_time_day(now, clock->zone, &day) == NUM_OK
               ? day
               : (int32_t)(now.seconds / DAY_S);
}

static void sign(struct certifying *c, const struct law_event *typed)
{
    struct event event = {bytes_text(c->contract), typed->action, typed->args, typed->has_legal,
                          typed->legal};
    struct body body = {
        .events = &event, .event_count = 1, .on_behalf = bytes_text(c->signers.list[0].party)};
    struct buf wire;
    memcpy(body.ledger_id, c->s->profile.ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    buf_init_in(&wire, &c->arena, CERTIFICATE_BYTES_MAX);
    request_sign(&body, &c->signers, &wire);
    c->certificate.request = buf_bytes(&wire);
}

/* Saves salt and request before anything is sent: without them, a record would be useless. */
static err begin(struct certifying *c)
{
    struct session *s = c->s;
    const char *party = given_has(s->given, "as") ? given_value(s->given, "as") : s->profile.party;
    uint8_t *salt = arena_new(&c->arena, CERTIFICATE_SALT_SIZE, 1);
    uint8_t *seal = arena_new(&c->arena, SHA256_SIZE, 1);
    struct law_event typed;
    if (party == NULL) {
        return err_fail(&s->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    TRY(name_entry(c));
    random_bytes(salt, CERTIFICATE_SALT_SIZE);
    c->certificate = (struct certificate){.salt = bytes_of(salt, CERTIFICATE_SALT_SIZE)};
    TRY(certificate_seal(c->certificate.salt, c->file, seal, &s->why));
    c->entry.seal = bytes_of(seal, SHA256_SIZE);
    TRY(signers_add_party(&c->signers, &s->profile, party, &s->why));
    TRY(law_load(s, c->contract, &c->law));
    TRY(type_event(c, &typed));
    const int32_t today = today_of(&s->clock, &typed);
    if (today > c->entry.since) {
        c->entry.since = today;
    }
    TRY(type_event(c, &typed));
    sign(c, &typed);
    TRY(store(c, c->pending));
    return load(c, c->pending);
}

static err resume(struct certifying *c)
{
    uint8_t seal[SHA256_SIZE];
    TRY(load(c, c->pending));
    TRY(certificate_seal(c->certificate.salt, c->file, seal, &c->s->why));
    if (!bytes_equal(c->entry.seal, bytes_of(seal, sizeof seal))) {
        return err_fail(&c->s->why, ERR_INVALID,
                        "%s has changed since an interrupted run; restore it, or delete %s",
                        c->file, c->pending);
    }
    report_progress("resuming the request in %s; delete it to start over", c->pending);
    return err_ok();
}

/* ---- the record ---- */

/* The clause of contracts/documents.rules on the ids and order of versions. */
static const char VERSIONS_CLAUSE[] = "3";

/* The contract gives the same reason whoever has the id, so the advice must fit both cases. */
static const char *versions_advice(const struct certificate_entry *e)
{
    if (e->version > 1) {
        return "; only its issuer replaces a document, with its latest certificate and a later day";
    }
    return "; use another --id, since all issuers of a register share its ids, and another issuer "
           "may have this one. To amend a document of your own, use --replaces";
}

static err record(struct certifying *c)
{
    struct session *s = c->s;
    struct submit_reply *reply = NULL;
    struct explain_reply *explained = NULL;
    struct bytes answer;
    const struct submit_request submit = {.envelope = c->certificate.request,
                                          .wait = WAIT_COSIGNED};
    submit_request_encode(&submit, &s->request);
    TRY(session_ask(s, METHOD_SUBMIT, &answer));
    TRY(submit_reply_decode(answer, &s->arena, &reply, &s->why));
    if (reply->outcome_count == 1 && !request_accepted(reply)) {
        (void)unlink(c->pending);
        const bool conflicts = bytes_equal(reply->outcomes[0].clause, bytes_text(VERSIONS_CLAUSE));
        return err_fail(&s->why, ERR_DENIED, "%s: rejected by clause %s of %s: %s%s", c->file,
                        arena_text(&c->arena, reply->outcomes[0].clause), c->contract,
                        arena_text(&c->arena, reply->outcomes[0].text),
                        conflicts ? versions_advice(&c->entry) : "");
    }
    if (reply->outcome_count != 1 || reply->receipt.size == 0) {
        return err_fail(&s->why, ERR_TIMEOUT, "there is no receipt yet; repeat the command");
    }
    c->certificate.receipt = arena_copy(&c->arena, reply->receipt);
    const struct explain_request q = {.has_position = true,
                                      .position = reply->outcomes[0].position};
    explain_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_EXPLAIN, &answer));
    TRY(explain_reply_decode(answer, &s->arena, &explained, &s->why));
    c->certificate.outcome = explained->outcome_json;
    return err_ok();
}

static void report(struct certifying *c)
{
    const struct certificate_entry *e = &c->entry;
    char since[DAY_TEXT_SIZE];
    rules_day_print(e->since, since);
    if (c->s->given->json) {
        show_json_line(json_pack("{so so sI so ss}", "certificate", show_text(bytes_text(c->out)),
                                 "id", show_text(e->id), "version", (json_int_t)e->version, "type",
                                 show_text(e->type), "from", since));
        return;
    }
    printf("certified %s as %s, version %lld, valid from %s\nsend it together with %s\n", c->file,
           arena_text(&c->arena, e->id), (long long)e->version, since, c->out);
}

static err certify(struct certifying *c)
{
    const char *out = given_value(c->s->given, "out");
    c->out = out != NULL ? out : arena_printf(&c->arena, "%s.certificate", c->file);
    c->pending = arena_printf(&c->arena, "%s.pending", c->out);
    if (access(c->out, F_OK) == 0) {
        return err_fail(&c->s->why, ERR_INVALID,
                        "%s exists and is not overwritten; give another name with --out", c->out);
    }
    TRY(access(c->pending, F_OK) == 0 ? resume(c) : begin(c));
    TRY(record(c));
    TRY(store(c, c->out));
    (void)unlink(c->pending);
    report(c);
    return err_ok();
}

static err certify_file(struct session *s)
{
    const struct given *g = s->given;
    struct certifying c = {.s = s, .contract = g->contract, .file = g->arguments[0]};
    arena_init(&c.arena, SESSION_ARENA);
    const err e = certify(&c);
    signers_done(&c.signers);
    law_done(&c.law);
    arena_done(&c.arena);
    return e;
}

static int run(const struct given *g)
{
    return session_run(g, certify_file);
}

const struct command DOCUMENT_CERTIFY = {
    "document certify",
    "CONTRACT FILE",
    1,
    1,
    "Register a file and write its certificate\n\n"
    "Only a salted hash leaves this machine. With file and certificate, anybody can\n"
    "check the document in the web UI, or offline with `concordat-verify document`.\n"
    "After exit code 3, repeat the command: the file is registered only once.",
    OPTIONS,
    "  concordat document certify actes.lac permit.pdf --type permit --id PC-2027-014\n"
    "  concordat document certify actes.lac amended.pdf --replaces permit.pdf.certificate\n",
    run};
