/* concordat retention hold: places a legal hold in the register. A ledger that is not upgraded yet
 * has none, and another institution's earlier programs may delete there. So each contract then gets
 * a hold of its own, which the first yearly run after the upgrade copies into the register. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/people/counterparties.h"
#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "apps/common/up_to_date.h"
#include "base/name.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/persons.h"
#include "rules/host/lookup.h"

static const struct option OPTIONS[] = {
    {"grounds", "TEXT", "a case number, which only you read; needs the register", false},
    {"as", "PARTY", "signer; default: the profile's custodian", false},
    {"force", NULL, "hold a name that the ledger does not know", false},
    HOLD_REGISTER_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct holding {
    const struct given *given;
    const char *who;
    struct session session;
    struct hold_register holds;
    char custodian[NAME_BYTES_MAX + 1]; /* of the register */
    bool known;
    bool has_retention;  /* some contract of the ledger has */
    json_t *placed;      /* [{contract, by, register}] */
    json_t *unprotected; /* names of contracts */
};

static err choose_custodian(struct holding *h)
{
    const char *named = given_value(h->given, "as");
    json_auto_t *parties = hold_register_parties(&h->holds, HOLD_CUSTODIAN);
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(parties); i++) {
        const char *party = json_string_value(json_array_get(parties, i));
        if (named == NULL || strcmp(named, party) == 0) {
            snprintf(h->custodian, sizeof h->custodian, "%s", party);
            count++;
        }
    }
    if (count > 1) {
        return err_fail(&h->session.why, ERR_INVALID,
                        "this profile has several custodians of %s; choose one with --as PARTY",
                        h->holds.name);
    }
    return count == 1
               ? err_ok()
               : err_fail(&h->session.why, ERR_DENIED,
                          "%s is no custodian of %s, or lacks that key; `concordat contract "
                          "show %s` lists the roles. " HOLD_SEAT_REMEDY,
                          named == NULL ? "this profile" : named, h->holds.name, h->holds.name);
}

static err note_retention(void *ctx, struct law *law)
{
    struct holding *h = ctx;
    bool covered = false; /* without a register: no version has a floor */
    if (!h->has_retention) {
        TRY(hold_register_covers(&h->holds, law, &covered));
    }
    h->has_retention = !covered;
    return err_ok();
}

static err require_retention(struct holding *h)
{
    TRY(hold_each_contract(&h->session, h, note_retention));
    return h->has_retention
               ? err_ok()
               : err_fail(&h->session.why, ERR_DENIED,
                          "no hold was placed: nothing on this ledger deletes data, since no "
                          "contract has a retention period, and it has no register of holds");
}

/* ---- whether the ledger knows the name ---- */

/* Unlike a search of rows, this leaves no entry in her access log. */
static err ask_by_register(struct holding *h)
{
    struct session *s = &h->session;
    struct bytes name = bytes_text(h->who);
    struct check_names_reply *reply = NULL;
    struct bytes answer;
    check_names_request_encode(
        &(struct check_names_request){bytes_text(h->holds.name), bytes_text("place"), &name, 1},
        &s->request);
    const err e = session_ask(s, METHOD_CHECK_NAMES, &answer);
    if (session_is_hidden(s, e)) {
        return err_ok();
    }
    TRY(e);
    TRY(check_names_reply_decode(answer, &s->arena, &reply, &s->why));
    h->known = reply->taken_count > 0 || rules_declares_party(law_today(&h->holds.law), name);
    return err_ok();
}

/* A node answers only for the parties of the profile's institution. */
static err ask_for_keys(struct holding *h)
{
    struct session *s = &h->session;
    struct bytes answer;
    keys_request_encode(&(struct keys_request){bytes_text(h->who)}, &s->request);
    const err e = session_ask(s, METHOD_KEYS, &answer);
    h->known = !failed(e);
    return session_is_hidden(s, e) || session_is_not_found(s, e) ? err_ok() : e;
}

static err search_rows(void *ctx, struct law *law)
{
    struct holding *h = ctx;
    if (h->known || !retention_is_supported(law->programs[0])) {
        return err_ok();
    }
    json_auto_t *wanted = json_pack("{sb}", h->who, false);
    const err e = counterparties_among(law, wanted);
    h->known = json_get_bool(wanted, h->who);
    return e;
}

static err require_known(struct holding *h)
{
    TRY(h->holds.found ? ask_by_register(h) : ask_for_keys(h));
    if (!h->known) {
        TRY(hold_each_contract(&h->session, h, search_rows));
    }
    return h->known ? err_ok()
                    : err_fail(&h->session.why, ERR_DENIED,
                               "%s is unknown, as far as this profile can see; a mistyped name "
                               "protects nobody, so check it, or give --force",
                               h->who);
}

/* ---- placing ---- */

static void add_placed(struct holding *h, const char *contract, const char *by, bool is_register)
{
    json_array_append_new(h->placed, json_pack("{ss ss sb}", "contract", contract, "by", by,
                                               "register", is_register));
    if (!h->given->json) {
        printf("%s is held in %s by %s\n", h->who, contract, by);
    }
}

static err place_in_register(struct holding *h)
{
    json_t *arguments =
        json_pack("{ss ss*}", "who", h->who, "grounds", given_value(h->given, "grounds"));
    TRY(hold_event_submit((struct hold_event){&h->holds.law, h->custodian, "place", arguments},
                          NULL));
    add_placed(h, h->holds.name, h->custodian, true);
    return err_ok();
}

static err report_if_uncovered(void *ctx, struct law *law)
{
    struct holding *h = ctx;
    char repair[UPGRADE_COMMAND_SIZE];
    bool covered = false;
    TRY(hold_register_covers(&h->holds, law, &covered));
    if (covered) {
        return err_ok();
    }
    json_array_append_new(h->unprotected, json_string(law->name));
    TRY(upgrade_command(law, h->holds.name, repair));
    report_error("the hold does not cover %s, because a version of it does not read %s. Replace it "
                 "from its first day with %s; the hold then counts there too",
                 law->name, h->holds.name, repair);
    return err_ok();
}

/* ---- without a register ---- */

/* DENIED: the profile has no custodian of that contract. */
static err place_own(struct holding *h, struct law *law)
{
    const char *named = given_value(h->given, "as");
    json_auto_t *placers = json_array();
    TRY(hold_find_placers(law, placers));
    JSON_EACH (party, placers) {
        const char *placer = json_string_value(party);
        if (named == NULL || strcmp(named, placer) == 0) {
            json_t *arguments = json_pack("{ss}", "who", h->who);
            TRY(hold_event_submit((struct hold_event){law, placer, "place_hold", arguments}, NULL));
            add_placed(h, law->name, placer, false);
            return err_ok();
        }
    }
    return err_fail(&h->session.why, ERR_DENIED, "this profile cannot place a hold there");
}

/* A paused contract must not stop the rest. */
static err place_in_contract(void *ctx, struct law *law)
{
    struct holding *h = ctx;
    bool deletes_nothing = false;
    TRY(hold_register_covers(&h->holds, law, &deletes_nothing));
    const err e = deletes_nothing ? err_ok() : place_own(h, law);
    if (!err_is(e, ERR_DENIED) && !err_is(e, ERR_CONFLICT)) {
        return e;
    }
    json_array_append_new(h->unprotected, json_string(law->name));
    report_error("her rows in %s are not kept until one of its custodians holds her: %s", law->name,
                 h->session.why.text);
    return err_ok();
}

/* ---- the command ---- */

static void report(const struct holding *h)
{
    if (!h->holds.found) {
        report_warning("this ledger has no register of holds, so %s can read these holds%s. The "
                       "first `retention run` after the upgrade copies them into the register",
                       h->who,
                       given_has(h->given, "grounds") ? ", and --grounds is not stored" : "");
    }
    if (h->given->json) {
        show_json_line(json_pack("{ss sO sO}", "who", h->who, "placed", h->placed, "unprotected",
                                 h->unprotected));
    }
}

static err hold(struct holding *h)
{
    struct session *s = &h->session;
    if (!name_party_valid(bytes_text(h->who))) {
        return err_fail(&s->why, ERR_INVALID, "'%s' is not a party name", h->who);
    }
    TRY(hold_register_find(s, given_value(h->given, "register"), &h->holds));
    TRY(h->holds.found ? choose_custodian(h) : require_retention(h));
    if (!given_has(h->given, "force")) {
        TRY(require_known(h));
    }
    if (h->holds.found) {
        TRY(place_in_register(h));
    }
    TRY(hold_each_contract(s, h, h->holds.found ? report_if_uncovered : place_in_contract));
    if (json_array_size(h->placed) == 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "no hold was placed: no contract with a retention period has this profile "
                        "as a custodian");
    }
    report(h);
    return err_ok();
}

static int run(const struct given *g)
{
    struct holding h = {.given = g, .who = g->arguments[0]};
    const int code = session_open(g, &h.session);
    if (code != EXIT_DONE) {
        return code;
    }
    h.placed = json_array();
    h.unprotected = json_array();
    const err e = hold(&h);
    json_decref(h.placed);
    json_decref(h.unprotected);
    hold_register_done(&h.holds);
    return session_finish(&h.session, e, EXIT_DONE);
}

const struct command RETENTION_HOLD = {
    "retention hold",
    "PARTY",
    1,
    1,
    "Place a legal hold, which keeps a person's rows and history\n\n"
    "The hold goes into the register of holds, where only you read it. It exits with 1\n"
    "if a contract does not read the register. Until a ledger has the register, each\n"
    "contract gets a hold of its own, which she can read. It is safe to run this again.",
    OPTIONS,
    "  concordat retention hold lea.martin --grounds 2027/114\n",
    run};
