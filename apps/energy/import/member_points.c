#include "apps/energy/import/member_points.h"

#include <sys/stat.h>

#include "apps/common/directory/stored_file.h"
#include "apps/common/people/people_table.h"
#include "apps/formats/list/members.h"
#include "apps/formats/list/meter_names.h"
#include "apps/formats/list/values.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/number.h"
#include "base/map.h"
#include "base/mem.h"

struct meters {
    struct list list;
    struct member_columns columns;
    bool per_meter;
    struct map seen; /* the first row of each meter and of each member, by direction */
};

static enum meter_side side_of(const struct meters *m, const struct row *row)
{
    const struct bytes text = list_text(row, m->columns.side);
    if (text.size == 0 && m->columns.price == NO_COLUMN) {
        return METER_ASK;
    }
    if (text.size == 0) {
        return number_blank(list_text(row, m->columns.price)) ? METER_CONSUMES : METER_PRODUCES;
    }
    const enum meter_side side = member_side(text);
    if (side == METER_ASK) {
        find_fault(m->list.findings, LIST_AT(&m->list, row), text,
                   "consumption or production is expected");
    }
    return side;
}

static void check_repeated(struct meters *m, struct row *row, const struct meter_known *k)
{
    struct list *l = &m->list;
    char id[HEADING_MAX];
    const char *meter = arena_printf(&l->arena, "%d/%s", (int)k->side,
                                     words_fold(meter_number_key(bytes_text(k->id)), id));
    const char *member = arena_printf(&l->arena, "%d:%s", (int)k->side, k->point);
    const struct row *earlier = map_put(&m->seen, bytes_text(member), row);
    const struct bytes price = list_text(row, m->columns.price);
    const bool repeated =
        map_put(&m->seen, bytes_text(meter), row) != NULL || (m->per_meter && earlier != NULL);
    if (repeated && m->columns.last_day == NO_COLUMN) {
        find_fault(l->findings, LIST_AT(l, row), bytes_text(k->id),
                   "this meter is there twice for the same direction");
    } else if (earlier != NULL && !bytes_equal(list_text(earlier, m->columns.price), price)) {
        find_fault(l->findings, LIST_AT(l, row), price,
                   "an earlier row of this member has a different value");
    } else if (earlier != NULL && !repeated) {
        find_warning(l->findings, LIST_AT(l, row), bytes_text(k->id),
                     "a member's second meter in one direction counts as a replacement; if both "
                     "are in use, number the rows separately, as 17a and 17b");
    }
}

/* A contract has one first day for both directions of a party. */
static void check_first_day(struct meters *m, struct row *row, const char *party)
{
    const struct row *earlier = map_put(&m->seen, bytes_text(party), row);
    const struct bytes day = list_text(row, m->columns.since);
    if (earlier != NULL && m->columns.last_day == NO_COLUMN &&
        !bytes_equal(list_text(earlier, m->columns.since), day)) {
        find_warning(m->list.findings, LIST_AT(&m->list, row), day,
                     "a member's meters share one first day; for a meter that joins later, use a "
                     "number of its own, such as 17b");
    }
}

struct meter_known member_points_number(struct bytes cell, struct arena *a)
{
    const struct listed_meter listed = meter_names_read_number(cell, a);
    return (struct meter_known){.id = listed.id, .decimals = listed.decimals};
}

const char *member_points_recorded_name(const struct meter_known *meter,
                                        bool (*is_recorded)(const void *ctx, const char *name),
                                        const void *ctx, struct arena *a)
{
    const struct listed_meter listed = {meter->id, meter->decimals, meter->point};
    return meter_names_recorded(&listed, is_recorded, ctx, a);
}

static bool is_never_recorded(const void *ctx, const char *name)
{
    (void)ctx, (void)name;
    return false;
}

/* No reading would ever match it. */
static void check_prm(struct meters *m, const struct row *row, struct bytes id)
{
    char heading[HEADING_MAX];
    words_fold(list_text(&m->list.header, m->columns.meter), heading);
    if ((words_have(heading, "prm") || words_have(heading, "pdl")) && meter_number_misses_prm(id)) {
        find_warning(m->list.findings, LIST_AT(&m->list, row), id,
                     "a PRM has 14 digits; check this number, and format the column as text");
    }
}

static void add_meter(struct meters *m, struct row *row, const char *contract,
                      struct points_list *to)
{
    struct list *l = &m->list;
    const struct bytes id = list_text(row, m->columns.meter);
    struct member_name name;
    if (number_blank(id) || !member_name_read(l, row, m->columns.number, contract, &name) ||
        !list_check_meter_number(l, row, id)) {
        return;
    }
    if (name.is_role) {
        find_fault(l->findings, LIST_AT(l, row), id, "a meter needs a row with a member number");
        return;
    }
    check_prm(m, row, id);
    if (m->per_meter) {
        member_name_add_meter(l, row, &m->columns, &name);
    }
    struct meter_known meter = member_points_number(id, &l->arena);
    meter.point = name.text;
    meter.point = mem_text(member_points_recorded_name(&meter, is_never_recorded, NULL, &l->arena));
    meter.id = mem_text(meter.id);
    meter.side = side_of(m, row);
    to->known[to->count] = meter;
    check_first_day(m, row, to->known[to->count].point);
    check_repeated(m, row, &to->known[to->count++]);
}

/* Where a party's meters are merged, nothing says on which days she had which of them. */
static void check_passed_on(struct meters *m, const struct points_list *points)
{
    const struct meter_known *end = points->known + points->count;
    for (const struct meter_known *a = points->known; a < end; a++) {
        bool other_holder = false;
        bool other_meter = false;
        for (const struct meter_known *b = points->known; b < end; b++) {
            const bool same_meter = meter_number_equal(a->id, b->id);
            const bool same_holder = strcmp(a->point, b->point) == 0;
            other_holder |= a->side == b->side && same_meter && !same_holder;
            other_meter |= a->side == b->side && same_holder && !same_meter;
        }
        if (other_holder && other_meter) {
            find_fault(m->list.findings, NULL, bytes_text(a->point),
                       "this member's meters have different days; number the rows separately, as "
                       "17a and 17b");
        }
    }
}

static size_t score_header(void *ctx, const struct row *row)
{
    const struct member_columns c = member_columns_find(row);
    /* A plain meter mapping has party names in its second column, under any heading. */
    const bool mapping = c.meter == 0 && c.number == 1 && row->count == 2U + (c.side != NO_COLUMN);
    return !mapping && c.number != NO_COLUMN && c.meter != NO_COLUMN && c.party == NO_COLUMN;
}

/* A stored list is read with the later edits, which may add members and meters. */
static bool read_member_list(const char *path, const char *contract, struct list *ret,
                             struct findings *unused, struct findings *f)
{
    struct findings own = {0};
    struct people_table *table = stored_file_read_table(path, contract, &own);
    const bool is_sound = own.fault_count == 0;
    const bool is_edited = table != NULL;
    if (!is_sound) {
        find_fault(f, &(struct place){.file = path}, bytes_of(NULL, 0), "%s",
                   own.faults[0].message.text);
    } else if (is_edited) {
        *ret = table->list;
        table->list = (struct list){0};
    }
    edited_table_free(table);
    findings_done(&own);
    if (is_edited || !is_sound) {
        return !is_sound || score_header(NULL, &ret->header) > 0;
    }
    return list_read_people(path, contract, unused, ret) &&
           list_find_header(ret, score_header, NULL);
}

bool member_points_read(const char *path, const char *contract, bool per_meter,
                        struct points_list *ret, struct findings *f)
{
    struct findings unused = {0};
    struct meters m = {.per_meter = per_meter};
    struct stat file;
    *ret = (struct points_list){0};
    /* A pipe could not be read again as another kind of list. */
    const bool found = stat(path, &file) == 0 && S_ISREG(file.st_mode) &&
                       read_member_list(path, contract, &m.list, &unused, f);
    if (found) {
        m.list.findings = f;
        m.columns = member_columns_find(&m.list.header);
        list_check_nul(&m.list, m.columns.meter);
        map_init(&m.seen, 0, 0);
        ret->known = mem_new(m.list.count + 1, sizeof *ret->known);
        for (size_t i = 0; i < m.list.count; i++) {
            add_meter(&m, &m.list.rows[i], contract, ret);
        }
        if (!per_meter && m.columns.last_day != NO_COLUMN) {
            check_passed_on(&m, ret);
        }
        map_done(&m.seen);
    }
    list_done(&m.list);
    findings_done(&unused);
    return found;
}
