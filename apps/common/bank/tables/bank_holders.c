#include "apps/common/bank/tables/bank_holders.h"

#include <stdlib.h>

#include "apps/common/people/bank_details.h"
#include "base/mem.h"
#include "base/require.h"
#include "cli/common/command.h"
#include "cli/common/findings_report.h"
#include "input/json_access.h"

enum { SHARERS_MAX = 5 };

struct sepa_holder holders_account(const struct person *person)
{
    struct sepa_holder account = {0};
    struct findings unused = {0};
    bank_details_read(&unused, NULL, person, &account);
    findings_done(&unused);
    return account;
}

void holders_warn_of_lost_text(const struct holders *h, const char *party)
{
    const struct person *person = people_find(&h->source.people, party);
    struct sepa_holder unused = {0};
    struct findings f = {0};
    require(person != NULL);
    bank_details_read(&f, &f, person, &unused);
    (void)findings_report(&f); /* holders_load has refused faults */
}

bool holders_with_address(const struct holders *h, const struct sepa_holder *account,
                          struct sepa_holder *ret)
{
    const struct person *person = people_find(&h->source.people, account->party);
    struct findings unused = {0};
    require(person != NULL);
    *ret = *account;
    bank_details_read_address(&unused, NULL, person, ret);
    findings_done(&unused);
    return ret->country[0] != '\0';
}

static struct bytes text_of(const json_t *object, const char *name)
{
    return session_text(json_get_text_or_null(object, name));
}

static void index_by(const json_t *list, const char *key, struct map *ret)
{
    map_init(ret, 0, 0);
    JSON_EACH (one, list) {
        (void)map_put(ret, text_of(one, key), one);
    }
}

int holders_load(const struct issuer_list_request *request, struct holders *ret)
{
    const int code = issuer_list_load(request, &ret->source);
    if (code != EXIT_DONE || !ret->source.found) {
        return code;
    }
    const struct people *people = &ret->source.people;
    struct findings f = {0};
    ret->list = mem_new(people->count + 1, sizeof *ret->list);
    if (!people->has[PEOPLE_IBAN]) {
        find_fault(&f, &(struct place){.file = ret->source.path}, bytes_of(NULL, 0),
                   "no column 'iban'");
    }
    for (size_t i = 0; i < people->count; i++) {
        bank_details_read(&f, NULL, &people->list[i], &ret->list[i]);
    }
    index_by(ret->source.shared, "iban", &ret->sharers);
    return findings_report(&f) ? EXIT_DONE : EXIT_USAGE;
}

json_t *holders_sharing(const struct holders *h, const struct sepa_holder *account)
{
    const json_t *parties =
        json_object_get(map_get(&h->sharers, bytes_text(account->iban)), "parties");
    json_t *others = parties == NULL ? NULL : json_array();
    for (size_t i = 0; i < json_array_size(parties) && json_array_size(others) < SHARERS_MAX; i++) {
        json_t *party = json_array_get(parties, i);
        if (strcmp(json_string_value(party), account->party) != 0) {
            json_array_append(others, party);
        }
    }
    return others;
}

const struct sepa_holder *holders_find(const struct holders *h, const char *party)
{
    const struct person *p = people_find(&h->source.people, party);
    const struct sepa_holder *found = p == NULL ? NULL : &h->list[p - h->source.people.list];
    return found != NULL && found->iban[0] != '\0' ? found : NULL;
}

void holders_done(struct holders *h)
{
    free(h->list);
    map_done(&h->sharers);
    issuer_list_done(&h->source);
    *h = (struct holders){0};
}
