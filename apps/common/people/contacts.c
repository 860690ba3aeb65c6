#include "apps/common/people/contacts.h"

#include "apps/formats/bank/sepa.h"
#include "apps/formats/list/values.h"
#include "apps/formats/table/words.h"

bool contacts_language(const char *cell, enum rules_language *ret)
{
    static const char *const NAMES[RULES_LANGUAGES] = {
        [RULES_ENGLISH] = "en english anglais engels englisch",
        [RULES_FRENCH] = "fr french francais frans franzosisch",
        [RULES_DUTCH] = "nl dutch neerlandais nederlands niederlandisch",
        [RULES_GERMAN] = "de german allemand duits deutsch"};
    char folded[HEADING_MAX];
    folded[strcspn(words_fold(bytes_text(cell), folded), " ")] = '\0';
    for (int l = 0; l < RULES_LANGUAGES && folded[0] != '\0'; l++) {
        if (words_have(NAMES[l], folded)) {
            *ret = (enum rules_language)l;
            return true;
        }
    }
    return false;
}

void contacts_check(const struct people *p, struct findings *f)
{
    enum rules_language language;
    for (size_t i = 0; i < p->count; i++) {
        const char *cell = p->list[i].cells[PEOPLE_LANGUAGE];
        if (cell[0] != '\0' && !contacts_language(cell, &language)) {
            find_fault(f, &p->list[i].at, bytes_text(cell),
                       "a bill's language is en, fr, nl or de");
        }
    }
}

/* Bank details have their own checks. */
static bool is_rounded(const struct person *person, enum people_column c)
{
    const bool is_identifier = c == PEOPLE_VAT || c == PEOPLE_REGISTER || c == PEOPLE_ORDER ||
                               c == PEOPLE_INVOICE_ADDRESS || c == PEOPLE_SERVICE_CODE;
    return is_identifier && list_is_rounded(bytes_text(person->cells[c]));
}

void contacts_check_numbers(const struct people *p, struct findings *f)
{
    for (size_t i = 0; i < p->count; i++) {
        const struct person *person = &p->list[i];
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            if (is_rounded(person, c)) {
                find_warning(f, &person->at, bytes_text(person->cells[c]),
                             "a spreadsheet has rounded this identifier; format its column as text "
                             "and enter it again");
            }
        }
    }
}

struct contact contacts_find(const struct people *p, const char *party, struct arena *a)
{
    const struct person *person = p->count == 0 ? NULL : people_find(p, party);
    if (person == NULL) {
        return (struct contact){.party = arena_text(a, bytes_text(party))};
    }
    const char *c[PEOPLE_COLUMNS];
    bool lost_number = false;
    for (enum people_column column = 0; column < PEOPLE_COLUMNS; column++) {
        lost_number |= is_rounded(person, column);
        c[column] = is_rounded(person, column) ? "" : person->cells[column];
    }
    struct contact contact = {.party = c[PEOPLE_PARTY],
                              .name = c[PEOPLE_NAME],
                              .street =
                                  arena_printf(a, "%s\n%s", c[PEOPLE_ADDRESS], c[PEOPLE_STREET]),
                              .postcode = c[PEOPLE_POSTCODE],
                              .city = c[PEOPLE_CITY],
                              .country = c[PEOPLE_COUNTRY],
                              .email = c[PEOPLE_EMAIL],
                              .vat = c[PEOPLE_VAT],
                              .registration = c[PEOPLE_REGISTER],
                              .note = c[PEOPLE_NOTE],
                              .holder = c[PEOPLE_HOLDER],
                              .iban = c[PEOPLE_IBAN],
                              .bic = c[PEOPLE_BIC],
                              .mandate = c[PEOPLE_MANDATE],
                              .creditor = c[PEOPLE_CREDITOR],
                              .invoice_address = c[PEOPLE_INVOICE_ADDRESS],
                              .service_code = c[PEOPLE_SERVICE_CODE],
                              .order_number = c[PEOPLE_ORDER],
                              .late_penalty = c[PEOPLE_LATE_PENALTY],
                              .recovery_fee = c[PEOPLE_RECOVERY_FEE],
                              .discount = c[PEOPLE_DISCOUNT],
                              .lost_number = lost_number};
    contact.has_language = contacts_language(c[PEOPLE_LANGUAGE], &contact.language);
    return contact;
}

void contacts_check_creditors(const struct people *p, struct findings *f)
{
    for (const struct person *one = p->list; one < p->list + p->count; one++) {
        char compact[SEPA_ID_SIZE];
        const char *given = one->cells[PEOPLE_CREDITOR];
        const char *problem = given[0] == '\0' ? NULL : sepa_creditor(given, compact);
        if (problem != NULL) {
            find_fault(f, &one->at, bytes_text(given), "%s", problem);
        }
    }
}
