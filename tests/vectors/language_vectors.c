/* The cases of data/apportion.csv and data/calendar.json once more, said in the language: what the
 * plain functions give (apportion_vectors.c, calendar_vectors.c) must also come out of the parser,
 * the checker and the evaluator. Left out are what no contract can say: wall clock time into
 * instants, terms that roll over holidays (care.rules has them: contracts_care.c), zones that are
 * none of the language. */
#include "tests/vectors/contract_run.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/sha256.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

enum { SHARES = 69, CALENDAR = 81, CALENDAR_SAID = 60, FIELDS = 6, TEXT_MAX = 2048 };

static int calendar_said; /* cases of the calendar that a text could say */

#define HEAD                                                                                       \
    "rules 1 contract t.t version 1 effective 2026-01-01\n"                                        \
    "measure EUR to 0.01\n"                                                                        \
    "party p = \"p\"\n"

static const char SHARE[] = HEAD
    "on share(total: EUR, weights: list<int, max 64>) signed by p dated date(\"2026-01-01\") {\n"
    "  clause 1 \"Shares\"\n"
    "  apportion total over weights as w by w giving g { }\n"
    "}\n";

static void open_text(struct contract_run *c, const char *text)
{
    struct rules_diag diag;
    *c = (struct contract_run){.registry = rules_registry_default()};
    struct rules_env env = {c->registry, sha256, RULES_LEVEL_LAST};
    if (failed(rules_compile(&env, bytes_text(text), &c->program, &diag))) {
        fail_msg("%s\n%u:%u: %s", text, diag.line, diag.column, diag.message);
    }
    c->run = rules_run_new(c->program);
}

static void say(struct contract_run *c, const char *event, json_t *args)
{
    contract_run_feed(c, json_pack("{s:s, s:[s], s:s, s:o}", "event", event, "by", "p", "now",
                                   "2026-01-01T12:00:00Z", "args", args));
}

/* The kind of the fault that the last event ended in, NULL if it was accepted. */
static const char *fault_of(const struct contract_run *c)
{
    const json_t *outcome = vectors_get(c->result, "outcome");
    const char *end = vectors_text(outcome, "end");
    if (strcmp(end, "accepted") == 0) {
        return NULL;
    }
    assert_string_equal(end, "fault");
    return vectors_text(outcome, "kind");
}

/* ---- shares ---- */

static json_t *numbers(char *text)
{
    json_t *list = json_array();
    char *rest = text;
    for (char *word = strtok_r(rest, " ", &rest); word != NULL; word = strtok_r(rest, " ", &rest)) {
        int64_t v = 0;
        assert_int_equal(num_int_parse(bytes_text(word), &v), NUM_OK);
        json_array_append_new(list, json_integer(v));
    }
    return list;
}

/* As many cents as the text says, as an amount of input. */
static json_t *cents(const char *text)
{
    int64_t v = 0;
    assert_int_equal(num_int_parse(bytes_text(text), &v), NUM_OK);
    uint64_t size = v < 0 ? 0 - (uint64_t)v : (uint64_t)v;
    return json_sprintf("%s%" PRIu64 ".%02" PRIu64 " EUR", v < 0 ? "-" : "", size / 100,
                        size % 100);
}

static void shares_are_as_expected(void **state)
{
    char *line = *state, *field[FIELDS]; /* id measure total weights shares status */
    for (size_t i = 0; i < FIELDS; i++) {
        field[i] = strsep(&line, ",");
        assert_non_null(line);
    }
    struct contract_run c;
    open_text(&c, SHARE);
    say(&c, "share",
        json_pack("{s:o, s:o}", "total", cents(field[2]), "weights", numbers(field[3])));
    const char *fault = fault_of(&c);
    if (strcmp(field[5], "ok") == 0) {
        const json_t *entry = json_array_get(vectors_get(c.result, "trace"), 0);
        json_t *want = json_array();
        char *rest = field[4];
        for (char *w = strtok_r(rest, " ", &rest); w != NULL; w = strtok_r(rest, " ", &rest)) {
            json_array_append_new(want, cents(w));
        }
        assert_null(fault);
        vectors_expect(json_incref(json_array_get(entry, 5)), want);
        json_decref(want);
    } else {
        assert_non_null(fault);
        assert_string_equal(fault,
                            strcmp(field[5], "fault_negative") == 0 ? "negative" : "weights");
    }
    contract_run_close(&c);
}

/* ---- calendar ---- */

/* Statements that end in `let r`, for a function of the calendar; false: no text can say it. */
static bool statements_of(const char *name, const json_t *args, char text[TEXT_MAX])
{
    const char *zone = json_string_value(json_object_get(args, "zone"));
    const char *date = json_string_value(json_object_get(args, "date"));
    struct civil_zone known;
    int size = -1;
    if (zone != NULL && civil_zone_parse(bytes_text(zone), &known) != NUM_OK) {
        return false;
    }
    if (strcmp(name, "slots_in_day") == 0) {
        size = snprintf(text, TEXT_MAX,
                        "let d = date(\"%s\") let r = (midnight(add_days(d, 1), \"%s\") - "
                        "midnight(d, \"%s\")).getSeconds() / %" PRId64,
                        date, zone, zone, vectors_int(args, "step_s"));
    } else if (strcmp(name, "slots_in_month") == 0) {
        size = snprintf(text, TEXT_MAX,
                        "let d = month(date(\"%s\")) let r = (midnight(add_months(d, 1, \"fail\"), "
                        "\"%s\") - midnight(d, \"%s\")).getSeconds() / %" PRId64,
                        vectors_text(args, "month"), zone, zone, vectors_int(args, "step_s"));
    } else if (strcmp(name, "midnight") == 0) {
        size = snprintf(text, TEXT_MAX, "let r = int(midnight(date(\"%s\"), \"%s\"))", date, zone);
    } else if (strcmp(name, "day_of") == 0) {
        size = snprintf(text, TEXT_MAX, "let r = day(timestamp(%" PRId64 "), \"%s\")",
                        vectors_int(args, "ts"), zone);
    } else if (strcmp(name, "iso_week") == 0) {
        size = snprintf(text, TEXT_MAX,
                        "let thursday = add_days(monday(date(\"%s\")), 3) "
                        "let y = string(year(thursday)) "
                        "let week = days(monday(date(y + \"-01-04\")), thursday) / 7 + 1 "
                        "let r = y + (week < 10 ? \"-W0\" : \"-W\") + string(week)",
                        date);
    } else if (strcmp(name, "add_months") == 0) {
        size = snprintf(text, TEXT_MAX, "let r = add_months(date(\"%s\"), %" PRId64 ", \"%s\")",
                        date, vectors_int(args, "n"), vectors_text(args, "mode"));
    } else if (strcmp(name, "days") == 0) {
        size = snprintf(text, TEXT_MAX, "let r = days(date(\"%s\"), date(\"%s\"))",
                        vectors_text(args, "from"), vectors_text(args, "to"));
    }
    assert_true(size < TEXT_MAX);
    return size > 0;
}

static void calendar_answers_as_expected(void **state)
{
    const json_t *one = *state;
    char statements[TEXT_MAX], text[2 * TEXT_MAX];
    struct contract_run c;
    if (!statements_of(vectors_text(one, "fn"), vectors_get(one, "args"), statements)) {
        return;
    }
    calendar_said++;
    snprintf(text, sizeof text,
             HEAD "on go() signed by p dated date(\"2026-01-01\") {\n  clause 1 \"x\"\n  %s\n}\n",
             statements);
    open_text(&c, text);
    say(&c, "go", json_object());
    const char *fault = fault_of(&c);
    const json_t *let = contract_run_let(&c, "r");
    if (fault != NULL) {
        assert_string_equal(fault, "civil");
    }
    vectors_expect(fault == NULL ? json_copy((json_t *)(uintptr_t)let) : json_string("fault"),
                   vectors_get(one, "expect"));
    contract_run_close(&c);
}

int main(int argc, char **argv)
{
    if (argc != 3) {
        return 2;
    }
    int failed_tests = vectors_run_csv(argv[1], SHARES, shares_are_as_expected) +
                       vectors_run_json(argv[2], CALENDAR, calendar_answers_as_expected);
    printf("%d of %d cases of the calendar said in the language\n", calendar_said, CALENDAR);
    return failed_tests != 0 || calendar_said != CALENDAR_SAID;
}
