#include "apps/energy/billing/invoice_archive.h"

#include <stdio.h>

#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/letters/details.h"
#include "apps/energy/billing/invoice_checks.h"
#include "apps/energy/invoice/profile.h"
#include "rules/model/civil.h"

static struct details item(struct details list, size_t index)
{
    char name[24];
    snprintf(name, sizeof name, "%zu", index);
    return details_part(list, name);
}

static void copy_listed(struct details d, struct invoice *in, struct arena *a)
{
    struct invoice_line *lines = arena_new(a, in->line_count + 1, sizeof *lines);
    details_contact(d, "seller", &in->seller);
    details_contact(d, "buyer", &in->buyer);
    if (in->agent != NULL) {
        struct contact *agent = arena_new(a, 1, sizeof *agent);
        *agent = *in->agent;
        details_contact(d, "agent", agent);
        in->agent = agent;
    }
    details_text(d, "delivered_to", &in->delivered_to);
    for (size_t i = 0; i < in->line_count; i++) {
        const struct details line = item(details_part(d, "lines"), i);
        lines[i] = in->lines[i];
        details_text(line, "meter", &lines[i].meter);
    }
    in->lines = lines;
}

static void copy_payment(struct details d, struct invoice *in)
{
    details_number(d, "carried", &in->carried);
    details_number(d, "smallest_debit", &in->smallest_debit);
    details_day(d, "debit_day", &in->debit_day);
    if (in->joint.count > 0) {
        const char *last = in->joint.documents[in->joint.count - 1].number;
        details_text(d, "paid_with", &last); /* the mail service groups by it */
        details_number(d, "joint_payable", &in->joint.payable);
    }
}

/* A record without it has false. */
static void copy_flag(struct details d, const char *name, bool *flag)
{
    int64_t number = *flag;
    if (d.restoring || *flag) {
        details_number(d, name, &number);
    }
    *flag = number != 0;
}

/* A record without them announces only its own amount. */
static void copy_dues(struct details d, struct invoice *in, struct arena *a)
{
    if (!d.restoring && in->payment_count == 0) {
        return;
    }
    const struct details list = details_part(d, "payments");
    const size_t count = d.restoring ? json_object_size(list.object) : in->payment_count;
    struct payment *payments = arena_new(a, count + 1, sizeof *payments);
    for (size_t i = 0; i < count; i++) {
        struct payment *p = &payments[i];
        *p = d.restoring ? (struct payment){0} : in->payments[i];
        int64_t method = p->method;
        int64_t reason = p->reason;
        details_number(item(list, i), "cents", &p->cents);
        details_day(item(list, i), "day", &p->day);
        details_number(item(list, i), "method", &method);
        details_number(item(list, i), "reason", &reason);
        copy_flag(item(list, i), "ordered", &p->ordered);
        p->method = (enum payment_method)method;
        p->reason = (enum payment_reason)reason;
    }
    in->payments = payments;
    in->payment_count = count;
}

/* The ledger's reasons and sums can be corrected later. */
static void copy_line_details(struct details d, struct invoice *in, struct arena *a)
{
    struct invoice_line *lines = arena_new(a, in->line_count + 1, sizeof *lines);
    copy_flag(d, "reasons_by_line", &in->reasons_by_line);
    for (size_t i = 0; i < in->line_count; i++) {
        lines[i] = in->lines[i];
        details_text(d, arena_printf(a, "exemption_%zu", i), &lines[i].exemption);
        copy_flag(d, arena_printf(a, "average_%zu", i), &lines[i].average);
    }
    in->lines = lines;
}

static void copy_days(struct details d, const char *name, struct invoice_days *days)
{
    if (d.restoring || days->first != 0) {
        details_day(details_part(d, name), "first", &days->first);
        details_day(details_part(d, name), "last", &days->last);
    }
}

/* A record without them shows the whole period. */
static void copy_own_days(struct details d, struct invoice *in, struct arena *a)
{
    struct invoice_line *lines = arena_new(a, in->line_count + 1, sizeof *lines);
    copy_days(d, "own_days", &in->own);
    for (size_t i = 0; i < in->line_count; i++) {
        lines[i] = in->lines[i];
        copy_days(d, arena_printf(a, "own_days_%zu", i), &lines[i].own);
    }
    in->lines = lines;
}

static void copy_usage(struct details d, struct invoice *in, struct arena *a)
{
    const struct details meters = details_part(d, "usage");
    const size_t count = d.restoring ? json_object_size(meters.object) : in->usage_count;
    struct invoice_usage *usage = arena_new(a, count + 1, sizeof *usage);
    for (size_t i = 0; i < count; i++) {
        const struct details meter = item(meters, i);
        if (!d.restoring) {
            usage[i] = in->usage[i];
        }
        details_text(meter, "meter", &usage[i].meter);
        details_day(meter, "month", &usage[i].month);
        details_number(meter, "total", &usage[i].total);
        details_number(meter, "local", &usage[i].local);
    }
    in->usage = usage;
    in->usage_count = count;
}

/* A reprint's XML is the one in the archived PDF, so a record without a profile gets none. */
static void copy_profile(struct details d, struct invoice *in, struct arena *a)
{
    const char *country = profile_of_invoice(a, in)->country;
    details_text(d, "profile", &country);
    in->without_profile = d.restoring && country == NULL;
}

static size_t count_meters(const char *list)
{
    size_t count = list != NULL;
    while (list != NULL && (list = strchr(list, ',')) != NULL) {
        list++;
        count++;
    }
    return count;
}

/* The list only gives the meters' numbers. A departure or admission that is entered later changes
 * which meters the ledger has for the period, but is no reason for a reissue. */
static void keep_delivery_points(const struct issuing_plan *plan, struct invoice *in,
                                 struct arena *a)
{
    const char *issued = NULL;
    details_text((struct details){plan->archived.listed, true}, "delivered_to", &issued);
    if (issued != NULL && count_meters(issued) != count_meters(in->delivered_to)) {
        in->delivered_to = arena_text(a, bytes_text(issued));
    }
}

/* Archives store this text: a change would make all their invoices conflict. */
static const char *facts(const struct invoice *in, struct arena *a)
{
    char issued[CIVIL_DATE_TEXT_MAX];
    char first[CIVIL_DATE_TEXT_MAX];
    char last[CIVIL_DATE_TEXT_MAX];
    civil_day_print(in->issued, issued);
    civil_day_print(in->first, first);
    civil_day_print(in->last, last);
    return arena_printf(a, "issued=%s first=%s last=%s net=%lld tax=%lld lines=%zu", issued, first,
                        last, (long long)in->net, (long long)in->tax, in->line_count);
}

static err find_invoice(struct issuing *run, const struct invoice *in, struct arena *a,
                        struct issuing_plan *plan)
{
    const struct archive_id id = {"invoice", in->number, invoice_recipient(in)->party,
                                  facts(in, a)};
    return issuing_find(run, &id, plan);
}

/* It has no payments in a preview, or if the profile may not know them. */
static err read_dues(struct issuing *run, const char *party, struct arena *a, struct dues_case *ret)
{
    struct dues *dues = issuing_dues(run, run->today);
    struct dues_cases cases = {0};
    *ret = (struct dues_case){0};
    if (dues == NULL || !run->request.writes || !issuing_is_own(run, party)) {
        return err_ok();
    }
    const err e = dues_of_party(dues, party, a, &cases);
    if (!failed(e) && cases.count == 1) {
        *ret = cases.list[0];
    }
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

/* The bank moves her whole account at once, so her newest documents announce that. A transfer is
 * asked for by each document alone, or she might pay an earlier invoice twice. */
static err announce_dues(struct issuing *run, struct invoice *in, struct arena *a)
{
    struct dues_case dues;
    TRY(read_dues(run, invoice_recipient(in)->party, a, &dues));
    in->not_debited = in->earlier < 0 && payment_any(dues.payments, dues.count, PAYMENT_TRANSFER) &&
                      !payment_any(dues.payments, dues.count, PAYMENT_DEBIT);
    bool is_moved = false;
    bool is_debited = false; /* her newest debt, however small this document is */
    for (size_t i = 0; i < dues.count; i++) {
        const struct payment *p = &dues.payments[i];
        if (p->method == PAYMENT_TRANSFER || p->method == PAYMENT_UNKNOWN) {
            return err_ok();
        }
        if (p->cents > 0) {
            is_debited = p->method == PAYMENT_DEBIT;
        }
        is_moved |= p->cents > 0 || p->method == PAYMENT_PAYOUT;
    }
    if (is_debited) {
        in->smallest_debit = 0;
    }
    if (is_moved && in->issued >= dues.last_issued) {
        in->payments = dues.payments;
        in->payment_count = dues.count;
    }
    return err_ok();
}

static err plan_invoice(struct issuing *run, struct invoice *in, struct arena *a,
                        struct issuing_plan *plan)
{
    TRY(find_invoice(run, in, a, plan));
    TRY(issuing_check_mandate(run, plan, invoice_debit_day(in),
                              in->self_billed ? &in->seller : &in->buyer));
    keep_delivery_points(plan, in, a);
    copy_listed((struct details){plan->details.listed, false}, in, a);
    plan->complete = invoice_checks_pass(in);
    plan->premature = in->unfinished;
    plan->payee = invoice_issuer(in)->party;
    TRY(issuing_decide(run, plan));
    in->archived = plan->action == ISSUING_REPRINT;
    if (in->archived) {
        copy_listed((struct details){plan->details.listed, true}, in, a);
    } else {
        json_object_clear(plan->details.state);
        in->carried += plan->replaced_on != 0 ? in->paid_since : 0;
        in->joint.payable -= plan->replaced_on != 0 ? in->joint.paid_since : 0;
        if (plan->replaced_on != 0 && bank_debit_day(invoice_debit_day(in), run->today) == NO_DAY) {
            in->debit_day = NO_DAY; /* too late for that day, and no other is announced */
        }
        in->smallest_debit = bank_smallest_debit(run->request.law, run->today);
        if (!plan->no_payment) {
            TRY(announce_dues(run, in, a));
        }
    }
    copy_usage((struct details){plan->details.state, in->archived}, in, a);
    copy_own_days((struct details){plan->details.state, in->archived}, in, a);
    copy_line_details((struct details){plan->details.state, in->archived}, in, a);
    copy_payment((struct details){plan->details.state, in->archived}, in);
    copy_dues((struct details){plan->details.state, in->archived}, in, a);
    copy_flag((struct details){plan->details.state, in->archived}, "not_debited", &in->not_debited);
    copy_profile((struct details){plan->details.state, in->archived}, in, a);
    in->replaced_on = plan->replaced_on;
    in->no_payment = plan->no_payment || in->unfinished;
    return err_ok();
}

static void date_cited(struct invoice *in, const struct map *by_number)
{
    const struct invoice *cited =
        in->corrects == NULL ? NULL : map_get(by_number, bytes_text(in->corrects));
    if (cited != NULL && !in->without_profile) {
        in->corrects_issued = cited->issued;
    }
}

err invoice_archive_plan(struct issuing *run, struct invoice *invoices, size_t count,
                         struct arena *a, struct issuing_plan **ret)
{
    *ret = arena_new(a, count + 1, sizeof **ret);
    struct map by_number;
    err e = err_ok();
    map_init(&by_number, 0, 0);
    for (size_t i = 0; i < count && !failed(e); i++) {
        if (!invoices[i].draft) {
            (void)map_put(&by_number, bytes_text(invoices[i].number), &invoices[i]);
            e = plan_invoice(run, &invoices[i], a, &(*ret)[i]);
        }
    }
    for (size_t i = 0; i < count; i++) {
        date_cited(&invoices[i], &by_number);
    }
    map_done(&by_number);
    return e;
}

err invoice_archive_restore(struct issuing *run, struct invoice *copy, struct arena *a,
                            struct issuing_plan *plan)
{
    if (copy->draft || !run->archive.as_issuer || !run->request.writes) {
        return err_ok();
    }
    TRY(find_invoice(run, copy, a, plan));
    if (plan->entry.state == ARCHIVE_FOUND) {
        copy_listed((struct details){plan->archived.listed, true}, copy, a);
        copy_own_days((struct details){plan->archived.state, true}, copy, a);
        copy_line_details((struct details){plan->archived.state, true}, copy, a);
    }
    return err_ok();
}

void invoice_archive_done(struct issuing_plan *plans, size_t count)
{
    for (size_t i = 0; plans != NULL && i < count; i++) {
        issuing_plan_done(&plans[i]);
    }
}
