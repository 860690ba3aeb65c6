/* Changes, adds or removes one person of a stored list, and signs that if the list is registered.
 *
 * An edit starts from her row in force, and changes only the given cells. Two edits that start from
 * the same row give her entry the same number, so the ledger rejects the second, which can then be
 * repeated. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_PERSON_EDIT_H
#define APPS_COMMON_DIRECTORY_PERSON_EDIT_H

#include "apps/common/directory/edit_values.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/directory/registry_writer.h"
#include "apps/common/directory/successor.h"

struct person_edit_request {
    struct law *law;
    struct folder *folder;
    const char *owner, *party;
    const struct edit_values *set;
    const struct edit_values *was;    /* what the editor saw */
    struct unsigned_requests *unsent; /* if NULL, requests are signed and submitted */
    struct option_values same_people; /* see successor.h */
    bool adds, removes, dry_run;
    bool removes_meter;   /* the one of `set`, if an edit has added it */
    bool reverts_account; /* see lost_change.h */
};

struct person_edit {
    char party[PARTY_SIZE];
    struct findings findings; /* the caller reports them; with an error, nothing was stored */
    const char *column;       /* the heading of an invalid or outdated value, or NULL */
    const char *current;      /* the value that differs from --was, or NULL */
    json_t *changes;          /* no or one item of list_changes.h */
    json_t *shared;           /* see shared_accounts_find */
    bool changes_meter;
    bool opens;                /* it registers the list */
    bool has_lost_change;      /* so the edit starts from her last known row */
    bool matches_entry;        /* it enters exactly the lost change, and needs no signature */
    bool needs_revert_account; /* why it was refused */
    struct list_in_force list;
    struct registry_writer writer;
    /* Private. */
    struct person_edit_request request;
    struct people rows; /* her row in force, if any; its arena has all texts */
    struct person next;
    json_t *record;
};

/* With nothing to change, it only adopts the edits that have been signed since. CONFLICT if `was`
 * is outdated. Free *ret either way. */
err person_edit_run(const struct person_edit_request *request,
                    struct person_edit *ret) ERR_MUST_USE;

void person_edit_done(struct person_edit *edit);

#endif
