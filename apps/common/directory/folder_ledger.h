/* Tells which ledger a contract's folder belongs to.
 *
 * The first command that writes to a folder marks it (storage/folder.h). Release 0.4 and gateways
 * write no marks, and two ledgers may already share one folder. So a folder also belongs to every
 * ledger that has a document in its archive, or a registered list whose salts are in it. */
#ifndef APPS_COMMON_DIRECTORY_FOLDER_LEDGER_H
#define APPS_COMMON_DIRECTORY_FOLDER_LEDGER_H

#include "storage/folder.h"

struct session;

enum folder_ledger {
    FOLDER_OF_NO_LEDGER, /* it is absent, or nothing in it names one */
    FOLDER_OF_THIS_LEDGER,
    FOLDER_OF_OTHER_LEDGER,
};

/* The folder's `claimant` is the session's ledger. Asks a node only before it answers
 * FOLDER_OF_OTHER_LEDGER. TIMEOUT, with the reason in the session's `why`. */
err folder_ledger_find(struct session *s, const char *contract, struct folder *folder,
                       enum folder_ledger *ret) ERR_MUST_USE;

#endif
