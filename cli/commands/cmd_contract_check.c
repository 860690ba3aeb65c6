/* concordat contract check: is a text a contract, and may it follow another? */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "cli/authoring/version_diff.h"
#include "cli/common/law.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"
#include "rules/model/compile.h"
#include "rules/tools/lint.h"
#include "rules/tools/retention.h"

static const struct option OPTIONS[] = {
    {"against", "OLD",
     "previous version: show the changes, and exit with 1 if a ledger\n"
     "running OLD would not accept the upgrade",
     false},
    {"retention", NULL, "list the tables that name a party and from which no event removes", false},
    FILE_REGISTRY_OPTION,
    LEDGER_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

/* Only a timer fails unseen: who sends an event reads the refusal. */
static void add_risk(void *to, const struct rules_lint_finding *r)
{
    static const char *const WORDS[][2] = {[RULES_LINT_ROW] = {"", ""},
                                           [RULES_LINT_MONEY] = {"", " may run short"},
                                           [RULES_LINT_FULL] = {"", " may be full"},
                                           [RULES_LINT_REQUIRE] = {"require ", ""}};
    json_t *list = json_object_get(to, r->kind == RULES_LINT_ROW ? "unguarded" : "may_fail");
    if (list != NULL && r->kind != RULES_LINT_MULTIPLY) {
        json_array_append_new(list,
                              json_sprintf("line %u: %s%.*s%s%s%.*s%s", r->line, WORDS[r->kind][0],
                                           BYTES_ARG(r->what), WORDS[r->kind][1],
                                           r->inside.size > 0 ? " (in " : "", BYTES_ARG(r->inside),
                                           r->inside.size > 0 ? ")" : ""));
    }
}

static void warn_if_multiplying(void *path, const struct rules_lint_finding *r)
{
    if (r->kind == RULES_LINT_MULTIPLY) {
        complain(EXIT_DONE,
                 "%s:%u: warning: the timer '%.*s' schedules itself inside a loop, so its timers "
                 "can multiply each time they fire; move `schedule` out of the loop",
                 *(const char **)path, r->line, BYTES_ARG(r->what));
    }
}

static void warn_of_timers(const struct rules_program *p, const char *path)
{
    for (size_t i = 0; i < rules_program_facts(p)->event_count; i++) {
        if (rules_program_event(p, i)->clock) {
            rules_lint(p, i, (void *)&path, warn_if_multiplying);
        }
    }
}

static json_t *event_json(const struct rules_program *p, size_t index)
{
    static const char *const LISTS[] = {"unguarded", "may_fail"};
    const struct rules_event_facts *e = rules_program_event(p, index);
    json_t *line =
        json_pack("{s:o,s:I,s:I,s:I,s:I,s:[],s:o*}", "event", show_text(e->name), "steps",
                  (json_int_t)e->bound.steps, "effects", (json_int_t)e->bound.effects, "bytes",
                  (json_int_t)e->bound.bytes, "arena", (json_int_t)e->bound.arena, LISTS[0],
                  LISTS[1], e->clock ? json_array() : NULL);
    rules_lint(p, index, line, add_risk);
    for (size_t i = 0; i < sizeof LISTS / sizeof *LISTS; i++) {
        if (json_array_size(json_object_get(line, LISTS[i])) == 0) {
            (void)json_object_del(line, LISTS[i]);
        }
    }
    return line;
}

static void print_facts(const struct law_file *t)
{
    const struct rules_facts *f = rules_program_facts(t->program);
    const uint32_t level = law_level_needed(&t->env, f->text);
    char day[11];
    rules_day_print(f->effective, day);
    show_json_line(json_pack("{s:o,s:I,s:s,s:o,s:o,s:o*}", "contract", show_text(f->contract),
                             "version", (json_int_t)f->version, "effective", day, "text",
                             show_hex(bytes_of(f->text_hash, RULES_HASH_SIZE)), "code",
                             show_hex(bytes_of(f->code_hash, RULES_HASH_SIZE)), "level",
                             level > RULES_LEVEL_FIRST ? json_integer(level) : NULL));
    for (size_t i = 0; i < f->event_count; i++) {
        show_json_line(event_json(t->program, i));
    }
}

static void print_permanent(const struct rules_program *p)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (rules_table_is_personal(p, i) && !rules_table_is_removed(p, i)) {
            show_json_line(
                json_pack("{so}", "never_removed", show_text(rules_program_table(p, i)->name)));
        }
    }
}

static int check_against(const struct given *g, const struct law_file *new)
{
    const char *path = given_value(g, "against");
    struct law_file old;
    int code = law_file_beside(new, path, true, &old);
    if (code != EXIT_DONE) {
        return code;
    }
    json_t *judged = version_diff_check(old.program, new->program);
    const json_t *refused = json_object_get(judged, "refused");
    if (g->json) {
        print_facts(new);
        show_json_line(json_incref(judged));
    } else {
        version_diff_print(judged);
    }
    if (!json_is_null(refused)) {
        code = complain(EXIT_REFUSED, "%s cannot follow %s: %s", g->arguments[0], path,
                        json_string_value(refused));
    } else if (!g->json) {
        printf("\n%s can follow %s\n", g->arguments[0], path);
    }
    json_decref(judged);
    return law_file_close(&old, code);
}

static int run_check(const struct given *g)
{
    struct law_file t;
    if (policy_file_named(g->arguments[0])) {
        return policy_file_run(g, POLICY_FILE_CHECK);
    }
    int code = law_file_open(g, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    warn_of_timers(t.program, g->arguments[0]);
    if (given_has(g, "against")) {
        return law_file_close(&t, check_against(g, &t));
    }
    if (given_has(g, "retention")) {
        print_permanent(t.program);
    } else {
        print_facts(&t);
    }
    return law_file_close(&t, EXIT_DONE);
}

#define SUMMARY                                                                                    \
    "Compile a contract or read policy and print bounds\n\n"                                       \
    "Prints JSON lines. `unguarded` lists rows that an event reads without checking\n"             \
    "that they exist, `may_fail` lists what can reject a timer, and `level` is the\n"              \
    "required feature level, if above 1. Warns if a timer schedules itself in a loop."

const struct command CONTRACT_CHECK = {"contract check",
                                       "FILE",
                                       1,
                                       1,
                                       SUMMARY,
                                       OPTIONS,
                                       "  concordat contract check contracts/community.rules\n"
                                       "  concordat contract check tariff.rules --ledger\n",
                                       run_check};
