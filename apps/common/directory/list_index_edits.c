#include "apps/common/directory/list_index_edits.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/index_db.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

/* Each edit copies this many rows at most, and one in several hundred rewrites the whole index. */
enum { RECENT_VERSIONS_MAX = 1000, PRAGMA_SIZE = 64 };

/* OWNER.changes is opened first: by the time that it is emptied, OWNER.db has its rows. */
struct list_index *index_open_edited(const char *path, const char *changes_path)
{
    struct list_index *recent = changes_path == NULL ? NULL : index_open(changes_path);
    struct list_index *index = index_open(path);
    if (recent == NULL) {
        return index;
    }
    const int64_t generation = db_number(recent, GET_GENERATION, NULL);
    const int64_t absorbed = db_number(index, GET_GENERATION, NULL);
    const bool fits = generation == absorbed + 1 &&
                      strcmp(index_source(recent).sha256, index_source(index).sha256) == 0;
    if (generation > absorbed && !fits && !failed(recent->failure)) {
        recent->failure = err_fail(&recent->why, ERR_CORRUPT,
                                   "%s has edits of another version of the list; restore the "
                                   "folder from a backup, or delete this file to discard them",
                                   changes_path);
    }
    if (generation == 0 && !failed(recent->failure)) {
        index_close(recent);
        return index;
    }
    index->recent = recent;
    index->has_absorbed = !fits;
    return index;
}

static struct list_index *new_recent(int64_t generation)
{
    char stamp[PRAGMA_SIZE];
    struct list_index *recent = index_open(NULL);
    snprintf(stamp, sizeof stamp, "PRAGMA application_id = %lld", (long long)generation);
    db_raise_format(recent, FORMAT_EDITS);
    db_execute(recent, stamp);
    return recent;
}

static void copy_person(struct list_index *index, struct list_index *recent, const char *party)
{
    const struct index_row *listed = index_listed(index_versions(index, party));
    json_auto_t *record = index_edit_of(index, party);
    sqlite3_stmt *query = db_prepare(index, GET_VERSIONS);
    db_bind_text(query, 1, party);
    while (db_next_row(index, query)) {
        sqlite3_stmt *insert = db_prepare(recent, COPY_VERSION);
        for (int i = 0; i < sqlite3_column_count(query); i++) {
            sqlite3_bind_value(insert, i + 1, sqlite3_column_value(query, i));
        }
        db_run(recent, insert);
    }
    if (listed != NULL) {
        db_add_disclosures(recent, &listed->person);
    }
    index_put_edit(recent, party, record);
}

struct list_index *index_begin_edit(struct list_index *index, const char *party)
{
    struct list_index *recent = db_recent(index);
    if (index->in_memory ||
        (recent != NULL && db_number(recent, COUNT_VERSIONS, NULL) > RECENT_VERSIONS_MAX)) {
        db_begin_change(index);
        db_raise_format(index, FORMAT_EDITS);
        return index;
    }
    if (recent == NULL) {
        const struct index_source source = index_source(index);
        recent = new_recent(db_number(index, GET_GENERATION, NULL) + 1);
        db_set_source(recent, &source);
        index_close(index->recent);
        index->recent = recent;
        index->has_absorbed = false;
    }
    db_begin_change(recent);
    if (db_of(index, party) == index) {
        copy_person(index, recent, party);
    }
    return recent;
}

int64_t index_add_unsigned(struct list_index *target, const struct person *p)
{
    const struct index_versions versions = index_versions(target, p->cells[PEOPLE_PARTY]);
    const int64_t version =
        db_add_version(target, p, versions.count == 0 ? NULL : versions.rows, NULL);
    index_abandon_after(target, p->cells[PEOPLE_PARTY], version - 1);
    return version;
}

void index_set_listed(struct list_index *target, const char *party, int64_t version)
{
    const struct index_row *was = index_listed(index_versions(target, party));
    const bool was_listed = was != NULL;
    const int64_t after_last = index_source(target).people + 2; /* the heading is line 1 */
    sqlite3_stmt *update = db_prepare(target, SET_LISTED);
    db_bind_text(update, 1, party);
    sqlite3_bind_int64(update, 2, version);
    sqlite3_bind_int64(update, 3, was_listed ? (int64_t)was->person.at.line : after_last);
    db_run(target, update);
    db_run_with_text(target, DELETE_DISCLOSURES, party);

    const struct index_row *is = index_listed(index_versions(target, party));
    int64_t columns = 0;
    for (enum people_column c = 0; is != NULL && c < PEOPLE_COLUMNS; c++) {
        columns |= (int64_t)(is->person.cells[c][0] != '\0') << c;
    }
    if (is != NULL) {
        db_add_disclosures(target, &is->person);
    }
    update = db_prepare(target, SET_COUNTS);
    sqlite3_bind_int(update, 1, (is != NULL) - was_listed);
    sqlite3_bind_int64(update, 2, columns);
    db_run(target, update);
}

/* ---- records ---- */

/* `party` is the statement's parameter, or NULL. */
static void read_records(struct list_index *index, enum statement which, const char *party,
                         json_t *edits)
{
    if (index->format < FORMAT_EDITS) {
        return;
    }
    sqlite3_stmt *query = db_prepare(index, which);
    if (party != NULL) {
        db_bind_text(query, 1, party);
    }
    while (db_next_row(index, query)) {
        json_t *record = json_loads(db_column_text(query, 1), 0, NULL);
        db_check(index, json_is_object(record) ? SQLITE_OK : SQLITE_CORRUPT);
        json_object_del(edits, db_column_text(query, 0)); /* a newer one comes last */
        json_object_set_new(edits, db_column_text(query, 0), record);
    }
}

json_t *index_edit_of(struct list_index *index, const char *party)
{
    json_auto_t *edits = json_object();
    read_records(db_of(index, party), GET_EDIT, party, edits);
    json_t *record = json_incref(json_object_get(edits, party));
    return record != NULL ? record : json_object();
}

json_t *index_edits(struct list_index *index)
{
    json_t *edits = json_object();
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        read_records(one, GET_EDITS, NULL, edits);
    }
    return edits;
}

void index_put_edit(struct list_index *target, const char *party, const json_t *record)
{
    SCOPED_FREE char *text = json_dumps(record, JSON_COMPACT);
    require(text != NULL);
    sqlite3_stmt *insert = db_prepare(target, PUT_EDIT);
    db_bind_text(insert, 1, party);
    sqlite3_bind_int64(insert, 2, json_get_int(record, "pending"));
    db_bind_text(insert, 3, text);
    db_run(target, insert);
}

void index_replace_edits(struct list_index *index, json_t *edits)
{
    const char *party;
    const json_t *record;
    if (!index_has_edits(index)) {
        require(json_object_size(edits) == 0);
        return;
    }
    db_begin_change(index);
    db_execute(index, "DELETE FROM edit");
    json_object_foreach(edits, party, record)
    {
        index_put_edit(index, party, record);
    }
}

json_t *index_pending(struct list_index *index, int most)
{
    json_t *parties = json_array();
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        if (one->format < FORMAT_EDITS) {
            continue;
        }
        sqlite3_stmt *query = db_prepare(one, GET_PENDING);
        sqlite3_bind_int(query, 1, most);
        while (db_next_row(one, query)) {
            if (db_of(one, db_column_text(query, 0)) == one) {
                json_array_append_new(parties, json_string(db_column_text(query, 0)));
            }
        }
    }
    return parties;
}

int64_t index_highest_number(struct list_index *index, const char *prefix)
{
    int64_t highest = 0;
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        const bool remembers = db_number(one, HAS_HIGHEST, "highest") != 0;
        const int64_t remembered = remembers ? db_number(one, GET_HIGHEST, prefix) : 0;
        const int64_t found = remembers && !one->changed ? 0 : db_number(one, FIND_HIGHEST, prefix);
        if (remembered > highest) {
            highest = remembered;
        }
        if (found > highest) {
            highest = found;
        }
    }
    return highest;
}

bool index_has_later_edition(struct list_index *index, int64_t edition)
{
    if (index_source(index).edition <= edition) {
        return false;
    }
    sqlite3_bind_int64(db_prepare(index, HAS_LATER_EDITION), 1, edition);
    return db_number(index, HAS_LATER_EDITION, NULL) != 0;
}

/* ---- writing ---- */

bool index_has_edits(const struct list_index *index)
{
    return index->format >= FORMAT_EDITS || db_recent(index) != NULL;
}

bool index_has_unsaved_edits(const struct list_index *index)
{
    return index->recent != NULL && (index->has_absorbed || index->recent->changed);
}

void index_write_edits(struct list_index *index, const char *path)
{
    if (db_recent(index) != NULL) {
        index_write(index->recent, path);
        return;
    }
    struct list_index *empty = new_recent(0);
    index_write(empty, path);
    if (!failed(index->failure)) {
        index->failure = index_status(empty, &index->why);
    }
    index_close(empty);
}
