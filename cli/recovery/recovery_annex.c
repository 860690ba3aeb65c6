#include "cli/recovery/recovery_annex.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/recovery/recovery_members.h"
#include "input/json_access.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/brakes.h"
#include "ledger/state/contracts.h"
#include "ledger/state/erasures.h"
#include "ledger/state/history.h"
#include "ledger/state/level.h"
#include "ledger/state/stored.h"

enum {
    EFFECT_ARGUMENTS_FROM = 3, /* after its name, clause and line */
    POSITIONS_SHOWN_MAX = 8,   /* of one action: a line; --json has all */
};

/* ---- proposals ---- */

static void proposal_add(json_t *annex, const struct ledger_proposal *p, uint64_t next_block_ns)
{
    const bool takes_votes =
        p->state == PROPOSAL_OPEN && (int64_t)(next_block_ns / NS_PER_S) < p->closes;
    json_array_append_new(
        json_object_get(annex, takes_votes ? "ended_proposals" : "decided_proposals"),
        json_pack("{s:I,s:o,s:o}", "number", (json_int_t)p->number, "action", show_text(p->action),
                  "institution", show_text(p->institution)));
}

err recovery_annex_new(const struct ledger *base, json_t **ret, struct errtext *reterr)
{
    const uint64_t time_ns = ledger_head(base).time_ns;
    json_t *annex =
        json_pack("{s:I,s:[],s:[],s:b}", "base_time_ns", (json_int_t)time_ns, "ended_proposals",
                  "decided_proposals", "pruning", ledger_history(base)->phase != HISTORY_IDLE);
    struct ledger_proposals page = {.next = 1};
    SCOPED(arena) a = arena_empty(LEDGER_QUERY_ARENA_MAX);
    err e = err_ok();
    while (!failed(e) && page.next != 0) {
        const struct ledger_proposals_query query = {.from = page.next,
                                                     .limit = PROPOSALS_OPEN_MAX};
        arena_reset(&a);
        e = ledger_query_proposals(base, &query, &a, &page, reterr);
        for (size_t i = 0; !failed(e) && i < page.count; i++) {
            proposal_add(annex, &page.list[i], time_ns + 1);
        }
    }
    if (failed(e)) {
        json_decref(annex);
        return e;
    }
    *ret = annex;
    return err_ok();
}

/* ---- abandoned blocks ---- */

/* The source holds only a stub of an erased request, and an audit accepts a stub only with its
 * decision. That cannot be repeated below level 2, or for the void copy of an abandoned request. */
static err erasure_add(json_t *positions, const struct recovery_source *base,
                       const struct ledger_erasure *erasure, struct errtext *reterr)
{
    const uint64_t height = base->head.height;
    if (erasure->lowest > height) {
        return err_ok(); /* the request is abandoned too */
    }
    if (erasure->height > height || ledger_level(base->ledger) < LEVEL_2) {
        return err_fail(reterr, ERR_INVALID,
                        "block %" PRIu64 " holds a request whose erasure cannot be repeated at "
                        "height %" PRIu64 "; choose a height below that block, or from %" PRIu64
                        " on",
                        erasure->lowest, height, erasure->decided_height);
    }
    json_array_append_new(positions, json_integer((json_int_t)erasure->position));
    return err_ok();
}

static err erasures_list(json_t *positions, const struct recovery_source *base,
                         struct errtext *reterr)
{
    struct ledger_erasures later;
    err e = erasures_since(base->rewound_from->kv, base->head.height, &later, reterr);
    for (size_t i = 0; !failed(e) && i < later.count; i++) {
        e = erasure_add(positions, base, &later.list[i], reterr);
    }
    free(later.list);
    return e;
}

json_t *recovery_annex_stopped(const struct recovery_source *base)
{
    require(base->rewound_from != NULL);
    json_t *names = json_array();
    SCOPED(arena) a = arena_empty(LEDGER_QUERY_ARENA_MAX);
    size_t count = 0;
    const struct ledger_contract *versions = ledger_contracts(base->ledger, &a, &count);
    for (size_t i = 0; i < count; i++) {
        const struct bytes name = versions[i].name;
        const bool is_first_version = i == 0 || !bytes_equal(name, versions[i - 1].name);
        if (is_first_version && !ledger_brake(base->ledger, name).paused &&
            ledger_stopped_after(base->rewound_from->ledger, name, base->head.height)) {
            json_array_append_new(names, show_text(name));
        }
    }
    return names;
}

/* Below level 5 nothing can pause a contract, which is harmless only if it has no timers. */
static err timers_check(const struct recovery_source *base, const char *contract,
                        struct errtext *reterr)
{
    uint64_t waiting = 0;
    TRY(timers_waiting_stored(base->kv, bytes_text(contract), &waiting, reterr));
    if (waiting == 0) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "%s was stopped later, but cannot be paused at height %" PRIu64
                    ", below feature level 5, so its timers would fire; keep the raise of the "
                    "level, with --before-record %" PRIu64 " or later",
                    contract, base->head.height,
                    ledger_level_size(base->rewound_from->ledger, LEVEL_5));
}

static err pauses_list(json_t *pauses, const struct recovery_source *base, struct errtext *reterr)
{
    json_auto_t *stopped = recovery_annex_stopped(base);
    err e = err_ok();
    if (ledger_level(base->ledger) >= LEVEL_5) {
        json_array_extend(pauses, stopped);
    } else {
        for (size_t i = 0; !failed(e) && i < json_array_size(stopped); i++) {
            e = timers_check(base, json_string_value(json_array_get(stopped, i)), reterr);
        }
    }
    return e;
}

/* Effects name what was done, also where a vote or a timer did it. A rejection has none. */
static void undone_add(json_t *undone, const struct ledger_record *r)
{
    json_auto_t *effects = show_parsed(r->effects_json);
    JSON_EACH (effect, effects) {
        const char *name = json_string_value(json_array_get(effect, 0));
        json_t *details = json_array();
        for (size_t k = EFFECT_ARGUMENTS_FROM; k < json_array_size(effect); k++) {
            json_array_append(details, json_array_get(effect, k));
        }
        json_array_append_new(undone,
                              json_pack("{s:I,s:s,s:o}", "position", (json_int_t)r->record.position,
                                        "action", name, "details", details));
    }
}

static err undone_list(json_t *undone, const struct recovery_source *base, struct errtext *reterr)
{
    const struct recovery_source *full = base->rewound_from;
    const uint64_t oldest = ledger_history(full->ledger)->deleted.position;
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    err e = err_ok();
    for (uint64_t position = base->head.position > oldest ? base->head.position : oldest;
         !failed(e) && position < full->head.position; position++) {
        struct ledger_record r;
        buf_clear(&value);
        e = stored_record(full->kv, position, &value, &r, reterr);
        if (!failed(e) && bytes_equal(r.record.contract, bytes_text(GOVERNANCE_CONTRACT))) {
            undone_add(undone, &r);
        }
    }
    return e;
}

err recovery_annex_abandon(json_t *annex, const struct recovery_source *base,
                           const uint64_t *lost_requests, struct errtext *reterr)
{
    require(base->rewound_from != NULL);
    const struct ledger_head *end = &base->rewound_from->head;
    json_object_set_new(
        annex, "abandoned",
        json_pack("{s:I,s:I,s:o,s:o}", "blocks", (json_int_t)(end->height - base->head.height),
                  "records", (json_int_t)(end->position - base->head.position), "requests",
                  lost_requests == NULL ? json_null() : json_integer((json_int_t)*lost_requests),
                  "until", show_time_json(end->time_ns)));
    json_object_set_new(annex, "erasures", json_array());
    json_object_set_new(annex, "pauses", json_array());
    json_object_set_new(annex, "undone", json_array());
    TRY(erasures_list(json_object_get(annex, "erasures"), base, reterr));
    TRY(pauses_list(json_object_get(annex, "pauses"), base, reterr));
    return undone_list(json_object_get(annex, "undone"), base, reterr);
}

char *recovery_annex_encode(const json_t *annex)
{
    json_auto_t *copy = json_deep_copy(annex);
    const json_t *undone = json_object_get(copy, "undone");
    for (size_t i = 0; i < json_array_size(undone); i++) {
        (void)json_object_del(json_array_get(undone, i), "details");
    }
    char *text = json_dumps(copy, JSON_COMPACT);
    return text;
}

json_t *recovery_annex_parse(struct bytes text)
{
    return text.size == 0
               ? NULL
               : json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, NULL);
}

bool recovery_annex_is_needed(const json_t *annex)
{
    return json_array_size(json_object_get(annex, "ended_proposals")) > 0 ||
           json_object_get(annex, "abandoned") != NULL ||
           !recovery_members_all_host(json_object_get(annex, "members"));
}

/* ---- printing ---- */

static void proposals_print(const json_t *list, const char *heading)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *p = json_array_get(list, i);
        printf("%s    proposal %lld of %s: %s\n", i == 0 ? heading : "", json_get_int(p, "number"),
               json_get_text(p, "institution"), json_get_text(p, "action"));
    }
}

static void abandoned_print(const json_t *abandoned, uint64_t base_time_ns)
{
    char from[SHOW_TIME_SIZE];
    show_time(base_time_ns, from);
    printf("  GIVEN UP: everything after %s, until %s\n    blocks: %lld, records: %lld", from,
           json_get_text(abandoned, "until"), json_get_int(abandoned, "blocks"),
           json_get_int(abandoned, "records"));
    if (json_is_integer(json_object_get(abandoned, "requests"))) {
        printf(", requests: %lld\n", json_get_int(abandoned, "requests"));
    } else {
        puts("\n    Some were pruned, so not all of their erasures and revocations are known.");
    }
}

/* {action: [entry]}, so that a revocation stands out among thousands of registrations. */
static json_t *group_by_action(const json_t *undone)
{
    json_t *groups = json_object();
    JSON_EACH (entry, undone) {
        const char *action = json_get_text(entry, "action");
        if (json_object_get(groups, action) == NULL) {
            json_object_set_new(groups, action, json_array());
        }
        json_array_append(json_object_get(groups, action), entry);
    }
    return groups;
}

static void details_print(const char *action, const json_t *entries)
{
    JSON_EACH (entry, entries) {
        SCOPED_FREE char *details = json_dumps(json_object_get(entry, "details"), 0);
        printf("    record %lld: %s %s\n", json_get_int(entry, "position"), action,
               details == NULL ? "" : details);
    }
}

static void positions_print(const char *action, const json_t *entries)
{
    const size_t count = json_array_size(entries);
    printf("    %s: record%s", action, count == 1 ? "" : "s");
    for (size_t i = 0; i < count && i < POSITIONS_SHOWN_MAX; i++) {
        printf("%s %lld", i == 0 ? "" : ",", json_get_int(json_array_get(entries, i), "position"));
    }
    if (count > POSITIONS_SHOWN_MAX) {
        printf(" and %zu more", count - POSITIONS_SHOWN_MAX);
    }
    putchar('\n');
}

static void undone_print(const json_t *undone)
{
    if (json_array_size(undone) == 0) {
        return;
    }
    const bool has_details = json_object_get(json_array_get(undone, 0), "details") != NULL;
    json_auto_t *groups = group_by_action(undone);
    const char *action = NULL;
    json_t *entries = NULL;
    puts("  UNDONE: these decisions. Revoked keys and rights are valid again, so repeat at once\n"
         "  what is still wanted:");
    json_object_foreach(groups, action, entries)
    {
        if (has_details) {
            details_print(action, entries);
        } else {
            positions_print(action, entries);
        }
    }
    if (!has_details) {
        puts("    At a host, `concordat recovery plan` with this --height shows their arguments.");
    }
}

static void pauses_print(const json_t *pauses)
{
    if (json_array_size(pauses) > 0) {
        puts("  The recovery pauses these contracts, which were stopped in the blocks given up.\n"
             "  Repeat their corrections and cancel their wrong timers before you resume them:");
    }
    for (size_t i = 0; i < json_array_size(pauses); i++) {
        const char *contract = json_string_value(json_array_get(pauses, i));
        printf("    %s\n", contract == NULL ? "" : contract);
    }
}

void recovery_annex_print(const json_t *annex)
{
    const json_t *abandoned = json_object_get(annex, "abandoned");
    const json_t *erasures = json_object_get(annex, "erasures");
    if (abandoned != NULL) {
        abandoned_print(abandoned, (uint64_t)json_get_int(annex, "base_time_ns"));
    }
    undone_print(json_object_get(annex, "undone"));
    pauses_print(json_object_get(annex, "pauses"));
    for (size_t i = 0; i < json_array_size(erasures); i++) {
        printf("%s    the request of record %lld\n",
               i == 0 ? "  The recovery repeats these erasures:\n" : "",
               (long long)json_integer_value(json_array_get(erasures, i)));
    }
    proposals_print(json_object_get(annex, "ended_proposals"),
                    "  The recovery ends these proposals, because objections may be lost. They can "
                    "be\n  proposed again:\n");
    proposals_print(json_object_get(annex, "decided_proposals"),
                    "  Voting on these had closed, so they take effect if they were agreed. Only "
                    "an\n  earlier --height ends them:\n");
    if (json_get_bool(annex, "pruning")) {
        puts("  A pruning had begun, and continues. Only an earlier --height stops it.");
    }
}
