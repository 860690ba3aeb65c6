/* Converts a job request into input files and a command line. Any thread.
 *
 *   {"options": {NAME: TEXT}, "files": [{"name": TEXT, "role": TEXT, "content": BASE64}]} */
#ifndef GATEWAY_JOBS_ARGUMENTS_H
#define GATEWAY_JOBS_ARGUMENTS_H

#include "base/arena.h"
#include "base/err.h"
#include "gateway/jobs/directory.h"
#include "gateway/jobs/table.h"

struct job_arguments {
    const struct job *job;
    const char *program;
    const char *party;               /* the session's party; NULL for a bearer token */
    const char *officer;             /* who signs a registrar's job */
    const char *presentations;       /* their directory, or NULL */
    int folder;                      /* open: where the files go, under their own names */
    struct directory_use *directory; /* gets the folders to attach; may be NULL */
    /* For JOB_INVITERS: the registrar's further options, ending with NULL, and what runs JOB_GUARD.
     * Its failure is that of job_arguments_read. */
    const char *const *granted;
    err (*run_guard)(void *ctx, char **argv, struct errtext *reterr);
    void *ctx;
};

enum { JOB_ARGUMENTS_ARENA_BYTES = 16 << 20 };

/* Fails with INVALID or LIMIT for a bad request, naming the input and the remedy, or with IO. Files
 * may be left behind. */
err job_arguments_read(const struct job_arguments *o, struct bytes body, struct arena *a,
                       char ***ret_argv, struct errtext *reterr) ERR_MUST_USE;

/* Makes a new file of mode 0600. Fails with EXISTS or IO. */
err job_arguments_write_file(int folder, const char *name, struct bytes content,
                             struct errtext *reterr) ERR_MUST_USE;

#endif
