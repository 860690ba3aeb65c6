#include "apps/common/bank/bank_holders.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "cli/common/findings_report.h"
#include "rules/rules.h"

static void fault(struct findings *f, const struct person *p, enum people_column c, const char *why)
{
    const char *cell = p->cells[c][0] == '\0' ? p->cells[PEOPLE_PARTY] : p->cells[c];
    /* With the party in the text each row is told, not the first of each kind. */
    find_fault(f, &p->at, bytes_text(cell), "%s (%s)", why, p->cells[PEOPLE_PARTY]);
}

static void take(struct findings *f, const struct person *p, enum people_column c,
                 const char *(*read)(const char *, char[SEPA_ID_SIZE]), char *ret)
{
    const char *why = p->cells[c][0] == '\0' ? NULL : read(p->cells[c], ret);
    if (why != NULL) {
        fault(f, p, c, why);
    }
}

/* Banks verify the payee's name, so the user must know if part of it is lost. */
static void take_text(struct findings *f, const struct person *p, enum people_column c, char *ret,
                      size_t size)
{
    if (!sepa_text(p->cells[c], ret, size)) {
        find_notice(f, &p->at, bytes_text(p->cells[c]),
                    "bank files have only '%s' for %s, which the bank may reject; use Latin "
                    "letters and at most %zu characters",
                    ret, p->cells[PEOPLE_PARTY], size - 1);
    }
}

static void take_address(struct findings *f, const struct person *p, struct sepa_holder *h)
{
    char country[SEPA_ID_SIZE];
    const bool has_street = p->cells[PEOPLE_STREET][0] != '\0';
    take_text(f, p, has_street ? PEOPLE_STREET : PEOPLE_ADDRESS, h->street, sizeof h->street);
    take_text(f, p, PEOPLE_POSTCODE, h->postcode, sizeof h->postcode);
    take_text(f, p, PEOPLE_CITY, h->city, sizeof h->city);
    sepa_compact(p->cells[PEOPLE_COUNTRY], country);
    if (h->city[0] == '\0' || strlen(country) != 2 ||
        strspn(country, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 2) {
        fault(f, p, PEOPLE_IBAN,
              "for an account outside the European Economic Area banks want the holder's city "
              "and country, as CH");
        return;
    }
    memcpy(h->country, country, sizeof h->country);
}

static void take_person(struct findings *f, const struct person *p, struct sepa_holder *h)
{
    size_t faults = f->fault_count;
    h->party = p->cells[PEOPLE_PARTY];
    if (!name_party_valid(bytes_text(h->party))) {
        fault(f, p, PEOPLE_PARTY, "no name of a party, which has a-z 0-9 . _ : - and no blank");
    }
    if (p->cells[PEOPLE_IBAN][0] == '\0') {
        return;
    }
    take(f, p, PEOPLE_IBAN, sepa_iban, h->iban);
    if (f->fault_count == faults && !sepa_in_eea(h->iban)) {
        take_address(f, p, h);
    }
    take(f, p, PEOPLE_BIC, sepa_bic, h->bic);
    take(f, p, PEOPLE_CREDITOR, sepa_creditor, h->creditor);
    take(f, p, PEOPLE_MANDATE, sepa_mandate, h->mandate);
    const bool has_holder = p->cells[PEOPLE_HOLDER][0] != '\0';
    take_text(f, p, has_holder ? PEOPLE_HOLDER : PEOPLE_NAME, h->name, sizeof h->name);
    if (h->name[0] == '\0') {
        fault(f, p, PEOPLE_NAME, "an IBAN needs its holder's name, in Latin letters");
    }
    if (h->mandate[0] != '\0' &&
        !rules_day_parse(bytes_text(p->cells[PEOPLE_SIGNED]), &h->signed_day)) {
        fault(f, p, PEOPLE_SIGNED,
              "a mandate needs the day on which it was signed, as 2026-07-31, in a column "
              "'signed'");
    }
}

void holders_check(const struct people *people, struct findings *f)
{
    char unused[SEPA_ID_SIZE];
    for (size_t i = 0; i < people->count; i++) {
        take(f, &people->list[i], PEOPLE_IBAN, sepa_iban, unused);
        take(f, &people->list[i], PEOPLE_BIC, sepa_bic, unused);
        take(f, &people->list[i], PEOPLE_CREDITOR, sepa_creditor, unused);
        take(f, &people->list[i], PEOPLE_MANDATE, sepa_mandate, unused);
    }
}

bool holders_read(const char *path, const char *contract, struct holders *ret)
{
    struct findings f = {0};
    people_read(path, contract, &ret->people, &f);
    ret->list = mem_new(ret->people.count + 1, sizeof *ret->list);
    if (f.fault_count == 0 && !ret->people.has[PEOPLE_IBAN]) {
        find_fault(&f, &(struct place){.file = path}, bytes_of(NULL, 0), "no column 'iban'");
    }
    for (size_t i = 0; i < ret->people.count; i++) {
        take_person(&f, &ret->people.list[i], &ret->list[i]);
    }
    return findings_report(&f);
}

void holders_bind_roles(struct holders *h, const struct rules_program *program)
{
    people_bind_roles(&h->people, program);
    for (size_t i = 0; i < h->people.count; i++) {
        h->list[i].party = h->people.list[i].cells[PEOPLE_PARTY];
    }
}

const struct sepa_holder *holders_find(const struct holders *h, const char *party)
{
    const struct person *p = people_find(&h->people, party);
    const struct sepa_holder *found = p == NULL ? NULL : &h->list[p - h->people.list];
    return found != NULL && found->iban[0] != '\0' ? found : NULL;
}

void holders_done(struct holders *h)
{
    free(h->list);
    people_done(&h->people);
    *h = (struct holders){0};
}
