/* Compares paper claims with the hours that their caregivers have handed over. */
#ifndef APPS_CARE_CORRECTIONS_TIMESHEETS_H
#define APPS_CARE_CORRECTIONS_TIMESHEETS_H

#include "apps/care/corrections/casebook.h"

/* Sets `sheet_difference` of the held paper claims. */
err timesheets_compare(struct casebook *book) ERR_MUST_USE;

#endif
