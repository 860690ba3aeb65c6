#include "clients/core/row_fields.h"

#include <string.h>

#include "base/require.h"
#include "rules/model/civil.h"
#include "rules/model/program.h"

err table_row_parse(const struct table *table, struct bytes text, struct table_row *ret,
                    struct errtext *reterr)
{
    json_t *json = json_loadb((const char *)text.data, text.size, JSON_ALLOW_NUL, NULL);
    struct table_row row = {.table = table,
                            .text = text,
                            .json = json,
                            .keys = json_object_get(json, "key"),
                            .fields = json_object_get(json, "row")};
    if (!json_is_array(row.keys) || !json_is_object(row.fields)) {
        json_decref(json);
        return err_fail(reterr, ERR_INVALID, "the node sent a malformed row: %.*s",
                        BYTES_ARG(text));
    }
    /* A NUL in free text only ends that text. In a named key, it would name another row. */
    for (uint32_t i = 0; table != NULL && i < table->key_count; i++) {
        const json_t *key = json_array_get(row.keys, i);
        if (json_is_string(key) && strlen(json_string_value(key)) != json_string_length(key)) {
            field_reject(&row, "key");
        }
    }
    *ret = row;
    return err_ok();
}

err table_row_finish(struct table_row *row, struct errtext *reterr)
{
    err e = err_ok();
    if (row->fault != NULL) {
        e = err_fail(reterr, ERR_INVALID,
                     "'%s' is missing, too large, or not in the measures of a bill "
                     "(EUR to 0.01, Wh to 0.001, EUR/kWh to 0.00001, pct to 0.0001): %.*s",
                     row->fault, BYTES_ARG(row->text));
    }
    if (failed(e) && row->table != NULL) {
        e = err_wrapf(reterr, e, "%.*s/%.*s", BYTES_ARG(row->table->owner),
                      BYTES_ARG(row->table->name));
    }
    json_decref(row->json);
    *row = (struct table_row){0};
    return e;
}

void field_reject(struct table_row *row, const char *name)
{
    require(name != NULL);
    if (row->fault == NULL) {
        row->fault = name;
    }
}

static const json_t *value_of(const struct table_row *row, const char *name)
{
    require(row->json != NULL);
    for (uint32_t i = 0; row->table != NULL && i < row->table->key_count; i++) {
        if (bytes_equal(row->table->row->fields[i].name, bytes_text(name))) {
            return json_array_get(row->keys, i);
        }
    }
    return json_object_get(row->fields, name);
}

bool field_has(const struct table_row *row, const char *name)
{
    const json_t *value = value_of(row, name);
    return value != NULL && !json_is_null(value);
}

bool field_true(const struct table_row *row, const char *name)
{
    return json_is_true(value_of(row, name));
}

const char *field_text(struct table_row *row, const char *name)
{
    const char *text = json_string_value(value_of(row, name));
    if (text == NULL) {
        field_reject(row, name);
    }
    return text == NULL ? "" : text;
}

int64_t field_int(struct table_row *row, const char *name)
{
    const json_t *value = value_of(row, name);
    const int64_t number = json_integer_value(value);
    if (!json_is_integer(value) || num_abs(number) >= FIGURE_MAX) {
        field_reject(row, name);
        return 0;
    }
    return number;
}

int64_t field_count(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_int(row, name) : 0;
}

int32_t field_day(struct table_row *row, const char *name)
{
    int32_t day = 0;
    if (civil_day_parse(bytes_text(field_text(row, name)), &day) != NUM_OK) {
        field_reject(row, name);
    }
    return day;
}

int64_t field_amount(struct table_row *row, const char *name, const char *unit, unsigned decimals)
{
    const char *text = field_text(row, name);
    const size_t size = strcspn(text, " ");
    int128 count = 0;
    unsigned written = 0;
    const bool read = text[size] == ' ' && strcmp(text + size + 1, unit) == 0 &&
                      num_decimal_parse(bytes_of(text, size), &count, &written) == NUM_OK &&
                      written <= decimals;
    count = read ? count * num_power10(decimals - written) : 0;
    if (!read || num_abs(count) >= FIGURE_MAX) {
        field_reject(row, name);
        return 0;
    }
    return (int64_t)count;
}

int64_t field_money(struct table_row *row, const char *name)
{
    return field_amount(row, name, "EUR", EUR_DECIMALS);
}

int64_t field_quantity(struct table_row *row, const char *name)
{
    return field_amount(row, name, "Wh", KWH_DECIMALS - 3);
}

int64_t field_energy(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_quantity(row, name) : FIGURE_UNKNOWN;
}

int64_t field_price(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_amount(row, name, "EUR/kWh", PRICE_DECIMALS)
                                : FIGURE_UNKNOWN;
}

int64_t field_rate(struct table_row *row, const char *name)
{
    return field_has(row, name) ? field_amount(row, name, "pct", RATE_DECIMALS) : FIGURE_UNKNOWN;
}

bool program_has_field(const struct rules_program *p, const char *table, const char *field)
{
    const struct table *t = program_table(p, bytes_text(table));
    for (uint32_t i = 0; t != NULL && i < t->row->field_count; i++) {
        if (bytes_equal(t->row->fields[i].name, bytes_text(field))) {
            return true;
        }
    }
    return false;
}
