#include "apps/common/directory/list_edits.h"

#include "apps/common/directory/commitment.h"
#include "apps/common/directory/list_changes.h"
#include "base/require.h"
#include "cli/common/show.h"
#include "input/json_access.h"

#define MARK "kept"

static const char *text_or_blank(const json_t *text)
{
    return json_is_string(text) ? json_string_value(text) : "";
}

static json_t *cell_of(const json_t *record, enum people_column column)
{
    return json_object_get(json_object_get(record, "cells"), people_column_name(column));
}

static const char *new_value(const json_t *cell)
{
    return text_or_blank(json_object_get(cell, "is"));
}

bool list_edits_same(enum people_column column, const char *a, const char *b)
{
    struct person first = people_blank("");
    struct person second = first;
    first.cells[column] = a;
    second.cells[column] = b;
    return (a[0] == '\0') == (b[0] == '\0') && committed_value_equal(&first, &second, column);
}

const char *list_edits_name(const char *party, const json_t *record)
{
    const char *role = json_get_text_or_null(record, "role");
    return role != NULL ? role : party;
}

void list_edits_mark(json_t *part)
{
    json_object_set_new(part, MARK, json_true());
}

/* ---- recording ---- */

void list_edits_note_cell(json_t *cells, const char *column, const char *was, const char *is)
{
    if (json_object_get(cells, column) == NULL) {
        json_object_set_new(cells, column, json_pack("{s[]}", "was"));
    }
    json_t *cell = json_object_get(cells, column);
    json_object_set_new(cell, "is", show_text(bytes_text(is)));
    if (was != NULL) {
        json_t *text = json_string(was);
        json_array_append_new(json_object_get(cell, "was"), text != NULL ? text : json_string(""));
    }
}

/* A removal empties every cell, so that her old row yields to the new one if she is added again. */
void list_edits_note(json_t *record, const struct person *before, const struct person *after)
{
    require(before != NULL || after != NULL);
    json_object_update_missing_new(record, json_pack("{s{}}", "cells"));
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const char *was = before == NULL ? NULL : before->cells[c];
        const char *is = after == NULL ? "" : after->cells[c];
        if (after == NULL || !list_edits_same(c, was == NULL ? "" : was, is)) {
            list_edits_note_cell(json_object_get(record, "cells"), people_column_name(c), was, is);
        }
    }
    if (before == NULL || after == NULL) {
        json_object_del(record, after == NULL ? "added" : "removed");
        json_object_set_new(record, after == NULL ? "removed" : "added", json_true());
    }
    if (after == NULL) {
        json_object_del(record, "meters");
    }
}

/* ---- applying ---- */

enum verdict { NOT_EDITED, CURRENT, OUTDATED, REPLACED };

static enum verdict judge(const json_t *record, const struct person *p, enum people_column c)
{
    const json_t *cell = cell_of(record, c);
    const json_t *earlier = json_object_get(cell, "was");
    if (cell == NULL) {
        return NOT_EDITED;
    }
    if (list_edits_same(c, p->cells[c], new_value(cell))) {
        return CURRENT;
    }
    for (size_t i = 0; i < json_array_size(earlier); i++) {
        if (list_edits_same(c, p->cells[c], text_or_blank(json_array_get(earlier, i)))) {
            return OUTDATED;
        }
    }
    return REPLACED;
}

/* The first column of an address or account, of which no mixture may result. */
static enum people_column group_of(enum people_column c)
{
    if (c >= PEOPLE_ADDRESS && c <= PEOPLE_COUNTRY) {
        return PEOPLE_ADDRESS;
    }
    return c >= PEOPLE_IBAN && c <= PEOPLE_HOLDER ? PEOPLE_IBAN : c;
}

/* The spreadsheet may have given the same free number to somebody else. */
static bool is_somebody_else(const json_t *record, const struct person *p)
{
    static const enum people_column TELLING[] = {PEOPLE_NAME, PEOPLE_EMAIL, PEOPLE_IBAN};
    bool agrees = !json_get_bool(record, "added") || p->cells[PEOPLE_NAME][0] == '\0';
    for (size_t i = 0; i < sizeof TELLING / sizeof *TELLING; i++) {
        const enum verdict verdict = judge(record, p, TELLING[i]);
        agrees |= p->cells[TELLING[i]][0] != '\0' && (verdict == CURRENT || verdict == OUTDATED);
    }
    return !agrees;
}

static void report_kept(const struct edits_upload *upload, const struct person *in_file,
                        const struct person *edited)
{
    if (upload != NULL && json_array_size(upload->kept) < LIST_CHANGES_SHOWN_MAX) {
        json_array_append_new(upload->kept, list_changes_item(in_file, edited));
    }
}

static void apply_cells(json_t *record, struct people *people, struct person *p,
                        const struct edits_upload *upload)
{
    const struct person in_file = *p;
    enum verdict verdicts[PEOPLE_COLUMNS] = {NOT_EDITED};
    bool replaced[PEOPLE_COLUMNS] = {false};
    bool changes = false;
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const bool says_nothing = upload != NULL && upload->is_partial && p->cells[c][0] == '\0';
        verdicts[c] = says_nothing ? NOT_EDITED : judge(record, p, c);
        if (verdicts[c] == REPLACED && group_of(c) == PEOPLE_IBAN &&
            verdicts[PEOPLE_IBAN] == OUTDATED) {
            verdicts[c] = OUTDATED; /* it describes the old account, which must not come back */
        }
        replaced[group_of(c)] |= verdicts[c] == REPLACED;
        if (verdicts[c] == REPLACED && upload != NULL) {
            find_note(upload->findings, &p->at, bytes_text(new_value(cell_of(record, c))),
                      "this value was entered for %s after the last upload, and the file "
                      "replaces it",
                      p->cells[PEOPLE_PARTY]);
        }
    }
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        if (verdicts[c] == OUTDATED && !replaced[group_of(c)]) {
            p->cells[c] = arena_text(&people->arena, bytes_text(new_value(cell_of(record, c))));
            people->has[c] = changes = true;
            list_edits_mark(cell_of(record, c));
        }
    }
    if (changes) {
        report_kept(upload, &in_file, p);
    }
}

static void append(json_t *record, const char *name, struct people *people,
                   struct edits_upload *upload)
{
    struct person p = people_blank(name);
    p.is_role = json_object_get(record, "role") != NULL;
    p.at.line = 2; /* below the heading */
    if (people->count > 0) {
        const struct person *last = &people->list[people->count - 1];
        p.at = last->at;
        p.at.line = (last->repeated_at != 0 ? last->repeated_at : last->at.line) + 1;
    }
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        p.cells[c] = new_value(cell_of(record, c));
    }
    people_add(people, &p);
    people->has_roles |= p.is_role;
    list_edits_mark(record);
    report_kept(upload, NULL, &p);
    if (upload != NULL) {
        upload->appended++;
    }
}

void list_edits_apply(json_t *edits, struct people *people, struct edits_upload *upload)
{
    const char *party;
    json_t *record;
    struct map removed;
    map_init(&removed, 0, 0);
    json_object_foreach(edits, party, record)
    {
        const char *name = list_edits_name(party, record);
        struct person *p = map_get(&people->by_party, bytes_text(name));
        if (p == NULL) {
            if (json_get_bool(record, "added") && (upload == NULL || !upload->is_partial)) {
                append(record, name, people, upload);
            }
        } else if (json_get_bool(record, "removed")) {
            (void)map_put(&removed, bytes_text(name), record);
            list_edits_mark(record);
            report_kept(upload, p, NULL);
        } else if (upload != NULL && is_somebody_else(record, p)) {
            find_fault(upload->findings, &p->at, bytes_text(p->cells[PEOPLE_NAME]),
                       "somebody else was added as %s after the last upload; give this row "
                       "another number or party, or overwrite the later edits",
                       name);
        } else {
            apply_cells(record, people, p, upload);
        }
    }
    people_remove(people, &removed);
    map_done(&removed);
}

/* ---- after an upload ---- */

void list_edits_overwrite(json_t *edits, const struct people *people)
{
    static const char *const PARTS[] = {"added", "removed", "cells", "meters"};
    const char *party;
    json_t *record;
    json_object_foreach(edits, party, record)
    {
        for (size_t i = 0; i < sizeof PARTS / sizeof *PARTS; i++) {
            if (people == NULL || people_find(people, party) != NULL) {
                json_object_del(record, PARTS[i]);
            }
        }
    }
}

bool list_edits_is_marked(const json_t *part)
{
    return json_get_bool(part, MARK);
}

static bool take_mark(json_t *part)
{
    return json_object_del(part, MARK) == 0;
}

static void retain_meters(json_t *record)
{
    json_t *meters = json_object_get(record, "meters");
    for (size_t i = json_array_size(meters); i-- > 0;) {
        json_t *meter = json_array_get(meters, i);
        json_t *cells = json_object_get(meter, "cells");
        const char *heading;
        json_t *cell;
        void *next;
        const bool is_lacking = take_mark(meter);
        json_object_foreach_safe(cells, next, heading, cell)
        {
            if (!take_mark(cell) && !is_lacking) {
                json_object_del(cells, heading);
            }
        }
        if (!is_lacking) {
            json_object_del(meter, "added");
        }
        if (!is_lacking && json_object_size(cells) == 0) {
            json_array_remove(meters, i);
        }
    }
}

/* A partial file becomes the merged list, so a later one may still have the values from before. */
static void retain_record(json_t *record, const struct person *p, bool is_partial)
{
    const bool is_lacking = take_mark(record) || (is_partial && p == NULL);
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS && !is_lacking; c++) {
        json_t *cell = cell_of(record, c);
        const bool stays = take_mark(cell) || is_partial;
        if (!stays || p == NULL || !list_edits_same(c, p->cells[c], new_value(cell))) {
            json_object_del(json_object_get(record, "cells"), people_column_name(c));
        }
    }
    if (!is_lacking && !is_partial) {
        json_object_del(record, "added");
        json_object_del(record, "removed");
    }
    if (p != NULL || json_object_get(record, "pending") == NULL) {
        retain_meters(record);
    }
}

void list_edits_retain(json_t *edits, const struct people *result, bool is_partial)
{
    const char *party;
    json_t *record;
    void *next;
    json_object_foreach_safe(edits, next, party, record)
    {
        retain_record(record, people_find(result, party), is_partial);
        if (json_object_size(json_object_get(record, "cells")) == 0 &&
            json_array_size(json_object_get(record, "meters")) == 0 &&
            json_object_get(record, "pending") == NULL) {
            json_object_del(edits, party);
        }
    }
}
