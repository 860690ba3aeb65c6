/* Reads the files of an import, and finds out which bank account they are about. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_FILES_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_FILES_H

#include "apps/common/bank/statements/bank_account.h"

/* Reads the arguments after the first into c, as statements of a->iban. If that is NULL, sets it to
 * the contract's account, or to the former one that the files are about. The caller has set only
 * c->findings, and calls camt_finish. False if a file is only about another account; that is among
 * the faults. */
bool bank_files_read(struct bank_account *a, const struct given *g, struct columns *columns,
                     struct camt *c);

/* Tells the matcher the contract's accounts other than that of the statements. */
void bank_files_name_own_accounts(struct bank_account *a, struct match *m);

#endif
