#include "apps/common/directory/index_db.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

enum { VERSIONS_ARENA_MAX = 1 << 30 };

/* In the order of enum people_column, then of enum row_column. */
#define ROW_COLUMNS                                                                                \
    "party, name, address, street, postcode, city, country, vat, register, language, note, "       \
    "visible, email, iban, bic, mandate, signed, creditor, holder, "                               \
    "salt, version, edition, kept, is_role, line, abandoned"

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

static const char TO_FORMAT_3[] = "PRAGMA user_version = 3;"
                                  "CREATE TABLE edit (party PRIMARY KEY, pending, record);"
                                  "CREATE INDEX pending ON edit (pending) WHERE pending > 0;";

static const char ABSORB[] =
    "DELETE FROM main.disclosure WHERE party IN (SELECT party FROM recent.person);"
    "INSERT INTO main.disclosure SELECT * FROM recent.disclosure;"
    "INSERT OR REPLACE INTO main.person SELECT * FROM recent.person;"
    "INSERT OR IGNORE INTO main.name SELECT * FROM recent.name;"
    "INSERT OR REPLACE INTO main.edit SELECT * FROM recent.edit ORDER BY rowid;"
    "DELETE FROM main.source; INSERT INTO main.source SELECT * FROM recent.source;"
    "DETACH recent";

/* The following two spare an edit a pass over the list. They are in no format, as they are
 * made when they are missing. */
#define COMPACT_IBAN "upper(replace(replace(iban, ' ', ''), char(160), ''))"
#define ACCOUNT_INDEX                                                                              \
    "CREATE INDEX IF NOT EXISTS account ON person (" COMPACT_IBAN ") WHERE iban <> '';"

#define PREFIX "rtrim(party, '0123456789')"
#define NUMBER "CAST(substr(party, length(" PREFIX ") + 1) AS INTEGER)"
#define HAS_NUMBER "length(party) - length(" PREFIX ") BETWEEN 1 AND 12"
#define REMEMBER_NUMBERS                                                                           \
    "CREATE TABLE IF NOT EXISTS highest (prefix PRIMARY KEY, number) WITHOUT ROWID;"               \
    "INSERT INTO highest SELECT " PREFIX ", " NUMBER " FROM person WHERE " HAS_NUMBER              \
    " ON CONFLICT DO UPDATE SET number = excluded.number WHERE excluded.number > number;"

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
    [GET_ENDING_IN] = "SELECT DISTINCT party FROM person WHERE substr(party, -length(?1)) = ?1",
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
    [GET_GENERATION] = "PRAGMA application_id",
    [HAS_PERSON] = "SELECT 1 FROM person WHERE party = ? LIMIT 1",
    [HAS_LISTED] = "SELECT 1 FROM person WHERE party = ? AND line > 0",
    [HAS_LATER_EDITION] = "SELECT 1 FROM person WHERE line > 0 AND edition > ? LIMIT 1",
    [HAS_HIGHEST] = "SELECT 1 FROM sqlite_master WHERE name = ?",
    [GET_ANY_LISTED] = "SELECT party FROM person WHERE line > 0 LIMIT 1",
    [GET_SAMPLE] = ("SELECT * FROM (SELECT party FROM person ORDER BY party LIMIT 500) UNION "
                    "SELECT * FROM (SELECT party FROM person ORDER BY party DESC LIMIT 500)"),
    [GET_WITH_IBAN] = ("SELECT party FROM person WHERE iban <> '' AND " COMPACT_IBAN " = ? "
                       "AND line > 0 LIMIT 100"),
    [GET_HIGHEST] = "SELECT number FROM highest WHERE prefix = ?",
    [FIND_HIGHEST] = ("SELECT max(" NUMBER ") FROM person WHERE " PREFIX " = ? AND " HAS_NUMBER),
    [COUNT_VERSIONS] = "SELECT count(*) FROM person",
    [COPY_VERSION] = ("INSERT INTO person "
                      "VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)"),
    [SET_LISTED] =
        ("UPDATE person SET line = (version = ?2) * ?3, abandoned = CASE "
         "WHEN version = ?2 AND abandoned = 1 THEN 0 WHEN version > ?2 AND ?2 > 0 THEN 1 "
         "ELSE abandoned END WHERE party = ?1"),
    [SET_COUNTS] = "UPDATE source SET people = people + ?, columns = columns | ?",
    [UNCOUNT] = ("UPDATE source SET people = people - "
                 "(SELECT count(*) FROM person WHERE party = ? AND line > 0)"),
    [GET_EDIT] = "SELECT party, record FROM edit WHERE party = ?",
    [GET_EDITS] = "SELECT party, record FROM edit ORDER BY rowid",
    [GET_PENDING] = "SELECT party FROM edit WHERE pending > 0 ORDER BY pending DESC LIMIT ?",
    [PUT_EDIT] = "INSERT OR REPLACE INTO edit VALUES (?, ?, ?)",
    [DELETE_EDIT] = "DELETE FROM edit WHERE party = ?",
};

void db_check(struct list_index *index, int code)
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

void db_execute(struct list_index *index, const char *sql)
{
    if (!failed(index->failure)) {
        db_check(index, sqlite3_exec(index->db, sql, NULL, NULL, NULL));
    }
}

sqlite3_stmt *db_prepare(struct list_index *index, enum statement which)
{
    if (index->statements[which] == NULL && !failed(index->failure)) {
        db_check(index,
                 sqlite3_prepare_v2(index->db, SQL[which], -1, &index->statements[which], NULL));
    }
    return index->statements[which];
}

bool db_next_row(struct list_index *index, sqlite3_stmt *statement)
{
    const int code = failed(index->failure) ? SQLITE_DONE : sqlite3_step(statement);
    db_check(index, code);
    if (code != SQLITE_ROW) {
        sqlite3_reset(statement);
    }
    return code == SQLITE_ROW;
}

void db_run(struct list_index *index, sqlite3_stmt *statement)
{
    const bool has_result = db_next_row(index, statement);
    require(!has_result);
}

void db_bind_text(sqlite3_stmt *statement, int parameter, const char *text)
{
    sqlite3_bind_text(statement, parameter, text, -1, SQLITE_STATIC);
}

const char *db_column_text(sqlite3_stmt *statement, int column)
{
    const char *text = (const char *)sqlite3_column_text(statement, column);
    return text == NULL ? "" : text;
}

void db_run_with_text(struct list_index *index, enum statement which, const char *text)
{
    sqlite3_stmt *statement = db_prepare(index, which);
    db_bind_text(statement, 1, text);
    db_run(index, statement);
}

int64_t db_number(struct list_index *index, enum statement which, const char *text)
{
    int64_t number = 0;
    sqlite3_stmt *query = db_prepare(index, which);
    if (text != NULL) {
        db_bind_text(query, 1, text);
    }
    while (db_next_row(index, query)) {
        number = sqlite3_column_int64(query, 0);
    }
    return number;
}

struct list_index *db_recent(const struct list_index *index)
{
    return index->has_absorbed ? NULL : index->recent;
}

struct list_index *db_of(struct list_index *index, const char *party)
{
    struct list_index *recent = db_recent(index);
    return recent != NULL && db_number(recent, HAS_PERSON, party) != 0 ? recent : index;
}

void db_raise_format(struct list_index *index, int format)
{
    require(index->in_memory || failed(index->failure));
    for (; index->format < format; index->format++) {
        db_execute(index, index->format == FORMAT_FIRST ? TO_FORMAT_2 : TO_FORMAT_3);
    }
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
    db_check(index, sqlite3_open_v2(name, &index->db, flags | SQLITE_OPEN_NOMUTEX, "unix-none"));
    db_execute(index, "PRAGMA temp_store = MEMORY; PRAGMA trusted_schema = OFF");
}

static void connect_to_memory(struct list_index *index)
{
    connect_to(index, ":memory:", SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    db_execute(index, "PRAGMA journal_mode = OFF");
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

static void copy_database(struct list_index *index, const char *schema, sqlite3 *from)
{
    if (!failed(index->failure)) {
        sqlite3_backup *copy = sqlite3_backup_init(index->db, schema, from, "main");
        db_check(index, copy == NULL ? SQLITE_NOMEM : sqlite3_backup_step(copy, -1));
        db_check(index, sqlite3_backup_finish(copy));
    }
}

static void absorb(struct list_index *index, struct list_index *recent)
{
    char *stamp = sqlite3_mprintf("PRAGMA application_id = %lld",
                                  (long long)db_number(recent, GET_GENERATION, NULL));
    require(stamp != NULL);
    db_execute(recent, "COMMIT");
    db_raise_format(index, FORMAT_EDITS);
    db_execute(index, "ATTACH ':memory:' AS recent");
    copy_database(index, "recent", recent->db);
    db_execute(index, ABSORB);
    db_execute(index, stamp);
    index->has_absorbed = true;
    sqlite3_free(stamp);
}

void db_begin_change(struct list_index *index)
{
    index->changed = true;
    if (index->in_memory || failed(index->failure)) {
        return;
    }
    sqlite3 *file = index->db;
    finalize_statements(index);
    connect_to_memory(index);
    copy_database(index, "main", file);
    sqlite3_close(file);
    if (db_recent(index) != NULL) {
        absorb(index, index->recent);
    }
    db_execute(index, "BEGIN");
}

static void check_format(struct list_index *index)
{
    sqlite3_stmt *query = db_prepare(index, GET_FORMAT);
    while (db_next_row(index, query)) {
        const int format = sqlite3_column_int(query, 0);
        if (format > FORMAT_EDITS) {
            index->failure =
                err_fail(&index->why, ERR_CORRUPT,
                         "%s is from a newer release; upgrade Concordat here", index->path);
        } else if (format < FORMAT_FIRST) {
            db_check(index, SQLITE_CORRUPT);
        }
        index->format = format < FORMAT_FIRST ? FORMAT_FIRST : format;
    }
}

struct list_index *index_open(const char *path)
{
    struct list_index *index = mem_new(1, sizeof *index);
    arena_init(&index->arena, VERSIONS_ARENA_MAX);
    index->format = FORMAT_FIRST;
    if (path == NULL) {
        connect_to_memory(index);
        db_execute(index, SCHEMA);
    } else {
        char *name = plain_path(path);
        index->path = mem_text(path);
        connect_to(index, name, SQLITE_OPEN_READONLY);
        check_format(index);
        sqlite3_free(name);
    }
    db_execute(index, "BEGIN"); /* otherwise each statement would examine the file again */
    return index;
}

static void close_one(struct list_index *index)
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

void index_close(struct list_index *index)
{
    if (index != NULL) {
        close_one(index->recent);
        close_one(index);
    }
}

err index_status(const struct list_index *index, struct errtext *reterr)
{
    if (!failed(index->failure) && index->recent != NULL) {
        index = index->recent;
    }
    if (failed(index->failure)) {
        *reterr = index->why;
    }
    return index->failure;
}

void index_check(struct list_index *index)
{
    for (struct list_index *one = index; one != NULL; one = db_recent(one)) {
        db_check(one, db_number(one, GET_DAMAGE, NULL) != 0 ? SQLITE_CORRUPT : SQLITE_OK);
    }
}

bool index_is_changed(const struct list_index *index)
{
    return index->changed;
}

void index_remember_numbers(struct list_index *index)
{
    db_begin_change(index);
    db_execute(index, REMEMBER_NUMBERS);
}

void index_write(struct list_index *index, const char *path)
{
    char *name = plain_path(path);
    db_begin_change(index);
    db_execute(index, REMEMBER_NUMBERS ACCOUNT_INDEX "COMMIT");
    db_run_with_text(index, WRITE_COPY, name);
    db_execute(index, "BEGIN");
    index->changed = false;
    sqlite3_free(name);
}
