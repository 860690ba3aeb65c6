#include "apps/formats/list/columns.h"

#include "apps/formats/list/overlooked.h"
#include "base/mem.h"
#include "base/scoped.h"

/* The value of "NAME=VALUE", or NULL for another name. */
static const char *pair_value(const char *pair, struct bytes name)
{
    return bytes_has_prefix(bytes_text(pair), name) && pair[name.size] == '=' ? pair + name.size + 1
                                                                              : NULL;
}

static const char *option_for(const char *const *pairs, struct bytes name)
{
    const char *value = NULL;
    for (; pairs != NULL && *pairs != NULL; pairs++) {
        if (pair_value(*pairs, name) != NULL) {
            value = pair_value(*pairs, name);
        }
    }
    return value;
}

static bool is_mapped(const struct list_mapping *m, uint32_t column)
{
    for (size_t i = 0; i < m->count; i++) {
        if (m->fields[i].column == column) {
            return true;
        }
    }
    return false;
}

static bool is_open(const struct list_field *f)
{
    return f->column == NO_COLUMN && f->constant == NULL && f->heading == NULL;
}

static bool is_missing(const struct list_field *f)
{
    return f->column == NO_COLUMN && f->constant == NULL &&
           (!f->field.optional || f->heading != NULL);
}

static void assign(struct list_field *f, uint32_t column)
{
    *(f->column == NO_COLUMN ? &f->column : &f->duplicate) = column;
}

/* Finds a field's column by its name, or by the heading that the user chose. */
static struct list_field field_of(const struct row *header, struct list_argument field,
                                  bool in_item, const struct list_options *o)
{
    char name[HEADING_MAX];
    struct list_field f = {.field = field,
                           .in_item = in_item,
                           .column = NO_COLUMN,
                           .duplicate = NO_COLUMN,
                           .heading = option_for(o->columns, field.name),
                           .constant = option_for(o->constants, field.name),
                           .notation = o->notation};
    words_fold(f.heading != NULL ? bytes_text(f.heading) : field.name, name);
    for (uint32_t i = 0; i < header->count && f.constant == NULL; i++) {
        const struct bytes text = list_text(header, i);
        if (list_text_is(text, name)) {
            const uint8_t *open = memchr(text.data, '(', text.size);
            if (open == NULL) {
                open = memchr(text.data, '[', text.size);
            }
            if (open != NULL) {
                char label[HEADING_MAX];
                words_fold(bytes_of(text.data, (size_t)(open - text.data)), label);
                f.suffix = list_heading_unit(text, label);
            }
            assign(&f, i);
        }
    }
    return f;
}

/* "Base d'imposition" is not `base` in the unit "d'imposition": the user is asked for the column.
 * Nobody would be asked for an optional field, so its cells are refused instead. */
static bool may_be_unit(const struct list_field *f, struct bytes text)
{
    enum { SYMBOL_BYTES_MAX = 4 };
    return text.size > 0 && f->field.kind == CELL_AMOUNT &&
           (f->field.optional || text.size <= SYMBOL_BYTES_MAX ||
            bytes_equal(text, f->field.unit) || memchr(text.data, '/', text.size) != NULL ||
            list_suffix_is_unit(text, f->field.unit));
}

/* Also finds the unit of "heat_kwh" and "heat/MWh". */
static struct bytes heading_suffix(const struct list_field *f, struct bytes text, const char *names)
{
    for (size_t i = 1; i < text.size && i < HEADING_MAX; i++) {
        const struct bytes rest = bytes_of(text.data + i + 1, text.size - i - 1);
        if ((text.data[i] == '_' || text.data[i] == '/') &&
            list_text_is(bytes_of(text.data, i), names) && list_is_unit(rest, f->field.unit) &&
            !stated_unit_read(rest, f->field.unit).mismatch) {
            return rest;
        }
    }
    return list_heading_unit(text, names);
}

/* Tries translations of common names, and headings with a unit. */
static void match_loosely(const struct row *header, struct list_mapping *m, struct list_field *f)
{
    static const char *const SYNONYMS[] = {(HEADINGS_PRICE), HEADINGS_SIDE, (HEADINGS_SINCE),
                                           HEADINGS_VAT_RATE, "amount|betrag|montant|bedrag"};
    char folded[HEADING_MAX];
    const char *names = words_fold(f->field.name, folded);
    for (size_t i = 0; i < sizeof SYNONYMS / sizeof *SYNONYMS; i++) {
        if (list_text_is(f->field.name, SYNONYMS[i])) {
            names = SYNONYMS[i];
        }
    }
    for (uint32_t i = 0; i < header->count; i++) {
        const struct bytes text = list_text(header, i);
        const struct bytes unit = heading_suffix(f, text, names);
        const bool of_consumers =
            i == m->members.consumer_price && list_text_is(f->field.name, "price");
        const bool is_term =
            m->numbered && list_text_is(f->field.name, "price") && member_term_of(text) != NULL;
        if (!is_mapped(m, i) && !of_consumers && !is_term &&
            (list_text_is(text, names) || may_be_unit(f, unit))) {
            f->suffix = unit;
            assign(f, i);
        }
    }
}

/* Beside a member's number or party name, the column "meter" holds personal data. */
static void match_party(const struct row *header, struct list_mapping *m)
{
    const struct member_columns *c = &m->members;
    uint32_t column = c->number != NO_COLUMN ? c->number : c->party;
    if (column == NO_COLUMN) {
        column = row_find(header, "meter");
    }
    for (size_t i = 0; i < m->count && column != NO_COLUMN && !is_mapped(m, column); i++) {
        struct list_field *f = &m->fields[i];
        const bool on_meter = f->column != NO_COLUMN && f->column == c->meter && f->heading == NULL;
        if (f->field.kind == CELL_PARTY && !f->field.optional && (is_open(f) || on_meter)) {
            m->aliased = !on_meter;
            f->column = column;
            f->duplicate = column == c->number ? c->party : NO_COLUMN;
        }
    }
    for (size_t i = 0; i < m->count && c->number != NO_COLUMN; i++) {
        m->numbered |= m->fields[i].column == c->number && m->fields[i].field.kind == CELL_PARTY;
    }
}

static void add_field(struct list_mapping *m, struct list_field f)
{
    if (m->count < LIST_FIELDS_MAX) {
        m->fields[m->count++] = f;
    }
}

/* A column of a member list that is no argument of the admission. */
struct extra_column {
    const char *name, *headings;
    const char *unit; /* NULL: a date */
};

/* --arg replaces a column, except for the day on which a key, price or tax changes. That is only
 * for the rows that have none, or it would move their changes into months that are billed. */
static bool seeks_column(const struct list_field *f)
{
    const bool dates_a_change = list_text_has(f->field.name, "since");
    return f->heading == NULL && (f->constant == NULL || dates_a_change);
}

static void add_extra(const struct row *header, struct extra_column extra,
                      const struct list_options *options, struct list_mapping *m)
{
    const struct list_argument field = {.name = bytes_text(extra.name),
                                        .optional = true,
                                        .kind = extra.unit == NULL ? CELL_DATE : CELL_AMOUNT,
                                        .unit = bytes_text(extra.unit == NULL ? "" : extra.unit)};
    struct list_field f = field_of(header, field, false, options);
    f.extra = true;
    if (seeks_column(&f)) {
        f.column = f.duplicate = NO_COLUMN;
        for (uint32_t i = 0; i < header->count; i++) {
            const struct bytes text = list_text(header, i);
            const struct bytes unit = heading_suffix(&f, text, extra.headings);
            if (!is_mapped(m, i) && (list_text_is(text, extra.headings) || may_be_unit(&f, unit))) {
                f.suffix = unit;
                assign(&f, i);
            }
        }
    }
    if (!is_open(&f)) {
        add_field(m, f);
    }
}

static void add_term(const struct row *header, const struct member_term *term,
                     const struct list_options *options, struct list_mapping *m)
{
    const struct list_argument field = {.name = bytes_text(term->name),
                                        .optional = true,
                                        .kind = term->kind,
                                        .unit = bytes_text(term->unit)};
    struct list_field f = field_of(header, field, false, options);
    f.extra = true;
    if (seeks_column(&f)) {
        f.column = f.duplicate = NO_COLUMN;
        if (f.constant == NULL && term->needs != NULL &&
            list_mapping_extra(m, term->needs) == NULL) {
            return;
        }
        for (uint32_t i = 0; i < header->count; i++) {
            if (!is_mapped(m, i) && member_term_of(list_text(header, i)) == term) {
                f.suffix = list_heading_unit(list_text(header, i), term->headings);
                assign(&f, i);
            }
        }
    }
    if (!is_open(&f)) {
        add_field(m, f);
    }
}

static bool has_field(const struct list_mapping *m, const char *name)
{
    for (size_t i = 0; i < m->count; i++) {
        if (bytes_equal(m->fields[i].field.name, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

/* Dates come first, because their headings may begin with that of an amount. */
static void add_member_extras(const struct row *header, const struct list_options *options,
                              struct list_mapping *m)
{
    add_extra(header, (struct extra_column){"last_day", HEADINGS_LAST_DAY, NULL}, options, m);
    add_extra(header, (struct extra_column){"price_since", HEADINGS_PRICE_SINCE, NULL}, options, m);
    if (!has_field(m, "vat_rate")) { /* the admission takes none, so it is only checked */
        add_extra(header, (struct extra_column){"vat_rate", HEADINGS_VAT_RATE, "pct"}, options, m);
    }
    for (size_t i = 0; i < MEMBER_TERMS; i++) {
        add_term(header, &MEMBER_TERM_COLUMNS[i], options, m);
    }
    if (m->members.opening_balance != NO_COLUMN ||
        option_for(options->columns, bytes_text("opening_balance")) != NULL) {
        add_extra(header, (struct extra_column){"opening_day", HEADINGS_OPENING_DAY, NULL}, options,
                  m);
    }
    add_extra(header, (struct extra_column){"opening_balance", HEADINGS_OPENING_BALANCE, "EUR"},
              options, m);
    add_extra(header, (struct extra_column){"consumer_price", HEADINGS_CONSUMER_PRICE, "EUR/kWh"},
              options, m);
}

const struct list_field *list_mapping_extra(const struct list_mapping *m, const char *name)
{
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        if (f->extra && bytes_equal(f->field.name, bytes_text(name))) {
            return f;
        }
    }
    return NULL;
}

void list_map(const struct row *header, const struct list_schema *schema,
              const struct list_options *options, struct list_mapping *ret)
{
    *ret = (struct list_mapping){.members = member_columns_find(header)};
    for (uint32_t i = 0; i < schema->event->arg_count; i++) {
        const struct list_field f = field_of(header, schema->arguments[i], false, options);
        if (f.field.kind == CELL_LIST && ret->items == NULL &&
            (f.heading != NULL ? !f.field.records : is_missing(&f))) {
            ret->items = &schema->arguments[i];
            for (uint32_t k = 0; k < f.field.item_count; k++) {
                add_field(ret, field_of(header, f.field.items[k], true, options));
            }
        } else {
            add_field(ret, f);
        }
    }
    if (options->member_dates && bytes_equal(schema->event->name, bytes_text("admit"))) {
        ret->has_member_extras = true;
        add_member_extras(header, options, ret);
    }
    match_party(header, ret);
    struct list_field *meter = &ret->fields[1];
    if (ret->numbered && list_schema_names_meters(schema->event) && meter->heading == NULL &&
        meter->constant == NULL) {
        meter->column = ret->members.meter;
        meter->pseudonym = true;
    }
    for (size_t i = 0; i < ret->count; i++) {
        struct list_field *f = &ret->fields[i];
        if (is_open(f)) {
            match_loosely(header, ret, f);
        }
        ret->matched += f->column != NO_COLUMN && !f->extra;
        ret->missing += is_missing(f);
    }
}

static void check_options(const struct list *l, const char *const *pairs,
                          const struct list_mapping *m)
{
    for (; pairs != NULL && *pairs != NULL; pairs++) {
        bool known = false;
        for (size_t i = 0; i < m->count; i++) {
            known |= pair_value(*pairs, m->fields[i].field.name) != NULL;
        }
        if (!known) {
            find_fault(l->findings, NULL, bytes_text(*pairs),
                       "--column and --arg start with an argument of the event and '='");
        }
    }
}

static bool has_units(const struct list_mapping *m, uint32_t column)
{
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        const struct list_notation *n = &f->notation;
        if ((n->unit.by_row && n->unit.unit_column == column) ||
            (n->duration.by_row && n->duration.unit_column == column)) {
            return true;
        }
    }
    return false;
}

static void report_cells_without_heading(const struct list *l, const struct list_mapping *m)
{
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        for (uint32_t i = 0; i < row->count && (l->workbook || i < l->header.count); i++) {
            if (list_text(&l->header, i).size == 0 && row->cells[i].text.size > 0 &&
                !has_units(m, i)) {
                find_warning(l->findings, LIST_AT(l, row), row->cells[i].text,
                             "this cell has no heading and is not sent to the ledger");
            }
        }
    }
}

static bool has_values(const struct list *l, uint32_t column)
{
    for (size_t i = 0; i < l->count; i++) {
        if (list_text(&l->rows[i], column).size > 0) {
            return true;
        }
    }
    return false;
}

static void report_unread_term(const struct list *l, const struct member_term *term,
                               struct bytes heading)
{
    if (term->needs != NULL && strcmp(term->needs, "schedule") == 0) {
        find_fault(l->findings, NULL, heading,
                   "these columns have no effect without a column 'Schedule'; add it, or remove "
                   "them");
    } else if (term->needs != NULL) {
        find_warning(l->findings, NULL, heading,
                     "these columns are NOT applied without a day; if they are an allocation key, "
                     "add a column 'Key since', or give --arg key_since=YYYY-MM-DD");
    }
}

static void report_unread_amounts(const struct list *l, const struct list_mapping *m)
{
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        if (is_mapped(m, i) || !has_values(l, i)) {
            continue;
        }
        const char *balance = "balance|saldo|solde|kontostand|guthaben|offener betrag|tegoed";
        const struct member_term *term = member_term_of(heading);
        if (term != NULL) {
            report_unread_term(l, term, heading);
        } else if (list_mapping_extra(m, "opening_balance") == NULL &&
                   (list_text_is(heading, balance) ||
                    list_heading_unit(heading, balance).size > 0)) {
            find_warning(l->findings, NULL, heading,
                         "these columns are not read, because their sign is unclear; for opening "
                         "balances, use the heading 'Opening balance', with debts positive");
        }
    }
}

static void check_overlooked(const struct list *l, const struct list_mapping *m, uint32_t column)
{
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        if (f->field.optional && is_open(f)) {
            list_check_overlooked(l, column, f->field.name);
        }
    }
    if (m->has_member_extras && !has_field(m, "last_day")) {
        list_check_overlooked(l, column, bytes_text("last_day"));
    }
    if (list_mapping_extra(m, "key_since") != NULL && !has_field(m, "share")) {
        list_check_overlooked(l, column, bytes_text("share"));
    }
}

/* A heading may have commas itself, so it is sought between any two. */
static bool names_heading(const char *option, struct bytes heading)
{
    for (const char *at = option; at != NULL; at = strchr(at, ',')) {
        at += *at == ',';
        if (bytes_has_prefix(bytes_text(at), heading) &&
            (at[heading.size] == '\0' || at[heading.size] == ',')) {
            return true;
        }
    }
    return false;
}

/* Only the office knows whether a column such as "exempt" changes what its rows mean. */
static void check_left_out(const struct list *l, const struct list_options *options,
                           uint32_t column)
{
    const struct bytes heading = list_text(&l->header, column);
    for (const char *const *option = options->left_out; option != NULL && *option != NULL;
         option++) {
        if (names_heading(*option, heading)) {
            return;
        }
    }
    if (list_has_values(l, column)) {
        SCOPED_FREE char *text = mem_new(heading.size + 1, 1);
        memcpy(text, heading.data, heading.size);
        find_fault(
            l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
            "the column '%s' is not read. If it changes nothing, name it with --ignore-column; "
            "otherwise give it to an argument with --column, or apply it to the rows first",
            text);
        findings_suggest(l->findings, "ignore-column", text);
    }
}

void list_mapping_report(const struct list *l, const struct list_options *options,
                         const struct list_mapping *m)
{
    check_options(l, options->columns, m);
    check_options(l, options->constants, m);
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        if (is_missing(f)) {
            find_fault(l->findings, NULL, f->field.name,
                       "these arguments have no column; add one, or give --column NAME=HEADING or "
                       "--arg NAME=VALUE");
            findings_suggest(l->findings, "column", NULL);
            findings_suggest(l->findings, "arg", NULL);
        } else if (f->duplicate != NO_COLUMN) {
            find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, f->duplicate),
                       "another column means the same; rename the one that is not meant");
        }
    }
    report_cells_without_heading(l, m);
    if (options->member_dates) {
        report_unread_amounts(l, m);
    }
    for (uint32_t i = 0; i < l->header.count; i++) {
        if (is_mapped(m, i) || has_units(m, i) || list_text(&l->header, i).size == 0) {
            continue;
        }
        if (options->reads_all) {
            check_left_out(l, options, i);
        } else {
            check_overlooked(l, m, i);
            find_note(l->findings, NULL, list_text(&l->header, i),
                      "these columns are not sent to the ledger");
        }
    }
}
