/* Parses SWIFT MT940 customer statements into the model of apps/formats/bank/camt.h. */
#ifndef APPS_FORMATS_BANK_MT940_H
#define APPS_FORMATS_BANK_MT940_H

#include "apps/formats/bank/camt.h"
#include "apps/formats/table/source.h"

enum { MT940_FIELD_MAX = 4096 }; /* bytes; SWIFT allows 390, and some banks twice as many */

/* Whether a file that begins with this text is MT940. */
bool mt940_known(struct bytes begin);

/* Adds the account's statements. The name outlives the findings. */
void mt940_read(struct camt *c, struct source *s, const char *name);

#endif
