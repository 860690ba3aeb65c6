#include "apps/care/caseload/same_person.h"

#include "apps/common/directory/commitment.h"
#include "apps/common/people/name_words.h"
#include "input/json_access.h"

/* A caregiver of a client, and the row of the file that a fault is reported for. */
struct caregiver {
    struct case_plan *plan;
    const struct people *people;
    const struct case_record *client, *row;
    const char *party;
};

bool same_person_names_equal(const char *one, const char *other)
{
    const struct name_words of_one = name_words_of_search(one);
    const struct name_words of_other = name_words_of_search(other);
    return name_words_match(&of_one, other) && name_words_match(&of_other, one);
}

static bool has_word(const struct name_words *name, const char *word)
{
    const bool is_initial = word[1] == '\0';
    for (size_t i = 0; i < name->count; i++) {
        if (is_initial ? name->list[i][0] == word[0] : strcmp(name->list[i], word) == 0) {
            return true;
        }
    }
    return false;
}

/* As "G. Mulder" does "Greet Mulder". */
static bool abbreviates(const char *shorter, const char *longer)
{
    const struct name_words words = name_words_of_search(shorter);
    const struct name_words full = name_words_of_search(longer);
    bool has_all = words.count > 1 && words.count == full.count;
    for (size_t i = 0; i < words.count && has_all; i++) {
        has_all = has_word(&full, words.list[i]);
    }
    return has_all;
}

static const char *name_of(const struct caregiver *c, const char *party)
{
    const struct person *listed = people_find(c->people, party);
    return listed != NULL && listed->cells[PEOPLE_NAME][0] != '\0'
               ? listed->cells[PEOPLE_NAME]
               : json_get_text(c->plan->stored_names, party);
}

static bool shares_name(const struct caregiver *c, const char *party)
{
    const char *own = name_of(c, c->party);
    const char *other = name_of(c, party);
    return same_person_names_equal(own, other) || abbreviates(own, other) ||
           abbreviates(other, own);
}

static bool shares_account(const struct caregiver *c, const char *party)
{
    const struct person *own = people_find(c->people, c->party);
    const struct person *other = people_find(c->people, party);
    return own != NULL && other != NULL && own->cells[PEOPLE_IBAN][0] != '\0' &&
           committed_value_equal(own, other, PEOPLE_IBAN);
}

/* A client's own money often comes from the account of a parent, who may be her caregiver. */
static void compare_with(const struct caregiver *c, const char *party)
{
    const bool is_client = strcmp(party, c->client->key) == 0;
    if (strcmp(party, c->party) != 0 &&
        (shares_name(c, party) || (!is_client && shares_account(c, party)))) {
        find_fault(c->plan->findings, PLAN_AT(c->plan, c->row), bytes_text(c->party),
                   "this caregiver has the name or account of %s, who approves her hours. For one "
                   "person, write id:%s as the caregiver's number. For two, give their full names, "
                   "and only the caregiver's account",
                   party, party);
    }
}

static void compare_with_listed_mandates(const struct caregiver *c)
{
    for (const struct case_record *m = c->client->mandates; m != NULL; m = m->next) {
        const struct fact *last = m->facts[CASE_MANDATE_LAST];
        if (last == NULL || last->number >= c->plan->today) {
            compare_with(c, m->key);
        }
    }
}

static bool lists_agent(const struct case_record *client, const char *agent)
{
    const struct case_record *m = client->mandates;
    while (m != NULL && strcmp(m->key, agent) != 0) {
        m = m->next;
    }
    return m != NULL;
}

static void compare_with_recorded_mandates(const struct caregiver *c)
{
    const int32_t today = c->plan->today;
    JSON_EACH (mandate, json_object_get(c->plan->recorded->mandates, c->client->key)) {
        const char *agent = json_get_text(mandate, "agent");
        if (recorded_day(mandate, "until") >= today && recorded_day(mandate, "effective") > today &&
            !lists_agent(c->client, agent)) {
            compare_with(c, agent);
        }
    }
}

static void check_listed_caregivers(struct case_plan *p, const struct people *people,
                                    const struct case_record *client, json_t *checked)
{
    for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
        json_object_set_new(checked, a->key, json_true());
        for (const struct case_record *w = a->wordings; w != NULL; w = w->next) {
            const struct caregiver c = {p, people, client, w, w->facts[CASE_CAREGIVER]->text};
            compare_with(&c, client->key);
            compare_with_listed_mandates(&c);
            compare_with_recorded_mandates(&c);
        }
    }
}

void same_person_check(struct case_plan *p, const struct people *people)
{
    json_auto_t *checked = json_object();
    struct map represented = {0};
    for (struct case_record *client = p->file->clients; client != NULL; client = client->next) {
        check_listed_caregivers(p, people, client, checked);
        if (client->mandates != NULL) {
            (void)map_put(&represented, bytes_text(client->key), client);
        }
    }
    const char *id = NULL;
    const json_t *agreement = NULL;
    json_object_foreach(p->recorded->agreements, id, agreement)
    {
        const json_t *wordings = json_object_get(agreement, "wordings");
        const json_t *newest = json_array_get(wordings, json_array_size(wordings) - 1);
        const struct case_record *client =
            map_get(&represented, bytes_text(json_get_text(newest, "holder")));
        if (client != NULL && json_object_get(checked, id) == NULL &&
            recorded_day(newest, "until") >= p->today) {
            compare_with_listed_mandates(&(struct caregiver){p, people, client, client->mandates,
                                                             json_get_text(newest, "caregiver")});
        }
    }
    map_done(&represented);
}
