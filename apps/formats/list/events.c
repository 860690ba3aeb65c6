#include "apps/formats/list/events.h"

#include <ctype.h>
#include <stdlib.h>

#include "apps/formats/list/shares.h"
#include "apps/formats/table/number.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "input/json_access.h"

enum { METER_DIGITS_MIN = 11 }; /* a German market location; other countries have more */

struct conversion {
    struct list *list;
    const struct list_options *options;
    const char *contract;
    struct list_mapping mapping;
    bool personal;  /* the list has columns that stay off the ledger */
    json_t *events; /* the result */
    json_t *groups; /* the items being collected, by the text of the other arguments */
    json_t *lines;  /* for each of the groups, the line of each key of a `by` list */
};

static json_t *field_value(const struct conversion *c, const struct row *row,
                           const struct list_field *f)
{
    struct cell cell = {.text = bytes_text(f->constant == NULL ? "" : f->constant)};
    if (f->column < row->count && (f->constant == NULL || row->cells[f->column].text.size > 0)) {
        cell = row->cells[f->column];
    }
    const struct list_argument *type = &f->field;
    json_t *value = list_value(c->list, row, &cell, type, &f->notation);
    /* An empty cell is an omission, but --arg NAME= is an empty text. */
    return value == NULL && f->constant != NULL && type->kind == CELL_STRING ? json_string("")
                                                                             : value;
}

static void check_field(const struct conversion *c, const struct row *row,
                        const struct list_field *f)
{
    const struct list *l = c->list;
    const struct member_columns *m = &c->mapping.members;
    const struct bytes text = list_text(row, f->column);
    if (c->personal && f->column == m->meter && f->heading == NULL && f->field.kind == CELL_PARTY) {
        size_t digits = 0;
        for (size_t i = 0; i < text.size; i++) {
            digits += isdigit(text.data[i]) != 0;
        }
        if (digits >= METER_DIGITS_MIN) {
            find_fault(l->findings, LIST_AT(l, row), text,
                       "this meter number would be recorded; add a column 'Member number'");
        }
    }
    if (!f->field.optional || f->constant != NULL || !list_text_is(f->field.name, "price")) {
        return;
    }
    const enum meter_side side = member_side(list_text(row, m->side));
    const bool implied = side == METER_ASK && c->mapping.numbered && m->meter != NO_COLUMN;
    if (implied && number_blank(text)) {
        find_note(l->findings, NULL, list_text(row, m->number),
                  "consumers, because their rows have no price; a producer needs one, even 0");
    } else if (implied) {
        find_note(l->findings, NULL, list_text(row, m->number),
                  "producers, because their rows have a price");
    } else if (c->personal && side != METER_ASK && number_blank(text) == (side == METER_PRODUCES)) {
        find_fault(l->findings, LIST_AT(l, row), list_text(row, m->side),
                   "a producer needs a price, and a consumer must have none");
        if (side == METER_CONSUMES && c->options->member_dates) {
            find_note(l->findings, NULL, bytes_of(NULL, 0),
                      "what a consumer pays goes in a column 'Consumer price'");
        }
    }
}

/* A skipped row must not lose a debt. */
static void check_skipped_balance(const struct conversion *c, const struct row *row)
{
    const struct list_field *f = list_mapping_extra(&c->mapping, "opening_balance");
    const struct bytes text = list_text(row, f == NULL ? NO_COLUMN : f->column);
    bool nonzero = false;
    for (size_t i = 0; i < text.size; i++) {
        nonzero |= text.data[i] >= '1' && text.data[i] <= '9';
    }
    if (nonzero) {
        find_fault(c->list->findings, LIST_AT(c->list, row), text,
                   "an opening balance needs a member's row with a meter; for a former member, "
                   "enter the old meter and its last day, and for the supplier submit `adjust`");
    }
}

/* False if the row yields no event. */
static bool check_row(const struct conversion *c, const struct row *row, struct member_name *ret)
{
    const struct list *l = c->list;
    const struct member_columns *m = &c->mapping.members;
    for (size_t i = l->header.count; i < row->count && !l->workbook; i++) {
        if (row->cells[i].text.size > 0) {
            find_fault(l->findings, LIST_AT(l, row), row->cells[i].text,
                       "this row has more cells than the header; quote values that contain the "
                       "separator");
            return false;
        }
    }
    if (!c->mapping.numbered) {
        return true;
    }
    if (!member_name_read(l, row, m->number, c->contract, ret)) {
        return false;
    }
    if (ret->is_role) {
        find_note(l->findings, NULL, list_text(row, m->number),
                  "these rows name roles, not members, and are skipped");
        check_skipped_balance(c, row);
        return false;
    }
    if (m->meter != NO_COLUMN && number_blank(list_text(row, m->meter))) {
        find_note(l->findings, LIST_AT(l, row), list_text(row, m->number),
                  "this member has no meter and is skipped");
        check_skipped_balance(c, row);
        return false;
    }
    return list_check_meter_number(c->list, row, list_text(row, m->meter));
}

static void add_event(struct conversion *c, const struct row *row, json_t *args)
{
    json_array_append_new(c->events,
                          json_pack("{sI sO}", "line", (json_int_t)row->line, "args", args));
}

static json_t *member_of(const json_t *object, struct bytes name)
{
    return json_object_getn(object, (const char *)name.data, name.size);
}

static bool is_before(const json_t *a, const json_t *b)
{
    return json_is_string(a) && json_is_string(b)
               ? strcmp(json_string_value(a), json_string_value(b)) < 0
               : json_integer_value(a) < json_integer_value(b);
}

/* Whether these are the days of contracts/care.rules. */
static bool lists_days_of_care(const struct conversion *c)
{
    const struct list_argument *list = c->mapping.items;
    return bytes_equal(list->name, bytes_text("lines")) && list->item_count == 4 &&
           bytes_equal(list->items[1].name, bytes_text("minutes")) &&
           bytes_equal(list->items[3].name, bytes_text("care"));
}

static void check_key_is_new(const struct conversion *c, const struct row *row, json_t *lines,
                             const json_t *value)
{
    const struct list *l = c->list;
    const struct bytes by = c->mapping.items->items[c->mapping.items->by].name;
    char *key = json_dumps(value, JSON_ENCODE_ANY);
    if (key == NULL) {
        return;
    }
    const unsigned long long first = (uint64_t)json_get_int(lines, key);
    const struct bytes shown = bytes_text(json_is_string(value) ? json_string_value(value) : key);
    if (first == 0) {
        json_object_set_new_nocheck(lines, key, json_integer((json_int_t)row->line));
    } else if (lists_days_of_care(c)) {
        find_fault(l->findings, LIST_AT(l, row), shown,
                   "line %llu has the same day; merge the two rows, or use `concordat care import "
                   "hours`, which adds up the visits of a day",
                   first);
    } else {
        find_fault(l->findings, LIST_AT(l, row), shown,
                   "line %llu has the same '%.*s', which one event takes only once; merge the two "
                   "rows, or remove one",
                   first, (int)by.size, (const char *)by.data);
    }
    free(key);
}

/* Rows that agree in all other arguments form one event. */
static void add_item(struct conversion *c, const struct row *row, json_t *args, json_t *item)
{
    const struct list_argument *field = c->mapping.items;
    SCOPED_FREE char *key = json_dumps(args, JSON_COMPACT);
    json_t *items = json_object_get(c->groups, key);
    const bool full = json_array_size(items) >= field->list_max;
    if (full && !c->options->split) {
        find_fault(c->list->findings, LIST_AT(c->list, row), field->name,
                   "one event takes at most %u rows; --split sends several events",
                   field->list_max);
    }
    if (items == NULL || full) {
        items = json_array();
        json_object_setn_new(args, (const char *)field->name.data, field->name.size, items);
        json_object_set(c->groups, key, items);
        json_object_set_new(c->lines, key, json_object());
        add_event(c, row, args);
    }
    json_t *lines = json_object_get(c->lines, key);
    size_t at = json_array_size(items);
    if (!field->records) {
        item = json_object_size(item) == 0 ? json_null() : member_of(item, field->name);
    } else if (field->by >= 0) {
        const struct bytes by = field->items[field->by].name;
        check_key_is_new(c, row, lines, member_of(item, by));
        while (at > 0 &&
               is_before(member_of(item, by), member_of(json_array_get(items, at - 1), by))) {
            at--;
        }
    }
    json_array_insert(items, at, item);
}

static json_t *extra_values(const struct conversion *c, const struct row *row)
{
    const struct list_mapping *m = &c->mapping;
    json_t *extra = json_object();
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        if (f->extra) {
            json_t *value = field_value(c, row, f);
            json_object_setn_new(extra, (const char *)f->field.name.data, f->field.name.size,
                                 value != NULL ? value : json_null());
        }
    }
    const struct bytes number = list_text(row, m->members.meter);
    if (m->numbered && number.size > 0) {
        json_object_set_new(extra, "number", json_stringn((const char *)number.data, number.size));
    }
    json_object_set_new(extra, "has_since", json_boolean(m->members.since != NO_COLUMN));
    return extra;
}

static void convert_row(struct conversion *c, const struct row *row)
{
    const struct list_mapping *m = &c->mapping;
    struct member_name member = {0};
    if (!check_row(c, row, &member)) {
        return;
    }
    json_auto_t *args = json_object();
    json_auto_t *item = json_object();
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        struct member_name name = member;
        if (f->extra) {
            continue;
        }
        if (f->pseudonym) {
            member_name_add_meter(c->list, row, &m->members, &name);
        } else {
            check_field(c, row, f);
        }
        const bool numbered =
            m->numbered && f->column == m->members.number && f->field.kind == CELL_PARTY;
        json_t *value = numbered || f->pseudonym ? json_string(name.text) : field_value(c, row, f);
        if (value != NULL) {
            json_object_setn_new(f->in_item ? item : args, (const char *)f->field.name.data,
                                 f->field.name.size, value);
        }
    }
    if (m->items != NULL) {
        add_item(c, row, args, item);
    } else {
        add_event(c, row, args);
    }
    json_t *event = json_array_get(c->events, json_array_size(c->events) - 1);
    if (c->options->member_dates) {
        json_object_set_new(event, "extra", extra_values(c, row));
    } else if (m->count > 1 && m->fields[1].pseudonym) {
        const struct bytes number = list_text(row, m->members.meter);
        json_object_set_new(event, "number", json_stringn((const char *)number.data, number.size));
    }
}

static void complete_notation(const struct list *l, struct list_field *f)
{
    const struct bytes heading = list_text(&l->header, f->column);
    const bool day_first =
        list_text_is(heading, HEADINGS_SINCE_DAY_FIRST) ||
        (f->extra &&
         list_text_is(heading, HEADINGS_LAST_DAY_FIRST
                      "|" HEADINGS_PRICE_SINCE_DAY_FIRST "|" HEADINGS_OPENING_DAY_FIRST
                      "|" HEADINGS_KEY_SINCE_DAY_FIRST "|" HEADINGS_TAX_SINCE_DAY_FIRST));
    list_notation_infer(l, f->column, day_first, &f->notation);
}

static void find_units(struct list *l, struct list_mapping *m)
{
    for (const struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        if (f->field.kind == CELL_AMOUNT) {
            list_take_unit_row(l, f->column, f->field.unit);
        } else if (f->field.counts != TIME_UNSTATED) {
            list_take_unit_row(l, f->column, bytes_text("h"));
        }
    }
    for (struct list_field *f = m->fields; f < m->fields + m->count; f++) {
        /* An integer argument named `thousands` counts thousands already. */
        if (f->field.kind == CELL_AMOUNT ||
            (f->field.kind == CELL_INT &&
             stated_unit_read(f->field.name, f->field.unit).exponent == 0)) {
            f->notation.unit = list_unit_find(l, f->column, f->field.unit, f->suffix);
        }
        if (f->field.counts != TIME_UNSTATED) {
            f->notation.duration = list_duration_find(l, f->column, f->field.counts);
        } else if (f->field.kind == CELL_INT && !f->extra && f->heading != NULL &&
                   f->notation.unit.column.mismatch) {
            find_warning(l->findings, LIST_AT(l, &l->header), f->notation.unit.heading,
                         "this heading states a unit, but the argument has none; its numbers are "
                         "NOT converted, so check which unit the contract counts");
        }
        if (f->column == NO_COLUMN) {
            f->notation.unit.heading = f->field.name;
        }
    }
}

json_t *list_events(struct list *l, const struct list_schema *schema,
                    const struct list_options *options)
{
    struct conversion c = {.list = l,
                           .options = options,
                           .contract = schema->contract,
                           .events = json_array(),
                           .groups = json_object(),
                           .lines = json_object()};
    list_map(&l->header, schema, options, &c.mapping);
    find_units(l, &c.mapping);
    list_mapping_report(l, options, &c.mapping);
    if (l->count > LIST_EVENTS_MAX) {
        find_fault(l->findings, LIST_AT(l, &l->rows[LIST_EVENTS_MAX]), bytes_of(NULL, 0),
                   "the list is too large; split it before this row");
    }
    size_t named = 0;
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        named += heading.size > 0 && !list_text_is(heading, "id|name");
    }
    c.personal = named > c.mapping.matched;
    const size_t count = l->findings->fault_count == 0 ? l->count : 0;
    for (size_t i = 0; i < c.mapping.count && count > 0; i++) {
        struct list_field *f = &c.mapping.fields[i];
        complete_notation(l, f);
        if (f == list_mapping_extra(&c.mapping, "share")) {
            list_shares_prepare(l, f);
        }
        const bool is_derived = bytes_equal(f->field.name, bytes_text("listed_name"));
        if (c.personal && f->column == NO_COLUMN && f->constant == NULL && !is_derived) {
            find_note(l->findings, NULL, f->field.name,
                      "no column was found for these optional values, so they stay empty");
        }
    }
    for (size_t i = 0; i < count; i++) {
        convert_row(&c, &l->rows[i]);
    }
    json_decref(c.groups);
    json_decref(c.lines);
    return c.events;
}
