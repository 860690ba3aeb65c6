/* OWNER.db: every version of each person's row, with her salt, in SQLite.
 *
 * The file is only read. The first change copies it into memory, and index_write makes a new file.
 * An edit of one person avoids that cost: see list_index_edits.h.
 * After a failure, queries are empty and changes do nothing, so check index_status before acting on
 * a result. */
#ifndef APPS_COMMON_DIRECTORY_LIST_INDEX_H
#define APPS_COMMON_DIRECTORY_LIST_INDEX_H

#include "apps/common/directory/commitment.h"
#include "apps/common/people/name_words.h"
#include "base/err.h"

struct list_index;

struct index_row {
    struct person person;
    uint8_t salt[SALT_BYTES];
    int64_t version;  /* of this person's row, from 1 */
    int64_t edition;  /* of the store that added it */
    int64_t kept_s;   /* Unix time */
    bool listed;      /* it is the row of the stored file, with the edits */
    bool abandoned;   /* it is not known to have been signed */
    bool unconfirmed; /* its account was replaced while it waited or was disputed */
};

/* Newest first. Valid until the next call of index_versions. */
struct index_versions {
    const struct index_row *rows;
    size_t count;
};

/* The stored file that the listed rows come from. All zero if there is none. */
struct index_source {
    int64_t size, modified_ns;
    char sha256[COMMITMENT_TEXT_SIZE];
    char header[COMMITMENT_TEXT_SIZE]; /* hash of the parties that roles stood for; "": no roles */
    int64_t edition;                   /* see in_force_edition; 0: not registered */
    int64_t people;
    int64_t columns; /* a bit for each people_column that it has */
};

/* An empty one if `path` is NULL. Never NULL. */
struct list_index *index_open(const char *path);

/* Accepts NULL. */
void index_close(struct list_index *index);

/* CORRUPT, IO. */
err index_status(const struct list_index *index, struct errtext *reterr) ERR_MUST_USE;

/* Reads the whole file, so that index_status reports any damage. */
void index_check(struct list_index *index);

bool index_is_changed(const struct list_index *index);
struct index_source index_source(struct list_index *index);
struct index_versions index_versions(struct list_index *index, const char *party);

/* Returns the version that is in the stored list, or NULL if the person is not listed. */
const struct index_row *index_listed(struct index_versions versions);

/* The row that a listed person had in that edition, or NULL. */
const struct index_row *index_as_of(struct index_versions versions, int64_t edition);

/* The newest version with that commitment, or NULL. */
const struct index_row *index_committed(struct index_versions versions, const char *contract,
                                        const struct commitment *commitment);

/* The last earlier version of `row` with another IBAN, or NULL. One that was never confirmed
 * counts only if there is no other. Sets when it was replaced. */
const struct index_row *index_previous_account(struct index_versions versions,
                                               const struct index_row *row, int64_t *ret_changed_s);

/* It may query the index, but not change it. */
typedef void index_visitor(void *context, const char *party);

void index_each_listed(struct list_index *index, index_visitor *visit, void *context);

/* Also those who are no longer listed. */
void index_each_person(struct list_index *index, index_visitor *visit, void *context);

/* Of those, the first and the last few hundred by their party names. */
void index_sample_people(struct list_index *index, index_visitor *visit, void *context);

/* Those whose column "visible to" names this reader or everybody. */
void index_each_disclosed(struct list_index *index, const char *reader, index_visitor *visit,
                          void *context);

/* Up to 200 listed people with this IBAN, which is given in capitals and without spaces. */
void index_each_with_iban(struct list_index *index, const char *iban, index_visitor *visit,
                          void *context);

/* One or two who are listed, or were until a recent edit. */
void index_sample_listed(struct list_index *index, index_visitor *visit, void *context);

/* Visits, until the visitor returns false, a superset of those whose name matches the search in any
 * version. A party may come more than once. */
typedef bool index_searcher(void *context, const char *party);
void index_search(struct list_index *index, const struct name_words *search, index_searcher *visit,
                  void *context);

/* The same for the parties whose own name ends in this text. It scans the list. */
void index_search_ending(struct list_index *index, const char *text, index_searcher *visit,
                         void *context);

/* Adds a version for each new or changed person. With a source, they become the listed rows. */
void index_add(struct list_index *index, const struct people *people,
               const struct index_source *source);

void index_abandon_after(struct list_index *index, const char *party, int64_t version);

void index_mark_unconfirmed(struct list_index *index, const char *party, int64_t version);

/* Call it before people are forgotten, so that their numbers are not given out again. */
void index_remember_numbers(struct list_index *index);

/* Deletes the party's salt, versions and edits. */
void index_forget(struct list_index *index, const char *party);

/* Writes a new file, without traces of deleted rows. */
void index_write(struct list_index *index, const char *path);

#endif
