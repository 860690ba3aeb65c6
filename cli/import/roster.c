#include "cli/import/roster.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/limits.h"
#include "proto/service.h"

enum { ROSTER_MAX = 65536 };

static err read_member(struct session *s, struct bytes json, const struct intake_roster *from,
                       struct arena *a, const char **ret)
{
    json_t *row = json_loadb((const char *)json.data, json.size, 0, NULL);
    const char *party = json_string_value(json_array_get(json_object_get(row, "key"), from->meter));
    err e = err_ok();
    if (party == NULL) {
        e = err_fail(&s->why, ERR_INVALID, "a row without a meter: %.200s",
                     (const char *)json.data);
    } else {
        *ret = arena_text(a, bytes_text(party));
    }
    json_decref(row);
    return e;
}

static err read_page(struct session *s, const struct rows_request *q,
                     const struct intake_roster *from, struct arena *a, struct roster *ret)
{
    struct bytes answer;
    struct rows_reply *r;
    rows_request_encode(q, &s->request);
    TRY(session_ask(s, METHOD_ROWS, &answer));
    TRY(rows_reply_decode(answer, &s->arena, &r, &s->why));
    if (r->sifted && q->page_token.size == 0) {
        session_warn_sifted(q->place);
    }
    if (r->row_count > ROSTER_MAX - ret->count) {
        return err_fail(&s->why, ERR_LIMIT, "more than %d meters in %.*s", ROSTER_MAX,
                        (int)from->place.size, (const char *)from->place.data);
    }
    const char **list = arena_new(a, ret->count + r->row_count + 1, sizeof *list);
    if (ret->count > 0) {
        memcpy(list, ret->list, ret->count * sizeof *list);
    }
    ret->list = list;
    for (size_t i = 0; i < r->row_count; i++) {
        TRY(read_member(s, r->rows[i].json, from, a, &list[ret->count]));
        ret->count++;
    }
    buf_clear(&s->token);
    buf_put_bytes(&s->token, r->next_page_token);
    return err_ok();
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

err roster_read(struct session *s, const char *contract, const struct intake_inlet *from,
                struct arena *a, struct roster *ret)
{
    *ret = (struct roster){.count = 0};
    for (size_t i = 0; i < INTAKE_ROSTERS_MAX; i++) {
        struct rows_request q = {.contract = bytes_text(contract), .place = from->rosters[i].place};
        buf_clear(&s->token);
        for (bool more = q.place.size > 0; more; more = s->token.size > 0) {
            q.page_token = buf_bytes(&s->token);
            TRY(read_page(s, &q, &from->rosters[i], a, ret));
        }
    }
    size_t rows = ret->count;
    if (rows > 0) {
        qsort(ret->list, rows, sizeof *ret->list, compare_names);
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
        low = order < 0 ? middle + 1 : low;
        high = order < 0 ? high : middle;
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
