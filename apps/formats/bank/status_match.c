#include "apps/formats/bank/status_match.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "apps/formats/bank/status_verdict.h"
#include "base/mem.h"
#include "base/require.h"
#include "rules/model/civil.h"

#define STATUS_ARENA ((size_t)1 << 30)
enum { GROWTH = 1024 };

struct matching {
    struct status_match *result;
    struct match_order *orders, *end;
    struct map by_id, by_batch;
    int32_t floor;
    struct status_claim *claims; /* owned */
    size_t claim_count;
    /* Of the current report. */
    int64_t rejected_count; /* of orders that it has named or covered */
    const char *duplicate;  /* a code for a duplicate at any of its levels, or NULL */
};

/* What a report says about one batch. */
struct block {
    const struct status_item *group;
    const struct status_item *head;    /* the batch item, or the group if the report has none */
    const struct status_item *verdict; /* the one of the two whose status applies */
    const struct status_item *lines, *lines_end;
    struct match_order *first, *end; /* of the batch; NULL if it is not known */
    size_t first_claim;              /* the index of those that it makes */
};

struct totals {
    int64_t count, cents;
};

/* ---- results ---- */

static void note(struct matching *s, enum status_note_kind kind, const struct status_item *item,
                 const struct match_order *o, const char *why)
{
    status_add_note(s->result,
                    (struct status_note){.kind = kind, .file = item->file, .order = o, .why = why});
}

static void note_batch(struct matching *s, enum status_note_kind kind, const struct block *b,
                       const char *why)
{
    status_add_note(s->result,
                    (struct status_note){
                        .kind = kind, .file = b->head->file, .batch = b->first->batch, .why = why});
}

/* " (AC04: closed)", or "" if the bank gives no reason. */
static const char *reason_text(struct matching *s, const struct status_item *item)
{
    const bool both = item->reason[0] != '\0' && item->text[0] != '\0';
    return item->reason[0] == '\0' && item->text[0] == '\0'
               ? ""
               : arena_printf(&s->result->arena, " (%s%s%s)", item->reason, both ? ": " : "",
                              item->text);
}

static void ask(struct matching *s, const struct status_item *item, const struct match_order *o,
                const char *cause)
{
    note(s, STATUS_NOTE_UNCLEAR, item, o, status_question(s->result, cause));
}

static void claim(struct matching *s, const struct block *b, struct status_claim c)
{
    if (s->claim_count % GROWTH == 0) {
        s->claims = mem_resize(s->claims, s->claim_count + GROWTH, sizeof c);
    }
    c.created_ms = b->group->created_ms;
    c.of_file = c.item->level != STATUS_LINE;
    s->claims[s->claim_count++] = c;
}

static void accept_order(struct matching *s, const struct block *b, struct match_order *o,
                         const struct status_item *by)
{
    claim(s, b, (struct status_claim){.kind = CLAIM_ACCEPTED, .order = o, .item = by, .code = ""});
}

/* A bank rejects the second upload of a file, and executes the first. It may then give the other
 * levels of its report any reason. */
static void reject(struct matching *s, const struct block *b, struct match_order *o,
                   const struct status_item *by, const char *code)
{
    struct status_claim c = {.kind = CLAIM_REJECTED, .order = o, .item = by, .code = code};
    if (s->duplicate != NULL) {
        c.kind = CLAIM_DUPLICATE;
        c.code = s->duplicate;
    }
    claim(s, b, c);
}

/* ---- lines ---- */

static void take_mismatch(struct matching *s, const struct status_item *line,
                          const struct match_order *o)
{
    struct arena *a = &s->result->arena;
    const char *result = strcmp(line->status, "RVMC") == 0   ? "close match"
                         : strcmp(line->status, "RVNA") == 0 ? "not compared"
                                                             : "no match";
    const char *details =
        arena_printf(a, "%s%s%s%s%s", line->name, line->name[0] == '\0' ? "" : ": ", result,
                     line->text[0] == '\0' ? "" : ": ", line->text);
    note(s, STATUS_NOTE_PAYEE, line, o,
         arena_printf(a,
                      "the payee's name is not confirmed (%s); check it before you approve the "
                      "file at the bank",
                      details));
}

/* Some banks describe each batch in a line of its own, which says nothing about any order. */
static bool is_summary(const struct status_item *line)
{
    return line->id[0] == '\0' && line->status[0] == '\0' && line->reason[0] == '\0';
}

/* Why the line cannot be applied to its order, or NULL. */
static const char *contradiction(struct matching *s, const struct block *b,
                                 const struct status_item *line, const struct match_order *o)
{
    char texts[2][SEPA_AMOUNT_SIZE];
    struct arena *a = &s->result->arena;
    if (b->first != NULL && (o < b->first || o >= b->end)) {
        return arena_printf(a, "the report is about %s, but names the order %s", b->first->batch,
                            o->id);
    }
    if (line->cents != STATUS_UNSTATED && line->cents != llabs(o->cents)) {
        return arena_printf(a, "the order %s was over %s, but the report states %s", o->id,
                            sepa_amount(llabs(o->cents), texts[0]),
                            line->cents == STATUS_INVALID ? "no amount in euros"
                                                          : sepa_amount(line->cents, texts[1]));
    }
    return NULL;
}

static void take_rejected_line(struct matching *s, const struct block *b,
                               const struct status_item *line, struct match_order *o)
{
    const char *reason = line->reason[0] != '\0' ? line->reason : b->verdict->reason;
    const bool may_inherit = sepa_final_return(reason) == NULL; /* see reject_batch */
    reject(s, b, o, line, may_inherit ? reason : line->reason);
}

/* Returns its order, or NULL. */
static const struct match_order *take_line(struct matching *s, const struct block *b,
                                           const struct status_item *line)
{
    struct arena *a = &s->result->arena;
    struct match_order *o = match_find_id(&s->by_id, bytes_text(line->id));
    const bool inherits =
        line->status[0] == '\0' && status_meaning(b->verdict->status) == STATUS_REJECTED;
    const enum status_meaning meaning = inherits ? STATUS_REJECTED : status_meaning(line->status);
    const char *cause = o == NULL ? NULL : contradiction(s, b, line, o);
    s->rejected_count += meaning == STATUS_REJECTED;
    if (cause != NULL) {
        ask(s, line, o, cause);
    } else if (meaning == STATUS_MISMATCH && (o != NULL || b->first != NULL)) {
        take_mismatch(s, line, o);
    } else if (o == NULL) {
        const bool is_harmless = line->id[0] == '\0' && (inherits || meaning == STATUS_ACCEPTED);
        if (b->first != NULL && !is_harmless && !is_summary(line)) {
            ask(s, line, NULL,
                arena_printf(a, "%s has no order '%s', which the report calls %s%s",
                             b->first->batch, line->id,
                             inherits ? b->verdict->status : line->status, reason_text(s, line)));
        }
    } else if (meaning == STATUS_REJECTED) {
        take_rejected_line(s, b, line, o);
    } else if (meaning == STATUS_ACCEPTED || meaning == STATUS_PENDING) {
        accept_order(s, b, o, line);
    } else if (meaning == STATUS_UNKNOWN || meaning == STATUS_PARTIAL ||
               (meaning == STATUS_NONE && line->reason[0] != '\0')) {
        ask(s, line, o,
            arena_printf(a, "the status '%s' of the order %s is not understood%s", line->status,
                         o->id, reason_text(s, line)));
    }
    return o;
}

/* ---- whole batches ---- */

/* A bank that could not read a file states 0 for its totals. */
static bool is_stated(int64_t total)
{
    return total != STATUS_UNSTATED && total != 0;
}

static bool states(const struct block *b, struct totals t)
{
    const struct status_item *v = b->verdict;
    return (!is_stated(v->count) || v->count == t.count) &&
           (!is_stated(v->cents) || v->cents == t.cents);
}

static bool states_totals(const struct block *b)
{
    return is_stated(b->verdict->count) || is_stated(b->verdict->cents);
}

static void add_order(struct totals *t, const struct match_order *o)
{
    t->count++;
    t->cents += llabs(o->cents);
}

/* A code such as AC04 for a whole file is about the sender's account, and must not put everybody
 * else on hold. */
static void reject_batch(struct matching *s, const struct block *b, bool also_withdrawn)
{
    const char *reason = b->verdict->reason;
    for (struct match_order *o = b->first; o < b->end; o++) {
        if (also_withdrawn || match_order_stands(o) || o->rejection != NULL) {
            reject(s, b, o, b->verdict, sepa_final_return(reason) == NULL ? reason : "");
        }
    }
    if (s->duplicate == NULL) {
        note_batch(s, STATUS_NOTE_REJECTED, b,
                   arena_printf(&s->result->arena, "the bank has rejected all of %s%s",
                                b->first->batch, reason_text(s, b->verdict)));
    }
}

/* After an order is withdrawn, the file is issued again without it, under the same id. */
static void take_rejected_batch(struct matching *s, const struct block *b, struct totals listed)
{
    struct arena *a = &s->result->arena;
    const char *name = b->first->batch;
    struct totals all = {0, 0};
    struct totals remaining = {0, 0};
    bool reissued = false;
    for (const struct match_order *o = b->first; o < b->end; o++) {
        add_order(&all, o);
        if (match_order_stands(o)) {
            add_order(&remaining, o);
        }
        reissued |= !match_order_stands(o) && o->rejection == NULL;
    }
    const bool is_remainder = states_totals(b) && states(b, remaining);
    if (s->duplicate != NULL) {
        reject_batch(s, b, true);
    } else if (is_remainder || remaining.count == 0 || (states(b, all) && !reissued)) {
        reject_batch(s, b, states(b, all));
    } else if (states(b, all)) {
        ask(s, b->verdict, NULL,
            arena_printf(a,
                         "the report rejects %s, but that file may have been sent again without "
                         "its withdrawn orders",
                         name));
    } else if (!states(b, listed)) { /* some banks count only the lines that they reject */
        ask(s, b->verdict, NULL,
            arena_printf(a, "the report rejects %s, but states another number of orders or sum",
                         name));
    }
}

static void take_known_batch(struct matching *s, const struct block *b, struct totals listed)
{
    struct arena *a = &s->result->arena;
    const char *name = b->first->batch;
    const enum status_meaning meaning = status_meaning(b->verdict->status);
    bool has_lines = false;
    bool has_exception = false; /* a line that is not accepted */
    bool spares_some = meaning != STATUS_REJECTED;
    for (const struct status_item *line = b->lines; line < b->lines_end; line++) {
        has_lines |= !is_summary(line);
        has_exception |= !is_summary(line) && status_meaning(line->status) != STATUS_ACCEPTED;
        spares_some |= line->status[0] != '\0' && status_meaning(line->status) != STATUS_REJECTED;
    }
    if (spares_some &&
        (meaning == STATUS_REJECTED || status_meaning(b->group->status) == STATUS_REJECTED)) {
        ask(s, b->head, NULL,
            arena_printf(a, "the report rejects %s, but not all its parts", name));
    } else if (meaning == STATUS_REJECTED) {
        s->rejected_count += b->end - b->first;
        take_rejected_batch(s, b, listed);
    } else if (meaning == STATUS_UNKNOWN || (meaning == STATUS_NONE && !has_lines)) {
        ask(s, b->head, NULL,
            arena_printf(a, "the status '%s' of %s is not understood%s", b->verdict->status, name,
                         reason_text(s, b->verdict)));
    } else if (meaning == STATUS_PARTIAL && !has_exception) {
        ask(s, b->head, NULL,
            arena_printf(a, "the report accepts only a part of %s, but does not name the rest",
                         name));
    } else if (meaning == STATUS_MISMATCH && !has_exception) {
        note(s, STATUS_NOTE_PAYEE, b->head, NULL,
             arena_printf(a, "not all payees' names in %s match, but the report names none", name));
    } else if (strcmp(b->verdict->status, "RCVC") == 0) {
        note(s, STATUS_NOTE_PROGRESS, b->head, NULL,
             arena_printf(a, "the payees' names in %s match", name));
    } else if (meaning == STATUS_ACCEPTED) {
        note_batch(s, STATUS_NOTE_PROGRESS, b,
                   arena_printf(a, "%s is accepted (%s); a statement will book it", name,
                                b->verdict->status));
    } else if (meaning == STATUS_PENDING) {
        note_batch(s, STATUS_NOTE_PROGRESS, b,
                   arena_printf(a, "%s is pending (%s); a statement will book it", name,
                                b->verdict->status));
    }
}

/* Lines count as a rejection of the file if the block rejects the file too, or all its orders.
 * Returns whether it does. */
static bool widen_rejections(struct matching *s, const struct block *b)
{
    ptrdiff_t line_count = 0;
    bool is_whole = false;
    for (size_t i = b->first_claim; i < s->claim_count; i++) {
        if (s->claims[i].kind != CLAIM_ACCEPTED) {
            is_whole = is_whole || s->claims[i].of_file || ++line_count == b->end - b->first;
        }
    }
    for (size_t i = b->first_claim; i < s->claim_count && is_whole; i++) {
        s->claims[i].of_file |= s->claims[i].kind != CLAIM_ACCEPTED;
    }
    return is_whole;
}

/* A file may pass as a whole and fail as a batch, but not if it is settled. */
static void take_acceptance(struct matching *s, const struct block *b, bool rejects_all)
{
    const enum status_meaning meaning = status_meaning(b->verdict->status);
    const bool is_taken =
        meaning == STATUS_ACCEPTED || meaning == STATUS_PENDING || meaning == STATUS_PARTIAL;
    const struct status_item *by = status_is_settled(b->group->status) ? b->group : b->verdict;
    if (status_is_settled(by->status) || (is_taken && !rejects_all)) {
        for (struct match_order *o = b->first; o < b->end; o++) {
            accept_order(s, b, o, by);
        }
    }
}

/* Some banks replace one of the two ids by their own. False if they name different batches. */
static bool find_batch(const struct matching *s, struct block *b)
{
    struct match_order *of_group = match_find_id(&s->by_batch, bytes_text(b->group->id));
    struct match_order *of_head = match_find_id(&s->by_batch, bytes_text(b->head->id));
    b->first = b->end = of_head != NULL ? of_head : of_group;
    while (b->first != NULL && b->end < s->end && strcmp(b->end->batch, b->first->batch) == 0) {
        b->end++;
    }
    return of_group == NULL || of_group == b->first;
}

/* ---- files from before the retention floor ---- */

/* An export names a batch by its due date, as in DD260817-1-3FA9C1, and its orders by the batch. */
static bool is_named_before(const char *id, int32_t floor)
{
    enum { WAY_LENGTH = 2, DAY_LENGTH = 6 };
    char text[CIVIL_DATE_TEXT_MAX];
    int32_t due = 0;
    if (strncasecmp(id, "DD", WAY_LENGTH) != 0 && strncasecmp(id, "CT", WAY_LENGTH) != 0) {
        return false;
    }
    const char *day = id + WAY_LENGTH;
    if (strspn(day, "0123456789") != DAY_LENGTH || day[DAY_LENGTH] != '-') {
        return false;
    }
    (void)snprintf(text, sizeof text, "20%.2s-%.2s-%.2s", day, day + 2, day + 4);
    return civil_day_parse(bytes_text(text), &due) == NUM_OK && due < floor;
}

static bool is_before_floor(const struct matching *s, const struct block *b)
{
    if (b->first != NULL) {
        return b->first->due < s->floor;
    }
    bool is_old = is_named_before(b->group->id, s->floor) || is_named_before(b->head->id, s->floor);
    for (const struct status_item *line = b->lines; line < b->lines_end; line++) {
        is_old |= is_named_before(line->id, s->floor);
    }
    return is_old;
}

static void take_expired(struct matching *s, const struct block *b)
{
    const char *cause =
        arena_printf(&s->result->arena, "the file '%s' was due before the retention floor",
                     b->first != NULL ? b->first->batch : b->group->id);
    bool open = false;
    for (const struct match_order *o = b->first; o != NULL && o < b->end; o++) {
        open |= o->state == MATCH_OPEN;
    }
    if (open) {
        ask(s, b->head, NULL, arena_printf(&s->result->arena, "%s, but has open orders", cause));
    } else {
        note(s, STATUS_NOTE_EXPIRED, b->head, NULL, cause);
    }
}

/* ---- reports ---- */

static void take_block(struct matching *s, struct block *b)
{
    struct arena *a = &s->result->arena;
    struct totals listed = {0, 0};
    const bool explains = b->head->reason[0] != '\0' || b->group->reason[0] == '\0' ||
                          strcmp(b->head->status, b->group->status) != 0;
    b->verdict = b->head->status[0] != '\0' && explains ? b->head : b->group;
    if (!find_batch(s, b)) {
        ask(s, b->head, NULL,
            arena_printf(a, "the report is about both %s and %s", b->group->id, b->head->id));
        return;
    }
    if (is_before_floor(s, b)) {
        take_expired(s, b);
        return;
    }
    for (const struct status_item *line = b->lines; line < b->lines_end; line++) {
        const struct match_order *o = take_line(s, b, line);
        if (o != NULL) {
            add_order(&listed, o);
        }
    }
    if (b->first != NULL) {
        take_known_batch(s, b, listed);
        take_acceptance(s, b, widen_rejections(s, b));
    } else if (listed.count == 0 || listed.count < b->lines_end - b->lines) {
        note(s, STATUS_NOTE_FOREIGN, b->head, NULL,
             arena_printf(a,
                          "the report is about the file '%s' or orders that are not known here; "
                          "if another contract has ordered them, import it there",
                          b->group->id[0] != '\0' ? b->group->id : b->head->id));
    } else if (status_meaning(b->verdict->status) == STATUS_REJECTED) {
        ask(s, b->head, NULL,
            arena_printf(a, "the report rejects the unknown file '%s', which may have more orders",
                         b->group->id));
    }
}

static const char *find_duplicate(const struct status_item *group, const struct status_item *end)
{
    const char *code = group->duplicate;
    for (const struct status_item *at = group + 1;
         code == NULL && at < end && at->level != STATUS_GROUP; at++) {
        code = at->duplicate;
    }
    return code;
}

/* Returns the end of the report. */
static const struct status_item *take_report(struct matching *s, const struct status_item *group,
                                             const struct status_item *end)
{
    const struct status_item *at = group + 1;
    int64_t counted = 0;
    bool known = false;
    require(group->level == STATUS_GROUP);
    s->rejected_count = 0;
    s->duplicate = find_duplicate(group, end);
    do {
        struct block b = {.group = group, .head = group, .first_claim = s->claim_count};
        if (at < end && at->level == STATUS_BATCH) {
            b.head = at++;
            counted +=
                b.head->rejected_count < CAMT_ITEMS_MAX ? b.head->rejected_count : CAMT_ITEMS_MAX;
        }
        b.lines = at;
        while (at < end && at->level == STATUS_LINE) {
            at++;
        }
        b.lines_end = at;
        take_block(s, &b);
        known |= b.first != NULL && !is_before_floor(s, &b);
    } while (at < end && at->level != STATUS_GROUP);
    if (group->rejected_count > counted) {
        counted = group->rejected_count;
    }
    if (known && counted > s->rejected_count) {
        ask(s, group, NULL,
            arena_printf(&s->result->arena,
                         "the report counts %lld rejected orders, but names %lld",
                         (long long)counted, (long long)s->rejected_count));
    }
    return at;
}

void status_match_run(const struct camt *c, struct match_order *orders, size_t count, int32_t floor,
                      struct status_match *ret)
{
    struct matching s = {.result = ret, .orders = orders, .end = orders + count, .floor = floor};
    *ret = (struct status_match){0};
    arena_init(&ret->arena, STATUS_ARENA);
    ret->rejected_by = arena_new(&ret->arena, count + 1, sizeof(struct status_item *));
    ret->contradicted = arena_new(&ret->arena, count + 1, sizeof(bool));
    if (c->status_count == 0) {
        return;
    }
    map_init(&s.by_id, 0, 0);
    map_init(&s.by_batch, 0, 0);
    match_index_orders(orders, count, &s.by_id, &s.by_batch);
    const struct status_item *end = c->statuses + c->status_count;
    for (const struct status_item *at = c->statuses; at < end; ret->report_count++) {
        at = take_report(&s, at, end);
    }
    status_verdict(s.claims, s.claim_count, orders, count, ret);
    free(s.claims);
    map_done(&s.by_id);
    map_done(&s.by_batch);
}

void status_match_done(struct status_match *s)
{
    free(s->notes);
    arena_done(&s->arena);
    *s = (struct status_match){0};
}
