#include "cli/recovery/recovery_followup.h"

#include <inttypes.h>
#include <string.h>

#include "base/require.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/contracts.h"
#include "ledger/state/erasures.h"
#include "ledger/state/recovery.h"
#include "proto/block.h"
#include "rules/rules.h"

enum { PER_BLOCK = ERASURES_A_BLOCK_MAX };
static_assert((int)PROPOSALS_OPEN_MAX <= (int)PER_BLOCK, "all votes stand in the first block");

/* One event each, since the setting events_max may allow no more. */
static struct bytes body_of(const struct body *recovery, const struct recovery_followup *f,
                            size_t index, uint64_t base_time_ns, struct arena *a)
{
    struct buf args;
    struct buf wire;
    buf_init(&args, ARGS_BYTES_MAX);
    buf_init(&wire, BODY_BYTES_MAX);
    rules_args_put_int(&args, f->erases ? "position" : "proposal", (int64_t)f->subject);
    if (!f->erases) {
        rules_args_put_text(&args, "vote", bytes_text("no"));
    }
    struct event event = {.contract = bytes_text(GOVERNANCE_CONTRACT),
                          .action = bytes_text(f->erases ? "erase" : "vote"),
                          .args = buf_bytes(&args)};
    struct body body = *recovery;
    body.events = &event;
    body.not_after_ns = base_time_ns + 2 + index / PER_BLOCK;
    static_assert(FOLLOWUPS_MAX < UINT16_MAX, "two bytes tell their ids apart");
    body.request_id[REQUEST_ID_SIZE - 2] ^= (uint8_t)((index + 1) >> 8);
    body.request_id[REQUEST_ID_SIZE - 1] ^= (uint8_t)(index + 1);
    body_encode(&body, &wire);
    const struct bytes copy = arena_copy(a, buf_bytes(&wire));
    buf_done(&wire);
    buf_done(&args);
    return copy;
}

err recovery_followups_make(const struct body *recovery, const json_t *annex, struct arena *a,
                            struct recovery_followups *ret, struct errtext *reterr)
{
    require(recovery_asked(recovery));
    const json_t *proposals = json_object_get(annex, "ended_proposals");
    const json_t *erasures = json_object_get(annex, "erasures");
    const uint64_t time_ns = (uint64_t)json_integer_value(json_object_get(annex, "base_time_ns"));
    const size_t votes = json_array_size(proposals);
    const size_t count = votes + json_array_size(erasures);
    if (count > FOLLOWUPS_MAX) {
        return err_fail(reterr, ERR_LIMIT,
                        "the recovery would repeat %zu erasures, and at most %zu are possible; "
                        "choose a later height",
                        count - votes, FOLLOWUPS_MAX - votes);
    }
    struct recovery_followup *list = arena_new(a, count + 1, sizeof *list);
    for (size_t i = 0; i < count; i++) {
        const json_t *subject = i < votes ? json_object_get(json_array_get(proposals, i), "number")
                                          : json_array_get(erasures, i - votes);
        list[i] = (struct recovery_followup){.erases = i >= votes,
                                             .subject = (uint64_t)json_integer_value(subject)};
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
    struct buf wire;
    require(count <= PER_BLOCK);
    for (size_t i = 0; i < count; i++) {
        envelopes[i] = list[i].wire;
    }
    struct block block = {.height = head.height + 1,
                          .time_ns = head.time_ns + 1,
                          .envelopes = envelopes,
                          .envelope_count = (uint32_t)count};
    memcpy(block.previous, head.block_hash, sizeof block.previous);
    buf_init(&wire, BLOCK_BYTES_MAX);
    block_encode(&block, &wire);
    const struct ledger_input input = {.raft_index = block.height, .block = buf_bytes(&wire)};
    const err e = ledger_block_apply(l, &input, &result, reterr);
    buf_done(&wire);
    return e;
}

/* A follower fails as soon as its predecessor is voted down. */
static bool is_stopped(const struct ledger_proposal *p)
{
    return p->state == PROPOSAL_REFUSED ||
           (p->state == PROPOSAL_FAILED && bytes_equal(p->clause, bytes_text("20.7")));
}

/* Looks at the state, and not at the outcome: a timer may have erased the request first. */
static err effect_check(const struct recovery_followup *f, const struct ledger *l, struct arena *a,
                        struct errtext *reterr)
{
    const struct ledger_proposals_query query = {.number = f->subject};
    struct ledger_proposals found = {.count = 0};
    struct ledger_erasure erasure;
    arena_reset(a);
    const err e = f->erases ? ledger_query_erasure(l, f->subject, &erasure, reterr)
                            : ledger_query_proposals(l, &query, a, &found, reterr);
    TRY(err_is(e, ERR_NOT_FOUND) ? err_ok() : e);
    if (!failed(e) && (f->erases || (found.count == 1 && is_stopped(&found.list[0])))) {
        return err_ok();
    }
    return err_fail(reterr, ERR_DENIED,
                    "%s %" PRIu64 " failed, because a decision or closing date was due at the base "
                    "block; propose again with an earlier --height and the next --epoch",
                    f->erases ? "erasing record" : "ending proposal", f->subject);
}

err recovery_followups_apply(const struct recovery_followups *f, struct ledger *l,
                             struct errtext *reterr)
{
    struct arena a;
    require(ledger_epoch(l).height == ledger_head(l).height);
    for (size_t done = 0; done < f->count; done += PER_BLOCK) {
        const size_t left = f->count - done;
        TRY(block_apply(&f->list[done], left < PER_BLOCK ? left : PER_BLOCK, l, reterr));
    }
    err e = err_ok();
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    for (size_t i = 0; i < f->count && !failed(e); i++) {
        e = effect_check(&f->list[i], l, &a, reterr);
    }
    arena_done(&a);
    return e;
}
