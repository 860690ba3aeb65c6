#include "apps/common/directory/list_index.h"

#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"

/* Format 2 appends columns to `person`. An index gets them when a row first needs them. */
enum { FORMAT_FIRST = 1, FORMAT = 2, VERSIONS_ARENA_MAX = 1 << 30 };

/* In the order of enum people_column, then of enum row_column. */
#define ROW_COLUMNS                                                                                \
    "party, name, address, street, postcode, city, country, vat, register, language, note, "       \
    "visible, email, iban, bic, mandate, signed, creditor, holder, "                               \
    "salt, version, edition, kept, is_role, line, abandoned"

enum row_column {
    ROW_SALT = PEOPLE_FIRST_ADDED,
    ROW_VERSION,
    ROW_EDITION,
    ROW_KEPT,
    ROW_IS_ROLE,
    ROW_LINE,      /* in the stored file; 0: not listed */
    ROW_ABANDONED, /* 1: unsigned; 2: unconfirmed */
    ROW_ADDED,     /* in format 2: the cells from PEOPLE_FIRST_ADDED on */
};

static const char SCHEMA[] =
    "PRAGMA user_version = 1;"
    "CREATE TABLE person (" ROW_COLUMNS ", PRIMARY KEY (party, version)) WITHOUT ROWID;"
    "CREATE TABLE disclosure (reader, party, PRIMARY KEY (reader, party)) WITHOUT ROWID;"
    "CREATE TABLE name (word, party, PRIMARY KEY (word, party)) WITHOUT ROWID;"
    "CREATE TABLE source (size, modified, sha256, header, people, columns, edition);";

static const char TO_FORMAT_2[] = "PRAGMA user_version = 2;"
                                  "ALTER TABLE person ADD invoice_address;"
                                  "ALTER TABLE person ADD service_code;"
                                  "ALTER TABLE person ADD order_number;"
                                  "ALTER TABLE person ADD late_penalty;"
                                  "ALTER TABLE person ADD recovery_fee;"
                                  "ALTER TABLE person ADD discount;";

enum statement {
    GET_FORMAT,
    GET_DAMAGE,
    GET_SOURCE,
    GET_VERSIONS,
    GET_LISTED,
    GET_PEOPLE,
    GET_DISCLOSED,
    GET_NAMED,
    COUNT_NAMED,
    ADD_WORD,
    DELETE_WORDS,
    ADD_SOURCE,
    ADD_VERSION,
    SET_ADDED,
    ADD_DISCLOSURE,
    SET_LINE,
    SET_ABANDONED,
    SET_UNCONFIRMED,
    DELETE_VERSIONS,
    DELETE_DISCLOSURES,
    WRITE_COPY,
    STATEMENTS,
};

#define WORD_BEGINS "FROM name WHERE word >= ?1 AND word < ?1 || char(1114111)"

/* The reader '' is everybody. */
static const char *const SQL[STATEMENTS] = {
    [GET_FORMAT] = "PRAGMA user_version",
    [GET_DAMAGE] = "SELECT 1 FROM pragma_quick_check WHERE quick_check <> 'ok'",
    [GET_SOURCE] = "SELECT size, modified, sha256, header, people, columns, edition FROM source",
    [GET_VERSIONS] = "SELECT * FROM person WHERE party = ? ORDER BY version DESC",
    [GET_LISTED] = "SELECT party FROM person WHERE line > 0 ORDER BY line",
    [GET_PEOPLE] = "SELECT DISTINCT party FROM person ORDER BY party",
    [GET_DISCLOSED] = "SELECT party FROM disclosure WHERE reader IN ('', ?)",
    [GET_NAMED] = ("SELECT party " WORD_BEGINS),
    [COUNT_NAMED] = ("SELECT count(*) FROM (SELECT 1 " WORD_BEGINS " LIMIT 5000)"),
    [ADD_WORD] = "INSERT OR IGNORE INTO name VALUES (?, ?)",
    [DELETE_WORDS] = "DELETE FROM name WHERE party = ?",
    [ADD_SOURCE] = "INSERT INTO source VALUES (?,?,?,?,?,?,?)",
    [ADD_VERSION] = ("INSERT INTO person (" ROW_COLUMNS ") "
                     "VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,0)"),
    [SET_ADDED] = ("UPDATE person SET invoice_address = ?3, service_code = ?4, order_number = ?5, "
                   "late_penalty = ?6, recovery_fee = ?7, discount = ?8 "
                   "WHERE party = ?1 AND version = ?2"),
    [ADD_DISCLOSURE] = "INSERT OR IGNORE INTO disclosure VALUES (lower(?), ?)",
    [SET_LINE] = "UPDATE person SET line = ?, is_role = ? WHERE party = ? AND version = ?",
    [SET_ABANDONED] = "UPDATE person SET abandoned = 1 WHERE party = ? AND version > ?",
    [SET_UNCONFIRMED] = "UPDATE person SET abandoned = 2 WHERE party = ? AND version = ?",
    [DELETE_VERSIONS] = "DELETE FROM person WHERE party = ?",
    [DELETE_DISCLOSURES] = "DELETE FROM disclosure WHERE party = ?",
    [WRITE_COPY] = "VACUUM INTO ?",
};

struct list_index {
    sqlite3 *db;
    sqlite3_stmt *statements[STATEMENTS]; /* prepared at their first use */
    char *path;                           /* NULL: it was never a file */
    bool in_memory, changed, has_added_columns;
    err failure;
    struct errtext why;
    struct index_row *versions; /* the result of index_versions, with texts in the arena */
    size_t capacity;
    struct arena arena;
};

/* ---- SQLite ---- */

static void check(struct list_index *index, int code)
{
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE || failed(index->failure)) {
        return;
    }
    const char *name = index->path == NULL ? "the list's index" : index->path;
    if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR) {
        index->failure = err_fail(&index->why, ERR_CORRUPT,
                                  "%s is damaged; restore it from a backup. If the list is not "
                                  "registered, you can delete this file instead",
                                  name);
    } else {
        index->failure = err_fail(&index->why, ERR_IO, "%s: %s", name, sqlite3_errstr(code));
    }
}

static void execute(struct list_index *index, const char *sql)
{
    if (!failed(index->failure)) {
        check(index, sqlite3_exec(index->db, sql, NULL, NULL, NULL));
    }
}

/* May be NULL after a failure, which SQLite's bind and reset functions accept. */
static sqlite3_stmt *prepare(struct list_index *index, enum statement which)
{
    if (index->statements[which] == NULL && !failed(index->failure)) {
        check(index,
              sqlite3_prepare_v2(index->db, SQL[which], -1, &index->statements[which], NULL));
    }
    return index->statements[which];
}

/* False at the end, when the statement is ready for its next use. */
static bool next_row(struct list_index *index, sqlite3_stmt *statement)
{
    const int code = failed(index->failure) ? SQLITE_DONE : sqlite3_step(statement);
    check(index, code);
    if (code != SQLITE_ROW) {
        sqlite3_reset(statement);
    }
    return code == SQLITE_ROW;
}

static void run(struct list_index *index, sqlite3_stmt *statement)
{
    const bool has_result = next_row(index, statement);
    require(!has_result);
}

static void bind_text(sqlite3_stmt *statement, int parameter, const char *text)
{
    sqlite3_bind_text(statement, parameter, text, -1, SQLITE_STATIC);
}

static const char *column_text(sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);
    return text == NULL ? "" : text;
}

/* Keeps SQLite from taking a relative path for a URI. Free it with sqlite3_free. */
static char *plain_path(const char *path)
{
    char *plain = sqlite3_mprintf("%s%s", path[0] == '/' ? "" : "./", path);
    require(plain != NULL);
    return plain;
}

/* Files never change, so they need no locks. Personal data must not reach temporary files. */
static void connect_to(struct list_index *index, const char *name, int flags)
{
    check(index, sqlite3_open_v2(name, &index->db, flags | SQLITE_OPEN_NOMUTEX, "unix-none"));
    execute(index, "PRAGMA temp_store = MEMORY; PRAGMA trusted_schema = OFF");
}

static void connect_to_memory(struct list_index *index)
{
    connect_to(index, ":memory:", SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    execute(index, "PRAGMA journal_mode = OFF");
    index->in_memory = true;
}

static void finalize_statements(struct list_index *index)
{
    for (enum statement which = 0; which < STATEMENTS; which++) {
        require(!sqlite3_stmt_busy(index->statements[which]));
        sqlite3_finalize(index->statements[which]);
        index->statements[which] = NULL;
    }
}

static void begin_change(struct list_index *index)
{
    index->changed = true;
    if (index->in_memory || failed(index->failure)) {
        return;
    }
    sqlite3 *file = index->db;
    finalize_statements(index);
    connect_to_memory(index);
    if (!failed(index->failure)) {
        sqlite3_backup *copy = sqlite3_backup_init(index->db, "main", file, "main");
        check(index, copy == NULL ? SQLITE_NOMEM : sqlite3_backup_step(copy, -1));
        check(index, sqlite3_backup_finish(copy));
    }
    sqlite3_close(file);
    execute(index, "BEGIN");
}

static void check_format(struct list_index *index)
{
    sqlite3_stmt *query = prepare(index, GET_FORMAT);
    while (next_row(index, query)) {
        const int format = sqlite3_column_int(query, 0);
        if (format > FORMAT) {
            index->failure =
                err_fail(&index->why, ERR_CORRUPT,
                         "%s is from a newer release; upgrade Concordat here", index->path);
        } else if (format < FORMAT_FIRST) {
            check(index, SQLITE_CORRUPT);
        }
        index->has_added_columns = format > FORMAT_FIRST;
    }
}

struct list_index *index_open(const char *path)
{
    struct list_index *index = mem_new(1, sizeof *index);
    arena_init(&index->arena, VERSIONS_ARENA_MAX);
    if (path == NULL) {
        connect_to_memory(index);
        execute(index, SCHEMA);
    } else {
        char *name = plain_path(path);
        index->path = mem_text(path);
        connect_to(index, name, SQLITE_OPEN_READONLY);
        check_format(index);
        sqlite3_free(name);
    }
    execute(index, "BEGIN"); /* otherwise each statement would examine the file again */
    return index;
}

void index_close(struct list_index *index)
{
    if (index == NULL) {
        return;
    }
    finalize_statements(index);
    sqlite3_close(index->db);
    arena_done(&index->arena);
    free(index->versions);
    free(index->path);
    free(index);
}

err index_status(const struct list_index *index, struct errtext *reterr)
{
    if (failed(index->failure)) {
        *reterr = index->why;
    }
    return index->failure;
}

void index_check(struct list_index *index)
{
    sqlite3_stmt *query = prepare(index, GET_DAMAGE);
    while (next_row(index, query)) {
        check(index, SQLITE_CORRUPT);
    }
}

bool index_is_changed(const struct list_index *index)
{
    return index->changed;
}

/* ---- queries ---- */

struct index_source index_source(struct list_index *index)
{
    struct index_source source = {0};
    sqlite3_stmt *query = prepare(index, GET_SOURCE);
    while (next_row(index, query)) {
        source.size = sqlite3_column_int64(query, 0);
        source.modified_ns = sqlite3_column_int64(query, 1);
        snprintf(source.sha256, sizeof source.sha256, "%s", column_text(query, 2));
        snprintf(source.header, sizeof source.header, "%s", column_text(query, 3));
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
            bytes_text(at < sqlite3_column_count(query) ? column_text(query, at) : "");
        if (text.size + 2 >= COMMITTED_VALUE_SIZE) { /* its end would not be hashed */
            check(index, SQLITE_CORRUPT);
            text.size = 0;
        }
        row.person.cells[column] = text.size == 0 ? "" : arena_text(&index->arena, text);
    }
    const void *salt = sqlite3_column_blob(query, ROW_SALT);
    if (sqlite3_column_bytes(query, ROW_SALT) == SALT_BYTES) {
        memcpy(row.salt, salt, SALT_BYTES);
    } else {
        check(index, SQLITE_CORRUPT);
    }
    return row;
}

struct index_versions index_versions(struct list_index *index, const char *party)
{
    size_t count = 0;
    sqlite3_stmt *query = prepare(index, GET_VERSIONS);
    bind_text(query, 1, party);
    arena_reset(&index->arena);
    while (next_row(index, query)) {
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

static void visit_parties(struct list_index *index, enum statement which, index_visitor *visit,
                          void *context)
{
    sqlite3_stmt *query = prepare(index, which);
    while (next_row(index, query)) {
        visit(context, column_text(query, 0));
    }
}

void index_each_listed(struct list_index *index, index_visitor *visit, void *context)
{
    visit_parties(index, GET_LISTED, visit, context);
}

void index_each_person(struct list_index *index, index_visitor *visit, void *context)
{
    visit_parties(index, GET_PEOPLE, visit, context);
}

void index_each_disclosed(struct list_index *index, const char *reader, index_visitor *visit,
                          void *context)
{
    sqlite3_stmt *query = prepare(index, GET_DISCLOSED);
    bind_text(query, 1, reader);
    while (next_row(index, query)) {
        visit(context, column_text(query, 0));
    }
}

static const char *rarest_word(struct list_index *index, const struct name_words *search)
{
    const char *rarest = search->list[0];
    int least = INT_MAX;
    for (size_t i = 0; i < search->count && search->count > 1; i++) {
        sqlite3_stmt *query = prepare(index, COUNT_NAMED);
        bind_text(query, 1, search->list[i]);
        while (next_row(index, query)) {
            if (sqlite3_column_int(query, 0) < least) {
                least = sqlite3_column_int(query, 0);
                rarest = search->list[i];
            }
        }
    }
    return rarest;
}

void index_search(struct list_index *index, const struct name_words *search, index_searcher *visit,
                  void *context)
{
    require(search->count > 0);
    const char *word = rarest_word(index, search);
    sqlite3_stmt *query = prepare(index, GET_NAMED);
    bind_text(query, 1, word);
    while (next_row(index, query) && visit(context, column_text(query, 0))) {
    }
    sqlite3_reset(query);
}

/* ---- changes ---- */

static void add_words(struct list_index *index, const struct person *p)
{
    const struct name_words words = name_words_of_name(p->cells[PEOPLE_NAME]);
    for (size_t i = 0; i < words.count; i++) {
        sqlite3_stmt *insert = prepare(index, ADD_WORD);
        bind_text(insert, 1, words.list[i]);
        bind_text(insert, 2, p->cells[PEOPLE_PARTY]);
        run(index, insert);
    }
}

static void disclose(struct list_index *index, const char *party, const char *reader, size_t size)
{
    sqlite3_stmt *insert = prepare(index, ADD_DISCLOSURE);
    sqlite3_bind_text(insert, 1, reader, (int)size, SQLITE_STATIC);
    bind_text(insert, 2, party);
    run(index, insert);
}

/* The column "visible to" has a word for everybody, alone, or party names. */
static void add_disclosures(struct list_index *index, const struct person *p)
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
    if (!index->has_added_columns) {
        execute(index, TO_FORMAT_2);
        index->has_added_columns = true;
    }
    sqlite3_stmt *update = prepare(index, SET_ADDED);
    bind_text(update, 1, p->cells[PEOPLE_PARTY]);
    sqlite3_bind_int64(update, 2, version);
    for (int column = PEOPLE_FIRST_ADDED; column < PEOPLE_COLUMNS; column++) {
        bind_text(update, 3 + column - PEOPLE_FIRST_ADDED, p->cells[column]);
    }
    run(index, update);
}

static void add_version(struct list_index *index, const struct person *p,
                        const struct index_row *newest, const struct index_source *source)
{
    uint8_t salt[SALT_BYTES];
    if (newest == NULL) {
        random_bytes(salt, sizeof salt);
    } else {
        memcpy(salt, newest->salt, sizeof salt);
    }
    begin_change(index);
    sqlite3_stmt *insert = prepare(index, ADD_VERSION);
    for (int column = 0; column < PEOPLE_FIRST_ADDED; column++) {
        bind_text(insert, column + 1, p->cells[column]);
    }
    sqlite3_bind_blob(insert, ROW_SALT + 1, salt, sizeof salt, SQLITE_STATIC);
    const int64_t version = newest == NULL ? 1 : newest->version + 1;
    sqlite3_bind_int64(insert, ROW_VERSION + 1, version);
    sqlite3_bind_int64(insert, ROW_KEPT + 1, time(NULL));
    sqlite3_bind_int(insert, ROW_IS_ROLE + 1, p->is_role);
    sqlite3_bind_int64(insert, ROW_LINE + 1, source == NULL ? 0 : (int64_t)p->at.line);
    sqlite3_bind_int64(insert, ROW_EDITION + 1, source == NULL ? 0 : source->edition);
    run(index, insert);
    if (people_uses_added_columns(p)) {
        set_added_cells(index, p, version);
    }
    add_words(index, p);
}

static void add_person(struct list_index *index, const struct person *p,
                       const struct index_source *source)
{
    const struct index_versions versions = index_versions(index, p->cells[PEOPLE_PARTY]);
    const struct index_row *newest = versions.count == 0 ? NULL : &versions.rows[0];
    if (newest == NULL || newest->abandoned || !committed_row_equal(&newest->person, p)) {
        add_version(index, p, newest, source);
    } else if (source != NULL) {
        sqlite3_stmt *update = prepare(index, SET_LINE);
        sqlite3_bind_int64(update, 1, (int64_t)p->at.line);
        sqlite3_bind_int(update, 2, p->is_role);
        bind_text(update, 3, p->cells[PEOPLE_PARTY]);
        sqlite3_bind_int64(update, 4, newest->version);
        run(index, update);
    }
}

static void replace_source(struct list_index *index, const struct index_source *source)
{
    begin_change(index);
    execute(index, "DELETE FROM source; DELETE FROM disclosure;"
                   "UPDATE person SET line = 0 WHERE line > 0");
    sqlite3_stmt *insert = prepare(index, ADD_SOURCE);
    sqlite3_bind_int64(insert, 1, source->size);
    sqlite3_bind_int64(insert, 2, source->modified_ns);
    bind_text(insert, 3, source->sha256);
    bind_text(insert, 4, source->header);
    sqlite3_bind_int64(insert, 5, source->people);
    sqlite3_bind_int64(insert, 6, source->columns);
    sqlite3_bind_int64(insert, 7, source->edition);
    run(index, insert);
}

void index_add(struct list_index *index, const struct people *people,
               const struct index_source *source)
{
    if (source != NULL) {
        replace_source(index, source);
    }
    for (size_t i = 0; i < people->count; i++) {
        const struct person *p = &people->list[i];
        add_person(index, p, source);
        if (source != NULL) {
            add_disclosures(index, p);
        }
    }
}

static void mark(struct list_index *index, enum statement which, const char *party, int64_t version)
{
    begin_change(index);
    sqlite3_stmt *update = prepare(index, which);
    bind_text(update, 1, party);
    sqlite3_bind_int64(update, 2, version);
    run(index, update);
}

void index_abandon_after(struct list_index *index, const char *party, int64_t version)
{
    mark(index, SET_ABANDONED, party, version);
}

void index_mark_unconfirmed(struct list_index *index, const char *party, int64_t version)
{
    mark(index, SET_UNCONFIRMED, party, version);
}

static void run_with_text(struct list_index *index, enum statement which, const char *text)
{
    sqlite3_stmt *statement = prepare(index, which);
    bind_text(statement, 1, text);
    run(index, statement);
}

void index_forget(struct list_index *index, const char *party)
{
    begin_change(index);
    run_with_text(index, DELETE_VERSIONS, party);
    run_with_text(index, DELETE_DISCLOSURES, party);
    run_with_text(index, DELETE_WORDS, party);
}

void index_write(struct list_index *index, const char *path)
{
    char *name = plain_path(path);
    begin_change(index);
    execute(index, "COMMIT");
    run_with_text(index, WRITE_COPY, name);
    execute(index, "BEGIN");
    index->changed = false;
    sqlite3_free(name);
}
