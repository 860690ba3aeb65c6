/* concordat community close: issues the invoices and credit notes of a period. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/directory/registry.h"
#include "apps/common/lists/list_import.h"
#include "apps/energy/bill/text.h"
#include "apps/energy/billing/reading_issues.h"
#include "apps/energy/billing/seller_drafts.h"
#include "apps/energy/billing/uncertain.h"
#include "apps/energy/import/community.h"
#include "apps/energy/import/settle.h"
#include "apps/formats/text/name_list.h"
#include "cli/common/findings_report.h"
#include "cli/common/recent_recovery.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"

static const struct option OPTIONS[] = {
    {"member", "PARTY", "bill only this member; default: all", true},
    {"dry-run", NULL, "show the totals without issuing anything", false},
    {"excuse", "METER",
     "bill this meter's readings as they are, although some are missing\n"
     "or estimated; a member's party stands for all her meters",
     true},
    {"as", "PARTY", "signing party; default: the one that the contract names", false},
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct closing {
    struct law law;
    struct seller seller;
    struct list_import parts;
    int64_t gross[BILL_SIDES]; /* of the community's documents */
    int64_t sales_gross;       /* of the producers' */
    size_t sale_count, document_count;
    struct findings settling;
    json_t *parties[READING_ISSUES]; /* those with each issue */
    json_t *readings;                /* the issues by meter */
    json_t *erased;                  /* parties of the documents who were erased from the list */
    json_t *left_out;                /* parties whose documents are not issued */
    size_t withheld_count;           /* those documents */
    bool was_closed;
    json_t *recovery; /* NULL unless there was one recently */
};

static err check(struct closing *c)
{
    const struct seller *s = &c->seller;
    struct session *session = c->law.session;
    const struct given *g = session->given;
    if (s->partial) {
        return err_fail(&session->why, ERR_DENIED,
                        "this profile does not read all members; use that of %s", s->organiser);
    }
    for (size_t i = 0; given_each(g, "member", i) != NULL; i++) {
        if (map_get(&s->parties, bytes_text(given_each(g, "member", i))) == NULL) {
            return err_fail(&session->why, ERR_INVALID, "--member %s: %s has no such member",
                            given_each(g, "member", i), c->law.name);
        }
    }
    if (s->today < seller_month(s->period, s->period.months) && !given_has(g, "dry-run")) {
        return err_fail(&session->why, ERR_DENIED, "%s is not over yet", g->arguments[1]);
    }
    return err_ok();
}

/* With --member, the contract decides for each. */
static err check_retained(struct closing *c)
{
    struct session *session = c->law.session;
    const err e =
        given_has(session->given, "member") ? err_ok() : seller_check_retained(&c->seller);
    return failed(e)
               ? err_wrapf(&session->why, e,
                           "only a member under a legal hold can still be billed, with --member")
               : e;
}

static void note_issues(struct closing *c, const struct seller_member *member)
{
    reading_issues_append(member, c->readings);
    for (size_t issue = 0; issue < READING_ISSUES; issue++) {
        if (member->issues[issue]) {
            json_array_append_new(c->parties[issue], json_string(member->party));
        }
    }
}

/* With --member, the meters of the others count too. */
static err read_readings(struct closing *c)
{
    struct seller *s = &c->seller;
    const struct option_values excuses = given_all(c->law.session->given, "excuse");
    TRY(seller_read_energy(s));
    TRY(uncertain_find(s, &excuses));
    for (size_t i = 0; i < s->member_count; i++) {
        note_issues(c, s->members[i]);
    }
    for (const struct seller_member *other = s->others; other != NULL; other = other->next_other) {
        note_issues(c, other);
    }
    return seller_read_closed(s, &c->was_closed);
}

/* Unsigned requests cannot settle the days first, because the amounts decide what they contain. */
static err settle(struct closing *c)
{
    const struct given *g = c->law.session->given;
    struct seller *s = &c->seller;
    TRY(seller_read_unsettled(s));
    if (s->unsettled_days > 0 && !given_has(g, "dry-run") && !given_has(g, "out")) {
        const struct settle_request request = {.law = &c->law,
                                               .signer = given_value(g, "as"),
                                               .first = s->period.first,
                                               .last =
                                                   seller_month(s->period, s->period.months) - 1,
                                               .quiet = g->json};
        struct settle_result result;
        TRY(settle_run(&request, &c->settling, &result));
        if (!g->json) {
            settle_print(&result);
        }
        TRY(seller_read_unsettled(s));
    }
    return seller_check_settled(s);
}

/* With these arguments the contract bills no other amounts than the report's, however much later
 * the requests are signed. */
static void expect_gross(struct closing *c, json_t *args, const char *name, int64_t cents)
{
    struct arena *a = &c->seller.arena;
    const char *digits = locale_digits(a, cents, EUR_DECIMALS, EUR_DECIMALS);
    json_object_set_new(args, name, json_sprintf("%s EUR", digits));
}

static err add_sales(struct closing *c, const struct seller_member *buyer)
{
    for (const struct seller_document *d = buyer->documents; d != NULL; d = d->next) {
        if (d->producer == NULL) {
            continue;
        }
        json_t *args = seller_arguments(c->seller.period, buyer->party, d->producer);
        expect_gross(c, args, "invoiced_gross", d->invoice.net + d->invoice.tax);
        TRY(list_import_derive(&c->parts, (struct place){.file = buyer->party}, SELLER_SALE_EVENT,
                               args));
    }
    return err_ok();
}

static err add_part(struct closing *c, const struct seller_member *member)
{
    const struct seller_period period = c->seller.period;
    int64_t gross[BILL_SIDES] = {0};
    for (const struct seller_document *d = member->documents; d != NULL; d = d->next) {
        if (d->producer == NULL) {
            gross[d->invoice.self_billed] += d->invoice.net + d->invoice.tax;
        }
    }
    json_t *args = seller_arguments(period, member->party, NULL);
    expect_gross(c, args, "invoiced_gross", gross[BILL_USED]);
    expect_gross(c, args, "credited_gross", gross[BILL_MADE]);
    return list_import_add(&c->parts, member->party, seller_month(period, period.months) - 1, args);
}

static err draft_all(struct seller *s)
{
    TRY(seller_read_suppliers(s));
    TRY(seller_try_others(s, s->period));
    for (size_t i = 0; i < s->member_count; i++) {
        TRY(seller_draft(s, s->period, s->members[i]));
    }
    return err_ok();
}

/* All sales come first, so that a member's last document knows what she has bought and sold. */
static err plan_events(struct closing *c)
{
    struct seller *s = &c->seller;
    for (size_t i = 0; i < s->member_count; i++) {
        TRY(add_sales(c, s->members[i]));
    }
    for (size_t i = 0; i < s->member_count; i++) {
        if (s->members[i]->needs_closing) {
            TRY(add_part(c, s->members[i]));
        }
    }
    return err_ok();
}

static void count_document(struct closing *c, const struct seller_document *d)
{
    const int64_t gross = d->invoice.net + d->invoice.tax;
    c->document_count++;
    if (d->producer != NULL) {
        c->sales_gross += gross;
        c->sale_count++;
    } else {
        c->gross[d->invoice.self_billed] += gross;
    }
}

/* Each event is accepted or rejected by itself. The rows are in the order of plan_events. */
static void count_unless_rejected(struct closing *c)
{
    const struct seller *s = &c->seller;
    size_t sale = 0;
    size_t part = c->parts.derived;
    for (size_t i = 0; i < s->member_count; i++) {
        const struct seller_member *one = s->members[i];
        const bool is_closed = one->needs_closing && !c->parts.rows[part++].rejected;
        for (const struct seller_document *d = one->documents; d != NULL; d = d->next) {
            if (d->producer == NULL ? is_closed : !c->parts.rows[sale++].rejected) {
                count_document(c, d);
            }
        }
    }
}

/* Drops her drafts, so that no event is sent for her. */
static void leave_out(struct closing *c, struct seller_member *member, struct name_list *names)
{
    for (const struct seller_document *d = member->documents; d != NULL; d = d->next) {
        c->withheld_count++;
    }
    member->documents = NULL;
    member->needs_closing = false;
    name_list_add(names, member->party, &c->seller.arena);
    json_array_append_new(c->left_out, json_string(member->party));
}

static bool has_own_doubt(const struct seller_member *member)
{
    for (const struct seller_meter *m = member->meters; m != NULL; m = m->next) {
        for (size_t issue = 0; issue < READING_ISSUES; issue++) {
            if (m->issues[issue].count > 0 && !m->excused) {
                return true;
            }
        }
    }
    return false;
}

/* A period that was closed with an excuse needs it again only when its amounts have changed. */
static void leave_out_uncertain(struct closing *c)
{
    struct seller *s = &c->seller;
    struct name_list names = {0};
    for (size_t i = 0; i < s->member_count; i++) {
        struct seller_member *one = s->members[i];
        const bool has_work = one->documents != NULL || one->needs_closing;
        if (one->uncertain && (has_work || (!c->was_closed && has_own_doubt(one)))) {
            leave_out(c, one, &names);
        }
    }
    if (!c->law.session->given->json && (names.count > 0 || s->document_count > 0)) {
        reading_issues_print(c->readings, names.count > 0 ? report_error : report_note);
    }
    if (names.count > 0) {
        report_error("%s: not billed, because the amounts depend on readings that are missing, "
                     "estimated or outside a membership; import the right ones, or name a meter "
                     "that will get none with --excuse",
                     name_list_text(&names, &s->arena));
    }
}

struct unlisted {
    const struct registry_entries *entries;
    json_t *is_erased; /* by party */
};

/* An erasure leaves a marked entry. Without an entry, her row was removed or is not stored yet,
 * and a script may close the period first and store the list before it writes the invoices. */
static bool was_erased(struct unlisted *u, const char *party)
{
    if (party == NULL || registry_entries_listed(u->entries, party) != NULL) {
        return false;
    }
    const bool is_erased = registry_entries_find(u->entries, party) != NULL;
    json_object_set_new(u->is_erased, party, json_boolean(is_erased));
    return is_erased;
}

static void report_unlisted(struct closing *c, json_t *is_erased)
{
    struct name_list names = {0};
    const char *party = NULL;
    json_t *value = NULL;
    json_object_foreach(is_erased, party, value)
    {
        if (json_is_true(value)) {
            json_array_append_new(c->erased, json_string(party));
        } else {
            name_list_add(&names, party, &c->seller.arena);
        }
    }
    if (names.count > 0) {
        report_warning("%s: not in the list, and an invoice without a name is not valid; store the "
                       "list with that row before you run `concordat invoice write`",
                       name_list_text(&names, &c->seller.arena));
    }
}

static void leave_out_with(struct closing *c, const struct registry_entries *entries)
{
    struct seller *s = &c->seller;
    json_auto_t *is_erased = json_object();
    struct unlisted unlisted = {entries, is_erased};
    struct name_list names = {0};
    for (size_t i = 0; i < s->member_count; i++) {
        bool lacks_name = false;
        for (const struct seller_document *d = s->members[i]->documents; d != NULL; d = d->next) {
            lacks_name |= was_erased(&unlisted, s->members[i]->party);
            lacks_name |= was_erased(&unlisted, d->producer);
        }
        if (lacks_name) {
            leave_out(c, s->members[i], &names);
        }
    }
    report_unlisted(c, is_erased);
    if (names.count > 0) {
        report_error("%s: not billed, because the buyer or a seller was erased, and an invoice "
                     "without a name is not valid; store the list with that row again, using "
                     "`concordat directory store --readmit`",
                     name_list_text(&names, &s->arena));
    }
}

/* A number cannot be taken back. Only a registered list tells the ledger who was erased. */
static err leave_out_erased(struct closing *c)
{
    struct succession line;
    struct registration list;
    struct registry_entries entries = {0};
    TRY(succession_find(&c->law, c->seller.organiser, &line));
    TRY(registration_find(&c->law, &line, &list));
    const err e =
        list.registered ? registry_entries_read(&c->law, &list, NULL, &entries) : err_ok();
    if (entries.count > 0) {
        leave_out_with(c, &entries);
    }
    registry_entries_done(&entries);
    return session_is_hidden(c->law.session, e) ? err_ok() : e;
}

static err close_period(struct closing *c, struct session *session, struct seller_period period)
{
    const struct given *g = session->given;
    TRY(law_load(session, g->arguments[0], &c->law));
    if (!community_is_template(&c->law)) {
        return community_refuse_other(&c->law);
    }
    TRY(community_require_current(&c->law));
    const struct bill_options options = {.members = given_all(g, "member")};
    TRY(seller_open(&c->law, period, &options, &c->seller));
    TRY(check_retained(c));
    TRY(check(c));
    TRY(settle(c));
    TRY(read_readings(c));
    c->recovery =
        recent_recovery_warn(session, "invoice numbers issued since then may be used again; "
                                      "compare them with the invoices that were sent");
    const struct list_import_options submission = list_import_options_of(g);
    list_import_begin(&c->law, &submission, SELLER_EVENT, &c->parts);
    TRY(draft_all(&c->seller));
    leave_out_uncertain(c);
    if (c->seller.document_count > c->withheld_count) {
        TRY(leave_out_erased(c));
    }
    TRY(plan_events(c));
    return given_has(g, "dry-run") ? err_ok() : list_import_submit(&c->parts);
}

static void report(struct closing *c, const struct given *g)
{
    struct arena *a = &c->seller.arena;
    const char *period = seller_period_text(a, c->seller.period);
    const bool dry = given_has(g, "dry-run") || given_has(g, "out");
    count_unless_rejected(c);
    if (!g->json && c->parts.rejected > 0) {
        printf("%s: %zu parties billed, %zu rejected\n", period, c->parts.accepted,
               c->parts.rejected);
    }
    if (g->json) {
        show_json_line(json_pack(
            "{ss ss sI sI sI sI sI sb sO sO sO sO sO sO* sI sI sO sI}", "contract", c->law.name,
            "period", period, "parties", (json_int_t)(c->parts.row_count - c->parts.derived),
            "documents", (json_int_t)c->document_count, "invoiced_cents",
            (json_int_t)c->gross[BILL_USED], "credited_cents", (json_int_t)c->gross[BILL_MADE],
            "rejected", (json_int_t)c->parts.rejected, "dry_run", dry, "left_out", c->left_out,
            "incomplete", c->parties[READING_GAPS], "estimated", c->parties[READING_SUBSTITUTES],
            "outside", c->parties[READING_OUTSIDE], "readings", c->readings, "recovery",
            c->recovery, "producer_documents", (json_int_t)c->sale_count, "producer_invoiced_cents",
            (json_int_t)c->sales_gross, "erased", c->erased, "withheld_documents",
            (json_int_t)c->withheld_count));
    } else if (c->document_count + c->parts.rejected + json_array_size(c->left_out) == 0) {
        printf("%s: nothing to bill\n", period);
    } else if (c->sale_count > 0) {
        printf("%s: %zu document%s %s: %s EUR invoiced by producers, %s EUR invoiced and %s EUR "
               "credited by the community\n",
               period, c->document_count, c->document_count == 1 ? "" : "s",
               dry ? "to issue" : "issued",
               locale_digits(a, c->sales_gross, EUR_DECIMALS, EUR_DECIMALS),
               locale_digits(a, c->gross[BILL_USED], EUR_DECIMALS, EUR_DECIMALS),
               locale_digits(a, c->gross[BILL_MADE], EUR_DECIMALS, EUR_DECIMALS));
    } else {
        printf("%s: %zu document%s %s: %s EUR invoiced, %s EUR credited to producers\n", period,
               c->document_count, c->document_count == 1 ? "" : "s", dry ? "to issue" : "issued",
               locale_digits(a, c->gross[BILL_USED], EUR_DECIMALS, EUR_DECIMALS),
               locale_digits(a, c->gross[BILL_MADE], EUR_DECIMALS, EUR_DECIMALS));
    }
}

static int run(const struct given *g)
{
    struct closing c = {.gross = {0}};
    struct seller_period period;
    struct session s;
    if (!seller_period_parse(g->arguments[1], &period)) {
        return complain(EXIT_USAGE, "a period is written 2026-07, 2026-Q3 or 2026, not '%s'",
                        g->arguments[1]);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    for (size_t i = 0; i < READING_ISSUES; i++) {
        c.parties[i] = json_array();
    }
    c.readings = json_array();
    c.erased = json_array();
    c.left_out = json_array();
    const err e = close_period(&c, &s, period);
    (void)findings_report(&c.settling); /* a day that is left has failed the command */
    code = findings_report(&c.parts.findings) ? EXIT_DONE : EXIT_REFUSED;
    if (!failed(e)) {
        report(&c, g);
    }
    json_decref(c.recovery);
    json_decref(c.erased);
    json_decref(c.left_out);
    json_decref(c.readings);
    for (size_t i = 0; i < READING_ISSUES; i++) {
        json_decref(c.parties[i]);
    }
    findings_done(&c.settling);
    list_import_done(&c.parts);
    seller_done(&c.seller);
    law_done(&c.law);
    return session_finish(&s, e, code);
}

const struct command COMMUNITY_CLOSE = {
    "community close",
    "CONTRACT PERIOD",
    2,
    2,
    "Issue an energy community's invoices and credit notes\n\n"
    "PERIOD is a month (2026-07), a quarter (2026-Q3) or a year (2026). Each member\n"
    "gets one invoice and each producer one credit note, unless the amount is zero.\n"
    "Where the producers sell, a member also gets an invoice from each of them, and\n"
    "pays one amount for all. Days that are not settled yet are settled first.\n"
    "Documents cannot be deleted: check them first with `invoice write --draft`.\n\n"
    "A member is left out, and the exit code is 1, if her amounts depend on readings\n"
    "that are missing, estimated or outside a membership, also those of a neighbour.\n"
    "So is one who was erased from the list, or whose seller was.\n\n"
    "Run it again after an interruption, or after a correction of readings, prices or\n"
    "charges. It issues only what is missing, and notes for the differences.",
    OPTIONS,
    "  concordat community close solar.roq 2026-07 --dry-run\n"
    "  concordat community close solar.roq 2026-Q3 --excuse solar.roq.m7.000001\n",
    run};
