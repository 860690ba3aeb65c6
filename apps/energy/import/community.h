/* Recognizes a contract from the template `community`, and checks that it is current. */
#ifndef APPS_ENERGY_IMPORT_COMMUNITY_H
#define APPS_ENERGY_IMPORT_COMMUNITY_H

#include "clients/core/contract_fetch.h"

/* Of any version, also an edited copy. */
bool community_is_template(const struct law *law);

/* Whether it is from `solar` or `solar-bill`, which releases up to 0.6 delivered. */
bool community_is_predecessor(const struct law *law);

/* Fails with INVALID: the command serves only communities. A predecessor is told how to move. */
err community_refuse_other(const struct law *law) ERR_MUST_USE;

/* For the commands that record; see up_to_date_require. Of any other contract, it checks only the
 * ledger's feature level. DENIED, TIMEOUT. */
err community_require_current(struct law *law) ERR_MUST_USE;

#endif
