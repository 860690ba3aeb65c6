/* concordat contract check: is a text a contract, and may it follow another? */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "cli/authoring/version_diff.h"
#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/optional_variants.h"
#include "cli/common/policy_file.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "cli/common/source_print.h"
#include "cli/governance/proposal_diff.h"
#include "input/json_access.h"
#include "rules/model/compile.h"
#include "rules/tools/lint.h"
#include "rules/tools/retention.h"
#include "rules/tools/table_end.h"

static const struct option OPTIONS[] = {
    {"against", "OLD",
     "previous version: show the changes, and exit with 1 if a ledger\n"
     "running OLD would not accept the upgrade",
     false},
    {"retention", NULL, "list the tables that name a party and from which no event removes", false},
    {"optional", NULL, "also list the events or risks that optional lines add, marked `with`",
     false},
    FILE_REGISTRY_OPTION,
    LEDGER_REGISTRY_OPTION,
    LANGUAGE_LEVEL_OPTION,
    {NULL, NULL, NULL, false},
};

struct event_risks {
    struct source_map *map;
    json_t *line;
};

/* "line 12: RISK"; for a source with modules, the author's file and line, and what it says. */
static json_t *located(struct source_map *map, uint32_t line, const char *risk)
{
    if (!map->is_expanded) {
        return json_sprintf("line %u: %s", line, risk);
    }
    struct arena *a = &map->arena;
    const struct source_place place = source_map_locate(map, line, 0);
    const char *code = source_line(place, a);
    const char *text = arena_printf(a, "%s:%u: %s, in `%s`", place.file->path, place.line, risk,
                                    code + strspn(code, " "));
    for (const struct source_place *via = place.via; via != NULL; via = via->via) {
        text = arena_printf(a, "%s, %s", text, source_via(via, a));
    }
    return show_text(bytes_text(text));
}

/* Only a timer fails unseen: who sends an event reads the refusal. */
static void add_risk(void *to, const struct rules_lint_finding *r)
{
    static const char *const WORDS[][2] = {[RULES_LINT_ROW] = {"", ""},
                                           [RULES_LINT_MONEY] = {"", " may run short"},
                                           [RULES_LINT_FULL] = {"", " may be full"},
                                           [RULES_LINT_REQUIRE] = {"require ", ""}};
    const struct event_risks *risks = to;
    json_t *list =
        json_object_get(risks->line, r->kind == RULES_LINT_ROW ? "unguarded" : "may_fail");
    if (list != NULL && r->kind != RULES_LINT_MULTIPLY) {
        const char *risk =
            arena_printf(&risks->map->arena, "%s%.*s%s%s%.*s%s", WORDS[r->kind][0],
                         BYTES_ARG(r->what), WORDS[r->kind][1], r->inside.size > 0 ? " (in " : "",
                         BYTES_ARG(r->inside), r->inside.size > 0 ? ")" : "");
        json_array_append_new(list, located(risks->map, r->line, risk));
    }
}

static void warn_if_multiplying(void *map, const struct rules_lint_finding *r)
{
    if (r->kind == RULES_LINT_MULTIPLY) {
        const struct source_place place = source_map_locate(map, r->line, 0);
        report_warning("%s:%u: the timer '%.*s' schedules itself inside a loop or twice, so its "
                       "timers "
                       "can multiply each time they fire; keep one `schedule`, outside any loop",
                       place.file->path, place.line, BYTES_ARG(r->what));
    }
}

static void warn_of_timers(const struct rules_program *p, struct source_map *map)
{
    for (size_t i = 0; i < rules_program_facts(p)->event_count; i++) {
        if (rules_program_event(p, i)->clock) {
            rules_lint(p, i, map, warn_if_multiplying);
        }
    }
}

static json_t *event_json(const struct rules_program *p, size_t index, struct source_map *map)
{
    static const char *const LISTS[] = {"unguarded", "may_fail"};
    const struct rules_event_facts *e = rules_program_event(p, index);
    json_t *line =
        json_pack("{s:o,s:I,s:I,s:I,s:I,s:[],s:o*}", "event", show_text(e->name), "steps",
                  (json_int_t)e->bound.steps, "effects", (json_int_t)e->bound.effects, "bytes",
                  (json_int_t)e->bound.bytes, "arena", (json_int_t)e->bound.arena, LISTS[0],
                  LISTS[1], e->clock ? json_array() : NULL);
    rules_lint(p, index, &(struct event_risks){map, line}, add_risk);
    for (size_t i = 0; i < sizeof LISTS / sizeof *LISTS; i++) {
        if (json_array_size(json_object_get(line, LISTS[i])) == 0) {
            (void)json_object_del(line, LISTS[i]);
        }
    }
    return line;
}

static void print_facts(const struct law_file *t, struct source_map *map)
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
        show_json_line(event_json(t->program, i, map));
    }
}

/* Whether the optional lines add the event, or change its risks. */
static bool is_news(const json_t *line, const struct rules_program *plain, struct bytes event,
                    struct source_map *map)
{
    for (size_t i = 0; i < rules_program_facts(plain)->event_count; i++) {
        if (bytes_equal(rules_program_event(plain, i)->name, event)) {
            json_auto_t *known = event_json(plain, i, map);
            const bool same = json_array_size(json_object_get(known, "unguarded")) ==
                                  json_array_size(json_object_get(line, "unguarded")) &&
                              json_array_size(json_object_get(known, "may_fail")) ==
                                  json_array_size(json_object_get(line, "may_fail"));
            return !same;
        }
    }
    return true;
}

struct plain_text {
    const struct rules_program *program;
    struct source_map *map; /* its lines are those of each variant too */
    bool lists_variants;    /* otherwise scripts would find events that the text lacks */
};

static int check_variant(void *ctx, const struct variant *v)
{
    return law_charges_right(&v->file) ? EXIT_DONE : EXIT_REFUSED;
}

static int print_variant(void *ctx, const struct variant *v)
{
    const struct plain_text *plain = ctx;
    const struct rules_program *p = v->file.program;
    for (size_t i = 0;
         plain->lists_variants && v->is_single && i < rules_program_facts(p)->event_count; i++) {
        json_auto_t *line = event_json(p, i, plain->map);
        if (is_news(line, plain->program, rules_program_event(p, i)->name, plain->map)) {
            json_set_text(line, "with", v->contracts);
            show_json_line(json_incref(line));
        }
    }
    return check_variant(NULL, v);
}

static void print_permanent(const struct rules_program *p, struct arena *a)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (!rules_table_is_personal(p, i)) {
            continue;
        }
        const struct rules_table_end end = rules_table_end(p, i, a);
        if (end.fate == RULES_TABLE_STAYS) {
            show_json_line(json_pack("{so so*}", "never_removed",
                                     show_text(rules_program_table(p, i)->name), "reason",
                                     end.forever.size > 0 ? show_text(end.forever) : NULL));
        }
    }
}

/* A test file's first comments would count as the end of the clause before them. */
static struct bytes without_leading_comments(struct bytes text)
{
    while (bytes_has_prefix(text, bytes_text("//")) || bytes_has_prefix(text, bytes_text("\n"))) {
        const uint8_t *end = memchr(text.data, '\n', text.size);
        const size_t size = end == NULL ? text.size : (size_t)(end - text.data) + 1;
        text = bytes_of(text.data + size, text.size - size);
    }
    return text;
}

static bool has_part(const json_t *diff, const json_t *wanted)
{
    size_t i;
    const json_t *part;
    json_array_foreach(diff, i, part)
    {
        if (json_equal(json_object_get(part, "part"), json_object_get(wanted, "part"))) {
            return true;
        }
    }
    return false;
}

/* A deployed text comes without its test folder, so what only the new folder has is not new. */
static void drop_parts_of_folder(json_t *parts, struct bytes old, struct bytes new)
{
    json_auto_t *without_folder = proposal_diff_of_texts(old, new);
    for (size_t i = json_array_size(parts); i-- > 0;) {
        const json_t *part = json_array_get(parts, i);
        if (strcmp(json_get_text_or_null(part, "change"), "new") == 0 &&
            !has_part(without_folder, part)) {
            json_array_remove(parts, i);
        }
    }
}

/* The contract followed by its test folder, so that a test that has only moved is no change. */
static err with_tests(const struct law_file *file, struct arena *a, struct compared_version *ret,
                      struct errtext *reterr)
{
    struct test_files files;
    struct buf text;
    TRY(test_folder_read(file->path, a, &files, reterr));
    buf_init_in(&text, a, TEST_FOLDER_ARENA_MAX);
    buf_put_bytes(&text, law_file_loaded(file).text);
    for (size_t i = 0; i < files.count; i++) {
        const struct bytes tests = without_leading_comments(files.texts[i]);
        buf_printf(&text, "\n%.*s", BYTES_ARG(tests));
    }
    *ret = (struct compared_version){file->program, buf_bytes(&text)};
    return err_ok();
}

static err compare(const struct law_file *old, const struct law_file *new, struct source_map *map,
                   json_t **ret, struct errtext *reterr)
{
    struct arena *a = &map->arena;
    struct compared_version last;
    struct compared_version next;
    TRY(with_tests(old, a, &last, reterr));
    TRY(with_tests(new, a, &next, reterr));
    *ret = version_diff_check(last, next, map);
    if (test_folder_find(old->path, a) == NULL) {
        drop_parts_of_folder(json_object_get(*ret, "parts"), last.text, law_file_loaded(new).text);
    }
    if (json_is_null(json_object_get(*ret, "refused")) &&
        !test_folder_passes(new->path, new->program)) {
        json_set_text(*ret, "refused", "its test folder fails");
    }
    return err_ok();
}

static int check_against(const struct given *g, const struct law_file *new, struct source_map *map)
{
    const char *path = given_value(g, "against");
    struct law_file old;
    int code = law_file_beside(new, path, true, &old);
    if (code != EXIT_DONE) {
        return code;
    }
    if (source_is_expanded(law_file_loaded(&old), SOURCE_CONTRACT)) {
        report_note("%s is expanded with today's modules, so their changes are not shown; "
                    "compare with the deployed text, which `concordat contract get` prints",
                    path);
    }
    json_t *judged = NULL;
    struct errtext why;
    const err e = compare(&old, new, map, &judged, &why);
    if (failed(e)) {
        return law_file_close(&old, source_complain(e, &why));
    }
    const json_t *refused = json_object_get(judged, "refused");
    if (g->json) {
        print_facts(new, map);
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
    if (!law_charges_right(&t)) {
        return law_file_close(&t, EXIT_REFUSED);
    }
    struct source_map map;
    source_map_open(&map, law_file_loaded(&t), SOURCE_CONTRACT);
    generated_warn(map.loaded, SOURCE_CONTRACT);
    warn_of_timers(t.program, &map);
    variants_warn_of_labels(&t, NULL);
    policy_file_warn_retention_beside(&t, &map.arena);
    if (given_has(g, "against")) {
        code = check_against(g, &t, &map);
        if (code == EXIT_DONE) {
            code = variants_visit(&t, NULL, check_variant);
        }
    } else if (given_has(g, "retention")) {
        print_permanent(t.program, &map.arena);
    } else {
        print_facts(&t, &map);
        struct plain_text plain = {t.program, &map, given_has(g, "optional")};
        code = variants_visit(&t, &plain, print_variant);
    }
    source_map_close(&map);
    return law_file_close(&t, code);
}

#define SUMMARY                                                                                    \
    "Compile a contract or read policy and print bounds\n\n"                                       \
    "Prints JSON lines. `unguarded` lists rows that an event reads without checking\n"             \
    "that they exist, `may_fail` lists what can reject a timer, and `level` is the\n"              \
    "required feature level, if above 1. Refuses a whole-number division that\n"                   \
    "reaches an amount, and a recurring timer that keeps an old price. Also compiles\n"            \
    "the optional lines."

const struct command CONTRACT_CHECK = {"contract check",
                                       "FILE",
                                       1,
                                       1,
                                       SUMMARY,
                                       OPTIONS,
                                       "  concordat contract check contracts/community.rules\n"
                                       "  concordat contract check tariff.rules --ledger\n",
                                       run_check};
