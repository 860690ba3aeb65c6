/* Remittance advices, for `concordat letters`. */
#ifndef APPS_CARE_REMITTANCE_H
#define APPS_CARE_REMITTANCE_H

#include "apps/common/letters/letters.h"

extern const struct letter_kind LETTER_REMITTANCE;

#endif
