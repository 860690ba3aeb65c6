/* What all SEPA files share: identifiers, the character set, business days.
 * Amounts are cents of a euro; days are those of rules/model/civil.h. */
#ifndef APPS_FORMATS_BANK_SEPA_H
#define APPS_FORMATS_BANK_SEPA_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "input/iban.h"

enum {
    SEPA_ID_SIZE = IBAN_SIZE, /* identifiers, IBANs: 35 characters and a NUL */
    SEPA_NAME_SIZE = 71,      /* names and lines of an address */
    SEPA_TEXT_SIZE = 141,     /* remittance information */
    SEPA_AMOUNT_SIZE = 24,    /* any int64 of cents */
};
#define SEPA_CENTS_MAX INT64_C(99999999999) /* of one payment */

/* Somebody with a bank account. Texts are in the SEPA character set; "": not known. */
struct sepa_holder {
    const char *party; /* what the books call her; not owned */
    char name[SEPA_NAME_SIZE], iban[SEPA_ID_SIZE], bic[SEPA_ID_SIZE];
    char street[SEPA_NAME_SIZE], postcode[17], city[SEPA_ID_SIZE], country[3];
    char mandate[SEPA_ID_SIZE];
    int32_t signed_day; /* of the mandate */
    char creditor[SEPA_ID_SIZE];
    const char *person; /* her name in the list, even without an account; not owned, or NULL */
};

/* Each of these reads what people type and gives NULL, or what is wrong with it (static). */
const char *sepa_bic(const char *text, char ret[SEPA_ID_SIZE]);
const char *sepa_creditor(const char *text, char ret[SEPA_ID_SIZE]);
const char *sepa_mandate(const char *text, char ret[SEPA_ID_SIZE]);

/* The ISO 11649 creditor reference, "RF18539007547034", of an identifier's letters and digits.
 * Returns false if it has none, or more than 21. */
bool sepa_reference(const char *id, char ret[SEPA_ID_SIZE]);

/* UTF-8 in the SEPA character set, cut to size - 1: accents go, other signs become a blank.
 * False if the text was cut, or a character has no equivalent. */
bool sepa_text(const char *text, char *ret, size_t size);

/* The first day from this one on on which TARGET settles. */
int32_t sepa_business_day(int32_t day);

/* A bank may refuse a direct debit that it gets earlier than this before the due date. */
enum { SEPA_DEBIT_AHEAD_DAYS_MAX = 14 };

/* A mandate lapses if no direct debit is presented under it for this long. */
enum { SEPA_MANDATE_IDLE_MONTHS_MAX = 36 };

/* The last day for a direct debit under a mandate that was signed or last used on `day`. */
int32_t sepa_mandate_last_day(int32_t day);

/* Whether two creditor identifiers differ at most in the business code, which mandates ignore. */
bool sepa_same_creditor(const char *a, const char *b);

/* What the reason of a return or a rejection rules out. */
enum sepa_hold {
    SEPA_HOLD_NONE,      /* nothing: the order may succeed next time */
    SEPA_HOLD_MANDATE,   /* direct debits under this mandate: the debtor has objected */
    SEPA_HOLD_DIRECTION, /* orders of the same direction on this account */
    SEPA_HOLD_ACCOUNT,   /* all orders on this account */
};

/* `code` is an ISO 20022 reason such as "AC04", or NULL. */
enum sepa_hold sepa_hold_of(const char *code);

/* The meaning of a reason that rules something out; NULL for others. */
const char *sepa_final_return(const char *code);

/* The word as a constant, if SEPA gives returns such a reason; otherwise NULL. */
const char *sepa_return_code(struct bytes word);

/* "-12.05"; returns ret. */
const char *sepa_amount(int64_t cents, char ret[SEPA_AMOUNT_SIZE]);

#endif
