/* EDA, the data exchange of Austria's energy market: the workbook of a community, which eegfaktura
 * reads and writes, too. Labels in the first column, a column for each of a meter's amounts. */
#include <stdlib.h>

#include "apps/energy/meter/layout.h"
#include "base/mem.h"

enum { HAS_METERS = 1, HAS_SIDES = 2, HAS_CODES = 4, HAS_ALL = 7, IS_LOG = 8 };

/* What a metercode is: the meter's total, its part by a participation factor, the allocation
 * (what the community covered, or left over), or none of these. */
enum amount {
    AMOUNT_OTHER,
    AMOUNT_TOTAL,
    AMOUNT_FACTOR,
    AMOUNT_COVERED,
    AMOUNT_SURPLUS,
    AMOUNT_REST
};

static bool begins(const char *text, const char *with)
{
    return strncmp(text, with, strlen(with)) == 0;
}

/* Editions of the report differ in their spaces: "Energy direction", "Energydirection". */
static void fold_label(struct bytes text, char ret[HEADING_MAX])
{
    size_t size = 0;
    for (const char *at = words_fold(text, ret); *at != '\0'; at++) {
        if (*at != ' ') {
            ret[size++] = *at;
        }
    }
    ret[size] = '\0';
}

static enum amount amount_of(struct bytes code)
{
    char folded[HEADING_MAX];
    fold_label(code, folded);
    if (begins(folded, "gesamtverbrauch") || begins(folded, "gesamtegemeinschaftlicheerzeugung")) {
        return AMOUNT_TOTAL;
    }
    if (begins(folded, "eigendeckung")) {
        return strstr(folded, "erneuerb") == NULL ? AMOUNT_COVERED : AMOUNT_OTHER;
    }
    if (strstr(folded, "uberschuss") != NULL || strstr(folded, "ueberschuss") != NULL) {
        return begins(folded, "rest") ? AMOUNT_REST : AMOUNT_SURPLUS;
    }
    bool part = begins(folded, "anteil");
    return !part && strstr(folded, "teilnahmefaktor") != NULL ? AMOUNT_FACTOR : AMOUNT_OTHER;
}

/* The labels stand in any order: there is a value for every column but the first, and values[i] is
 * column i + 1, until all labels are known. */
static void make_columns(struct layout *l, const struct row *row)
{
    for (uint32_t i = (uint32_t)l->value_count + 1; i < row->count; i++) {
        (void)layout_value(l, i, bytes_of(NULL, 0), METER_ASK, unit_read(bytes_text("kWh")));
    }
}

static void take_labels(struct layout *l, const struct row *row, uint32_t label)
{
    char folded[HEADING_MAX];
    make_columns(l, row);
    for (uint32_t i = 1; i < row->count; i++) {
        struct value_column *v = &l->values[i - 1];
        struct bytes text = row->cells[i].text;
        if (label == HAS_SIDES) {
            v->side = words_side(words_fold(text, folded));
        } else if (label == HAS_CODES) {
            const struct stated_unit stated = stated_unit_read(text, bytes_text("Wh"));
            v->state = amount_of(text);
            if (!stated_unit_is_empty(&stated)) {
                v->unit = words_energy_unit(&stated);
            }
        } else if (text.size > 0) {
            free(v->meter);
            v->meter = mem_new(1, text.size + 1);
            memcpy(v->meter, text.data, text.size);
            l->state |= strcmp(v->meter, "QoV") == 0 ? IS_LOG : 0;
        }
    }
    l->state |= label;
}

/* The total of the same meter, where a column with its factor is to count instead. */
static struct value_column *total_of(struct layout *l, const struct value_column *factor)
{
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column *v = &l->values[i];
        if (v->state == AMOUNT_TOTAL && v->meter != NULL && strcmp(v->meter, factor->meter) == 0 &&
            v->side == factor->side && v->instead == NO_COLUMN) {
            return v;
        }
    }
    return NULL;
}

/* A meter has one group of columns for each period of its membership: they pair up in order. */
static void attach_allocation(struct layout *l, const struct value_column *part)
{
    const enum meter_side side = part->state == AMOUNT_COVERED ? METER_CONSUMES : METER_PRODUCES;
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column *v = &l->values[i];
        uint32_t *column = part->state == AMOUNT_COVERED ? &v->shared : &v->rest;
        if ((v->state == AMOUNT_TOTAL || v->state == AMOUNT_FACTOR) && v->side == side &&
            *column == NO_COLUMN && strcmp(v->meter, part->meter) == 0) {
            *column = part->column;
            return;
        }
    }
}

/* Newer reports have the surplus after sharing in a second column, and may leave the first one
 * empty or zero. It belongs to the meter's last group that starts before it. */
static void attach_rest(struct layout *l, const struct value_column *rest)
{
    struct value_column *total = NULL;
    for (struct value_column *v = l->values; v < l->values + l->value_count; v++) {
        if ((v->state == AMOUNT_TOTAL || v->state == AMOUNT_FACTOR) && v->side == METER_PRODUCES &&
            v->preferred_rest == NO_COLUMN && strcmp(v->meter, rest->meter) == 0 &&
            (total == NULL || (v < rest && total->rest < v->column))) {
            total = v;
        }
    }
    if (total != NULL) {
        total->preferred_rest = rest->column;
    }
}

/* A total and its parts are converted alike. */
static bool has_one_unit(const struct layout *l)
{
    const struct unit *unit = NULL;
    for (const struct value_column *v = l->values; v < l->values + l->value_count; v++) {
        if (v->state == AMOUNT_OTHER || v->meter == NULL || strcmp(v->meter, "MM") == 0) {
            continue;
        }
        if (v->unit == NULL || (unit != NULL && v->unit != unit)) {
            return false;
        }
        unit = v->unit;
    }
    return true;
}

/* Keeps the columns that count; the others are parts of them, sums or qualities. */
static void keep_totals(struct layout *l)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column *v = &l->values[i];
        if (v->meter == NULL || strcmp(v->meter, "TOTAL") == 0) {
            v->state = AMOUNT_OTHER;
        } else if (strcmp(v->meter, "MM") == 0) {
            v->state = AMOUNT_OTHER;
            l->values[i == 0 ? 0 : i - 1].quality = v->column;
        } else if (v->state == AMOUNT_FACTOR) {
            struct value_column *total = total_of(l, v);
            if (total != NULL) {
                total->instead = v->column;
                v->state = AMOUNT_OTHER;
            }
        }
    }
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column *v = &l->values[i];
        if (v->state == AMOUNT_COVERED || v->state == AMOUNT_SURPLUS) {
            attach_allocation(l, v);
            v->state = AMOUNT_OTHER;
        } else if (v->state == AMOUNT_REST) {
            attach_rest(l, v);
            v->state = AMOUNT_OTHER;
        }
    }
    for (size_t i = 0; i < l->value_count; i++) {
        struct value_column v = l->values[i];
        l->values[i].meter = NULL;
        if (v.state == AMOUNT_OTHER) {
            free(v.meter);
        } else {
            l->values[kept++] = v;
        }
    }
    if (kept < l->value_count) {
        layout_other(l, 0, bytes_text("parts of the totals, sums"), true);
    }
    l->value_count = kept;
}

const char EDA_FORMAT[] = "EDA workbook of a community";

bool eda_heading(struct layout *l, const struct row *row)
{
    char label[HEADING_MAX];
    fold_label(row_text(row, 0), label);
    uint32_t kind = strcmp(label, "meteringpointid") == 0   ? HAS_METERS
                    : strcmp(label, "energydirection") == 0 ? HAS_SIDES
                    : strcmp(label, "metercode") == 0       ? HAS_CODES
                                                            : 0;
    if (kind != 0 && (l->state & kind) == 0) {
        take_labels(l, row, kind);
    }
    bool data = row->cells[0].text.size > 0 && row->cells[0].text.data[0] >= '0' &&
                row->cells[0].text.data[0] <= '9';
    /* eegfaktura's log of qualities repeats some rows of the sheet before it. */
    if (l->state != HAS_ALL || !data) {
        return false;
    }
    if (!has_one_unit(l)) {
        l->refusal = "the meter codes state different or unknown units; ask for the report in kWh";
    }
    keep_totals(l);
    l->format = EDA_FORMAT;
    l->zone = "Europe/Vienna";
    l->step_s = METER_QUARTER_S;
    l->date = l->time = 0;
    l->with_data = true;
    if (l->value_count == 0) {
        l->refusal = "no column has a meter's total (Gesamtverbrauch, Gesamte gemeinschaftliche "
                     "Erzeugung): ask for the report with energy data";
    }
    return true;
}

/* The portal's other report has a row for each meter and month, and no readings. */
bool eda_sums_heading(struct layout *l, const struct row *row)
{
    bool has_sum = false;
    if (row_find(row, "zahlpunktnummer|zahlpunkt") == NO_COLUMN ||
        row_find(row, "energierichtung") == NO_COLUMN ||
        row_find(row, "zeitraum|monat") == NO_COLUMN) {
        return false;
    }
    const bool by_month =
        row_find(row, "monat") != NO_COLUMN && row_find(row, "datenqualitat") != NO_COLUMN;
    for (uint32_t i = 0; i < row->count; i++) {
        char label[HEADING_MAX];
        fold_label(row->cells[i].text, label);
        has_sum |= strstr(label, "abrechnungsrelevant") != NULL ||
                   (by_month && begins(label, "eigendeckung"));
    }
    if (has_sum) {
        l->format = "EDA report of monthly sums";
        l->refusal = "it has no quarter-hours; in the EDA portal, export the energy data report "
                     "with 15-minute values, which has a sheet 'Energiedaten'";
    }
    return has_sum;
}
