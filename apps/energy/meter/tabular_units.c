/* Compares the unit in which a table's readings are read with everything that the table states. */
#include "apps/energy/meter/tabular.h"
#include "apps/formats/table/stated_unit.h"

static void report_conflict(struct tabular *s, const struct place *at, struct bytes text)
{
    find_fault(s->take->findings, at, text,
               "this unit or scale is unclear, unsupported or contradicted; state one of Wh, kWh, "
               "MWh, W, kW or MW in the heading, and no other");
    s->dry = true;
}

static bool is_overridden(const struct tabular *s)
{
    return s->layout->plain && s->take->options->unit != NULL;
}

static void report_unused(struct tabular *s, const struct place *at, struct bytes text,
                          const struct unit *used)
{
    find_warning(s->take->findings, at, text,
                 "this unit is not applied; the numbers are read as %s", used->name);
}

const struct unit *tabular_strip_unit(struct bytes *text)
{
    size_t end = text->size;
    while (end > 0 && (text->data[end - 1] < '0' || text->data[end - 1] > '9')) {
        end--;
    }
    if (end == 0 || end == text->size) {
        return NULL;
    }
    const struct bytes suffix = bytes_of(text->data + end, text->size - end);
    const struct stated_unit stated = stated_unit_read(suffix, bytes_text("Wh"));
    const bool has_sign = memchr(suffix.data, '-', suffix.size) != NULL;
    const struct unit *unit = stated.other_words || has_sign ? NULL : words_energy_unit(&stated);
    if (unit != NULL) {
        text->size = end;
    }
    return unit;
}

/* What follows the meter's id. The id and a name before it are free text. */
static struct bytes heading_label(const struct value_column *v, struct bytes text)
{
    const uint8_t *id = v->meter == NULL || text.size == 0
                            ? NULL
                            : memmem(text.data, text.size, v->meter, strlen(v->meter));
    if (id == NULL) {
        return text;
    }
    const size_t end = (size_t)(id - text.data) + strlen(v->meter);
    return bytes_of(text.data + end, text.size - end);
}

static void take_heading(struct tabular *s, const struct row *row, struct value_column *v)
{
    const struct bytes text = heading_label(v, row_text(row, v->column));
    const struct place at = tabular_place(s, row, v->column);
    const struct stated_unit stated = stated_unit_read(text, bytes_text("Wh"));
    const struct unit *unit = words_energy_unit(&stated);
    if (stated_unit_is_empty(&stated)) {
        return;
    }
    bool doubtful_symbol; /* "mWh", which --unit may decide */
    (void)words_unit(text, &doubtful_symbol);
    if (is_overridden(s) && stated.exponent == 0 && !stated.mismatch && doubtful_symbol) {
        return;
    }
    if (unit == NULL || (v->unit != NULL && v->unit != unit)) {
        report_conflict(s, &at, text);
    } else if (is_overridden(s) && unit != unit_read(bytes_text(s->take->options->unit))) {
        find_fault(s->take->findings, &at, text,
                   "this heading has another unit than you gave, or the saved mapping has; leave "
                   "that one out, or correct the heading");
        s->dry = true;
    } else {
        v->unit = unit;
    }
}

/* A share is converted like its reading. */
static void check_share(struct tabular *s, const struct row *row, const struct value_column *v,
                        uint32_t column)
{
    const struct bytes text = heading_label(v, row_text(row, column));
    const struct stated_unit stated = stated_unit_read(text, bytes_text("Wh"));
    const struct unit *used =
        is_overridden(s) ? unit_read(bytes_text(s->take->options->unit)) : v->unit;
    const struct unit *unit = words_energy_unit(&stated);
    if (used != NULL && !stated_unit_is_empty(&stated) &&
        (unit == NULL || (unit != used && unit != v->unit))) {
        const struct place at = tabular_place(s, row, column);
        report_conflict(s, &at, text);
    }
}

static bool take_heading_row(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    struct layout *l = s->layout;
    if (row->line >= l->heading_line && row->line <= l->line) {
        for (size_t i = 0; i < l->value_count; i++) {
            take_heading(s, row, &l->values[i]);
            const struct value_column *v = &l->values[i];
            check_share(s, row, v, v->shared);
            check_share(s, row, v, v->rest);
            check_share(s, row, v, l->row_shared);
            check_share(s, row, v, l->row_rest);
        }
    }
    return row->line < l->line;
}

void tabular_read_heading_units(struct tabular *s)
{
    struct layout *l = s->layout;
    if (!l->plain) {
        return;
    }
    for (size_t i = 0; i < l->value_count; i++) {
        if (l->values[i].unit == NULL && l->unit == NO_COLUMN && !s->bare_numbers) {
            l->values[i].unit = s->cell_unit;
        }
    }
    table_each(s->table, &s->quiet, take_heading_row, s);
}

/* As "Total in kWh" does in the cell before an amount. */
static bool labels_number(const struct row *row, uint32_t column)
{
    const struct bytes next = row_text(row, column + 1);
    struct decimal d;
    return number_parse(next, '.', &d) || number_parse(next, ',', &d);
}

struct title_search {
    uint64_t heading_line;
    const struct unit *unit;
};

static bool search_title_row(void *ctx, const struct row *row)
{
    struct title_search *search = ctx;
    if (row->line >= search->heading_line) {
        return false;
    }
    for (uint32_t i = 0; i < row->count; i++) {
        const struct stated_unit stated =
            stated_unit_read_title(row->cells[i].text, bytes_text("Wh"));
        const struct unit *unit = words_energy_unit(&stated);
        /* Power in a title is often the size of the plant. */
        if (unit != NULL && !unit->power && !labels_number(row, i)) {
            search->unit = unit;
        }
    }
    return true;
}

const struct unit *tabular_title_unit(struct tabular *s)
{
    struct title_search search = {.heading_line = s->layout->heading_line};
    if (s->layout->plain) {
        table_each(s->table, &s->quiet, search_title_row, &search);
    }
    return search.unit;
}

/* A title may be about something else, so it yields to a heading or --unit unless it has a scale.
 * `binding`: the text is in a column of readings, below its heading. */
static void check_title(struct tabular *s, const struct place *at, struct bytes text,
                        const struct unit *used, bool binding)
{
    const struct stated_unit stated = stated_unit_read_title(text, bytes_text("Wh"));
    if (used == NULL || stated_unit_is_empty(&stated) || words_energy_unit(&stated) == used) {
        return;
    }
    if (s->unit_assumed || stated.exponent != 0 || (binding && !is_overridden(s))) {
        report_conflict(s, at, text);
    } else {
        report_unused(s, at, text, used);
    }
}

void tabular_check_note_units(struct tabular *s, const struct row *row)
{
    const struct layout *l = s->layout;
    for (uint32_t i = 0; i < row->count; i++) {
        const struct place at = tabular_place(s, row, i);
        const struct value_column *own = NULL;
        for (size_t k = 0; k < l->value_count; k++) {
            if (l->values[k].column == i) {
                own = &l->values[k];
            }
        }
        if (!labels_number(row, i)) {
            check_title(s, &at, row->cells[i].text, (own != NULL ? own : l->values)->unit,
                        own != NULL && row->line > l->line &&
                            unit_read(row->cells[i].text) != NULL);
        }
    }
}

static bool check_title_row(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    if (row->line < s->layout->heading_line) {
        tabular_check_note_units(s, row);
    }
    return row->line < s->layout->heading_line;
}

void tabular_check_title_units(struct tabular *s)
{
    const struct place at = {.file = s->table->source->name, .sheet = s->table->sheet};
    if (!s->layout->plain) {
        return;
    }
    if (at.sheet != NULL) {
        check_title(s, &at, bytes_text(at.sheet), s->layout->values[0].unit, false);
    }
    table_each(s->table, &s->quiet, check_title_row, s);
}

static bool format_agrees(const struct number_format *format, const struct unit *used)
{
    struct stated_unit stated = stated_unit_read(bytes_text(format->text), bytes_text("Wh"));
    stated.exponent += format->shift;
    return !format->time && (stated_unit_is_empty(&stated) || words_energy_unit(&stated) == used);
}

static bool label_agrees(struct bytes text, const struct unit *used)
{
    if (text.size == 0 || unit_read(text) == used) {
        return true;
    }
    const struct stated_unit stated = stated_unit_read(text, bytes_text("Wh"));
    return stated.other_words || stated_unit_is_empty(&stated) ||
           words_energy_unit(&stated) == used;
}

void tabular_check_cell_unit(struct tabular *s, const struct row *row, uint32_t column,
                             const struct unit *used)
{
    const struct number_format *format = row->cells[column].format;
    const struct place at = tabular_place(s, row, column);
    const struct bytes label = row_text(row, s->layout->unit);
    const struct bytes next = row_text(row, column + 1);
    if (format != NULL && (format != s->agreed_format || used != s->agreed_unit)) {
        if (!format_agrees(format, used)) {
            find_fault(s->take->findings, &at, row->cells[column].text,
                       "this cell's number format shows a time, or another unit or scale; format "
                       "it as a plain number and state the unit in the heading");
            return;
        }
        s->agreed_format = format;
        s->agreed_unit = used;
    }
    struct bytes number = row->cells[column].text;
    const struct unit *own = tabular_strip_unit(&number);
    if (own != NULL && own != used) {
        report_conflict(s, &at, row->cells[column].text);
    } else if (!label_agrees(label, used)) {
        report_conflict(s, &at, label);
    } else if (next.size > 1 && next.data[0] > '9' && unit_read(next) != NULL &&
               unit_read(next) != used) {
        report_conflict(s, &at, next); /* a column of units under an unknown heading */
    }
}
