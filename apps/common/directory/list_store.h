/* Replaces an owner's stored people list, and registers it or signs its changes. Only a ledger
 * without registry.directory leaves a list unregistered.
 *
 * Rows and salts are durable before any event is sent, and events depend only on the ledger's
 * entries. So a run that was killed can be repeated. */
#ifndef APPS_COMMON_DIRECTORY_LIST_STORE_H
#define APPS_COMMON_DIRECTORY_LIST_STORE_H

#include "apps/common/directory/list_changes.h"
#include "apps/common/directory/list_edits.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/directory/registry_writer.h"
#include "apps/common/directory/successor.h"

/* For option tables. */
#define OVERWRITE_OPTION                                                                           \
    {"overwrite", NULL, "also undo the edits of single people that the file lacks", false}
#define CHECKER_OPTION                                                                             \
    {"checker", "PARTY", "in the first store: who else may confirm or dispute accounts", false}

enum { LIST_NAMES_SHOWN_MAX = 200000 }; /* a job's response holds them */

struct list_store_request {
    struct law *law;
    struct folder *folder;
    const char *path, *owner;
    const char *const *more_paths;    /* with `merge`: NULL, or later files and then NULL */
    const char *checker;              /* or NULL */
    struct unsigned_requests *unsent; /* if NULL, requests are signed and submitted */
    struct option_values same_people; /* see successor.h */
    size_t names_max;                 /* in the JSON report */
    bool check;
    bool merge;            /* keep the people whom the file lacks; see people_merge */
    bool skips_former;     /* with `merge`: see former_values.h */
    bool remove_missing;   /* accept a list without most people or accounts, or needed ones */
    bool overwrite;        /* discard the edits of single people that the file lacks */
    bool lost;             /* accept a folder without most salts */
    bool reverts_accounts; /* see lost_change.h; `lost` includes it */
    bool readmit;          /* accept people who were erased */
};

struct list_store {
    struct people people;
    struct findings findings; /* the caller reports them; with an error, nothing may be stored */
    bool needs_remove_missing, needs_lost, needs_revert_account; /* why list_store_prepare failed */
    /* Private. */
    struct list_store_request request;
    struct buf content;
    struct list_in_force list;
    struct list_changes changes;
    struct registry_writer writer;
    json_t *shared;
    json_t *lost;       /* see list_changes_find */
    json_t *reverted;   /* the parties whose lost account an older one replaces */
    json_t *replaced;   /* a set: those whose IBAN in an unregistered list is replaced */
    json_t *as_written; /* the people, before roles are bound */
    json_t *edits;      /* of single people, since earlier uploads */
    struct edits_upload upload;
    json_t *kept_meters; /* the numbers of those whose edits the file lacks, or NULL */
    bool signs, first;
};

/* Fails with DENIED unless the contract version in force names `owner`. */
err list_check_owner(const struct law *law, const char *owner) ERR_MUST_USE;

/* Whether `next` has another IBAN than the last valid one in her versions. */
bool list_replaces_iban(struct list_index *index, const struct person *next);

/* An invalid IBAN is an error if the list is to be signed, and otherwise a warning. */
void list_check_people(const struct people *people, bool signs, struct findings *f);

/* If `next` replaces an IBAN that still waits or is disputed, marks the person's row in `target`,
 * so that a mistyped IBAN is not shown as the previous account. `next` may be NULL. */
void list_mark_unconfirmed(const struct list_in_force *list, struct list_index *target,
                           const struct registry_entry *entry, const struct person *next);

/* A new array with the first people: [{party, name, role}]. */
json_t *list_people_json(const struct people *people, size_t most);

/* Checks the file and compares it with the list in force. Free *ret either way. */
err list_store_prepare(const struct list_store_request *request,
                       struct list_store *ret) ERR_MUST_USE;

/* Does nothing for a `check`. */
err list_store_commit(struct list_store *store) ERR_MUST_USE;

json_t *list_store_json(const struct list_store *store);
void list_store_print(const struct list_store *store);

/* Says on standard error if the web UI may not see the stored list. */
void list_store_note_folder(const struct list_store *store);

/* Accepts an all-zero struct. */
void list_store_done(struct list_store *store);

#endif
