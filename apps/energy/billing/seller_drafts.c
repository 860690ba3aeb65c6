#include "apps/energy/billing/seller_drafts.h"

#include <stdlib.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/submission.h"
#include "clients/core/state_cache.h"
#include "rules/tools/retention.h"

enum { ROW_JSON_MAX = 1 << 16, DAY_S = 86400 };

/* One event to evaluate. */
struct trial {
    struct seller_period period;
    struct seller_member *member;
    const char *producer; /* NULL: the community's documents */
    bool discarded;       /* only whether it is accepted matters */
};

json_t *seller_arguments(struct seller_period period, const char *party, const char *producer)
{
    char first[CIVIL_DATE_TEXT_MAX];
    civil_day_print(period.first, first);
    return json_pack("{ss si ss ss*}", "period", first, "months", period.months, "who", party,
                     "producer", producer);
}

/* ---- one event ---- */

static void on_draft(void *ctx, struct table_row *row)
{
    struct seller_document *d = seller_add_document(ctx, row);
    if (d != NULL) {
        d->invoice.draft = true;
        d->invoice.number = NULL;
    }
}

static err add_draft_row(struct seller *s, const struct rules_program *p,
                         const struct rules_row_change *c, struct arena *a)
{
    const char *table = arena_text(a, rules_program_table(p, c->table)->name);
    const bool is_line = strcmp(table, "line") == 0 || strcmp(table, "sale_line") == 0;
    const bool is_document = strcmp(table, "document") == 0 || strcmp(table, "sale_document") == 0;
    struct buf json;
    if (c->removed || (!is_line && !is_document)) {
        return err_ok();
    }
    buf_init_in(&json, a, ROW_JSON_MAX);
    buf_put_text(&json, "{\"key\":");
    TRY(rules_key_print(p, c->key, &json));
    buf_put_text(&json, ",\"row\":");
    TRY(rules_row_print(p, c->table, c->row, &json));
    buf_put_u8(&json, '}');
    const struct table_scan rows = {
        p, table, NULL, ROWS_VISIBLE, is_line ? seller_on_line : on_draft, s};
    return source_take_row(&s->source, &rows, buf_bytes(&json));
}

/* The rows come by table as declared, which puts a document before its lines. */
static err add_draft_rows(struct seller *s, const struct trial *t, const struct rules_program *p,
                          const struct rules_out *out, struct arena *a)
{
    for (size_t i = 0; i < out->row_count; i++) {
        const struct bytes table = rules_program_table(p, out->rows[i].table)->name;
        t->member->needs_closing |= bytes_equal(table, bytes_text("document")) ||
                                    bytes_equal(table, bytes_text("sale_standing"));
        TRY(add_draft_row(s, p, &out->rows[i], a));
    }
    return err_ok();
}

/* A draft's amounts depend on no balance, and a member may not read the community's. */
static int64_t no_balance(void *ctx, struct bytes account)
{
    return 0;
}

/* Before the floor a legal hold decides, and no client reads the register of holds. So the node is
 * asked, which then shows no effects, and the draft is computed as if there were no floor. */
static err pass_floor(struct seller *s, const struct law_event *typed)
{
    struct session *session = s->source.session;
    struct simulate_reply *r = NULL;
    struct event event = {.contract = bytes_text(s->law->name),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = true,
                          .legal_date = typed->legal};
    const struct bytes signer =
        typed->facts->signer_count > 0 ? typed->facts->signers[0] : bytes_text(s->organiser);
    const struct body body = submission_body(session, signer, &event, 1);
    TRY(submission_try(session, &body, typed->facts, &r));
    if (!r->accepted) {
        TRY(seller_check_retained(s));
    }
    state_cache_ignore(s->mirror, RULES_FLOOR_TABLE);
    return err_ok();
}

static err evaluate_closing(struct seller *s, const struct trial *t, struct law_event *typed,
                            struct arena *a)
{
    struct rules_store store = *state_cache_store(s->mirror);
    struct rules_out out;
    TRY(law_type_event(s->law, typed, a));
    if (s->period.first < s->floors.earliest) {
        TRY(pass_floor(s, typed));
    }
    struct rules_event event = {.name = typed->action,
                                .signers = typed->facts->signers,
                                .signer_count = typed->facts->signer_count,
                                .now = rules_time_of_ns(clock_system().wall_ns(NULL)),
                                .args = typed->args};
    if (s->today <= typed->legal) {
        event.now.seconds = (((int64_t)typed->legal + 1) * DAY_S) + (DAY_S / 2);
    }
    store.balance = no_balance;
    /* Nor on her write-offs: their check would stop everybody's drafts. */
    state_cache_omit(s->mirror, "written_off");
    rules_apply(typed->program, &event, &store, a, &out);
    TRY(state_cache_failure(s->mirror));
    if (out.end != RULES_ACCEPTED) {
        return err_fail(&s->source.session->why, ERR_DENIED, "cannot bill %s%s%s: clause %s: %s%s",
                        t->member->party, t->producer == NULL ? "" : " for ",
                        t->producer == NULL ? "" : t->producer, arena_text(a, out.clause),
                        arena_text(a, out.why), rules_fault_name(out.fault));
    }
    return t->discarded ? err_ok() : add_draft_rows(s, t, typed->program, &out, a);
}

static err run_trial(struct seller *s, struct trial t)
{
    json_auto_t *args = seller_arguments(t.period, t.member->party, t.producer);
    SCOPED_FREE char *json = json_dumps(args, JSON_COMPACT);
    struct law_event typed = {.action =
                                  bytes_text(t.producer == NULL ? SELLER_EVENT : SELLER_SALE_EVENT),
                              .json = session_text(json),
                              .has_legal = true,
                              .legal = seller_month(t.period, t.period.months) - 1};
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    return evaluate_closing(s, &t, &typed, &a);
}

/* ---- members ---- */

static err draft_purchases(struct seller *s, struct seller_period period,
                           struct seller_member *buyer)
{
    const uint32_t months = ((1U << period.months) - 1) << civil_day_split(period.first).month;
    for (const struct seller_supplier *x = buyer->suppliers; x != NULL; x = x->next) {
        if ((x->months & months) != 0 && (buyer->selected || x->producer->selected)) {
            TRY(run_trial(s, (struct trial){period, buyer, x->producer->party, false}));
        }
    }
    return err_ok();
}

err seller_draft(struct seller *s, struct seller_period period, struct seller_member *member)
{
    TRY(draft_purchases(s, period, member));
    return run_trial(s, (struct trial){period, member, NULL, false});
}

err seller_try_others(struct seller *s, struct seller_period period)
{
    if (!s->has_sales || period.first < s->floors.earliest) {
        return err_ok();
    }
    for (struct seller_member *other = s->others; other != NULL; other = other->next_other) {
        TRY(run_trial(s, (struct trial){period, other, NULL, true}));
    }
    return err_ok();
}

/* A sale needs the rows of both its parties, and a hidden row would count as missing. */
static bool trades_unseen(const struct seller *s, const struct seller_member *member)
{
    return s->partial &&
           (member->sells || member->suppliers != NULL || member->has_hidden_supplier);
}

/* Once a draft needs data that is hidden from the reader, no further one is attempted. */
static err draft_members(struct seller *s, struct seller_period period, bool *hidden)
{
    for (size_t i = 0; i < s->member_count; i++) {
        const bool unseen = trades_unseen(s, s->members[i]);
        if (!*hidden && !unseen) {
            const err e = seller_draft(s, period, s->members[i]);
            *hidden = session_is_hidden(s->source.session, e);
            if (failed(e) && !*hidden) {
                return e;
            }
        }
        s->members[i]->uncompared = *hidden || unseen;
    }
    for (struct seller_member *other = s->others; other != NULL && !s->partial && !*hidden;
         other = other->next_other) {
        TRY(draft_purchases(s, period, other));
    }
    return err_ok();
}

/* The period may have been billed in shorter ones; its open months then count singly. */
err seller_draft_all(struct seller *s)
{
    TRY(seller_check_retained(s));
    const int32_t effective = rules_program_facts(s->source.in_force)->effective;
    bool divided = false;
    bool hidden = false;
    for (int32_t n = 0; n < s->period.months; n++) {
        if (s->closed[n].months > 0) {
            divided = true;
        }
    }
    for (int32_t n = 0; n < s->period.months;) {
        struct seller_period p = {seller_month(s->period, n), divided ? 1 : s->period.months};
        if (s->closed[n].months > 0) {
            p = s->closed[n];
        }
        n += p.months;
        if (seller_month(p, p.months) > effective) {
            TRY(draft_members(s, p, &hidden));
        }
    }
    return err_ok();
}
