#include "apps/care/caseload/cells.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/care/caseload/names.h"
#include "apps/care/caseload/numbering.h"
#include "apps/care/caseload/recorded.h"
#include "apps/formats/table/number.h"
#include "base/compare.h"
#include "base/name.h"

enum {
    YEAR_MIN = 1950, /* a number that is taken for a spreadsheet's day lies before it */
    YEAR_MAX = 2199,
    RATE_CENTS_MAX = 100000,
    DAY_MINUTES = 24 * 60,
    MONTH_MINUTES_MAX = 31 * DAY_MINUTES,
    KINDS_OF_CARE_MAX = 8,
    BSN_DIGITS = 9,
};

static const struct word {
    enum case_column column;
    const char *value, *spellings;
} WORDS[] = {
    {CASE_RELATION, "parent",
     "parent|mother|father|ouder|moeder|vader|elternteil|mutter|vater|mere|pere"},
    {CASE_RELATION, "guardian", "guardian|voogd|vormund|tuteur|tutrice"},
    {CASE_RELATION, "curator", "curator|curatele|kurator|curateur|curatrice"},
    {CASE_RELATION, "administrator",
     "administrator|bewindvoerder|bewind|vermogensverwalter|administrateur|administratrice"},
    {CASE_RELATION, "mentor", "mentor|mentorschap"},
    {CASE_RELATION, "manager",
     "manager|budget manager|budgetbeheerder|pgb beheerder|gewaarborgde hulp|budgetverwalter|"
     "gestionnaire"},
    {CASE_LAW, "Wlz", "wlz|wet langdurige zorg"},
    {CASE_LAW, "Wmo", "wmo|wmo 2015|wmo2015"},
    {CASE_LAW, "Jw", "jw|jeugdwet"},
    {CASE_LAW, "Zvw", "zvw|zorgverzekeringswet"},
    {CASE_SHORT, "partial", "partial|gedeeltelijk|teilweise|partiel"},
    {CASE_SHORT, "full", "full|volledig|vollstandig|complet"},
    {CASE_LATE, "hold", "hold|aanhouden|prufen|examiner"},
    {CASE_LATE, "reject", "reject|afwijzen|ablehnen|rejeter"},
    {CASE_EXCESS, "cut", "cut|korten|kurzen|reduire"},
    {CASE_EXCESS, "hold", "hold|aanhouden|prufen|examiner"},
    {CASE_KIND, "formal", "formal|formeel|formele zorg|formell|formel|professional|professioneel"},
    {CASE_KIND, "informal", "informal|informeel|informele zorg|informell|informel"},
    {CASE_RATE_UNIT, "hour",
     "hour|hours|h|per hour|uur|uren|per uur|stunde|stunden|pro stunde|heure|heures|par heure"},
};

/* One cell, while it is read. */
struct reading {
    const struct cell_reader *reader;
    enum case_column column;
    const struct row *row;
    const struct cell *cell;
    struct fact fact;
};

#define REFUSE(r, ...)                                                                             \
    find_fault((r)->reader->list->findings, LIST_AT((r)->reader->list, (r)->row), (r)->cell->text, \
               __VA_ARGS__)

/* As the list reader converts it; text that it does not understand stays. NULL after an error. */
static const char *converted(const struct reading *r, const struct cell *cell, enum list_kind kind)
{
    const struct list_argument type = {.kind = kind};
    json_auto_t *value =
        list_value(r->reader->list, r->row, cell, &type, &r->reader->layout->notations[r->column]);
    const char *text = json_is_boolean(value) ? (json_is_true(value) ? "true" : "false")
                       : json_is_string(value)
                           ? arena_text(r->reader->arena, bytes_text(json_string_value(value)))
                           : NULL;
    return text;
}

static char *lowered(struct arena *a, struct bytes text)
{
    char *copy = arena_text(a, text);
    for (char *c = copy; *c != '\0'; c++) {
        *c = (char)tolower((unsigned char)*c);
    }
    return copy;
}

/* ---- numbers of people, budgets and agreements ---- */

static bool is_in_full(struct bytes text)
{
    return text.size >= strlen(CASE_IN_FULL) &&
           strncasecmp((const char *)text.data, CASE_IN_FULL, strlen(CASE_IN_FULL)) == 0;
}

static void read_party(struct reading *r, const char *text)
{
    const char *party = lowered(r->reader->arena, bytes_text(text));
    if (name_party_valid(bytes_text(party)) && !name_party_reserved(bytes_text(party))) {
        r->fact.text = party;
    } else {
        REFUSE(r, "no name of a party, which has a-z 0-9 . _ : - and no blank");
    }
}

/* The name of a number; NULL if it is none. After a merger, an error says that it is unclear. */
static const char *name_of_number(struct reading *r, enum case_subject subject, struct bytes number)
{
    const struct case_options *o = r->reader->options;
    const struct list *l = r->reader->list;
    struct arena *a = r->reader->arena;
    const char *name =
        case_name(a, o->funder != NULL ? o->funder : o->numbering->funders[0], subject, number);
    if (name == NULL || o->numbering == NULL) {
        return name;
    }
    struct number_search search = {subject, number, recorded_has, o->recorded, NULL, NULL};
    const size_t count = numbering_find(o->numbering, &search, a);
    if (o->funder == NULL && count == 1) {
        r->fact.funder = search.funder;
        return search.name;
    }
    if (o->funder == NULL) {
        find_fault(l->findings, LIST_AT(l, r->row), number,
                   "this number is new, or several of the merged funders have it; give --funder "
                   "with the one whose file this is: %s",
                   numbering_text(o->numbering, a));
        findings_suggest(l->findings, "funder", NULL);
    } else if (count > 0 && !recorded_has(o->recorded, subject, name)) {
        find_note(l->findings, LIST_AT(l, r->row), number,
                  "this number is entered as a new one of %s, although %s has it too", o->funder,
                  search.funder);
    }
    return name;
}

static void read_number(struct reading *r, const char *text)
{
    const enum case_subject subject = CASE_COLUMN_FACTS[r->column].subject;
    const size_t id_max = subject == OF_BUDGET ? CASE_BUDGET_ID_MAX : CASE_AGREEMENT_ID_MAX;
    r->fact.number = is_in_full(bytes_text(text));
    if (r->fact.number) {
        text += strlen(CASE_IN_FULL);
        text += strspn(text, " ");
    }
    const char *name = r->fact.number ? text : name_of_number(r, subject, bytes_text(text));
    if (name == NULL) {
        REFUSE(r, "expected a short number such as 1041 or B-17, which tells nothing about the "
                  "person; or id: and the name that the ledger has");
    } else if (subject <= OF_CAREGIVER) {
        read_party(r, name);
    } else if (name[0] == '\0' || strlen(name) > id_max) {
        REFUSE(r, "this id must have 1 to %zu bytes", id_max);
    } else {
        r->fact.text = name;
    }
}

/* 1 if a run of digits passes the test of eleven, 0 if it fails, -1 if none is long enough. A
 * spreadsheet drops a leading zero, but eight digits in an id are usually a year and a count. */
static int bsn_verdict(struct bytes text, size_t digits_min)
{
    int verdict = -1;
    size_t digits = 0;
    for (size_t i = 0; i <= text.size && verdict < 1; i++) {
        if (i < text.size && isdigit(text.data[i])) {
            digits++;
            continue;
        }
        int sum = 0;
        if (digits >= digits_min && digits <= BSN_DIGITS) {
            for (size_t k = 1; k <= digits; k++) {
                sum += (k == 1 ? -1 : (int)k) * (text.data[i - k] - '0');
            }
            verdict = sum % 11 == 0;
        }
        digits = 0;
    }
    return verdict;
}

/* One in eleven numbers passes by chance, so the column's other long numbers decide. */
void case_cells_check_not_bsn(const struct cell_reader *r, enum case_column column)
{
    const struct list *l = r->list;
    const size_t digits_min = BSN_DIGITS - (CASE_COLUMN_FACTS[column].subject <= OF_CAREGIVER);
    struct map seen;
    int64_t lead = 0;
    const struct row *first = NULL;
    map_init(&seen, 0, 0);
    for (struct row *row = l->rows; row < l->rows + l->count; row++) {
        const struct bytes text = list_text(row, r->layout->columns[column]);
        const int verdict = is_in_full(text) ? -1 : bsn_verdict(text, digits_min);
        if (verdict >= 0 && map_put(&seen, text, row) == NULL) {
            lead += verdict == 1 ? 1 : -1;
            if (first == NULL && verdict == 1) {
                first = row;
            }
        }
    }
    map_done(&seen);
    if (first != NULL && lead >= 0) {
        find_fault(l->findings, LIST_AT(l, first),
                   list_text(&l->header, r->layout->columns[column]),
                   "this column seems to have citizen service numbers (BSN), which would be in the "
                   "ledger for good; use numbers that mean nothing outside your office");
    }
}

/* ---- days and amounts ---- */

static void read_day(struct reading *r, bool may_be_open)
{
    int32_t day = 0;
    if (may_be_open && list_text_is(r->cell->text, "indefinite|open|onbepaald|onbepaalde tijd|"
                                                   "unbefristet|indetermine|indeterminee")) {
        return;
    }
    const char *text = converted(r, r->cell, CELL_DATE);
    if (text == NULL) {
        return;
    }
    const int32_t year =
        civil_day_parse(bytes_text(text), &day) == NUM_OK ? civil_day_split(day).year : 0;
    if (year >= YEAR_MIN && year <= YEAR_MAX) {
        r->fact.text = text;
        r->fact.number = day;
    } else if (year < YEAR_MIN || !may_be_open) {
        REFUSE(r, "expected a date such as 2027-01-31");
    }
}

static bool has_unit(const char *amount, const char *unit)
{
    const char *blank = strchr(amount, ' ');
    return blank != NULL && strcmp(blank + 1, unit) == 0;
}

/* Whether 18.000 was read as 18, because other cells have a decimal point. */
static bool lost_thousands(const struct cell *cell, int64_t cents)
{
    size_t digits = 0;
    size_t end = cell->text.size;
    while (end > 0 && !isdigit(cell->text.data[end - 1])) {
        end--;
    }
    while (digits < end && isdigit(cell->text.data[end - 1 - digits])) {
        digits++;
    }
    const bool has_group = digits == 3 && end > digits + 1 &&
                           strchr(".,", cell->text.data[end - 1 - digits]) != NULL &&
                           isdigit(cell->text.data[end - 2 - digits]);
    return !cell->number && has_group && cents > 0 && cents < INT64_C(1000) * 100;
}

static void read_amount(struct reading *r, const char *unit)
{
    struct cell cell = *r->cell;
    const struct bytes text = cell.text;
    if (text.size > 2 && text.data[text.size - 1] == '-' &&
        strchr(",.", text.data[text.size - 2]) != NULL) {
        cell.text.size -= 2; /* "250,-" has no cents */
    }
    const char *amount = converted(r, &cell, CELL_AMOUNT);
    int64_t cents = 0;
    if (amount == NULL) {
        return;
    }
    if (!has_unit(amount, unit) || !case_cents_parse(amount, &cents) || cents < 0) {
        REFUSE(r, "expected an amount in %s, not negative and with at most two decimals", unit);
    } else if (lost_thousands(&cell, cents)) {
        REFUSE(r, "this number may have decimals or thousands; write it with two decimals");
    } else if (r->column == CASE_RATE && (cents == 0 || cents > RATE_CENTS_MAX)) {
        REFUSE(r, "expected a rate for one hour, above 0 and at most 1000 EUR");
    } else {
        r->fact.text = case_cents_text(r->reader->arena, cents, unit);
        r->fact.number = cents;
    }
}

/* "12:30". */
static bool read_clock(struct bytes text, int64_t *ret_minutes)
{
    size_t i = 0;
    int64_t hours = 0;
    for (; i < text.size && i < 3 && isdigit(text.data[i]); i++) {
        hours = (10 * hours) + (text.data[i] - '0');
    }
    if (i == 0 || text.size != i + 3 || text.data[i] != ':' || text.data[i + 1] < '0' ||
        text.data[i + 1] > '5' || !isdigit(text.data[i + 2])) {
        return false;
    }
    *ret_minutes =
        (60 * hours) + (INT64_C(10) * (text.data[i + 1] - '0')) + (text.data[i + 2] - '0');
    return true;
}

/* A workbook stores what it shows as 30:00 in days. */
static bool read_sheet_clock(const struct cell *cell, int64_t *ret_minutes)
{
    struct decimal days;
    bool is_rounded = false;
    return cell->number && cell->format != NULL && cell->format->time &&
           decimal_parse(cell->text, &days) && !days.negative &&
           decimal_to_mwh(decimal_of_sheet(days), DAY_MINUTES, ret_minutes, &is_rounded);
}

static void read_duration(struct reading *r)
{
    int64_t minutes = 0;
    if (r->column != CASE_HOURS ||
        !(read_sheet_clock(r->cell, &minutes) || read_clock(r->cell->text, &minutes))) {
        const char *amount = converted(r, r->cell, CELL_AMOUNT);
        if (amount == NULL) {
            return;
        }
        /* A limit that was computed from weeks has many decimals, and is rounded. */
        const double per_unit = has_unit(amount, "h") ? 60 : has_unit(amount, "min");
        char *end = NULL;
        const double exact = strtod(amount, &end) * per_unit;
        minutes = *end == ' ' && exact > 0 && exact <= (double)MONTH_MINUTES_MAX
                      ? (int64_t)((2 * exact) + 1) / 2
                      : 0;
    }
    if (minutes == 0 || minutes > MONTH_MINUTES_MAX) {
        REFUSE(r, "expected a time above 0 that fits into a month; leave it empty for no limit");
        return;
    }
    r->fact.text = arena_printf(r->reader->arena, "%lld min", (long long)minutes);
    r->fact.number = minutes;
}

/* ---- words ---- */

static void read_bool(struct reading *r)
{
    const char *text = list_text_is(r->cell->text, "j|y") ? "true"
                       : list_text_is(r->cell->text, "n") ? "false"
                                                          : converted(r, r->cell, CELL_BOOL);
    if (text != NULL && (strcmp(text, "true") == 0 || strcmp(text, "false") == 0)) {
        r->fact.text = text;
        r->fact.number = text[0] == 't';
    } else if (text != NULL) {
        REFUSE(r, "expected yes or no");
    }
}

/* A scheme may have other laws than the Dutch ones. */
static bool read_law(struct reading *r)
{
    const char *laws = r->reader->options->laws;
    char folded[HEADING_MAX];
    for (; laws != NULL && *laws != '\0' && r->fact.text == NULL; laws += strcspn(laws, "|")) {
        laws += strspn(laws, "| ");
        struct bytes law = bytes_of(laws, strcspn(laws, "|"));
        while (law.size > 0 && law.data[law.size - 1] == ' ') {
            law.size--;
        }
        if (list_text_is(r->cell->text, words_fold(law, folded))) {
            r->fact.text = arena_text(r->reader->arena, law);
        }
    }
    return r->fact.text != NULL;
}

static void read_word(struct reading *r)
{
    const struct word *const end = WORDS + (sizeof WORDS / sizeof *WORDS);
    if (r->column == CASE_LAW && read_law(r)) {
        return;
    }
    for (const struct word *w = WORDS; w < end; w++) {
        if (w->column == r->column && list_text_is(r->cell->text, w->spellings)) {
            r->fact.text = w->value;
            return;
        }
    }
    if (r->column == CASE_RATE_UNIT) {
        REFUSE(r, "only a rate for one hour can be entered; convert it, and write 'hour'");
        return;
    }
    const char *values = "";
    for (const struct word *w = WORDS; w < end; w++) {
        if (w->column == r->column) {
            values = arena_printf(r->reader->arena, "%s%s%s", values, *values == '\0' ? "" : ", ",
                                  w->value);
        }
    }
    const char *laws = r->column == CASE_LAW ? r->reader->options->laws : NULL;
    REFUSE(r, "expected one of: %s", laws != NULL && *laws != '\0' ? laws : values);
}

static void read_care(struct reading *r, const char *text)
{
    static const char SEPARATORS[] = ",;/|+\r\n";
    struct arena *a = r->reader->arena;
    const char *kinds[KINDS_OF_CARE_MAX];
    size_t count = 0;
    for (; *text != '\0'; text += *text != '\0') {
        text += strspn(text, " ");
        struct bytes one = bytes_of(text, strcspn(text, SEPARATORS));
        text += one.size;
        while (one.size > 0 && one.data[one.size - 1] == ' ') {
            one.size--;
        }
        const char *known = case_kind_of_care(one);
        if (one.size > 0 &&
            (count == KINDS_OF_CARE_MAX || (known == NULL && one.size > CASE_CARE_MAX))) {
            REFUSE(r, "expected at most 8 kinds of care of up to 24 bytes, with commas between");
            return;
        }
        if (one.size > 0 && known == NULL) {
            find_note(r->reader->list->findings, NULL, one,
                      "these kinds of care are recorded as written, and claims must name them so");
        }
        if (one.size > 0) {
            kinds[count++] = known != NULL ? known : lowered(a, one);
        }
    }
    qsort((void *)kinds, count, sizeof *kinds, compare_texts);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || strcmp(kinds[i], kinds[i - 1]) != 0) {
            r->fact.text = i == 0 ? kinds[i] : arena_printf(a, "%s,%s", r->fact.text, kinds[i]);
        }
    }
}

static void read_text(struct reading *r, void (*read)(struct reading *r, const char *text))
{
    const char *text = converted(r, r->cell, CELL_STRING);
    if (text != NULL) {
        read(r, text);
    }
}

const struct fact *case_cell_read(const struct cell_reader *r, enum case_column column,
                                  const struct row *row, const struct cell *cell)
{
    struct reading reading = {r, column, row, cell, {.line = row->line}};
    const enum case_type type = CASE_COLUMN_FACTS[column].type;
    /* "N/A" for a client is not her number left out, which would mean the client above. */
    if (column == CASE_CLIENT ? cell->text.size == 0 : number_blank(cell->text)) {
        return NULL;
    }
    switch (type) {
    case AS_NUMBER:
        read_text(&reading, read_number);
        break;
    case AS_PARTY:
        read_text(&reading, read_party);
        break;
    case AS_CARE:
        read_text(&reading, read_care);
        break;
    case AS_DAY:
    case AS_OPEN_END:
        read_day(&reading, type == AS_OPEN_END);
        break;
    case AS_MONEY:
    case AS_RATE:
        read_amount(&reading, type == AS_MONEY ? "EUR" : "EUR/h");
        break;
    case AS_HOURS:
    case AS_MINUTES:
        read_duration(&reading);
        break;
    case AS_BOOL:
        read_bool(&reading);
        break;
    case AS_WORD:
        read_word(&reading);
        break;
    }
    if (reading.fact.text == NULL) {
        return NULL;
    }
    struct fact *fact = arena_new(r->arena, 1, sizeof *fact);
    *fact = reading.fact;
    return fact;
}
