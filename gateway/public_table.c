#include "gateway/public_table.h"

#include <jansson.h>

#include "gateway/ballot_jobs.h"

static bool offers_check(const struct gateway *g, const struct public_job *job)
{
    return issuer_offers(&g->issuer, job->variant);
}

static struct issuer_check check_of(const struct public_run *run)
{
    return (struct issuer_check){run->job->variant, run->body, run->result};
}

static err prepare_check(const struct public_run *run, struct buf *ret, struct errtext *reterr)
{
    return issuer_prepare(&run->gateway->issuer, check_of(run), ret, reterr);
}

static err finish_check(const struct public_run *run, struct buf *ret, struct errtext *reterr)
{
    return issuer_finish(&run->gateway->issuer, check_of(run), ret, reterr);
}

/* clang-format off */
/* Never --local: a node that is cut off may have missed a revocation. */
static const struct job DRY_RUN = {"simulate", JOB_ANYBODY,
                                   "submit --dry-run --json --deadline 10", {
    {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    {"event", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    {"as", JOB_PARTY, JOB_NEEDED},
    {"arg", JOB_TEXT, JOB_NEEDED},
    {"node", JOB_TEXT, JOB_NEEDED},
}};
/* clang-format on */

static const struct public_job JOBS[] = {
    {"ballot-status", BALLOT_QUERY_BYTES_MAX, &BALLOT_JOB, 0, ballot_job_is_offered,
     ballot_job_prepare, ballot_job_finish},
    {"ballot-cast", BALLOT_CAST_BYTES_MAX, &BALLOT_JOB, 0, ballot_job_is_offered,
     ballot_job_prepare, ballot_job_finish},
    {"ballot-archive", BALLOT_QUERY_BYTES_MAX, &BALLOT_JOB, 0, ballot_job_is_offered,
     ballot_job_prepare, ballot_job_finish},
    {"credential", CREDENTIAL_REQUEST_BYTES_MAX, &DRY_RUN, CREDENTIAL_MANDATE, offers_check,
     prepare_check, finish_check},
    {"document-status", CREDENTIAL_REQUEST_BYTES_MAX, &DRY_RUN, CREDENTIAL_DOCUMENT, offers_check,
     prepare_check, finish_check},
};

const struct public_job *public_table_find(const struct gateway *g, struct bytes name)
{
    for (size_t i = 0; i < sizeof JOBS / sizeof *JOBS; i++) {
        if (bytes_equal(name, bytes_text(JOBS[i].name)) && JOBS[i].is_offered(g, &JOBS[i])) {
            return &JOBS[i];
        }
    }
    return NULL;
}

void public_table_list(const struct gateway *g, json_t *names)
{
    for (size_t i = 0; i < sizeof JOBS / sizeof *JOBS; i++) {
        if (JOBS[i].is_offered(g, &JOBS[i])) {
            json_array_append_new(names, json_string(JOBS[i].name));
        }
    }
}
