/* What an import does about claims that the dry run finds late. */
#ifndef APPS_CARE_HOURS_LATENESS_H
#define APPS_CARE_HOURS_LATENESS_H

#include "apps/care/hours/requests.h"

/* After hours_requests_try. Refuses the periods that are rejected only because today stands in for
 * their dates. */
void lateness_check(const struct hours_requests *r);

#endif
