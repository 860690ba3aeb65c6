/* concordat directory propose-party: a name for a newcomer, and the people whom she resembles. */
#include "apps/common/commands.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "apps/common/directory/directory_command.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/people/counterparties.h"
#include "cli/common/show.h"
#include "input/iban.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/persons.h"

static const struct option OPTIONS[] = {
    {"name", "TEXT", "list the people who have this name", false},
    {"iban", "IBAN", "list the people who have this account", false},
    {"prefix", "TEXT", "what precedes the number; default: the usual one in the list", false},
    OWNER_OPTION,
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

enum { SIMILAR_MAX = 10, NUMBER_DIGITS_MAX = 9, CANDIDATES = 100, ROUNDS_MAX = 100 };

struct proposal {
    struct directory_command *command;
    struct list_in_force list;
    char owner[PARTY_SIZE], iban[IBAN_SIZE], party[PARTY_SIZE];
    struct name_words name;
    json_t *series;  /* by prefix, how many people of a sample have it */
    json_t *similar; /* [{party, name, same_name, same_iban}] */
};

/* `town.c1001` has the prefix `town.c`, and `sun.m17a` has `sun.m`. */
static void count_name(void *context, const char *party)
{
    const struct proposal *p = context;
    const char *dot = strrchr(party, '.');
    const char *number = dot == NULL ? "" : dot + strcspn(dot, "0123456789");
    if (!isdigit((unsigned char)*number) || strspn(number, "0123456789") > NUMBER_DIGITS_MAX) {
        return;
    }
    const size_t size = (size_t)(number - party);
    const json_int_t count = json_integer_value(json_object_getn(p->series, party, size));
    json_object_setn_new(p->series, party, size, json_integer(count + 1));
}

static bool has_name(const struct proposal *p, const char *name)
{
    return p->name.count > 0 && name_words_match(&p->name, name) &&
           name_words_of_search(name).count == p->name.count;
}

static bool is_similar(const struct proposal *p, const char *party)
{
    bool found = false;
    for (size_t i = 0; i < json_array_size(p->similar); i++) {
        const json_t *one = json_object_get(json_array_get(p->similar, i), "party");
        found |= strcmp(json_string_value(one), party) == 0;
    }
    return found;
}

static void compare_person(void *context, const char *party)
{
    const struct proposal *p = context;
    const struct index_row *row = index_listed(index_versions(p->list.stored.index, party));
    char iban[IBAN_SIZE];
    if (row == NULL || json_array_size(p->similar) == SIMILAR_MAX || is_similar(p, party)) {
        return;
    }
    iban_compact(row->person.cells[PEOPLE_IBAN], iban);
    const char *name = row->person.cells[PEOPLE_NAME];
    const bool same_name = has_name(p, name);
    const bool same_iban = iban[0] != '\0' && strcmp(iban, p->iban) == 0;
    if (same_name || same_iban) {
        json_array_append_new(p->similar, json_pack("{ss so sb sb}", "party", party, "name",
                                                    show_text(bytes_text(name)), "same_name",
                                                    same_name, "same_iban", same_iban));
    }
}

static bool compare_namesake(void *context, const char *party)
{
    const struct proposal *p = context;
    compare_person(context, party);
    return json_array_size(p->similar) < SIMILAR_MAX;
}

/* People who came from another service keep its names, and those must not be continued here. */
static bool is_foreign(const struct proposal *p, const json_t *contracts, const char *prefix)
{
    const struct bytes space = bytes_of(prefix, (size_t)(strrchr(prefix, '.') - prefix));
    bool foreign = false;
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        const char *contract = json_string_value(json_array_get(contracts, i));
        foreign |=
            bytes_equal(space, bytes_text(contract)) && strcmp(contract, p->command->law.name) != 0;
    }
    return foreign;
}

static err choose_prefix(const struct proposal *p, char ret[PARTY_SIZE])
{
    json_auto_t *contracts = json_array();
    const err e = law_list_names(&p->command->session, contracts);
    json_int_t most = 0;
    const char *prefix;
    json_t *series;
    snprintf(ret, PARTY_SIZE, "%s.m", p->command->law.name);
    json_object_foreach(p->series, prefix, series)
    {
        const json_int_t count = json_integer_value(series);
        if (count > most && !is_foreign(p, contracts, prefix)) {
            most = count;
            snprintf(ret, PARTY_SIZE, "%s", prefix);
        }
    }
    return e;
}

/* Whoever signs an event may ask the node about names for it. Empty if the owner signs none. */
static struct bytes event_of_owner(const struct proposal *p)
{
    const struct rules_program *program = law_today(&p->command->law);
    for (size_t i = 0; i < rules_program_facts(program)->event_count; i++) {
        const struct rules_event_facts *event = rules_program_event(program, i);
        if (event->signer_count == 1 && bytes_equal(event->signers[0], bytes_text(p->owner))) {
            return event->name;
        }
    }
    return bytes_text("");
}

/* Sets to true the candidates that are registered, or occur in another contract. */
static err mark_taken(const struct proposal *p, json_t *candidates)
{
    struct session *s = &p->command->session;
    struct bytes names[CANDIDATES];
    struct check_names_request q = {bytes_text(p->command->law.name), event_of_owner(p), names, 0};
    struct check_names_reply *reply = NULL;
    struct bytes answer;
    for (void *at = json_object_iter(candidates); at != NULL;
         at = json_object_iter_next(candidates, at)) {
        names[q.name_count++] = bytes_text(json_object_iter_key(at));
    }
    if (q.action.size == 0) {
        return err_fail(&s->why, ERR_DENIED, "%s signs no event of %s alone, so cannot add people",
                        p->owner, p->command->law.name);
    }
    check_names_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_CHECK_NAMES, &answer));
    TRY(check_names_reply_decode(answer, &s->arena, &reply, &s->why));
    for (size_t i = 0; i < reply->taken_count; i++) {
        json_object_setn_new(candidates, (const char *)reply->taken[i].data, reply->taken[i].size,
                             json_true());
    }
    return err_ok();
}

/* An erased person has left the list, but not its entries on the ledger. */
static err take_first_free(struct proposal *p, json_t *candidates)
{
    const char *party;
    json_t *is_used;
    TRY(counterparties_among(&p->command->law, candidates));
    TRY(mark_taken(p, candidates));
    json_object_foreach(candidates, party, is_used)
    {
        if (json_is_true(is_used)) {
            continue;
        }
        TRY(directory_command_check_party(p->command, party));
        TRY(in_force_read_entries(&p->list, party));
        if (registry_entries_find(&p->list.entries, party) == NULL) {
            snprintf(p->party, sizeof p->party, "%s", party);
            break;
        }
    }
    return err_ok();
}

static err find_party(struct proposal *p, const char *prefix)
{
    int64_t number = index_highest_number(p->list.stored.index, prefix);
    /* The next number is usually free, and each candidate costs the node a search. */
    for (size_t round = 0, count = 1; round < ROUNDS_MAX; round++, count = CANDIDATES) {
        json_auto_t *candidates = json_object();
        for (size_t i = 0; i < count; i++) {
            char party[2 * PARTY_SIZE];
            snprintf(party, sizeof party, "%s%lld", prefix, (long long)++number);
            json_object_set_new(candidates, party, json_false());
        }
        const err e = take_first_free(p, candidates);
        if (failed(e) || p->party[0] != '\0') {
            return e;
        }
    }
    return err_fail(&p->command->session.why, ERR_LIMIT,
                    "the numbers up to %s%lld are in use; store a list that has all members",
                    prefix, (long long)number);
}

static err survey(struct proposal *p)
{
    struct directory_command *c = p->command;
    char prefix[PARTY_SIZE];
    TRY(law_compile(&c->law));
    TRY(directory_command_owner(c, p->owner));
    TRY(in_force_find(&c->law, &c->folder, p->owner, &p->list));
    p->list.stored.quick = true;
    TRY(stored_list_open(&p->list.stored));
    if (!p->list.registration.registered) {
        TRY(stored_list_refresh(&p->list.stored));
    }
    index_sample_people(p->list.stored.index, count_name, p);
    if (p->iban[0] != '\0') {
        index_each_with_iban(p->list.stored.index, p->iban, compare_person, p);
    }
    if (p->name.count > 0) {
        index_search(p->list.stored.index, &p->name, compare_namesake, p);
    }
    TRY(stored_list_status(&p->list.stored));
    if (given_has(c->given, "prefix")) {
        snprintf(prefix, sizeof prefix, "%s", given_value(c->given, "prefix"));
    } else {
        TRY(choose_prefix(p, prefix));
    }
    return find_party(p, prefix);
}

static void show_proposal(const struct proposal *p)
{
    if (p->command->given->json) {
        show_json_line(json_pack("{ss sO}", "party", p->party, "similar", p->similar));
        return;
    }
    puts(p->party);
    JSON_EACH (person, p->similar) {
        report_warning("%s has the same %s", json_get_text_or_null(person, "party"),
                       json_get_bool(person, "same_name") ? "name" : "IBAN");
    }
}

static err propose(struct directory_command *c)
{
    const char *name = given_value(c->given, "name");
    const char *iban = given_value(c->given, "iban");
    struct proposal p = {.command = c,
                         .name = name_words_of_search(name == NULL ? "" : name),
                         .series = json_object(),
                         .similar = json_array()};
    iban_compact(iban == NULL ? "" : iban, p.iban);
    const err e = survey(&p);
    if (!failed(e)) {
        show_proposal(&p);
    }
    in_force_done(&p.list);
    json_decref(p.series);
    json_decref(p.similar);
    return e;
}

static int run(const struct given *g)
{
    return directory_command_run(g, g->arguments[0], propose);
}

const struct command DIRECTORY_PROPOSE_PARTY = {
    "directory propose-party",
    "CONTRACT",
    1,
    1,
    "Propose a party name for a newcomer\n\n"
    "It has the number after the highest that your list ever had, skipping names that are\n"
    "in use on the ledger. Nothing is reserved or stored. Up to ten listed people with the\n"
    "same name or account are shown, since she may be in the list already.",
    OPTIONS,
    "  concordat directory propose-party solar.roq --name 'Anne Roux'\n",
    run};
