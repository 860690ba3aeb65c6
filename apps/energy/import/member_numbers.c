#include "apps/energy/import/member_numbers.h"

#include "apps/energy/import/member_list.h"
#include "apps/formats/table/number.h"
#include "apps/formats/text/day_text.h"
#include "input/json_access.h"

struct numbering {
    struct member_trial *trial;
    struct list_import *import;
    json_t *changes;
    json_t *listed; /* each cell, by member and column */
    int32_t today;
};

/* One cell of a producer. */
struct stated {
    struct place at;
    const char *owner, *column, *argument;
    json_t *value;
};

static json_t *as_text(const json_t *value)
{
    return json_is_integer(value) ? json_sprintf("%lld", (long long)json_integer_value(value))
                                  : json_deep_copy(value);
}

static err change(struct numbering *n, const struct stated *s, const json_t *old)
{
    bool accepted = false;
    const struct member_event event = {
        .at = s->at,
        .name = "set_sale_numbers",
        .args = json_pack("{ss sO}", "producer", s->owner, s->argument, s->value)};
    TRY(member_trial_send(n->trial, event, &accepted));
    json_array_append_new(n->changes, json_pack("{ss ss so? so so}", "meter", s->owner, "field",
                                                s->column, "old", as_text(old), "new",
                                                as_text(s->value), "since", day_to_json(n->today)));
    return err_ok();
}

static err plan_prefix(struct numbering *n, const struct stated *s)
{
    json_t *rows = NULL;
    TRY(member_trial_rows(n->trial, MEMBER_RECORDED, &rows, "sale_prefix[\"%s\"]", s->owner));
    const json_t *old = json_object_get(json_array_get(rows, 0), "prefix");
    const err e = json_equal(old, s->value) ? err_ok() : change(n, s, old);
    json_decref(rows);
    return e;
}

static err plan_first_number(struct numbering *n, const struct stated *s)
{
    json_t *rows = NULL;
    const json_t *old = NULL;
    bool is_recorded = false;
    bool was_stated = false;
    bool year_has_documents = false;
    TRY(member_trial_rows(n->trial, MEMBER_RECORDED, &rows, "sale_series[\"%s\"]", s->owner));
    JSON_EACH (series, rows) {
        const json_t *stated = json_object_get(series, "first");
        const int64_t first = json_is_integer(stated) ? json_integer_value(stated) : 1;
        const int64_t year = json_integer_value(json_array_get(json_object_get(series, "keys"), 1));
        const bool is_current = year == civil_day_split(n->today).year;
        const bool is_used = json_get_int(series, "last") >= first;
        is_recorded |= (is_current || is_used) && first == json_integer_value(s->value);
        was_stated |= json_equal(stated, s->value);
        year_has_documents |= is_current && is_used;
        if (is_current && json_is_integer(stated)) {
            old = stated;
        }
    }
    /* An earlier year's unused number cannot be taken over any more, and must not stop the list. */
    is_recorded |= was_stated && year_has_documents;
    const err e = is_recorded ? err_ok() : change(n, s, old);
    json_decref(rows);
    return e;
}

/* Each of a member's rows may repeat the cell, or leave it empty. */
static err plan_cell(struct numbering *n, const struct stated *s,
                     err (*plan)(struct numbering *n, const struct stated *s))
{
    const char *key = arena_printf(&n->import->arena, "%s %s", s->owner, s->column);
    const json_t *earlier = json_object_get(n->listed, key);
    if (earlier == NULL) {
        json_object_set(n->listed, key, s->value);
        TRY(plan(n, s));
    } else if (!json_equal(earlier, s->value)) {
        find_fault(&n->import->findings, &s->at, bytes_text(s->owner),
                   "an earlier row of this member has another invoice prefix or first number; all "
                   "her meters share one series");
    }
    return member_trial_check_complete(n->trial);
}

static err plan_rows(struct numbering *n)
{
    struct list_import *m = n->import;
    TRY(member_list_today(m, &n->today));
    for (size_t i = 0; i < m->row_count - m->derived; i++) {
        const struct import_row row = m->rows[i];
        const char *owner = member_list_party(m, &row, "owner");
        const struct stated prefix = {row.at, owner, "invoice_prefix", "prefix",
                                      json_object_get(row.extra, "invoice_prefix")};
        const struct stated first = {row.at, owner, "first_number", "first",
                                     json_object_get(row.extra, "first_number")};
        if (!number_blank(session_text(json_string_value(prefix.value)))) {
            TRY(plan_cell(n, &prefix, plan_prefix));
        }
        if (member_list_count(m, &row, first.column) > 0) {
            TRY(plan_cell(n, &first, plan_first_number));
        }
    }
    return err_ok();
}

err member_numbers_plan(struct member_trial *t, json_t *changes)
{
    struct numbering n = {
        .trial = t, .import = t->import, .changes = changes, .listed = json_object()};
    const err e = plan_rows(&n);
    json_decref(n.listed);
    return e;
}
