#include "cli/common/query_options.h"

#include <string.h>

bool reading_account(const char *text, struct account *ret)
{
    const char *slash = strchr(text, '/');
    if (slash == NULL || slash == text || slash[1] == '\0') {
        complain(EXIT_USAGE, "an account is CONTRACT/FAMILY[KEYS], not '%s'", text);
        return false;
    }
    ret->contract = bytes_of(text, (size_t)(slash - text));
    ret->place = bytes_text(slash + 1);
    return true;
}

bool reading_keys(const struct given *g, struct bytes place, struct bytes ret[RULES_KEYS_MAX],
                  size_t *ret_count)
{
    size_t count = 0;
    for (; count < RULES_KEYS_MAX && given_each(g, "key", count) != NULL; count++) {
        ret[count] = bytes_text(given_each(g, "key", count));
    }
    if (given_each(g, "key", count) != NULL) {
        complain(EXIT_USAGE, "--key: nothing has more than %d keys", RULES_KEYS_MAX);
        return false;
    }
    if (count > 0 && memchr(place.data, '[', place.size) != NULL) {
        complain(EXIT_USAGE, "--key: give all keys so, and none in brackets or by --prefix");
        return false;
    }
    *ret_count = count;
    return true;
}

/* ---- times ---- */

/* From 1, as 0 would be no bound; no block has a time before that or at the greatest one. */
static uint64_t nanoseconds(struct civil_time t)
{
    if (t.seconds >= (int64_t)(UINT64_MAX / NS_PER_S)) {
        return UINT64_MAX;
    }
    const uint64_t ns = t.seconds < 0 ? 0 : (uint64_t)t.seconds * NS_PER_S + t.nanos;
    return ns == 0 ? 1 : ns;
}

/* Years whose summer time is not known lie before or after every ledger: UTC does for them. */
static struct civil_time day_start(int32_t day, struct civil_zone zone)
{
    struct civil_time start = {.seconds = (int64_t)day * 86400};
    struct civil_time local;
    return civil_day_valid(day) && civil_day_midnight(day, zone, &local) == NUM_OK ? local : start;
}

/* Of a day: its start, so many days later. */
static bool time_read(const struct given *g, const char *option, int32_t later,
                      struct civil_zone zone, uint64_t *ret_ns)
{
    const char *text = given_value(g, option);
    struct civil_time time;
    int32_t day = 0;
    if (text == NULL) {
        *ret_ns = 0;
    } else if (civil_day_parse(bytes_text(text), &day) == NUM_OK) {
        *ret_ns = nanoseconds(day_start(day + later, zone));
    } else if (civil_time_parse(bytes_text(text), &time) == NUM_OK) {
        *ret_ns = nanoseconds(time);
    } else {
        complain(EXIT_USAGE,
                 "--%s: a day such as 2026-07-01, or a time with its zone such as "
                 "2026-07-01T08:30:00+02:00; not '%s'",
                 option, text);
        return false;
    }
    return true;
}

bool reading_times(const struct given *g, struct civil_zone zone, uint64_t *ret_from_ns,
                   uint64_t *ret_until_ns)
{
    return time_read(g, "since", 0, zone, ret_from_ns) &&
           time_read(g, "until", 1, zone, ret_until_ns);
}
