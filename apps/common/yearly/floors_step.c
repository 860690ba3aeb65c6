/* Agrees to the next retention floors for the profile's parties. */
#include "apps/common/yearly/yearly.h"

/* Rows are deleted only if each reader's floor has reached this one, and a floor cannot be lowered.
 * So one that passed a reader with a longer period would stop all deletions. */
static int32_t limit_by_readers(const struct given *g, const struct survey *survey,
                                const struct surveyed *c, int32_t limit)
{
    for (const struct surveyed *reader = survey->at; reader < c; reader++) {
        if (!survey_reads(reader, c) || yearly_ignores_reader(g, reader)) {
            continue;
        }
        for (size_t i = 0; i < reader->floors.count; i++) {
            const int32_t day = reader->floors.at[i].proposed;
            if (day != NO_DAY && day < limit) {
                limit = day;
            }
        }
    }
    return limit;
}

void floors_step_propose(const struct given *g, const struct survey *survey, int32_t limit,
                         uint64_t now_ns)
{
    for (struct surveyed *c = survey->at; c < survey->at + survey->count; c++) {
        if (c->floors.count > 0) {
            floors_propose(&c->law, limit_by_readers(g, survey, c, limit), now_ns, &c->floors);
        }
    }
}

static void wait_for_deciders(struct yearly *y, const struct yearly_contract *c,
                              const struct floor *floor, const json_t *missing)
{
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(floor->proposed, day);
    yearly_tell(y, "waits", c, "%s must agree to the floor %s, with `concordat retention run`",
                yearly_join(y, missing), day);
}

/* A hold freezes her floor only in the contracts that know of it, so no floor passes one that does
 * not yet. */
static err raise_floor(struct yearly *y, const struct yearly_contract *c, struct floor *floor)
{
    const struct floor_request request = {&c->is->law, y->is_preview, c->waits_for_holds};
    json_t *missing = json_array();
    json_t *report =
        json_pack("{ss so so so}", "kind", floor->kind, "previous", yearly_day_json(floor->present),
                  "proposed", yearly_day_json(floor->proposed), "waits_for", missing);
    json_array_append_new(json_object_get(c->report, "floors"), report);
    const err e =
        floor->proposed > floor->present ? floors_agree(&request, floor, missing) : err_ok();
    json_object_set_new(report, "floor", yearly_day_json(floor->present));
    if (!failed(e) && json_array_size(missing) > 0) {
        wait_for_deciders(y, c, floor, missing);
    }
    return e;
}

static void note_lowered(struct yearly *y, const struct yearly_contract *c,
                         const struct floor *floor)
{
    const char *given = given_value(y->given, "before");
    int32_t before = NO_DAY;
    if (given != NULL && rules_day_parse(bytes_text(given), &before) && floor->proposed < before) {
        yearly_tell(y, "notes", c,
                    "the floor of %s stays behind --before %s, which its retention period, or that "
                    "of a contract that reads it, does not allow",
                    floor->kind, given);
    }
}

err floors_step(struct yearly *y, struct yearly_contract *c)
{
    for (struct floor *floor = c->floors.at; floor < c->floors.at + c->floors.count; floor++) {
        struct retention_floors
            found; /* others may have raised it while the user read the preview */
        TRY(retention_read_floors(&c->is->law, floor->kind, &found));
        floor->present = found.latest;
        if (floor->proposed <= floor->present) {
            floor->proposed = floor->present;
        }
        note_lowered(y, c, floor);
        TRY(raise_floor(y, c, floor));
    }
    return err_ok();
}
