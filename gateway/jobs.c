#include "gateway/jobs.h"

/* clang-format off */
static const struct job JOBS[] = {
    {"key-add", JOB_REGISTRAR, "key add --json", {
        {"party", JOB_PARTY, JOB_ARGUMENT | JOB_NEEDED},
        {"key", JOB_KEY, JOB_NEEDED},
    }},
    {"key-revoke", JOB_REGISTRAR, "key revoke --json", {
        {"party", JOB_PARTY, JOB_ARGUMENT | JOB_NEEDED},
        {"key", JOB_KEY, JOB_NEEDED},
    }},
    {"proposal", JOB_ANYBODY, "proposal show --json --no-trial", {
        {"number", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    }},
    {"bill", JOB_ANYBODY, "bill --json --out out", {
        {"contract", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"month", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
        {"member", JOB_PARTY, JOB_NEEDED},
        {"lang", JOB_WORD, JOB_NEEDED},
    }},
};
/* clang-format on */

const struct job *jobs_at(size_t index)
{
    return index < sizeof JOBS / sizeof *JOBS ? &JOBS[index] : NULL;
}

const struct job *jobs_find(struct bytes name)
{
    size_t i = 0;
    while (jobs_at(i) != NULL && !bytes_equal(name, bytes_text(JOBS[i].name))) {
        i++;
    }
    return jobs_at(i);
}

bool job_takes(const struct job *job, enum job_kind kind)
{
    const struct job_input *in = job->inputs;
    while (in->name != NULL && in->kind != kind) {
        in++;
    }
    return in->name != NULL;
}
