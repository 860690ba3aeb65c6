#include "apps/care/caseload/same_person.h"

#include "apps/common/directory/commitment.h"
#include "apps/common/people/name_words.h"

/* A caregiver in one wording of an agreement. */
struct caregiver {
    struct case_plan *plan;
    const struct people *people;
    const struct case_record *wording;
    const struct person *person;
};

bool same_person_names_equal(const char *one, const char *other)
{
    const struct name_words of_one = name_words_of_search(one);
    const struct name_words of_other = name_words_of_search(other);
    return name_words_match(&of_one, other) && name_words_match(&of_other, one);
}

static bool both_state(const struct person *one, const struct person *other, enum people_column c)
{
    return one->cells[c][0] != '\0' && other->cells[c][0] != '\0';
}

/* A client's own money often comes from the account of a parent, who may be her caregiver. */
static void compare_with(const struct caregiver *c, const char *party)
{
    const struct person *other = people_find(c->people, party);
    if (other == NULL || other == c->person) {
        return;
    }
    const bool is_client = strcmp(party, c->wording->client->key) == 0;
    const bool shares_name =
        both_state(c->person, other, PEOPLE_NAME) &&
        same_person_names_equal(c->person->cells[PEOPLE_NAME], other->cells[PEOPLE_NAME]);
    const bool shares_account = !is_client && both_state(c->person, other, PEOPLE_IBAN) &&
                                committed_value_equal(c->person, other, PEOPLE_IBAN);
    if (shares_name || shares_account) {
        find_fault(c->plan->findings, PLAN_AT(c->plan, c->wording),
                   bytes_text(c->person->cells[PEOPLE_PARTY]),
                   "this caregiver has the name or account of %s, who approves her hours. For one "
                   "person, write id:%s as the caregiver's number. For two, give their full names, "
                   "and only the caregiver's account",
                   party, party);
    }
}

static void check_wording(const struct caregiver *c)
{
    const struct case_plan *p = c->plan;
    const struct case_record *client = c->wording->client;
    compare_with(c, client->key);
    for (const struct case_record *m = client->mandates; m != NULL; m = m->next) {
        const struct fact *last = m->facts[CASE_MANDATE_LAST];
        if (last == NULL || last->number >= p->today) {
            compare_with(c, m->key);
        }
    }
}

void same_person_check(struct case_plan *p, const struct people *people)
{
    for (const struct case_record *client = p->file->clients; client != NULL;
         client = client->next) {
        for (const struct case_record *a = client->agreements; a != NULL; a = a->next) {
            for (const struct case_record *w = a->wordings; w != NULL; w = w->next) {
                const struct person *person = people_find(people, w->facts[CASE_CAREGIVER]->text);
                if (person != NULL) {
                    check_wording(&(struct caregiver){p, people, w, person});
                }
            }
        }
    }
}
