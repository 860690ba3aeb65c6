/* Finds the days of a waiting claim that its caregiver also claims under another agreement with the
 * same client, as after an agreement was entered again with a corrected number. */
#ifndef APPS_CARE_CORRECTIONS_SHARED_DAYS_H
#define APPS_CARE_CORRECTIONS_SHARED_DAYS_H

#include "apps/care/corrections/casebook.h"

/* Sets `shared_day` of each claim whose review waits. After casebook_read. */
err shared_days_find(struct casebook *book) ERR_MUST_USE;

#endif
