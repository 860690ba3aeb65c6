#include "apps/common/retention/floors.h"

#include <stdio.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/offline.h"
#include "apps/common/retention/retention.h"
#include "base/require.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/tools/retention.h"

enum { PERIOD_YEARS_MAX = 200 }; /* ends the search in a contract that allows no floor */

err floors_read(const struct law *law, struct floors *ret)
{
    const struct rules_retention_kinds kinds = rules_retention_kinds(law_today(law));
    if (kinds.count > FLOOR_KINDS_MAX) {
        return err_fail(&law->session->why, ERR_LIMIT, "%s has more than %d kinds of floors",
                        law->name, FLOOR_KINDS_MAX);
    }
    ret->count = kinds.count;
    for (size_t i = 0; i < kinds.count; i++) {
        struct floor *floor = &ret->at[i];
        struct retention_floors found;
        snprintf(floor->kind, sizeof floor->kind, "%.*s", (int)kinds.words[i].size,
                 (const char *)kinds.words[i].data);
        TRY(retention_read_floors(law, floor->kind, &found));
        floor->present = found.latest;
        floor->proposed = found.latest;
    }
    return err_ok();
}

const struct floor *floors_find(const struct floors *floors, const char *kind)
{
    for (size_t i = 0; i < floors->count; i++) {
        if (strcmp(floors->at[i].kind, kind) == 0) {
            return &floors->at[i];
        }
    }
    return NULL;
}

json_t *floors_deciders(const struct law *law)
{
    return floors_deciders_in(law_today(law));
}

json_t *floors_deciders_in(const struct rules_program *program)
{
    const struct rules_event_facts *raise =
        rules_program_event_find(program, bytes_text("raise_floor"));
    json_t *deciders = json_array();
    for (size_t i = 0; raise != NULL && i < raise->signer_count; i++) {
        size_t first = 0;
        while (!bytes_equal(raise->signers[first], raise->signers[i])) {
            first++;
        }
        if (first == i) {
            json_array_append_new(deciders, json_stringn((const char *)raise->signers[i].data,
                                                         raise->signers[i].size));
        }
    }
    return deciders;
}

static json_t *arguments_of(const char *kind, int32_t before)
{
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(before, day);
    return json_pack("{ss ss}", "kind", kind, "before", day);
}

/* ---- proposing ---- */

static int32_t new_year_before(int32_t day)
{
    return day - civil_day_of_year(day - 1);
}

/* Only the contract knows its period and its other conditions, so it is asked. */
void floors_propose(const struct law *law, int32_t limit, uint64_t now_ns, struct floors *floors)
{
    struct offline offline;
    offline_init(&offline, law_today(law), now_ns);
    for (struct floor *floor = floors->at; floor < floors->at + floors->count; floor++) {
        int32_t day = limit;
        for (int years = 0; years < PERIOD_YEARS_MAX && day > CIVIL_DAY_MIN; years++) {
            if (offline_accepts(&offline, "raise_floor", floors_deciders(law),
                                arguments_of(floor->kind, day))) {
                floor->proposed = day > floor->present ? day : floor->present;
                break;
            }
            day = new_year_before(day);
        }
    }
    offline_done(&offline);
}

/* ---- agreeing ---- */

struct consents {
    const char *kind;
    json_t *days; /* by party */
};

static void on_consent(void *ctx, struct table_row *row)
{
    const struct consents *c = ctx;
    if (strcmp(field_text(row, "kind"), c->kind) == 0) {
        json_set_int(c->days, field_text(row, "by"), field_day(row, "before"));
    }
}

static int32_t consent_of(const struct consents *c, const json_t *party)
{
    const json_t *day = json_object_get(c->days, json_string_value(party));
    return day == NULL ? NO_DAY : (int32_t)json_integer_value(day);
}

/* Sorts the deciders, and returns the floor that follows if the profile's agree. */
static int32_t sort_deciders(const struct law *law, const struct floor *floor,
                             const struct consents *consents, json_t *own, json_t *missing)
{
    json_auto_t *deciders = floors_deciders(law);
    int32_t agreed = floor->proposed;
    JSON_EACH (party, deciders) {
        const int32_t consent = consent_of(consents, party);
        if (profile_key_path(&law->session->profile, json_string_value(party)) != NULL) {
            json_array_append(own, party);
        } else if (consent < floor->proposed) {
            json_array_append(missing, party);
            if (consent < agreed) {
                agreed = consent;
            }
        }
    }
    return agreed > floor->present ? agreed : floor->present;
}

static err send_consents(struct law *law, const struct floor *floor, const json_t *own,
                         const struct consents *consents, bool rises)
{
    for (size_t i = 0; i < json_array_size(own); i++) {
        const json_t *party = json_array_get(own, i);
        const bool is_last = i + 1 == json_array_size(own);
        if (consent_of(consents, party) != floor->proposed || (rises && is_last)) {
            TRY(hold_event_submit((struct hold_event){law, json_string_value(party), "agree_floor",
                                                      arguments_of(floor->kind, floor->proposed)},
                                  NULL));
        }
    }
    return err_ok();
}

static err agree(const struct floor_request *request, struct floor *floor,
                 const struct consents *consents, json_t *own, json_t *missing)
{
    struct law *law = request->law;
    const int32_t agreed = sort_deciders(law, floor, consents, own, missing);
    const bool rises = agreed > floor->present;
    if (json_array_size(own) == 0 || (rises && request->must_not_rise)) {
        return err_ok();
    }
    if (request->dry_run) {
        floor->present = agreed;
        return err_ok();
    }
    const err sent = send_consents(law, floor, own, consents, rises);
    if (!err_is(sent, ERR_CONFLICT)) {
        TRY(sent);
    }
    const struct errtext rejection = law->session->why;
    struct retention_floors found;
    TRY(retention_read_floors(law, floor->kind, &found));
    floor->present = found.latest;
    if (floor->present >= floor->proposed) { /* perhaps by another institution's run, meanwhile */
        floor->proposed = floor->present;
        json_array_clear(missing);
        return err_ok();
    }
    law->session->why = rejection;
    return sent;
}

err floors_agree(const struct floor_request *request, struct floor *floor, json_t *missing)
{
    require(floor->proposed > floor->present);
    struct consents consents = {floor->kind, json_object()};
    const struct table_scan scan = {
        request->law->programs[0], "floor_consent", NULL, ROWS_OPTIONAL, on_consent, &consents};
    json_auto_t *own = json_array();
    struct rows rows;
    err e = rows_for_each(request->law->session, &scan, false, &rows);
    e = failed(e) ? e : agree(request, floor, &consents, own, missing);
    json_decref(consents.days);
    return e;
}
