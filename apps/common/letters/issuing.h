/* Decides whether an invoice or letter is issued, reprinted from the archive, or only a copy.
 *
 *   issuing_open > for each: issuing_find > issuing_decide > compose it > issuing_complete
 *                > issuing_finish > issuing_done
 *
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_LETTERS_ISSUING_H
#define APPS_COMMON_LETTERS_ISSUING_H

#include "apps/common/archive/archive.h"
#include "apps/common/directory/folder.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/common/dues/dues.h"
#include "apps/formats/document/render.h"
#include "apps/formats/text/name_list.h"

#define ISSUING_OPTIONS                                                                            \
    {"reissue", NULL, "issue a marked new version where the list's details have changed", false},  \
        {"unsigned", "FILE", "write the requests that seal new documents to this file", false},    \
        DIRECTORY_OPTION

/* The contract, the signed list and the retention floor always come from a leader. */
#define ISSUING_LOCAL_OPTION                                                                       \
    {"local", NULL, "read rows from the node's possibly stale state; still needs a quorum", false}

struct issuing_request {
    struct law *law;
    const char *role;      /* of the issuer, in the contract's header */
    const char *directory; /* NULL: the default */
    const char *only;      /* the only recipient, if no third party is named; or NULL */
    const char *selector;  /* the option that selects a recipient: "--to" */
    enum rules_language language;
    bool translate; /* the language was requested, so it also applies to reprints */
    bool writes;    /* documents are written. A preview issues nothing */
    bool reissue, originals, local;
    bool unsigned_seals; /* they go to the file of --unsigned */
};

enum issuing_notice {
    ISSUING_OUTDATED,
    ISSUING_REISSUED,
    ISSUING_INCOMPLETE,
    ISSUING_UNCONFIRMED,
    ISSUING_FOREIGN,
    ISSUING_HELD,
    ISSUING_LAPSED,
    ISSUING_REPLACED,
    ISSUING_NOTICES,
};

struct issuing {
    struct issuing_request request;
    const char *issuer;                  /* "" if the contract lacks the role */
    const struct letterhead *letterhead; /* hers, if documents are written */
    struct issuer_list list;
    int32_t today; /* in the contract's time zone */
    size_t issued, reprinted;
    struct name_list notices[ISSUING_NOTICES]; /* the documents' numbers */
    /* Private. */
    bool finished; /* issuing_finish has printed the notices */
    bool defers_interrupt;
    struct folder folder;
    struct archive archive;
    struct dues *dues; /* owned; see issuing_dues */
    struct arena arena;
    struct buf pdf;         /* the last reprint */
    struct arena pdf_arena; /* of the last document that was rendered */
};

enum issuing_action { ISSUING_COPY, ISSUING_ISSUE, ISSUING_REPRINT };

/* A document's details (details.h), as objects. */
struct issuing_details {
    json_t *listed; /* from the people list or the options; --reissue replaces them */
    json_t *state;  /* from rows of the ledger that may change */
};

struct issuing_plan {
    struct archive_id id;
    /* Set by issuing_find. */
    struct archive_entry entry;
    struct issuing_details archived; /* part of the entry; NULL unless found */
    bool held, lapsed;               /* set by issuing_check_mandate */
    /* The caller then fills these in as of today. */
    struct issuing_details details; /* owned; issuing_decide makes them those to print */
    bool complete;
    bool premature;     /* it cannot be issued yet, and the caller says why */
    const char *payee;  /* whose account it gives for payments, or NULL */
    bool follows_state; /* another state makes a new version */
    /* Set by issuing_decide. */
    enum issuing_action action;
    enum rules_language language;
    int32_t replaced_on; /* if it replaces an earlier version, else 0 */
    bool outdated;       /* --reissue would change it */
    bool no_payment;
    /* The caller may set it for issuing_complete, which otherwise renders the document itself. */
    const struct rendered *rendered;
};

/* Loads the list. Returns an exit code and prints the reason of a failure. *ret must not move, and
 * the caller frees it either way. */
int issuing_open(const struct issuing_request *request, struct issuing *ret);

/* The id's texts outlive *ret, which the caller frees either way. Fails with CONFLICT if the
 * issuer's archive cannot supply an issued document. Can also fail with DENIED or TIMEOUT. */
err issuing_find(struct issuing *run, const struct archive_id *id,
                 struct issuing_plan *ret) ERR_MUST_USE;

/* What its recipients owe; NULL if the contract has no bank orders. The first call sets the day. */
struct dues *issuing_dues(struct issuing *run, int32_t today);

/* Whether the profile is that of the issuer or of this recipient. */
bool issuing_is_own(const struct issuing *run, const char *recipient);

/* Removes a mandate that `bank export` would not use on that day, so that the document asks for a
 * transfer. */
err issuing_check_mandate(struct issuing *run, struct issuing_plan *plan, int32_t debit_day,
                          struct contact *recipient) ERR_MUST_USE;

/* Whether the party's changed account is waiting or disputed. */
bool issuing_is_unconfirmed(const struct issuing *run, const char *party);

/* Fails with IO if the issuer could not archive a new document. */
err issuing_decide(struct issuing *run, struct issuing_plan *plan) ERR_MUST_USE;

/* Whether issuing_complete will set d->pdf to the archived file. */
bool issuing_reprints_file(const struct issuing_plan *plan, const struct document *d);

/* Archives a new document. Sets d->pdf, which lasts until the next call, and today's e-mail
 * addresses. CORRUPT, IO. */
err issuing_complete(struct issuing *run, struct issuing_plan *plan, struct document *d,
                     struct errtext *reterr) ERR_MUST_USE;

/* Prints the notices, and seals what was written. Fails like archive_seal. */
err issuing_finish(struct issuing *run) ERR_MUST_USE;

/* Both accept an all-zero struct. A run that was not finished says what it has issued. If
 * Ctrl-C has stopped it, issuing_done then ends the process by that signal. */
void issuing_plan_done(struct issuing_plan *plan);
void issuing_done(struct issuing *run);

#endif
