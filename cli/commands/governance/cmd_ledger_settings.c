/* concordat ledger list-settings: what the institutions agreed on besides contracts and nodes. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "cli/common/measures.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "proto/service.h"

static const struct option OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static void print_table(const struct institutions_reply *r, const struct measures_reply *m)
{
    printf("%-26s %-18s %8s  %s\n", "SETTING", "VALUE", "SINCE", "WHAT IT IS");
    for (size_t i = 0; i < r->setting_count; i++) {
        const struct setting_shown *one = &r->settings[i];
        printf("%-26.*s %-18.*s %8llu  %.*s\n", BYTES_ARG(one->name), BYTES_ARG(one->value),
               (unsigned long long)one->changed_height, BYTES_ARG(one->is));
    }
    printf("\n%-45s %8s\n", "WHAT CONTRACTS COUNT IN", "SINCE");
    for (size_t i = 0; i < m->measure_count; i++) {
        printf("%-45.*s %8llu\n", BYTES_ARG(m->measures[i].line),
               (unsigned long long)m->measures[i].added_height);
    }
}

static void print_json(const struct institutions_reply *r, const struct measures_reply *m)
{
    json_t *j = show_at(&r->at);
    json_t *settings = json_array();
    json_t *measures = json_array();
    for (size_t i = 0; i < r->setting_count; i++) {
        const struct setting_shown *one = &r->settings[i];
        json_array_append_new(settings,
                              json_pack("{s:o,s:o,s:I,s:o}", "name", show_text(one->name), "value",
                                        show_text(one->value), "changed_height",
                                        (json_int_t)one->changed_height, "is", show_text(one->is)));
    }
    for (size_t i = 0; i < m->measure_count; i++) {
        json_array_append_new(measures,
                              json_pack("{s:o,s:I}", "line", show_text(m->measures[i].line),
                                        "added_height", (json_int_t)m->measures[i].added_height));
    }
    json_object_set_new(j, "settings", settings);
    json_object_set_new(j, "measures", measures);
    show_json_line(j);
}

static err list_settings(struct session *s)
{
    const struct given *g = s->given;
    struct institutions_reply *r = NULL;
    struct measures_reply *m = NULL;
    TRY(govern_ask(s, &r));
    TRY(measures_fetch(s, true, &m));
    (g->json ? print_json : print_table)(r, m);
    return err_ok();
}

static int run(const struct given *g)
{
    return session_run(g, list_settings);
}

const struct command LEDGER_LIST_SETTINGS = {
    "ledger list-settings",
    "",
    0,
    0,
    "List the ledger's settings and measures\n\n"
    "Shows request limits, approval thresholds, the tree head interval, the time zone\n"
    "and the measures. SINCE is the block of the last change; 0 is the genesis. At\n"
    "feature level 2, institutions vote on changes with `concordat proposal new action\n"
    "setting_change` and `measure_add`. A measure cannot be changed or removed.",
    OPTIONS,
    "  concordat ledger list-settings\n"
    "  concordat proposal new action setting_change --arg name=events_max --arg value=2048\n"
    "  concordat proposal new action setting_change --arg name=agree_contract_deploy \\\n"
    "      --arg value=two_thirds\n"
    "  concordat proposal new action setting_change --arg name=zone --arg value=Europe/Berlin\n"
    "  concordat proposal new action measure_add --arg line='measure CHF to 0.01'\n",
    run};
