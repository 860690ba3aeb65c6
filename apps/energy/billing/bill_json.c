#include "apps/energy/billing/bill_json.h"

#include "cli/common/show.h"
#include "rules/model/civil.h"

static json_t *text(const char *words)
{
    return words == NULL || words[0] == '\0' ? json_null() : show_text(bytes_text(words));
}

static json_t *number(int64_t count)
{
    return count == FIGURE_UNKNOWN ? json_null() : json_integer(count);
}

static json_t *unless_zero(int64_t count)
{
    return number(count == 0 ? FIGURE_UNKNOWN : count);
}

static json_t *decimal(const struct locale *locale, int64_t count, unsigned decimals)
{
    return text(count == FIGURE_UNKNOWN ? NULL : locale_digits(locale->arena, count, decimals, 0));
}

static json_t *date(int32_t day)
{
    char iso[CIVIL_DATE_TEXT_MAX];
    return day == NO_DAY ? json_null() : json_stringn(iso, civil_day_print(day, iso));
}

static json_t *clause(const struct bill_clause *c)
{
    return text(c == NULL ? NULL : c->number);
}

static json_t *lines_json(const struct locale *locale, const struct bill_line *lines, size_t count)
{
    static const char *const KINDS[] = {[BILL_LOCAL] = "local",
                                        [BILL_FEE] = "fee",
                                        [BILL_EXCISE] = "excise",
                                        [BILL_SURPLUS] = "surplus"};
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct bill_line *l = &lines[i];
        json_array_append_new(
            all, json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:b,s:o,s:o}", "kind", KINDS[l->kind],
                           "producer", text(l->source), "mwh", number(l->energy), "eur_per_kwh",
                           decimal(locale, l->price, PRICE_DECIMALS), "net_cents", number(l->net),
                           "vat_pct", decimal(locale, l->rate, RATE_DECIMALS), "vat_cents",
                           number(l->tax), "reverse_charge", l->reverse, "clause",
                           clause(l->clause), "why", text(bill_text_why(locale, l))));
    }
    return all;
}

static json_t *missing_json(uint32_t missing)
{
    static const char *const MENTIONS[BILL_MENTIONS] = {[BILL_NUMBER] = "number",
                                                        [BILL_PRICES] = "prices",
                                                        [BILL_SELLER_NAME] = "seller_name",
                                                        [BILL_SELLER_ADDRESS] = "seller_address",
                                                        [BILL_SELLER_VAT] = "seller_vat",
                                                        [BILL_SELLER_REGISTRATION] =
                                                            "seller_register",
                                                        [BILL_EXEMPTION] = "exemption",
                                                        [BILL_BUYER_NAME] = "buyer_name",
                                                        [BILL_BUYER_ADDRESS] = "buyer_address",
                                                        [BILL_BUYER_VAT] = "buyer_vat"};
    json_t *all = json_array();
    for (uint32_t i = 0; i < BILL_MENTIONS; i++) {
        if ((missing >> i & 1) != 0) {
            json_array_append_new(all, json_string(MENTIONS[i]));
        }
    }
    return all;
}

static json_t *documents_json(const struct locale *locale,
                              const struct bill_document *const *documents, size_t count)
{
    static const char *const TITLES[] = {[BILL_INVOICE] = "invoice",
                                         [BILL_CREDIT_NOTE] = "credit_note",
                                         [BILL_DEBIT_NOTE] = "debit_note",
                                         [BILL_CORRECTION] = "correction"};
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct bill_document *d = documents[i];
        const struct bill_issue *is = &d->issue;
        json_array_append_new(
            all, json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:b}",
                           "kind", TITLES[d->title], "seller", text(is->key.seller), "payer",
                           text(is->key.payer), "number", unless_zero(is->number), "revision",
                           number(is->key.revision), "cites", unless_zero(is->cites), "issued",
                           date(is->issued), "due", date(is->due), "net_cents", number(d->net),
                           "vat_cents", number(d->tax), "earlier_cents", number(is->earlier),
                           "gross_cents", number(is->gross), "lines",
                           lines_json(locale, d->lines, d->line_count), "undone",
                           lines_json(locale, d->undone, d->undone_count), "missing",
                           missing_json(d->missing), "holds", !d->wrong));
    }
    return all;
}

static json_t *energy_json(const struct bill_month *m, const struct bill_energy *e)
{
    if (!e->sum.read && e->shared == 0) {
        return json_null();
    }
    json_t *days = json_array();
    for (int32_t i = 0; i < m->day_count; i++) {
        const struct bill_day *d = &e->days[i];
        if (d->read) {
            json_array_append_new(days, json_pack("{s:o,s:o,s:o,s:o,s:o}", "day",
                                                  date(m->period + i), "mwh", number(d->energy),
                                                  "local_mwh", number(d->local), "substitutes",
                                                  number(d->substitutes), "gaps", number(d->gaps)));
        }
    }
    return json_pack("{s:o,s:o,s:o}", "mwh", number(e->sum.read ? e->sum.energy : FIGURE_UNKNOWN),
                     "local_mwh", number(e->shared), "days", days);
}

static json_t *account_json(const struct bill_account *a)
{
    static const char *const CAUSES[] = {
        [BILL_BILLED] = "billed",           [BILL_RECEIVED] = "received",
        [BILL_PAID_OUT] = "paid_out",       [BILL_RETURNED] = "returned",
        [BILL_SET_OFF] = "set_off",         [BILL_OTHER] = "other",
        [BILL_WRITTEN_OFF] = "written_off", [BILL_THIS_MONTH] = "this_month"};
    json_t *moves = json_array();
    for (const struct bill_move *move = a->moves; move != NULL; move = move->next) {
        json_array_append_new(moves, json_pack("{s:o,s:s,s:o,s:o,s:I}", "day", date(move->day),
                                               "cause", CAUSES[move->cause], "cents",
                                               number(move->amount), "clause", clause(move->clause),
                                               "position", (json_int_t)move->position));
    }
    return json_pack("{s:o,s:o,s:o,s:o}", "account", text(a->name), "opening_cents",
                     number(a->opening), "balance_cents", number(a->balance), "moves", moves);
}

json_t *bill_json(const struct locale *locale, const struct bill_month *m,
                  const struct bill_member *one)
{
    static const char *const REMARKS[BILL_REMARKS] = {[BILL_WRONG] = "wrong",
                                                      [BILL_OPEN] = "open",
                                                      [BILL_CHANGED] = "corrected",
                                                      [BILL_REPRICED] = "repriced",
                                                      [BILL_UNBILLED] = "unbilled",
                                                      [BILL_UNCOMPARED] = "uncompared",
                                                      [BILL_SUBSTITUTES] = "substitutes",
                                                      [BILL_SUBSTITUTES_AROUND] =
                                                          "substitutes_around",
                                                      [BILL_GAPS] = "gaps",
                                                      [BILL_FEW_DAYS] = "few_days",
                                                      [BILL_NO_DAYS] = "no_days"};
    json_t *notices = json_array();
    json_t *accounts = json_array();
    for (size_t at = 0; at < one->notice_count; at++) {
        const struct bill_notice *n = &one->notices[at];
        json_array_append_new(notices, json_pack("{s:s,s:o}", "code", REMARKS[n->remark], "text",
                                                 text(bill_text_notice(locale, n))));
    }
    for (size_t i = 0; i < one->account_count; i++) {
        json_array_append_new(accounts, account_json(&one->accounts[i]));
    }
    return json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}",
                     "contract", text(m->contract), "period", date(m->period), "today",
                     date(m->today), "party", text(one->party), "name", text(one->person.name),
                     "notices", notices, "bought_gross_cents", number(one->bought_gross),
                     "sold_net_cents", number(one->sold_net), "owed_cents", number(bill_owed(one)),
                     "credit_cents", number(bill_credit(one)), "being_collected_cents",
                     number(one->asked), "used", energy_json(m, &one->energy[BILL_USED]), "made",
                     energy_json(m, &one->energy[BILL_MADE]), "bought",
                     documents_json(locale, one->bought, one->bought_count), "sold",
                     documents_json(locale, one->sold, one->sold_count), "accounts", accounts);
}
