/* A contract's issued documents: invoices, letters and bank files (docs/reference/archive.md).
 *
 *   archive_begin > archive_find, archive_issue, ... > archive_seal > archive_done
 *
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_ARCHIVE_ARCHIVE_H
#define APPS_COMMON_ARCHIVE_ARCHIVE_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"
#include "storage/folder_group.h"

struct unsigned_requests;

struct archive_request {
    struct law *law;
    struct folder *folder;
    const char *issuer; /* under the contract version in force */
    bool registered;    /* her people list is, so documents have seals on the ledger */
    bool issuing;       /* a missing document may be issued */
    bool local;         /* a follower may answer */
    bool accept_lost;   /* archive_verify writes off what is missing or damaged */
    bool originals;     /* find first revisions instead of the latest */
};

struct archive {
    struct archive_request request;
    bool as_issuer; /* the profile acts for her. Others may only get their own documents */
    /* Private. */
    bool unreadable, unwritable;
    struct errtext lock_failure; /* why it is unwritable */
    bool unpaused;               /* as checked before the first document was issued */
    json_t *owners;              /* the issuer, then her predecessors */
    json_t *unsealed;
    bool grouping;
    struct folder_group contents, records; /* issued, but not yet in place */
};

struct archive_id {
    const char *kind;   /* "invoice", "notice", "bank" */
    const char *number; /* unique within its kind; it may go to the ledger */
    const char *who;    /* the recipient; for a bank file, the issuer */
    const char *facts;  /* what the ledger says about this number and never changes; one line */
};

enum archive_state {
    ARCHIVE_NEW,      /* never issued */
    ARCHIVE_FOUND,    /* intact, and consistent with the ledger */
    ARCHIVE_MISSING,  /* sealed on the ledger, but not in this folder */
    ARCHIVE_DAMAGED,  /* differs from its hash or seal */
    ARCHIVE_CONFLICT, /* issued with other facts */
    ARCHIVE_FOREIGN,  /* issued under another ledger */
};

/* The latest revision of a document. */
struct archive_entry {
    enum archive_state state;
    uint32_t revision; /* 0: new; 1: the original; above: a reissue */
    json_t *record;    /* owned; NULL unless found */
    json_t *details;   /* part of the record */
};

/* Creates nothing. The request's objects outlive *ret, which the caller frees either way. */
err archive_begin(const struct archive_request *request, struct archive *ret) ERR_MUST_USE;

/* Both accept an all-zero struct. */
void archive_done(struct archive *a);
void archive_entry_done(struct archive_entry *entry);

/* Unless the document is new or found, the session's `why` has the cause and the remedy. While
 * issuing, a new document locks the folder. The caller frees *ret either way. Fails with DENIED or
 * TIMEOUT. */
err archive_find(struct archive *a, const struct archive_id *id,
                 struct archive_entry *ret) ERR_MUST_USE;

/* Whether the folder has the document or the ledger its seal. It reads and checks no file, and
 * needs only the id's kind and number. Fails with DENIED or TIMEOUT. */
err archive_was_issued(struct archive *a, const struct archive_id *id, bool *ret) ERR_MUST_USE;

/* Replaces *ret by the file of an entry that was found. Fails with CORRUPT. */
err archive_content(struct archive *a, const struct archive_entry *entry,
                    struct buf *ret) ERR_MUST_USE;

/* Locks the folder. False if that is impossible. */
bool archive_lock(struct archive *a);

/* Fails with IO if the issuer herself cannot lock the folder, because she would send an original
 * that nobody keeps. Anybody else only gets a copy. */
err archive_check_writable(struct archive *a) ERR_MUST_USE;

struct archive_file {
    const char *extension; /* "pdf", "xml" */
    struct bytes content;
    json_t *details; /* an object with all that other renderings need; the caller keeps it */
};

/* Stores the revision that follows *entry, which becomes that one. Does nothing if archive_lock
 * fails. IO, EXISTS, TIMEOUT; DENIED while the contract, or that of the seals, is paused. */
err archive_issue(struct archive *a, const struct archive_id *id, const struct archive_file *file,
                  struct archive_entry *entry) ERR_MUST_USE;

/* Documents that are issued between these two are synced together. Until the end has succeeded,
 * they cannot be found, and must not be sent or sealed. IO. */
void archive_group_begin(struct archive *a);
err archive_group_end(struct archive *a) ERR_MUST_USE;

/* Records the seals that the documents found or issued so far lack. With `unsent`, only adds the
 * requests to it. Warns if the profile has no key of the issuer. Fails with CONFLICT, DENIED or
 * TIMEOUT. */
err archive_seal(struct archive *a, struct unsigned_requests *unsent) ERR_MUST_USE;

/* ---- audit.c; each result is new JSON ---- */

enum archive_origin {
    ARCHIVE_OF_NO_LEDGER,   /* it has no record that can be read */
    ARCHIVE_OF_THIS_LEDGER, /* at least one record is */
    ARCHIVE_OF_OTHER_LEDGERS,
};

enum archive_origin archive_find_origin(const struct folder *folder, const struct profile *profile);

/* Compares the documents of the issuer and her predecessors with their hashes and seals:
 * {documents, unsealed, lost, problems: [{document, problem: missing|damaged|conflict, text}]}. */
err archive_verify(struct archive *a, json_t **ret) ERR_MUST_USE;

/* The intact document with these bytes: {kind, number, revision, who, sealed, replaced}. Fails with
 * NOT_FOUND or CORRUPT. */
err archive_identify(struct archive *a, struct bytes content, json_t **ret) ERR_MUST_USE;

/* The intact revisions that the issuer and her predecessors archived before that day:
 * [{kind, number, revision, who, archived, sha256, key, file, facts, sealed}]. */
err archive_list_before(struct archive *a, int32_t day, json_t **ret) ERR_MUST_USE;

/* The details of one of those. Fails with CORRUPT or IO. */
err archive_read_details(struct archive *a, const json_t *document, json_t **ret) ERR_MUST_USE;

/* Deletes the files of one of those. Needs the folder's lock. Fails with IO. */
err archive_remove(struct archive *a, const json_t *document) ERR_MUST_USE;

/* Up to this many documents, reading every record is quick enough for a page that is opening. */
enum { ARCHIVE_SMALL_DOCUMENTS = 1000 };

struct archive_search {
    const char *who;
    const char *key; /* NULL, or only this revision */
    bool exhaustive; /* read every record of a large archive too */
};

/* What the issuer and her predecessors have sent to one recipient, without bank files:
 * {documents: [{kind, number, revision, who, archived, sha256, key, file}], complete, unreadable}.
 * Only the ledger's seals are indexed by recipient. So in a large archive, a search that is not
 * exhaustive finds only sealed documents, and is not `complete`. */
err archive_list_to(struct archive *a, const struct archive_search *search,
                    json_t **ret) ERR_MUST_USE;

/* Replaces *ret by the file of one of those, and checks it against its seal. Fails with CORRUPT or
 * IO. */
err archive_read_file(struct archive *a, const json_t *document, struct buf *ret) ERR_MUST_USE;

/* All revisions addressed to a party, whose right to them the caller has checked: [{kind, number,
 * revision, who, archived, sha256, path}]. Fails with CORRUPT or IO. */
err archive_documents_of(const struct folder *folder, const char *who, json_t **ret,
                         struct errtext *reterr) ERR_MUST_USE;

#endif
