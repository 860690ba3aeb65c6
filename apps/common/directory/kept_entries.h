/* The file in which `bank import` keeps what it could not book (docs/reference/bank.md), and what
 * data protection needs of it. Its payments have the name, account and text of the other side. */
#ifndef APPS_COMMON_DIRECTORY_KEPT_ENTRIES_H
#define APPS_COMMON_DIRECTORY_KEPT_ENTRIES_H

#include <jansson.h>

#include "apps/common/directory/list_index.h"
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

/* Appends {day, amount, name, iban, mandate, text} of the payments from or to an account that these
 * versions of a person's row have. CORRUPT. */
err kept_entries_of(const struct folder *folder, struct index_versions versions, json_t *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* The day of the oldest entry in the file, which owns the text; NULL if it has none. */
const char *kept_entries_oldest(const json_t *file);

/* Whether a payment has an account or a name of one of these versions of a person's row. */
bool kept_entries_may_be_hers(struct index_versions versions, const json_t *payment);

/* Removes the name, account, mandate and text from the payments that may be hers. The amounts stay,
 * because the money is still not booked. Needs the lock. CORRUPT, IO. */
err kept_entries_forget(struct folder *folder, struct index_versions versions,
                        struct errtext *reterr) ERR_MUST_USE;

#endif
