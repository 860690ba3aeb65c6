/* Recognizes a corrected version of a list that is recorded under the same label. Lists without a
 * label share the empty one.
 *
 * A changed row has a new request ID, so the ledger would count it beside its earlier version. The
 * requests of a label are found among the contract's records: each one's ID follows from the label
 * and its arguments. Some callers use one label for several lists, so a file counts as corrected
 * only if it resembles what it lacks. */
#include <stdlib.h>

#include "apps/common/lists/list_import.h"
#include "base/limits.h"
#include "base/map.h"
#include "base/scoped.h"
#include "cli/common/record_scan.h"
#include "input/json_access.h"

struct comparison {
    struct list_import *import;
    const struct rules_program *program;
    struct bytes owner;
    struct law_parties predecessors;
    struct buf args, text;
    struct map in_file;  /* by content */
    struct map expected; /* request IDs that follow those found, to their struct import_row */
    bool has_found_row;  /* of the file, so far */
    bool lacks_own;      /* a missing event has the values of --arg, so it may be of this list */
    bool interrupts;     /* such an event was recorded after a row of the file */
    /* Events that were accepted under the label, and that the file lacks. */
    struct import_row *missing;
    size_t missing_count, missing_capacity;
};

/* ---- the requests of the label ---- */

static bool is_own(const struct comparison *c, struct bytes party)
{
    for (size_t i = 0; i < c->predecessors.count; i++) {
        if (bytes_equal(party, c->predecessors.names[i])) {
            return true;
        }
    }
    return bytes_equal(party, c->owner);
}

static void expect(struct comparison *c, const struct import_row *row)
{
    uint8_t id[REQUEST_ID_SIZE];
    struct import_row *kept = arena_new(&c->import->arena, 1, sizeof *kept);
    *kept = *row;
    list_import_request_id(kept, id);
    (void)map_put(&c->expected, bytes_of(id, sizeof id), kept);
}

/* Sets the row's content and attempt. False: the request is not of this label. */
static bool identify(const struct comparison *c, struct bytes request_id, struct import_row *row)
{
    uint8_t id[REQUEST_ID_SIZE];
    const struct import_row *expected = map_get(&c->expected, request_id);
    if (expected != NULL) {
        memcpy(row->content, expected->content, sizeof row->content);
        row->attempt = expected->attempt;
        return true;
    }
    list_import_identify(c->import, NULL, row);
    list_import_request_id(row, id);
    return bytes_equal(request_id, bytes_of(id, sizeof id));
}

/* A new object, or NULL. */
static json_t *args_of(struct comparison *c, const struct import_row *row)
{
    buf_clear(&c->text);
    if (!rules_args_to_json(c->program, c->import->event, row->typed.args, &c->text)) {
        return NULL;
    }
    return json_loadb((const char *)buf_bytes(&c->text).data, c->text.size, 0, NULL);
}

/* --arg tells lists apart that share an event, such as the rolls of two taxes. */
static bool has_same_constants(struct comparison *c, const struct import_row *row)
{
    const struct option_values *constants = &c->import->options.constants;
    json_auto_t *ours = args_of(c, &c->import->rows[0]);
    json_auto_t *theirs = args_of(c, row);
    for (size_t i = 0; i < constants->count; i++) {
        const char *pair = constants->items[i];
        const json_t *value = json_object_getn(ours, pair, strcspn(pair, "="));
        if (value != NULL &&
            !json_equal(value, json_object_getn(theirs, pair, strcspn(pair, "=")))) {
            return false;
        }
    }
    return true;
}

static void add_missing(struct comparison *c, struct import_row row)
{
    struct arena *a = &c->import->arena;
    if (c->missing_count == c->missing_capacity) {
        c->missing_capacity = (2 * c->missing_count) + 1;
        struct import_row *rows = arena_new(a, c->missing_capacity, sizeof row);
        c->missing =
            c->missing_count == 0 ? rows : memcpy(rows, c->missing, c->missing_count * sizeof row);
    }
    row.typed.args = arena_copy(a, row.typed.args);
    c->missing[c->missing_count++] = row;
    if (has_same_constants(c, &row)) {
        c->lacks_own = true;
        c->interrupts |= c->has_found_row;
    }
}

static void on_record(void *ctx, const struct watch_entry *entry)
{
    struct comparison *c = ctx;
    struct import_row row = {.typed = c->import->rows[0].typed};
    struct errtext why;
    buf_clear(&c->args);
    if (!is_own(c, entry->party) ||
        failed(rules_args_from_json(c->program, c->import->event, entry->args, &c->args, &why))) {
        return;
    }
    row.typed.args = buf_bytes(&c->args);
    if (!identify(c, entry->request_id, &row)) {
        return;
    }
    struct import_row equal = {0};
    list_import_identify(c->import, &row, &equal);
    expect(c, &equal);
    if (entry->end != END_ACCEPTED) {
        row.attempt++;
        expect(c, &row);
    } else if (map_get(&c->in_file, bytes_of(row.content, sizeof row.content)) != NULL) {
        c->has_found_row = true;
    } else {
        add_missing(c, row);
    }
}

static err find_missing(struct comparison *c)
{
    struct list_import *m = c->import;
    struct record_scan scan = {.on_record = on_record, .ctx = c};
    const struct watch_request q = {.contract = bytes_text(m->law->name),
                                    .actions = &m->event,
                                    .action_count = 1,
                                    .requests = true,
                                    .skip_pruned = true};
    TRY(list_import_owner(m, &c->owner));
    TRY(law_predecessors(m->law, c->owner, &c->predecessors));
    for (struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        (void)map_put(&c->in_file, bytes_of(row->content, sizeof row->content), row);
    }
    return record_scan_run(m->session, q, &scan);
}

/* ---- lines ---- */

/* Appends the lines of the file that form the event: its arguments, or those with each item. */
static void add_lines(struct comparison *c, const struct import_row *row, json_t *lines)
{
    const char *name = NULL;
    json_t *items = NULL;
    json_auto_t *args = args_of(c, row);
    if (args == NULL) {
        return;
    }
    for (void *at = json_object_iter(args); at != NULL; at = json_object_iter_next(args, at)) {
        if (json_is_object(json_array_get(json_object_iter_value(at), 0))) {
            name = json_object_iter_key(at);
            items = json_object_iter_value(at);
        }
    }
    if (items == NULL) {
        json_array_append(lines, args);
    }
    for (size_t i = 0; i < json_array_size(items); i++) {
        json_t *line = json_copy(args);
        json_object_del(line, name);
        json_object_update(line, json_array_get(items, i));
        json_array_append_new(lines, line);
    }
}

/* Whether the set has the line without that cell, which may be NULL. `adds` puts it there. */
static bool look_up(json_t *set, json_t *line, const char *cell, bool adds)
{
    json_auto_t *rest = json_copy(line);
    if (cell != NULL) {
        json_object_del(rest, cell);
    }
    SCOPED_FREE char *key = json_dumps(rest, JSON_COMPACT | JSON_SORT_KEYS);
    const bool found = key != NULL && json_object_get(set, key) != NULL;
    if (key != NULL && adds) {
        json_object_set_new(set, key, json_true());
    }
    return found;
}

/* The same for every cell and for none: lines that differ in one cell then find each other. */
static bool look_up_similar(json_t *set, json_t *line, bool adds)
{
    bool found = look_up(set, line, NULL, adds);
    for (void *at = json_object_iter(line); at != NULL; at = json_object_iter_next(line, at)) {
        found |= look_up(set, line, json_object_iter_key(at), adds);
    }
    return found;
}

struct overlap {
    size_t equal, similar; /* the latter includes the former */
    json_t *first_other;   /* borrowed: the first line that is not equal, or NULL */
};

/* How many of the `sought` lines are `among` the others. */
static struct overlap overlap_of(json_t *sought, json_t *among)
{
    struct overlap o = {0};
    json_auto_t *equal = json_object();
    json_auto_t *similar = json_object();
    for (size_t i = 0; i < json_array_size(among); i++) {
        (void)look_up(equal, json_array_get(among, i), NULL, true);
        (void)look_up_similar(similar, json_array_get(among, i), true);
    }
    JSON_EACH (line, sought) {
        const bool is_equal = look_up(equal, line, NULL, false);
        o.equal += is_equal;
        o.similar += look_up_similar(similar, line, false);
        if (o.first_other == NULL && !is_equal) {
            o.first_other = line;
        }
    }
    return o;
}

/* ---- the decision ---- */

static bool is_corrected(const struct comparison *c, json_t *new_lines, json_t *missing_lines)
{
    const struct list_import *m = c->import;
    const struct overlap o = overlap_of(new_lines, missing_lines);
    /* An import of this file has begun after all that it lacks, which is then another list. */
    const bool continues = (m->rows[0].there || m->rows[0].attempt > 0) && !c->interrupts;
    return o.similar == json_array_size(new_lines) || o.equal > 0 ||
           (m->there > 0 && c->lacks_own && !continues);
}

/* Whether each of the last `count` events has succeeded, and has changed something or not. */
static bool last_effects_are(const json_t *effects, size_t count, bool changes)
{
    for (size_t i = json_array_size(effects) - count; i < json_array_size(effects); i++) {
        const json_t *of_event = json_array_get(effects, i);
        if (!json_is_array(of_event) || (json_array_size(of_event) > 0) != changes) {
            return false;
        }
    }
    return true;
}

/* The missing events only set values if repeating them changes nothing. The file replaces those
 * values if, after it, they do change something. False also if one dry run cannot show that. */
static bool is_replacement(struct comparison *c, bool keeps_all_lines)
{
    struct list_import *m = c->import;
    const size_t count = m->row_count - m->there + c->missing_count;
    if (count > SIMULATE_DETAILS_MAX) {
        return false;
    }
    struct import_row *rows = arena_new(&m->arena, count, sizeof *rows);
    size_t at = 0;
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->there) {
            rows[at++] = *row;
        }
    }
    memcpy(rows + at, c->missing, c->missing_count * sizeof *rows);
    json_auto_t *alone = json_array();
    json_auto_t *after = json_array();
    const bool replaces = !failed(list_import_effects(m, rows + at, c->missing_count, alone)) &&
                          !failed(list_import_effects(m, rows, count, after)) &&
                          json_array_size(alone) == c->missing_count &&
                          json_array_size(after) == count &&
                          last_effects_are(alone, c->missing_count, false) &&
                          (keeps_all_lines || last_effects_are(after, c->missing_count, true));
    return replaces;
}

static void refuse(struct list_import *m, const json_t *lacking)
{
    const struct import_row *row = m->rows;
    while (row->there) {
        row++;
    }
    SCOPED_FREE char *text = lacking != NULL ? json_dumps(lacking, 0) : NULL;
    find_fault(&m->findings, &row->at, session_text(text),
               "another version of this list is recorded, and both would count. Correct a "
               "recorded row with the contract's own correction. Rows that were missing, and "
               "another period's list, need a new --batch label");
}

static void compare(struct comparison *c)
{
    struct list_import *m = c->import;
    json_auto_t *new_lines = json_array();
    json_auto_t *missing_lines = json_array();
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (!row->there) {
            add_lines(c, row, new_lines);
        }
    }
    for (size_t i = 0; i < c->missing_count; i++) {
        add_lines(c, &c->missing[i], missing_lines);
    }
    if (is_corrected(c, new_lines, missing_lines)) {
        const json_t *lacking = overlap_of(missing_lines, new_lines).first_other;
        if (!is_replacement(c, lacking == NULL)) {
            refuse(m, lacking);
        }
    }
}

err list_import_refuse_corrected(struct list_import *m)
{
    if (m->there == m->row_count) {
        return err_ok();
    }
    struct comparison c = {.import = m, .program = m->rows[0].typed.program};
    buf_init(&c.args, ARGS_BYTES_MAX);
    buf_init(&c.text, GRPC_MESSAGE_BYTES_MAX);
    map_init(&c.in_file, 0, 0);
    map_init(&c.expected, 0, 0);
    const err e = find_missing(&c);
    if (!failed(e) && c.missing_count > 0) {
        compare(&c);
    }
    map_done(&c.expected);
    map_done(&c.in_file);
    buf_done(&c.text);
    buf_done(&c.args);
    return e;
}
