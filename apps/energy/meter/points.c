#include "apps/energy/meter/points.h"

#include <stdlib.h>

#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/take.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/table_file.h"
#include "base/mem.h"

struct reading_list {
    struct points_list *list;
    struct findings findings;
    struct table table;
    uint32_t id, point, side; /* columns */
    uint64_t rows;
};

static char *copy(struct bytes text)
{
    char *to = mem_new(1, text.size + 1);
    memcpy(to, text.data, text.size);
    return to;
}

/* A heading may put the columns in another order. */
static bool take_heading(struct reading_list *r, const struct row *row)
{
    char folded[HEADING_MAX];
    for (size_t i = 0; i < row->count; i++) {
        for (size_t k = 0; k < row->cells[i].text.size; k++) {
            if (row->cells[i].text.data[k] >= '0' && row->cells[i].text.data[k] <= '9') {
                return false;
            }
        }
    }
    r->side = NO_COLUMN;
    for (uint32_t i = 0; i < row->count; i++) {
        if (words_kind(words_fold(row->cells[i].text, folded)) == COLUMN_SIDE) {
            r->side = i;
        }
    }
    uint32_t point = row_find(row, "point|punkt|punt|member|membre|mitglied|lid");
    uint32_t id = row_find(row, "id|prm|pdl|ean|cups|pod|cpe|zahlpunkt|zaehlpunkt|compteur|meter");
    if (point != NO_COLUMN) {
        r->point = point;
    }
    if (id != NO_COLUMN) {
        r->id = id;
    }
    return true;
}

static bool is_twice(const struct reading_list *r, const struct meter_known *one)
{
    for (size_t i = 0; i < r->list->count; i++) {
        const struct meter_known *k = &r->list->known[i];
        /* Two spellings of a number may both lead to its point. */
        const bool clashes = strcmp(k->id, one->id) == 0 || (strlen(k->id) != strlen(one->id) &&
                                                             meter_number_equal(k->id, one->id) &&
                                                             strcmp(k->point, one->point) != 0);
        if (clashes && (k->side == one->side || k->side == METER_ASK)) {
            return true;
        }
    }
    return false;
}

static bool take_row(void *ctx, const struct row *row)
{
    struct reading_list *r = ctx;
    char folded[HEADING_MAX];
    struct place at = {
        .file = r->table.source->name, .sheet = r->table.sheet, .line = row->line, .column = 1};
    if (r->rows++ == 0 && take_heading(r, row)) {
        return true;
    }
    struct bytes id = row_text(row, r->id);
    struct bytes point = row_text(row, r->point);
    struct bytes side = row_text(row, r->side);
    if (id.size == 0 || point.size == 0) {
        find_fault(&r->findings, &at, id, "a meter's id and its point are expected: 'ID,c01'");
        return true;
    }
    char *name = copy(point);
    if (take_own_id(point)) { /* C01 is c01 */
        name[0] = (char)(name[0] | 0x20);
    }
    struct meter_known one = {.id = copy(id), .point = name};
    one.side = side.size > 0         ? words_side(words_fold(side, folded))
               : !take_own_id(point) ? METER_ASK
               : name[0] == 'c'      ? METER_CONSUMES
                                     : METER_PRODUCES;
    if (side.size > 0 && one.side == METER_ASK) {
        find_fault(&r->findings, &at, side, "consumption or production is expected");
    }
    if (is_twice(r, &one)) {
        find_fault(&r->findings, &at, id, "this meter is there twice for the same direction");
    }
    if (r->list->count % 64 == 0) {
        r->list->known = mem_resize(r->list->known, r->list->count + 64, sizeof one);
    }
    r->list->known[r->list->count++] = one;
    return true;
}

void points_read(const char *path, struct points_list *ret, struct findings *ret_findings)
{
    struct reading_list r = {.list = ret, .point = 1, .side = 2};
    *ret = (struct points_list){0};
    file_rows(path, false, &r.table, &r.findings, take_row, &r);
    if (r.findings.fault_count == 0 && ret->count == 0) {
        struct place at = {.file = path};
        find_fault(&r.findings, &at, bytes_of(NULL, 0), "there is no meter in this list");
    }
    *ret_findings = r.findings;
}

void points_done(struct points_list *l)
{
    for (size_t i = 0; i < l->count; i++) {
        free((void *)(uintptr_t)l->known[i].id);
        free((void *)(uintptr_t)l->known[i].point);
    }
    free(l->known);
    *l = (struct points_list){0};
}
