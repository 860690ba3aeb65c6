#include "apps/formats/document/payment.h"

#include <stdlib.h>

#include "apps/formats/bank/sepa.h"
#include "input/plain_text.h"

enum { RF_HEAD_SIZE = 4, IBAN_SHOWN = 4 };

/* ISO 11649. */
static bool is_creditor_reference(const char *compact)
{
    char expected[SEPA_ID_SIZE];
    return strlen(compact) > RF_HEAD_SIZE && sepa_reference(compact + RF_HEAD_SIZE, expected) &&
           strcmp(compact, expected) == 0;
}

/* Cut between characters. Letters stay as they are, because banks verify the payee's name. */
static const char *epc_field(struct arena *a, const char *text, size_t size_max)
{
    const char *line = contact_join_lines(a, plain_text(a, text), " ");
    size_t size = strnlen(line, size_max);
    while (((uint8_t)line[size] & 0xc0) == 0x80) {
        size--;
    }
    return arena_text(a, bytes_of(line, size));
}

/* EPC069-12, version 002, in UTF-8. NULL if a bank could not use it. */
static const char *epc_payload(const struct document *d, const struct payment *p)
{
    struct arena *a = d->locale.arena;
    const char *reference =
        epc_field(a, p->reference == NULL ? "" : p->reference, SEPA_TEXT_SIZE - 1);
    char iban[SEPA_ID_SIZE];
    char bic[SEPA_ID_SIZE];
    char compact[SEPA_ID_SIZE];
    char amount[SEPA_AMOUNT_SIZE];
    if (iban_parse(d->sender.iban, iban) != NULL || p->cents <= 0 || p->cents > SEPA_CENTS_MAX) {
        return NULL;
    }
    const bool has_bic = d->sender.bic[0] != '\0' && sepa_bic(d->sender.bic, bic) == NULL;
    if (!has_bic && !iban_in_eea(iban)) {
        return NULL;
    }
    iban_compact(reference, compact);
    const bool structured = is_creditor_reference(compact);
    const char *skipped = structured ? "\n\n" : "\n\n\n";
    return arena_printf(a, "BCD\n002\n1\nSCT\n%s\n%s\n%s\nEUR%s%s%s", has_bic ? bic : "",
                        epc_field(a, d->sender.holder, SEPA_NAME_SIZE - 1), iban,
                        sepa_amount(p->cents, amount), reference[0] == '\0' ? "" : skipped,
                        structured ? compact : reference);
}

static void put_detail(struct document *d, const char *label, const char *value)
{
    if (value != NULL && value[0] != '\0') {
        DOCUMENT_ROW(d, STYLE_NORMAL, label, value);
    }
}

/* Letters and e-mails get lost, so they show only enough to recognise the account. */
static void put_recipient_account(struct document *d)
{
    char iban[SEPA_ID_SIZE];
    iban_compact(d->recipient.iban, iban);
    const size_t size = strlen(iban);
    if (size > IBAN_SHOWN) {
        put_detail(d, document_phrase(d, PHRASE_YOUR_ACCOUNT),
                   arena_printf(d->locale.arena, "%.*s •••• %s", IBAN_SHOWN, iban,
                                iban + size - IBAN_SHOWN));
    }
}

static void put_withheld(struct document *d, const struct payment *p)
{
    document_text(d, STYLE_NOTICE,
                  PHRASE_WITH(d, PHRASE_NO_PAYMENT, locale_money(&d->locale, p->cents)));
}

bool payment_has_mandate(const struct document *d)
{
    return d->recipient.mandate[0] != '\0' && d->recipient.iban[0] != '\0' &&
           d->sender.creditor[0] != '\0';
}

bool payment_any(const struct payment *payments, size_t count, enum payment_method method)
{
    for (size_t i = 0; i < count; i++) {
        if (payments[i].method == method) {
            return true;
        }
    }
    return false;
}

static enum payment_method method_of(const struct document *d, const struct payment *p)
{
    if (p->method != PAYMENT_UNKNOWN) {
        return p->method;
    }
    if (p->cents < 0) {
        return PAYMENT_PAYOUT;
    }
    return payment_has_mandate(d) ? PAYMENT_DEBIT : PAYMENT_TRANSFER;
}

static bool waits_for_debit(const struct payment *p)
{
    return p->method == PAYMENT_CARRIED && p->cents > 0 && p->reason == PAYMENT_MINIMUM;
}

static enum phrase carried_phrase(const struct payment *p)
{
    if (p->cents > 0) {
        return waits_for_debit(p) ? PHRASE_DEBIT_LATER : PHRASE_DEBT_WAITS;
    }
    if (p->reason == PAYMENT_OVERPAID) {
        return PHRASE_OVERPAID;
    }
    if (p->reason == PAYMENT_NO_ACCOUNT || p->reason == PAYMENT_RETURNED) {
        return PHRASE_CREDIT_NEEDS_ACCOUNT;
    }
    return PHRASE_CREDIT_STAYS;
}

const char *payment_sentence(const struct document *d, const struct payment *p)
{
    const enum payment_method method = method_of(d, p);
    const bool dated = p->day != NO_DAY;
    enum phrase phrase = carried_phrase(p);
    if (method == PAYMENT_DEBIT) {
        phrase = dated ? PHRASE_DEBIT_ON : PHRASE_DEBIT;
    } else if (method == PAYMENT_TRANSFER) {
        phrase = dated ? PHRASE_TRANSFER_BY : PHRASE_TRANSFER;
    } else if (method == PAYMENT_PAYOUT) {
        phrase = dated ? PHRASE_PAYOUT_BY : PHRASE_PAYOUT;
    }
    return PHRASE_WITH(d, phrase, locale_money(&d->locale, llabs(p->cents)),
                       locale_day(&d->locale, p->day));
}

const char *payment_return_reason(const struct document *d, const struct payment *payments,
                                  size_t count)
{
    static const struct {
        const char *codes;
        enum phrase phrase;
    } REASONS[] = {{"AC01 AC04 AC06", PHRASE_RETURN_ACCOUNT},
                   {"AM04", PHRASE_RETURN_FUNDS},
                   {"MD01 MD06 MS02", PHRASE_RETURN_MANDATE}};
    for (const struct payment *p = payments; p < payments + count; p++) {
        for (size_t i = 0; i < sizeof REASONS / sizeof *REASONS && p->return_code != NULL; i++) {
            if (p->return_code[0] != '\0' && strstr(REASONS[i].codes, p->return_code) != NULL) {
                return document_phrase(d, REASONS[i].phrase);
            }
        }
    }
    return "";
}

static void put_details(struct document *d, const struct payment *p)
{
    const enum payment_method method = method_of(d, p);
    if (method == PAYMENT_DEBIT || waits_for_debit(p)) {
        put_recipient_account(d);
        put_detail(d, locale_word(&d->locale, LABEL_MANDATE), d->recipient.mandate);
        put_detail(d, locale_word(&d->locale, LABEL_CREDITOR_ID), d->sender.creditor);
        DOCUMENT_ROW(d, STYLE_SMALL, document_phrase(d, PHRASE_DEBIT_ADVICE));
    } else if (method == PAYMENT_TRANSFER) {
        put_detail(d, document_phrase(d, PHRASE_PAYEE), d->sender.holder);
        put_detail(d, "IBAN", contact_iban(d->locale.arena, &d->sender));
        put_detail(d, "BIC", d->sender.bic);
        put_detail(d, document_phrase(d, PHRASE_PAYMENT_REFERENCE), p->reference);
    } else if (method == PAYMENT_PAYOUT) {
        put_recipient_account(d);
        put_detail(d, document_phrase(d, PHRASE_PAYMENT_REFERENCE), p->reference);
    }
}

static void put_missed_debit(struct document *d, const struct payment *p)
{
    const bool has_failed = p->reason == PAYMENT_RETURNED;
    const char *cause = payment_return_reason(d, p, 1);
    DOCUMENT_ROW(d, STYLE_NORMAL,
                 document_phrase(d, has_failed ? PHRASE_DEBIT_FAILED : PHRASE_DEBIT_TOO_LATE));
    if (cause[0] != '\0') {
        DOCUMENT_ROW(d, STYLE_NORMAL, cause);
    }
    DOCUMENT_ROW(d, STYLE_NORMAL, document_phrase(d, PHRASE_DEBITED_IF_UNPAID));
}

/* Why somebody who has given a mandate is asked to transfer. */
static void put_reason(struct document *d, const struct payment *p)
{
    if (p->debited_if_unpaid) {
        put_missed_debit(d, p);
    } else if (p->reason == PAYMENT_RETURNED) {
        DOCUMENT_ROW(d, STYLE_NORMAL, document_phrase(d, PHRASE_DEBIT_REFUSED));
    } else if (p->reason == PAYMENT_LAPSED) {
        DOCUMENT_ROW(d, STYLE_NORMAL, document_phrase(d, PHRASE_MANDATE_LAPSED));
    }
}

/* What is carried needs no details of its own, so it joins the panel before it. */
void payment_put(struct document *d, const struct payment *payments, size_t count)
{
    for (size_t first = 0, end = 0; first < count; first = end) {
        const struct payment *p = &payments[first];
        const enum payment_method method = method_of(d, p);
        end = first + 1;
        if (d->no_payment && p->cents > 0 && !p->ordered) {
            put_withheld(d, p);
            continue;
        }
        const bool is_transfer = method == PAYMENT_TRANSFER;
        if (d->first_cents == 0) {
            d->first_cents = p->cents;
            d->first_by_transfer = is_transfer;
        }
        document_panel(d, is_transfer ? epc_payload(d, p) : NULL,
                       is_transfer ? document_phrase(d, PHRASE_SCAN_TO_PAY) : NULL);
        DOCUMENT_ROW(d, STYLE_STRONG, payment_sentence(d, p));
        for (; end < count &&
               (payments[end].method == p->method || payments[end].method == PAYMENT_CARRIED);
             end++) {
            DOCUMENT_ROW(d, STYLE_NORMAL, payment_sentence(d, &payments[end]));
        }
        if (is_transfer) {
            put_reason(d, p);
        }
        put_details(d, p);
    }
}
