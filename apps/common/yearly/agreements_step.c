/* Ends the care agreements of people who died or left before the floor. An agreement's retention
 * period begins on its last day, and most have none.
 *
 * A funder does not read the budgets of another, which may pay under the same agreement. So the
 * care contract says who has left. The last day lies after all days that could be paid. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/hold_events.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

struct ending {
    struct yearly *y;
    struct yearly_contract *documents;
    int32_t floor; /* the earliest of those that the care contracts allow */
    json_t *old;   /* by id: the first day of the newest wording */
};

/* Whether it is a care contract that reads these agreements. */
static bool pays_under(const struct surveyed *care, const struct surveyed *documents)
{
    return survey_reads(care, documents) && care->floors.count > 0 &&
           rules_program_event_find(law_today(&care->law), bytes_text("grant")) != NULL;
}

static int32_t floor_of_care(const struct yearly *y, const struct surveyed *documents)
{
    int32_t floor = CIVIL_DAY_MAX;
    for (const struct surveyed *is = y->survey->at; is < y->survey->at + y->survey->count; is++) {
        if (pays_under(is, documents) && is->floors.at[0].proposed < floor) {
            floor = is->floors.at[0].proposed;
        }
    }
    return floor == CIVIL_DAY_MAX ? NO_DAY : floor;
}

/* A care contract that cannot tell who has left, or NULL. */
static const struct surveyed *outdated_care(const struct ending *e)
{
    const struct survey *survey = e->y->survey;
    for (const struct surveyed *is = survey->at; is < survey->at + survey->count; is++) {
        if (pays_under(is, e->documents->is) &&
            rules_program_event_find(law_today(&is->law), bytes_text("check_departure")) == NULL) {
            return is;
        }
    }
    return NULL;
}

static void on_agreement(void *ctx, struct table_row *row)
{
    const struct ending *e = ctx;
    const int32_t first_day = field_day(row, "from");
    const bool has_ended =
        json_is_string(json_object_get(row->fields, "until")) && field_day(row, "until") < e->floor;
    if (first_day < e->floor && !has_ended) {
        json_set_int(e->old, field_text(row, "id"), first_day);
    }
}

static struct hold_event closing(const struct ending *e, const char *funder, const char *id,
                                 int32_t last_day)
{
    return (struct hold_event){&e->documents->is->law, funder, "close_agreement",
                               json_pack("{ss so}", "id", id, "until", yearly_day_json(last_day))};
}

/* Whether its holder had left by that day, and the funder may end the agreement. */
static err may_end(const struct ending *e, const char *funder, const char *id, int32_t last_day,
                   bool *ret)
{
    const struct survey *survey = e->y->survey;
    *ret = true;
    for (struct surveyed *is = survey->at; is < survey->at + survey->count && *ret; is++) {
        if (pays_under(is, e->documents->is)) {
            json_t *arguments =
                json_pack("{ss so}", "agreement_id", id, "until", yearly_day_json(last_day));
            TRY(hold_event_try((struct hold_event){&is->law, funder, "check_departure", arguments},
                               ret));
        }
    }
    return *ret ? hold_event_try(closing(e, funder, id, last_day), ret) : err_ok();
}

/* Usually she left in the last year before the floor. The year before it is for those who left
 * earlier, whose agreements then go as soon as their budgets. */
static err end_agreement(const struct ending *e, const char *id, int32_t first_day, bool *ret_ended)
{
    const json_t *funders = e->documents->is->funders;
    const int32_t last_days[] = {e->floor - 1 - civil_day_of_year(e->floor - 1), e->floor - 1};
    *ret_ended = false;
    for (size_t d = 0; d < sizeof last_days / sizeof *last_days; d++) {
        for (size_t i = 0; i < json_array_size(funders) && first_day <= last_days[d]; i++) {
            const char *funder = json_string_value(json_array_get(funders, i));
            TRY(may_end(e, funder, id, last_days[d], ret_ended));
            if (*ret_ended) {
                return e->y->is_preview
                           ? err_ok()
                           : hold_event_submit(closing(e, funder, id, last_days[d]), NULL);
            }
        }
    }
    return err_ok();
}

static err end_old_agreements(struct ending *e)
{
    struct yearly *y = e->y;
    const struct table_scan scan = {
        e->documents->is->law.programs[0], "agreement", NULL, ROWS_OPTIONAL, on_agreement, e};
    struct rows rows;
    TRY(rows_for_each(y->session, &scan, false, &rows));
    const struct surveyed *outdated = outdated_care(e);
    if (outdated != NULL && json_object_size(e->old) > 0) {
        yearly_tell(y, "notes", e->documents,
                    "agreements without a last day stay, also of people who have died or left, "
                    "until `concordat care apply` has upgraded %s",
                    outdated->name);
        return err_ok();
    }
    json_t *total = json_object_get(y->report, "agreements_ended");
    for (void *at = json_object_iter(e->old); at != NULL; at = json_object_iter_next(e->old, at)) {
        const int32_t first_day = (int32_t)json_integer_value(json_object_iter_value(at));
        bool has_ended = false;
        arena_reset(&y->session->arena);
        TRY(end_agreement(e, json_object_iter_key(at), first_day, &has_ended));
        json_integer_set(total, json_integer_value(total) + has_ended);
    }
    return err_ok();
}

err agreements_step(struct yearly *y, struct yearly_contract *c)
{
    if (json_array_size(c->is->funders) == 0) {
        return err_ok();
    }
    struct ending ending = {y, c, floor_of_care(y, c->is), json_object()};
    const err e = ending.floor == NO_DAY ? err_ok() : end_old_agreements(&ending);
    json_decref(ending.old);
    return e;
}
