/* One SQLite file of a list's index. Private to list_index.c and list_index_edits.c. */
#ifndef APPS_COMMON_DIRECTORY_INDEX_DB_H
#define APPS_COMMON_DIRECTORY_INDEX_DB_H

#include <sqlite3.h>

#include "apps/common/directory/list_index.h"

/* An index gets a later format when it first needs it, and older releases then refuse it. */
enum { FORMAT_FIRST = 1, FORMAT_ADDED_COLUMNS = 2, FORMAT_EDITS = 3 };

/* They follow the cells of enum people_column. */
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

enum statement {
    GET_FORMAT,
    GET_DAMAGE,
    GET_SOURCE,
    GET_VERSIONS,
    GET_LISTED,
    GET_PEOPLE,
    GET_DISCLOSED,
    GET_NAMED,
    GET_ENDING_IN,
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
    GET_GENERATION,
    HAS_PERSON,
    HAS_LISTED,
    HAS_LATER_EDITION,
    HAS_HIGHEST,
    GET_ANY_LISTED,
    GET_SAMPLE,
    GET_WITH_IBAN,
    GET_HIGHEST,
    FIND_HIGHEST,
    COUNT_VERSIONS,
    COPY_VERSION,
    SET_LISTED,
    SET_COUNTS,
    UNCOUNT,
    GET_EDIT,
    GET_EDITS,
    GET_PENDING,
    PUT_EDIT,
    DELETE_EDIT,
    STATEMENTS,
};

struct list_index {
    sqlite3 *db;
    sqlite3_stmt *statements[STATEMENTS]; /* prepared at their first use */
    char *path;                           /* NULL if the database has never been a file */
    int format;
    bool in_memory, changed;
    struct list_index *recent; /* OWNER.changes; owned, or NULL */
    bool has_absorbed;         /* `recent` no longer counts */
    err failure;
    struct errtext why;
    struct index_row *versions; /* the result of index_versions, with texts in the arena */
    size_t capacity;
    struct arena arena;
};

void db_check(struct list_index *index, int code);
void db_execute(struct list_index *index, const char *sql);

/* May be NULL after a failure, which SQLite's bind and reset functions accept. */
sqlite3_stmt *db_prepare(struct list_index *index, enum statement which);

/* False at the end, when the statement is ready for its next use. */
bool db_next_row(struct list_index *index, sqlite3_stmt *statement);

void db_run(struct list_index *index, sqlite3_stmt *statement);
void db_run_with_text(struct list_index *index, enum statement which, const char *text);

/* The first column of the last row, or 0. `text` is the parameter, or NULL. */
int64_t db_number(struct list_index *index, enum statement which, const char *text);

void db_bind_text(sqlite3_stmt *statement, int parameter, const char *text);
const char *db_column_text(sqlite3_stmt *statement, int column);

/* Copies the file into memory, with the recent edits. */
void db_begin_change(struct list_index *index);

void db_raise_format(struct list_index *index, int format);

/* The recent edits while they are separate, or NULL. */
struct list_index *db_recent(const struct list_index *index);

/* Returns db_recent(index) if that has the party's versions, and otherwise `index`. */
struct list_index *db_of(struct list_index *index, const char *party);

/* These three are in list_index.c. */
void db_set_source(struct list_index *index, const struct index_source *source);
void db_add_disclosures(struct list_index *index, const struct person *p);
int64_t db_add_version(struct list_index *index, const struct person *p,
                       const struct index_row *newest, const struct index_source *source);

#endif
