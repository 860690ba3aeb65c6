#include "apps/energy/meter/layout.h"

#include <stdlib.h>

#include "apps/formats/table/number.h"
#include "base/mem.h"
#include "base/require.h"
#include "rules/model/civil.h"

table_heading *const TABLE_FORMATS[] = {
    mapped_heading,       enedis_r63_heading,   eda_heading,
    eda_sums_heading,     enedis_curve_heading, enedis_history_heading,
    enedis_sheet_heading, spain_heading,        edc_heading,
    netz_noe_heading,     fluvius_heading,      edistribuzione_heading,
    eredes_heading,       plain_heading,        NULL,
};

struct layout layout_new(const char *path, const char *sheet)
{
    const char *slash = strrchr(path, '/');
    return (struct layout){
        .path = path,
        .file = slash == NULL ? path : slash + 1,
        .sheet = sheet,
        .stamped = COLUMN_START,
        .date = NO_COLUMN,
        .time = NO_COLUMN,
        .end_date = NO_COLUMN,
        .end_time = NO_COLUMN,
        .summer = NO_COLUMN,
        .meter = NO_COLUMN,
        .side = NO_COLUMN,
        .unit = NO_COLUMN,
        .quality = NO_COLUMN,
        .duration = NO_COLUMN,
        .quantity = NO_COLUMN,
        .row_shared = NO_COLUMN,
        .row_rest = NO_COLUMN,
        .unexplained_shares = NO_COLUMN,
    };
}

void meter_layout_done(struct layout *l)
{
    for (size_t i = 0; i < l->value_count; i++) {
        free(l->values[i].meter);
    }
    for (size_t i = 0; i < l->other_count; i++) {
        free(l->others[i].heading);
    }
    free(l->values);
    free(l->others);
    free(l->meter_id);
    *l = (struct layout){0};
}

static char *copy(struct bytes text)
{
    char *to = mem_new(1, text.size + 1);
    memcpy(to, text.data, text.size);
    return to;
}

struct value_column *layout_value(struct layout *l, uint32_t column, struct bytes meter,
                                  enum meter_side side, const struct unit *unit)
{
    if (l->value_count % 64 == 0) {
        l->values = mem_resize(l->values, l->value_count + 64, sizeof *l->values);
    }
    struct value_column *v = &l->values[l->value_count++];
    *v = (struct value_column){.column = column,
                               .meter = meter.size == 0 ? NULL : copy(meter),
                               .side = side,
                               .unit = unit,
                               .instead = NO_COLUMN,
                               .quality = NO_COLUMN,
                               .shared = NO_COLUMN,
                               .rest = NO_COLUMN,
                               .preferred_rest = NO_COLUMN,
                               .total = NO_COLUMN,
                               .minute = -1};
    return v;
}

uint32_t layout_rest(const struct value_column *v, const struct row *row)
{
    return number_blank(row_text(row, v->preferred_rest)) ? v->rest : v->preferred_rest;
}

void layout_other(struct layout *l, uint32_t column, struct bytes heading, bool told)
{
    if (l->other_count % 64 == 0) {
        l->others = mem_resize(l->others, l->other_count + 64, sizeof *l->others);
    }
    l->others[l->other_count++] =
        (struct other_column){.column = column, .heading = copy(heading), .told = told};
}

void layout_meter(struct layout *l, struct bytes id)
{
    free(l->meter_id);
    l->meter_id = copy(id);
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool is_id(char c)
{
    return is_digit(c) || (c >= 'A' && c <= 'Z');
}

/* 20251104101500: when the file was made, and no id of 14 digits. */
static bool is_date(const char *digits)
{
    int32_t day;
    struct civil_date date = {0, 0, 0};
    for (int i = 0; i < 8; i++) {
        int32_t *part = i < 4 ? &date.year : i < 6 ? &date.month : &date.day;
        *part = *part * 10 + (digits[i] - '0');
    }
    return date.year >= 2000 && date.year < 2100 && civil_day_make(date, &day) == NUM_OK &&
           memcmp(digits + 8, "24", 2) < 0 && digits[10] < '6' && digits[12] < '6';
}

bool layout_meter_from_name(struct layout *l, const char *letters, size_t more)
{
    size_t size = strlen(letters);
    for (const char *at = l->file; *at != '\0'; at++) {
        if (strncmp(at, letters, size) != 0 || (size == 0 && at > l->file && is_digit(at[-1]))) {
            continue;
        }
        size_t length = 0;
        while (size == 0 ? is_digit(at[length]) : is_id(at[size + length])) {
            length++;
        }
        if (length == more && !(size == 0 && more == 14 && is_date(at))) {
            layout_meter(l, bytes_of(at, size + more));
            l->id_from_name = true;
            return true;
        }
    }
    return false;
}
