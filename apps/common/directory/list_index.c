#include "apps/common/directory/list_index.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "apps/common/directory/index_db.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"

/* ---- queries ---- */

struct index_source index_source(struct list_index *index)
{
    struct index_source source = {0};
    if (db_recent(index) != NULL) {
        index = index->recent;
    }
    sqlite3_stmt *query = db_prepare(index, GET_SOURCE);
    while (db_next_row(index, query)) {
        source.size = sqlite3_column_int64(query, 0);
        source.modified_ns = sqlite3_column_int64(query, 1);
        snprintf(source.sha256, sizeof source.sha256, "%s", db_column_text(query, 2));
        snprintf(source.header, sizeof source.header, "%s", db_column_text(query, 3));
        source.people = sqlite3_column_int64(query, 4);
        source.columns = sqlite3_column_int64(query, 5);
        source.edition = sqlite3_column_int(query, 6);
    }
    return source;
}

static struct index_row read_row(struct list_index *index, sqlite3_stmt *query)
{
    struct index_row row = {.version = sqlite3_column_int(query, ROW_VERSION),
                            .edition = sqlite3_column_int64(query, ROW_EDITION),
                            .kept_s = sqlite3_column_int64(query, ROW_KEPT),
                            .abandoned = sqlite3_column_int(query, ROW_ABANDONED) == 1,
                            .unconfirmed = sqlite3_column_int(query, ROW_ABANDONED) == 2};
    row.person.is_role = sqlite3_column_int(query, ROW_IS_ROLE) != 0;
    row.person.at.line = (uint64_t)sqlite3_column_int64(query, ROW_LINE);
    row.listed = row.person.at.line > 0;
    for (int column = 0; column < PEOPLE_COLUMNS; column++) {
        const int at =
            column < PEOPLE_FIRST_ADDED ? column : ROW_ADDED + column - PEOPLE_FIRST_ADDED;
        struct bytes text =
            bytes_text(at < sqlite3_column_count(query) ? db_column_text(query, at) : "");
        if (text.size + 2 >= COMMITTED_VALUE_SIZE) { /* its end would not be hashed */
            db_check(index, SQLITE_CORRUPT);
            text.size = 0;
        }
        row.person.cells[column] = text.size == 0 ? "" : arena_text(&index->arena, text);
    }
    const void *salt = sqlite3_column_blob(query, ROW_SALT);
    if (sqlite3_column_bytes(query, ROW_SALT) == SALT_BYTES) {
        memcpy(row.salt, salt, SALT_BYTES);
    } else {
        db_check(index, SQLITE_CORRUPT);
    }
    return row;
}

struct index_versions index_versions(struct list_index *index, const char *party)
{
    size_t count = 0;
    index = db_of(index, party);
    sqlite3_stmt *query = db_prepare(index, GET_VERSIONS);
    db_bind_text(query, 1, party);
    arena_reset(&index->arena);
    while (db_next_row(index, query)) {
        if (count == index->capacity) {
            index->capacity = (2 * count) + 1;
            index->versions = mem_resize(index->versions, index->capacity, sizeof *index->versions);
        }
        index->versions[count++] = read_row(index, query);
    }
    return (struct index_versions){index->versions, count};
}

const struct index_row *index_listed(struct index_versions versions)
{
    for (size_t i = 0; i < versions.count; i++) {
        if (versions.rows[i].listed) {
            return versions.rows + i;
        }
    }
    return NULL;
}

const struct index_row *index_as_of(struct index_versions versions, int64_t edition)
{
    const struct index_row *row = index_listed(versions);
    while (row != NULL && (row->edition > edition || row->abandoned)) {
        row = row + 1 < versions.rows + versions.count ? row + 1 : NULL;
    }
    return row;
}

const struct index_row *index_committed(struct index_versions versions, const char *contract,
                                        const struct commitment *commitment)
{
    for (size_t i = 0; i < versions.count; i++) {
        const struct index_row *row = versions.rows + i;
        const struct commitment computed = commitment_of(contract, &row->person, row->salt);
        if (commitment_equal(&computed, commitment)) {
            return row;
        }
    }
    return NULL;
}

const struct index_row *index_previous_account(struct index_versions versions,
                                               const struct index_row *row, int64_t *ret_changed_s)
{
    const struct index_row *unconfirmed = NULL;
    for (const struct index_row *older = row; older < versions.rows + versions.count; older++) {
        if (older != row && (older->abandoned || older->person.cells[PEOPLE_IBAN][0] == '\0')) {
            continue;
        }
        if (committed_value_equal(&older->person, &row->person, PEOPLE_IBAN)) {
            if (unconfirmed != NULL) {
                break;
            }
            *ret_changed_s = older->kept_s;
        } else if (older->unconfirmed) {
            unconfirmed = older;
        } else if (unconfirmed == NULL ||
                   !committed_value_equal(&older->person, &unconfirmed->person, PEOPLE_IBAN)) {
            return older;
        }
    }
    return unconfirmed;
}

/* An edited person keeps her place in the order of the file. */
void index_each_listed(struct list_index *index, index_visitor *visit, void *context)
{
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        sqlite3_stmt *query = db_prepare(one, GET_LISTED);
        while (db_next_row(one, query)) {
            const char *party = db_column_text(query, 0);
            struct list_index *hers = db_of(index, party);
            if (one == index ? hers == index || db_number(hers, HAS_LISTED, party) != 0
                             : db_number(index, HAS_LISTED, party) == 0) {
                visit(context, party);
            }
        }
    }
}

/* `text` is the statement's parameter, or NULL. */
static void visit_parties(struct list_index *index, enum statement which, const char *text,
                          index_visitor *visit, void *context)
{
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        sqlite3_stmt *query = db_prepare(one, which);
        if (text != NULL) {
            db_bind_text(query, 1, text);
        }
        while (db_next_row(one, query)) {
            if (db_of(one, db_column_text(query, 0)) == one) {
                visit(context, db_column_text(query, 0));
            }
        }
    }
}

void index_each_person(struct list_index *index, index_visitor *visit, void *context)
{
    visit_parties(index, GET_PEOPLE, NULL, visit, context);
}

void index_sample_people(struct list_index *index, index_visitor *visit, void *context)
{
    visit_parties(index, GET_SAMPLE, NULL, visit, context);
}

void index_each_disclosed(struct list_index *index, const char *reader, index_visitor *visit,
                          void *context)
{
    visit_parties(index, GET_DISCLOSED, reader, visit, context);
}

void index_each_with_iban(struct list_index *index, const char *iban, index_visitor *visit,
                          void *context)
{
    visit_parties(index, GET_WITH_IBAN, iban, visit, context);
}

void index_sample_listed(struct list_index *index, index_visitor *visit, void *context)
{
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        sqlite3_stmt *query = db_prepare(one, GET_ANY_LISTED);
        while (db_next_row(one, query)) {
            visit(context, db_column_text(query, 0));
        }
    }
}

static const char *rarest_word(struct list_index *index, const struct name_words *search)
{
    const char *rarest = search->list[0];
    int least = INT_MAX;
    for (size_t i = 0; i < search->count && search->count > 1; i++) {
        sqlite3_stmt *query = db_prepare(index, COUNT_NAMED);
        db_bind_text(query, 1, search->list[i]);
        while (db_next_row(index, query)) {
            if (sqlite3_column_int(query, 0) < least) {
                least = sqlite3_column_int(query, 0);
                rarest = search->list[i];
            }
        }
    }
    return rarest;
}

static void search_by(struct list_index *index, enum statement which, const char *word,
                      index_searcher *visit, void *context)
{
    bool wants_more = true;
    for (struct list_index *one = index; one != NULL && wants_more; one = db_recent(one)) {
        sqlite3_stmt *query = db_prepare(one, which);
        db_bind_text(query, 1, word);
        while (wants_more && db_next_row(one, query)) {
            wants_more = visit(context, db_column_text(query, 0));
        }
        sqlite3_reset(query);
    }
}

void index_search(struct list_index *index, const struct name_words *search, index_searcher *visit,
                  void *context)
{
    require(search->count > 0);
    search_by(index, GET_NAMED, rarest_word(index, search), visit, context);
}

void index_search_ending(struct list_index *index, const char *text, index_searcher *visit,
                         void *context)
{
    require(text[0] != '\0');
    search_by(index, GET_ENDING_IN, text, visit, context);
}

/* ---- changes ---- */

static void add_words(struct list_index *index, const struct person *p)
{
    const struct name_words words = name_words_of_name(p->cells[PEOPLE_NAME]);
    for (size_t i = 0; i < words.count; i++) {
        sqlite3_stmt *insert = db_prepare(index, ADD_WORD);
        db_bind_text(insert, 1, words.list[i]);
        db_bind_text(insert, 2, p->cells[PEOPLE_PARTY]);
        db_run(index, insert);
    }
}

static void disclose(struct list_index *index, const char *party, const char *reader, size_t size)
{
    sqlite3_stmt *insert = db_prepare(index, ADD_DISCLOSURE);
    sqlite3_bind_text(insert, 1, reader, (int)size, SQLITE_STATIC);
    db_bind_text(insert, 2, party);
    db_run(index, insert);
}

/* The column "visible to" has a word for everybody, alone, or party names. */
void db_add_disclosures(struct list_index *index, const struct person *p)
{
    static const char SEPARATORS[] = " ,;\t\r\n";
    const char *cell = p->cells[PEOPLE_VISIBLE];
    if (people_is_everybody(cell)) {
        disclose(index, p->cells[PEOPLE_PARTY], "", 0);
        return;
    }
    for (cell += strspn(cell, SEPARATORS); *cell != '\0'; cell += strspn(cell, SEPARATORS)) {
        const size_t size = strcspn(cell, SEPARATORS);
        disclose(index, p->cells[PEOPLE_PARTY], cell, size);
        cell += size;
    }
}

static void set_added_cells(struct list_index *index, const struct person *p, int64_t version)
{
    db_raise_format(index, FORMAT_ADDED_COLUMNS);
    sqlite3_stmt *update = db_prepare(index, SET_ADDED);
    db_bind_text(update, 1, p->cells[PEOPLE_PARTY]);
    sqlite3_bind_int64(update, 2, version);
    for (int column = PEOPLE_FIRST_ADDED; column < PEOPLE_COLUMNS; column++) {
        db_bind_text(update, 3 + column - PEOPLE_FIRST_ADDED, p->cells[column]);
    }
    db_run(index, update);
}

int64_t db_add_version(struct list_index *index, const struct person *p,
                       const struct index_row *newest, const struct index_source *source)
{
    uint8_t salt[SALT_BYTES];
    if (newest == NULL) {
        random_bytes(salt, sizeof salt);
    } else {
        memcpy(salt, newest->salt, sizeof salt);
    }
    db_begin_change(index);
    sqlite3_stmt *insert = db_prepare(index, ADD_VERSION);
    for (int column = 0; column < PEOPLE_FIRST_ADDED; column++) {
        db_bind_text(insert, column + 1, p->cells[column]);
    }
    sqlite3_bind_blob(insert, ROW_SALT + 1, salt, sizeof salt, SQLITE_STATIC);
    const int64_t version = newest == NULL ? 1 : newest->version + 1;
    sqlite3_bind_int64(insert, ROW_VERSION + 1, version);
    sqlite3_bind_int64(insert, ROW_KEPT + 1, time(NULL));
    sqlite3_bind_int(insert, ROW_IS_ROLE + 1, p->is_role);
    sqlite3_bind_int64(insert, ROW_LINE + 1, source == NULL ? 0 : (int64_t)p->at.line);
    sqlite3_bind_int64(insert, ROW_EDITION + 1, source == NULL ? 0 : source->edition);
    db_run(index, insert);
    if (people_uses_added_columns(p)) {
        set_added_cells(index, p, version);
    }
    add_words(index, p);
    return version;
}

static void add_person(struct list_index *index, const struct person *p,
                       const struct index_source *source)
{
    const struct index_versions versions = index_versions(index, p->cells[PEOPLE_PARTY]);
    const struct index_row *newest = versions.count == 0 ? NULL : &versions.rows[0];
    if (newest == NULL || newest->abandoned || !committed_row_equal(&newest->person, p)) {
        (void)db_add_version(index, p, newest, source);
    } else if (source != NULL) {
        sqlite3_stmt *update = db_prepare(index, SET_LINE);
        sqlite3_bind_int64(update, 1, (int64_t)p->at.line);
        sqlite3_bind_int(update, 2, p->is_role);
        db_bind_text(update, 3, p->cells[PEOPLE_PARTY]);
        sqlite3_bind_int64(update, 4, newest->version);
        db_run(index, update);
    }
}

void db_set_source(struct list_index *index, const struct index_source *source)
{
    db_begin_change(index);
    db_execute(index, "DELETE FROM source; DELETE FROM disclosure;"
                      "UPDATE person SET line = 0 WHERE line > 0");
    sqlite3_stmt *insert = db_prepare(index, ADD_SOURCE);
    sqlite3_bind_int64(insert, 1, source->size);
    sqlite3_bind_int64(insert, 2, source->modified_ns);
    db_bind_text(insert, 3, source->sha256);
    db_bind_text(insert, 4, source->header);
    sqlite3_bind_int64(insert, 5, source->people);
    sqlite3_bind_int64(insert, 6, source->columns);
    sqlite3_bind_int64(insert, 7, source->edition);
    db_run(index, insert);
}

void index_add(struct list_index *index, const struct people *people,
               const struct index_source *source)
{
    if (source != NULL) {
        db_set_source(index, source);
    }
    for (size_t i = 0; i < people->count; i++) {
        const struct person *p = &people->list[i];
        add_person(index, p, source);
        if (source != NULL) {
            db_add_disclosures(index, p);
        }
    }
}

static void mark(struct list_index *index, enum statement which, const char *party, int64_t version)
{
    db_begin_change(index);
    sqlite3_stmt *update = db_prepare(index, which);
    db_bind_text(update, 1, party);
    sqlite3_bind_int64(update, 2, version);
    db_run(index, update);
}

void index_abandon_after(struct list_index *index, const char *party, int64_t version)
{
    mark(index, SET_ABANDONED, party, version);
}

void index_mark_unconfirmed(struct list_index *index, const char *party, int64_t version)
{
    mark(index, SET_UNCONFIRMED, party, version);
}

void index_forget(struct list_index *index, const char *party)
{
    db_begin_change(index);
    if (index->format >= FORMAT_EDITS) {
        db_run_with_text(index, DELETE_EDIT, party);
    }
    db_run_with_text(index, UNCOUNT, party);
    db_run_with_text(index, DELETE_VERSIONS, party);
    db_run_with_text(index, DELETE_DISCLOSURES, party);
    db_run_with_text(index, DELETE_WORDS, party);
}
