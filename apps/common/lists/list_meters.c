#include "apps/common/lists/list_meters.h"

#include "apps/formats/list/meter_names.h"
#include "clients/core/row_fields.h"
#include "clients/core/rows.h"
#include "input/json_access.h"

static void on_point(void *names, struct table_row *row)
{
    json_object_set_new(names, field_text(row, "meter"), json_true());
}

static bool is_recorded(const void *names, const char *name)
{
    return json_object_get(names, name) != NULL;
}

static void rename_meter(struct list_import *m, json_t *event, const json_t *names, bool partial)
{
    json_t *args = json_object_get(event, "args");
    const struct bytes cell = session_text(json_get_text_or_null(event, "number"));
    struct listed_meter meter = meter_names_read_number(cell, &m->arena);
    meter.name = json_get_text_or_null(args, "meter");
    const char *name = meter_names_recorded(&meter, is_recorded, names, &m->arena);
    if (partial && meter.decimals > 0 && !is_recorded(names, name)) {
        const struct place at = {.file = m->path, .line = (uint64_t)json_get_int(event, "line")};
        find_fault(&m->findings, &at, cell,
                   "this meter number has decimals, and this profile cannot read whether it was "
                   "admitted with them; use the organiser's profile");
    }
    json_set_text(args, "meter", name);
    json_object_del(event, "number");
}

err list_meters_use_recorded_names(struct list_import *m)
{
    if (json_object_get(json_array_get(m->events, 0), "number") == NULL) {
        return err_ok();
    }
    json_auto_t *names = json_object();
    const struct rules_program *program = m->law->programs[0];
    const struct table_scan scan = {program, "point", NULL, ROWS_VISIBLE, on_point, names};
    struct rows rows = {.partial = true};
    err e = err_ok();
    if (program_has_field(program, scan.table, "owner")) {
        e = rows_for_each(m->session, &scan, false, &rows);
    }
    if (session_is_hidden(m->session, e)) {
        rows.partial = true;
        e = err_ok();
    }
    for (size_t i = 0; i < json_array_size(m->events) && !failed(e); i++) {
        rename_meter(m, json_array_get(m->events, i), names, rows.partial);
    }
    return e;
}
