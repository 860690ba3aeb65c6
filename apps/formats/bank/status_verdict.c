#include "apps/formats/bank/status_verdict.h"

#include <stdlib.h>

#include "apps/formats/bank/returns.h"
#include "base/mem.h"
#include "base/require.h"

enum { GROWTH = 64, EARLIEST = 1 };
#define LATEST INT64_MAX

/* The orders of one batch that need the same note. */
struct concerned {
    const struct status_claim *first;
    size_t count;
};

struct batch {
    struct status_match *result;
    struct match_order *orders; /* of all batches */
    bool was_undone;            /* before this import, each order was withdrawn or rejected */
    bool is_contradicted;
    struct concerned open, revived, duplicates, open_duplicates;
};

/* ---- notes ---- */

void status_add_note(struct status_match *result, struct status_note note)
{
    if (result->note_count % GROWTH == 0) {
        result->notes = mem_resize(result->notes, result->note_count + GROWTH, sizeof note);
    }
    result->notes[result->note_count++] = note;
}

const char *status_question(struct status_match *result, const char *cause)
{
    return arena_printf(&result->arena,
                        "%s; ask the bank, and withdraw what it will not execute (bank withdraw)",
                        cause);
}

static void concern(struct concerned *c, const struct status_claim *claim)
{
    if (c->count++ == 0) {
        c->first = claim;
    }
}

/* NULL unless the note is about a single line. */
static const struct match_order *only_order(struct concerned c)
{
    return c.count == 1 && !c.first->of_file ? c.first->order : NULL;
}

static const char *subject(const struct batch *b, struct concerned c)
{
    if (only_order(c) != NULL) {
        return arena_printf(&b->result->arena, "the order %s", c.first->order->id);
    }
    return c.first->order->batch;
}

static void note(const struct batch *b, enum status_note_kind kind, struct concerned c,
                 const char *why)
{
    status_add_note(b->result, (struct status_note){.kind = kind,
                                                    .file = c.first->item->file,
                                                    .order = only_order(c),
                                                    .why = why});
}

static const char *duplicate_text(const struct batch *b, struct concerned c)
{
    return arena_printf(&b->result->arena,
                        "%s is rejected as a duplicate (%s), so the bank may execute an earlier "
                        "upload",
                        subject(b, c), c.first->code);
}

/* Neither "accepted" nor "rejected" is true of a batch that is both. */
static void remove_plain_notes(struct status_match *result, const char *batch)
{
    size_t kept = 0;
    for (size_t i = 0; i < result->note_count; i++) {
        const struct status_note *n = &result->notes[i];
        const bool is_plain = n->kind == STATUS_NOTE_PROGRESS || n->kind == STATUS_NOTE_REJECTED;
        if (!is_plain || n->batch == NULL || strcmp(n->batch, batch) != 0) {
            result->notes[kept++] = *n;
        }
    }
    result->note_count = kept;
}

static void add_notes(const struct batch *b)
{
    struct arena *a = &b->result->arena;
    if (b->open.count > 0) {
        const char *cause =
            arena_printf(a, "the bank's statuses of %s contradict each other", subject(b, b->open));
        note(b, STATUS_NOTE_UNCLEAR, b->open, status_question(b->result, cause));
    }
    if (b->revived.count > 0) {
        note(b, STATUS_NOTE_UNCLEAR, b->revived,
             arena_printf(a,
                          "%s is withdrawn, but the bank may execute it, so it is not ordered "
                          "again; ask the bank. If it executes it, withdraw what you have already "
                          "ordered in its place (bank withdraw), and import the statement. If not, "
                          "withdraw it again with --reason MS03",
                          subject(b, b->revived)));
    }
    if (b->open_duplicates.count > 0) {
        note(b, STATUS_NOTE_UNCLEAR, b->open_duplicates,
             status_question(b->result, duplicate_text(b, b->open_duplicates)));
    } else if (b->duplicates.count > 0) {
        note(b, STATUS_NOTE_PROGRESS, b->duplicates, duplicate_text(b, b->duplicates));
    }
}

/* ---- one order ---- */

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static void record(struct match_reports *r, const struct status_claim *claim)
{
    const int64_t time = later(claim->created_ms, EARLIEST);
    if (claim->kind == CLAIM_ACCEPTED) {
        const bool is_last = claim->created_ms == 0 || status_is_settled(claim->item->status);
        int64_t *accepted = claim->of_file ? &r->file_accepted : &r->line_accepted;
        *accepted = later(*accepted, is_last ? LATEST : time);
    } else if (claim->kind == CLAIM_REJECTED) {
        int64_t *rejected = claim->of_file ? &r->file_rejected : &r->line_rejected;
        *rejected = later(*rejected, time);
    } else if (r->duplicate == 0 || time < r->duplicate) {
        r->duplicate = time;
    }
}

/* After a duplicate, a rejection may be that of the second upload. */
static bool file_rejection_stands(const struct match_reports *r)
{
    return r->file_rejected > later(r->file_accepted, r->line_accepted) &&
           (r->duplicate == 0 || r->duplicate > r->file_rejected);
}

static bool line_rejection_stands(const struct match_reports *r)
{
    return r->line_rejected > r->line_accepted;
}

static bool is_undone(const struct match_order *o)
{
    return o->state == MATCH_WITHDRAWN || o->rejection != NULL;
}

/* A withdrawal settles what was known at the time, so only news can contradict it. */
static bool is_contradicted(const struct batch *b, const struct match_order *o,
                            const struct match_reports *before)
{
    const struct match_reports *r = &o->reports;
    const bool has_new_line = r->line_accepted != before->line_accepted;
    const bool has_new_file = r->file_accepted != before->file_accepted;
    if (file_rejection_stands(r) || line_rejection_stands(r)) {
        return false;
    }
    if (r->revived) {
        return true;
    }
    if (r->file_rejected == 0 && r->line_rejected == 0) {
        /* A person or an earlier release has undone it. The file may have gone without it. */
        return is_undone(o) && (has_new_line || (has_new_file && b->was_undone));
    }
    return o->state != MATCH_WITHDRAWN || has_new_line || has_new_file ||
           r->duplicate != before->duplicate;
}

static void reject(const struct batch *b, const struct status_claim *claim)
{
    struct match_order *o = claim->order;
    const struct status_item **rejected_by = &b->result->rejected_by[o - b->orders];
    const bool is_specific =
        return_code_is_valid(claim->code) && strcmp(claim->code, STATUS_UNSPECIFIED_REASON) != 0;
    if (o->rejection == NULL || strcmp(o->rejection, STATUS_UNSPECIFIED_REASON) == 0) {
        o->rejection = is_specific ? claim->code : STATUS_UNSPECIFIED_REASON;
    } else if (is_specific) {
        o->rejection = return_code_prefer(o->rejection, claim->code);
    }
    if (*rejected_by == NULL) {
        *rejected_by = claim->item;
    }
}

static void decide_order(struct batch *b, const struct status_claim *first,
                         const struct status_claim *end)
{
    struct match_order *o = first->order;
    const struct match_reports before = o->reports;
    const struct status_claim *duplicate = NULL;
    for (const struct status_claim *claim = first; claim < end; claim++) {
        record(&o->reports, claim);
    }
    const bool contradicted = is_contradicted(b, o, &before);
    for (const struct status_claim *claim = first; claim < end; claim++) {
        const bool stands = claim->of_file ? file_rejection_stands(&o->reports)
                                           : line_rejection_stands(&o->reports);
        if (claim->kind == CLAIM_REJECTED && stands) {
            reject(b, claim);
        } else if (claim->kind == CLAIM_DUPLICATE) {
            duplicate = claim;
        }
    }
    o->reports.revived = contradicted && o->state == MATCH_WITHDRAWN;
    if (contradicted) {
        o->rejection = NULL;
        b->result->contradicted[o - b->orders] = true;
        b->is_contradicted = true;
    }
    if (contradicted && o->state != MATCH_BOOKED) {
        concern(o->state == MATCH_OPEN ? &b->open : &b->revived, first);
    } else if (duplicate != NULL) {
        concern(o->state == MATCH_OPEN && o->rejection == NULL ? &b->open_duplicates
                                                               : &b->duplicates,
                duplicate);
    }
}

/* ---- all orders ---- */

/* A line's reason comes before that of its file, and an older report before a newer one. */
static int by_order(const void *left, const void *right)
{
    const struct status_claim *a = left;
    const struct status_claim *b = right;
    if (a->order != b->order) {
        return a->order < b->order ? -1 : 1;
    }
    if (a->item->level != b->item->level) {
        return a->item->level > b->item->level ? -1 : 1;
    }
    if (a->created_ms != b->created_ms) {
        return a->created_ms < b->created_ms ? -1 : 1;
    }
    return strcmp(a->code, b->code);
}

void status_verdict(struct status_claim *claims, size_t claim_count, struct match_order *orders,
                    size_t order_count, struct status_match *result)
{
    if (claim_count == 0) {
        return;
    }
    qsort(claims, claim_count, sizeof *claims, by_order);
    const struct status_claim *const claims_end = claims + claim_count;
    const struct status_claim *claim = claims;
    for (const struct match_order *end = orders; end < orders + order_count;) {
        struct batch b = {.result = result, .orders = orders, .was_undone = true};
        const char *name = end->batch;
        for (; end < orders + order_count && strcmp(end->batch, name) == 0; end++) {
            b.was_undone = b.was_undone && is_undone(end);
        }
        while (claim < claims_end && claim->order < end) {
            const struct status_claim *first = claim;
            while (claim < claims_end && claim->order == first->order) {
                claim++;
            }
            decide_order(&b, first, claim);
        }
        if (b.is_contradicted) {
            remove_plain_notes(result, name);
        }
        add_notes(&b);
    }
    require(claim == claims_end);
}
