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

bool change_needs_reason(const struct change *change)
{
    return change->doubt != NULL || days_exist(days_shared(change->days, change->decided));
}

/* How the change alters the past, or NULL. */
static const char *past_text(struct arena *a, const struct change *change)
{
    const struct days reached = days_shared(change->days, change->decided);
    if (!days_exist(reached)) {
        return change->doubt;
    }
    return arena_printf(a, "this reaches claimed or paid days from %s to %s",
                        case_day_text(a, reached.first), case_day_text(a, reached.before - 1));
}

bool case_plan_change(struct case_plan *p, const struct case_record *record, struct change change)
{
    if (json_array_size(change.fields) == 0) {
        json_decref(change.fields);
        return false;
    }
    json_array_append_new(p->changes,
                          json_pack("{sI ss ss ss* so ss*}", "line", (json_int_t)record->line,
                                    "what", change.what, "id", change.id, "client",
                                    record->client != NULL ? record->client->key : NULL, "fields",
                                    change.fields, "past", past_text(&p->arena, &change)));
    p->needs_reason |= change_needs_reason(&change) && p->reason == NULL;
    p->affects_claims |= days_exist(days_shared(change.days, change.decided));
    return true;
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

/* An empty cell withdraws a death, and a file without that column says nothing. */
static void plan_death(struct case_plan *p, const struct case_record *client)
{
    const struct fact *died = client->facts[CASE_DIED];
    const json_t *was = json_object_get(p->recorded->deaths, client->key);
    const int64_t day = died != NULL ? died->number : CIVIL_DAY_MAX;
    const struct change change = {.what = "client",
                                  .id = client->key,
                                  .fields = json_array(),
                                  .days = days_between(recorded_day(was, "day") + 1, day + 1),
                                  .decided = p->claimed_days,
                                  .doubt = day > recorded_day(was, "day") ? "her death is recorded"
                                                                          : NULL};
    case_plan_compare(change.fields, "died", json_get_text(was, "day"),
                      died != NULL ? died->text : "");
    if (case_plan_change(p, client, change)) {
        case_plan_add(
            p, client, SCHEME_MANDATES, "note_death",
            json_pack("{ss ss*}", "holder", client->key, "died", died != NULL ? died->text : NULL));
        p->affects_claims |= days_exist(p->claimed_days);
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

/* The recorded budgets or agreements by holder and id, as a new object. */
static json_t *by_holder(json_t *records)
{
    json_t *holders = json_object();
    const char *id;
    json_t *one;
    json_object_foreach(records, id, one)
    {
        const json_t *wording = json_array_get(json_object_get(one, "wordings"), 0);
        const char *holder = json_get_text(wording != NULL ? wording : one, "holder");
        if (json_object_get(holders, holder) == NULL) {
            json_object_set_new(holders, holder, json_object());
        }
        json_object_set(json_object_get(holders, holder), id, one);
    }
    return holders;
}

static void find_decided_days(struct case_plan *p, json_t *budgets)
{
    const char *id;
    const json_t *budget;
    p->opened_days = p->claimed_days = (struct days){0};
    json_object_foreach(budgets, id, budget)
    {
        p->opened_days = days_joined(p->opened_days, case_plan_opened_days(budget));
        p->claimed_days = days_joined(p->claimed_days, claimed_from_budget(&p->claimed, id));
    }
}

static void plan_client(struct case_plan *p, const struct case_record *client, json_t *budgets,
                        json_t *agreements)
{
    p->totals.clients++;
    find_decided_days(p, budgets);
    case_plan_omitted(p, client, budgets, agreements);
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
    if (client->facts[CASE_DIED] != NULL || p->file->has[CASE_DIED]) {
        plan_death(p, client);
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
    json_auto_t *own = own_clients(p->recorded);
    json_auto_t *budgets = by_holder(p->recorded->budgets);
    json_auto_t *agreements = by_holder(p->recorded->agreements);
    for (const struct case_record *client = p->file->clients; client != NULL;
         client = client->next) {
        const size_t first = p->count;
        plan_client(p, client, json_object_get(budgets, client->key),
                    json_object_get(agreements, client->key));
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
    claimed_done(&p->claimed);
    buf_done(&p->salts);
    arena_done(&p->arena);
    *p = (struct case_plan){0};
}
