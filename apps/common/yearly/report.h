/* Prints the report of a yearly run, or of its preview, for people. */
#ifndef APPS_COMMON_YEARLY_REPORT_H
#define APPS_COMMON_YEARLY_REPORT_H

#include <jansson.h>

void yearly_report_print(const json_t *report);

#endif
