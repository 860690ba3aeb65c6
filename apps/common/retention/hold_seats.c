#include "apps/common/retention/hold_seats.h"

#include <string.h>

#include "cli/governance/template_upgrades.h"
#include "cli/template/header.h"
#include "clients/core/contract_fetch.h"
#include "rules/host/lookup.h"

enum { SEATS = 7 }; /* of each role, as the template declares */

/* The seats of one role, such as custodian_1 to custodian_7. */
struct seats {
    const char *role;
    bool is_taken[SEATS];
    json_t *holders; /* the set of those who have one in the latest version */
};

struct seating {
    const struct contract_versions *deployed;
    struct template_input *in;
    bool is_from_template; /* so that it can be rendered again */
    json_t *warnings;
    bool has_changes;
};

static const char *seat_name(const struct seats *seats, size_t index, struct arena *a)
{
    return arena_printf(a, "%s_%zu", seats->role, index + 1);
}

/* A seat comes with its holds. A party with several uses only her first, so a seat has none if it
 * has always belonged to the holder of the first one. */
static void note_version(const struct rules_program *version, struct seats *seats, struct arena *a)
{
    const struct bytes first = rules_party_in_role(version, bytes_text(seat_name(seats, 0, a)));
    json_object_clear(seats->holders);
    for (size_t i = 0; i < SEATS; i++) {
        const struct bytes holder =
            rules_party_in_role(version, bytes_text(seat_name(seats, i, a)));
        seats->is_taken[i] = seats->is_taken[i] || i == 0 || !bytes_equal(holder, first);
        json_object_set_new(seats->holders, arena_text(a, holder), json_true());
    }
}

static err read_seats(const struct seating *g, struct seats *custodians, struct seats *archivists)
{
    const struct version_history *h = &g->deployed->history;
    for (size_t i = 0; i < h->count; i++) {
        struct law law;
        TRY(law_load_version(g->deployed->session, g->deployed->name,
                             (uint64_t)h->versions[i].number, &law));
        note_version(law.programs[0], custodians, &g->in->arena);
        note_version(law.programs[0], archivists, &g->in->arena);
        law_done(&law);
    }
    return err_ok();
}

static err give_seat(struct seating *g, struct seats *seats, const char *party)
{
    struct arena *a = &g->in->arena;
    size_t seat = 0;
    if (json_object_get(seats->holders, party) != NULL) {
        return err_ok();
    }
    while (seat < SEATS && seats->is_taken[seat]) {
        seat++;
    }
    if (seat == SEATS) {
        json_array_append_new(g->warnings,
                              json_sprintf("%s is no %s of %s, where all such roles are taken",
                                           party, seats->role, g->deployed->name));
        return err_ok();
    }
    if (!g->is_from_template) {
        json_array_append_new(
            g->warnings, json_sprintf("%s is no %s of %s, which differs from its template; give it "
                                      "that role in a new version",
                                      party, seats->role, g->deployed->name));
        return err_ok();
    }
    seats->is_taken[seat] = true;
    json_object_set_new(seats->holders, party, json_true());
    g->has_changes = true;
    return template_settings_put(
        &g->in->settings,
        setting_of(SETTING_PARTY, seat_name(seats, seat, a), arena_text(a, bytes_text(party)), a),
        &g->deployed->session->why);
}

static err give_seats(struct seating *g, struct hold_seats_wanted wanted)
{
    struct seats custodians = {.role = "custodian", .holders = json_object()};
    struct seats archivists = {.role = "archivist", .holders = json_object()};
    err e = read_seats(g, &custodians, &archivists);
    for (size_t i = 0; i < json_array_size(wanted.custodians) && !failed(e); i++) {
        e = give_seat(g, &custodians, json_string_value(json_array_get(wanted.custodians, i)));
    }
    for (size_t i = 0; i < json_array_size(wanted.archivists) && !failed(e); i++) {
        e = give_seat(g, &archivists, json_string_value(json_array_get(wanted.archivists, i)));
    }
    json_decref(custodians.holders);
    json_decref(archivists.holders);
    return e;
}

static bool is_from_template(struct template_input *in, const struct get_contract_reply *version)
{
    struct template_header header;
    return template_header_read(version->text, &in->arena, &header) && header.delivered &&
           !header.edited && !template_has_own_policy(&in->from, version);
}

/* That of the version in force, so that the plan is the same on each day of a vote. The register's
 * events are all dated today, so no earlier day changes. */
static int32_t first_day(const struct version_history *h)
{
    const struct deployed_version *current = version_in_force(h, h->count, h->today);
    return current != NULL ? current->effective : version_next_date(h, h->today);
}

err hold_seats_plan(const struct contract_versions *deployed, struct hold_seats_wanted wanted,
                    struct template_input *in, json_t *warnings, struct hold_seats_plan *ret)
{
    struct errtext *why = &deployed->session->why;
    struct seating seating = {.deployed = deployed, .in = in, .warnings = warnings};
    struct get_contract_reply *latest = NULL;
    TRY(version_fetch(deployed->session, bytes_text(deployed->name), 0, &latest));
    *ret = (struct hold_seats_plan){.previous = arena_copy(&in->arena, latest->text)};
    seating.is_from_template = is_from_template(in, latest);
    TRY(give_seats(&seating, wanted));
    if (!seating.has_changes) {
        return err_ok();
    }
    const char *day = setting_day(first_day(&deployed->history), &in->arena);
    TRY(template_settings_put(&in->settings, setting_of(SETTING_EFFECTIVE, "", day, &in->arena),
                              why));
    const struct upgrade_request request = {
        .changes = &in->settings, .env = &in->env, .repair = true};
    struct upgrade_plan plan;
    TRY(template_upgrade_plan(&in->from, &deployed->history, &request, &plan, why));
    ret->first = plan.first;
    return err_ok();
}
