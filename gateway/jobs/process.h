/* Runs one job as a subprocess in its own directory under $TMPDIR:
 *
 *   concordat-desk-PID-XXXXXX/profile.json, session, output, messages
 *                            /tmp/            the command's $TMPDIR and $HOME
 *                            /work/           working directory with the caller's files
 *                            /work/out/       files for the response
 *                            /work/.lists/, /work/.staged/   see directory.h
 *
 * Blocks: never call it on the loop thread. */
#ifndef GATEWAY_JOBS_PROCESS_H
#define GATEWAY_JOBS_PROCESS_H

#include <stdatomic.h>

#include "base/buf.h"
#include "gateway/jobs/arguments.h"

struct job_process {
    struct job_arguments order; /* job_process_run sets its folder */
    struct buf body;            /* freed once it is read */
    const char *registrar;      /* the file of the profile for the job's own command, or NULL */
    const char *profile;        /* as text: for every other command; NULL if there is none */
    const char *session;        /* the session that the profile names, or NULL */
    const char *directory;      /* of stored lists, or NULL */
    struct bytes party_key;     /* or else the key that it names (PEM), or empty */
    atomic_bool unwanted;       /* any thread may set it to kill the command */
    bool registrar_started;     /* a result: it may have signed, whatever the outcome */
};

/* Runs the job and appends its response. The directory is always removed. Fails with INVALID or
 * LIMIT for a bad request, with AGAIN if `unwanted` was set, or with IO. */
err job_process_run(struct job_process *w, struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* Removes the directories that killed gateways have left. Call it before the first job. */
void job_process_sweep(void);

#endif
