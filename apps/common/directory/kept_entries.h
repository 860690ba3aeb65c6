/* The file in which `bank import` keeps the details of waiting lines, and what
 * data protection needs of it. Its payments have the name, account and text of the other side. */
#ifndef APPS_COMMON_DIRECTORY_KEPT_ENTRIES_H
#define APPS_COMMON_DIRECTORY_KEPT_ENTRIES_H

#include <jansson.h>

#include "apps/common/directory/bank_identity.h"
#include "storage/folder.h"

#define KEPT_ENTRIES_FILE "bank-kept.json"

/* A new {version, statements: [], decisions: []}, which is empty without a file. CORRUPT. */
err kept_entries_load(const struct folder *folder, json_t **ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The failure for a file whose content is not valid. */
err kept_entries_damaged(const struct folder *folder, struct errtext *reterr) ERR_MUST_USE;

/* Needs the lock. IO. */
err kept_entries_save(struct folder *folder, const json_t *file,
                      struct errtext *reterr) ERR_MUST_USE;

typedef void kept_entries_visitor(void *context, const json_t *entry, json_t *payment);
void kept_entries_each(const json_t *statement, kept_entries_visitor *visit, void *context);

/* Otherwise it is assigned, and is kept for a while in case that is undone. */
bool kept_entries_waits(const json_t *payment);
bool kept_entries_has_waiting(const json_t *entry);

/* The entry may be that of an erased person, so it goes as soon as it is assigned. Accepts NULL. */
bool kept_entries_may_be_forgotten(const json_t *entry);
void kept_entries_mark_forgotten(json_t *entry);

/* The day of the oldest waiting entry in the file, which owns the text; NULL if it has none. */
const char *kept_entries_oldest(const json_t *file);

/* Adds the IBANs of all payments to a set. CORRUPT. */
err kept_entries_accounts(const struct folder *folder, json_t *ret,
                          struct errtext *reterr) ERR_MUST_USE;

struct kept_search {
    const char *contract; /* of the folder */
    const struct bank_identity *identity;
    json_t *hers;     /* gets {contract, day, ref, amount, name, iban, text} and the ids */
    json_t *doubtful; /* gets {contract, day, ref, amount, name} of those that may be hers */
};

/* Either array may be NULL. CORRUPT. */
err kept_entries_find(const struct folder *folder, const struct kept_search *search,
                      struct errtext *reterr) ERR_MUST_USE;

/* Removes the name, account, mandate and text from the payments that are certainly the person's,
 * and replaces those of their ids that name the person. The amounts stay, because the money is
 * still not booked. Needs the lock. Fails with CORRUPT or IO. */
err kept_entries_forget(struct folder *folder, const struct bank_identity *identity,
                        struct errtext *reterr) ERR_MUST_USE;

#endif
