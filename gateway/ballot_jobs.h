/* The public jobs of secret ballots. The gateway passes the request on unparsed: only the confined
 * command reads it. These are the members of a struct public_job. */
#ifndef GATEWAY_BALLOT_JOBS_H
#define GATEWAY_BALLOT_JOBS_H

#include "gateway/public_table.h"

enum {
    BALLOT_QUERY_BYTES_MAX = 1024,
    BALLOT_CAST_BYTES_MAX =
        256 << 10, /* a ballot with 250 options has at most 190 KB as a string */
};

extern const struct job BALLOT_JOB;

bool ballot_job_is_offered(const struct gateway *g, const struct public_job *job);
err ballot_job_prepare(const struct public_run *run, struct buf *ret, struct errtext *reterr);
err ballot_job_finish(const struct public_run *run, struct buf *ret, struct errtext *reterr);

#endif
