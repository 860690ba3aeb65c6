#include "apps/formats/list/members.h"

#include <ctype.h>
#include <stdio.h>

#include "apps/formats/list/values.h"
#include "apps/formats/table/number.h"
#include "crypto/sha256.h"

const struct member_term MEMBER_TERM_COLUMNS[MEMBER_TERMS] = {
    {"key_since", "key since|" HEADINGS_KEY_SINCE_DAY_FIRST, CELL_DATE, "", NULL},
    {"share",
     "share|key share|anteil|schlusselanteil|part|quote part|coefficient|"
     "coefficient de repartition|aandeel|" HEADINGS_SHARE_FRACTION,
     CELL_AMOUNT, "pct", "key_since"},
    {"rank", "rank|priority|rang|prioritat|prioritaet|priorite|prioriteit", CELL_INT, "",
     "key_since"},
    {"rounds", "rounds|runden|tours|rondes", CELL_INT, "", "key_since"},
    {"tax_since", "tax since|taxes since|" HEADINGS_TAX_SINCE_DAY_FIRST, CELL_DATE, "", NULL},
    {"vat_exemption",
     "vat exemption|steuerbefreiung|ust befreiung|exoneration de tva|exoneration tva|"
     "btw vrijstelling",
     CELL_STRING, "", NULL},
    {"excise", "excise|elektrizitatsabgabe|stromsteuer|accise|accijns|energiebelasting",
     CELL_AMOUNT, "EUR/kWh", NULL},
    {"schedule", "schedule|price schedule|preisplan|tarifplan|grille tarifaire|prijsschema",
     CELL_STRING, "", NULL},
    {"markup", "markup|aufschlag|majoration|opslag", CELL_AMOUNT, "EUR/kWh", "schedule"},
    {"lowest_price", "lowest price|mindestpreis|prix plancher|minimumprijs", CELL_AMOUNT, "EUR/kWh",
     "schedule"},
    {"highest_price", "highest price|hochstpreis|hoechstpreis|prix plafond|maximumprijs",
     CELL_AMOUNT, "EUR/kWh", "schedule"},
    {"invoice_prefix",
     "invoice prefix|rechnungsprafix|rechnungspraefix|prefixe de facture|factuurprefix",
     CELL_STRING, "", NULL},
    {"first_number",
     "first number|first invoice number|erste rechnungsnummer|premier numero|"
     "premier numero de facture|eerste factuurnummer",
     CELL_INT, "", NULL},
};

const struct member_term *member_term_of(struct bytes heading)
{
    for (const struct member_term *t = MEMBER_TERM_COLUMNS; t < MEMBER_TERM_COLUMNS + MEMBER_TERMS;
         t++) {
        const struct bytes unit = list_heading_unit(heading, t->headings);
        /* "Part sociale" and "Anteil (EUR)" are shares in a cooperative. */
        const bool has_unit = t->kind == CELL_AMOUNT && unit.size > 0 &&
                              (strcmp(t->name, "share") != 0 ||
                               strcmp(stated_unit_read(unit, bytes_text("pct")).name, "pct") == 0);
        const bool is_key = strcmp(t->name, "share") == 0 && list_text_is(heading, HEADINGS_KEY) &&
                            memchr(heading.data, '%', heading.size) != NULL;
        if (has_unit || is_key || list_text_is(heading, t->headings)) {
            return t;
        }
    }
    return NULL;
}

/* The heading may end in a unit. */
static uint32_t find_amount(const struct row *header, const char *headings)
{
    const uint32_t exact = row_find(header, headings);
    for (uint32_t i = 0; i < header->count && exact == NO_COLUMN; i++) {
        const struct bytes text = list_text(header, i);
        if (list_heading_unit(text, headings).size > 0 &&
            !list_text_is(text, HEADINGS_PRICE_SINCE) &&
            !list_text_is(text, HEADINGS_OPENING_DAY)) {
            return i;
        }
    }
    return exact;
}

struct member_columns member_columns_find(const struct row *header)
{
    struct member_columns c = {
        .number = row_find(header, "member number|member no|member nr|member id|membership number|"
                                   "mitgliedsnummer|mitgliedsnr|mitglieds nr|mitglied nr|mitgl nr|"
                                   "mitgliedernummer|numero d adherent|n d adherent|n adherent|"
                                   "numero de membre|n de membre|lidnummer|lidnr"),
        .party =
            row_find(header, "party|member|who|point|partie|membre|partei|mitglied|partij|lid"),
        .meter = row_find(header, "meter|meter id|meter number|metering point|zahlpunkt|zaehlpunkt|"
                                  "zahlpunktnummer|zahlpunktbezeichnung|prm|pdl|compteur|ean|"
                                  "ean code|cups|pod|cpe"),
        .price = row_find(header, HEADINGS_PRICE),
        .side = row_find(header, HEADINGS_SIDE),
        .since = row_find(header, HEADINGS_SINCE),
        .last_day = row_find(header, HEADINGS_LAST_DAY),
        .price_since = row_find(header, HEADINGS_PRICE_SINCE),
        .vat_rate = row_find(header, HEADINGS_VAT_RATE),
        .consumer_price = find_amount(header, HEADINGS_CONSUMER_PRICE),
        .opening_balance = find_amount(header, HEADINGS_OPENING_BALANCE),
        .opening_day = row_find(header, HEADINGS_OPENING_DAY),
    };
    for (uint32_t i = 0; i < header->count && c.price == NO_COLUMN; i++) {
        if (i != c.price_since && i != c.consumer_price &&
            member_term_of(list_text(header, i)) == NULL &&
            list_heading_unit(list_text(header, i), HEADINGS_PRICE).size > 0) {
            c.price = i;
        }
    }
    return c;
}

static bool is_eegfaktura_header(const struct row *row)
{
    return row_find(row, "name 1") != NO_COLUMN && row_find(row, "zahlpunkt") != NO_COLUMN &&
           row_find(row, "zahlpunktstatus|zp status") != NO_COLUMN;
}

void member_list_explain_eegfaktura(const struct list *l)
{
    bool found = is_eegfaktura_header(&l->header);
    for (size_t i = 0; i < l->count && i <= LIST_TITLE_ROWS_MAX && !found; i++) {
        found = is_eegfaktura_header(&l->rows[i]);
    }
    if (found) {
        find_fault(
            l->findings, &(struct place){.file = l->path}, bytes_of(NULL, 0),
            "this is eegfaktura's member workbook, which has no prices; keep only the header "
            "and the rows of active meters, add a column 'Preis' for producers, give every "
            "row a 'Mitgliedsnummer', rename 'Name 1' and 'Name 2' to 'Vorname' and "
            "'Nachname', and put each meter's first day in 'Mitglied seit'");
    }
}

/* A numeric cell may be saved as 17.0 or 17,00. With three zeros, it could be 17,000. */
static struct bytes without_zero_decimals(struct bytes text)
{
    static const char *const ENDINGS[] = {".0", ",0", ".00", ",00"};
    size_t digits = 0;
    while (digits < text.size && isdigit(text.data[digits])) {
        digits++;
    }
    for (size_t i = 0; i < sizeof ENDINGS / sizeof *ENDINGS; i++) {
        if (bytes_equal(bytes_of(text.data + digits, text.size - digits), bytes_text(ENDINGS[i]))) {
            return bytes_of(text.data, digits);
        }
    }
    return text;
}

/* Leading zeros are dropped, because spreadsheets drop them too. */
bool member_number_read(struct bytes text, size_t letters_max, char *ret, size_t ret_size)
{
    size_t size = 0;
    size_t letters = 0;
    size_t digits = 0;
    text = without_zero_decimals(text);
    if (text.size >= ret_size) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        const int c = tolower(text.data[i]);
        if (!isalnum(c) && c != '-' && c != '/') {
            return false;
        }
        letters += isalpha(c) != 0;
        digits += isdigit(c) != 0;
        const bool leads = size == 0 || !isdigit((unsigned char)ret[size - 1]);
        if (c != '0' || !leads || i + 1 == text.size || !isdigit(text.data[i + 1])) {
            ret[size++] = (char)(c == '/' ? '_' : c);
        }
    }
    ret[size] = '\0';
    return digits > 0 && letters <= letters_max;
}

bool member_name_read(const struct list *l, const struct row *row, uint32_t column,
                      const char *contract, struct member_name *ret)
{
    static const char *const ROLES[][2] = {
        {"organiser", "organiser|organizer|community|gemeinschaft|pmo|communaute|gemeenschap"},
        {"supplier", "supplier|abnehmer|lieferant|acheteur|fournisseur|leverancier"},
        {"tax_office", "tax office|finanzamt|impots|belastingdienst"},
    };
    const struct bytes text = list_text(row, column);
    char number[MEMBER_NUMBER_BYTES_MAX + 1] = "";
    *ret = (struct member_name){0};
    for (size_t i = 0; i < sizeof ROLES / sizeof *ROLES; i++) {
        if (list_text_is(text, ROLES[i][1])) {
            (void)snprintf(ret->text, sizeof ret->text, "%s", ROLES[i][0]);
            ret->is_role = true;
            return true;
        }
    }
    if (!member_number_read(text, MEMBER_NUMBER_LETTERS_MAX, number, sizeof number)) {
        find_fault(l->findings, LIST_AT(l, row), text,
                   "expected a member number such as 17 or 17a, or 'organiser' or 'supplier'");
        return false;
    }
    if (contract == NULL) {
        find_fault(l->findings, LIST_AT(l, row), text, "member numbers need the contract's name");
        return false;
    }
    if (snprintf(ret->text, sizeof ret->text, "%s.m%s", contract, number) > NAME_BYTES_MAX) {
        find_fault(l->findings, LIST_AT(l, row), text,
                   "this member number is too long for the contract's name");
        return false;
    }
    return true;
}

/* Recorded names depend on this hash. It ignores case, separators and leading zeros. */
bool member_name_extend(struct member_name *name, bool produces, struct bytes id)
{
    const size_t size = strlen(name->text);
    uint8_t digest[SHA256_SIZE];
    struct sha256 hash;
    bool begun = false;
    sha256_init(&hash);
    sha256_add(&hash, name->text, size);
    sha256_add(&hash, produces ? ">" : "<", 1);
    for (size_t i = 0; i < id.size; i++) {
        const uint8_t c = (uint8_t)tolower(id.data[i]);
        if (isalnum(c) && (begun || c != '0')) {
            sha256_add(&hash, &c, 1);
            begun = true;
        }
    }
    sha256_end(&hash, digest);
    const int added = snprintf(name->text + size, sizeof name->text - size, ".%02x%02x%02x",
                               digest[0], digest[1], digest[2]);
    return size + (size_t)added <= NAME_BYTES_MAX;
}

void member_name_add_meter(const struct list *l, const struct row *row,
                           const struct member_columns *columns, struct member_name *name)
{
    const bool produces = !number_blank(list_text(row, columns->price));
    if (!member_name_extend(name, produces, list_text(row, columns->meter))) {
        find_fault(l->findings, LIST_AT(l, row), list_text(row, columns->number),
                   "this member number is too long for the contract's name");
    }
}

enum meter_side member_side(struct bytes text)
{
    char folded[HEADING_MAX];
    if (list_text_is(text, "used|consumer|verbraucher|consommateur")) {
        return METER_CONSUMES;
    }
    return list_text_is(text, "made|producer|erzeuger|producteur")
               ? METER_PRODUCES
               : words_side(words_fold(text, folded));
}
