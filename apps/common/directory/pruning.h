/* Deletes the documents, former people and bank notes of a contract's folder that no retained row
 * and no legal hold needs.
 *
 *   pruning_find > the caller may spare people > pruning_spare_held > pruning_delete
 *
 * The ledger is changed before the files, because a seal without its file is an error. An
 * interrupted pruning can be repeated. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_PRUNING_H
#define APPS_COMMON_DIRECTORY_PRUNING_H

#include "apps/common/directory/care_clients.h"
#include "apps/common/directory/expired_bank_notes.h"
#include "apps/common/directory/expired_documents.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/common/directory/registry_writer.h"
#include "apps/common/retention/hold_register.h"

/* With the register's name and the owner's. */
#define PRUNING_NO_ARCHIVIST_FORMAT                                                                \
    "%s has legal holds, and only its archivists learn whose files may go; make %s one with "      \
    "`concordat proposal new upgrades holds --settings FILE`"

/* The heading of `named`. It does not say why a document stays, which could reveal a hold. */
#define PRUNING_STILL_NAMED "of these, still named in documents that stay"

struct pruning_request {
    struct law *law;
    struct folder *folder;
    const char *owner;
    int32_t floor;
    bool dry_run;            /* then nothing is locked, asked of the register or deleted */
    bool caregivers_checked; /* each caregiver of a held client has a hold of her own */
};

/* It points into itself, so it cannot be copied. */
struct pruning {
    struct pruning_request request;
    json_t *documents; /* to delete; see archive_list_before */
    json_t *people;    /* to erase */
    json_t *named;     /* those of them whom an old document names that stays */
    json_t *doubtful;  /* later bank entries that may be theirs, and stay; see kept_entries_find */
    json_t *marks;     /* erasure marks to remove from the ledger */
    json_t *idle;      /* still listed, although no row names them or whom they represent */
    json_t *former;    /* no longer listed, but a row or a balance names them */
    json_t *hidden;    /* set of the tables with people that the profile does not read in full */
    json_t *in_use;    /* set of the other people: listed and needed, or changed since the floor */
    size_t unchecked;  /* how many stay because they may be caregivers of a held client */
    struct expired_documents archived;
    struct expired_entries entries;
    /* Private. */
    struct list_in_force list;
    struct archive archive;
    struct registry_writer writer;
    struct care_clients clients;
    json_t *texts; /* of the rows */
};

/* Finds what the readable rows do not need. Free *ret either way. Fails with DENIED if the profile
 * does not read as the owner. Fails with CONFLICT if the list is still that of the owner's
 * predecessor. Resets the session's arena. */
err pruning_find(const struct pruning_request *request, struct pruning *ret) ERR_MUST_USE;

/* Adds the idle people to those who are erased. */
void pruning_add_idle(struct pruning *p);

/* Takes out all that concerns a held person, including her representatives and caregivers.
 * She is in the set, or the register does not release her to the archivist. Give a NULL
 * archivist only if the register need not be asked. Sets `named`, `doubtful` and `unchecked`. */
err pruning_spare_held(struct pruning *p, const json_t *held, struct hold_register *holds,
                       const char *archivist) ERR_MUST_USE;

err pruning_delete(struct pruning *p) ERR_MUST_USE;

/* A new {floor, dry_run, documents, people, still_named, erasure_marks, listed_without_rows,
 * kept_entries, doubtful_entries}. */
json_t *pruning_json(const struct pruning *p);

/* Accepts an all-zero struct. */
void pruning_done(struct pruning *p);

#endif
