#include "apps/common/yearly/yearly.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "cli/common/show.h"

enum { TEXT_SIZE = 4096 };

/* ---- for the steps ---- */

bool yearly_ignores_reader(const struct given *g, const struct surveyed *reader)
{
    for (size_t i = 0; given_each(g, "ignore-reader", i) != NULL; i++) {
        if (strcmp(given_each(g, "ignore-reader", i), reader->name) == 0) {
            return true;
        }
    }
    return !retention_reader_needs_old_rows(reader->name);
}

static json_t *find_item(const json_t *items, const json_t *text)
{
    for (size_t i = 0; i < json_array_size(items); i++) {
        if (json_equal(json_object_get(json_array_get(items, i), "text"), text)) {
            return json_array_get(items, i);
        }
    }
    return NULL;
}

void yearly_tell(struct yearly *y, const char *list, const struct yearly_contract *c,
                 const char *format, ...)
{
    char words[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(words, sizeof words, format, arguments);
    va_end(arguments);
    json_t *items = json_object_get(y->report, list);
    json_auto_t *text = show_text(bytes_text(words));
    json_t *item = find_item(items, text);
    if (item == NULL) {
        item = json_pack("{s[] sO}", "contracts", "text", text);
        json_array_append_new(items, item);
    }
    json_t *contracts = json_object_get(item, "contracts");
    const char *last = json_string_value(json_array_get(contracts, json_array_size(contracts) - 1));
    if (c != NULL && (last == NULL || strcmp(last, c->is->name) != 0)) {
        json_array_append_new(contracts, json_string(c->is->name));
    }
}

const char *yearly_join(struct yearly *y, const json_t *names)
{
    const size_t count = json_array_size(names);
    const char *text = "";
    for (size_t i = 0; i < count; i++) {
        const char *separator = i == 0 ? "" : i + 1 == count ? " and " : ", ";
        text = arena_printf(&y->session->arena, "%s%s%s", text, separator,
                            json_string_value(json_array_get(names, i)));
    }
    return text;
}

struct retention_floors yearly_floors(const struct floors *floors)
{
    struct retention_floors found = {NO_DAY, NO_DAY};
    for (size_t i = 0; i < floors->count; i++) {
        const int32_t day = floors->at[i].present;
        if (i == 0 || day < found.earliest) {
            found.earliest = day;
        }
        if (day > found.latest) {
            found.latest = day;
        }
    }
    return found;
}

json_t *yearly_day_json(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    if (day == NO_DAY) {
        return json_null();
    }
    civil_day_print(day, text);
    return json_string(text);
}

/* ---- the run ---- */

err yearly_note_problem(struct yearly *y, const struct yearly_contract *c, err e)
{
    if (failed(e) && !err_is(e, ERR_TIMEOUT) && !err_is(e, ERR_CANCELLED)) {
        yearly_tell(y, "problems", c, "%s", y->session->why.text);
        return err_ok();
    }
    return e;
}

static bool is_worked_on(const struct yearly_contract *c)
{
    return c->is->is_selected && c->reads_register;
}

static err for_each_selected(struct yearly *y,
                             err (*step)(struct yearly *, struct yearly_contract *))
{
    for (struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        arena_reset(&y->session->arena);
        if (is_worked_on(c)) {
            TRY(yearly_note_problem(y, c, step(y, c)));
        }
    }
    return err_ok();
}

static err for_each_source_first(struct yearly *y,
                                 err (*step)(struct yearly *, struct yearly_contract *))
{
    for (size_t i = y->survey->count; i-- > 0;) {
        struct yearly_contract *c = &y->contracts[i];
        arena_reset(&y->session->arena);
        if (is_worked_on(c)) {
            TRY(yearly_note_problem(y, c, step(y, c)));
        }
    }
    return err_ok();
}

static err run_steps(struct yearly *y)
{
    /* Also of contracts that the user has left out, because their holds count in the others. */
    for (struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        TRY(yearly_note_problem(y, c, holds_step_copy(y, c)));
    }
    TRY(holds_step_count(y));
    for (struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        TRY(c->is->is_selected ? yearly_note_problem(y, c, holds_step_check(y, c)) : err_ok());
    }
    TRY(for_each_selected(y, floors_step));
    for (struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        TRY(yearly_note_problem(y, c, agreements_step(y, c)));
    }
    TRY(for_each_selected(y, overpayments_step));
    TRY(for_each_selected(y, rows_step));
    TRY(for_each_source_first(y, rows_step_finish));
    TRY(for_each_source_first(y, files_step));
    TRY(yearly_note_problem(y, NULL, parties_step(y)));
    return yearly_note_problem(y, NULL, history_step(y));
}

err yearly_perform(struct yearly *y)
{
    y->report = json_pack("{sb si si s[] s[] s[] s[]}", "dry_run", y->is_preview, "holds_copied", 0,
                          "agreements_ended", 0, "contracts", "waits", "problems", "notes");
    y->contracts = mem_new(y->survey->count + 1, sizeof *y->contracts);
    for (size_t i = 0; i < y->survey->count; i++) {
        struct surveyed *is = &y->survey->at[i];
        struct yearly_contract *c = &y->contracts[i];
        *c = (struct yearly_contract){
            .is = is, .floors = is->floors, .in_use = json_object(), .waits_for_holds = true};
        c->reads_register =
            is->law.count > 0 && retention_reads(law_today(&is->law), y->holds->name);
        if (is->is_selected) {
            c->report = json_pack("{ss s[] s[] s[]}", "contract", is->name, "floors", "tables",
                                  "directories");
            json_array_append_new(json_object_get(y->report, "contracts"), c->report);
        }
    }
    y->held = json_object();
    y->erased = json_object();
    const err e = run_steps(y);
    json_decref(y->held);
    json_decref(y->erased);
    json_object_set_new(y->report, "complete",
                        json_boolean(!failed(e) && !y->is_preview &&
                                     json_array_size(json_object_get(y->report, "waits")) == 0 &&
                                     json_array_size(json_object_get(y->report, "problems")) == 0));
    for (size_t i = 0; i < y->survey->count; i++) {
        json_decref(y->contracts[i].in_use);
        json_decref(y->contracts[i].sweeper);
    }
    free(y->contracts);
    y->contracts = NULL;
    return e;
}
