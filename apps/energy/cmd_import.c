/* concordat community import readings: meter files into a contract. */
#include "apps/energy/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "apps/energy/import/community.h"
#include "apps/energy/import/import.h"
#include "apps/energy/import/import_settling.h"
#include "apps/energy/import/mapping_file.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/import/meter_options.h"
#include "apps/energy/import/missing.h"
#include "apps/energy/import/operator_shares.h"
#include "apps/energy/import/undivided.h"
#include "apps/formats/text/day_text.h"
#include "cli/common/pipeline.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "rules/model/civil.h"

static const struct option OPTIONS[] = {
    {"as", "PARTY", "signing party: the grid operator", false},
    {"dry-run", NULL, "show the summary and all errors without submitting", false},
    UNSIGNED_OPTION("out"),
    {"print", NULL, "print the parsed readings as CSV; needs no contract, node or profile", false},
    {"without", "MEMBER", "confirm that the files have no readings for this member", true},
    {"leave-out", "METER", "ignore this meter or column", true},
    {"reason", "TEXT", "why readings of a billed month change; it is printed, not recorded", false},
    {"arg", "NAME=VALUE", "additional argument of the contract's event", true},
    METER_OPTIONS,
    {"column", "FIELD=HEADING",
     "map a column by heading or number; fields: date, time, end, meter,\n"
     "direction, unit, value, consumption, production, allocation, rest,\n"
     "production-allocation, production-rest",
     true},
    {"mapping", "FILE", "use saved columns and answers", false},
    {"save-mapping", "FILE",
     "save columns and answers; with --print or --dry-run, accept the\n"
     "proposed columns",
     false},
    {"shares", "ledger|operator",
     "bill the shares that the ledger computes, or the grid operator's\n"
     "allocation; default: the contract's setting",
     false},
    {"ignore-allocation", NULL, "bill the ledger's shares even if the grid operator's differ",
     false},
    {"event", "NAME",
     "event to submit; this and the next five options default to what the\n"
     "contract declares. `metering` records a community by the quarter-hour",
     false},
    {"start", "NAME", "event argument for the start time of the interval", false},
    {"made", "NAME", "event argument for the producers' readings", false},
    {"used", "NAME", "event argument for the consumers' readings", false},
    {"meter", "NAME", "field of a reading that holds the meter", false},
    {"energy", "NAME", "field of a reading that holds the energy", false},
    REGISTRY_OPTION,
    {"node", "NAME", "use only this node; default: any node in the profile", false},
    {"deadline", "SECONDS", "time out after this long without progress; default: 600", false},
    {"rate", "READINGS", "maximum readings per second, to leave capacity for other clients", false},
    {NULL, NULL, NULL, false},
};

static bool only_checks(const struct given *g)
{
    return given_has(g, "dry-run") || given_has(g, "out");
}

/* ---- --print ---- */

static void print_readings(struct meter *m)
{
    struct meter_reading r;
    puts("ts_utc,point,wh");
    while (meter_next(m, &r)) {
        char time[CIVIL_TIME_TEXT_MAX];
        civil_time_print((struct civil_time){.seconds = r.start_s}, time);
        printf("%s,%s,%lld.%03lld\n", time, meter_point_at(m, r.point)->name,
               (long long)(r.mwh / 1000), (long long)(r.mwh % 1000));
    }
}

static int run_print(struct mapping_file *mapping)
{
    const struct given *g = &mapping->given;
    struct meter_given given;
    struct meter *m = NULL;
    if (!meter_given_read(g, &given)) {
        return EXIT_USAGE;
    }
    given.options.slots = given.options.split_steps ? METER_SLOTS_ALIKE : METER_SLOTS_AS_READ;
    bool good = meter_given_members(g, false, &given) &&
                mapping_file_read_meter(mapping, &given.options, &m);
    if (good) {
        struct buf sums;
        buf_init(&sums, PLAN_TOLD_MAX);
        meter_tell_points(m, "concordat: ", &sums);
        if (sums.size > 0) {
            fwrite(sums.data, 1, sums.size, stderr);
        }
        buf_done(&sums);
        print_readings(m);
    }
    meter_free(m);
    meter_given_done(&given);
    return good ? EXIT_DONE : EXIT_USAGE;
}

/* ---- the report ---- */

static json_t *reasons_json(const struct import_reasons *list)
{
    json_t *array = json_array();
    for (size_t i = 0; i < list->count; i++) {
        const struct import_reason *r = &list->list[i];
        json_array_append_new(
            array, json_pack("{s:s,s:o,s:I,s:o}", "clause", r->clause, "why",
                             show_text(bytes_text(r->text)), "count", (json_int_t)r->count, "first",
                             show_time_json((uint64_t)r->first_start_s * NS_PER_S)));
    }
    return array;
}

static void report_json(const struct import *im, double seconds)
{
    const struct import_counts *c = &im->counts;
    json_t *missing = json_array();
    for (size_t i = 0; i < im->plan->missing_count; i++) {
        json_array_append_new(missing, json_string(im->plan->missing[i].party));
    }
    json_t *all =
        json_pack("{s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:f,s:o}", "slots", (json_int_t)c->slots,
                  "readings", (json_int_t)c->readings, "requests", (json_int_t)c->requests,
                  "accepted", (json_int_t)c->accepted, "rejected", (json_int_t)c->rejected,
                  "faults", (json_int_t)c->faults, "skipped", (json_int_t)c->skipped, "sent_again",
                  (json_int_t)client_resent(im->session->client), "seconds", seconds, "reasons",
                  reasons_json(&im->refused));
    json_object_set_new(all, "blank_lines", json_integer((json_int_t)meter_blank_rows(im->meter)));
    json_object_set_new(all, "ignored_columns", show_text(bytes_text(meter_left_out(im->meter))));
    json_object_set_new(all, "corrected", json_integer((json_int_t)c->corrected));
    json_object_set_new(all, "differ", json_integer((json_int_t)im->summary.change_count));
    json_object_set_new(all, "changes", summary_changes_json(&im->summary));
    json_t *expired = reasons_json(&im->expired);
    json_object_set_new(all, "not_sent", reasons_json(&im->kept));
    json_array_extend(json_object_get(all, "not_sent"), expired);
    json_decref(expired);
    json_object_set_new(all, "waiting", reasons_json(&im->waits));
    json_object_set_new(all, "stopped", json_boolean(im->plan->fault_count > 0));
    json_object_set_new(all, "shares", json_string(im->by_operator ? "operator" : "ledger"));
    json_object_set_new(all, "missing", missing);
    if (im->plan->missing_count > 0) {
        json_object_set_new(all, "missing_from", day_to_json(im->plan->missing_from));
        json_object_set_new(all, "missing_through", day_to_json(im->plan->missing_through));
    }
    json_object_set_new(all, "members", summary_json(&im->summary));
    if (im->allocation.members != NULL) {
        json_object_set_new(all, "allocation", allocation_json(&im->allocation, im->plan));
    }
    if (im->settlement.settled + im->settlement.left > 0) {
        json_object_set_new(all, "settlement", settle_json(&im->settlement));
    }
    show_json_line(all);
}

static void print_reasons(const struct import_reasons *list, const char *what)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct import_reason *r = &list->list[i];
        char time[SHOW_TIME_SIZE];
        show_time((uint64_t)r->first_start_s * NS_PER_S, time);
        printf("  %zu %s%s%s: %s (first: slot %s)\n", r->count, what,
               r->clause[0] == '\0' ? "" : " by clause ", r->clause, r->text, time);
    }
}

static void report_text(const struct import *im, double seconds)
{
    const struct import_counts *c = &im->counts;
    if (only_checks(im->session->given)) {
        printf("to be sent: %zu new, %zu corrections\n", c->fresh, c->corrected);
    }
    printf("%zu slots with %zu readings in %zu requests, %.1f s (%.0f readings/s)\n", c->slots,
           c->readings, c->requests, seconds, seconds > 0 ? (double)c->readings / seconds : 0);
    printf("accepted %zu, rejected %zu, faults %zu, skipped %zu (settled before)\n", c->accepted,
           c->rejected, c->faults, c->skipped);
    if (c->corrected > 0 && c->accepted > 0) {
        printf("%zu of the accepted are corrections\n", c->corrected);
    }
    print_reasons(&im->refused, "times");
    settle_print(&im->settlement);
    if (given_has(im->session->given, "dry-run")) {
        puts("dry run: nothing was submitted");
    }
}

/* What people look at before anything is sent. */
static void show_table(const struct import *im)
{
    summary_print(&im->summary);
    for (size_t i = 0; i < im->plan->missing_count; i++) {
        printf("%s%s%s", i == 0 ? "\nMissing in the files: " : ", ", im->plan->missing[i].party,
               i + 1 == im->plan->missing_count ? "\n" : "");
    }
    if (im->kept.count > 0) {
        puts("\nSettled otherwise, and the contract takes no such correction; not sent:");
        print_reasons(&im->kept, "slots");
    }
    if (im->expired.count > 0) {
        puts("\nBefore the retention floor; not sent:");
        print_reasons(&im->expired, "slots");
    }
    if (im->waits.count > 0) {
        puts("\nNot complete; not sent before all readings are there:");
        print_reasons(&im->waits, "slots");
    }
    putchar('\n');
    fflush(stdout);
}

/* ---- questions ---- */

/* Asks only where somebody sits: a script gets the refusal and the option that settles it. */
static bool agrees(const struct given *g, const char *question)
{
    char answer[16] = "";
    bool piped = false;
    for (size_t i = 0; i < g->argument_count; i++) {
        piped |= strcmp(g->arguments[i], "-") == 0;
    }
    if (piped || g->json || isatty(STDIN_FILENO) != 1 || isatty(STDERR_FILENO) != 1) {
        return false;
    }
    fprintf(stderr, "%s [y/N] ", question);
    return fgets(answer, sizeof answer, stdin) != NULL && (answer[0] == 'y' || answer[0] == 'Y');
}

static void check_missing(struct plan *p)
{
    struct buf options;
    const struct given *g = p->session->given;
    buf_init(&options, 3000);
    for (size_t i = 0; i < p->missing_count; i++) {
        buf_printf(&options, " --without %s", p->missing[i].party);
    }
    buf_put_u8(&options, 0);
    if (p->missing_count > 0 && (only_checks(g) || p->fault_count > 0 ||
                                 !agrees(g, "Members are missing in the files. Is that right?"))) {
        plan_fault(p,
                   "%zu members of %s are missing in the files, and every share depends on all; "
                   "ask for their readings, or say that it is right:%s",
                   p->missing_count, p->law->name,
                   options.overflow ? " --without MEMBER for each" : (const char *)options.data);
    }
    buf_done(&options);
}

/* The contract says whose signature it wants: others would only collect refusals. */
static void check_signer(struct import *im)
{
    struct plan *p = im->plan;
    const char *as = given_value(p->session->given, "as");
    const struct law_event *e = &im->foreign;
    char day[CIVIL_DATE_TEXT_MAX];
    for (size_t i = 0; i < im->days.row_count; i++) {
        import_note_signers(im, &im->days.rows[i].typed);
    }
    if (e->facts == NULL) {
        return;
    }
    p->rejected = true;
    const char *signer = arena_text(&p->arena, e->facts->signers[0]);
    if (!e->has_legal || e->program == law_today(im->law)) {
        plan_fault(p, "--as %s: the readings of %s are signed by %s", as, p->law->name, signer);
        return;
    }
    civil_day_print(e->legal, day);
    plan_fault(p,
               "--as %s: the readings of %s on %s are signed by %s; a successor takes over earlier "
               "days with `concordat proposal new upgrades --repair`",
               as, p->law->name, day, signer);
}

/* ---- the import ---- */

/* Who signed the requests of an earlier run. */
static const char *party_of(const struct import *im)
{
    const char *as = given_value(im->session->given, "as");
    const struct rules_event_facts *facts =
        rules_program_event_find(law_today(im->law), im->plan->inlets[0].intake->event);
    if (as != NULL || facts == NULL || facts->signer_count == 0) {
        return as == NULL ? "" : as;
    }
    return arena_text(&im->plan->arena, facts->signers[0]);
}

static struct plan_options plan_options_of(const struct given *g, const struct law *law)
{
    const char *event = given_value(g, "event");
    const bool is_default =
        event != NULL && strcmp(event, DAY_EVENT) == 0 && day_event_is_known(law->programs[0]);
    return (struct plan_options){
        .event = is_default ? NULL : event,
        .start = given_value(g, "start"),
        .made = given_value(g, "made"),
        .used = given_value(g, "used"),
        .meter = given_value(g, "meter"),
        .energy = given_value(g, "energy"),
        .signer = given_value(g, "as"),
        .shares = given_value(g, "shares"),
        .arguments = given_all(g, "arg"),
        .left_out = given_all(g, "leave-out"),
        .without = given_all(g, "without"),
        .ignore_allocation = given_has(g, "ignore-allocation"),
        .days = list_import_options_of(g),
    };
}

/* Everything before the first request. *ret_good: nothing speaks against sending. */
static err prepare(struct import *im, struct meter_given *given, struct mapping_file *mapping,
                   bool *ret_good)
{
    struct plan *p = im->plan;
    const struct given *g = im->session->given;
    struct meter_options *o = &given->options;
    *ret_good = false;
    TRY(community_require_current(im->law));
    const struct plan_options options = plan_options_of(g, im->law);
    TRY(plan_open(im->session, im->law, &options, p));
    if (!meter_given_members(g, list_import_names_meters(im->law), given)) {
        return err_ok();
    }
    if (given->points.count > 0) {
        TRY(meter_aliases_rename(im->law, NULL, &given->points));
    }
    plan_know(p, &given->points);
    o->usual_zone = p->zone;
    o->slots = plan_slots(p);
    o->known = p->known;
    o->known_count = p->known_count;
    if (!mapping_file_read_meter(mapping, o, &im->meter)) {
        return err_ok();
    }
    TRY(plan_points(p, im->meter));
    TRY(billed_readings_open(p, &im->billed));
    im->mirror = state_cache_new(im->session, im->law->programs[0]);
    TRY(operator_shares_choose(im));
    if (im->by_operator && !only_checks(g)) {
        TRY(import_settle_before(im));
    }
    size_t faults = p->fault_count;
    TRY(slots_arguments(p, &p->arena, &im->arguments));
    if (p->fault_count == faults) { /* else no event could be made at all */
        faults = p->fault_count;
        TRY(im->by_operator ? operator_shares_plan(im) : import_judge(im));
        missing_drop_recorded(p);
        check_signer(im);
        if (p->fault_count == faults) { /* every event has its unit */
            TRY(import_recall(im, party_of(im)));
            undivided_keep_rest(im);
            import_note_billed_days(im);
            billed_readings_check(&im->billed, given_value(g, "reason"));
        }
        if (!g->json) {
            show_table(im);
        }
    }
    plan_write_messages(&p->notices);
    check_missing(p);
    plan_write_messages(&p->faults);
    *ret_good = p->fault_count == 0;
    return err_ok();
}

static void count_settled(struct import *im)
{
    for (size_t i = 0; i < im->unit_count; i++) {
        im->counts.skipped += im->units[i].state == UNIT_SAME;
        im->counts.kept += im->units[i].state == UNIT_KEPT;
        im->counts.fresh += im->units[i].state == UNIT_NEW;
        im->counts.corrected += im->units[i].state == UNIT_CORRECT;
        im->counts.waiting += im->units[i].state == UNIT_WAITS;
    }
}

/* Submits the events, or writes them to the file of --out, and settles their days. */
static err record(struct import *im)
{
    struct session *s = im->session;
    const bool is_unsigned = given_has(s->given, "out");
    im->unsigned_as = is_unsigned ? party_of(im) : NULL;
    if (im->by_operator) {
        TRY(operator_shares_send(im));
    } else if (!is_unsigned) {
        im->counts.requests = im->counts.fresh = im->counts.corrected = 0;
        TRY(import_send(im));
    } else {
        im->counts.requests = 0;
        if (im->unsigned_as[0] == '\0') {
            return err_fail(&s->why, ERR_INVALID, "no signer: give --as PARTY");
        }
        TRY(import_send(im));
        TRY(unsigned_write(&im->unsent, s));
    }
    return import_settle(im);
}

static int import_all(struct import *im, struct meter_given *given, struct mapping_file *mapping,
                      err *ret)
{
    struct session *s = im->session;
    const struct given *g = s->given;
    struct clock clock = clock_system();
    uint64_t began = clock_monotonic_ns(&clock);
    bool good = false;
    *ret = only_checks(g)
               ? err_ok()
               : signers_add_party(&im->signers, &s->profile, given_value(g, "as"), &s->why);
    *ret = failed(*ret) ? *ret : law_load(s, g->contract, im->law);
    *ret = failed(*ret) ? *ret : prepare(im, given, mapping, &good);
    if (failed(*ret)) {
        return EXIT_DONE;
    }
    count_settled(im);
    im->counts.requests = im->counts.planned;
    if (good && (given_has(g, "out") || !given_has(g, "dry-run"))) {
        *ret = record(im);
    }
    double seconds = (double)(clock_monotonic_ns(&clock) - began) / 1e9;
    const bool any = im->unit_count > 0 || (im->by_operator && im->counts.slots > 0);
    if (any && g->json) {
        report_json(im, seconds);
    } else if (any && good) {
        report_text(im, seconds);
    }
    bool taken = im->refused.count == 0 && im->counts.kept == 0 && im->counts.waiting == 0 &&
                 im->counts.rejected == 0 && im->settlement.left == 0;
    if (!good) {
        return im->plan->rejected && !im->plan->untyped ? EXIT_REFUSED : EXIT_USAGE;
    }
    return taken ? EXIT_DONE : EXIT_REFUSED;
}

static int run_import(struct mapping_file *mapping)
{
    const struct given *g = &mapping->given;
    struct session s;
    struct law law = {0};
    struct plan plan = {.session = NULL};
    struct meter_given given;
    struct import im = {.session = &s, .law = &law, .plan = &plan};
    err e;
    if (g->contract == NULL || (!given_has(g, "as") && !only_checks(g))) {
        return complain(
            EXIT_USAGE,
            "community import readings needs CONTRACT before the files, and --as PARTY; to see "
            "only what the files say: --print");
    }
    if (!given_number(g, "rate", 1, UINT32_MAX, &im.rate)) {
        return EXIT_USAGE;
    }
    if (!meter_given_read(g, &given)) {
        return EXIT_USAGE;
    }
    /* An import runs unattended, so it waits out a restart or a busy ledger. */
    const struct session_policy policy = {.deadline_s = 600, .silence_ns = SENDING_SILENCE_MIN_NS};
    int code = session_open_with(g, policy, &s);
    if (code != EXIT_DONE) {
        meter_given_done(&given);
        return code;
    }
    code = import_all(&im, &given, mapping, &e);
    import_done(&im);
    meter_free(im.meter);
    plan_done(&plan);
    law_done(&law);
    meter_given_done(&given);
    return failed(e) ? session_fail(&s, e) : session_close(&s, code);
}

static int run(const struct given *g)
{
    struct mapping_file *mapping;
    struct errtext why;
    const int code = failed(mapping_file_open(g, &mapping, &why))
                         ? complain(EXIT_USAGE, "%s", why.text)
                     : given_has(g, "print") ? run_print(mapping)
                                             : run_import(mapping);
    mapping_file_free(mapping);
    return code;
}

const struct command IMPORT_READINGS = {
    "community import readings",
    "[CONTRACT] FILE...",
    1,
    ARGUMENTS_MAX,
    "Import meter readings from files\n\n"
    "Reads grid operators' formats, workbooks and CSV, and merges all files into one\n"
    "table. Before submitting, it shows the energy, gaps and implausible values for\n"
    "each member and month. Nothing is submitted while a member is in neither the\n"
    "files nor the ledger. The event and its arguments are derived from the contract.\n\n"
    "Settled readings are skipped; changed values are shown and submitted as\n"
    "corrections. Files that would change a billed month need --reason.\n"
    "To resume after an interruption, run the same command again.\n\n"
    "A community is recorded a day at a time, and the import ends by settling its\n"
    "days. The report still counts quarter-hours.",
    OPTIONS,
    "  concordat community import readings november.xlsx --print\n"
    "  concordat community import readings portal.csv --print --unit kWh --save-mapping "
    "portal.yaml\n"
    "  concordat community import readings solar.roq november.xlsx --points members.csv \\\n"
    "      --dry-run\n"
    "  concordat community import readings solar.roq november/*.csv --as roq.office \\\n"
    "      --points members.csv\n"
    "  concordat community import readings solar.roq november.csv --as roq.office \\\n"
    "      --points members.csv --without solar.roq.m1.000001\n",
    run};
