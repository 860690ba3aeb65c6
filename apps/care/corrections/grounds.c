#include "apps/care/corrections/grounds.h"

#include "base/map.h"
#include "cli/common/record_scan.h"
#include "input/json_access.h"

struct search {
    struct casebook *book;
    struct map claims; /* by id: those with a proposal whose reason is missing */
};

static bool lacks_reason(const struct entry *proposal)
{
    return proposal != NULL && proposal->reason == NULL;
}

static bool is_proposed_by(const struct entry *proposal, struct bytes action)
{
    const char *by_hand = proposal->is_split ? "split_claim" : "correct_claim";
    return bytes_equal(action,
                       bytes_text(proposal->kind == KIND_CORRECTION ? by_hand : "recalculate"));
}

/* A later request replaces the proposal, so the last one counts. */
static void take_request(void *ctx, const struct watch_entry *entry)
{
    const struct search *s = ctx;
    json_auto_t *args = json_loadb((const char *)entry->args.data, entry->args.size, 0, NULL);
    const struct care_claim *claim = map_get(&s->claims, bytes_text(json_get_text(args, "id")));
    if (claim == NULL) {
        return;
    }
    struct entry *const proposals[] = {claim->draft, claim->split};
    for (size_t i = 0; i < sizeof proposals / sizeof *proposals; i++) {
        if (proposals[i] != NULL && is_proposed_by(proposals[i], entry->action)) {
            proposals[i]->reason =
                arena_text(&s->book->arena, bytes_text(json_get_text(args, "grounds")));
        }
    }
}

static err read_requests(struct search *s)
{
    const struct bytes actions[] = {bytes_text("correct_claim"), bytes_text("split_claim"),
                                    bytes_text("recalculate")};
    const enum end accepted = END_ACCEPTED;
    const struct watch_request filter = {.contract = bytes_text(s->book->law->name),
                                         .actions = actions,
                                         .action_count = sizeof actions / sizeof *actions,
                                         .ends = &accepted,
                                         .end_count = 1,
                                         .requests = true,
                                         .omit_effects = true,
                                         .skip_pruned = true};
    struct record_scan scan = {.on_record = take_request, .ctx = s};
    return record_scan_run(s->book->session, filter, &scan);
}

err grounds_read(struct casebook *book)
{
    struct search s = {.book = book};
    map_init(&s.claims, 0, 0);
    for (size_t i = 0; i < book->count; i++) {
        struct care_claim *claim = book->claims[i];
        if (lacks_reason(claim->draft) || lacks_reason(claim->split)) {
            (void)map_put(&s.claims, bytes_text(claim->id), claim);
        }
    }
    const err e = s.claims.count > 0 ? read_requests(&s) : err_ok();
    map_done(&s.claims);
    return e;
}
