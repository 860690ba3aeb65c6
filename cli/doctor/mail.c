/* The mail service, which checks its own configuration and reports its queue. */
#include "cli/doctor/tool.h"
#include "cli/doctor/verdict.h"
#include "input/json_access.h"

/* -P: never a package in the working directory. */
static struct tool_result run_mail(struct doctor *d, const char *config, const char *option)
{
    return doctor_run(
        d, (const char *[]){"python3", "-P", "-m", "concordat", "mail", config, option, NULL}, 0);
}

static bool check_access(struct doctor *d, const char *config)
{
    static const char *const CHECKS[] = {"--connect", "--check"};
    for (size_t i = 0; i < sizeof CHECKS / sizeof *CHECKS; i++) {
        const struct tool_result r = run_mail(d, config, CHECKS[i]);
        if (r.exit != 0) {
            diagnosis_add(doctor_part(d, "mail"), DIAGNOSIS_PROBLEM,
                          "correct this, and run `systemctl restart concordat-mail`", "%s",
                          r.error);
            return false;
        }
    }
    return true;
}

/* A service that a timer runs looks stopped unless `interval_s` says so. That is no problem while
 * nothing waits. Returns whether it has added a finding. */
static bool add_problems(struct doctor *d, const json_t *state)
{
    const bool is_idle = json_get_int(state, "waiting") == 0;
    const size_t before = json_array_size(d->findings);
    for (enum mail_problem p = 0; p < MAIL_PROBLEM_COUNT; p++) {
        char text[VERDICT_MAIL_SIZE];
        if (mail_has_problem(state, p)) {
            diagnosis_add(doctor_part(d, "mail"),
                          p == MAIL_STOPPED && is_idle ? DIAGNOSIS_SKIPPED : DIAGNOSIS_PROBLEM,
                          verdict_mail_remedy(p), "the mail service %s",
                          verdict_mail_problem(state, p, text));
        }
    }
    return json_array_size(d->findings) > before;
}

/* It passes by itself, so only `doctor` tells at once; monitoring waits until mail is stuck. */
static bool add_limit(struct doctor *d, const json_t *file, const json_t *state)
{
    char queue[VERDICT_MAIL_SIZE];
    if (json_get_int(file, "limited_since") <= 0) {
        return false;
    }
    diagnosis_add(doctor_part(d, "mail"), DIAGNOSIS_PROBLEM,
                  "sending resumes by itself; the service's `--queue` shows the relay's answer. If "
                  "this recurs, have the relay's limit raised",
                  "the relay's sending limit has paused the mail service; %s",
                  verdict_mail_queue(state, queue));
    return true;
}

void doctor_check_mail(struct doctor *d, const char *config)
{
    static const char ACCEPTED[] = "the relay and the ledger accept the mail service";
    const struct diagnosis mail = doctor_part(d, "mail");
    const bool has_access = check_access(d, config);
    const struct tool_result r = run_mail(d, config, "--status");
    json_auto_t *file = r.exit == 0 ? json_loads(r.output, 0, NULL) : NULL;
    json_auto_t *state = mail_state_new(file);
    const bool has_run = json_object_size(file) > 0;
    const bool has_problems = has_run && (add_problems(d, state) || add_limit(d, file, state));
    char queue[VERDICT_MAIL_SIZE];
    if (has_access && file == NULL) {
        diagnosis_add(mail, DIAGNOSIS_SKIPPED, "run as root, with python3-concordat up to date",
                      "%s, but its queue cannot be read: %s", ACCEPTED, r.error);
    } else if (has_access && !has_problems) {
        diagnosis_add(mail, DIAGNOSIS_OK, NULL, "%s; %s", ACCEPTED,
                      has_run ? verdict_mail_queue(state, queue) : "it has not reported yet");
    }
}
