/* Chooses the requests of `erasure new party`. The export comes from outside, so it only nominates
 * records: a node decides whom they concern. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/utf8.h"
#include "cli/commands/parties/erase.h"
#include "cli/commands/records/personal_data.h"
#include "cli/common/current_level.h"
#include "input/json_access.h"
#include "rules/model/num.h"

enum group_id { PROPOSED, JOINT, LATER, SHARED, KEPT, PERMANENT, ERASED, UNRELATED, GROUP_COUNT };

static const struct {
    const char *key, *title;
} GROUPS[GROUP_COUNT] = {
    [PROPOSED] = {"erase", "To erase"},
    [JOINT] = {"naming_others", "Of these, naming other parties too"},
    [LATER] = {"later", "Left for another proposal; repeat this command after the vote"},
    [SHARED] = {"shared", "Kept, shared with other people; see --shared"},
    [KEPT] = {"kept", "Kept by --keep"},
    [PERMANENT] = {"not_erasable", "Not erasable: timers and governance actions"},
    [ERASED] = {"already_erased", "Already erased"},
    [UNRELATED] = {"unrelated", "Ignored, since the ledger does not link them to this party"},
};

struct erasure_plan {
    struct session *s;
    const char *party, *path;
    json_t *requests; /* the first exported record of each, with the `kinds` of all its events */
    json_t *report;   /* positions by group */
    json_t *kinds;    /* by group, how many there are of each CONTRACT EVENT */
    json_int_t last;  /* position */
    bool begun, ended;
};

static json_t *kind_of(const json_t *record)
{
    return json_sprintf("%s %s", json_get_text(record, "contract"),
                        json_get_text(record, "action"));
}

/* `request` has a position and an array of kinds. */
static void report(struct erasure_plan *p, enum group_id group, const json_t *request)
{
    json_t *counts = json_object_get(p->kinds, GROUPS[group].key);
    JSON_EACH (kind, json_object_get(request, "kinds")) {
        const char *key = json_string_value(kind);
        json_set_int(counts, key, json_get_int(counts, key) + 1);
    }
    json_array_append_new(json_object_get(p->report, GROUPS[group].key),
                          json_integer(json_get_int(request, "position")));
}

static err check_header(const struct erasure_plan *p, const json_t *line)
{
    struct session *s = p->s;
    char id[(2 * sizeof s->profile.ledger_id) + 1];
    hex_encode(bytes_of(s->profile.ledger_id, sizeof s->profile.ledger_id), id);
    if (json_get_int(line, "format") != PERSONAL_EXPORT_FORMAT) {
        return err_fail(&s->why, ERR_INVALID, "not a file of `concordat party export`");
    }
    if (strcmp(json_get_text(line, "ledger_id"), id) != 0) {
        return err_fail(&s->why, ERR_INVALID, "an export of another ledger; check --profile");
    }
    return strcmp(json_get_text(line, "party"), p->party) == 0
               ? err_ok()
               : err_fail(&s->why, ERR_INVALID, "not the export of %s", p->party);
}

static err take_line(struct erasure_plan *p, const json_t *line)
{
    if (!p->begun) {
        p->begun = true;
        return check_header(p, line);
    }
    if (!json_is_object(line)) {
        return err_fail(&p->s->why, ERR_INVALID, "not a JSON object; export the data again");
    }
    p->ended = strcmp(json_get_text(line, "type"), "end") == 0;
    if (strcmp(json_get_text(line, "type"), "record") != 0) {
        return err_ok();
    }
    const json_int_t position = json_get_int(line, "position");
    const char *hash = json_get_text(line, "request_hash");
    const json_t *previous = json_array_get(p->requests, json_array_size(p->requests) - 1);
    if (position <= p->last) {
        return err_fail(&p->s->why, ERR_INVALID, "records out of order; export the data again");
    }
    p->last = position;
    json_auto_t *request = json_pack("{sI ss s[o]}", "position", position, "request_hash", hash,
                                     "kinds", kind_of(line));
    if (strcmp(json_get_text(line, "kind"), "event") != 0) {
        report(p, PERMANENT, request);
    } else if (previous == NULL || strcmp(json_get_text(previous, "request_hash"), hash) != 0) {
        json_array_append(p->requests, request);
    } else {
        json_array_append_new(json_object_get(previous, "kinds"), kind_of(line));
    }
    return err_ok();
}

static err read_export(struct erasure_plan *p)
{
    FILE *file = fopen(p->path, "re");
    char *text = NULL;
    size_t room = 0;
    size_t number = 0;
    err e = err_ok();
    if (file == NULL) {
        return err_fail(&p->s->why, ERR_INVALID, "%s: %s", p->path, strerror(errno));
    }
    while (!failed(e) && getline(&text, &room, file) >= 0) {
        const char *start = (const char *)utf8_without_mark(bytes_text(text)).data;
        json_auto_t *line = json_loads(start, JSON_ALLOW_NUL, NULL);
        number++;
        if (start[strspn(start, " \t\r\n")] != '\0') {
            e = take_line(p, line);
        }
    }
    free(text);
    (void)fclose(file);
    if (!failed(e) && !p->ended) {
        e = err_fail(&p->s->why, ERR_INVALID, "the file is incomplete; export the data again");
    }
    return failed(e) ? err_wrapf(&p->s->why, e, "%s:%zu", p->path, number) : e;
}

static err mark_kept(struct erasure_plan *p, const char *text)
{
    int64_t position = 0;
    const bool valid = num_int_parse(bytes_text(text), &position) == NUM_OK;
    for (size_t i = 0; valid && i < json_array_size(p->requests); i++) {
        if (json_get_int(json_array_get(p->requests, i), "position") == position) {
            json_object_set_new(json_array_get(p->requests, i), "keep", json_true());
            return err_ok();
        }
    }
    return err_fail(&p->s->why, ERR_INVALID, "--keep %s: give a request that --dry-run lists",
                    text);
}

static enum group_id group_of(const json_t *request, bool erase_shared)
{
    const json_int_t relation = json_get_int(request, "relation");
    if (relation != RELATION_OWN && relation != RELATION_JOINT && relation != RELATION_SHARED) {
        return relation == RELATION_ERASED ? ERASED : UNRELATED;
    }
    if (json_object_get(request, "keep") != NULL) {
        return KEPT;
    }
    return relation == RELATION_SHARED && !erase_shared ? SHARED : PROPOSED;
}

static err choose(struct erasure_plan *p, struct erase_list *list)
{
    const struct given *g = p->s->given;
    TRY(read_export(p));
    for (size_t i = 0; given_each(g, "keep", i) != NULL; i++) {
        TRY(mark_kept(p, given_each(g, "keep", i)));
    }
    TRY(level_require_current(p->s));
    TRY(personal_classify(p->s, p->party, true, p->requests));
    list->count = 0;
    JSON_EACH (request, p->requests) {
        const json_int_t position = json_get_int(request, "position");
        enum group_id group = group_of(request, given_has(g, "shared"));
        if (group == PROPOSED && list->count == ERASURES_A_LIST_MAX) {
            group = LATER;
        }
        report(p, group, request);
        if (group == PROPOSED) {
            list->positions[list->count++] = (uint64_t)position;
        }
        if (group == PROPOSED && json_get_int(request, "relation") != RELATION_OWN) {
            report(p, JOINT, request);
        }
    }
    return err_ok();
}

/* The export is a file from outside, so only what looks like names is printed. */
static void print_kinds(json_t *kinds)
{
    static const char NAMES[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._- ";
    for (void *at = json_object_iter(kinds); at != NULL; at = json_object_iter_next(kinds, at)) {
        const char *kind = json_object_iter_key(at);
        printf("    %lld of %.*s\n", json_integer_value(json_object_iter_value(at)),
               (int)strspn(kind, NAMES), kind);
    }
}

static void print_report(const json_t *groups, const json_t *kinds)
{
    for (size_t group = 0; group < GROUP_COUNT; group++) {
        const json_t *positions = json_object_get(groups, GROUPS[group].key);
        const size_t count = json_array_size(positions);
        if (count == 0 && group != PROPOSED) {
            continue;
        }
        printf("%s (%zu):", GROUPS[group].title, count);
        for (size_t i = 0; i < count; i++) {
            printf(" %lld", json_integer_value(json_array_get(positions, i)));
        }
        puts(count == 0 ? " nothing" : "");
        print_kinds(json_object_get(kinds, GROUPS[group].key));
    }
    puts(
        "Not listed: requests that concern this party but neither have her signature nor name her\n"
        "in their effects. Find those with `concordat ledger watch`, and erase them with\n"
        "`concordat erasure new request`.");
    puts("Rows, postings and other recorded effects are never erased.");
}

err erase_party_plan(struct session *s, struct erase_list *ret)
{
    struct erasure_plan p = {.s = s,
                             .party = s->given->arguments[0],
                             .path = s->given->arguments[1],
                             .requests = json_array(),
                             .report = json_object(),
                             .kinds = json_object(),
                             .last = -1};
    for (size_t group = 0; group < GROUP_COUNT; group++) {
        json_object_set_new(p.report, GROUPS[group].key, json_array());
        json_object_set_new(p.kinds, GROUPS[group].key, json_object());
    }
    const err e = choose(&p, ret);
    if (!failed(e) && s->given->json) {
        show_json_line(json_incref(p.report));
    } else if (!failed(e)) {
        print_report(p.report, p.kinds);
    }
    json_decref(p.requests);
    json_decref(p.kinds);
    json_decref(p.report);
    return e;
}
