/* A contract with arguments of many types, and a list's events for it. Shared with the fuzzer. */
#ifndef TESTS_UNIT_APPS_FORMATS_LIST_SAMPLE_H
#define TESTS_UNIT_APPS_FORMATS_LIST_SAMPLE_H

#include "apps/energy/import/member_points.h"
#include "apps/formats/list/events.h"
#include "base/require.h"
#include "crypto/sha256.h"

static const char SAMPLE[] =
    "rules 1 contract hill version 1 effective 2026-01-01\n"
    "measure EUR to 0.01 measure Wh to 0.001 measure EUR/kWh to 0.00001 measure pct to 0.0001\n"
    "measure h to 0.25\n"
    "party office = \"office\" record Part { no: int }\n"
    "on admit(meter: party, price?: EUR/kWh, since?: date, amount?: EUR, rate?: pct, n?: int,\n"
    "    paid?: bool, kind?: \"Land\" | \"stay\", ref?: string(20), heat?: Wh, care?: h,\n"
    "    minutes?: int, max_days?: int, months?: int, year?: int, every?: int, high_at?: int)\n"
    "    signed by office dated day(now, \"UTC\") { clause 1 \"a\" emit a { n: 1 } }\n"
    "on plan(who: party, parts: list<Part by no, max 3>)\n"
    "    signed by office dated day(now, \"UTC\") { clause 2 \"b\" emit b { n: 1 } }\n";

static inline const struct rules_program *sample_program(void)
{
    static struct rules_program *program;
    if (program == NULL) {
        const struct rules_env env = {rules_registry_default(), sha256, RULES_LEVEL_LAST};
        struct rules_diag diag;
        const err e = rules_compile(&env, bytes_text(SAMPLE), &program, &diag);
        require(!failed(e));
    }
    return program;
}

static inline size_t sample_score(void *schema, const struct row *row)
{
    struct list_mapping m;
    list_map(row, schema, &(struct list_options){0}, &m);
    return m.matched;
}

/* NULL if the list has no header. */
static inline json_t *sample_events(const char *path, struct bytes event,
                                    const struct list_options *options, struct findings *f)
{
    struct list list;
    struct points_list points;
    const bool readable = list_read(path, f, &list);
    struct list_schema schema = list_schema_of(sample_program(), event, &list.arena);
    json_t *events = readable && list_find_header(&list, sample_score, &schema)
                         ? list_events(&list, &schema, options)
                         : NULL;
    (void)member_points_read(path, "hill", false, &points, f);
    points_done(&points);
    list_done(&list);
    return events;
}

#endif
