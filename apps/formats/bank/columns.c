#include "apps/formats/bank/columns.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/statement.h"
#include "apps/formats/table/table.h"
#include "base/hex.h"
#include "crypto/sha256.h"

/* Folded headings in English, German, French and Dutch, the most specific first. */
static const struct {
    const char *name, *headings;
} FIELDS[BANK_FIELDS] = {
    [BANK_DATE] =
        {"date",
         "|booking date|posting date|buchungstag|buchungsdatum|buchung|date de "
         "comptabilisation|date comptable|boekingsdatum|boekdatum|date operation|date d "
         "operation|date de l operation|dateop|transaction date|transactiedatum|date|datum|value "
         "date|valutadatum|wertstellung|date de valeur|settlement date local|"},
    [BANK_AMOUNT] =
        {"amount", "|amount|betrag|umsatz|montant|montant de l operation|bedrag|transactiebedrag|"},
    [BANK_CREDIT] = {"credit", "|credit|paid in|money in|haben|eingang|gutschrift|bij|"},
    [BANK_DEBIT] = {"debit", "|debit|paid out|money out|soll|ausgang|belastung|af|"},
    [BANK_DIRECTION] = {"direction",
                        "|direction|debit credit|credit debit|soll haben|s h|sens|af bij|"},
    [BANK_NAME] = {"name",
                   "|counterparty|counterparty name|partner name|partnername|name "
                   "zahlungsbeteiligter|beguenstigter zahlungspflichtiger|begunstigter "
                   "zahlungspflichtiger|auftraggeber empfanger|auftraggeber "
                   "begunstigter|begunstigter auftraggeber|zahlungspflichtige r|auftraggeber|nom "
                   "de la contrepartie|naam tegenpartij|naam omschrijving|payer|name|nom|naam|"},
    [BANK_IBAN] =
        {"iban",
         "|counterparty iban|partner iban|iban zahlungsbeteiligter|kontonummer iban|iban "
         "kontonummer|iban de la contrepartie|compte contrepartie|tegenrekening|tegenrekening iban "
         "bban|rekening tegenpartij|iban|kontonummer|"},
    [BANK_TEXT] = {"text", "|remittance information|payment reference|verwendungszweck|buchungs "
                           "details|umsatztext|zahlungsreferenz|communication|libelle "
                           "operation|libelle|mededelingen|mededeling|omschrijving|omschrijving "
                           "1|description|text|label|memo|buchungstext|reference|"},
    [BANK_END_TO_END] = {"end_to_end", "|end to end|end to end id|kundenreferenz end to "
                                       "end|kundenreferenz|transactiereferentie|"},
    [BANK_MANDATE] = {"mandate", "|mandate|mandate reference|mandatsreferenz|mandats "
                                 "id|rum|reference du mandat|machtigingskenmerk|"},
    [BANK_BATCH] = {"batch", "|batch|batch id|sammlerreferenz|"},
    [BANK_TYPE] = {"type", "|transaction type|umsatzart|buchungstext|type operation|type d "
                           "operation|mutatiesoort|type|payment method|"},
    [BANK_STATUS] = {"status", "|status|statut|state|info|"},
    [BANK_CURRENCY] = {"currency", "|currency|wahrung|waehrung|devise|munt|muntsoort|"},
    [BANK_ACCOUNT] = {"account", "|own iban|iban auftragskonto|auftragskonto|iban "
                                 "kontoinhaber|eigene iban|account iban|rekening|iban bban|"},
    [BANK_BALANCE] =
        {"balance",
         "|balance|saldo nach buchung|saldo|kontostand|solde|saldo na mutatie|saldo na trn|"},
    [BANK_CHARGES] = {"charges",
                      "|return charges|auslagenersatz rucklastschrift|auslagenersatz "
                      "ruecklastschrift|charges|fees|fee|gebuhren|gebuehren|spesen|frais|kosten|"},
    [BANK_ORIGINAL] = {"original", "|lastschrift ursprungsbetrag|original debit amount|montant du "
                                   "prelevement d origine|oorspronkelijk incassobedrag|"},
    [BANK_REASON] = {"reason", "|return reason|ruckgabegrund|rueckgabegrund|motif de rejet|motif "
                               "du rejet|reden retour|retourreden|"},
};

/* Some banks have a short label, and the payer's own words in another column. */
static const char FURTHER_TEXTS[] =
    "|remittance information|payment reference|description|details|memo|verwendungszweck|buchungs "
    "details|umsatztext|zahlungsreferenz|communication|libelle|libelle operation|libelle complet|"
    "detail|detail de l ecriture|informations complementaires|information complementaire|motif|"
    "mededelingen|mededeling|omschrijving|omschrijving 1|omschrijving 2|omschrijving 3|";

const char *columns_field_name(enum bank_field field)
{
    return FIELDS[field].name;
}

/* "Betrag (EUR)" becomes "|betrag|". A heading with another currency stays unknown. */
static void key_of(struct bytes heading, char ret[HEADING_MAX + 2])
{
    char folded[HEADING_MAX];
    char *last = NULL;
    words_fold(heading, folded);
    while ((last = strrchr(folded, ' ')) != NULL &&
           (words_have("eur euro euros en", last + 1) ||
            (strcmp(last, " in") == 0 && strcmp(folded, "paid in") != 0 &&
             strcmp(folded, "money in") != 0))) {
        *last = '\0';
    }
    snprintf(ret, HEADING_MAX + 2, "|%s|", folded);
}

static bool is_used(const struct columns *c, size_t column)
{
    for (size_t f = 0; f < BANK_FIELDS; f++) {
        if (c->at[f] == column) {
            return true;
        }
    }
    return false;
}

static void find_field(struct columns *c, size_t field, const char *wanted)
{
    char key[HEADING_MAX + 2];
    const char *best = NULL;
    for (size_t i = 0; i < c->heading_count; i++) {
        key_of(bytes_text(c->headings[i]), key);
        const char *found = is_used(c, i + 1) ? NULL : strstr(wanted, key);
        if (found != NULL && (best == NULL || found <= best)) {
            /* A table may name the currency after both the amount and the balance. Charges only
             * confirm a return, so the wrong column leads to a question. */
            c->ambiguous[field] = found == best && field != BANK_CURRENCY && field != BANK_CHARGES;
            c->at[field] = i + 1;
            best = found;
        }
    }
}

bool columns_find(struct columns *c, const struct cell *cells, size_t count)
{
    char key[HEADING_MAX + 2];
    memset(c->at, 0, sizeof c->at);
    memset(c->ambiguous, 0, sizeof c->ambiguous);
    c->heading_count = count < COLUMNS_MAX ? count : COLUMNS_MAX;
    for (size_t i = 0; i < c->heading_count; i++) {
        KEEP(c->headings[i], cells[i].text);
    }
    for (size_t f = 0; f < BANK_FIELDS; f++) {
        char *end = NULL;
        const char *given = c->given[f] == NULL ? "" : c->given[f];
        const size_t number = strtoul(given, &end, 10);
        if (*end == '\0') {
            c->at[f] = number <= c->heading_count ? number : 0;
        } else {
            key_of(bytes_text(given), key);
            find_field(c, f, key);
        }
    }
    for (size_t f = 0; f < BANK_FIELDS; f++) {
        const bool replaced = f == BANK_AMOUNT
                                  ? c->at[BANK_CREDIT] + c->at[BANK_DEBIT] > 0
                                  : (f == BANK_CREDIT || f == BANK_DEBIT) && c->at[BANK_AMOUNT] > 0;
        if (c->given[f] == NULL && !replaced) {
            find_field(c, f, FIELDS[f].headings);
        }
    }
    const bool reads_text = c->given[BANK_TEXT] == NULL || c->at[BANK_TEXT] > 0;
    for (size_t i = 0; i < c->heading_count; i++) {
        key_of(bytes_text(c->headings[i]), key);
        c->has_text[i] = reads_text && !is_used(c, i + 1) && strstr(FURTHER_TEXTS, key) != NULL;
    }
    return c->at[BANK_DATE] > 0 && c->at[BANK_AMOUNT] + c->at[BANK_CREDIT] + c->at[BANK_DEBIT] > 0;
}

void columns_name_source(const struct columns *c, char *ret, size_t size)
{
    static const enum bank_field DECIDING[] = {BANK_DATE, BANK_AMOUNT, BANK_CREDIT, BANK_DEBIT};
    uint8_t digest[SHA256_SIZE];
    char code[7];
    struct sha256 hash;
    sha256_init(&hash);
    for (size_t i = 0; i < sizeof DECIDING / sizeof *DECIDING; i++) {
        const char *heading = c->at[DECIDING[i]] == 0 ? "" : c->headings[c->at[DECIDING[i]] - 1];
        sha256_add(&hash, heading, strlen(heading) + 1);
    }
    sha256_end(&hash, digest);
    hex_encode(bytes_of(digest, sizeof code / 2), code);
    (void)snprintf(ret, size, "table %s%s", code, c->dates_found == METER_DATES_MDY ? " mdy" : "");
}
