/* Turns the statements of files into the rows that lines.h records. */
#ifndef APPS_FORMATS_BANK_DOWNLOADS_H
#define APPS_FORMATS_BANK_DOWNLOADS_H

#include "apps/formats/bank/lines.h"
#include "crypto/hmac.h"

/* The digest of a line with these details. Without the salt, nobody can confirm a guessed name. */
void download_digest(const struct hmac *salt, const struct line_details *details,
                     char ret[LINE_DIGEST_SIZE]);

/* Returns one download for each statement or chain of pages, in order of time. Notifications have
 * none. All is in the arena, and refers to c. */
size_t downloads_make(const struct camt *c, const struct hmac *salt, struct arena *a,
                      struct download **ret);

/* Gives waiting lines the details of the notifications (camt.054), which record no money. Appends
 * their entries for which the account has no line to `unknown`. */
void downloads_add_details(const struct camt *c, struct line_account *account, struct arena *a,
                           struct line_list *unknown);

#endif
