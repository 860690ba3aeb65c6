#include "apps/energy/meter/mapping.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/energy/meter/quantity.h"
#include "apps/energy/meter/tabular.h"
#include "base/mem.h"

const char *const MAPPING_FIELD_NAMES[MAPPING_FIELDS] = {
    "date",           "time",       "end",   "meter",
    "direction",      "unit",       "value", "consumption",
    "production",     "allocation", "rest",  "production-allocation",
    "production-rest"};

enum { HOUR_S = 3600, NUMBER_DIGITS_MAX = 5 };

struct sample {
    enum mapping_field field; /* by the cell's content; MAPPING_FIELDS: none */
    struct moment moment;
    bool changes; /* since the previous row */
    bool fraction;
};

struct survey {
    const struct table *table;
    const struct take *take;
    struct mapping_proposal *proposal;
    struct sample samples[MAPPING_COLUMNS_MAX];
    size_t rows, data_rows;
    bool seen_data;
};

uint32_t mapping_number(const char *text)
{
    const size_t digits = strspn(text, "0123456789");
    return digits <= NUMBER_DIGITS_MAX && text[digits] == '\0' ? (uint32_t)strtoul(text, NULL, 10)
                                                               : 0;
}

err mapping_check_shares(const char *const columns[MAPPING_FIELDS], struct errtext *reterr)
{
    const bool has_production = columns[MAPPING_PRODUCTION] != NULL;
    const bool has_readings =
        has_production || columns[MAPPING_CONSUMPTION] != NULL || columns[MAPPING_VALUE] != NULL;
    for (enum mapping_field f = MAPPING_ALLOCATION; f < MAPPING_FIELDS; f++) {
        const bool of_production = f >= MAPPING_PRODUCTION_ALLOCATION;
        if (columns[f] != NULL && !(of_production ? has_production : has_readings)) {
            return err_fail(
                reterr, ERR_INVALID, "the column '%s' needs that of its readings; map '%s' too",
                MAPPING_FIELD_NAMES[f],
                MAPPING_FIELD_NAMES[of_production ? MAPPING_PRODUCTION : MAPPING_VALUE]);
        }
    }
    return err_ok();
}

static enum mapping_field classify(const struct survey *s, const struct cell *cell, bool wants_time,
                                   struct moment *m)
{
    char folded[HEADING_MAX];
    struct decimal d;
    if (cell->text.size == 0) {
        return MAPPING_FIELDS;
    }
    const bool number =
        cell->number || number_parse(cell->text, '.', &d) || number_parse(cell->text, ',', &d);
    if (moment_parse(cell, METER_DATES_DMY, s->table->date1904, m) ||
        moment_parse(cell, METER_DATES_MDY, s->table->date1904, m)) {
        /* A spreadsheet's time of day is a fraction, like many readings. */
        const bool recent = m->s >= TAKE_FIRST_S && (uint64_t)m->s <= s->take->options->now_s;
        if (!number || (m->date ? recent : wants_time && cell->number)) {
            return m->time && !(m->date && m->whole) ? MAPPING_TIME : MAPPING_DATE;
        }
    }
    if (plain_is_id(cell->text) || (!number && take_knows(s->take, cell->text))) {
        return MAPPING_METER;
    }
    if (number) {
        return MAPPING_VALUE;
    }
    if (unit_read(cell->text) != NULL) {
        return MAPPING_UNIT;
    }
    return words_side(words_fold(cell->text, folded)) == METER_ASK ? MAPPING_FIELDS
                                                                   : MAPPING_DIRECTION;
}

static void keep_headings(struct mapping_proposal *p, const struct row *row)
{
    memset(p->headings, 0, sizeof p->headings);
    p->heading_line = row->line;
    for (size_t i = 0; i < row->count && i < MAPPING_COLUMNS_MAX; i++) {
        const struct bytes text = row->cells[i].text;
        for (size_t k = 0; k < text.size && text.size < MAPPING_TEXT_MAX; k++) {
            p->headings[i][k] = (char)(text.data[k] < ' ' ? ' ' : text.data[k]);
        }
    }
}

static bool has_fraction(struct bytes number)
{
    return number.size > 0 && (memchr(number.data, '.', number.size) != NULL ||
                               memchr(number.data, ',', number.size) != NULL);
}

static bool survey_row(void *ctx, const struct row *row)
{
    struct survey *s = ctx;
    size_t found[MAPPING_FIELDS + 1] = {0};
    size_t filled = 0;
    bool dated = false;
    const size_t count = row->count < MAPPING_COLUMNS_MAX ? row->count : MAPPING_COLUMNS_MAX;
    for (size_t i = 0; i < count; i++) {
        struct moment m = {0};
        const bool wants_time =
            found[MAPPING_DATE] > 0 && found[MAPPING_TIME] == 0 && i + 1 < count;
        const enum mapping_field field = classify(s, &row->cells[i], wants_time, &m);
        s->samples[i] = (struct sample){field, m, m.s != s->samples[i].moment.s,
                                        has_fraction(row->cells[i].text)};
        found[field]++;
        filled += row->cells[i].text.size > 0;
        dated = dated || (field <= MAPPING_TIME && m.date);
    }
    s->data_rows =
        dated && found[MAPPING_TIME] > 0 && found[MAPPING_VALUE] > 0 ? s->data_rows + 1 : 0;
    s->proposal->heading_count = count;
    s->seen_data = s->seen_data || s->data_rows > 0;
    const bool subtotal = s->seen_data && found[MAPPING_VALUE] > 0;
    if (!dated && !subtotal && filled > 1 && filled > found[MAPPING_UNIT]) {
        keep_headings(s->proposal, row);
    }
    return s->data_rows < 2 && ++s->rows < HEAD_ROWS_MAX;
}

/* Prefers a time that changes between rows: a constant one may be the export's range. */
static void propose_times(const struct survey *s, struct mapping_proposal *p)
{
    const struct sample *time = NULL;
    for (size_t i = 0; i < p->heading_count; i++) {
        const struct sample *c = &s->samples[i];
        if (c->field != MAPPING_TIME) {
            continue;
        }
        if (time == NULL || (c->changes && !time->changes)) {
            time = c;
            p->columns[MAPPING_TIME] = p->headings[i];
            p->columns[MAPPING_END] = NULL;
        } else if (c->moment.s > time->moment.s && c->moment.s - time->moment.s <= HOUR_S) {
            p->columns[MAPPING_END] = p->headings[i];
        }
    }
    if (time != NULL && time->moment.date) {
        p->columns[MAPPING_DATE] = NULL;
    }
}

static bool names_money(const char *folded)
{
    static const char *const STEMS[] = {"price",  "preis",  "prix", "prijs",
                                        "precio", "prezzo", "cost", "kosten"};
    for (size_t i = 0; i < sizeof STEMS / sizeof *STEMS; i++) {
        if (strstr(folded, STEMS[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* How likely a column of numbers has the readings. "A+" and "A-" are the usual symbols for imported
 * and exported active energy. */
static int rank_numbers(struct bytes heading, bool may_be_row_number)
{
    const struct stated_unit stated = stated_unit_read(heading, bytes_text("Wh"));
    const int direction =
        bytes_has_prefix(heading, bytes_text("A+")) - bytes_has_prefix(heading, bytes_text("A-"));
    if (words_energy_unit(&stated) != NULL) {
        return 6 + direction;
    }
    return may_be_row_number ? 1 : 3 + direction;
}

static enum mapping_field field_of_numbers(const char *heading)
{
    char folded[HEADING_MAX];
    const enum column_kind kind = words_kind(words_fold(bytes_text(heading), folded));
    const enum meter_side side = words_side(folded);
    if (kind == COLUMN_LEFT_OUT || names_money(folded) ||
        stated_unit_read(bytes_text(heading), bytes_text("Wh")).mismatch ||
        quantity_of_heading(bytes_text(heading)) != QUANTITY_TOTAL) {
        return MAPPING_FIELDS;
    }
    if (side != METER_ASK) {
        return side == METER_CONSUMES ? MAPPING_CONSUMPTION : MAPPING_PRODUCTION;
    }
    return kind == COLUMN_METER ? MAPPING_METER : MAPPING_VALUE;
}

static void propose_columns(const struct survey *s, struct mapping_proposal *p)
{
    int best[MAPPING_FIELDS] = {0};
    bool undecided = false;
    bool wide = false;
    bool after_time = false;
    for (size_t i = 0; i < p->heading_count; i++) {
        const struct bytes heading = bytes_text(p->headings[i]);
        enum mapping_field field = s->samples[i].field;
        int score = 1;
        after_time = after_time || field == MAPPING_TIME;
        if (field == MAPPING_VALUE) {
            wide = wide || plain_names_meter(s->take, heading);
            field = field_of_numbers(p->headings[i]);
            score = rank_numbers(heading, !after_time && !s->samples[i].fraction);
        }
        if (field != MAPPING_FIELDS && score > best[field]) {
            best[field] = score;
            p->columns[field] = p->headings[i];
        } else if (field >= MAPPING_VALUE && field != MAPPING_FIELDS && score == best[field]) {
            p->columns[field] = NULL; /* either could be meant */
        }
    }
    if (wide || best[MAPPING_CONSUMPTION] + best[MAPPING_PRODUCTION] > 0) {
        p->columns[MAPPING_VALUE] = NULL;
    }
    /* One direction alone would look like a complete proposal. */
    for (enum mapping_field f = MAPPING_CONSUMPTION; f <= MAPPING_PRODUCTION; f++) {
        undecided |= best[f] > 0 && p->columns[f] == NULL;
    }
    if (wide || undecided) {
        p->columns[MAPPING_CONSUMPTION] = p->columns[MAPPING_PRODUCTION] = NULL;
    }
}

static void number_unusable_headings(struct mapping_proposal *p)
{
    bool repeated[MAPPING_COLUMNS_MAX] = {false};
    for (size_t i = 0; i < p->heading_count; i++) {
        for (size_t k = i + 1; k < p->heading_count; k++) {
            if (strcasecmp(p->headings[i], p->headings[k]) == 0) {
                repeated[i] = repeated[k] = true;
            }
        }
        if (repeated[i] || p->headings[i][0] == '\0' || mapping_number(p->headings[i]) > 0) {
            snprintf(p->headings[i], MAPPING_TEXT_MAX, "%zu", i + 1);
        }
    }
}

struct mapping_proposal *mapping_propose(const struct table *t, const struct take *take)
{
    struct findings quiet = {0};
    struct mapping_proposal *p = mem_new(1, sizeof *p);
    struct survey s = {.table = t, .take = take, .proposal = p};
    table_each(t, &quiet, survey_row, &s);
    findings_done(&quiet);
    if (s.data_rows == 0) {
        free(p);
        return NULL;
    }
    propose_columns(&s, p);
    propose_times(&s, p);
    number_unusable_headings(p);
    return p;
}
