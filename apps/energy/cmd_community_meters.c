/* concordat community list-meters: the real number behind each meter's name in the ledger. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/member_points.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/import/meter_numbers.h"
#include "base/map.h"
#include "cli/common/findings_report.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "clients/core/rows.h"

static const struct option OPTIONS[] = {
    {"member", "PARTY", "only this member's meters; default: all", false},
    {"points", "FILE", "member list; default: the stored list", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct listing {
    const char *member; /* NULL: all */
    struct law law;
    struct map owners; /* party names, by the name of the meter */
    struct points_list numbers;
    struct findings findings;
    struct arena arena;
};

static void on_holding(void *ctx, struct table_row *row)
{
    struct listing *l = ctx;
    const char *owner = arena_text(&l->arena, bytes_text(field_text(row, "owner")));
    (void)map_put(&l->owners, bytes_text(field_text(row, "meter")), (void *)owner);
}

static bool is_held(const void *ctx, const char *name)
{
    return map_get(ctx, bytes_text(name)) != NULL;
}

/* With --member, no other member's row is read, so none enters her access log. */
static err read_meters(struct listing *l, struct session *s)
{
    char stored[PATH_MAX];
    struct rows rows;
    const char *path = given_value(s->given, "points");
    TRY(law_load(s, s->given->arguments[0], &l->law));
    if (!community_is_template(&l->law)) {
        return community_refuse_other(&l->law);
    }
    if (path == NULL) {
        TRY(meter_numbers_find_stored(&l->law, given_value(s->given, "directory"), stored));
    }
    /* A people list without meters is no fault: it has no numbers to show. */
    (void)member_points_read(path != NULL ? path : stored, l->law.name, true, &l->numbers,
                             &l->findings);
    TRY(meter_aliases_rename(&l->law, l->member, &l->numbers));
    const struct table_scan scan = {l->law.programs[0], "holding",  l->member,
                                    ROWS_VISIBLE,       on_holding, l};
    return rows_for_each(s, &scan, false, &rows);
}

static void report(struct listing *l, bool json)
{
    json_auto_t *meters = json_array();
    for (size_t i = 0; i < l->numbers.count; i++) {
        const struct meter_known *k = &l->numbers.known[i];
        const char *name = member_points_recorded_name(k, is_held, &l->owners, &l->arena);
        const char *owner = map_get(&l->owners, bytes_text(name));
        if (owner == NULL || (l->member != NULL && strcmp(owner, l->member) != 0)) {
            continue;
        }
        json_t *number = show_text(bytes_text(k->id));
        if (!json) {
            printf("%s  %s\n", name, json_string_value(number));
        }
        json_array_append_new(
            meters, json_pack("{ss ss so}", "member", owner, "party", name, "meter", number));
    }
    if (json) {
        show_json_line(json_pack("{ss sO}", "contract", l->law.name, "meters", meters));
    }
}

static int run(const struct given *g)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    struct listing l = {.member = given_value(g, "member")};
    arena_init(&l.arena, SESSION_ARENA);
    map_init(&l.owners, 0, 0);
    const err e = read_meters(&l, &s);
    code = findings_report(&l.findings) ? EXIT_DONE : EXIT_USAGE;
    if (!failed(e) && code == EXIT_DONE) {
        report(&l, g->json);
    }
    points_done(&l.numbers);
    map_done(&l.owners);
    arena_done(&l.arena);
    law_done(&l.law);
    return session_finish(&s, e, code);
}

const struct command COMMUNITY_LIST_METERS = {
    "community list-meters",
    "CONTRACT",
    1,
    1,
    "List the meter number behind each meter's name in the ledger\n\n"
    "The ledger knows a meter only by a pseudonym such as solar.roq.m17.000001. Its\n"
    "number is in the member list. A meter that the list lacks is left out.",
    OPTIONS,
    "  concordat community list-meters solar.roq\n"
    "  concordat community list-meters solar.roq --member solar.roq.m17 --json\n",
    run};
