/* Finds the archived documents that no row of their contract needs any longer.
 *
 *   expired_documents_begin > expired_documents_see for each row > expired_documents_list
 *
 * A document's number is that of its row, perhaps with a suffix such as "-2". Where one row has a
 * document for each of several people, as a bank batch has advices, the suffix is the recipient.
 * Such a document stays only for a row that names her too. */
#ifndef APPS_COMMON_DIRECTORY_EXPIRED_DOCUMENTS_H
#define APPS_COMMON_DIRECTORY_EXPIRED_DOCUMENTS_H

#include "apps/common/archive/archive.h"
#include "apps/common/directory/list_index.h"
#include "clients/core/row_fields.h"

struct expired_documents {
    json_t *old;          /* archived before the floor; see archive_list_before */
    json_t *by_recipient; /* arrays of those whose number ends with the recipient */
    json_t *needed;       /* set of keys */
};

/* Free *ret either way. Fails like archive_list_before. */
err expired_documents_begin(struct archive *archive, int32_t floor,
                            struct expired_documents *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void expired_documents_done(struct expired_documents *d);

/* The `on_row` of a text_search, whose `ctx` is the struct. */
void expired_documents_see(void *documents, struct table_row *row, json_t *its_texts);

/* Appends those that no row needs, given the texts of all rows. */
void expired_documents_list(const struct expired_documents *d, const json_t *texts, json_t *ret);

/* Adds the recipient to a set, and each person of the list whom the document's details name: the
 * clients in a caregiver's advice, or the payees of a bank file. CORRUPT, IO. */
err expired_documents_find_people(struct archive *archive, struct list_index *list,
                                  const json_t *document, json_t *people) ERR_MUST_USE;

#endif
