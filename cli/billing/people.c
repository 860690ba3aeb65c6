#include "cli/billing/people.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/mem.h"
#include "cli/billing/people_parts.h"
#include "formats/meter/file.h"
#include "formats/meter/layout.h"
#include "formats/meter/moment.h"
#include "rules/model/civil.h"

#define PEOPLE_ARENA ((size_t)2 << 30)

/* Folded (formats/meter/words.h). Of each column the English ones, then the others. */
static const char *const HEADINGS[PEOPLE_COLUMNS][2] = {
    [PEOPLE_PARTY] = {"party|member|who", "partie|membre|partei|mitglied|partij|lid"},
    [PEOPLE_NAME] = {"name|account holder", "nom|titulaire|kontoinhaber|naam|rekeninghouder"},
    [PEOPLE_ADDRESS] = {"address|address 1|address1|address line 1",
                        "adresse|adresse 1|anschrift|adres|adres 1|adresregel 1"},
    [PEOPLE_STREET] = {"street|street name",
                       "rue|voie|strase|strasse|str|strase nr|strase hausnummer|strase und "
                       "hausnummer|straat|straatnaam|straat en huisnummer"},
    [PEOPLE_POSTCODE] = {"postcode|postal code|zip", "code postal|cp|plz|postleitzahl"},
    [PEOPLE_CITY] = {"city|town", "ville|commune|ort|stadt|plaats|woonplaats"},
    [PEOPLE_COUNTRY] = {"country", "pays|land"},
    [PEOPLE_VAT] = {"vat|vat number|vat id",
                    "tva|numero de tva|n tva|ust id|ust idnr|uid|btw|btw nummer|btw id"},
    [PEOPLE_REGISTER] = {"register", "siren|siret|handelsregister|firmenbuch|zvr|kvk|kvk nummer"},
    [PEOPLE_LANGUAGE] = {"language|lang", "langue|sprache|taal"},
    [PEOPLE_NOTE] = {"note", "mention|hinweis|vermelding"},
    [PEOPLE_IBAN] = {"iban", "rekeningnummer"},
    [PEOPLE_BIC] = {"bic|swift", "code bic"},
    [PEOPLE_MANDATE] = {"mandate|mandate id|mandate reference",
                        "mandat|rum|reference du mandat|mandatsreferenz|machtiging|"
                        "machtigingskenmerk|mandaat"},
    [PEOPLE_SIGNED] = {"signed|mandate date|date of signature",
                       "signe le|date de signature|date du mandat|mandatsdatum|unterschrieben|"
                       "getekend|datum machtiging|datum ondertekening"},
    [PEOPLE_CREDITOR] = {"creditor|creditor id|creditor identifier",
                         "ics|identifiant creancier|glaubiger id|glaeubiger id|incassant id"},
};

struct reading {
    struct people *people;
    struct findings *findings;
    const char *path;
    struct table table;
    uint32_t columns[PEOPLE_COLUMNS];
    struct people_parts parts;
    bool headed, foreign;
};

static uint32_t find_column(struct reading *r, const struct row *row, enum people_column c)
{
    uint32_t english = row_find(row, HEADINGS[c][0]);
    uint32_t other = row_find(row, HEADINGS[c][1]);
    r->foreign |= other != NO_COLUMN;
    return english != NO_COLUMN ? english : other;
}

/* A second column of a kind would be left out unseen, and may be the one that is meant. */
static void check_single(struct reading *r, const struct row *row, const struct place *at)
{
    for (uint32_t i = 0; i < row->count; i++) {
        struct row one = {.cells = &row->cells[i], .count = 1};
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            if (find_column(r, &one, c) == 0 && r->columns[c] != i) {
                find_fault(r->findings, at, row->cells[i].text,
                           "another column means the same; rename the one that is not meant");
            }
        }
    }
}

/* No list of headings is complete, and an unknown column may be part of a name or an address. */
static void report_unused(struct reading *r, const struct row *row, const struct place *at)
{
    for (uint32_t i = 0; i < row->count; i++) {
        char clean[HEADING_MAX] = "";
        bool used = words_clean(row->cells[i].text, clean).size == 0;
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            used |= r->columns[c] == i;
        }
        for (enum people_part p = 0; p < PEOPLE_PARTS; p++) {
            used |= r->parts.columns[p] == i;
        }
        if (!used) {
            find_notice(r->findings, at, bytes_of(NULL, 0),
                        "the column '%s' is not used on bills or in bank files", clean);
        }
    }
}

static void take_heading(struct reading *r, const struct row *row, const struct place *at)
{
    size_t found = 0;
    r->foreign = false;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        r->columns[c] = find_column(r, row, c);
        r->people->has[c] = r->columns[c] != NO_COLUMN;
        found += r->people->has[c];
    }
    found += people_parts_find(row, r->columns, &r->parts);
    r->headed = r->people->has[PEOPLE_PARTY] && found > 1;
    if (r->headed) {
        check_single(r, row, at);
        report_unused(r, row, at);
    }
}

static const char *cell_text(struct reading *r, const struct row *row, enum people_column c,
                             const struct place *at)
{
    struct arena *a = &r->people->arena;
    struct bytes text = table_formula_text(row_text(row, r->columns[c]));
    struct moment m;
    if (text.size > PEOPLE_CELL_MAX) {
        find_fault(r->findings, at, text, "a cell has at most %d bytes", PEOPLE_CELL_MAX);
        return "";
    }
    if (c == PEOPLE_SIGNED && text.size > 0 && row->cells[r->columns[c]].number &&
        moment_parse(&row->cells[r->columns[c]], METER_DATES_ASK, r->table.date1904, &m) &&
        m.date && m.s >= 0 && civil_day_valid(m.s / 86400)) {
        char *day = arena_new(a, 1, CIVIL_DATE_TEXT_MAX);
        civil_day_print((int32_t)(m.s / 86400), day);
        return day;
    }
    char *copy = arena_text(a, text);
    for (char *letter = copy; c == PEOPLE_PARTY && *letter != '\0'; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }
    return copy;
}

static bool take_row(void *ctx, const struct row *row)
{
    struct reading *r = ctx;
    struct people *p = r->people;
    struct person one = {.at = {.file = r->path, .line = row->line}};
    bool blank = true;
    if (!r->headed) {
        take_heading(r, row, &one.at);
        return true;
    }
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        one.cells[c] = cell_text(r, row, c, &one.at);
    }
    people_parts_join(&r->parts, row, &p->arena, &one, r->findings);
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        blank = blank && one.cells[c][0] == '\0';
    }
    if (one.cells[PEOPLE_PARTY][0] == '\0') {
        if (!blank) {
            find_fault(r->findings, &one.at, bytes_text(one.cells[PEOPLE_NAME]),
                       "this row names no party");
        }
        return true;
    }
    if (p->count == PEOPLE_MAX) {
        find_fault(r->findings, &one.at, bytes_of(NULL, 0), "more than %d people", PEOPLE_MAX);
        return false;
    }
    if (p->count % 1024 == 0) {
        p->list = mem_resize(p->list, p->count + 1024, sizeof *p->list);
    }
    p->list[p->count++] = one;
    return true;
}

/* Whether 04/11/2025 is in November is told by the other rows, or by the headings' language. */
static void settle_days(struct people *p, bool foreign)
{
    bool shown[3] = {false};
    for (size_t i = 0; i < p->count; i++) {
        shown[moment_order(bytes_text(p->list[i].cells[PEOPLE_SIGNED]))] = true;
    }
    bool known =
        shown[METER_DATES_DMY] != shown[METER_DATES_MDY] || (foreign && !shown[METER_DATES_MDY]);
    enum meter_dates order = shown[METER_DATES_MDY] ? METER_DATES_MDY : METER_DATES_DMY;
    for (size_t i = 0; i < p->count; i++) {
        struct cell cell = {.text = bytes_text(p->list[i].cells[PEOPLE_SIGNED])};
        struct moment m;
        if ((known || !moment_doubtful(cell.text)) && moment_parse(&cell, order, false, &m) &&
            m.date && !m.absolute && m.s >= 0 && civil_day_valid(m.s / 86400)) {
            char *day = arena_new(&p->arena, 1, CIVIL_DATE_TEXT_MAX);
            civil_day_print((int32_t)(m.s / 86400), day);
            p->list[i].cells[PEOPLE_SIGNED] = day;
        }
    }
}

void people_read(const char *path, struct people *ret, struct findings *f)
{
    struct reading r = {.people = ret, .findings = f, .path = path};
    size_t faults = f->fault_count;
    *ret = (struct people){0};
    arena_init(&ret->arena, PEOPLE_ARENA);
    map_init(&ret->by_party, 0, 0);
    file_rows(path, &r.table, f, take_row, &r);
    if (!r.headed && f->fault_count == faults) {
        find_fault(f, &(struct place){.file = path}, bytes_of(NULL, 0),
                   "no row has the headings of a list of people, as: party,name,iban");
    }
    settle_days(ret, r.foreign);
    for (size_t i = 0; i < ret->count; i++) {
        struct person *one = &ret->list[i];
        struct bytes party = bytes_text(one->cells[PEOPLE_PARTY]);
        if (map_put(&ret->by_party, party, one) != NULL) {
            find_fault(f, &one->at, party, "this party is in the list twice");
        }
    }
}

const struct person *people_find(const struct people *p, const char *party)
{
    return map_get(&p->by_party, bytes_text(party));
}

void people_done(struct people *p)
{
    free(p->list);
    map_done(&p->by_party);
    arena_done(&p->arena);
    *p = (struct people){0};
}
