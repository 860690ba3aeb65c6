/* concordat dues show: what one party owes or gets, when and how. */
#include "apps/common/commands.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/tables/bank_options.h"
#include "apps/common/dues/dues.h"
#include "apps/common/people/contacts.h"
#include "base/name.h"
#include "cli/common/show.h"
#include "cli/governance/pauses.h"
#include "input/plain_text.h"
#include "rules/host/lookup.h"

enum { IBAN_END = 4 };

static const struct option OPTIONS[] = {
    DIRECTORY_OPTION,
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const char *const METHODS[PAYMENT_METHODS] = {[PAYMENT_UNKNOWN] = "unknown",
                                                     [PAYMENT_DEBIT] = "debit",
                                                     [PAYMENT_TRANSFER] = "transfer",
                                                     [PAYMENT_PAYOUT] = "payout",
                                                     [PAYMENT_CARRIED] = "carried"};

static const struct {
    const char *key, *text;
} REASONS[PAYMENT_REASONS] = {
    [PAYMENT_RETURNED] = {"returned", "an earlier order came back"},
    [PAYMENT_LAPSED] = {"lapsed", "the mandate has lapsed"},
    [PAYMENT_DISPUTED] = {"disputed", "the account is disputed"},
    [PAYMENT_WAITING] = {"waiting", "a changed account waits for confirmation"},
    [PAYMENT_PAUSED] = {"paused", "the contract is paused"},
    [PAYMENT_MINIMUM] = {"minimum", "less than the smallest order"},
    [PAYMENT_NO_ACCOUNT] = {"no_account", "no IBAN in the list"},
    [PAYMENT_WITHHELD] = {"withheld", "the contract allows no bank order for it yet"},
    [PAYMENT_OVERPAID] = {"overpaid", "the ordered debit exceeds the debt"},
    [PAYMENT_KEPT] = {"kept", "credit for the next invoices"},
};

struct showing {
    struct bank_tables tables; /* without a list of their own */
    const char *party, *issuer;
    struct issuer_list list;
    struct archive archive;
    int32_t today;
};

/* ---- the list ---- */

static int load_list_of(struct showing *s, const char *issuer)
{
    struct bank_tables *b = &s->tables;
    const struct issuer_list_request request = {.law = &b->law,
                                                .folder = &b->folder,
                                                .issuer = issuer,
                                                .only = s->party,
                                                .addressee = s->party,
                                                .dry_run = true};
    issuer_list_done(&s->list);
    s->issuer = issuer;
    return issuer_list_load(&request, &s->list);
}

/* Tax notices come from the office, and orders from the collector. Either may have the list. */
static int load_list(struct showing *s)
{
    struct bank_tables *b = &s->tables;
    const char *orderer = bank_tables_signer(b, "bank_order");
    const struct bytes office = rules_party_in_role(law_today(&b->law), bytes_text("office"));
    if (orderer == NULL) {
        return complain(EXIT_USAGE, "%s names no single party that signs its bank orders",
                        b->law.name);
    }
    const bool is_orderers =
        bytes_equal(session_text(b->session.profile.party), bytes_text(orderer));
    if (b->schema.who_is_party || office.size == 0) {
        return load_list_of(s, orderer);
    }
    const char *sender = arena_text(&b->arena, office);
    const int code = load_list_of(s, is_orderers ? orderer : sender);
    return code != EXIT_DONE || s->list.found ? code
                                              : load_list_of(s, is_orderers ? sender : orderer);
}

static struct contact listed(struct showing *s, const char *party)
{
    const struct contact contact = contacts_find(&s->list.people, party, &s->tables.arena);
    return contact_clean(&s->tables.arena, &contact);
}

/* ---- JSON ---- */

static const char *day_or_null(struct showing *s, int32_t day)
{
    return day == NO_DAY ? NULL : bank_tables_day(&s->tables, day);
}

static bool uses(const struct dues_case *c, enum payment_method method)
{
    for (size_t i = 0; i < c->count; i++) {
        if (c->payments[i].method == method) {
            return true;
        }
    }
    return false;
}

static json_t *transfer_json(struct showing *s, const struct dues_case *c)
{
    const struct contact payee = listed(s, s->issuer);
    char iban[SEPA_ID_SIZE];
    if (!uses(c, PAYMENT_TRANSFER) || iban_parse(payee.iban, iban) != NULL ||
        issuer_list_account(&s->list, s->issuer).state != ACCOUNT_PAYABLE) {
        return NULL;
    }
    return json_pack("{s:o,s:s,s:o*,s:o}", "name", show_text(bytes_text(payee.holder)), "iban",
                     iban, "bic", payee.bic[0] == '\0' ? NULL : show_text(bytes_text(payee.bic)),
                     "reference", show_text(bytes_text(c->reference)));
}

static json_t *debit_json(struct showing *s, const struct dues_case *c)
{
    const struct contact her = listed(s, s->party);
    const bool debited = uses(c, PAYMENT_DEBIT);
    char iban[SEPA_ID_SIZE];
    if ((!debited && !uses(c, PAYMENT_PAYOUT)) || iban_parse(her.iban, iban) != NULL) {
        return NULL;
    }
    return json_pack("{s:s,s:o*,s:o*}", "iban_end", iban + strlen(iban) - IBAN_END, "mandate",
                     debited ? show_text(bytes_text(her.mandate)) : NULL, "creditor",
                     debited ? show_text(bytes_text(listed(s, s->issuer).creditor)) : NULL);
}

static json_t *case_json(struct showing *s, const struct dues_case *c)
{
    json_t *payments = json_array();
    for (size_t i = 0; i < c->count; i++) {
        const struct payment *p = &c->payments[i];
        json_array_append_new(payments,
                              json_pack("{s:I,s:s?,s:s?,s:s,s:b,s:b,s:s*,s:s*}", "cents",
                                        (json_int_t)p->cents, "day", day_or_null(s, p->day), "due",
                                        day_or_null(s, p->due), "method", METHODS[p->method],
                                        "ordered", p->ordered, "overdue", p->overdue, "reason",
                                        REASONS[p->reason].key, "return_code", p->return_code));
        if (p->debited_if_unpaid) {
            json_object_set_new(json_array_get(payments, i), "debited_if_unpaid", json_true());
        }
    }
    return json_pack("{s:o,s:I,s:I,s:o,s:o*,s:o*}", "id", show_text(bytes_text(c->id)),
                     "open_cents", (json_int_t)c->open, "overdue_cents", (json_int_t)c->overdue,
                     "payments", payments, "transfer", transfer_json(s, c), "debit",
                     debit_json(s, c));
}

static void print_json(struct showing *s, struct dues_cases cases)
{
    json_t *list = json_array();
    for (size_t i = 0; i < cases.count; i++) {
        json_array_append_new(list, case_json(s, &cases.list[i]));
    }
    show_json_line(json_pack("{s:s,s:s,s:s,s:b,s:o}", "contract", s->tables.law.name, "party",
                             s->party, "today", day_or_null(s, s->today), "has_list", s->list.found,
                             "cases", list));
}

/* ---- text ---- */

static void print_payment(struct showing *s, const struct payment *p)
{
    static const char *const WORDS[PAYMENT_METHODS] = {[PAYMENT_UNKNOWN] = "method unknown",
                                                       [PAYMENT_DEBIT] = "direct debit",
                                                       [PAYMENT_TRANSFER] = "to transfer",
                                                       [PAYMENT_PAYOUT] = "paid out",
                                                       [PAYMENT_CARRIED] = "carried forward"};
    static const char *const UNDATED[PAYMENT_METHODS] = {[PAYMENT_UNKNOWN] = "-",
                                                         [PAYMENT_DEBIT] = "next file",
                                                         [PAYMENT_TRANSFER] = "now",
                                                         [PAYMENT_PAYOUT] = "next file",
                                                         [PAYMENT_CARRIED] = "later"};
    const char *undated = p->ordered ? "-" : UNDATED[p->method];
    const char *reason = REASONS[p->reason].text;
    if (reason == NULL && p->debited_if_unpaid) {
        reason = "a direct debit would come too late";
    }
    printf("  %-10s %16s  %s%s%s%s%s\n", p->day == NO_DAY ? undated : day_or_null(s, p->day),
           bank_tables_amount(&s->tables, p->cents), WORDS[p->method],
           p->ordered ? ", ordered" : "", p->overdue ? ", overdue" : "", reason == NULL ? "" : ": ",
           reason == NULL ? "" : reason);
}

static void print_text(struct showing *s, struct dues_cases cases)
{
    bool is_unknown = false;
    if (cases.count == 0) {
        printf("%s has no bill in %s\n", s->party, s->tables.law.name);
    }
    for (const struct dues_case *c = cases.list; c < cases.list + cases.count; c++) {
        const char *id = plain_text(&s->tables.arena, c->id);
        if (c->open == 0) {
            printf("%s: owes nothing\n", id);
        } else {
            printf("%s: %s %s\n", id, c->open > 0 ? "owes" : "is owed",
                   bank_tables_amount(&s->tables, llabs(c->open)));
        }
        for (size_t i = 0; i < c->count; i++) {
            print_payment(s, &c->payments[i]);
        }
        is_unknown |= uses(c, PAYMENT_UNKNOWN);
    }
    if (is_unknown) {
        report_warning(
            "the method depends on %s",
            s->list.found
                ? "a bank file that this directory lacks; ask the office"
                : "the people list; the office stores it with `concordat directory store`");
    }
}

/* ---- the command ---- */

static err show(struct showing *s, bool json)
{
    struct bank_tables *b = &s->tables;
    struct contract_info info;
    struct dues_cases cases = {0};
    const struct archive_request archive = {.law = &b->law,
                                            .folder = &b->folder,
                                            .issuer = s->issuer,
                                            .registered = s->list.registered};
    TRY(archive_begin(&archive, &s->archive));
    TRY(pause_ask(&b->session, bytes_text(b->law.name), &info));
    s->today = registry_day(&b->law, (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S));
    struct dues *dues = dues_new(&(struct dues_request){.archive = &s->archive,
                                                        .list = &s->list,
                                                        .directory = b->settings.directory,
                                                        .only = s->party,
                                                        .today = s->today,
                                                        .paused = info.paused_since_s != 0});
    const err e = dues_of_party(dues, s->party, &b->arena, &cases);
    dues_free(dues);
    TRY(e);
    if (json) {
        print_json(s, cases);
    } else {
        print_text(s, cases);
    }
    return err_ok();
}

static int run(const struct given *g)
{
    struct showing s = {.party = g->arguments[1]};
    if (!name_party_valid(bytes_text(s.party))) {
        return complain(EXIT_USAGE, "PARTY is no name of a party, which has only a-z 0-9 . _ : -");
    }
    int code = bank_options_open(g, bank_options_settings(g), &s.tables);
    if (code != EXIT_DONE) {
        return code;
    }
    code = dues_supports(&s.tables.law)
               ? load_list(&s)
               : complain(EXIT_USAGE, "%s orders nothing from a bank; see docs/reference/bank.md",
                          s.tables.law.name);
    const err e = code == EXIT_DONE ? show(&s, g->json) : err_ok();
    archive_done(&s.archive);
    issuer_list_done(&s.list);
    return bank_tables_close(&s.tables, e, code);
}

const struct command DUES_SHOW = {
    "dues show",
    "CONTRACT PARTY",
    2,
    2,
    "Show what a party owes or gets, when and how\n\n"
    "Lists the payments that will settle each of her tax bills, or her account. Her\n"
    "pages and documents show the same, and `bank export` orders by the same rules.\n"
    "The people list tells whether she pays by direct debit. Nothing is changed.",
    OPTIONS,
    "  concordat dues show taxes.annecy annecy.c1002\n"
    "  concordat dues show solar.roq solar.roq.m1 --json\n",
    run};
