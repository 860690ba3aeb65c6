/* Confines a job's process with Landlock, so that a bug in a parser cannot reach the gateway's
 * keys, its memory or another job's files, although all belong to one user. */
#ifndef GATEWAY_JOBS_SANDBOX_H
#define GATEWAY_JOBS_SANDBOX_H

/* Whether the kernel offers Landlock. Without it jobs run unconfined. */
bool sandbox_available(void);

/* From now on the process writes only below `folder`, and reads only that, the system's programs
 * and data, and the files or directories in `readable`, which ends with NULL. Async-signal-safe. */
bool sandbox_enter(const char *folder, const char *const *readable);

#endif
