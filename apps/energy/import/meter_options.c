#include "apps/energy/import/meter_options.h"

#include <string.h>

#include "apps/energy/import/member_points.h"
#include "base/clock.h"
#include "cli/common/findings_report.h"

bool meter_given_word(const struct given *g, const char *option, const char *first,
                      const char *second, int *ret)
{
    const char *value = given_value(g, option);
    *ret = value == NULL ? 0 : strcmp(value, first) == 0 ? 1 : 2;
    if (*ret == 2 && strcmp(value, second) != 0) {
        complain(EXIT_USAGE, "--%s is %s%s%s, not '%s'", option, first,
                 second[0] == '\0' ? "" : " or ", second, value);
        return false;
    }
    return true;
}

static bool read_points(const char *path, const char *contract, struct points_list *ret)
{
    struct findings findings = {0};
    if (member_points_read(path, contract, true, ret, &findings)) {
        findings_done(&findings); /* meter_given_members reports them */
        return true;
    }
    findings_done(&findings);
    points_read(path, ret, &findings);
    return findings_report(&findings);
}

bool meter_given_members(const struct given *g, bool per_meter, struct meter_given *m)
{
    const char *path = given_value(g, "points");
    struct findings findings = {0};
    struct points_list points = {0};
    if (path != NULL && member_points_read(path, g->contract, per_meter, &points, &findings)) {
        points_done(&m->points);
        m->points = points;
        m->options.known = points.known;
        m->options.known_count = points.count;
    }
    return findings_report(&findings);
}

bool meter_given_read(const struct given *g, struct meter_given *ret)
{
    struct errtext why;
    int stamped = 0;
    int dates = 0;
    int decimal = 0;
    int steps = 0;
    int consumption = 0;
    uint64_t minutes = 0;
    *ret = (struct meter_given){0};
    if (!meter_given_word(g, "stamped", "start", "end", &stamped) ||
        !meter_given_word(g, "dates", "dmy", "mdy", &dates) ||
        !meter_given_word(g, "decimal", "point", "comma", &decimal) ||
        !meter_given_word(g, "steps", "split", "", &steps) ||
        !meter_given_word(g, "consumption", "net", "gross", &consumption) ||
        !given_number(g, "step", 1, 60, &minutes)) {
        return false;
    }
    ret->options = (struct meter_options){.unit = given_value(g, "unit"),
                                          .zone = given_value(g, "zone"),
                                          .stamped = (enum meter_stamped)stamped,
                                          .dates = (enum meter_dates)dates,
                                          .decimal = (enum meter_decimal)decimal,
                                          .meter = given_value(g, "meter-id"),
                                          .step_s = (int64_t)minutes * 60,
                                          .sizes_are_right = given_has(g, "plausible"),
                                          .split_steps = given_has(g, "steps"),
                                          .consumption = (enum meter_consumption)consumption,
                                          .now_s = clock_system().wall_ns(NULL) / NS_PER_S};
    size_t left_out = 0;
    while ((ret->left_out[left_out] = given_each(g, "leave-out", left_out)) != NULL) {
        left_out++;
    }
    ret->options.left_out = ret->left_out;
    ret->options.left_out_count = left_out;
    ret->shared_files = given_all(g, "allocation-files");
    ret->rest_files = given_all(g, "rest-files");
    ret->options.shared_files =
        (struct meter_patterns){ret->shared_files.items, ret->shared_files.count};
    ret->options.rest_files = (struct meter_patterns){ret->rest_files.items, ret->rest_files.count};
    err e = meter_options_check(&ret->options, &why);
    if (failed(e)) {
        complain_err(e, &why);
        return false;
    }
    const char *points = given_value(g, "points");
    const char *contract = g->contract != NULL ? g->contract : "community"; /* for --print */
    if (points != NULL && !read_points(points, contract, &ret->points)) {
        meter_given_done(ret);
        return false;
    }
    ret->options.known = ret->points.known;
    ret->options.known_count = ret->points.count;
    return true;
}

void meter_given_done(struct meter_given *m)
{
    points_done(&m->points);
    *m = (struct meter_given){0};
}
