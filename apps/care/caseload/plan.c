#include "apps/care/caseload/plan.h"

#include <stdlib.h>

#include "base/hex.h"
#include "base/mem.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "input/csv_cell.h"
#include "input/json_access.h"

#define COMMITMENT_TAG "concordat/caseload/v2\n"
#define PLAN_ARENA ((size_t)4 << 30)

enum { EVENTS_STEP = 1024, SALT_SIZE = 32 };

struct planned_event *case_plan_add(struct case_plan *p, const struct case_record *record,
                                    enum scheme_part part, const char *action, json_t *args)
{
    require(args != NULL);
    if (p->count % EVENTS_STEP == 0) {
        p->events = mem_resize(p->events, p->count + EVENTS_STEP, sizeof *p->events);
    }
    p->events[p->count] = (struct planned_event){.part = part,
                                                 .action = action,
                                                 .args = args,
                                                 .client = record->client,
                                                 .line = record->line};
    return &p->events[p->count++];
}

bool case_plan_compare(json_t *fields, const char *field, const char *old, const char *new)
{
    const bool differs = strcmp(old, new) != 0;
    if (differs) {
        json_array_append_new(fields, json_pack("{ss ss? ss?}", "field", field, "old",
                                                old[0] == '\0' ? NULL : old, "new",
                                                new[0] == '\0' ? NULL : new));
    }
    return differs;
}

bool case_plan_change(struct case_plan *p, const struct case_record *record, struct change change)
{
    if (json_array_size(change.fields) == 0) {
        json_decref(change.fields);
        return false;
    }
    const char *held_back = p->overwrite ? NULL : change.doubt;
    p->has_doubts |= held_back != NULL && (change.is_addition || !p->only_new);
    if (held_back == NULL && p->only_new && !change.is_addition) {
        held_back = "--only-new was given";
    }
    json_array_append_new(p->changes,
                          json_pack("{sI ss ss so ss*}", "line", (json_int_t)record->line, "what",
                                    change.what, "id", change.id, "fields", change.fields,
                                    "held_back", held_back));
    p->held_back += held_back != NULL;
    p->needs_reason |= held_back == NULL && !change.is_addition && p->reason == NULL;
    return held_back == NULL;
}

struct plan_mark case_plan_mark(const struct case_plan *p)
{
    return (struct plan_mark){p->count, json_array_size(p->changes), p->needs_reason,
                              p->affects_claims};
}

void case_plan_hold_back(struct case_plan *p, struct plan_mark mark, const char *why)
{
    while (p->count > mark.events) {
        json_decref(p->events[--p->count].args);
    }
    for (size_t i = mark.changes; i < json_array_size(p->changes); i++) {
        json_t *change = json_array_get(p->changes, i);
        if (json_object_get(change, "held_back") == NULL) {
            json_set_text(change, "held_back", why);
            p->held_back++;
        }
    }
    p->has_doubts |= !p->only_new;
    p->needs_reason = mark.needs_reason;
    p->affects_claims = mark.affects_claims;
}

const char *case_plan_commit(struct case_plan *p, const struct case_record *record, const char *id)
{
    uint8_t salt[SALT_SIZE];
    uint8_t digest[SHA256_SIZE];
    char texts[3][(2 * SHA256_SIZE) + 1];
    uint8_t rows_digest[SHA256_SIZE];
    struct sha256 hash = *record->client->rows;
    sha256_end(&hash, rows_digest);
    random_bytes(salt, sizeof salt);
    sha256_init(&hash);
    sha256_add_bytes(&hash, bytes_text(COMMITMENT_TAG));
    sha256_add(&hash, salt, sizeof salt);
    sha256_add(&hash, rows_digest, sizeof rows_digest);
    sha256_end(&hash, digest);
    hex_encode(bytes_of(digest, sizeof digest), texts[0]);
    hex_encode(bytes_of(salt, sizeof salt), texts[1]);
    hex_encode(bytes_of(rows_digest, sizeof rows_digest), texts[2]);
    csv_put_quoted(bytes_text(id), &p->salts);
    buf_printf(&p->salts, ";%s;%s;%s\r\n", texts[0], texts[1], texts[2]);
    return arena_text(&p->arena, bytes_text(texts[0]));
}

/* An empty cell withdraws nothing: most exports simply lack the date. */
static void plan_death(struct case_plan *p, const struct case_record *client)
{
    const struct fact *died = client->facts[CASE_DIED];
    const bool is_new = json_object_get(p->recorded->parties, client->key) == NULL;
    struct change change = {"client", client->key, json_array(), NULL, is_new};
    case_plan_compare(change.fields, "died",
                      json_get_text(json_object_get(p->recorded->deaths, client->key), "day"),
                      died->text);
    if (case_plan_change(p, client, change)) {
        case_plan_add(p, client, SCHEME_MANDATES, "note_death",
                      json_pack("{ss ss}", "holder", client->key, "died", died->text));
        p->affects_claims |= !is_new;
    }
}

/* The set of those who have a budget of this funder, as a new object. As for `grant`, one that is
 * amended to zero does not count. */
static json_t *own_clients(const struct recorded *r)
{
    json_t *clients = json_object();
    const char *id;
    const json_t *budget;
    json_object_foreach(r->budgets, id, budget)
    {
        if (json_get_int(budget, "granted") != 0) {
            json_object_set_new(clients, json_get_text(budget, "holder"), json_true());
        }
    }
    return clients;
}

/* The office approves agreements for the city's clients, but does not read their budgets. It can
 * only rule out the names of funders that work alone. */
static bool may_be_of_city(const struct case_plan *p, const char *party)
{
    const char *dot = strrchr(party, '.');
    return p->serves_city && (dot == NULL || json_object_getn(p->recorded->admitted, party,
                                                              (size_t)(dot - party)) == NULL);
}

/* Whether an event from this one on needs no earlier record of its client. */
static bool enters_something(const struct case_plan *p, size_t first)
{
    for (size_t i = first; i < p->count; i++) {
        const char *action = p->events[i].action;
        if (strcmp(action, "enter_agreement") == 0 || strcmp(action, "attest") == 0 ||
            strcmp(action, "note_death") == 0) {
            return true;
        }
    }
    return false;
}

/* `grant` rejects another funder's client, but the other contracts do not know the budgets. */
static void check_client(struct case_plan *p, const struct case_record *client, const json_t *own)
{
    const bool is_in_full = client->facts[CASE_CLIENT]->number != 0;
    if (is_in_full && client->budgets == NULL && json_object_get(own, client->key) == NULL &&
        !may_be_of_city(p, client->key)) {
        find_fault(p->findings, PLAN_AT(p, client), bytes_text(client->key),
                   "you have no budget for this client, so you cannot enter her agreement, "
                   "representative or death; check the client's id, or add her budget to the file");
    }
}

/* The rows by holder and id, as a new object. */
static json_t *budgets_by_holder(const struct recorded *r)
{
    json_t *holders = json_object();
    const char *id;
    json_t *budget;
    json_object_foreach(r->budgets, id, budget)
    {
        const char *holder = json_get_text(budget, "holder");
        if (json_object_get(holders, holder) == NULL) {
            json_object_set_new(holders, holder, json_object());
        }
        json_object_set(json_object_get(holders, holder), id, budget);
    }
    return holders;
}

static void plan_client(struct case_plan *p, const struct case_record *client, json_t *budgets)
{
    p->totals.clients++;
    case_plan_budgets(p, client, budgets);
    for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
        p->totals.agreements++;
        case_plan_agreement(p, a);
    }
    for (const struct case_record *m = client->mandates; m != NULL; m = m->next) {
        p->totals.mandates++;
        case_plan_mandate(p, m);
    }
    if (client->facts[CASE_MOVES_TO] != NULL) {
        case_plan_move(p, client);
    }
    if (client->facts[CASE_DIED] != NULL) {
        plan_death(p, client);
    }
}

static const char *pair_of(struct case_plan *p, const char *holder, const char *caregiver)
{
    return arena_printf(&p->arena, "%s %s", holder, caregiver);
}

/* Under a new number, the same days could be claimed once for each agreement. */
static void report_second_agreements(struct case_plan *p)
{
    json_auto_t *newest = json_object();
    const char *id;
    const json_t *agreement;
    json_object_foreach(p->recorded->agreements, id, agreement)
    {
        const json_t *wordings = json_object_get(agreement, "wordings");
        json_t *w = json_array_get(wordings, json_array_size(wordings) - 1);
        json_object_set(newest,
                        pair_of(p, json_get_text(w, "holder"), json_get_text(w, "caregiver")), w);
    }
    for (const struct case_record *c = p->file->clients; c != NULL; c = c->next) {
        for (const struct case_record *a = c->agreements; a != NULL; a = a->next) {
            const struct fact *const *facts = a->wordings->facts;
            const json_t *other =
                json_object_get(newest, pair_of(p, c->key, facts[CASE_CAREGIVER]->text));
            if (other != NULL && json_object_get(p->recorded->agreements, a->key) == NULL &&
                recorded_day(other, "until") >= facts[CASE_AGREEMENT_FIRST]->number) {
                find_warning(p->findings, PLAN_AT(p, a), bytes_text(json_get_text(other, "id")),
                             "the client already has this agreement with the same caregiver; if it "
                             "is the one that is meant, write id: and its id as the number");
            }
        }
    }
}

void case_plan_make(struct case_plan *p)
{
    require(p->findings->fault_count == 0);
    arena_init(&p->arena, PLAN_ARENA);
    buf_init(&p->salts, CASELOAD_BYTES_MAX);
    p->changes = json_array();
    p->moves = json_array();
    p->unmanaged = json_array();
    report_second_agreements(p);
    json_auto_t *own = own_clients(p->recorded);
    json_auto_t *budgets = budgets_by_holder(p->recorded);
    for (const struct case_record *client = p->file->clients; client != NULL;
         client = client->next) {
        const size_t first = p->count;
        plan_client(p, client, json_object_get(budgets, client->key));
        if (enters_something(p, first)) {
            check_client(p, client, own);
        }
    }
}

void case_plan_done(struct case_plan *p)
{
    for (size_t i = 0; i < p->count; i++) {
        json_decref(p->events[i].args);
    }
    free(p->events);
    json_decref(p->changes);
    json_decref(p->moves);
    json_decref(p->unmanaged);
    buf_done(&p->salts);
    arena_done(&p->arena);
    *p = (struct case_plan){0};
}
