#include "apps/common/bank/tables/bank_holders.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/directory/commitment.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "cli/common/command.h"
#include "cli/common/findings_report.h"
#include "input/json_access.h"
#include "rules/rules.h"

enum {
    SHARERS_MAX = 5,
    MANDATE_AHEAD_DAYS_MAX = 366, /* some offices enter the day from which it is to be used */
};

/* An edited row is in no file. */
static const struct place *place_of(const struct person *p)
{
    return p->at.file == NULL ? NULL : &p->at;
}

static void fault(struct findings *f, const struct person *p, enum people_column c, const char *why)
{
    const char *cell = p->cells[c][0] == '\0' ? p->cells[PEOPLE_PARTY] : p->cells[c];
    /* With the party in the text each row is told, not the first of each kind. */
    find_fault(f, place_of(p), bytes_text(cell), "%s (%s)", why, p->cells[PEOPLE_PARTY]);
}

static void take(struct findings *f, const struct person *p, enum people_column c,
                 const char *(*read)(const char *, char[SEPA_ID_SIZE]), char *ret)
{
    const char *why = p->cells[c][0] == '\0' ? NULL : read(p->cells[c], ret);
    if (why != NULL) {
        fault(f, p, c, why);
    }
}

/* `losses` is NULL, or gets a notice if part of the text is lost. */
static void take_text(struct findings *losses, const struct person *p, enum people_column c,
                      char *ret, size_t size)
{
    if (!sepa_text(p->cells[c], ret, size) && losses != NULL) {
        find_warning(losses, &p->at, bytes_text(p->cells[c]),
                     "bank files have only '%s' for %s, which the bank may reject; use Latin "
                     "letters and at most %zu characters",
                     ret, p->cells[PEOPLE_PARTY], size - 1);
    }
}

static void take_address(struct findings *f, struct findings *losses, const struct person *p,
                         struct sepa_holder *h)
{
    char country[SEPA_ID_SIZE];
    const bool has_street = p->cells[PEOPLE_STREET][0] != '\0';
    take_text(losses, p, has_street ? PEOPLE_STREET : PEOPLE_ADDRESS, h->street, sizeof h->street);
    take_text(losses, p, PEOPLE_POSTCODE, h->postcode, sizeof h->postcode);
    take_text(losses, p, PEOPLE_CITY, h->city, sizeof h->city);
    iban_compact(p->cells[PEOPLE_COUNTRY], country);
    if (h->city[0] == '\0' || strlen(country) != 2 ||
        strspn(country, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 2) {
        fault(f, p, PEOPLE_IBAN,
              "for an account outside the European Economic Area banks want the holder's city "
              "and country, as CH");
        return;
    }
    memcpy(h->country, country, sizeof h->country);
}

static void take_person(struct findings *f, struct findings *losses, const struct person *p,
                        struct sepa_holder *h)
{
    size_t faults = f->fault_count;
    h->party = p->cells[PEOPLE_PARTY];
    h->person = p->cells[PEOPLE_NAME];
    if (!name_party_valid(bytes_text(h->party))) {
        fault(f, p, PEOPLE_PARTY, "no name of a party, which has a-z 0-9 . _ : - and no blank");
    }
    if (p->cells[PEOPLE_IBAN][0] == '\0') {
        return;
    }
    take(f, p, PEOPLE_IBAN, iban_parse, h->iban);
    if (f->fault_count == faults && !iban_in_eea(h->iban)) {
        take_address(f, losses, p, h);
    }
    take(f, p, PEOPLE_BIC, sepa_bic, h->bic);
    take(f, p, PEOPLE_CREDITOR, sepa_creditor, h->creditor);
    take(f, p, PEOPLE_MANDATE, sepa_mandate, h->mandate);
    const bool has_holder = p->cells[PEOPLE_HOLDER][0] != '\0';
    take_text(losses, p, has_holder ? PEOPLE_HOLDER : PEOPLE_NAME, h->name, sizeof h->name);
    if (h->name[0] == '\0') {
        fault(f, p, PEOPLE_NAME, "an IBAN needs its holder's name, in Latin letters");
    }
    if (h->mandate[0] != '\0' &&
        !rules_day_parse(bytes_text(p->cells[PEOPLE_SIGNED]), &h->signed_day)) {
        fault(f, p, PEOPLE_SIGNED,
              "a mandate needs the day on which it was signed, as 2026-07-31, in a column "
              "'signed'");
    } else if (h->mandate[0] != '\0') {
        people_check_mandate_day(p, f);
    }
}

struct sepa_holder holders_account(const struct person *person)
{
    struct sepa_holder account = {0};
    struct findings unused = {0};
    take_person(&unused, NULL, person, &account);
    findings_done(&unused);
    return account;
}

void holders_warn_of_lost_text(const struct holders *h, const char *party)
{
    const struct person *person = people_find(&h->source.people, party);
    struct sepa_holder unused = {0};
    struct findings f = {0};
    require(person != NULL);
    take_person(&f, &f, person, &unused);
    (void)findings_report(&f); /* holders_load has refused faults */
}

bool holders_with_address(const struct holders *h, const struct sepa_holder *account,
                          struct sepa_holder *ret)
{
    const struct person *person = people_find(&h->source.people, account->party);
    struct findings unused = {0};
    require(person != NULL);
    *ret = *account;
    take_address(&unused, NULL, person, ret);
    findings_done(&unused);
    return ret->country[0] != '\0';
}

void holders_check_account(const struct person *person, struct findings *f)
{
    struct sepa_holder account = {0};
    take_person(f, NULL, person, &account);
    if (account.mandate[0] != '\0' && account.signed_day > bank_today() + MANDATE_AHEAD_DAYS_MAX) {
        fault(f, person, PEOPLE_SIGNED,
              "this mandate's date is more than a year ahead; check the year");
    }
}

static bool has_mandate(const struct person *p)
{
    return p->cells[PEOPLE_IBAN][0] != '\0' && p->cells[PEOPLE_MANDATE][0] != '\0';
}

/* One payer may have several member numbers, and one mandate for all of them. */
void holders_check_pair(const struct person *person, const struct person *other, struct findings *f)
{
    if (has_mandate(person) && has_mandate(other) &&
        strcasecmp(person->cells[PEOPLE_MANDATE], other->cells[PEOPLE_MANDATE]) == 0 &&
        !committed_value_equal(person, other, PEOPLE_IBAN)) {
        find_fault(f, place_of(person), bytes_text(person->cells[PEOPLE_MANDATE]),
                   "%s has this mandate reference for another account; each mandate needs its own",
                   other->cells[PEOPLE_PARTY]);
    }
}

static void check_references(const struct people *people, struct findings *f)
{
    struct map holders;
    map_init(&holders, 0, 0);
    for (struct person *p = people->list; p < people->list + people->count; p++) {
        char reference[PEOPLE_CELL_MAX];
        const size_t size = strnlen(p->cells[PEOPLE_MANDATE], sizeof reference);
        for (size_t i = 0; i < size; i++) {
            reference[i] = (char)tolower((unsigned char)p->cells[PEOPLE_MANDATE][i]);
        }
        const struct person *earlier =
            has_mandate(p) ? map_put(&holders, bytes_of(reference, size), p) : NULL;
        if (earlier != NULL) {
            holders_check_pair(p, earlier, f);
        }
    }
    map_done(&holders);
}

void holders_check(const struct people *people, struct findings *f)
{
    for (size_t i = 0; i < people->count; i++) {
        holders_check_account(&people->list[i], f);
    }
    check_references(people, f);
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
        take_person(&f, NULL, &people->list[i], &ret->list[i]);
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
