#include "apps/energy/import/roster.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/compare.h"
#include "base/limits.h"
#include "clients/core/rows.h"
#include "proto/service.h"

enum { ROSTER_MAX = 65536 };

static void append(struct roster *roster, struct arena *a, const char *party)
{
    const bool is_full = (roster->count & (roster->count - 1)) == 0; /* 0 or a power of two */
    if (is_full) {
        const char **list = arena_new(a, 2 * roster->count + 1, sizeof *list);
        for (size_t i = 0; i < roster->count; i++) {
            list[i] = roster->list[i];
        }
        roster->list = list;
    }
    roster->list[roster->count++] = arena_text(a, bytes_text(party));
}

static err read_table(struct session *s, const char *contract, const struct intake_roster *from,
                      struct arena *a, struct roster *ret)
{
    const struct rows_query query = {
        .request = {.contract = bytes_text(contract), .place = from->place}, .view = ROWS_VISIBLE};
    struct rows rows;
    rows_open(&rows, s, &query);
    while (ret->count <= ROSTER_MAX && rows_next(&rows)) {
        const char *party = json_string_value(json_array_get(rows.row.keys, from->meter));
        if (party == NULL) {
            field_reject(&rows.row, "meter");
        } else {
            append(ret, a, party);
        }
    }
    TRY(rows_close(&rows));
    if (rows.partial) {
        session_warn_filtered(from->place);
    }
    if (ret->count > ROSTER_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "more than %d meters in %.*s", ROSTER_MAX,
                        (int)from->place.size, (const char *)from->place.data);
    }
    return err_ok();
}

err roster_read(struct session *s, const char *contract, const struct intake_inlet *from,
                struct arena *a, struct roster *ret)
{
    *ret = (struct roster){.count = 0};
    for (size_t i = 0; i < INTAKE_ROSTERS_MAX; i++) {
        if (from->rosters[i].place.size > 0) {
            TRY(read_table(s, contract, &from->rosters[i], a, ret));
        }
    }
    size_t rows = ret->count;
    if (rows > 0) {
        qsort(ret->list, rows, sizeof *ret->list, compare_texts);
        ret->count = 1;
    }
    for (size_t i = 1; i < rows; i++) {
        if (strcmp(ret->list[i], ret->list[ret->count - 1]) != 0) {
            ret->list[ret->count++] = ret->list[i];
        }
    }
    return err_ok();
}

size_t roster_find(const struct roster *r, const char *party)
{
    size_t low = 0;
    size_t high = r->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = strcmp(r->list[middle], party);
        if (order == 0) {
            return middle;
        }
        if (order < 0) {
            low = middle + 1;
        }
        if (order >= 0) {
            high = middle;
        }
    }
    return ROSTER_NONE;
}

bool roster_counts(const struct roster *r, size_t meter, int32_t day)
{
    if (r->counts == NULL || meter == ROSTER_NONE || day < r->first_day ||
        (size_t)(day - r->first_day) >= r->day_count) {
        return true;
    }
    return r->counts[(size_t)(day - r->first_day) * r->count + meter];
}
