/* concordat care recalculate: lists the claims that changed facts affect, and proposes them. */
#include "apps/care/commands.h"

#include <stdio.h>

#include "apps/care/corrections/listing.h"
#include "apps/care/corrections/recalculation.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"

static const struct option OPTIONS[] = {
    {"reason", "TEXT", "propose the list; the clients read this text", false},
    {"dry-run", NULL, "only list, also with --reason", false},
    CASEBOOK_OPTIONS,
    LISTING_OPTIONS,
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* What waits afterwards, by who confirms it. */
struct handover {
    struct entries own;
    size_t for_other_funders;
    const char *command; /* NULL if `own` is empty */
};

static void hand_over(struct casebook *book, const struct entries *list, struct handover *h)
{
    for (size_t i = 0; i < list->count; i++) {
        if (casebook_handles(book, entry_paying_budget(list->items[i]))) {
            entries_add(&h->own, list->items[i]);
        } else {
            h->for_other_funders++;
        }
    }
}

static void print_summary(const struct recalculation *r, const struct handover *h, bool submitted)
{
    const size_t pending = r->changes.count + r->dropped.count;
    printf("claims judged: %zu, to change: %zu, waiting: %zu, not judged: %zu", r->judged,
           r->changes.count, r->waiting.count, r->not_judged.count);
    if (r->below_floor > 0) {
        printf(", before the retention floor: %zu", r->below_floor);
    }
    putchar('\n');
    if (!submitted && pending > 0) {
        puts(given_has(r->book->session->given, "out") &&
                     given_has(r->book->session->given, "reason")
                 ? "Nothing was recorded. Sign and submit the requests."
                 : "Nothing was recorded. To propose this, give --reason TEXT without --dry-run.");
        return;
    }
    if (h->command != NULL) {
        printf("A second officer confirms with:\n  %s\n", h->command);
    }
    if (h->for_other_funders > 0) {
        printf("Moves to other funders: %zu. Their officers confirm them with `concordat care "
               "confirm %s`.\n",
               h->for_other_funders, r->book->law->name);
    }
}

static err report(struct recalculation *r, bool submitted)
{
    struct casebook *book = r->book;
    const struct listing_section sections[] = {
        {"changes", submitted ? "Proposed" : "Would change", LISTING_AMOUNTS, &r->changes},
        {"waiting", "Already waiting for a second officer", LISTING_AMOUNTS, &r->waiting},
        {"dropped", submitted ? "Stale proposals, dropped" : "Stale proposals, to drop",
         LISTING_AMOUNTS, &r->dropped},
        {"more_minutes",
         "More may be due; import their hours with --correct, or correct them in the web UI",
         LISTING_MINUTES, &r->more_minutes},
        {"not_judged", "Not judged", LISTING_OBSTACLES, &r->not_judged},
    };
    struct listing listing = {book, sections, sizeof sections / sizeof *sections, NULL};
    struct handover h = {0};
    hand_over(book, &r->changes, &h);
    hand_over(book, &r->waiting, &h);
    if (h.own.count > 0) {
        h.command = casebook_confirm_command(book, " --kind recalculation --kind move", &h.own);
    }
    const err e = listing_prepare(&listing);
    if (!failed(e) && book->session->given->json) {
        const struct list_totals totals = entries_totals(&h.own);
        json_t *json = listing_json(&listing);
        json_object_update_new(json, json_pack("{sb sI sI sI ss ss ss*}", "dry_run", !submitted,
                                               "judged", (json_int_t)r->judged, "below_floor",
                                               (json_int_t)r->below_floor, "rejected",
                                               (json_int_t)r->rejected, "total",
                                               entry_money(&book->arena, totals.control),
                                               "checksum", totals.checksum, "command", h.command));
        show_json_line(json);
    } else if (!failed(e)) {
        listing_print(&listing);
        print_summary(r, &h, submitted);
    }
    entries_done(&h.own);
    listing_done(&listing);
    return e;
}

static err recalculate(struct session *s, struct casebook *book, struct recalculation *r)
{
    const char *reason = given_value(s->given, "reason");
    const bool proposes = reason != NULL && !given_has(s->given, "dry-run");
    if (reason != NULL && reason[0] == '\0') {
        return err_fail(&s->why, ERR_INVALID, "--reason is empty; say what has changed");
    }
    TRY(casebook_open(s, book));
    TRY(scheme_require_current(&book->scheme));
    TRY(casebook_read(book));
    TRY(recalculation_find(book, r));
    TRY(proposes ? recalculation_submit(r, reason)
                 : unsigned_write(&(struct unsigned_requests){0}, s));
    return report(r, proposes && !given_has(s->given, "out"));
}

static int run(const struct given *g)
{
    struct session s;
    struct casebook book = {0};
    struct recalculation r = {0};
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = recalculate(&s, &book, &r);
    const bool rejected = r.rejected > 0;
    recalculation_done(&r);
    casebook_done(&book);
    return failed(e) ? session_fail(&s, e) : session_close(&s, rejected ? EXIT_REFUSED : EXIT_DONE);
}

const struct command CARE_RECALCULATE = {
    "care recalculate",
    "CONTRACT",
    1,
    1,
    "List and propose corrections for changed facts\n\n"
    "An officer runs it after a rate, an agreement or a budget was changed for the\n"
    "past, or a death was recorded. Each claim that she reads is judged again in a dry\n"
    "run. Officers' decisions stand, and no day gets more minutes.\n\n"
    "With --reason, the list is proposed, and stale proposals are replaced or dropped.\n"
    "No money moves until a second officer runs the printed `care confirm` command.\n"
    "Claims that could not be judged are listed with the reason and the remedy.\n"
    "Exits with 1 if the ledger rejects a proposal.",
    OPTIONS,
    "  concordat care recalculate rijnstad.pgb --dry-run --csv changes.csv\n"
    "  concordat care recalculate rijnstad.pgb --reason 'The highest rate is 20 EUR/h'\n"
    "  concordat care recalculate rijnstad.pgb --client p-7c41e9 --from 2027-01-01\n",
    run};
