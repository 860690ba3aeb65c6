/* Each producer supplies in proportion to her production. So a consumer has the same coefficient
 * for all of them: her share, divided by what they produce together. */
#include "apps/energy/import/recorded_days.h"
#include "apps/energy/keys/key_table.h"
#include "rules/host/lookup.h"

static bool takes_part(const struct point_row *point, int32_t day)
{
    return spans_overlap(point->days, (struct span){day, day + 1});
}

static bool has_gap(const struct recorded_day *d, const struct recorded_meter *meter)
{
    for (size_t i = 0; meter != NULL && i < d->slot_count; i++) {
        if (meter->slots[i].energy == CURVE_NONE) {
            return true;
        }
    }
    return meter == NULL;
}

/* A gap changes everybody's share. */
static void check_complete(const struct key_request *r, const struct key_table *t,
                           const struct recorded_day *d, struct bytes date)
{
    void (*report)(struct findings *, const struct place *, struct bytes, const char *, ...) =
        r->allows_gaps ? find_note : find_fault;
    const char *remedy = r->allows_gaps
                             ? "they count as zero"
                             : "import them, or let them count as zero with --allow-gaps";
    for (const struct point_row *point = r->points->first; point != NULL; point = point->next) {
        if (!takes_part(point, d->day) || !has_gap(d, recorded_day_find(d, point->name))) {
            continue;
        }
        if (d->meter_count == 0) {
            report(r->findings, NULL, date, "readings are missing on these days; %s", remedy);
            return;
        }
        const struct key_column *column = map_get(&t->by_meter, bytes_text(point->name));
        report(r->findings, NULL, date, "readings of meter %s are missing on these days; %s",
               column->number, remedy);
    }
}

static void add_meter(const struct key_request *r, struct key_table *t,
                      const struct recorded_day *d, const struct recorded_meter *meter)
{
    const struct point_row *point = map_get(&r->points->by_name, bytes_text(meter->name));
    const struct key_column *column = map_get(&t->by_meter, bytes_text(meter->name));
    const size_t first = (size_t)((d->midnight_s - t->start_s) / KEY_SLOT_S);
    require(first + d->slot_count <= t->slot_count);
    for (size_t i = 0; i < d->slot_count; i++) {
        const int64_t mwh = meter->produces ? meter->slots[i].energy : meter->slots[i].local;
        if (mwh <= 0) {
            continue;
        }
        if (point == NULL || !takes_part(point, d->day)) {
            find_fault(r->findings, NULL, bytes_text(meter->name),
                       "this meter has readings outside its membership; import the meter files "
                       "again");
            return;
        }
        column->values[first + i] += mwh;
        t->totals[first + i] += meter->produces ? mwh : 0;
    }
}

static err add_day(const struct key_request *r, struct key_table *t, struct recorded_day *d)
{
    char text[CIVIL_DATE_TEXT_MAX];
    const struct bytes date = bytes_of(text, civil_day_print(d->day, text));
    if (d->is_unsettled) {
        find_fault(r->findings, NULL, date,
                   "these days are not settled; run `concordat community settle %s`", r->law->name);
        return err_ok();
    }
    if (d->is_allocated) {
        find_fault(r->findings, NULL, date,
                   "these days have the grid operator's shares instead of the contract's; write "
                   "the keys before importing those, or use a layout of a static key");
        return err_ok();
    }
    TRY(recorded_day_read_meters(d));
    check_complete(r, t, d, date);
    for (size_t i = 0; i < d->meter_count; i++) {
        add_meter(r, t, d, d->meters[i]);
    }
    return err_ok();
}

/* Retention may have forgotten a producer's readings, and kept those of a member under a hold. */
static void check_totals(const struct key_request *r, const struct key_table *t)
{
    for (size_t slot = 0; slot < t->slot_count; slot++) {
        int64_t shared = 0;
        for (const struct key_column *c = t->columns; c < t->columns + t->column_count; c++) {
            shared += c->produces ? 0 : c->values[slot];
        }
        if (shared > t->totals[slot]) {
            find_fault(r->findings, NULL, bytes_of(NULL, 0),
                       "the shares exceed the recorded production, since some readings of this "
                       "month are forgotten; its keys cannot be written any more");
            return;
        }
    }
}

static err explain_denial(const struct key_request *r, err e)
{
    const struct bytes grid = rules_party_in_role(law_today(r->law), bytes_text("grid"));
    return err_wrapf(&r->law->session->why, e,
                     "dynamic keys need each meter's quarter-hours, which only %.*s reads; use its "
                     "profile, or a layout of a static key",
                     (int)grid.size, (const char *)grid.data);
}

err key_table_read_shares(const struct key_request *r, struct key_table *t)
{
    const struct rules_program *earliest = NULL;
    TRY(law_in_force(r->law, CIVIL_DAY_MIN, &earliest));
    const int32_t founded = rules_program_facts(earliest)->effective;
    const int32_t end = t->first_day + t->day_count;
    if (founded >= end) {
        return err_fail(&r->law->session->why, ERR_INVALID, "%s begins after this month",
                        r->law->name);
    }
    for (int32_t day = founded > t->first_day ? founded : t->first_day; day < end; day++) {
        struct recorded_day d;
        err e = recorded_day_open(r->law, day, &d);
        if (!failed(e)) {
            e = add_day(r, t, &d);
        }
        recorded_day_done(&d);
        TRY(err_is(e, ERR_DENIED) ? explain_denial(r, e) : e);
    }
    if (r->findings->fault_count == 0) {
        check_totals(r, t);
    }
    return err_ok();
}
