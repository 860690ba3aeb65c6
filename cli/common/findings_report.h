/* Shows what the reader of a file has found. */
#ifndef CLI_COMMON_FINDINGS_REPORT_H
#define CLI_COMMON_FINDINGS_REPORT_H

#include "formats/table/findings.h"

/* Prints findings on standard error and frees them. False if there was an error. */
bool findings_report(struct findings *f);

#endif
