#include "apps/care/caseload/layout.h"

#include <stdio.h>

#include "apps/care/caseload/headings.h"
#include "apps/care/mapping.h"
#include "apps/formats/table/number.h"

enum { OPTION_NAME_SIZE = 64 };

static const enum case_column NUMBERS[CASE_SUBJECTS] = {
    CASE_CLIENT, CASE_REPRESENTATIVE, CASE_CAREGIVER, CASE_BUDGET, CASE_AGREEMENT};

/* All that may go into the people file. */
static const enum people_column DETAILS[] = {
    PEOPLE_NAME,     PEOPLE_ADDRESS, PEOPLE_STREET, PEOPLE_POSTCODE, PEOPLE_CITY,  PEOPLE_COUNTRY,
    PEOPLE_LANGUAGE, PEOPLE_EMAIL,   PEOPLE_IBAN,   PEOPLE_BIC,      PEOPLE_HOLDER};
enum { DETAIL_COUNT = sizeof DETAILS / sizeof *DETAILS };

struct search {
    struct list *list;
    const struct case_options *options;
    struct case_layout *layout;
    struct bytes suffixes[CASE_COLUMNS];
    bool *is_read; /* for each column of the file */
};

const char *case_option(const char *const *pairs, const char *name)
{
    const char *value = NULL;
    const size_t size = strlen(name);
    for (; pairs != NULL && *pairs != NULL; pairs++) {
        if (strncmp(*pairs, name, size) == 0 && (*pairs)[size] == '=') {
            value = *pairs + size + 1;
        }
    }
    return value;
}

static const char *detail_name(enum case_subject who, enum people_column c,
                               char ret[OPTION_NAME_SIZE])
{
    (void)snprintf(ret, OPTION_NAME_SIZE, "%s_%s", CASE_COLUMN_FACTS[NUMBERS[who]].name,
                   people_column_name(c));
    return ret;
}

static bool is_headed(struct bytes text, const char *heading)
{
    char folded[HEADING_MAX];
    return heading != NULL && list_text_is(text, words_fold(bytes_text(heading), folded));
}

static size_t score_header(void *ctx, const struct row *row)
{
    const struct search *s = ctx;
    const char *chosen = case_option(s->options->columns, "client");
    bool has_client = false;
    size_t found = 0;
    for (uint32_t i = 0; i < row->count; i++) {
        struct bytes suffix;
        const enum case_column c = case_heading_column(list_text(row, i), &suffix);
        has_client |= c == CASE_CLIENT || is_headed(list_text(row, i), chosen);
        found += c != CASE_COLUMNS;
    }
    return has_client ? found + 1 : 0;
}

static void assign(struct search *s, uint32_t *column, uint32_t index)
{
    const struct list *l = s->list;
    if (*column != NO_COLUMN) {
        find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, index),
                   "another column means the same; rename the one that is not meant");
    }
    *column = index;
    s->is_read[index] = true;
}

/* ---- the user's choices ---- */

static bool names_option(const char *pair, bool with_details)
{
    const char *const pairs[] = {pair, NULL};
    char name[OPTION_NAME_SIZE];
    bool known = false;
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        known |= case_option(pairs, CASE_COLUMN_FACTS[c].name) != NULL &&
                 (with_details || CASE_COLUMN_FACTS[c].type != AS_NUMBER);
    }
    for (size_t i = 0; with_details && i < (size_t)CASE_PERSONS * DETAIL_COUNT; i++) {
        detail_name((enum case_subject)(i / DETAIL_COUNT), DETAILS[i % DETAIL_COUNT], name);
        known |= case_option(pairs, name) != NULL;
    }
    return known;
}

static void check_options(const struct list *l, const char *const *pairs, bool with_details)
{
    for (; pairs != NULL && *pairs != NULL; pairs++) {
        if (!names_option(*pairs, with_details)) {
            find_fault(l->findings, NULL, bytes_text(*pairs),
                       "--column and --arg start with a name that `concordat care import caseload "
                       "--help` lists, and '='");
        }
    }
}

static void take_chosen(struct search *s, const char *name, uint32_t *column)
{
    const struct list *l = s->list;
    const char *heading = case_option(s->options->columns, name);
    *column = NO_COLUMN;
    if (heading == NULL || heading[0] == '\0') {
        return;
    }
    for (uint32_t i = 0; i < l->header.count; i++) {
        if (is_headed(list_text(&l->header, i), heading)) {
            assign(s, column, i);
        }
    }
    if (*column == NO_COLUMN) {
        find_fault(l->findings, NULL, bytes_text(heading), "the file has no column of this name");
    } else if (case_heading_is_sensitive(bytes_text(heading))) {
        find_fault(l->findings, NULL, bytes_text(heading),
                   "citizen service numbers and diagnoses are never read; use another column");
    }
}

static void take_all_chosen(struct search *s)
{
    char name[OPTION_NAME_SIZE];
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        take_chosen(s, CASE_COLUMN_FACTS[c].name, &s->layout->columns[c]);
    }
    for (enum case_subject who = 0; who <= OF_CAREGIVER; who++) {
        uint32_t *columns = s->layout->persons[who].columns;
        for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
            columns[c] = NO_COLUMN;
        }
        for (size_t i = 0; i < DETAIL_COUNT; i++) {
            take_chosen(s, detail_name(who, DETAILS[i], name), &columns[DETAILS[i]]);
        }
    }
}

/* ---- headings ---- */

static void take_columns(struct search *s)
{
    for (uint32_t i = 0; i < s->list->header.count; i++) {
        struct bytes suffix;
        const enum case_column c = case_heading_column(list_text(&s->list->header, i), &suffix);
        if (c == CASE_COLUMNS) {
            continue;
        }
        if (!s->is_read[i] && case_option(s->options->columns, CASE_COLUMN_FACTS[c].name) == NULL) {
            assign(s, &s->layout->columns[c], i);
        }
        if (s->layout->columns[c] == i) {
            s->suffixes[c] = suffix;
        }
    }
}

static bool is_of_account(struct bytes heading)
{
    return people_is_heading(heading, PEOPLE_IBAN) || people_is_heading(heading, PEOPLE_BIC) ||
           people_is_heading(heading, PEOPLE_HOLDER);
}

/* Without a subject, an account is the caregiver's, and a name or address the client's. An e-mail
 * address could be anybody's, unless it follows an account. CASE_SUBJECTS: nobody's. */
static enum case_subject person_of(const struct row *header, uint32_t column, char ret[HEADING_MAX])
{
    const struct bytes heading = list_text(header, column);
    for (enum case_subject who = 0; who <= OF_CAREGIVER; who++) {
        if (case_heading_attribute(heading, who, ret)) {
            return who;
        }
    }
    if (people_is_heading(heading, PEOPLE_EMAIL)) {
        return column > 0 && is_of_account(list_text(header, column - 1)) ? OF_CAREGIVER
                                                                          : CASE_SUBJECTS;
    }
    return is_of_account(heading) ? OF_CAREGIVER : OF_CLIENT;
}

/* Her columns are found as in a people list whose header has only her attributes. */
static void take_details(struct search *s, enum case_subject who)
{
    struct list *l = s->list;
    uint32_t *columns = s->layout->persons[who].columns;
    struct people_parts *parts = &s->layout->persons[who].parts;
    struct cell *cells = arena_new(&l->arena, l->header.count, sizeof *cells);
    char text[HEADING_MAX];
    for (uint32_t i = 0; i < l->header.count; i++) {
        const bool is_hers = !s->is_read[i] && person_of(&l->header, i, text) == who;
        cells[i].text = arena_copy(&l->arena, bytes_text(is_hers ? text : ""));
        for (size_t k = 0; k < DETAIL_COUNT; k++) {
            if (people_is_heading(cells[i].text, DETAILS[k]) &&
                case_option(s->options->columns, detail_name(who, DETAILS[k], text)) == NULL) {
                assign(s, &columns[DETAILS[k]], i);
            }
        }
    }
    (void)people_parts_find(&(struct row){.cells = cells, .count = l->header.count}, columns,
                            parts);
    for (enum people_part p = 0; p < PEOPLE_PARTS; p++) {
        if (parts->columns[p] != NO_COLUMN) {
            s->is_read[parts->columns[p]] = true;
        }
    }
}

/* ---- columns that are not read ---- */

/* An optional column that is overlooked would lift a limit, or pay an amount twice. */
static enum case_column overlooked(const struct search *s, struct bytes heading)
{
    const uint32_t *columns = s->layout->columns;
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        const struct case_column_facts *facts = &CASE_COLUMN_FACTS[c];
        const bool is_lacking = columns[c] == NO_COLUMN &&
                                (c != CASE_HOURS || columns[CASE_MINUTES] == NO_COLUMN) &&
                                columns[NUMBERS[facts->subject]] != NO_COLUMN &&
                                case_option(s->options->columns, facts->name) == NULL;
        if (is_lacking && case_heading_suggests(heading, c)) {
            return c;
        }
    }
    return CASE_COLUMNS;
}

static void refuse_other_time(const struct list *l, struct bytes heading)
{
    find_fault(l->findings, LIST_AT(l, &l->header), heading,
               "an agreement limits hours by the month, and no other unit is converted; use the "
               "heading 'Hours per month' or 'Minutes per month', or give --column "
               "hours_per_month= for no limit");
    findings_suggest(l->findings, "column", NULL);
}

static void report_unread(const struct search *s, uint32_t column)
{
    const struct list *l = s->list;
    const struct bytes heading = list_text(&l->header, column);
    const enum case_column meant = overlooked(s, heading);
    if (case_heading_is_sensitive(heading)) {
        find_warning(l->findings, NULL, heading,
                     "citizen service numbers and diagnoses are neither sent nor stored; leave "
                     "these columns out of the export");
    } else if (meant == CASE_HOURS && list_has_values(l, column)) {
        refuse_other_time(l, heading);
    } else if (meant != CASE_COLUMNS && list_has_values(l, column)) {
        const char *name = CASE_COLUMN_FACTS[meant].name;
        find_fault(l->findings, LIST_AT(l, &l->header), heading,
                   "this heading is unclear; give --column %s=HEADING if it means that, or "
                   "--column %s= if the file has no such column",
                   name, name);
        findings_suggest(l->findings, "column", NULL);
    } else if (heading.size > 0) {
        find_note(l->findings, NULL, heading, "these columns are not read");
    } else if (list_has_values(l, column)) {
        find_note(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                  "column %u has no heading, and is not read", column + 1);
    }
}

/* A BSN passes a checksum, but so does one in eleven other numbers. This is certain. */
static void check_not_copied(const struct search *s, uint32_t sensitive)
{
    const struct list *l = s->list;
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        const struct bytes secret = list_text(row, sensitive);
        for (enum case_subject of = 0; of < CASE_SUBJECTS && !number_blank(secret); of++) {
            if (bytes_equal(secret, list_text(row, s->layout->columns[NUMBERS[of]]))) {
                find_fault(l->findings, LIST_AT(l, row), list_text(&l->header, sensitive),
                           "a number in this row repeats this column, and would be in the ledger "
                           "for good; use a number that means nothing outside your office");
            }
        }
    }
}

/* ---- notations ---- */

static bool is_day(enum case_column c)
{
    return CASE_COLUMN_FACTS[c].type == AS_DAY || CASE_COLUMN_FACTS[c].type == AS_OPEN_END;
}

static bool is_amount(enum case_column c)
{
    return CASE_COLUMN_FACTS[c].type == AS_MONEY || CASE_COLUMN_FACTS[c].type == AS_RATE;
}

/* What a column leaves open is taken from the others, if they agree. */
static void infer_notations(const struct search *s)
{
    struct list_notation *all = s->layout->notations;
    bool orders[3] = {false};
    bool signs[3] = {false};
    bool is_english = false;
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        const uint32_t column = s->layout->columns[c];
        all[c] = (struct list_notation){.dates = s->options->dates, .decimal = s->options->decimal};
        if (is_day(c) || is_amount(c) || c == CASE_HOURS) {
            list_notation_infer(s->list, column, false, &all[c]);
            *(is_day(c) ? &orders[all[c].dates] : &signs[all[c].decimal]) = true;
        }
        is_english |= is_day(c) && case_heading_is_english(list_text(&s->list->header, column));
    }
    orders[METER_DATES_DMY] |= !is_english && !orders[METER_DATES_MDY];
    for (struct list_notation *n = all; n < all + CASE_COLUMNS; n++) {
        if (n->dates == METER_DATES_ASK && orders[METER_DATES_DMY] != orders[METER_DATES_MDY]) {
            n->dates = orders[METER_DATES_DMY] ? METER_DATES_DMY : METER_DATES_MDY;
        }
        if (n->decimal == METER_DECIMAL_ASK &&
            signs[METER_DECIMAL_POINT] != signs[METER_DECIMAL_COMMA]) {
            n->decimal = signs[METER_DECIMAL_POINT] ? METER_DECIMAL_POINT : METER_DECIMAL_COMMA;
        }
    }
}

static struct list_unit rate_unit(const struct search *s)
{
    const struct bytes hourly = bytes_text("EUR/h");
    const uint32_t *columns = s->layout->columns;
    struct list_unit u =
        list_unit_find(s->list, columns[CASE_RATE], hourly, s->suffixes[CASE_RATE]);
    const bool is_hourly = case_heading_is_hourly(u.heading) ||
                           columns[CASE_RATE_UNIT] != NO_COLUMN || s->options->unit != NULL;
    if (is_hourly && u.column.per[0] == '\0') { /* so that "24.68 EUR" is a complete rate */
        stated_unit_merge(&u.column, &(struct stated_unit){.per = "h"});
    }
    u.must_be_stated = true;
    u.option = stated_unit_of(is_hourly ? hourly : bytes_text("EUR"));
    return u;
}

static void find_units(const struct search *s)
{
    const uint32_t *columns = s->layout->columns;
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        struct list_unit *u = &s->layout->notations[c].unit;
        if (c == CASE_RATE) {
            *u = rate_unit(s);
        } else if (is_amount(c)) {
            *u = list_unit_find(s->list, columns[c], bytes_text("EUR"), s->suffixes[c]);
        } else if (c == CASE_HOURS || c == CASE_MINUTES) {
            u->expected = bytes_text(c == CASE_HOURS ? "h" : "min");
            u->column = stated_unit_of(u->expected);
            if (case_heading_has_other_time(list_text(&s->list->header, columns[c]), c)) {
                refuse_other_time(s->list, list_text(&s->list->header, columns[c]));
            }
        }
        u->heading = columns[c] == NO_COLUMN ? bytes_text(CASE_COLUMN_FACTS[c].name)
                                             : list_text(&s->list->header, columns[c]);
        /* A column that is read is no column of units for its neighbour. */
        u->by_row &= u->unit_column >= s->list->header.count || !s->is_read[u->unit_column];
    }
}

static void find_columns(struct search *s)
{
    char name[OPTION_NAME_SIZE];
    struct case_layout *layout = s->layout;
    s->is_read = arena_new(&s->list->arena, s->list->header.count, sizeof *s->is_read);
    take_all_chosen(s);
    take_columns(s);
    layout->mapping = list_mapping_new(&s->list->header);
    for (enum case_column c = 0; c < CASE_COLUMNS; c++) {
        list_mapping_add(layout->mapping, CASE_COLUMN_FACTS[c].name, layout->columns[c]);
    }
    for (enum case_subject who = 0; who <= OF_CAREGIVER; who++) {
        take_details(s, who);
        for (size_t i = 0; i < DETAIL_COUNT; i++) {
            list_mapping_add(layout->mapping, detail_name(who, DETAILS[i], name),
                             layout->persons[who].columns[DETAILS[i]]);
        }
    }
}

bool case_layout_find(struct list *l, const struct case_options *options, struct case_layout *ret)
{
    struct search s = {.list = l, .options = options, .layout = ret};
    const size_t errors = l->findings->fault_count;
    *ret = (struct case_layout){0};
    check_options(l, options->columns, true);
    check_options(l, options->constants, false);
    if (!list_find_header(l, score_header, &s)) {
        find_fault(l->findings, &(struct place){.file = l->path}, bytes_of(NULL, 0),
                   "no row has the heading 'Client number'; add it, or give --column "
                   "client=HEADING. --blank FILE writes an example");
        findings_suggest(l->findings, "column", NULL);
        const struct row *likely = list_likely_header(l);
        if (likely != NULL) { /* for the mapping that is proposed */
            l->header = *likely;
            find_columns(&s);
        }
        return false;
    }
    find_columns(&s);
    list_take_unit_row(l, ret->columns[CASE_AMOUNT], bytes_text("EUR"));
    for (uint32_t i = 0; i < l->header.count; i++) {
        if (s.is_read[i]) {
            list_check_nul(l, i);
        } else {
            report_unread(&s, i);
        }
        if (case_heading_is_sensitive(list_text(&l->header, i))) {
            check_not_copied(&s, i);
        }
    }
    infer_notations(&s);
    find_units(&s);
    return l->findings->fault_count == errors;
}
