/* Finds the columns of a plain table that have shares: "Autoconsommation (kWh)" beside
 * "Consommation (kWh)", or "c01_shared" beside "c01". */
#include <stdlib.h>

#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/take.h"

/* The heading without the id of v's meter. False: it lacks that id. */
static bool strip_meter(const struct value_column *v, struct bytes heading, char ret[HEADING_MAX])
{
    const struct bytes clean = words_clean(heading, ret);
    ret[clean.size] = '\0';
    char *id = v->meter == NULL ? NULL : strstr(ret, v->meter);
    if (id != NULL) {
        /* What remains of a longer id is no known word. */
        memset(id, ' ', strlen(v->meter));
    }
    return v->meter == NULL || id != NULL;
}

/* A share is converted like its reading, so "Surplus (%)" or another unit is not one. */
static bool has_unit_of(const struct value_column *v, const char *heading)
{
    bool many;
    const struct unit *unit = words_unit(bytes_text(heading), &many);
    return unit != NULL ? unit == v->unit : strpbrk(heading, "%([") == NULL;
}

/* A column without a direction has the readings of consumers and of producers. "Surplus" is 0 in a
 * consumer's row there, which would make all her energy shared. */
static bool has_side_of(const struct value_column *v, struct share_label label)
{
    enum meter_side side = v->side;
    if (side == METER_ASK && v->meter != NULL && take_own_id(bytes_text(v->meter))) {
        side = take_own_side(bytes_text(v->meter));
    }
    return label.side == METER_ASK || label.side == side ||
           (side == METER_ASK && label.amount == METER_SHARED);
}

static struct share_label label_for(const struct value_column *v, const struct row *row,
                                    uint32_t column)
{
    char heading[HEADING_MAX];
    const struct bytes own = row_text(row, v->column);
    const bool is_total = v->meter != NULL || (quantity_is_unqualified(own) &&
                                               quantity_of_heading(own) == QUANTITY_TOTAL &&
                                               quantity_share_label(own).amount == METER_METERED);
    if (!is_total || !strip_meter(v, row_text(row, column), heading) || !has_unit_of(v, heading)) {
        return (struct share_label){0};
    }
    const struct share_label label = quantity_share_label(bytes_text(heading));
    return has_side_of(v, label) ? label : (struct share_label){0};
}

/* False: the column has no shares, or they could belong to several readings. */
static bool attach(struct layout *l, const struct row *row, uint32_t column)
{
    uint32_t *place = NULL;
    size_t candidates = 0;
    for (struct value_column *v = l->values; v < l->values + l->value_count; v++) {
        const enum meter_amount amount = label_for(v, row, column).amount;
        if (amount != METER_METERED) {
            place = amount == METER_SHARED ? &v->shared : &v->rest;
            candidates++;
        }
    }
    if (candidates != 1 || *place != NO_COLUMN) {
        return false;
    }
    *place = column;
    return true;
}

static void forget_column(struct layout *l, uint32_t column)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->value_count; i++) {
        if (l->values[i].column == column) {
            free(l->values[i].meter);
        } else {
            l->values[kept++] = l->values[i];
        }
    }
    l->value_count = kept;
    kept = 0;
    for (size_t i = 0; i < l->other_count; i++) {
        if (l->others[i].column == column) {
            free(l->others[i].heading);
        } else {
            l->others[kept++] = l->others[i];
        }
    }
    l->other_count = kept;
}

void plain_share_columns(struct layout *l, const struct row *row, size_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct bytes heading = row->cells[i].text;
        const bool left_out = l->take != NULL && take_is_left_out(l->take, heading);
        if (quantity_mentions_share(heading) && !left_out && attach(l, row, i)) {
            forget_column(l, i);
        }
    }
}
