/* concordat submit: events of a contract, typed by its text, signed, entered, answered. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/hex.h"
#include "cli/common/events.h"
#include "cli/common/filled_reply.h"
#include "cli/common/ordered_submission.h"
#include "cli/common/profile_options.h"
#include "cli/common/proofs.h"
#include "cli/common/rejected_item.h"
#include "cli/common/request_list.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "cli/governance/pauses.h"
#include "cli/governance/signature_count.h"
#include "clients/core/cosigners.h"
#include "clients/core/request.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"

static const struct option OPTIONS[] = {
    {"as", "PARTY",
     "signing party; the first one owns the request; default: the\nprofile's only party", true},
    EVENTS_OPTIONS,
    {"request-id", "HEX",
     "idempotency key (16 bytes): repeating the command returns the first\n"
     "result, even with another key",
     false},
    {"out", "FILE", "save the request, for further signers or to verify its receipt", false},
    {"receipt", "FILE", "wait for a cosigned tree head and write the receipt to this file", false},
    {"dry-run", NULL, "only show what would happen; needs no key", false},
    {"time", "TIME", "for a dry run: the block time, such as 2026-07-01T10:00:00Z", false},
    {"lang", "LANG", "for a dry run: en, fr, nl or de; default: en", false},
    {"local", NULL, "for a dry run: use the node's local, possibly stale state", false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct submitting {
    struct session *s;
    struct signers signers;
    struct events events;
    int code; /* worst answer so far */
};

/* ---- sending ---- */

/* The receipt of the first event, if it is there in time; the request is recorded all the same.
 * It takes a second call, so that a timeout cannot make the outcome unknown. That call repeats the
 * submission, because GetReceipt needs read permission, which a sender may lack. */
static err keep_receipt(struct session *s, struct bytes envelope, struct submit_reply *r)
{
    const char *path = given_value(s->given, "receipt");
    const struct submit_request q = {
        .envelope = envelope, .wait = WAIT_COSIGNED, .match_events = true};
    struct submit_reply *cosigned = NULL;
    struct bytes answer;
    if (path == NULL || r->outcome_count == 0) {
        return err_ok();
    }
    client_enforce_deadline(s->client);
    submit_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_SUBMIT, &answer);
    e = failed(e) ? e : submit_reply_decode(answer, &s->arena, &cosigned, &s->why);
    if (!failed(e) && cosigned->receipt.size > 0) {
        r->receipt = cosigned->receipt;
        return proofs_write(path, r->receipt, &s->why);
    }
    report_warning("the request is recorded, but not cosigned yet, so %s was not written; fetch it "
                   "later with `concordat receipt get --position %llu`",
                   path, (unsigned long long)r->outcomes[0].position);
    return proofs_remove_stale(path, &s->why);
}

/* Writes the file of --out, and returns what it held before. */
static err save_request(struct session *s, struct bytes envelope, struct bytes *ret_previous)
{
    const char *path = given_value(s->given, "out");
    struct stat file;
    struct buf previous;
    buf_init_in(&previous, &s->arena, ENVELOPE_BYTES_MAX);
    if (stat(path, &file) != 0 || !S_ISREG(file.st_mode) ||
        failed(keyfile_read_public(path, &previous, &s->why))) {
        buf_clear(&previous);
    }
    *ret_previous = buf_bytes(&previous);
    return proofs_write(path, envelope, &s->why);
}

static bool is_recorded_as(struct bytes envelope, const struct submit_reply *r)
{
    uint8_t hash[sizeof r->request_hash];
    envelope_request_hash(envelope, hash);
    return memcmp(hash, r->request_hash, sizeof hash) == 0;
}

/* A receipt verifies only against the recorded bytes, so a retry must not replace them. */
static err restore_recorded(struct session *s, struct bytes previous, const struct submit_reply *r)
{
    const char *path = given_value(s->given, "out");
    if (previous.size > 0 && is_recorded_as(previous, r)) {
        return proofs_write(path, previous, &s->why);
    }
    report_warning("%s holds a retry that was signed again; verify the receipt with the "
                   "request that was first submitted",
                   path);
    return err_ok();
}

/* Whether this command makes up the request's id, so that a second run would be another request. */
static bool has_new_id(const struct given *g)
{
    return !given_has(g, "request-id") && (g->argument_count != 1 || given_has(g, "events"));
}

static err explain_timeout(struct session *s, const struct body *body, err e)
{
    char id[2 * REQUEST_ID_SIZE + 1];
    if (!err_is(e, ERR_TIMEOUT)) {
        return e;
    }
    if (s->refusal.reason != REASON_NONE) {
        return err_wrapf(&s->why, e, "no node accepted the request, so it can be sent again");
    }
    const struct errtext last = s->why;
    hex_encode(bytes_of(body->request_id, REQUEST_ID_SIZE), id);
    return err_fail(&s->why, ERR_TIMEOUT,
                    "it is not known what became of the request; ask `concordat request show %.*s "
                    "%s`. %s (%.280s)",
                    (int)body->on_behalf.size, (const char *)body->on_behalf.data, id,
                    has_new_id(s->given) ? "Running this command again could record it twice"
                                         : "Running this command again records it only once",
                    last.text);
}

/* A contract may accept an event and decide against its sender, as care does with a claim. Scripts
 * keep their output. */
static void point_to_decision(const struct submit_reply *r)
{
    if (r->outcome_count == 1 && r->outcomes[0].end == END_ACCEPTED &&
        !bytes_equal(r->outcomes[0].contract, bytes_text("ledger")) && isatty(STDOUT_FILENO) == 1) {
        printf("Accepted means recorded. For what it decided: concordat request explain %llu\n",
               (unsigned long long)r->outcomes[0].position);
    }
}

static err explain_reused_id(struct session *s, const struct body *body, err e)
{
    char id[2 * REQUEST_ID_SIZE + 1];
    if (!failed(e) || s->refusal.reason != REASON_REQUEST_ID_REUSED) {
        return e;
    }
    const struct errtext cause = s->why;
    hex_encode(bytes_of(body->request_id, REQUEST_ID_SIZE), id);
    return err_fail(&s->why, e.code,
                    "%.200s. See the first request with `concordat request show %.*s %s`, and use "
                    "a new id only if it was rejected or is about something else",
                    cause.text, (int)body->on_behalf.size, (const char *)body->on_behalf.data, id);
}

/* Whether it is a pause or a resume, and the contract is not known to be as it asks. */
static bool is_undone(struct session *s, const struct event *event)
{
    const bool pauses = bytes_equal(event->action, bytes_text("contract_pause"));
    if (!pauses && !bytes_equal(event->action, bytes_text("contract_resume"))) {
        return false;
    }
    struct rules_arg arg;
    struct contract_info contract;
    size_t at = 0;
    bool more = true;
    while (!failed(rules_args_next(event->args, &at, &arg, &more)) && more) {
        if (bytes_equal(arg.name, bytes_text("contract"))) {
            return failed(pause_ask(s, arg.bytes, &contract)) ||
                   (contract.paused_since_s != 0) != pauses;
        }
    }
    return false;
}

/* A governance request's outcome reads like an action that was taken just now. */
static void report_repeated(struct session *s, const struct body *body, uint64_t decided_ns)
{
    char time[SHOW_TIME_SIZE];
    show_time(decided_ns, time);
    (void)fflush(stdout);
    (body->event_count > 0 && is_undone(s, &body->events[0]) ? report_error : report_warning)(
        "nothing was done now: this request was already decided at %s, and that is the outcome "
        "shown. To do the same again, write and sign a new one",
        time);
}

static void report(struct session *s, const struct body *body, const struct submit_reply *r,
                   int *code)
{
    char id[2 * REQUEST_ID_SIZE + 1];
    hex_encode(bytes_of(body->request_id, REQUEST_ID_SIZE), id);
    if (s->given->json) {
        json_t *j = show_reply_json(r);
        json_object_set_new(j, "party", show_text(body->on_behalf));
        json_object_set_new(j, "request_id", json_string(id));
        show_json_line(j);
    } else {
        printf("request %s of %.*s: ", id, (int)body->on_behalf.size,
               (const char *)body->on_behalf.data);
        filled_reply_show(s, r);
        point_to_decision(r);
    }
    if (r->duplicate && r->outcome_count > 0 &&
        bytes_equal(r->outcomes[0].contract, bytes_text("ledger"))) {
        report_repeated(s, body, r->time_ns);
    }
    int outcome = request_code(r);
    *code = outcome > *code ? outcome : *code;
}

static err send_envelope(struct session *s, struct bytes envelope, const struct body *body,
                         int *code)
{
    struct submit_request q = {.envelope = envelope, .match_events = true};
    struct bytes previous = {0};
    const char *save = given_value(s->given, "out");
    struct submit_reply *r;
    struct bytes answer;
    if (save != NULL) {
        TRY(save_request(s, envelope, &previous));
    }
    submit_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_SUBMIT, &answer);
    TRY(explain_timeout(s, body, explain_reused_id(s, body, e)));
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    r->duplicate = r->duplicate && !has_new_id(s->given); /* else only a reply was lost */
    if (save != NULL && !is_recorded_as(envelope, r)) {
        TRY(restore_recorded(s, previous, r));
    }
    TRY(keep_receipt(s, envelope, r));
    report(s, body, r, code);
    if (!s->given->json && r->outcome_count == 1) {
        rejected_item_print_request(s, body, &r->outcomes[0]);
    }
    arena_reset(&s->arena);
    return err_ok();
}

/* Others still have to sign: the file goes around, and who signs last enters it. */
static err pass_on(struct submitting *u, struct bytes envelope, struct bytes missing)
{
    const struct given *g = u->s->given;
    const char *path = given_value(g, "out");
    if (path == NULL) {
        return err_fail(&u->s->why, ERR_INVALID,
                        "'%.*s' has to sign as well: add --as, or --out FILE to pass it on",
                        (int)missing.size, (const char *)missing.data);
    }
    TRY(proofs_write(path, envelope, &u->s->why));
    u->code = EXIT_REFUSED;
    if (g->json) {
        show_json_line(
            json_pack("{s:s,s:o,s:b}", "saved", path, "missing", show_text(missing), "entered", 0));
        return err_ok();
    }
    printf("not entered yet: %s waits for the signature of %.*s; then `concordat submit %s`\n",
           path, (int)missing.size, (const char *)missing.data, path);
    return err_ok();
}

/* Keeps back a request that the ledger would only reject for lack of signatures, since that would
 * use up its id. The exit code is that of the rejection. */
static err hold_if_incomplete(struct submitting *u, const char *path, const struct envelope *e,
                              bool *ret_held)
{
    struct session *s = u->s;
    struct signature_count count;
    TRY(explain_timeout(s, &e->body, signature_count_check(s, e, &count, ret_held)));
    if (!*ret_held) {
        return err_ok();
    }
    u->code = EXIT_REFUSED;
    if (s->given->json) {
        json_t *j = json_pack("{s:o,s:b,s:i,s:[]}", "saved", show_text(bytes_text(path)), "entered",
                              0, "signatures", (int)count.present, "outcomes");
        signature_count_to_json(&count, j);
        show_json_line(j);
    } else {
        printf("not sent: %s lacks signatures: %s\nAdd them with `concordat request sign %s`, and "
               "submit the same file.\n",
               path, signature_count_text(&count, &s->arena), path);
    }
    return err_ok();
}

/* Below level 2 a request cannot name its signers, so nodes do not refuse an incomplete one. */
static err send_or_hold(struct submitting *u, struct bytes wire, const struct body *body,
                        const struct rules_event_facts *const *facts)
{
    const char *path = given_value(u->s->given, "out");
    bool may_lack = false;
    bool held = false;
    for (uint32_t i = 0; i < body->event_count; i++) {
        may_lack |= facts[i]->signer_count > u->signers.count;
    }
    if (may_lack && path != NULL) {
        struct envelope *e = NULL;
        TRY(envelope_decode(wire, &u->s->arena, &e, &u->s->why));
        TRY(hold_if_incomplete(u, path, e, &held));
    }
    return held ? proofs_write(path, wire, &u->s->why) : send_envelope(u->s, wire, body, &u->code);
}

static err send_body(struct submitting *u, size_t from, size_t count, const uint8_t *id)
{
    struct buf wire;
    struct body body = {.atomic = events_atomic(u->s->given),
                        .events = u->events.list + from,
                        .event_count = (uint32_t)count,
                        .on_behalf = bytes_text(u->signers.list[0].party)};
    memcpy(body.ledger_id, u->s->profile.ledger_id, sizeof body.ledger_id);
    TRY(cosigners_name(u->s, &u->signers, u->events.facts + from, &body));
    const struct bytes missing = cosigners_missing(&body, &u->signers);
    if (id != NULL) {
        memcpy(body.request_id, id, sizeof body.request_id);
        request_salt(u->signers.list[0].key, &body);
    } else {
        random_bytes(body.request_id, sizeof body.request_id);
        random_bytes(body.salt, sizeof body.salt);
    }
    buf_init(&wire, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&body, &u->signers, &wire);
    err e = missing.size > 0 ? pass_on(u, buf_bytes(&wire), missing)
                             : send_or_hold(u, buf_bytes(&wire), &body, u->events.facts + from);
    buf_done(&wire);
    return e;
}

static err send_all(struct submitting *u)
{
    const char *id_text = given_value(u->s->given, "request-id");
    uint8_t id[REQUEST_ID_SIZE];
    if (id_text != NULL && failed(hex_decode(bytes_text(id_text), id, sizeof id))) {
        return err_fail(&u->s->why, ERR_INVALID, "--request-id: 32 hexadecimal digits");
    }
    for (size_t from = 0; from < u->events.count;) {
        struct request_fill fill = {0};
        size_t end = from;
        while (end < u->events.count &&
               request_fill_add(&fill, &u->events.list[end], &u->events.bounds[end])) {
            end++;
        }
        bool one = id_text != NULL || events_atomic(u->s->given) || given_has(u->s->given, "out") ||
                   given_has(u->s->given, "receipt");
        if (end < u->events.count && one) {
            return err_fail(&u->s->why, ERR_LIMIT,
                            "%zu events are more than one request holds (%zu fit)", u->events.count,
                            end);
        }
        TRY(send_body(u, from, end - from, id_text == NULL ? NULL : id));
        from = end;
    }
    return err_ok();
}

static err submit_events(struct submitting *u)
{
    const struct given *g = u->s->given;
    const char *party;
    for (size_t i = 0; (party = given_each(g, "as", i)) != NULL; i++) {
        TRY(signers_add_party(&u->signers, &u->s->profile, party, &u->s->why));
    }
    if (u->signers.count == 0 && (party = profile_only_party(&u->s->profile)) != NULL) {
        TRY(signers_add_party(&u->signers, &u->s->profile, party, &u->s->why));
    }
    if (u->signers.count == 0) {
        return err_fail(&u->s->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    TRY(events_read(&u->events));
    return send_all(u);
}

/* A line of a list of signed requests. */
struct listed_request {
    size_t line;
    struct body body; /* only its party and id */
};

static err read_line(struct submitting *u, const json_t *lines, size_t index,
                     struct bytes *ret_wire, struct envelope **ret)
{
    arena_reset(&u->events.arena);
    err e =
        request_list_envelope(u->s, json_array_get(lines, index), &u->events.arena, ret_wire, ret);
    if (!failed(e) && (*ret)->signature_count < (*ret)->body.signer_count) {
        e = err_fail(&u->s->why, ERR_INVALID,
                     "it has %u of %u signatures; use `concordat request sign`",
                     (*ret)->signature_count, (*ret)->body.signer_count);
    }
    return failed(e) ? err_wrapf(&u->s->why, e, "the request in line %zu", index + 1) : e;
}

static void on_listed_reply(void *ctx, void *tag, const struct submit_reply *r)
{
    struct submitting *u = ctx;
    const struct listed_request *request = tag;
    report(u->s, &request->body, r, &u->code);
}

static err queue_lines(struct submitting *u, const json_t *lines, struct ordered_submission *queue,
                       struct arena *a)
{
    for (size_t i = 0; i < json_array_size(lines); i++) {
        struct listed_request *request = arena_new(a, 1, sizeof *request);
        struct envelope *e = NULL;
        struct bytes wire = {0};
        TRY(read_line(u, lines, i, &wire, &e));
        request->line = i + 1;
        request->body.on_behalf = arena_copy(a, e->body.on_behalf);
        memcpy(request->body.request_id, e->body.request_id, REQUEST_ID_SIZE);
        TRY(ordered_submission_add(queue, wire, request));
        if (!json_is_true(json_object_get(json_array_get(lines, i), "required"))) {
            continue;
        }
        TRY(ordered_submission_flush(queue));
        if (u->code != EXIT_DONE && i + 1 < json_array_size(lines)) {
            report_error("the requests after line %zu depend on it, and were not sent", i + 1);
            break;
        }
    }
    return ordered_submission_flush(queue);
}

/* Nothing is sent unless every line has its signatures. */
static err submit_lines(struct submitting *u, const json_t *lines)
{
    struct ordered_submission queue = {.session = u->s, .on_reply = on_listed_reply, .ctx = u};
    struct arena a;
    for (size_t i = 0; i < json_array_size(lines); i++) {
        struct envelope *e = NULL;
        struct bytes wire = {0};
        bool held = false;
        TRY(read_line(u, lines, i, &wire, &e));
        if (i == 0) { /* the lines are signed together */
            TRY(hold_if_incomplete(u, u->s->given->arguments[0], e, &held));
        }
        if (held) {
            return err_ok();
        }
    }
    arena_init(&a, SIZE_MAX / 2);
    err e = queue_lines(u, lines, &queue, &a);
    const struct listed_request *first = ordered_submission_failed_at(&queue);
    if (failed(e) && first != NULL) {
        e = explain_reused_id(u->s, &first->body, e);
        e = err_wrapf(&u->s->why, explain_timeout(u->s, &first->body, e), "the request in line %zu",
                      first->line);
    }
    ordered_submission_done(&queue);
    arena_done(&a);
    return e;
}

static err submit_list(struct submitting *u, const char *path)
{
    json_t *lines = NULL;
    if (given_has(u->s->given, "out") || given_has(u->s->given, "receipt")) {
        return err_fail(&u->s->why, ERR_INVALID, "%s is a list: omit --out and --receipt", path);
    }
    err e = request_list_read(u->s, path, &lines);
    e = failed(e) ? e : submit_lines(u, lines);
    json_decref(lines);
    return e;
}

static err submit_file(struct submitting *u)
{
    struct buf wire;
    struct envelope *e;
    const char *path = u->s->given->arguments[0];
    if (request_list_is(path)) {
        return submit_list(u, path);
    }
    buf_init(&wire, ENVELOPE_BYTES_MAX);
    err r = keyfile_read_public(path, &wire, &u->s->why);
    if (!failed(r)) {
        r = envelope_decode(buf_bytes(&wire), &u->events.arena, &e, &u->s->why);
        r = err_is(r, ERR_DENIED) || err_is(r, ERR_INVALID)
                ? err_fail(&u->s->why, ERR_INVALID,
                           "%s: no signed request; `concordat request sign` adds a signature", path)
                : r;
    }
    bool held = false;
    if (!failed(r)) {
        r = hold_if_incomplete(u, path, e, &held);
    }
    if (!failed(r) && !held) {
        r = send_envelope(u->s, buf_bytes(&wire), &e->body, &u->code);
    }
    buf_done(&wire);
    return r;
}

static int run(const struct given *g)
{
    struct session s;
    struct submitting u = {.s = &s};
    bool file = g->argument_count == 1 && !given_has(g, "events");
    if (g->argument_count == 0 && !given_has(g, "events")) {
        return complain(EXIT_USAGE, "usage: concordat submit %s; see --help",
                        g->command->arguments);
    }
    static const char *const OTHER_MODE[2][3] = {{"time", "lang", "local"}, {"out", "receipt"}};
    const bool dry = given_has(g, "dry-run");
    for (size_t i = 0; i < 3 && OTHER_MODE[dry][i] != NULL; i++) {
        if (given_has(g, OTHER_MODE[dry][i])) {
            return complain(EXIT_USAGE, "--%s %s --dry-run", OTHER_MODE[dry][i],
                            dry ? "does not go with" : "needs");
        }
    }
    if (dry) {
        return submit_dry_run(g);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    events_init(&u.events, &s);
    err e = file ? submit_file(&u) : submit_events(&u);
    signers_done(&u.signers);
    events_done(&u.events);
    return failed(e) ? session_fail(&s, e) : session_close(&s, u.code);
}

const struct command SUBMIT = {
    "submit",
    "CONTRACT ACTION | [CONTRACT [ACTION]] --events FILE | REQUEST_FILE",
    0,
    2,
    "Submit events and print their outcomes\n\n"
    "Argument types come from the deployed contract. Exits with 1 if an event is\n"
    "rejected. It exits with 3 if the outcome is unknown, or if the nodes refused for\n"
    "now until the deadline (as with DISK_LOW); the message says which. If only the\n"
    "cosignatures for --receipt are missing at the deadline, it prints the outcome\n"
    "and a warning, and removes an earlier file of that name.\n\n"
    "A request file that lacks signatures is not recorded (exit code 1): add them, and\n"
    "submit the same file. After exit code 3, only a file or --request-id makes it\n"
    "safe to repeat the command; otherwise the events could be recorded twice.\n\n"
    "A dry run records nothing and consumes no request ID. It also takes unsigned\n"
    "request files, and validates a deployment before its signatures are counted.\n"
    "Each request of a list is tried by itself, as if all its parties had signed.",
    OPTIONS,
    "  concordat submit solar.roq admit --as roq.office --arg owner=lea --arg meter=c01\n"
    "  concordat submit solar.roq admit --as roq.office --arg owner=farm --arg meter=p01 \\\n"
    "      --arg 'price=0.12 EUR/kWh'\n"
    "  concordat submit solar.roq remind --as roq.office --arg period=2026-07-01\n"
    "  concordat submit solar.roq --events members.jsonl --as roq.office\n"
    "  concordat submit solar.roq admit --as roq.office --arg owner=lea --arg meter=c01 \\\n"
    "      --out admit.request --receipt admit.receipt\n"
    "  concordat submit bonus.village pay --as office.village --arg no=1 --arg who=ann \\\n"
    "      --arg 'amount=2.50 EUR' --and money.village.take_bonus --arg no=1\n"
    "  concordat submit claim.request --dry-run --lang nl\n"
    "  concordat submit deploy.request\n",
    run};
