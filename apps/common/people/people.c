#include "apps/common/people/people.h"

#include <ctype.h>
#include <stdlib.h>

#include "apps/common/people/people_parts.h"
#include "apps/common/people/people_table.h"
#include "apps/common/people/row_copy.h"
#include "apps/formats/list/members.h"
#include "apps/formats/list/values.h"
#include "apps/formats/table/stored_text.h"
#include "base/mem.h"
#include "rules/host/lookup.h"

#define PEOPLE_ARENA ((size_t)2 << 30)

/* Folded (apps/formats/table/words.h). Of each column the English ones, then the others. */
static const char *const HEADINGS[PEOPLE_COLUMNS][2] = {
    [PEOPLE_PARTY] = {"party|member|who", "partie|membre|partei|mitglied|partij|lid"},
    [PEOPLE_NAME] = {"name", "nom|naam"},
    [PEOPLE_HOLDER] = {"account holder", "titulaire|kontoinhaber|rekeninghouder"},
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
    [PEOPLE_VISIBLE] = {"visible to",
                        "visible par|visible pour|sichtbar fur|sichtbar fuer|zichtbaar voor"},
    [PEOPLE_EMAIL] = {"email|e mail|mail|email address|e mail address",
                      "courriel|adresse e mail|adresse mail|e mail adresse|e mailadres|emailadres"},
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
    [PEOPLE_INVOICE_ADDRESS] = {"e invoice address",
                                "adresse de facturation electronique|e rechnungsadresse|"
                                "e factuuradres"},
    [PEOPLE_SERVICE_CODE] = {"service code", "code service|code service executant|code routage"},
    [PEOPLE_ORDER] = {"order number|commitment number",
                      "numero d engagement|n d engagement|n engagement|engagement juridique|"
                      "numero de commande|bon de commande"},
    [PEOPLE_LATE_PENALTY] = {"late penalty", "penalites de retard"},
    [PEOPLE_RECOVERY_FEE] = {"recovery fee", "indemnite de recouvrement|frais de recouvrement"},
    [PEOPLE_DISCOUNT] = {"early payment discount", "escompte"},
};

struct reading {
    bool is_stored;
    struct people *people;
    struct findings *findings;
    const char *contract;
    struct list list;
    struct member_columns members;
    enum meter_dates dates;
    uint32_t columns[PEOPLE_COLUMNS];
    struct people_parts parts;
    bool numbered, foreign;
    struct buf *copy; /* see people_copy_without; otherwise NULL */
    const struct map *omitted;
    struct people_table *table; /* see people_read_table; otherwise NULL */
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
            if (c != PEOPLE_EMAIL && find_column(r, &one, c) == 0 && r->columns[c] != i) {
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
        const struct member_columns *m = &r->members;
        used |= r->numbered && (i == m->meter || i == m->price || i == m->side || i == m->since ||
                                i == m->last_day || i == m->price_since || i == m->vat_rate ||
                                i == m->consumer_price || i == m->opening_balance ||
                                i == m->opening_day || member_term_of(row->cells[i].text) != NULL);
        if (used && clean[0] != '\0') {
            list_check_nul(&r->list, i);
        } else if (!used) {
            find_note(r->findings, at, bytes_of(NULL, 0),
                      "the column '%s' is not used on bills or in bank files", clean);
        }
    }
}

static size_t score_header(void *ctx, const struct row *row)
{
    struct reading *r = ctx;
    size_t found = 0;
    r->foreign = false;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        r->columns[c] = find_column(r, row, c);
    }
    r->members = member_columns_find(row);
    r->numbered = r->columns[PEOPLE_PARTY] == NO_COLUMN;
    if (r->numbered) {
        r->columns[PEOPLE_PARTY] = r->members.number;
    }
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        r->people->has[c] = r->columns[c] != NO_COLUMN;
        found += r->people->has[c];
    }
    found += people_parts_find(row, r->columns, &r->parts);
    return r->people->has[PEOPLE_PARTY] ? found : 0;
}

static const char *cell_text(struct reading *r, const struct row *row, enum people_column c)
{
    struct bytes text = list_text(row, r->columns[c]);
    char day[CIVIL_DATE_TEXT_MAX];
    if (text.size > PEOPLE_CELL_MAX) {
        find_fault(r->findings, LIST_AT(&r->list, row), text, "a cell has at most %d bytes",
                   PEOPLE_CELL_MAX);
        return "";
    }
    if (c == PEOPLE_SIGNED && text.size > 0 &&
        list_date(&r->list, &row->cells[r->columns[c]], r->dates, day)) {
        if (!r->is_stored) { /* releases up to 0.6 took the last number for the year */
            (void)list_check_short_year(&r->list, row, &row->cells[r->columns[c]]);
        }
        text = bytes_text(day);
    }
    if (text.size == 0) {
        return "";
    }
    char *copy = arena_text(&r->people->arena, text);
    for (char *letter = copy; c == PEOPLE_PARTY && *letter != '\0'; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }
    return copy;
}

/* A member has a row for each meter. Each may repeat her details or leave them out. */
static void merge(struct findings *f, struct person *first, const struct person *again)
{
    first->repeated_at = again->at.line;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        if (first->cells[c][0] == '\0') {
            first->cells[c] = again->cells[c];
        } else if (again->cells[c][0] != '\0' && strcmp(first->cells[c], again->cells[c]) != 0) {
            find_fault(f, &again->at, bytes_text(again->cells[c]),
                       "an earlier row of this member has a different value");
        }
    }
}

static void add_person(struct reading *r, const struct row *row, const struct person *one)
{
    struct people *p = r->people;
    const struct bytes party = bytes_text(one->cells[PEOPLE_PARTY]);
    struct person *first = map_get(&p->by_party, party);
    const uint64_t line = (first == NULL ? one : first)->at.line;
    if (r->copy != NULL && map_get(r->omitted, bytes_of(&line, sizeof line)) == NULL) {
        row_copy(&r->list, row, r->columns[PEOPLE_SIGNED], r->dates, r->copy);
    }
    if (r->table != NULL) {
        r->table->parties[row - r->list.rows] = arena_text(&r->list.arena, party);
    }
    if (first == NULL) {
        p->list[p->count] = *one;
        p->has_roles |= one->is_role;
        (void)map_put(&p->by_party, party, &p->list[p->count++]);
    } else if (r->numbered) {
        merge(r->findings, first, one);
    } else {
        find_fault(r->findings, &one->at, party, "this party is in the list twice");
    }
}

static void take_row(struct reading *r, const struct row *row)
{
    struct arena *a = &r->people->arena;
    struct person one = {.at = *LIST_AT(&r->list, row)};
    struct member_name name;
    bool blank = true;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        one.cells[c] = cell_text(r, row, c);
    }
    people_parts_join(&r->parts, row, a, &one, r->findings);
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        blank = blank && one.cells[c][0] == '\0';
    }
    if (one.cells[PEOPLE_PARTY][0] == '\0') {
        if (!blank) {
            find_fault(r->findings, &one.at, bytes_text(one.cells[PEOPLE_NAME]),
                       "this row names no party");
        }
    } else if (!r->numbered) {
        add_person(r, row, &one);
    } else if (member_name_read(&r->list, row, r->members.number, r->contract, &name)) {
        one.cells[PEOPLE_PARTY] = arena_text(a, bytes_text(name.text));
        one.is_role = name.is_role;
        add_person(r, row, &one);
    }
}

static void reserve(struct people *p, size_t capacity)
{
    p->capacity = capacity;
    p->list = mem_resize(p->list, capacity, sizeof *p->list);
    for (size_t i = 0; i < p->count; i++) {
        (void)map_put(&p->by_party, bytes_text(p->list[i].cells[PEOPLE_PARTY]), &p->list[i]);
    }
}

static void take_rows(struct reading *r)
{
    const struct list *l = &r->list;
    struct list_notation notation = {0};
    (void)score_header(r, &l->header);
    check_single(r, &l->header, LIST_AT(l, &l->header));
    const size_t errors = r->findings->fault_count;
    report_unused(r, &l->header, LIST_AT(l, &l->header));
    if (r->findings->fault_count > errors) {
        return; /* a cell that is cut short could name another person */
    }
    if (l->count > PEOPLE_MAX) {
        find_fault(r->findings, LIST_AT(l, &l->rows[PEOPLE_MAX]), bytes_of(NULL, 0),
                   "more than %d people", PEOPLE_MAX);
        return;
    }
    list_notation_infer(l, r->columns[PEOPLE_SIGNED], r->foreign, &notation);
    r->dates = notation.dates;
    reserve(r->people, l->count + 1);
    r->people->ends_short = list_ends_short(l);
    if (r->copy != NULL) {
        row_copy_heading(l, r->copy);
    }
    if (r->table != NULL) {
        r->table->parties = (const char **)mem_new(l->count + 1, sizeof *r->table->parties);
    }
    for (size_t i = 0; i < l->count; i++) {
        take_row(r, &l->rows[i]);
    }
}

static void read_file(struct reading *r, const char *path)
{
    people_init(r->people);
    r->is_stored = stored_text_is_at(path, r->contract);
    const bool readable = list_read_people(path, r->contract, r->findings, &r->list);
    if (readable && list_find_header(&r->list, score_header, r)) {
        take_rows(r);
    } else if (readable) {
        find_fault(r->findings, &(struct place){.file = path}, bytes_of(NULL, 0),
                   "no row has the headings of a list of people, as: party,name,iban");
    }
    if (r->table == NULL) {
        list_done(&r->list);
    }
}

void people_read(const char *path, const char *contract, struct people *ret, struct findings *f)
{
    read_file(&(struct reading){.people = ret, .findings = f, .contract = contract}, path);
}

void people_read_table(const char *path, const char *contract, struct people *ret,
                       struct people_table *ret_table, struct findings *f)
{
    struct reading r = {.people = ret, .findings = f, .contract = contract, .table = ret_table};
    *ret_table = (struct people_table){0};
    read_file(&r, path);
    ret_table->list = r.list;
    ret_table->parts = r.parts;
    ret_table->dates = r.dates;
    ret_table->numbered = r.numbered;
    memcpy(ret_table->columns, r.columns, sizeof r.columns);
}

void people_copy_without(const char *path, const char *contract, const struct map *omitted,
                         struct buf *out, struct findings *f)
{
    struct people people;
    struct reading r = {
        .people = &people, .findings = f, .contract = contract, .copy = out, .omitted = omitted};
    read_file(&r, path);
    people_done(&people);
}

void people_init(struct people *p)
{
    *p = (struct people){0};
    arena_init(&p->arena, PEOPLE_ARENA);
    map_init(&p->by_party, 0, 0);
}

void people_add(struct people *p, const struct person *person)
{
    if (people_find(p, person->cells[PEOPLE_PARTY]) != NULL) {
        return;
    }
    if (p->count == p->capacity) {
        reserve(p, (2 * p->count) + 1);
    }
    struct person *copy = &p->list[p->count++];
    *copy = *person;
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        const bool blank = person->cells[c][0] == '\0';
        copy->cells[c] = blank ? "" : arena_text(&p->arena, bytes_text(person->cells[c]));
        p->has[c] |= !blank;
    }
    (void)map_put(&p->by_party, bytes_text(copy->cells[PEOPLE_PARTY]), copy);
}

void people_remove(struct people *p, const struct map *parties)
{
    size_t kept = 0;
    if (parties->count == 0) {
        return;
    }
    for (size_t i = 0; i < p->count; i++) {
        const struct bytes party = bytes_text(p->list[i].cells[PEOPLE_PARTY]);
        if (map_get(parties, party) != NULL) {
            (void)map_remove(&p->by_party, party);
        } else {
            p->list[kept] = p->list[i];
            (void)map_put(&p->by_party, party, &p->list[kept++]);
        }
    }
    p->count = kept;
}

struct person people_blank(const char *party)
{
    struct person blank = {0};
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        blank.cells[c] = c == PEOPLE_PARTY ? party : "";
    }
    return blank;
}

const char *people_column_name(enum people_column column)
{
    static const char *const NAMES[PEOPLE_COLUMNS] = {
        "party",        "name",         "address",      "street",       "postcode",
        "city",         "country",      "vat",          "register",     "language",
        "note",         "visible",      "email",        "iban",         "bic",
        "mandate",      "signed",       "creditor",     "holder",       "invoice_address",
        "service_code", "order_number", "late_penalty", "recovery_fee", "discount"};
    return NAMES[column];
}

struct bytes people_heading(enum people_column column)
{
    return bytes_of(HEADINGS[column][0], strcspn(HEADINGS[column][0], "|"));
}

bool people_is_heading(struct bytes text, enum people_column column)
{
    return list_text_is(text, HEADINGS[column][0]) || list_text_is(text, HEADINGS[column][1]);
}

void people_check_mandate_day(const struct person *person, struct findings *f)
{
    const char *text = person->cells[PEOPLE_SIGNED];
    int32_t day = 0;
    if (civil_day_parse(bytes_text(text), &day) == NUM_OK && strcmp(text, "1900") < 0) {
        find_fault(f, person->at.file == NULL ? NULL : &person->at, bytes_text(text),
                   "a mandate's date cannot be before 1900; write the year in full, as in "
                   "2026-07-31");
    }
}

void people_check_mandates(const struct people *people, struct findings *f)
{
    for (size_t i = 0; i < people->count; i++) {
        if (people->list[i].cells[PEOPLE_MANDATE][0] != '\0') {
            people_check_mandate_day(&people->list[i], f);
        }
    }
}

bool people_is_everybody(const char *cell)
{
    static const char *const WORDS[] = {"everybody", "everyone",      "all",      "public",
                                        "tous",      "tout le monde", "iedereen", "alle"};
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        if (strcasecmp(cell, WORDS[i]) == 0) {
            return true;
        }
    }
    return false;
}

bool people_uses_added_columns(const struct person *person)
{
    enum people_column c = PEOPLE_FIRST_ADDED;
    while (c < PEOPLE_COLUMNS && person->cells[c][0] == '\0') {
        c++;
    }
    return c < PEOPLE_COLUMNS;
}

void people_bind_roles(struct people *p, const struct rules_program *program)
{
    for (size_t i = 0; i < p->count && p->has_roles; i++) {
        struct person *one = &p->list[i];
        const struct bytes role = bytes_text(one->cells[PEOPLE_PARTY]);
        const struct bytes party = rules_party_in_role(program, role);
        if (one->is_role && party.size > 0 && map_get(&p->by_party, party) == NULL) {
            (void)map_remove(&p->by_party, role);
            one->cells[PEOPLE_PARTY] = arena_text(&p->arena, party);
            (void)map_put(&p->by_party, bytes_text(one->cells[PEOPLE_PARTY]), one);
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
