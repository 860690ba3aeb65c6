#include "apps/energy/bill/bill.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/civil.h"

#define MONTH_ARENA_MAX ((size_t)2 << 30)

void bill_init(struct bill_month *m, int32_t period)
{
    require(civil_day_month(period) == period);
    *m = (struct bill_month){.contract = "", .period = period, .day_count = 28};
    while (m->day_count < BILL_DAYS_MAX && civil_day_valid(period + m->day_count) &&
           civil_day_month(period + m->day_count) == period) {
        m->day_count++;
    }
    arena_init(&m->arena, MONTH_ARENA_MAX);
    map_init(&m->by_party, 0, 0);
}

void bill_done(struct bill_month *m)
{
    free(m->members);
    free(m->documents);
    free(m->lines);
    free(m->issues);
    free(m->supplies);
    map_done(&m->by_party);
    arena_done(&m->arena);
    *m = (struct bill_month){0};
}

/* Room for one more: an array is full when its count is a power of two. */
static void *grown(void *array, size_t count, size_t size)
{
    return (count & (count - 1)) != 0 ? array : mem_resize(array, count == 0 ? 1 : 2 * count, size);
}

struct bill_member *bill_member_find(const struct bill_month *m, const char *party)
{
    return map_get(&m->by_party, bytes_text(party));
}

struct bill_member *bill_member(struct bill_month *m, const char *party)
{
    struct bill_member *member = bill_member_find(m, party);
    if (member == NULL) {
        member = arena_new(&m->arena, 1, sizeof *member);
        member->party = arena_text(&m->arena, bytes_text(party));
        member->person =
            (struct bill_person){"", "", "", "", "", "", "", false, RULES_ENGLISH, "", ""};
        (void)map_put(&m->by_party, bytes_text(party), member);
        m->members = grown(m->members, m->member_count, sizeof(struct bill_member *));
        m->members[m->member_count++] = member;
    }
    return member;
}

static const char *kept(struct bill_month *m, const char *party)
{
    return party == NULL ? NULL : bill_member(m, party)->party;
}

void bill_add_line(struct bill_month *m, const struct bill_line *line)
{
    struct bill_line one = *line;
    one.key.payer = kept(m, line->key.payer);
    one.key.seller = kept(m, line->key.seller);
    one.source = kept(m, line->source);
    one.order = m->line_count;
    m->lines = grown(m->lines, m->line_count, sizeof one);
    m->lines[m->line_count++] = one;
}

void bill_add_issue(struct bill_month *m, const struct bill_issue *issue)
{
    struct bill_issue one = *issue;
    one.key.payer = kept(m, issue->key.payer);
    one.key.seller = kept(m, issue->key.seller);
    one.cites_of = kept(m, issue->cites_of);
    m->issues = grown(m->issues, m->issue_count, sizeof one);
    m->issues[m->issue_count++] = one;
}

void bill_add_revision(struct bill_month *m, const struct bill_key *key)
{
    bill_add_issue(m, &(struct bill_issue){
                          .key = *key, .issued = NO_DAY, .due = NO_DAY, .gross = FIGURE_UNKNOWN});
}

void bill_add_supply(struct bill_month *m, const struct bill_supply *supply)
{
    const struct bill_supply one = {kept(m, supply->seller), kept(m, supply->payer),
                                    supply->energy};
    m->supplies = grown(m->supplies, m->supply_count, sizeof one);
    m->supplies[m->supply_count++] = one;
}

const char *bill_name(const struct bill_member *member)
{
    return member->person.name[0] != '\0' ? member->person.name : member->party;
}

/* ---- arithmetic ---- */

static int128 rounded(int128 count, unsigned dropped)
{
    const int128 unit = num_power10(dropped);
    return (count + (count < 0 ? -unit : unit) / 2) / unit;
}

int128 bill_line_cost(const struct bill_line *line)
{
    require(line->energy != FIGURE_UNKNOWN);
    require(line->price != FIGURE_UNKNOWN);
    return (int128)line->energy * line->price;
}

int128 bill_line_tax(const struct bill_line *line)
{
    require(line->rate != FIGURE_UNKNOWN);
    return (int128)(line->net + line->with_net) * line->rate;
}

bool bill_net_holds(const struct bill_line *line)
{
    return line->energy == FIGURE_UNKNOWN || line->price == FIGURE_UNKNOWN ||
           rounded(bill_line_cost(line), BILL_COST_DECIMALS - EUR_DECIMALS) == line->net;
}

bool bill_tax_holds(const struct bill_line *line)
{
    if (line->reverse) {
        return line->tax == 0;
    }
    return line->rate == FIGURE_UNKNOWN ||
           rounded(bill_line_tax(line), BILL_TAX_DECIMALS - EUR_DECIMALS) ==
               line->tax + line->with_tax;
}

static size_t add_rate(struct bill_rate *rates, size_t count, const struct bill_line *l, int sign)
{
    size_t at = 0;
    while (at < count && (rates[at].rate != l->rate || rates[at].reverse != l->reverse)) {
        at++;
    }
    if (at == BILL_RATES_MAX) {
        rates[--at].rate = FIGURE_UNKNOWN;
    } else if (at == count) {
        rates[count++] = (struct bill_rate){.rate = l->rate, .reverse = l->reverse};
    }
    rates[at].net += sign * l->net;
    rates[at].tax += sign * l->tax;
    return count;
}

size_t bill_rates(const struct bill_document *d, struct bill_rate ret[BILL_RATES_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < d->line_count; i++) {
        count = add_rate(ret, count, &d->lines[i], 1);
    }
    for (size_t i = 0; i < d->undone_count; i++) {
        count = add_rate(ret, count, &d->undone[i], -1);
    }
    return count;
}

int64_t bill_share(const struct bill_day *day)
{
    return day->energy <= 0 ? FIGURE_UNKNOWN : (day->local * 1000 + day->energy / 2) / day->energy;
}

int64_t bill_whole(int64_t energy)
{
    return (int64_t)rounded(energy, 3) * 1000;
}

int64_t bill_rest(const struct bill_day *day)
{
    return bill_whole(day->energy) - bill_whole(day->local);
}

int64_t bill_price(const struct bill_document *d)
{
    const int64_t price = d->line_count == 0 ? FIGURE_UNKNOWN : d->lines[0].price;
    int64_t excise = 0;
    for (size_t i = 0; i < d->line_count; i++) {
        const struct bill_line *l = &d->lines[i];
        if (l->price == FIGURE_UNKNOWN || (l->kind != BILL_EXCISE && l->price != price)) {
            return FIGURE_UNKNOWN;
        }
        if (l->kind == BILL_EXCISE) {
            excise = l->price;
        }
    }
    return price + excise;
}

static int64_t balances(const struct bill_member *member, int sign)
{
    int64_t sum = 0;
    for (size_t i = 0; i < member->account_count; i++) {
        const int64_t balance = sign * member->accounts[i].balance;
        sum += balance > 0 ? balance : 0;
    }
    return sum;
}

int64_t bill_owed(const struct bill_member *member)
{
    return balances(member, -1);
}

int64_t bill_credit(const struct bill_member *member)
{
    return balances(member, 1);
}
