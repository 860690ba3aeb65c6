#include "cli/authoring/version_diff.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/proposal_diff.h"
#include "input/json_access.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

/* ---- what a ledger refuses: the order and the words of ledger/state/contracts.c ---- */

static err ledger_takes(const struct rules_program *last, const struct rules_program *next,
                        const struct source_map *map, struct errtext *reterr)
{
    if (bytes_equal(last->facts.contract, next->facts.contract) &&
        next->facts.version <= last->facts.version) {
        return err_fail(reterr, ERR_INVALID, "version %lld is not above version %lld on the ledger",
                        (long long)next->facts.version, (long long)last->facts.version);
    }
    TRY(rules_successor_check(last, next, reterr));
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < next->facts.test_count; i++) {
        struct rules_test_result r;
        rules_test_run(next, i, &steps, &r);
        if (!r.passed) {
            const struct source_place place = source_map_locate(map, r.line, 0);
            const bool is_own = strcmp(place.file->path, map->loaded.path) == 0;
            return err_fail(reterr, ERR_INVALID, "test \"%.*s\", line %u%s%s: %.300s",
                            (int)(r.name.size < 100 ? r.name.size : 100), (const char *)r.name.data,
                            place.line, is_own ? "" : " of ", is_own ? "" : place.file->path,
                            r.message);
        }
    }
    return err_ok();
}

/* ---- what a ledger takes, and somebody will notice ---- */

static const struct field *argument_of(const struct event *e, struct bytes name)
{
    for (uint32_t i = 0; i < e->arg_count; i++) {
        if (bytes_equal(e->args[i].name, name)) {
            return &e->args[i];
        }
    }
    return NULL;
}

static void warn(json_t *warnings, const struct event *e, const struct field *arg, const char *what)
{
    const char *whom = e->signed_by == SIGNED_BY_CLOCK ? "timer" : "event";
    json_array_append_new(warnings, json_sprintf("%s '%.*s': the argument '%.*s' %s", whom,
                                                 BYTES_ARG(e->name), BYTES_ARG(arg->name), what));
}

static void compare_arguments(const struct event *old, const struct event *new, json_t *warnings)
{
    for (uint32_t i = 0; i < old->arg_count; i++) {
        const struct field *now = argument_of(new, old->args[i].name);
        if (now == NULL) {
            warn(warnings, old, &old->args[i], "is gone");
        } else if (!type_equal(old->args[i].type, now->type)) {
            warn(warnings, old, now, "has another type");
        } else if (old->args[i].optional && !now->optional) {
            warn(warnings, old, now, "must be given");
        }
    }
    for (uint32_t i = 0; i < new->arg_count; i++) {
        if (!new->args[i].optional && argument_of(old, new->args[i].name) == NULL) {
            warn(warnings, old, &new->args[i], "is new and must be given");
        }
    }
}

static bool same_signers(const struct event *a, const struct event *b)
{
    uint32_t both = 0;
    for (uint32_t i = 0; i < a->signer_count; i++) {
        for (uint32_t k = 0; k < b->signer_count; k++) {
            both += bytes_equal(a->signers[i], b->signers[k]);
        }
    }
    return a->signed_by == b->signed_by && both == a->signer_count && both == b->signer_count;
}

static void compare_events(const struct event *old, const struct event *new, json_t *warnings)
{
    if (new == NULL) {
        json_array_append_new(warnings,
                              json_sprintf(old->signed_by == SIGNED_BY_CLOCK
                                               ? "timer '%.*s' is gone: one that waits is rejected "
                                                 "if its legal date falls under the new version"
                                               : "event '%.*s' is gone",
                                           BYTES_ARG(old->name)));
        return;
    }
    compare_arguments(old, new, warnings);
    if (!same_signers(old, new)) {
        json_array_append_new(warnings,
                              json_sprintf("event '%.*s' has other signers", BYTES_ARG(old->name)));
    }
}

static json_t *warnings_of(const struct rules_program *last, const struct rules_program *next)
{
    json_t *warnings = json_array();
    if (next->facts.effective < last->facts.effective) {
        char day[11];
        rules_day_print(last->facts.effective, day);
        json_array_append_new(
            warnings, json_sprintf("it takes effect before version %lld, which stays the law from "
                                   "%s on",
                                   (long long)last->facts.version, day));
    }
    for (size_t i = 0; i < last->event_count; i++) {
        compare_events(last->events[i], program_event(next, last->events[i]->name), warnings);
    }
    return warnings;
}

/* ---- both ---- */

json_t *version_diff_check(struct compared_version old, struct compared_version new,
                           const struct source_map *map)
{
    const struct rules_program *last = old.program;
    const struct rules_program *next = new.program;
    struct errtext why;
    const bool refused = failed(ledger_takes(last, next, map, &why));
    return json_pack("{s:I,s:o,s:o,s:o}", "against", (json_int_t)last->facts.version, "parts",
                     proposal_diff_of_texts(old.text, new.text), "warnings",
                     warnings_of(last, next), "refused",
                     refused ? show_text(bytes_text(why.text)) : json_null());
}

void version_diff_print(const json_t *judged)
{
    size_t i;
    size_t tests = 0;
    json_t *item;
    json_auto_t *law = json_array();
    SCOPED(arena) arena = arena_empty(64 << 20);
    const struct reader english = {RULES_ENGLISH, &arena};
    json_array_foreach(json_object_get(judged, "parts"), i, item)
    {
        if (strncmp(json_get_text_or_null(item, "part"), "test ", 5) == 0) {
            tests++;
        } else {
            json_array_append(law, item);
        }
    }
    printf("Against version %lld:\n", (long long)json_get_int(judged, "against"));
    if (json_array_size(law) > 0 || tests == 0) {
        proposal_diff_print_parts(law, &english);
    }
    if (tests > 0) {
        printf("\ntests that are new, changed or gone: %zu\n", tests);
    }
    json_array_foreach(json_object_get(judged, "warnings"), i, item)
    {
        printf("%swarning: %s\n", i == 0 ? "\n" : "", json_string_value(item));
    }
}
