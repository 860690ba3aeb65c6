/* The list that counts for a party: her own, or the one that she inherits. Of a registered list,
 * the ledger's entries select each person's row among her versions in the index. Reasons of
 * failures are in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_LIST_IN_FORCE_H
#define APPS_COMMON_DIRECTORY_LIST_IN_FORCE_H

#include "apps/common/directory/bank_identity.h"
#include "apps/common/directory/registry.h"
#include "apps/common/directory/stored_list.h"

/* It points into itself, so it cannot be copied. */
struct list_in_force {
    struct succession line;
    struct registration registration;
    struct stored_list stored;
    struct registry_entries entries;
};

/* Finds the owner. The caller then opens `stored`, and frees *ret either way. */
err in_force_find(struct law *law, struct folder *folder, const char *party,
                  struct list_in_force *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void in_force_done(struct list_in_force *list);

bool in_force_is_inherited(const struct list_in_force *list);

/* Fails with DENIED if the list is inherited, and with CONFLICT if it dates from the owner's
 * earlier term of office (returning_owner.h). */
err in_force_check_own(const struct list_in_force *list) ERR_MUST_USE;

/* Reads one person's entry, or all if `who` is NULL. Does nothing for an unregistered list. */
err in_force_read_entries(struct list_in_force *list, const char *who) ERR_MUST_USE;

/* After reading all entries: DENIED if some may be missing only because the profile cannot see
 * them. */
err in_force_check_readable(const struct list_in_force *list) ERR_MUST_USE;

/* Returns the row in force among one person's versions. Returns NULL if the person is not in the
 * list, or the signed row is missing. */
const struct index_row *in_force_row(const struct list_in_force *list,
                                     struct index_versions versions);

/* The last store that was signed. Each ends by giving the owner's entry, which is public, its
 * number. That selects rows for a reader who may not see their entries. INT64_MAX if the list is
 * unregistered or lacks its owner. */
int64_t in_force_edition(const struct list_in_force *list);

/* All rows, or for a registered list those of the entries that were read. Appends the parties whose
 * signed row is missing to an array. The caller frees *ret. */
void in_force_people(const struct list_in_force *list, struct people *ret, json_t *missing);

/* Whether the row, hashed with the person's salt, matches the commitment on the ledger. */
bool in_force_is_signed(const struct list_in_force *list, const struct person *p);

/* A new array of the parties in which a file differs from the entries that were read. */
json_t *in_force_differences(const struct list_in_force *list, const struct people *file);

/* An entry's state and account, as a new object, with the proof of its commitment. */
json_t *in_force_account(const struct list_in_force *list, const struct registry_entry *entry);

/* Adds what the lists of the whole succession have of an array of parties to an identity. */
err in_force_identify(const struct list_in_force *list, const json_t *parties,
                      struct bank_identity *identity) ERR_MUST_USE;

/* Adds to the set those who may see the row, apart from the contract's own parties. */
void in_force_add_readers(const struct list_in_force *list, const struct index_row *row,
                          json_t *set);

/* A new set of the person and of those to whose case she belongs: her `clients`, a set that may be
 * NULL, and the readers of her entry, as a client is of her representative's. Erased readers are
 * left out, because asking the register would name them again. */
json_t *in_force_circle(const struct list_in_force *list, const char *party, json_t *clients);

/* Deletes an array of parties from the files of the whole succession. Needs the folder's lock.
 * `stored` must be opened again afterwards. */
err in_force_forget(const struct list_in_force *list, const json_t *parties,
                    size_t *ret_versions) ERR_MUST_USE;

typedef err in_force_visitor(void *context, struct list_in_force *list);

/* Visits the stored or registered list of each party that the contract names today. */
err in_force_each(struct law *law, struct folder *folder, in_force_visitor *visit,
                  void *context) ERR_MUST_USE;

#endif
