#include "cli/recovery/recovery_followup.h"

#include <inttypes.h>
#include <string.h>

#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/brakes.h"
#include "ledger/state/contracts.h"
#include "ledger/state/erasures.h"
#include "ledger/state/recovery.h"
#include "proto/block.h"
#include "rules/rules.h"

enum { PER_BLOCK = ERASURES_A_BLOCK_MAX };
static_assert((int)PROPOSALS_OPEN_MAX <= (int)PER_BLOCK, "all votes stand in the first block");

/* Appends the arguments, and returns the action. */
static const char *action_of(const struct recovery_followup *f, struct buf *args)
{
    if (f->kind == FOLLOWUP_VOTE) {
        rules_args_put_int(args, "proposal", (int64_t)f->number);
        rules_args_put_text(args, "vote", bytes_text("no"));
        return "vote";
    }
    if (f->kind == FOLLOWUP_PAUSE) {
        rules_args_put_text(args, "contract", f->contract);
        return "contract_pause";
    }
    rules_args_put_int(args, "position", (int64_t)f->number);
    return "erase";
}

/* One event each, since the setting events_max may allow no more. */
static struct bytes body_of(const struct body *recovery, const struct recovery_followup *f,
                            size_t index, uint64_t base_time_ns, struct arena *a)
{
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    SCOPED(buf) wire = buf_empty(BODY_BYTES_MAX);
    const char *action = action_of(f, &args);
    struct event event = {.contract = bytes_text(GOVERNANCE_CONTRACT),
                          .action = bytes_text(action),
                          .args = buf_bytes(&args)};
    struct body body = *recovery;
    body.events = &event;
    body.not_after_ns = base_time_ns + 2 + index / PER_BLOCK;
    static_assert(FOLLOWUPS_MAX < UINT16_MAX, "two bytes tell their ids apart");
    body.request_id[REQUEST_ID_SIZE - 2] ^= (uint8_t)((index + 1) >> 8);
    body.request_id[REQUEST_ID_SIZE - 1] ^= (uint8_t)(index + 1);
    body_encode(&body, &wire);
    const struct bytes copy = arena_copy(a, buf_bytes(&wire));
    return copy;
}

/* The annex may come from a file, so its members can be of any type. */
static struct recovery_followup followup_at(const json_t *annex, size_t index, struct arena *a)
{
    const json_t *proposals = json_object_get(annex, "ended_proposals");
    if (index < json_array_size(proposals)) {
        const json_t *number = json_object_get(json_array_get(proposals, index), "number");
        return (struct recovery_followup){.kind = FOLLOWUP_VOTE,
                                          .number = (uint64_t)json_integer_value(number)};
    }
    index -= json_array_size(proposals);
    const json_t *pauses = json_object_get(annex, "pauses");
    if (index < json_array_size(pauses)) {
        const char *name = json_string_value(json_array_get(pauses, index));
        const bool is_name = name != NULL && strlen(name) <= NAME_BYTES_MAX;
        return (struct recovery_followup){
            .kind = FOLLOWUP_PAUSE, .contract = arena_copy(a, bytes_text(is_name ? name : ""))};
    }
    index -= json_array_size(pauses);
    const json_t *position = json_array_get(json_object_get(annex, "erasures"), index);
    return (struct recovery_followup){.kind = FOLLOWUP_ERASE,
                                      .number = (uint64_t)json_integer_value(position)};
}

err recovery_followups_make(const struct body *recovery, const json_t *annex, struct arena *a,
                            struct recovery_followups *ret, struct errtext *reterr)
{
    require(recovery_asked(recovery));
    const uint64_t time_ns = (uint64_t)json_get_int(annex, "base_time_ns");
    const size_t count = json_array_size(json_object_get(annex, "ended_proposals")) +
                         json_array_size(json_object_get(annex, "pauses")) +
                         json_array_size(json_object_get(annex, "erasures"));
    if (count > FOLLOWUPS_MAX) {
        return err_fail(reterr, ERR_LIMIT,
                        "the recovery would need %zu votes, pauses and erasures, and at most %d "
                        "are possible; choose a later height",
                        count, FOLLOWUPS_MAX);
    }
    struct recovery_followup *list = arena_new(a, count + 1, sizeof *list);
    for (size_t i = 0; i < count; i++) {
        list[i] = followup_at(annex, i, a);
        list[i].body = body_of(recovery, &list[i], i, time_ns, a);
    }
    *ret = (struct recovery_followups){list, count};
    return err_ok();
}

uint64_t recovery_followups_blocks(const struct recovery_followups *f)
{
    return (f->count + PER_BLOCK - 1) / PER_BLOCK;
}

static err block_apply(const struct recovery_followup *list, size_t count, struct ledger *l,
                       struct errtext *reterr)
{
    const struct ledger_head head = ledger_head(l);
    const struct ledger_result *result = NULL;
    struct bytes envelopes[PER_BLOCK];
    SCOPED(buf) wire = buf_empty(BLOCK_BYTES_MAX);
    require(count <= PER_BLOCK);
    for (size_t i = 0; i < count; i++) {
        envelopes[i] = list[i].wire;
    }
    struct block block = {.height = head.height + 1,
                          .time_ns = head.time_ns + 1,
                          .envelopes = envelopes,
                          .envelope_count = (uint32_t)count};
    memcpy(block.previous, head.block_hash, sizeof block.previous);
    block_encode(&block, &wire);
    const struct ledger_input input = {.raft_index = block.height, .block = buf_bytes(&wire)};
    return ledger_block_apply(l, &input, &result, reterr);
}

/* A follower fails as soon as its predecessor is voted down. */
static bool is_stopped(const struct ledger_proposal *p)
{
    return p->state == PROPOSAL_REFUSED ||
           (p->state == PROPOSAL_FAILED && bytes_equal(p->clause, bytes_text("20.7")));
}

static err pause_check(struct bytes contract, const struct ledger *l, struct errtext *reterr)
{
    if (ledger_brake(l, contract).paused) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "the contract '%.*s' cannot be paused at the base block; propose again with "
                    "the next --epoch",
                    (int)contract.size, (const char *)contract.data);
}

/* Looks at the state, and not at the outcome: a timer may have erased the request first. */
static err effect_check(const struct recovery_followup *f, const struct ledger *l, struct arena *a,
                        struct errtext *reterr)
{
    if (f->kind == FOLLOWUP_PAUSE) {
        return pause_check(f->contract, l, reterr);
    }
    const bool erases = f->kind == FOLLOWUP_ERASE;
    const struct ledger_proposals_query query = {.number = f->number};
    struct ledger_proposals found = {.count = 0};
    struct ledger_erasure erasure;
    arena_reset(a);
    const err e = erases ? ledger_query_erasure(l, f->number, &erasure, reterr)
                         : ledger_query_proposals(l, &query, a, &found, reterr);
    if (!err_is(e, ERR_NOT_FOUND)) {
        TRY(e);
    }
    if (!failed(e) && (erases || (found.count == 1 && is_stopped(&found.list[0])))) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "%s %" PRIu64 " failed, because a decision or closing date was due at the base "
                    "block; propose again with an earlier --height and the next --epoch",
                    erases ? "erasing record" : "ending proposal", f->number);
}

err recovery_followups_apply(const struct recovery_followups *f, struct ledger *l,
                             struct errtext *reterr)
{
    SCOPED(arena) a = arena_empty(LEDGER_QUERY_ARENA_MAX);
    require(ledger_epoch(l).height == ledger_head(l).height);
    for (size_t done = 0; done < f->count; done += PER_BLOCK) {
        const size_t left = f->count - done;
        TRY(block_apply(&f->list[done], left < PER_BLOCK ? left : PER_BLOCK, l, reterr));
    }
    err e = err_ok();
    for (size_t i = 0; i < f->count && !failed(e); i++) {
        e = effect_check(&f->list[i], l, &a, reterr);
    }
    return e;
}
