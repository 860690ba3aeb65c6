/* Finds the rows of a list that overwrite an earlier one.
 *
 * A contract may compute its keys, so only a dry run shows what an event writes. Two rows that
 * write the same keys may still add up, as in a total. The later one replaces the earlier one only
 * if it leaves the same values with and without it. Writing an unchanged value has no effect. */
#include <stdlib.h>

#include "apps/common/lists/list_import.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "input/json_access.h"

enum { PUT_TABLE = 2, PUT_KEY = 3 }; /* ["put", line, table, key, row] */

static bool is_kind(const json_t *effect, const char *kind)
{
    const char *name = json_string_value(json_array_get(effect, 0));
    return name != NULL && strcmp(name, kind) == 0;
}

/* [table, key, ...]; empty if an effect, such as a transfer, outlasts the rows. */
static json_t *written_keys(const json_t *effects)
{
    json_t *keys = json_array();
    JSON_EACH (effect, effects) {
        if (is_kind(effect, "put")) {
            json_array_append(keys, json_array_get(effect, PUT_TABLE));
            json_array_append(keys, json_array_get(effect, PUT_KEY));
        } else if (!is_kind(effect, "emit") && !is_kind(effect, "del")) {
            json_array_clear(keys);
            break;
        }
    }
    return keys;
}

static bool changes_nothing(const json_t *effects)
{
    return json_is_array(effects) && json_array_size(effects) == 0;
}

static err overwrites(struct list_import *m, const struct import_row *earlier,
                      const struct import_row *later, bool *ret)
{
    struct import_row pair[] = {{.typed = earlier->typed}, {.typed = later->typed}};
    json_auto_t *together = json_array();
    json_auto_t *alone = json_array();
    err e = list_import_effects(m, pair, 2, together);
    e = failed(e) ? e : list_import_effects(m, &pair[1], 1, alone);
    const json_t *with = json_array_get(together, 1);
    const json_t *without = json_array_get(alone, 0);
    *ret = !failed(e) && json_is_array(json_array_get(together, 0)) && json_array_size(with) > 0 &&
           (json_equal(with, without) || changes_nothing(without));
    return e;
}

static void report(struct list_import *m, struct import_row *kept,
                   const struct import_row *replaced, const char *table)
{
    kept->replaces = true;
    if (kept->there && replaced->there) {
        return; /* nothing of them is sent, and new rows must not wait for them */
    }
    find_fault(
        &m->findings, &kept->at, bytes_of(NULL, 0),
        "line %llu replaces line %llu, as both write the same row of the table %s; remove "
        "one, or if both should count, merge them or make them differ, for example in their text",
        (unsigned long long)kept->at.line, (unsigned long long)replaced->at.line, table);
}

/* `writers` maps written keys to the last row that wrote them. */
static err check_row(struct list_import *m, struct map *writers, struct import_row *row,
                     const json_t *effects)
{
    if (row->repeats && changes_nothing(effects)) {
        row->replaces = true;
        if (!row->there) {
            find_fault(&m->findings, &row->at, bytes_of(NULL, 0),
                       "this row equals an earlier one and changes nothing; remove it, or if both "
                       "should count, merge them or make them differ, for example in their text");
        }
        return err_ok();
    }
    json_auto_t *keys = written_keys(effects);
    const char *table = json_string_value(json_array_get(keys, 0));
    SCOPED_FREE char *text = table != NULL ? json_dumps(keys, JSON_COMPACT) : NULL;
    struct import_row *earlier = text != NULL ? map_put(writers, bytes_text(text), row) : NULL;
    bool found = false;
    const err e = earlier != NULL ? overwrites(m, earlier, row, &found) : err_ok();
    if (found && row->there && !earlier->there) {
        report(m, earlier, row, table);
    } else if (found) {
        report(m, row, earlier, table);
    }
    return e;
}

/* Recorded rows are evaluated last: one that a new row has replaced then writes its value again. */
static err find_replaced(struct list_import *m)
{
    SCOPED_FREE struct import_row *copies = mem_new(m->row_count, sizeof *copies);
    SCOPED_FREE size_t *original = mem_new(m->row_count, sizeof *original);
    size_t next_new = 0;
    size_t next_recorded = m->row_count - m->there;
    for (size_t i = 0; i < m->row_count; i++) {
        const size_t at = m->rows[i].there ? next_recorded++ : next_new++;
        copies[at] = (struct import_row){.typed = m->rows[i].typed};
        original[at] = i;
    }
    struct map writers;
    err e = err_ok();
    map_init(&writers, 0, 0);
    for (size_t next = 0; next < m->row_count && !failed(e);) {
        json_auto_t *effects = json_array();
        e = list_import_effects(m, copies + next, m->row_count - next, effects);
        for (size_t i = 0; i < json_array_size(effects) && !failed(e); i++) {
            e = check_row(m, &writers, &m->rows[original[next++]], json_array_get(effects, i));
        }
    }
    map_done(&writers);
    return e;
}

void list_import_report_replaced(struct list_import *m)
{
    if (m->row_count < 2 || m->there == m->row_count) {
        return;
    }
    if (failed(find_replaced(m))) {
        find_warning(&m->findings, NULL, bytes_of(NULL, 0),
                     "rows that replace each other may go unreported, as a dry run failed: %s",
                     m->session->why.text);
    }
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (row->repeats && !row->replaces) {
            find_warning(&m->findings, &row->at, bytes_of(NULL, 0),
                         "this row equals an earlier one and is a separate event");
        }
    }
}
