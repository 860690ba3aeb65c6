/* One job of the desk, from its request to its answer, in a folder of its own below $TMPDIR:
 *
 *      concordat-desk-PID-XXXXXX/profile.json, session, output, messages
 *                               /tmp/            $TMPDIR and $HOME of the command
 *                               /work/           where it runs: the caller's files
 *                               /work/out/       what is answered
 *
 * It blocks: never on the loop. */
#ifndef GATEWAY_JOBS_PROCESS_H
#define GATEWAY_JOBS_PROCESS_H

#include <stdatomic.h>

#include "base/buf.h"
#include "gateway/jobs/arguments.h"

struct job_process {
    struct job_arguments order; /* but for its folder */
    struct buf body;            /* freed once it is read */
    const char *registrar;      /* the file of a profile, or NULL: ... */
    const char *profile;        /* ... this text */
    const char *session;        /* that it names, or NULL */
    atomic_bool unwanted;       /* any thread: the command is ended */
};

/* Appends the answer. The folder is removed in any case. INVALID, LIMIT: the caller's fault; AGAIN:
 * it is unwanted; IO. */
err job_process_run(struct job_process *w, struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* Removes what gateways that were killed have left behind. Before the first job. */
void job_process_sweep(void);

#endif
