#include "apps/ballot/election/status.h"

#include <stdio.h>

#include "apps/ballot/election/ties.h"
#include "apps/ballot/format/options.h"
#include "apps/formats/text/locale.h"
#include "base/hex.h"
#include "cli/common/recent_recovery.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "input/plain_text.h"

err election_list(struct election *e, json_t *all)
{
    json_t *rows = NULL;
    TRY(election_rows(e, "election", NULL, &rows));
    TRY(election_load_pause(e));
    JSON_EACH (row, rows) {
        json_array_append_new(
            all, json_pack("{ss ss ss ss ss}", "contract", e->contract, "id", row_string(row, "id"),
                           "title", row_string(row, "title"), "phase", election_phase(e, row),
                           "closes", row_string(row, "closes")));
    }
    return err_ok();
}

json_t *election_describe(struct election *e)
{
    json_t *all = election_own(e, json_copy(e->row));
    const char *key = row_string(e->row, "key");
    election_mark_ties(e);
    json_object_update_new(all,
                           json_pack("{sO* ss ss sO sO ss*}", "paper_counts", e->paper_counts,
                                     "contract", e->contract, "phase", election_phase(e, e->row),
                                     "options", e->options, "trustees", e->trustees, "text",
                                     key[0] != '\0' ? election_text(e, key) : NULL));
    if (e->paused_since_s != 0 || e->grace_end_s != 0) {
        json_object_update_new(all,
                               json_pack("{sI sI}", "paused_since_s", (json_int_t)e->paused_since_s,
                                         "grace_end_s", (json_int_t)e->grace_end_s));
    }
    return all;
}

/* Maps each of a credential's trackers to the number of its first copy that is not discarded. */
static err first_copies(struct election *e, const char *credential, json_t *first)
{
    json_t *rows = NULL;
    TRY(election_rows(e, "ballot", json_pack("[s]", credential), &rows));
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const char *tracker = row_string(json_array_get(rows, i), "tracker");
        const json_int_t no = row_integer(json_array_get(rows, i), "no");
        const int64_t earlier = row_integer(first, tracker);
        json_t *against = NULL;
        if (!election_is(e, "open")) {
            TRY(election_rows(e, "discarded", json_pack("[I]", no), &against));
        }
        if (json_array_size(against) < election_majority(e) && (earlier == 0 || no < earlier)) {
            json_set_int(first, tracker, no);
        }
    }
    return err_ok();
}

err election_track(struct election *e, const char *credential, json_t *answer)
{
    json_t *first = election_own(e, json_object());
    json_t *rows = NULL;
    int64_t latest = 0;
    char tracker[BALLOT_HASH_TEXT_SIZE] = "";
    TRY(election_rows(e, "roll", json_pack("[s]", credential), &rows));
    TRY(first_copies(e, credential, first));
    for (void *at = json_object_iter(first); at != NULL; at = json_object_iter_next(first, at)) {
        const char *hex = json_object_iter_key(at);
        uint8_t hash[SHA256_SIZE];
        if (row_integer(first, hex) > latest &&
            !failed(hex_decode(bytes_text(hex), hash, sizeof hash))) {
            latest = row_integer(first, hex);
            ballot_hash_text(hash, tracker);
        }
    }
    json_object_update_new(answer, json_pack("{sb ss?}", "enrolled", json_array_size(rows) == 1,
                                             "tracker", latest > 0 ? tracker : NULL));
    return err_ok();
}

/* ---- the next steps ---- */

static void add_task(json_t *tasks, const char *who, const char *what)
{
    json_array_append_new(tasks, json_pack("{ss ss}", "who", who, "what", what));
}

static void add_trustee_task(struct election *e, json_t *tasks, const json_t *trustee,
                             const char *verb)
{
    const char *what = arena_printf(&e->arena, "concordat ballot %s %s %s --secret FILE --node OWN",
                                    verb, e->contract, e->id);
    json_array_append_new(tasks, json_pack("{ss ss ss}", "who", row_string(trustee, "who"), "what",
                                           what, "trustee_step", verb));
}

static void add_joint_task(struct election *e, json_t *tasks, const char *what, const char *event)
{
    add_task(tasks,
             arena_printf(&e->arena, "%s and %s", election_party(e, "clerk"),
                          election_party(e, "observer")),
             arena_printf(&e->arena, "%s: sign the event `%s` together", what, event));
}

static void add_setup_tasks(struct election *e, json_t *tasks)
{
    const bool draft = strcmp(row_string(e->row, "status"), "draft") == 0;
    int64_t slowest = POSTED_KEY;
    if (draft) {
        add_task(
            tasks, election_party(e, "registrar"),
            arena_printf(&e->arena,
                         "concordat ballot fix-roll %s %s VOTERS --codes FILE --pdf FILE --url URL",
                         e->contract, e->id));
    }
    for (size_t i = 0; i < json_array_size(e->trustees); i++) {
        const int64_t step = row_integer(json_array_get(e->trustees, i), "step");
        if (step < slowest) {
            slowest = step;
        }
    }
    JSON_EACH (trustee, e->trustees) {
        if (slowest < POSTED_KEY ? row_integer(trustee, "step") == slowest
                                 : !draft && !row_flag(trustee, "confirmed")) {
            add_trustee_task(e, tasks, trustee, "keys");
        }
    }
}

static err add_count_tasks(struct election *e, json_t *tasks)
{
    size_t shares = 0;
    if (row_integer(e->row, "turnout") < row_integer(e->row, "min_turnout")) {
        add_joint_task(e, tasks, "the turnout is too low to decrypt", "annul");
        return err_ok();
    }
    for (size_t i = 0; i < json_array_size(e->trustees); i++) {
        shares += row_integer(json_array_get(e->trustees, i), "step") == POSTED_SHARE;
    }
    for (size_t i = 0; i < json_array_size(e->trustees); i++) {
        const json_t *trustee = json_array_get(e->trustees, i);
        json_t *reports = NULL;
        TRY(election_rows(e, "reported", json_pack("[i]", (int)i + 1), &reports));
        if (row_integer(trustee, "step") < POSTED_SHARE ||
            (shares >= election_majority(e) && json_array_size(reports) == 0)) {
            add_trustee_task(e, tasks, trustee, "count");
        }
    }
    if (json_array_size(tasks) == 0) {
        add_joint_task(e, tasks, "the trustees disagree", "annul");
    }
    return err_ok();
}

static err add_tasks(struct election *e, json_t *tasks)
{
    if (election_is(e, "closed")) {
        return add_count_tasks(e, tasks);
    }
    if (election_is(e, "setup")) {
        add_setup_tasks(e, tasks);
    } else if (election_is(e, "lapsed")) {
        add_joint_task(e, tasks, "the setup was not finished in time", "annul");
    } else if (election_is(e, "upcoming") || election_is(e, "open")) {
        add_task(tasks, election_party(e, "registrar"),
                 "mail the letters, then delete the codes and the letter files");
        add_task(tasks, "voters", "vote during the hours above");
        if (row_flag(e->row, "meeting")) {
            add_joint_task(e, tasks, "when all have voted", "close_early");
        }
    } else if (election_is(e, "closing")) {
        add_task(tasks, "trustees", "wait until the ledger has recorded the close");
    } else if (election_is(e, "annulled") || json_object_get(e->row, "counted") != NULL) {
        add_task(tasks, "trustees", "delete your keys for this election, and their backups");
    }
    if (election_is(e, "counted")) {
        add_task(tasks, election_party(e, "observer"),
                 arena_printf(&e->arena,
                              "concordat ballot export %s %s FILE, and recount it within the "
                              "objection period",
                              e->contract, e->id));
    }
    return err_ok();
}

/* ---- for people ---- */

static const char *plain(struct election *e, const json_t *row, const char *name)
{
    return plain_text(&e->arena, row_string(row, name));
}

static const char *amount(struct election *e, int64_t count)
{
    const char *currency = plain(e, e->row, "currency");
    return currency[0] == '\0'
               ? arena_printf(&e->arena, "%lld seat%s", (long long)count, count == 1 ? "" : "s")
               : arena_printf(&e->arena, "%s %s", locale_digits(&e->arena, count, 2, 2), currency);
}

static const char *plain_name(struct election *e, const json_t *option)
{
    return plain_text(&e->arena, ballot_option_name(option));
}

static const char *outcome_of(const struct election *e, const json_t *option)
{
    if (election_is(e, "annulled")) {
        return "";
    }
    if (row_flag(option, "tied")) {
        return "tie";
    }
    return row_flag(option, "wins") ? "wins" : "";
}

static void print_options(struct election *e)
{
    const bool counted = json_object_get(e->row, "counted") != NULL;
    const bool paper = e->paper_counts != NULL;
    if (paper) {
        printf("%s\n", counted ? " online   paper   total" : "  paper");
    }
    JSON_EACH (option, e->options) {
        const long long online = row_integer(option, "votes");
        const long long on_paper = row_integer(option, "paper");
        if (counted && paper) {
            printf("%7lld %7lld ", online, on_paper);
        }
        if (counted || paper) {
            printf("%7lld %-4s", online + on_paper, outcome_of(e, option));
        }
        printf("%17s  %s\n", amount(e, row_integer(option, "cost")), plain_name(e, option));
    }
}

static void print_ties(struct election *e)
{
    for (size_t i = 0; i < json_array_size(e->options) && !election_is(e, "annulled"); i++) {
        const json_t *option = json_array_get(e->options, i);
        if (row_flag(option, "tied")) {
            printf("tie:      the order on the ballot decides %s %s\n",
                   row_flag(option, "wins") ? "for" : "against", plain_name(e, option));
        }
    }
}

static void print_paper(struct election *e)
{
    if (e->paper_counts != NULL) {
        printf(
            "paper:    %lld ballots, as clerk and observer report; they are not in the archive\n",
            (long long)row_integer(e->row, "paper"));
    }
    for (size_t i = 1; i < json_array_size(e->paper_counts); i++) {
        const json_t *count = json_array_get(e->paper_counts, i);
        printf("          corrected on %s: %s\n", row_string(count, "day"),
               plain(e, count, "reason"));
    }
}

static void print_election(struct election *e, const json_t *tasks)
{
    const json_t *row = e->row;
    const bool counted = json_object_get(row, "counted") != NULL;
    printf("%s: %s\nphase:    %s\n", e->id, plain(e, row, "title"), election_phase(e, row));
    if (election_is(e, "annulled")) {
        printf("reason:   %s\n", plain(e, row, "reason"));
    }
    printf("hours:    %s to %s\n", row_string(row, "opens"), row_string(row, "closes"));
    printf("turnout:  %lld of %lld voters; minimum %lld\n",
           (long long)row_integer(row, counted ? "counted" : "turnout"),
           (long long)row_integer(row, "voters"), (long long)row_integer(row, "min_turnout"));
    print_paper(e);
    printf("trustees: any %zu of", election_majority(e));
    for (size_t i = 0; i < json_array_size(e->trustees); i++) {
        printf("%s %s", i > 0 ? "," : "", row_string(json_array_get(e->trustees, i), "who"));
    }
    if (counted) {
        printf("\narchive:  %s", row_string(row, "archive"));
    }
    printf("\noptions:  choose %lld to %lld, for %s\n", (long long)row_integer(row, "least"),
           (long long)row_integer(row, "most"), amount(e, row_integer(row, "budget")));
    election_mark_ties(e);
    print_options(e);
    print_ties(e);
    printf("next:\n");
    JSON_EACH (task, tasks) {
        printf("  %s: %s\n", row_string(task, "who"), row_string(task, "what"));
    }
}

static err show_list(struct election *e)
{
    json_t *all = election_own(e, json_array());
    TRY(election_list(e, all));
    if (e->settings->json) {
        show_json_line(json_pack("{sO}", "elections", all));
        return err_ok();
    }
    JSON_EACH (one, all) {
        printf("%-20s %-10s %s\n", plain(e, one, "id"), row_string(one, "phase"),
               plain(e, one, "title"));
    }
    if (json_array_size(all) == 0) {
        printf("no elections; %s creates one with `ballot new`\n", election_party(e, "clerk"));
    }
    return err_ok();
}

err election_show(struct election *e)
{
    TRY(election_load_contract(e));
    json_decref(recent_recovery_warn(e->s, "if an election was open then, ask its voters to check "
                                           "their ballots and to vote again if one is missing"));
    if (e->id == NULL) {
        return show_list(e);
    }
    json_t *tasks = election_own(e, json_array());
    TRY(election_load(e));
    TRY(add_tasks(e, tasks));
    if (e->settings->json) {
        json_t *all = election_describe(e);
        json_object_set(all, "next", tasks);
        show_json_line(json_incref(all));
    } else {
        print_election(e, tasks);
    }
    return err_ok();
}
