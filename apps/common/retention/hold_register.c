#include "apps/common/retention/hold_register.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/retention.h"
#include "base/require.h"
#include "input/json_access.h"
#include "proto/chunks.h"
#include "proto/methods.h"
#include "rules/host/lookup.h"

enum { RELEASE_PEOPLE_MAX = 500 }; /* as the template declares */

/* ---- finding it ---- */

/* Whether the program declares or uses the table `on_hold` of that contract. */
static bool has_on_hold(const struct rules_program *program, struct bytes owner)
{
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        const struct rules_table_facts *table = rules_program_table(program, i);
        if (bytes_equal(table->name, bytes_text("on_hold")) && bytes_equal(table->owner, owner)) {
            return true;
        }
    }
    return false;
}

static bool has_event(const struct rules_program *program, const char *name)
{
    return rules_program_event_find(program, bytes_text(name)) != NULL;
}

bool hold_register_is(const struct rules_program *program)
{
    return has_on_hold(program, rules_program_facts(program)->contract) &&
           has_event(program, "place") && has_event(program, "lift") &&
           has_event(program, "release");
}

/* Sets the name if this contract is a register. */
static err consider(struct session *s, const char *contract, struct hold_register *r)
{
    struct law law;
    arena_reset(&s->arena);
    TRY(law_load_version(s, contract, 0, &law));
    const bool is_register = hold_register_is(law.programs[0]);
    law_done(&law);
    if (is_register && r->name[0] != '\0') {
        return err_fail(&s->why, ERR_INVALID,
                        "%s and %s are both registers of holds; choose one with --register",
                        r->name, contract);
    }
    if (is_register) {
        snprintf(r->name, sizeof r->name, "%s", contract);
    }
    return err_ok();
}

err hold_register_find(struct session *s, const char *named, struct hold_register *ret)
{
    *ret = (struct hold_register){.found = false};
    json_auto_t *names = json_array();
    err e = named != NULL ? consider(s, named, ret) : law_list_names(s, names);
    for (size_t i = 0; i < json_array_size(names) && !failed(e); i++) {
        e = consider(s, json_string_value(json_array_get(names, i)), ret);
    }
    TRY(e);
    if (ret->name[0] == '\0') {
        return named == NULL ? err_ok()
                             : err_fail(&s->why, ERR_INVALID,
                                        "--register: %s is not from the template `holds`", named);
    }
    TRY(law_load(s, ret->name, &ret->law));
    ret->found = true;
    return err_ok();
}

void hold_register_done(struct hold_register *r)
{
    law_done(&r->law);
    r->found = false;
}

err hold_register_covers(const struct hold_register *r, struct law *law, bool *ret)
{
    const struct rules_program *program = NULL;
    bool covers = true;
    TRY(law_in_force(law, INT32_MAX, &program)); /* which fetches the dates */
    for (size_t i = 0; i < law->date_count && covers; i++) {
        TRY(law_in_force(law, law->dates[i].effective, &program));
        covers = !retention_is_supported(program) ||
                 (r->found && has_on_hold(program, bytes_text(r->name)));
    }
    *ret = covers;
    return err_ok();
}

err hold_register_has_holds(const struct hold_register *r, bool *ret)
{
    struct hold_count count = {0};
    if (r->found) {
        TRY(retention_count_holds(&r->law, &count));
    }
    *ret = count.holds > 0 || count.is_hidden;
    return err_ok();
}

/* ---- roles ---- */

static bool contains(const json_t *parties, const char *party)
{
    for (size_t i = 0; i < json_array_size(parties); i++) {
        if (strcmp(json_string_value(json_array_get(parties, i)), party) == 0) {
            return true;
        }
    }
    return false;
}

json_t *hold_role_signers(const struct law *law, enum hold_role role)
{
    const struct bytes prefix = bytes_text(role == HOLD_CUSTODIAN ? "custodian_" : "archivist_");
    json_t *parties = json_array();
    for (size_t i = 0; rules_role_name(law_today(law), i).size > 0; i++) {
        const struct bytes name = rules_role_name(law_today(law), i);
        const struct bytes holder = rules_party_in_role(law_today(law), name);
        char party[NAME_BYTES_MAX + 1];
        snprintf(party, sizeof party, "%.*s", (int)holder.size, (const char *)holder.data);
        if (bytes_has_prefix(name, prefix) && !contains(parties, party) &&
            profile_key_path(&law->session->profile, party) != NULL) {
            json_array_append_new(parties, json_string(party));
        }
    }
    return parties;
}

json_t *hold_register_parties(const struct hold_register *r, enum hold_role role)
{
    return r->found ? hold_role_signers(&r->law, role) : json_array();
}

/* ---- release ---- */

/* Reads the emitted event `released` from the record of a `release`. */
struct answer {
    struct session *session;
    uint64_t position;
    json_t *released;
    struct arena arena;
    struct chunks chunks;
    bool found, done;
    err failure;
};

/* ["emit", clause, line, name, {fields}] */
static void take_effects(struct answer *a, struct bytes text)
{
    json_auto_t *effects = json_loadb((const char *)text.data, text.size, 0, NULL);
    JSON_EACH (effect, effects) {
        const char *kind = json_string_value(json_array_get(effect, 0));
        const char *name = json_string_value(json_array_get(effect, 3));
        const json_t *people = json_object_get(json_array_get(effect, 4), "people");
        if (kind == NULL || name == NULL || strcmp(kind, "emit") != 0 ||
            strcmp(name, "released") != 0) {
            continue;
        }
        a->found = json_is_array(people);
        for (size_t k = 0; k < json_array_size(people); k++) {
            json_object_set(a->released, json_string_value(json_array_get(people, k)), json_true());
        }
    }
}

static void on_message(void *ctx, struct bytes message)
{
    struct answer *a = ctx;
    struct watch_reply *reply = NULL;
    if (failed(a->failure)) {
        return;
    }
    arena_reset(&a->arena);
    a->failure = chunks_watch_decode(&a->chunks, message, &a->arena, &reply, &a->session->why);
    for (size_t i = 0; !failed(a->failure) && i < reply->entry_count; i++) {
        if (reply->entries[i].position == a->position) {
            take_effects(a, reply->entries[i].effects);
        }
    }
}

static void on_done(void *ctx, const struct client_result *result)
{
    struct answer *a = ctx;
    a->done = true;
    if (result->end != CLIENT_ANSWERED && !failed(a->failure) && !a->found) {
        a->failure =
            err_fail(&a->session->why, result->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
                     "%s: %.300s", result->node, result->text);
    }
}

static void watch_once(struct answer *a, const char *contract)
{
    struct session *s = a->session;
    const struct watch_request q = {.from_position = a->position,
                                    .contract = bytes_text(contract),
                                    .until_now = true,
                                    .chunks = true};
    a->done = false;
    a->failure = err_ok();
    chunks_init(&a->chunks);
    watch_request_encode(&q, &s->request);
    client_start(s->client, &(struct client_call){.path = METHOD_WATCH,
                                                  .message = buf_bytes(&s->request),
                                                  .on_message = on_message,
                                                  .on_done = on_done,
                                                  .ctx = a});
    while (!a->done) {
        client_turn(s->client, NS_PER_S);
    }
    buf_clear(&s->request);
    chunks_done(&a->chunks);
}

/* Frees `people`. */
static err release_batch(struct hold_register *r, const char *archivist, json_t *people,
                         json_t *released)
{
    struct session *s = r->law.session;
    struct answer a = {.session = s, .released = released};
    TRY(hold_event_submit(
        (struct hold_event){&r->law, archivist, "release", json_pack("{so}", "people", people)},
        &a.position));
    arena_init(&a.arena, SESSION_ARENA);
    /* The client does not retry a stream. */
    for (size_t i = 0; i == 0 || (i <= s->profile.node_count && err_is(a.failure, ERR_TIMEOUT));
         i++) {
        watch_once(&a, r->name);
    }
    arena_done(&a.arena);
    TRY(a.failure);
    return a.found ? err_ok()
                   : err_fail(&s->why, ERR_DENIED,
                              "this profile cannot read the answer of %s; its certificate must "
                              "name %s (`concordat certificate new --party`)",
                              r->name, archivist);
}

err hold_register_release(struct hold_register *r, const char *archivist, json_t *people,
                          json_t *released)
{
    require(r->found);
    require(people != released);
    for (void *at = json_object_iter(people); at != NULL;) {
        json_t *batch = json_array();
        for (; at != NULL && json_array_size(batch) < RELEASE_PEOPLE_MAX;
             at = json_object_iter_next(people, at)) {
            json_array_append_new(batch, json_string(json_object_iter_key(at)));
        }
        TRY(release_batch(r, archivist, batch, released));
    }
    return err_ok();
}

/* ---- a contract's own holds ---- */

/* `share_hold` comes last, so that an interruption never leaves a hold that counts as shared. */
static err copy_hold(struct hold_register *r, struct law *law, const json_t *hold,
                     const json_t *custodians)
{
    const char *placer = json_get_text_or_null(hold, "signer");
    const char *custodian =
        contains(custodians, placer) ? placer : json_string_value(json_array_get(custodians, 0));
    json_t *arguments = json_pack("{sO}", "who", json_object_get(hold, "who"));
    TRY(hold_event_submit((struct hold_event){&r->law, custodian, "place", arguments}, NULL));
    return hold_event_submit(hold_event_for(law, "share_hold", hold), NULL);
}

err hold_register_copy(struct hold_register *r, struct law *law, bool dry_run, size_t *ret_count)
{
    json_auto_t *custodians = hold_register_parties(r, HOLD_CUSTODIAN);
    json_auto_t *holds = json_array();
    const bool can_share =
        json_array_size(custodians) > 0 && has_event(law_today(law), "share_hold");
    err e = can_share ? hold_list_own(law, holds) : err_ok();
    *ret_count = 0;
    for (size_t i = 0; i < json_array_size(holds) && !failed(e); i++) {
        const json_t *hold = json_array_get(holds, i);
        if (!json_get_bool(hold, "shared")) {
            e = dry_run ? err_ok() : copy_hold(r, law, hold, custodians);
            *ret_count += !failed(e);
        }
    }
    return e;
}
