/* Writes messages and findings to standard error, a line each. With CONCORDAT_MESSAGES=json-seq,
 * which the gateway sets for its jobs, each is a JSON record (RFC 7464) instead; the fields are in
 * docs/reference/job-api.md. */
#ifndef CLI_COMMON_FINDINGS_REPORT_H
#define CLI_COMMON_FINDINGS_REPORT_H

#include "formats/table/findings.h"

/* Writes one message, with control characters replaced. */
void findings_write_message(const struct message *m);

/* Writes all findings. */
void findings_write(const struct findings *f);

/* Writes and frees all findings. Returns true if there was no fault. */
bool findings_report(struct findings *f);

#endif
