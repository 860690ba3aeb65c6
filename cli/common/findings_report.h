/* Writes messages and findings to standard error, a line each. With CONCORDAT_MESSAGES=json-seq,
 * which the gateway sets for its jobs, each is a JSON record (RFC 7464) instead; the fields are in
 * docs/reference/job-api.md. */
#ifndef CLI_COMMON_FINDINGS_REPORT_H
#define CLI_COMMON_FINDINGS_REPORT_H

#include "input/findings.h"

/* From now on, messages are also kept for findings_print_error. Not so for the gateway's jobs. */
void findings_keep(void);

/* A node's reason for the failure, such as "DENIED"; static. */
void findings_keep_reason(const char *reason);

/* A compiler's message, which its caller prints in another form. */
void findings_keep_diagnostic(const char *file, uint32_t line, uint32_t column, const char *text);

/* Prints what was kept as {"error": ...}; nothing without findings_keep. It goes to standard error,
 * since scripts take any standard output for a result. */
void findings_print_error(int exit_code);

/* The same as {"findings": [...]}, for a command that has a result; nothing if none was kept. */
void findings_print_kept(void);

/* Whether the command has left something out. Writing a finding of find_left_out marks that too. */
void findings_mark_incomplete(void);
bool findings_is_incomplete(void);

/* Writes one message, with control characters replaced. */
void findings_write_message(const struct message *m);

/* Writes all findings. */
void findings_write(const struct findings *f);

/* Writes and frees all findings. Returns true if there was no fault. */
bool findings_report(struct findings *f);

#endif
