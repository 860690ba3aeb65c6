/* Tax notices and reminders, for `concordat letters`. */
#ifndef APPS_TAX_TAX_H
#define APPS_TAX_TAX_H

#include "apps/common/letters/letters.h"

extern const struct letter_kind LETTER_TAX_NOTICE, LETTER_TAX_REMINDER;

#endif
