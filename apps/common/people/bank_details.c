#include "apps/common/people/bank_details.h"

#include <ctype.h>
#include <strings.h>

#include "base/clock.h"
#include "base/name.h"
#include "rules/rules.h"

enum {
    DAY_S = 86400,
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

void bank_details_read_address(struct findings *f, struct findings *losses, const struct person *p,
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

void bank_details_read(struct findings *f, struct findings *losses, const struct person *p,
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
        bank_details_read_address(f, losses, p, h);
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

void bank_details_check_one(const struct person *person, struct findings *f)
{
    struct sepa_holder account = {0};
    bank_details_read(f, NULL, person, &account);
    const int32_t today = (int32_t)(clock_system().wall_ns(NULL) / NS_PER_S / DAY_S);
    if (account.mandate[0] != '\0' && account.signed_day > today + MANDATE_AHEAD_DAYS_MAX) {
        fault(f, person, PEOPLE_SIGNED,
              "this mandate's date is more than a year ahead; check the year");
    }
}

static bool has_mandate(const struct person *p)
{
    return p->cells[PEOPLE_IBAN][0] != '\0' && p->cells[PEOPLE_MANDATE][0] != '\0';
}

static bool has_same_iban(const struct person *a, const struct person *b)
{
    char compact[2][SEPA_ID_SIZE];
    iban_compact(a->cells[PEOPLE_IBAN], compact[0]);
    iban_compact(b->cells[PEOPLE_IBAN], compact[1]);
    return strcmp(compact[0], compact[1]) == 0;
}

/* One payer may have several member numbers, and one mandate for all of them. */
void bank_details_check_pair(const struct person *person, const struct person *other,
                             struct findings *f)
{
    if (has_mandate(person) && has_mandate(other) &&
        strcasecmp(person->cells[PEOPLE_MANDATE], other->cells[PEOPLE_MANDATE]) == 0 &&
        !has_same_iban(person, other)) {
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
            bank_details_check_pair(p, earlier, f);
        }
    }
    map_done(&holders);
}

void bank_details_check(const struct people *people, struct findings *f)
{
    for (size_t i = 0; i < people->count; i++) {
        bank_details_check_one(&people->list[i], f);
    }
    check_references(people, f);
}
