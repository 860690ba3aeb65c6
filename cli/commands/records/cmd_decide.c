/* concordat simulate, explain: what would be decided, and why it was. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "base/require.h"
#include "cli/common/events.h"
#include "cli/common/filled_reply.h"
#include "cli/common/rejected_item.h"
#include "cli/common/request_list.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/request.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "proto/chunks.h"
#include "rules/model/civil.h"

#define LANGUAGE_OPTION {"lang", "LANG", "output language: en, fr, nl or de; default: en", false}

static const char FILTERED[] = "the trace and the effects that concern others are left out";

/* ---- submit --dry-run ---- */

struct simulating {
    struct session *s;
    struct events events;
    struct buf wire; /* the file, or the body made of events */
    struct assumed_signer signers[SIGNATURES_MAX];
    struct simulate_request q;
};

static err take_options(struct simulating *u)
{
    const struct given *g = u->s->given;
    const char *time = given_value(g, "time");
    const char *party;
    u->q.local = given_has(g, "local");
    u->q.language = bytes_text(given_value(g, "lang") == NULL ? "en" : given_value(g, "lang"));
    u->q.signers = u->signers;
    for (size_t i = 0; (party = given_each(g, "as", i)) != NULL; i++) {
        if (i == SIGNATURES_MAX) {
            return err_fail(&u->s->why, ERR_LIMIT, "at most %d parties sign", SIGNATURES_MAX);
        }
        u->signers[i].party = bytes_text(party);
        u->q.signer_count = i + 1;
    }
    struct civil_time at;
    if (time != NULL) {
        u->q.has_now = civil_time_parse(bytes_text(time), &at) == NUM_OK &&
                       rules_time_to_ns((struct rules_time){at.seconds, at.nanos}, &u->q.now_ns);
        if (!u->q.has_now) {
            return err_fail(&u->s->why, ERR_INVALID,
                            "--time: '%s' is no time; 2026-07-01T10:00:00Z is expected", time);
        }
    }
    return err_ok();
}

/* A request that goes around, signed by some or by nobody yet. */
static err take_file(struct simulating *u)
{
    struct session *s = u->s;
    const char *path = s->given->arguments[0];
    struct envelope *e;
    struct body body;
    TRY(keyfile_read_public(path, &u->wire, &s->why));
    struct bytes wire = buf_bytes(&u->wire);
    if (!failed(envelope_decode(wire, &u->events.arena, &e, &s->why))) {
        u->q.envelope = wire;
        return err_ok();
    }
    u->q.body = wire;
    err r = body_decode(wire, &u->events.arena, &body, &s->why);
    return failed(r) ? err_wrapf(&s->why, r, "%s: no request", path) : r;
}

static err take_events(struct simulating *u)
{
    struct session *s = u->s;
    if (u->q.signer_count == 0) {
        return err_fail(&s->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    s->clock.fixed_ns = u->q.now_ns;
    TRY(events_read(&u->events));
    if (u->events.count == 0 || u->events.count > EVENTS_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "%zu events; one request has 1 to %d", u->events.count,
                        EVENTS_MAX);
    }
    struct body body = {.atomic = events_atomic(s->given),
                        .events = u->events.list,
                        .event_count = (uint32_t)u->events.count,
                        .on_behalf = u->signers[0].party};
    memcpy(body.ledger_id, s->profile.ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    body_encode(&body, &u->wire);
    if (u->wire.overflow || u->wire.size > BODY_BYTES_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "the events are over %d bytes", BODY_BYTES_MAX);
    }
    u->q.body = buf_bytes(&u->wire);
    return err_ok();
}

static err simulate(struct simulating *u, struct simulate_reply **ret)
{
    struct session *s = u->s;
    struct bytes answer;
    simulate_request_encode(&u->q, &s->request);
    TRY(session_ask(s, METHOD_SIMULATE, &answer));
    return simulate_reply_decode(answer, &s->arena, ret, &s->why);
}

static void assume_signer(struct simulating *u, struct bytes party)
{
    for (size_t i = 0; i < u->q.signer_count; i++) {
        if (bytes_equal(u->signers[i].party, party)) {
            return;
        }
    }
    if (u->q.signer_count < SIGNATURES_MAX) {
        u->signers[u->q.signer_count++].party = party;
    }
}

/* As signed by its owner, and by everybody whom its events name. */
static err take_line(struct simulating *u, const json_t *line)
{
    struct body body;
    TRY(request_list_body(&u->events, line, &body));
    assume_signer(u, body.on_behalf);
    for (size_t i = u->events.count - body.event_count; i < u->events.count; i++) {
        for (size_t k = 0; k < u->events.facts[i]->signer_count; k++) {
            assume_signer(u, u->events.facts[i]->signers[k]);
        }
    }
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    buf_clear(&u->wire);
    body_encode(&body, &u->wire);
    u->q.body = buf_bytes(&u->wire);
    return err_ok();
}

static void show_line(struct session *s, size_t number, struct simulate_reply *r)
{
    if (s->given->json) {
        filled_reply_show_simulation(s, r);
        return;
    }
    for (size_t i = 0; i < r->event_count; i++) {
        if (!r->events[i].timer && r->events[i].outcome.end != END_ACCEPTED) {
            printf("line %zu: ", number);
            filled_reply_show_outcome(s, r->now_ns, r->events[i].outcome);
        }
    }
}

static err simulate_lines(struct simulating *u, json_t *lines, bool *ret_accepted)
{
    struct session *s = u->s;
    const size_t named = u->q.signer_count;
    size_t rejected = 0;
    TRY(request_list_sign(s, lines, &(struct signers){.count = 0})); /* only checks them */
    for (size_t i = 0; i < json_array_size(lines); i++) {
        struct simulate_reply *r = NULL;
        arena_reset(&s->arena);
        u->q.signer_count = named;
        err e = take_line(u, json_array_get(lines, i));
        e = failed(e) ? e : simulate(u, &r);
        if (failed(e)) {
            return err_wrapf(&s->why, e, "the request in line %zu", i + 1);
        }
        rejected += !r->accepted;
        show_line(s, i + 1, r);
    }
    if (!s->given->json) {
        printf("%zu would be accepted, %zu rejected; nothing was recorded\n",
               json_array_size(lines) - rejected, rejected);
    }
    *ret_accepted = rejected == 0;
    return err_ok();
}

static err simulate_list(struct simulating *u, bool *ret_accepted)
{
    json_t *lines = NULL;
    TRY(take_options(u));
    err e = request_list_read(u->s, u->s->given->arguments[0], &lines);
    e = failed(e) ? e : simulate_lines(u, lines, ret_accepted);
    json_decref(lines);
    return e;
}

static void name_rejected_item(struct simulating *u, const struct simulate_reply *r)
{
    struct body body;
    if (!u->s->given->json && !u->q.has_now && r->event_count == 1 && u->q.body.size > 0 &&
        !failed(body_decode(u->q.body, &u->events.arena, &body, &u->s->why))) {
        rejected_item_print_request(u->s, &body, &r->events[0].outcome);
    }
}

static err ask_simulate(struct simulating *u, bool file, bool *ret_accepted)
{
    struct session *s = u->s;
    struct simulate_reply *r = NULL;
    TRY(take_options(u));
    TRY(file ? take_file(u) : take_events(u));
    TRY(simulate(u, &r));
    filled_reply_show_simulation(s, r);
    for (size_t i = 0; i < r->event_count; i++) {
        if (r->events[i].filtered) {
            session_note_filtered(FILTERED);
            break;
        }
    }
    *ret_accepted = r->accepted;
    name_rejected_item(u, r);
    return err_ok();
}

int submit_dry_run(const struct given *g)
{
    struct session s;
    struct simulating u = {.s = &s};
    bool accepted = false;
    bool file = g->argument_count == 1 && !given_has(g, "events");
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    events_init(&u.events, &s);
    buf_init(&u.wire, ENVELOPE_BYTES_MAX);
    err e = file && request_list_is(g->arguments[0]) ? simulate_list(&u, &accepted)
                                                     : ask_simulate(&u, file, &accepted);
    buf_done(&u.wire);
    events_done(&u.events);
    return failed(e) ? session_fail(&s, e) : session_close(&s, accepted ? EXIT_DONE : EXIT_REFUSED);
}

/* ---- explain ---- */

static const struct option EXPLAIN_OPTIONS[] = {
    {"event", "N", "index of the event in the request; default: 0, the first", false},
    LANGUAGE_OPTION,
    LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static bool take_decision(const struct given *g, uint8_t id[REQUEST_ID_SIZE],
                          struct explain_request *q)
{
    uint64_t event = 0;
    if (!given_number(g, "event", 0, EVENTS_MAX - 1, &event)) {
        return false;
    }
    q->event_index = (uint32_t)event;
    if (g->argument_count == 1) {
        char more;
        unsigned long long position;
        if (strspn(g->arguments[0], "0123456789") != strlen(g->arguments[0]) ||
            sscanf(g->arguments[0], "%19llu%c", &position, &more) != 1) {
            complain(EXIT_USAGE, "a position, or a party and a request id are expected");
            return false;
        }
        q->has_position = true;
        q->position = position;
        return true;
    }
    if (failed(hex_decode(bytes_text(g->arguments[1]), id, REQUEST_ID_SIZE))) {
        complain(EXIT_USAGE, "a request id is 32 hexadecimal digits");
        return false;
    }
    q->party = bytes_text(g->arguments[0]);
    q->request_id = bytes_of(id, REQUEST_ID_SIZE);
    return true;
}

static void show_explained(const struct explain_reply *r, bool json)
{
    if (!json) {
        char time[SHOW_TIME_SIZE];
        show_time(r->time_ns, time);
        if (r->words.size == 0) {
            show_outcome_line(&r->outcome);
        }
        printf("%.*s", (int)r->words.size, (const char *)r->words.data);
        printf("\nrecord %llu, block %llu of %s: %s\n", (unsigned long long)r->outcome.position,
               (unsigned long long)r->height, time,
               r->recomputed ? "evaluated again, and the hashes are the recorded ones"
                             : "its trace was kept, and its hash is the recorded one");
        return;
    }
    json_t *j = show_outcome(&r->outcome);
    json_object_set_new(j, "height", json_integer((json_int_t)r->height));
    json_object_set_new(j, "time", show_time_json(r->time_ns));
    json_object_set_new(j, "recomputed", json_boolean(r->recomputed));
    json_object_set_new(j, "outcome", show_parsed(r->outcome_json));
    json_object_set_new(j, "effects", show_parsed(r->effects));
    json_object_set_new(j, "trace", show_parsed(r->trace));
    json_object_set_new(j, "words", show_text(r->words));
    show_json_line(show_filtered(j, r->filtered));
}

static err ask_explain(struct session *s, const struct explain_request *q,
                       struct explain_reply **ret)
{
    struct bytes answer;
    explain_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_EXPLAIN, &answer));
    return explain_reply_decode(answer, &s->arena, ret, &s->why);
}

static err explain(struct session *s, struct explain_request *q, struct chunks *effects)
{
    struct explain_reply *r = NULL;
    TRY(ask_explain(s, q, &r));
    if (r->effects_size > 0 && s->given->json) { /* the text output has the words instead */
        TRY(chunks_add(effects, r->effects, 0, r->effects_size, &s->why));
        while (effects->effects.size < effects->size) {
            struct explain_reply *part = NULL;
            q->effects_offset = effects->effects.size;
            TRY(ask_explain(s, q, &part));
            TRY(chunks_add(effects, part->effects, q->effects_offset, part->effects_size, &s->why));
        }
        r->effects = buf_bytes(&effects->effects);
    }
    show_explained(r, s->given->json);
    if (r->filtered) {
        session_note_filtered("steps and effects that depend on others' data are left out");
    }
    return err_ok();
}

static int run_explain(const struct given *g)
{
    struct session s;
    struct chunks effects;
    uint8_t id[REQUEST_ID_SIZE];
    const char *lang = given_value(g, "lang");
    struct explain_request q = {.chunks = true,
                                .local = given_has(g, "local"),
                                .language = bytes_text(lang == NULL ? "en" : lang)};
    if (!take_decision(g, id, &q)) {
        return EXIT_USAGE;
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    chunks_init(&effects);
    err e = explain(&s, &q, &effects);
    chunks_done(&effects);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

const struct command EXPLAIN = {
    "request explain",
    "POSITION | PARTY REQUEST_ID",
    1,
    2,
    "Explain a recorded decision in plain language\n\n"
    "Shows the outcome, its clause and reason, unmet conditions, the data examined\n"
    "and the changes made. The node replays the event on its original inputs and\n"
    "checks the result against the record. Available to clients of the node's\n"
    "institution and of institutions whose parties signed.",
    EXPLAIN_OPTIONS,
    "  concordat request explain 4711 --lang nl\n"
    "  concordat request explain svb 00112233445566778899aabbccddeeff --event 2 --json\n",
    run_explain};
