/* Checks the bank accounts in the settings that a user gives. Those of a deployed contract are not
 * checked, so that a wrong one is still recognized and can be replaced. */
#ifndef CLI_TEMPLATE_ACCOUNTS_H
#define CLI_TEMPLATE_ACCOUNTS_H

#include "cli/template/settings.h"

/* Each value of a term that is named `iban` or ends in `_iban` must be empty or a valid IBAN. Fails
 * with INVALID. */
err template_check_accounts(const struct template_settings *settings,
                            struct errtext *reterr) ERR_MUST_USE;

#endif
