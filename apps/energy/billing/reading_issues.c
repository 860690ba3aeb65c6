#include "apps/energy/billing/reading_issues.h"

#include "cli/common/session.h"

static const char *const CODES[READING_ISSUES] = {
    [READING_GAPS] = "gaps", [READING_SUBSTITUTES] = "substitutes", [READING_OUTSIDE] = "outside"};

static const char *const TEXTS[READING_ISSUES] = {
    [READING_GAPS] = "missing readings",
    [READING_SUBSTITUTES] = "estimated or provisional readings",
    [READING_OUTSIDE] = "readings outside the membership"};

static json_t *day_json(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return json_stringn(text, civil_day_print(day, text));
}

void reading_issues_append(const struct seller_member *member, json_t *all)
{
    for (const struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        for (size_t i = 0; i < READING_ISSUES; i++) {
            const struct seller_days *days = &meter->issues[i];
            if (days->count > 0) {
                json_array_append_new(
                    all, json_pack("{ss ss ss si so so}", "party", member->party, "meter",
                                   meter->name, "issue", CODES[i], "days", days->count, "first",
                                   day_json(days->first), "last", day_json(days->last)));
            }
        }
    }
}

static const char *text_of(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

void reading_issues_print(const json_t *all)
{
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        const json_int_t days = json_integer_value(json_object_get(one, "days"));
        size_t issue = 0;
        while (strcmp(CODES[issue], text_of(one, "issue")) != 0) {
            issue++;
        }
        complain(EXIT_DONE, "%s, meter %s: %s on %lld day%s, %s..%s", text_of(one, "party"),
                 text_of(one, "meter"), TEXTS[issue], (long long)days, days == 1 ? "" : "s",
                 text_of(one, "first"), text_of(one, "last"));
    }
}
