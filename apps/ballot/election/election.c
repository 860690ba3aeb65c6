#include "apps/ballot/election/election.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/ballot/format/bel.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "cli/governance/pauses.h"
#include "clients/core/cosigners.h"
#include "clients/core/rows.h"
#include "crypto/random.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { PART_SIZE = 4096, ARENA_BYTES_MAX = 1 << 30 };

void election_init(struct election *e, struct session *s, const struct election_options *settings)
{
    *e = (struct election){.s = s, .settings = settings, .why = &s->why, .owned = json_array()};
    arena_init(&e->arena, ARENA_BYTES_MAX);
}

void election_done(struct election *e)
{
    signers_done(&e->signers);
    law_done(&e->law);
    json_decref(e->owned);
    arena_done(&e->arena);
}

json_t *election_own(struct election *e, json_t *value)
{
    json_array_append_new(e->owned, value);
    return value;
}

static const char *dump_in(struct arena *a, const json_t *value)
{
    SCOPED_FREE char *text = json_dumps(value, JSON_COMPACT);
    const char *copy = arena_text(a, session_text(text));
    return copy;
}

const char *election_dump(struct election *e, const json_t *value)
{
    return dump_in(&e->arena, value);
}

const char *row_string(const json_t *row, const char *name)
{
    const char *text = json_get_text_or_null(row, name);
    return text != NULL ? text : "";
}

int64_t row_integer(const json_t *row, const char *name)
{
    return json_get_int(row, name);
}

bool row_flag(const json_t *row, const char *name)
{
    return json_get_bool(row, name);
}

err election_check_decimal(struct election *e)
{
    const char *decimal = e->settings->decimal;
    return decimal == NULL || strcmp(decimal, "point") == 0 || strcmp(decimal, "comma") == 0
               ? err_ok()
               : err_fail(e->why, ERR_INVALID, "--decimal is point or comma");
}

/* ---- reading ---- */

/* A new object with a row's fields, and by name those of its keys that callers need. */
static json_t *flatten(const char *table, const json_t *whole)
{
    static const struct {
        const char *table, *name;
        size_t index;
    } KEYS[] = {{"election", "id", 0},     {"option", "no", 1},      {"trustee", "who", 1},
                {"roll", "credential", 1}, {"ballot", "tracker", 3}, {"discarded", "no", 1},
                {"discarded", "seat", 2},  {"paper_count", "no", 1}};
    json_t *row = json_incref(json_object_get(whole, "row"));
    for (size_t i = 0; i < sizeof KEYS / sizeof *KEYS; i++) {
        if (strcmp(KEYS[i].table, table) == 0) {
            json_object_set(row, KEYS[i].name,
                            json_array_get(json_object_get(whole, "key"), KEYS[i].index));
        }
    }
    return row;
}

err election_rows(struct election *e, const char *table, json_t *keys, json_t **ret)
{
    json_auto_t *place = json_pack("[ss*]", table, e->id);
    json_array_extend(place, keys);
    const struct rows_query query = {.request = {.contract = bytes_text(e->contract),
                                                 .place = bytes_text(election_dump(e, place))},
                                     .view = ROWS_ALL,
                                     .remedy =
                                         "deploy the contract with the template's read policy"};
    json_decref(keys);
    *ret = election_own(e, json_array());
    struct rows rows;
    arena_reset(&e->s->arena); /* a ballot box runs for days */
    rows_open(&rows, e->s, &query);
    while (rows_next(&rows)) {
        json_array_append_new(*ret, flatten(table, rows.row.json));
    }
    TRY(rows_close(&rows));
    e->ledger_size = rows.ledger_size;
    return err_ok();
}

err election_load_pause(struct election *e)
{
    struct contract_info info;
    TRY(pause_ask(e->s, bytes_text(e->contract), &info));
    e->paused_since_s = info.paused_since_s;
    e->grace_end_s = info.grace_end_s;
    return err_ok();
}

err election_load_row(struct election *e)
{
    json_t *rows = NULL;
    TRY(election_rows(e, "election", NULL, &rows));
    e->row = json_array_get(rows, 0);
    return e->row != NULL ? election_load_pause(e)
                          : err_fail(e->why, ERR_NOT_FOUND,
                                     "%s has no election '%s'; `ballot status %s` lists them",
                                     e->contract, e->id, e->contract);
}

err election_load(struct election *e)
{
    json_t *by_name = NULL;
    TRY(election_load_row(e));
    TRY(election_rows(e, "option", NULL, &e->options));
    TRY(election_rows(e, "trustee", NULL, &by_name));
    if (json_object_get(e->row, "paper") != NULL) {
        TRY(election_rows(e, "paper_count", NULL, &e->paper_counts));
    }
    e->trustees = election_own(e, json_array());
    for (int64_t seat = 1; seat <= ELECTION_TRUSTEES_MAX; seat++) {
        for (size_t i = 0; i < json_array_size(by_name); i++) {
            if (row_integer(json_array_get(by_name, i), "seat") == seat) {
                json_array_append(e->trustees, json_array_get(by_name, i));
            }
        }
    }
    return err_ok();
}

err election_load_contract(struct election *e)
{
    return e->law.count > 0 ? err_ok() : law_load(e->s, e->contract, &e->law);
}

err election_require_version_2(struct election *e, const char *feature)
{
    TRY(election_load_contract(e));
    if (rules_program_event_find(law_today(&e->law), bytes_text("count_paper")) != NULL) {
        return err_ok();
    }
    return err_fail(e->why, ERR_DENIED,
                    "%s need version 2 of the template ballot; upgrade %s with `concordat proposal "
                    "new upgrades ballot`",
                    feature, e->contract);
}

const char *election_party(struct election *e, const char *role)
{
    return arena_text(&e->arena, rules_party_in_role(law_today(&e->law), bytes_text(role)));
}

int64_t election_time(const json_t *row, const char *name)
{
    struct civil_time time;
    return civil_time_parse(bytes_text(row_string(row, name)), &time) == NUM_OK ? time.seconds : 0;
}

const char *election_phase(const struct election *e, const json_t *row)
{
    const char *status = row_string(row, "status");
    const int64_t now = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S);
    const bool extended = e->paused_since_s != 0 || now < (int64_t)e->grace_end_s;
    const bool over = !extended && now >= election_time(row, "closes");
    if (strcmp(status, "draft") == 0 || strcmp(status, "frozen") == 0) {
        return over ? "lapsed" : "setup";
    }
    if (strcmp(status, "ready") != 0) {
        return status;
    }
    if (now < election_time(row, "opens")) {
        return "upcoming";
    }
    return over ? "closing" : "open";
}

bool election_is(const struct election *e, const char *phase)
{
    return strcmp(election_phase(e, e->row), phase) == 0;
}

size_t election_majority(const struct election *e)
{
    return json_array_size(e->trustees) / 2 + 1;
}

/* Ballots are bound to this text, so it must never change for a recorded election. */
const char *election_text(struct election *e, const char *key)
{
    const json_t *row = e->row;
    json_t *names = json_array();
    for (size_t i = 0; i < json_array_size(e->options); i++) {
        json_array_append(names, json_object_get(json_array_get(e->options, i), "name"));
    }
    json_t *question =
        json_pack("{so sO sO ss}", "answers", names, "min", json_object_get(row, "least"), "max",
                  json_object_get(row, "most"), "question", row_string(row, "title"));
    json_t *text =
        json_pack("{si ss++ ss ss ss s[o] ss}", "version", 1, "description", e->contract, "/",
                  e->id, "name", row_string(row, "title"), "group", "Ed25519", "public_key", key,
                  "questions", question, "uuid", row_string(row, "uuid"));
    return election_dump(e, election_own(e, text));
}

err election_rules(struct election *e, struct ballot_rules *ret)
{
    uint8_t hash[SHA256_SIZE] = {0};
    *ret = (struct ballot_rules){.uuid = row_string(e->row, "uuid"),
                                 .key = row_string(e->row, "key"),
                                 .options = (size_t)row_integer(e->row, "options"),
                                 .least = (size_t)row_integer(e->row, "least"),
                                 .most = (size_t)row_integer(e->row, "most")};
    if (ret->least > ret->most || ret->most > ret->options || ret->options > BALLOT_OPTIONS_MAX ||
        failed(hex_decode(bytes_text(row_string(e->row, "fingerprint")), hash, sizeof hash))) {
        return err_fail(e->why, ERR_DENIED, "%s is not set up; see `ballot status`", e->id);
    }
    ballot_hash_text(hash, ret->fingerprint);
    return err_ok();
}

json_t *election_split(struct bytes text)
{
    json_t *parts = json_array();
    for (size_t at = 0; at < text.size; at += PART_SIZE) {
        char hex[2 * PART_SIZE + 1];
        const size_t left = text.size - at;
        hex_encode(bytes_of(text.data + at, left < PART_SIZE ? left : PART_SIZE), hex);
        json_array_append_new(parts, json_string(hex));
    }
    return parts;
}

void election_join(const json_t *part, struct buf *ret)
{
    const struct bytes hex = session_text(json_string_value(part));
    uint8_t *room = buf_room(ret, hex.size / 2);
    if (room != NULL && !failed(hex_decode(hex, room, hex.size / 2))) {
        buf_added(ret, hex.size / 2);
    }
}

err election_message(struct election *e, enum trustee_step step, int64_t seat, const char **ret)
{
    json_t *rows = NULL;
    struct buf text;
    TRY(election_rows(e, "message", json_pack("[iI]", (int)step, (json_int_t)seat), &rows));
    buf_init_in(&text, &e->arena, ELECTION_TEXT_MAX);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        election_join(json_object_get(json_array_get(rows, i), "text"), &text);
    }
    *ret = arena_text(&e->arena, buf_bytes(&text));
    return err_ok();
}

/* ---- writing ---- */

err election_sign_in(struct election *e, const char *role)
{
    const char *party = e->settings->as != NULL ? e->settings->as : e->s->profile.party;
    if (role != NULL) {
        TRY(election_load_contract(e));
        const char *named = election_party(e, role);
        if (named[0] == '\0') {
            return err_fail(e->why, ERR_INVALID, "%s is not made from the template ballot",
                            e->contract);
        }
        if (party != NULL && strcmp(party, named) != 0) {
            return err_fail(e->why, ERR_DENIED, "the %s of %s is %s, not %s", role, e->contract,
                            named, party);
        }
        party = named;
    }
    return party != NULL ? signers_add_party(&e->signers, &e->s->profile, party, e->why)
                         : err_fail(e->why, ERR_INVALID, "no signer: give --as PARTY");
}

struct submission {
    const char *action;
    json_t *args;
    bool once;
    const char **receipt;
    bool joint;
};

static err save_unfinished(struct election *e, struct bytes envelope, struct bytes missing)
{
    const char *path = e->settings->save;
    const char *party = arena_text(&e->arena, missing);
    if (path == NULL) {
        return err_fail(e->why, ERR_INVALID,
                        "%s has to sign as well: add --as, or --out FILE to pass it on", party);
    }
    TRY(proofs_write(path, envelope, e->why));
    e->awaits_signature = true;
    if (e->settings->json) {
        show_json_line(json_pack("{ss ss sb}", "saved", path, "missing", party, "entered", 0));
    } else {
        printf("not entered yet: %s waits for the signature of %s; then `concordat submit %s`\n",
               path, party, path);
    }
    return err_ok();
}

static err sign(struct election *e, const struct submission *what, struct arena *a, struct buf *ret)
{
    struct law_event typed = {.action = bytes_text(what->action),
                              .json = bytes_text(dump_in(a, what->args))};
    TRY(election_load_contract(e));
    TRY(law_type_event(&e->law, &typed, a));
    struct event event = {bytes_text(e->contract), typed.action, typed.args, typed.has_legal,
                          typed.legal};
    struct body body = {
        .events = &event, .event_count = 1, .on_behalf = bytes_text(e->signers.list[0].party)};
    memcpy(body.ledger_id, e->s->profile.ledger_id, sizeof body.ledger_id);
    if (what->once) {
        const char *name =
            arena_printf(a, "%s %s %s", e->contract, what->action, bel_hash_of(typed.json).hex);
        request_id_of_text(bytes_text(name), body.request_id);
    } else {
        random_bytes(body.request_id, sizeof body.request_id);
    }
    if (what->joint) {
        TRY(cosigners_name(e->s, &e->signers, &typed.facts, &body));
    }
    request_salt(e->signers.list[0].key, &body);
    request_sign(&body, &e->signers, ret);
    const struct bytes missing = cosigners_missing(&body, &e->signers);
    return missing.size > 0 ? save_unfinished(e, buf_bytes(ret), missing) : err_ok();
}

static err transmit(struct election *e, const struct submission *what, struct arena *a)
{
    struct submit_reply *reply = NULL;
    struct bytes answer;
    struct buf wire;
    buf_init_in(&wire, a, ELECTION_TEXT_MAX);
    TRY(sign(e, what, a, &wire));
    if (e->awaits_signature) {
        return err_ok();
    }
    const enum wait wait = what->receipt != NULL ? WAIT_COSIGNED : WAIT_COMMITTED;
    const struct submit_request q = {
        .envelope = buf_bytes(&wire), .wait = wait, .match_events = true};
    submit_request_encode(&q, &e->s->request);
    TRY(session_ask(e->s, METHOD_SUBMIT, &answer));
    TRY(submit_reply_decode(answer, a, &reply, e->why));
    if (reply->outcome_count != 1) {
        return err_fail(e->why, ERR_TIMEOUT, "the outcome is unknown; repeat the command");
    }
    if (!request_accepted(reply)) {
        return err_fail(e->why, ERR_DENIED, "%s: %s was rejected by clause %s: %s", e->id,
                        what->action, arena_text(a, reply->outcomes[0].clause),
                        arena_text(a, reply->outcomes[0].text));
    }
    if (what->receipt != NULL) {
        *what->receipt = arena_text(&e->arena, reply->receipt);
    }
    return err_ok();
}

static err submit(struct election *e, struct submission what)
{
    SCOPED(arena) a = arena_empty(ARENA_BYTES_MAX);
    json_set_text(what.args, "id", e->id);
    const err result = transmit(e, &what, &a);
    json_decref(what.args);
    return result;
}

err election_submit(struct election *e, const char *action, json_t *args)
{
    return submit(e, (struct submission){.action = action, .args = args});
}

err election_submit_once(struct election *e, const char *action, json_t *args,
                         const char **ret_receipt)
{
    return submit(e, (struct submission){
                         .action = action, .args = args, .once = true, .receipt = ret_receipt});
}

static err sign_in_jointly(struct election *e)
{
    const struct option_values *given = &e->settings->signers;
    struct profile *profile = &e->s->profile;
    for (size_t i = 0; i < given->count; i++) {
        TRY(signers_add_party(&e->signers, profile, given->items[i], e->why));
    }
    if (given->count > 0) {
        return err_ok();
    }
    if (profile->party != NULL) {
        return election_sign_in(e, NULL);
    }
    TRY(election_sign_in(e, "clerk"));
    const char *observer = election_party(e, "observer");
    return strcmp(observer, e->signers.list[0].party) == 0
               ? err_ok()
               : signers_add_party(&e->signers, profile, observer, e->why);
}

err election_submit_jointly(struct election *e, const char *action, json_t *args)
{
    election_own(e, args);
    TRY(sign_in_jointly(e));
    return submit(e,
                  (struct submission){.action = action, .args = json_incref(args), .joint = true});
}

err election_submit_list(struct election *e, const char *action, const char *name,
                         const json_t *items)
{
    for (size_t at = 0; at < json_array_size(items);) {
        json_t *part = json_array();
        while (at < json_array_size(items) && json_array_size(part) < ELECTION_LIST_MAX) {
            json_array_append(part, json_array_get(items, at++));
        }
        TRY(election_submit(e, action, json_pack("{so}", name, part)));
    }
    return err_ok();
}
