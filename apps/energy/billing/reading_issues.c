#include "apps/energy/billing/reading_issues.h"

#include "apps/formats/text/day_text.h"
#include "base/scoped.h"
#include "cli/common/session.h"
#include "input/json_access.h"

enum { RANGES_BYTES_MAX = 256 };

static const char *const CODES[READING_ISSUES] = {[READING_GAPS] = "gaps",
                                                  [READING_SUBSTITUTES] = "substitutes",
                                                  [READING_OUTSIDE] = "outside",
                                                  [READING_IDLE] = "idle"};

static const char *const TEXTS[READING_ISSUES] = {
    [READING_GAPS] = "missing readings",
    [READING_SUBSTITUTES] = "estimated or provisional readings",
    [READING_OUTSIDE] = "readings outside the membership",
    [READING_IDLE] = "no production"};

static json_t *ranges_json(const struct seller_days *days)
{
    json_t *ranges = json_array();
    for (int32_t i = 0; i < days->range_count && i < SELLER_RANGES_MAX; i++) {
        json_array_append_new(ranges,
                              json_pack("{so so}", "first", day_to_json(days->ranges[i].first),
                                        "last", day_to_json(days->ranges[i].last)));
    }
    return ranges;
}

void reading_issues_append(const struct seller_member *member, json_t *all)
{
    for (const struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        for (size_t i = 0; i < READING_ISSUES; i++) {
            const struct seller_days *days = &meter->issues[i];
            if (days->count > 0) {
                json_array_append_new(
                    all, json_pack("{ss ss ss si so so so sb}", "party", member->party, "meter",
                                   meter->name, "issue", CODES[i], "days", days->count, "first",
                                   day_to_json(days->first), "last", day_to_json(days->last),
                                   "ranges", ranges_json(days), "excused", meter->excused));
            }
        }
    }
}

/* "2026-05-15..2026-05-31, 2026-06-30" */
static void print_ranges(const json_t *issue, struct buf *out)
{
    const json_t *ranges = json_object_get(issue, "ranges");
    const char *last = "";
    for (size_t i = 0; i < json_array_size(ranges); i++) {
        const char *first = json_get_text_or_null(json_array_get(ranges, i), "first");
        last = json_get_text_or_null(json_array_get(ranges, i), "last");
        buf_printf(out, "%s%s", i > 0 ? ", " : "", first);
        if (strcmp(first, last) != 0) {
            buf_printf(out, "..%s", last);
        }
    }
    if (strcmp(last, json_get_text_or_null(issue, "last")) != 0) {
        buf_printf(out, " and more until %s", json_get_text_or_null(issue, "last"));
    }
}

void reading_issues_print(const json_t *all, void (*report)(const char *fmt, ...))
{
    JSON_EACH (one, all) {
        const json_int_t days = json_get_int(one, "days");
        size_t issue = 0;
        while (strcmp(CODES[issue], json_get_text_or_null(one, "issue")) != 0) {
            issue++;
        }
        SCOPED(buf) ranges = buf_empty(RANGES_BYTES_MAX);
        print_ranges(one, &ranges);
        (json_get_bool(one, "excused") ? report_note : report)(
            "%s, meter %s: %s on %lld day%s, %.*s", json_get_text_or_null(one, "party"),
            json_get_text_or_null(one, "meter"), TEXTS[issue], (long long)days,
            days == 1 ? "" : "s", (int)ranges.size, (const char *)ranges.data);
    }
}
