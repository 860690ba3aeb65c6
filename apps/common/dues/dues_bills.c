/* The dues of a contract made from the template `tax`, which keeps debts by bill and credit by
 * payer. Its bank_order gives only the amount of one day, so the instalments are read instead. */
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/dues/dues_run.h"
#include "base/limits.h"
#include "base/require.h"
#include "clients/core/rows.h"
#include "proto/service.h"
#include "rules/host/lookup.h"

enum account_of_bill { PRINCIPAL, COSTS, PENALTY, CREDIT, ACCOUNTS };
static_assert(DUES_BILLS_PER_READ * ACCOUNTS <= BALANCES_MAX, "one call reads their balances");

/* ---- rows ---- */

struct dues_bill dues_bill_from_row(struct table_row *row, struct arena *a)
{
    /* The contract counts a written-off bill among her other debts while it is claimed. */
    const bool is_claimed =
        strcmp(field_text(row, "status"), "paid") != 0 || field_true(row, "counted");
    return (struct dues_bill){
        .id = arena_text(a, bytes_text(field_text(row, "id"))),
        .payer = arena_text(a, bytes_text(field_text(row, "payer"))),
        .is_waived = !is_claimed && field_has(row, "written_off"),
        .written_off = field_has(row, "written_off") ? field_money(row, "written_off") : 0};
}

void dues_bill_add_instalment(struct dues_bill *bill, struct table_row *row, struct arena *a)
{
    if (field_money(row, "amount") == 0) { /* replaced by the office */
        return;
    }
    struct dues_instalment **end = &bill->instalments;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(a, 1, sizeof **end);
    **end = (struct dues_instalment){.no = field_int(row, "no"),
                                     .amount = field_money(row, "amount"),
                                     .due = field_day(row, "due"),
                                     .pay_by = NO_DAY,
                                     .returned = NO_DAY};
}

void dues_bill_add_dunning(struct dues_bill *bill, struct table_row *row)
{
    for (struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        if (i->no == field_int(row, "no")) {
            i->pay_by = field_day(row, "pay_by");
        }
    }
}

/* As the contract's `repay_by`. */
static void note_return(struct dues_bill *bill, int32_t paid, int32_t returned)
{
    for (struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        if (paid <= i->due && i->due <= returned && returned > i->returned) {
            i->returned = returned;
        }
    }
}

void dues_bill_add_payment(struct dues_bill *bill, struct table_row *row)
{
    if (!field_has(row, "returned")) {
        return;
    }
    const int32_t day = field_day(row, "returned");
    if (!field_has(row, "replace_by")) {
        note_return(bill, field_day(row, "day"), day);
        return;
    }
    if (bill->moved == 0 || day > bill->moved_on) {
        bill->moved = 0;
        bill->moved_on = day;
        bill->replace_by = field_day(row, "replace_by");
    }
    bill->moved += day == bill->moved_on ? field_money(row, "amount") : 0;
}

static err read_balances(struct session *s, const char *contract, struct dues_bill *const *bills,
                         size_t count, bool local)
{
    static const char *const PARTS[CREDIT] = {"principal", "costs", "penalty"};
    struct account accounts[BALANCES_MAX];
    struct bytes keys[BALANCES_MAX][2];
    const struct balances_request q = {
        .accounts = accounts, .account_count = count * ACCOUNTS, .local = local};
    require(count <= DUES_BILLS_PER_READ);
    for (size_t i = 0; i < q.account_count; i++) {
        const struct dues_bill *bill = bills[i / ACCOUNTS];
        const bool is_credit = i % ACCOUNTS == CREDIT;
        keys[i][0] = bytes_text(is_credit ? bill->payer : bill->id);
        keys[i][1] = bytes_text(is_credit ? "" : PARTS[i % ACCOUNTS]);
        accounts[i] =
            (struct account){bytes_text(contract), bytes_text(is_credit ? "excess" : "owed"),
                             keys[i], is_credit ? 1 : 2};
    }
    struct bytes answer;
    struct balances_reply *reply = NULL;
    buf_clear(&s->request);
    balances_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_BALANCES, &answer));
    TRY(balances_reply_decode(answer, &s->arena, &reply, &s->why));
    for (size_t i = 0; i < q.account_count; i++) {
        struct dues_bill *bill = bills[i / ACCOUNTS];
        if (i >= reply->balance_count || num_abs(reply->balances[i].quanta) >= FIGURE_MAX) {
            return err_fail(&s->why, ERR_INVALID, "the debt of bill '%s' is missing or too large",
                            bill->id);
        }
        const int64_t balance = reply->balances[i].quanta;
        bill->open -= i % ACCOUNTS != CREDIT ? balance : 0;
        bill->fees_open -= i % ACCOUNTS == COSTS ? balance : 0;
        bill->penalties_open -= i % ACCOUNTS == PENALTY ? balance : 0;
        bill->credit += i % ACCOUNTS == CREDIT ? balance : 0;
    }
    return err_ok();
}

err dues_read_balances(const struct law *law, struct dues_bill *const *bills, size_t count,
                       bool local)
{
    return read_balances(law->session, law->name, bills, count, local);
}

/* A payer's bills, by number. */
struct bills {
    struct dues_bill **list;
    size_t count;
};

static struct rows_query query_of(struct bank_tables *b, const char *table, enum rows_view view)
{
    struct rows_query query = {.request = bank_tables_rows_of(b->law.name, table),
                               .table = bank_schema_table(&b->schema, table),
                               .view = view};
    query.request.page_size = PAGE_SIZE_MAX;
    query.request.local = b->settings.local;
    return query;
}

static err read_hers(struct bank_tables *b, const char *payer, struct arena *a, struct bills *ret)
{
    struct bytes name = bytes_text(payer);
    struct condition is_hers = {bytes_text("payer"), ROW_ONE_OF, &name, 1};
    struct rows_query query = query_of(b, "bill", ROWS_VISIBLE);
    query.request.where = &is_hers;
    query.request.where_count = 1;
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        if ((ret->count & (ret->count - 1)) == 0) {
            struct dues_bill **more = arena_new(a, (2 * ret->count) + 1, sizeof *more);
            for (size_t i = 0; i < ret->count; i++) {
                more[i] = ret->list[i];
            }
            ret->list = more;
        }
        ret->list[ret->count] = arena_new(a, 1, sizeof **ret->list);
        *ret->list[ret->count++] = dues_bill_from_row(&rows.row, a);
    }
    return rows_close(&rows);
}

enum detail { INSTALMENTS, DUNNING, PAYMENTS, ASKED };

static err read_detail(struct bank_tables *b, enum detail detail, struct dues_bill *bill,
                       struct arena *a)
{
    static const char *const TABLES[] = {"instalment", "dunning", "payment", "bank_asked"};
    const struct bytes key = bytes_text(bill->id);
    struct rows_query query = query_of(b, TABLES[detail], ROWS_OPTIONAL);
    if (query.table == NULL) {
        return err_ok();
    }
    query.request.keys = &key;
    query.request.key_count = 1;
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        if (detail == INSTALMENTS) {
            dues_bill_add_instalment(bill, &rows.row, a);
        } else if (detail == DUNNING) {
            dues_bill_add_dunning(bill, &rows.row);
        } else if (detail == PAYMENTS) {
            dues_bill_add_payment(bill, &rows.row);
        } else {
            bill->being_debited = field_money(&rows.row, "amount");
        }
    }
    return rows_close(&rows);
}

static err read_bills(struct bank_tables *b, const char *payer, struct arena *a, struct bills *ret)
{
    TRY(read_hers(b, payer, a, ret));
    if (ret->count ==
        0) { /* the balance tells a reader without rights from a payer without bills */
        struct session *s = &b->session;
        struct bytes key = bytes_text(payer);
        const struct balance_request request = {
            {bytes_text(b->law.name), bytes_text("excess"), &key, 1}, b->settings.local};
        struct bytes answer;
        buf_clear(&s->request);
        balance_request_encode(&request, &s->request);
        return session_ask(s, METHOD_BALANCE, &answer);
    }
    for (size_t i = 0; i < ret->count; i += DUES_BILLS_PER_READ) {
        const size_t rest = ret->count - i;
        TRY(read_balances(&b->session, b->law.name, ret->list + i,
                          rest < DUES_BILLS_PER_READ ? rest : DUES_BILLS_PER_READ,
                          b->settings.local));
    }
    for (size_t i = 0; i < ret->count; i++) {
        for (enum detail k = INSTALMENTS; k <= ASKED && ret->list[i]->open > 0; k++) {
            TRY(read_detail(b, k, ret->list[i], a));
        }
    }
    return err_ok();
}

/* ---- one bill ---- */

/* A write-off comes off the last instalments. */
int64_t dues_bill_fallen_due(const struct dues_bill *bill, int32_t day)
{
    int64_t later = 0;
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        later += i->due > day ? i->amount : 0;
    }
    const int64_t cents =
        bill->open - bill->being_debited - (later > bill->written_off ? later : bill->written_off);
    return cents > 0 ? cents : 0;
}

static bool has_unpaid_return(const struct dues_bill *bill)
{
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        if (i->returned != NO_DAY && dues_bill_fallen_due(bill, i->due) > 0) {
            return true;
        }
    }
    return false;
}

/* Charges fall due at once, so they go with the last instalment that is past, or stand alone. */
static struct dues_debt debt_of(const struct dues_bill *bill, int32_t today, struct arena *a)
{
    size_t room = 1;
    int32_t past = NO_DAY;
    struct dues_debt debt = {.costs_if_late = true, .pay_by = NO_DAY};
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next, room++) {
        if (i->due < today && i->due > past) {
            past = i->due;
        }
    }
    struct dues_part *parts = arena_new(a, room, sizeof *parts);
    int64_t earlier = dues_bill_fallen_due(bill, today - 1);
    if (earlier > 0) {
        parts[debt.count++] = (struct dues_part){earlier, past, past != NO_DAY};
        debt.arrears_untried = past != NO_DAY && bill->moved == 0 && !has_unpaid_return(bill);
    }
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        const int64_t through = dues_bill_fallen_due(bill, i->due);
        if (through > earlier) {
            parts[debt.count++] = (struct dues_part){through - earlier, i->due, false};
            earlier = through;
        }
    }
    debt.parts = parts;
    return debt;
}

/* The next day after which an overdue instalment costs more; or NO_DAY. */
static int32_t next_deadline(const struct dues_bill *bill, int32_t days_to_repay, int32_t today)
{
    int32_t next = NO_DAY;
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        const bool may_repay = i->returned != NO_DAY && i->returned + days_to_repay >= today;
        const int32_t day = may_repay ? i->returned + days_to_repay : i->pay_by;
        if (day >= today && (next == NO_DAY || day < next) &&
            dues_bill_fallen_due(bill, i->due) > 0) {
            next = day;
        }
    }
    /* Payments cover the oldest debt first, so arrears would make the next instalment late. */
    for (const struct dues_instalment *i = bill->instalments; i != NULL; i = i->next) {
        if (next != NO_DAY && i->due >= today && i->due < next) {
            next = i->due;
        }
    }
    return next;
}

static const char *reference_of(const char *id, struct arena *a)
{
    char compact[SEPA_ID_SIZE];
    if (!sepa_reference(id, compact)) {
        return id;
    }
    const char *groups = "";
    for (size_t i = 0; i < strlen(compact); i += 4) {
        groups = arena_printf(a, "%s%s%.4s", groups, i == 0 ? "" : " ", compact + i);
    }
    return groups;
}

/* The reader may see only one of `bank_asked` and the orders. */
static err add_orders(struct dues *d, struct dues_bill *bill, struct arena *a, struct dues_case *c)
{
    int64_t debits = 0;
    TRY(dues_add_orders(d, bill->payer, a, c));
    for (size_t i = 0; i < c->count; i++) {
        debits += c->payments[i].cents > 0 ? c->payments[i].cents : 0;
        c->open += c->payments[i].cents < 0 ? c->payments[i].cents : 0;
    }
    if (debits > bill->being_debited) {
        bill->being_debited = debits;
    }
    const struct payment unseen = {.cents = bill->being_debited - debits,
                                   .day = NO_DAY,
                                   .due = NO_DAY,
                                   .method = PAYMENT_DEBIT,
                                   .ordered = true};
    dues_append(c, unseen, a);
    return err_ok();
}

/* The contract's clause 24.4 gives her a new term, unless she was behind in any case. */
static void allow_for_moved(const struct dues_bill *bill, int32_t today, struct dues_case *c)
{
    if (bill->moved == 0 || bill->replace_by < today || c->overdue > bill->moved) {
        return;
    }
    c->overdue = 0;
    int64_t so_far = 0;
    for (struct payment *p = c->payments; p < c->payments + c->count; p++) {
        const bool is_hers = p->method == PAYMENT_TRANSFER || p->method == PAYMENT_UNKNOWN;
        so_far += p->cents > 0 ? p->cents : 0;
        if ((p->overdue || so_far <= bill->moved) && is_hers && p->day < bill->replace_by) {
            p->day = bill->replace_by;
        }
        p->overdue = false;
    }
}

/* Without the payer's credit. */
static err plan_debt(struct dues *d, struct dues_bill bill, struct arena *a, struct dues_case *c)
{
    *c = (struct dues_case){.id = bill.id,
                            .reference = reference_of(bill.id, a),
                            .open = bill.open - bill.written_off,
                            .last_issued = NO_DAY};
    TRY(add_orders(d, &bill, a, c));
    const int32_t today = d->request.today;
    const int64_t days_to_repay =
        rules_term_number(law_today(&d->tables.law), bytes_text("days_to_repay"), today);
    struct dues_debt debt = debt_of(&bill, today, a);
    debt.smallest_debit = bank_smallest_debit(&d->tables.law, today);
    debt.pay_by = next_deadline(&bill, (int32_t)days_to_repay, today);
    TRY(dues_add_debt(d, bill.payer, &debt, a, c));
    allow_for_moved(&bill, today, c);
    dues_carry_rest(c, PAYMENT_OVERPAID, a);
    return err_ok();
}

/* ---- her credit ---- */

/* As clause 12 is about to. Returns what is left of the credit. */
static int64_t set_off(struct bills all, int64_t credit, int32_t today, struct arena *a)
{
    while (credit > 0) {
        struct dues_bill *first = NULL;
        struct dues_part part = {0};
        for (size_t i = 0; i < all.count; i++) {
            const struct dues_debt debt = debt_of(all.list[i], today, a);
            if (debt.count > 0 && (first == NULL || debt.parts->due < part.due)) {
                first = all.list[i];
                part = *debt.parts;
            }
        }
        if (first == NULL) {
            break;
        }
        const int64_t cents = part.cents < credit ? part.cents : credit;
        first->open -= cents;
        credit -= cents;
    }
    return credit;
}

err dues_read_bills(struct dues *d, const char *payer, struct arena *a, struct dues_cases *ret)
{
    struct bank_tables *b = &d->tables;
    const struct rules_program *program = law_today(&b->law);
    const int32_t today = d->request.today;
    const bool sets_off = program_has_field(program, "billed", "year") &&
                          !rules_term_is_false(program, bytes_text("sets_off"), today);
    struct bills all = {0};
    TRY(read_bills(b, payer, a, &all));
    *ret = (struct dues_cases){arena_new(a, all.count + 1, sizeof *ret->list), all.count};
    if (all.count == 0) {
        return err_ok();
    }
    const int64_t credit =
        sets_off ? set_off(all, all.list[0]->credit, today, a) : all.list[0]->credit;
    bool withheld = false;
    for (size_t i = 0; i < all.count; i++) {
        TRY(plan_debt(d, *all.list[i], a, &ret->list[i]));
        withheld |= sets_off && all.list[i]->open > 0 && !all.list[i]->is_waived;
    }
    /* An export tries her bills in this order, and refunds through the first. */
    const bool too_small = credit < rules_term_number(program, bytes_text("smallest_order"), today);
    ret->list->open -= credit;
    if (!withheld && !too_small) {
        TRY(dues_add_payout(d, payer, credit, a, ret->list));
    }
    dues_carry_rest(ret->list, withheld ? PAYMENT_WITHHELD : PAYMENT_MINIMUM, a);
    return err_ok();
}

err dues_plan_bill(struct dues *d, const struct dues_bill *bill, struct arena *a,
                   struct dues_case *ret)
{
    struct dues_cases hers = {0};
    if (bill->credit > 0) {
        TRY(dues_read_bills(d, bill->payer, a, &hers));
    }
    for (size_t i = 0; i < hers.count; i++) {
        if (strcmp(hers.list[i].id, bill->id) == 0) {
            *ret = hers.list[i];
            return err_ok();
        }
    }
    return plan_debt(d, *bill, a, ret);
}
