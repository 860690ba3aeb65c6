/* What one heading of a caseload means, whatever the others are. */
#ifndef APPS_CARE_CASELOAD_HEADINGS_H
#define APPS_CARE_CASELOAD_HEADINGS_H

#include "apps/care/caseload/columns.h"
#include "apps/formats/list/values.h"

/* CASE_COLUMNS if it names none. *ret_suffix is its end, which must be the unit of an amount. */
enum case_column case_heading_column(struct bytes heading, struct bytes *ret_suffix);

/* Whether it names the subject; then `ret` is the rest of it, folded. */
bool case_heading_attribute(struct bytes heading, enum case_subject subject, char ret[HEADING_MAX]);

/* Whether it has a word that suggests this column. */
bool case_heading_suggests(struct bytes heading, enum case_column column);

/* Whether it names another unit or period than CASE_HOURS or CASE_MINUTES has. */
bool case_heading_has_other_time(struct bytes heading, enum case_column column);

/* Whether it announces citizen service numbers or diagnoses. */
bool case_heading_is_sensitive(struct bytes heading);

/* Whether it says that a rate is for an hour. */
bool case_heading_is_hourly(struct bytes heading);

/* Whether the heading of a date is English; then 04/11 may be in April. */
bool case_heading_is_english(struct bytes heading);

#endif
