#include "clients/core/mail_state.h"

#include <time.h>

#include "base/require.h"

enum {
    SILENCE_GRACE_S = 300, /* beyond two intervals: a relay may take minutes to time out */
    FAILING_S_MAX = 3600,  /* greylisting passes within that time */
};

static json_int_t number(const json_t *object, const char *member)
{
    return json_integer_value(json_object_get(object, member));
}

static json_t *count_json(const json_t *file, const char *member)
{
    const bool is_known = json_is_integer(json_object_get(file, member));
    return is_known && number(file, member) >= 0 ? json_integer(number(file, member)) : json_null();
}

static json_t *age_json(const json_t *file, const char *member)
{
    const json_int_t then = number(file, member);
    const json_int_t now = time(NULL);
    return then <= 0 ? json_null() : json_integer(now > then ? now - then : 0);
}

json_t *mail_state_new(const json_t *file)
{
    static const char *const COUNTS[] = {"interval_s",       "waiting",          "by_post",
                                         "warnings_waiting", "warnings_by_post", "warnings_failed"};
    json_t *state =
        json_pack("{so so so so}", "silent_s", age_json(file, "alive"), "round_age_s",
                  age_json(file, "round_ended"), "oldest_age_s", age_json(file, "oldest_queued"),
                  "failing_s", age_json(file, "failing_since"));
    for (size_t i = 0; i < sizeof COUNTS / sizeof *COUNTS; i++) {
        json_object_set_new(state, COUNTS[i], count_json(file, COUNTS[i]));
    }
    return state;
}

json_t *mail_state_read(const char *path)
{
    json_t *file = json_load_file(path, 0, NULL);
    json_t *state = mail_state_new(file);
    json_decref(file);
    return state;
}

bool mail_has_problem(const json_t *state, enum mail_problem problem)
{
    if (problem == MAIL_STOPPED) {
        return !json_is_integer(json_object_get(state, "silent_s")) ||
               number(state, "silent_s") / 2 - SILENCE_GRACE_S / 2 > number(state, "interval_s");
    }
    return problem == MAIL_STUCK ? number(state, "failing_s") > FAILING_S_MAX
                                 : number(state, "warnings_failed") > 0;
}

const char *mail_problem_code(enum mail_problem problem)
{
    static const char *const CODES[] = {"mail-stopped", "mail-stuck", "mail-warning-failed"};
    require(problem < MAIL_PROBLEM_COUNT);
    return CODES[problem];
}
