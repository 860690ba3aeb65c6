/* bill_compose: lines become documents, documents go to their members, and what does not agree
 * becomes a notice. */
#include "apps/energy/bill/bill.h"

#include <stdlib.h>
#include <strings.h>

#include "apps/energy/bill/mandatory.h"
#include "base/mem.h"
#include "base/require.h"

/* ---- order ---- */

static int compare(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int chain_order(const struct bill_key *a, const struct bill_key *b)
{
    int order = strcmp(a->payer, b->payer);
    if (order == 0) {
        order = strcmp(a->seller, b->seller);
    }
    return order != 0 ? order : compare(a->chain, b->chain);
}

static int key_order(const struct bill_key *a, const struct bill_key *b)
{
    const int order = chain_order(a, b);
    return order != 0 ? order : compare(a->revision, b->revision);
}

static int line_order(const void *left, const void *right)
{
    const struct bill_line *a = left;
    const struct bill_line *b = right;
    const int order = key_order(&a->key, &b->key);
    return order != 0 ? order : compare((int64_t)a->order, (int64_t)b->order);
}

static int issue_order(const void *left, const void *right)
{
    const struct bill_issue *a = left;
    const struct bill_issue *b = right;
    const int order = key_order(&a->key, &b->key);
    return order != 0 ? order : compare(b->number, a->number); /* the first of a key counts */
}

static int member_order(const void *left, const void *right)
{
    const struct bill_member *const *a = left;
    const struct bill_member *const *b = right;
    return strcmp((*a)->party, (*b)->party);
}

static int bought_order(const void *left, const void *right)
{
    const struct bill_key *a = &(*(const struct bill_document *const *)left)->issue.key;
    const struct bill_key *b = &(*(const struct bill_document *const *)right)->issue.key;
    int order = compare(a->revision, b->revision);
    if (order == 0) {
        order = compare(a->chain, b->chain);
    }
    return order != 0 ? order : key_order(a, b);
}

static int sold_order(const void *left, const void *right)
{
    const struct bill_issue *a = &(*(const struct bill_document *const *)left)->issue;
    const struct bill_issue *b = &(*(const struct bill_document *const *)right)->issue;
    return a->number != b->number ? compare(a->number, b->number) : key_order(&a->key, &b->key);
}

static void sort(void *array, size_t count, size_t size, int (*order)(const void *, const void *))
{
    if (count > 1) {
        qsort(array, count, size, order);
    }
}

/* ---- documents ---- */

static void add_lines(struct bill_document *d, const struct bill_line *lines, size_t count,
                      int sign)
{
    for (const struct bill_line *l = lines; count-- > 0; l++) {
        const bool sold = l->kind == BILL_LOCAL || l->kind == BILL_SURPLUS;
        d->energy += sold && l->energy != FIGURE_UNKNOWN ? sign * l->energy : 0;
        d->net += sign * l->net;
        d->tax += sign * l->tax;
        d->excise += l->kind == BILL_EXCISE ? sign * l->net : 0;
        d->wrong |= sign > 0 && !(bill_net_holds(l) && bill_tax_holds(l));
    }
}

/* Any address counts, even without a town: the exit code of `invoice write --strict` depends
 * on it. */
static struct mandatory_party known_details(const struct bill_person *p)
{
    return (struct mandatory_party){.name = p->name[0] != '\0',
                                    .address = p->address[0] != '\0',
                                    .vat = p->vat[0] != '\0',
                                    .registration = p->registration[0] != '\0',
                                    .note = p->note[0] != '\0'};
}

static uint32_t missing(const struct bill_document *d)
{
    const struct bill_person *seller = &d->seller->person;
    const bool french = strcasecmp(seller->country, "FR") == 0 ||
                        strcasecmp(seller->country, "France") == 0 ||
                        strncasecmp(seller->vat, "FR", 2) == 0;
    struct mandatory_facts facts = {.seller = known_details(seller),
                                    .buyer = known_details(&d->payer->person),
                                    .french_seller = french,
                                    .unnumbered = d->issue.number == 0 || d->issue.issued == NO_DAY,
                                    .taxed = d->tax != 0};
    for (size_t i = 0; i < d->line_count; i++) {
        const struct bill_line *l = &d->lines[i];
        mandatory_add_line(&facts, l->rate, l->reverse);
        if (!l->fixed && l->price == FIGURE_UNKNOWN) {
            facts.unpriced = true;
        }
    }
    return mandatory_missing(&facts);
}

/* issue: NULL if the ledger has lines alone. before: the revision before in its chain, or NULL. */
static void finish(struct bill_month *m, struct bill_document *d, const struct bill_issue *issue,
                   const struct bill_document *before)
{
    d->payer = bill_member(m, d->issue.key.payer);
    d->seller = bill_member(m, d->issue.key.seller);
    d->payer_details = &d->payer->person;
    d->seller_details = &d->seller->person;
    d->organiser_details = m->organiser == NULL ? NULL : &m->organiser->person;
    if (before != NULL) {
        d->undone = before->lines;
        d->undone_count = before->line_count;
    }
    add_lines(d, d->lines, d->line_count, 1);
    add_lines(d, d->undone, d->undone_count, -1);
    if (issue != NULL) {
        d->issue = *issue;
    }
    if (d->issue.gross == FIGURE_UNKNOWN) {
        d->issue.gross = d->net + d->tax;
    }
    d->wrong |= d->issue.gross != d->net + d->tax - d->issue.earlier;
    const bool first = d->issue.number != 0 ? d->issue.cites == 0 : before == NULL;
    d->title = d->issue.gross < 0               ? BILL_CREDIT_NOTE
               : first && d->issue.earlier == 0 ? BILL_INVOICE
               : d->issue.gross > 0             ? BILL_DEBIT_NOTE
                                                : BILL_CORRECTION;
    d->missing = missing(d);
}

/* One for each key that lines or an issue have, in the order of keys. */
static void make_documents(struct bill_month *m)
{
    size_t line = 0;
    size_t issue = 0;
    m->documents = mem_new(m->line_count + m->issue_count + 1, sizeof *m->documents);
    while (line < m->line_count || issue < m->issue_count) {
        const int order = line == m->line_count ? 1
                          : issue == m->issue_count
                              ? -1
                              : key_order(&m->lines[line].key, &m->issues[issue].key);
        const struct bill_key *key = order < 0 ? &m->lines[line].key : &m->issues[issue].key;
        struct bill_document *d = &m->documents[m->document_count++];
        d->issue = (struct bill_issue){
            .key = *key, .issued = NO_DAY, .due = NO_DAY, .gross = FIGURE_UNKNOWN};
        d->lines = order <= 0 ? &m->lines[line] : NULL;
        for (; line < m->line_count && key_order(&m->lines[line].key, key) == 0; line++) {
            d->line_count++;
        }
        const bool follows = d > m->documents && chain_order(&d[-1].issue.key, key) == 0;
        finish(m, d, order >= 0 ? &m->issues[issue] : NULL, follows ? d - 1 : NULL);
        while (issue < m->issue_count && key_order(&m->issues[issue].key, key) == 0) {
            issue++;
        }
    }
}

/* A restatement that changes nothing for two parties gives them no document. */
static void drop_silent(struct bill_month *m)
{
    size_t count = 0;
    for (size_t i = 0; i < m->document_count; i++) {
        const struct bill_document *d = &m->documents[i];
        if (d->issue.number != 0 || d->issue.gross != 0 || d->wrong) {
            m->documents[count++] = *d;
        }
    }
    m->document_count = count;
}

static void hand_out(struct bill_month *m)
{
    const size_t size = sizeof(struct bill_document *);
    for (size_t i = 0; i < m->document_count; i++) {
        m->documents[i].payer->bought_count++;
        m->documents[i].seller->sold_count++;
    }
    for (size_t i = 0; i < m->member_count; i++) {
        struct bill_member *one = m->members[i];
        one->bought = arena_new(&m->arena, one->bought_count + 1, size);
        one->sold = arena_new(&m->arena, one->sold_count + 1, size);
        one->bought_count = one->sold_count = 0;
    }
    for (size_t i = 0; i < m->document_count; i++) {
        const struct bill_document *d = &m->documents[i];
        d->payer->bought[d->payer->bought_count++] = d;
        d->payer->bought_gross += d->issue.gross + d->issue.earlier;
        d->seller->sold[d->seller->sold_count++] = d;
        d->seller->sold_net += d->net;
        d->seller->sold_tax += d->tax;
    }
    for (size_t i = 0; i < m->member_count; i++) {
        sort(m->members[i]->bought, m->members[i]->bought_count, size, bought_order);
        sort(m->members[i]->sold, m->members[i]->sold_count, size, sold_order);
    }
}

/* ---- the energy as it stands, against the energy in the documents ---- */

struct flow {
    struct bill_member *seller, *payer;
    int64_t shared, billed;
    bool surplus, has_shared, has_billed, unknown;
};

static struct flow *flow_of(struct bill_month *m, struct map *flows, const char *seller,
                            const char *payer)
{
    const char *parties[2] = {seller, payer}; /* each name is kept once, so its place tells it */
    struct flow *f = map_get(flows, bytes_of(parties, sizeof parties));
    if (f == NULL) {
        f = arena_new(&m->arena, 1, sizeof *f);
        f->seller = bill_member(m, seller);
        f->payer = payer == NULL ? NULL : bill_member(m, payer);
        f->surplus = payer == NULL;
        (void)map_put(flows, bytes_of(parties, sizeof parties), f);
    }
    return f;
}

static void count_billed(struct bill_month *m, struct map *flows, const struct bill_document *d)
{
    for (size_t i = 0; i < d->line_count; i++) {
        const struct bill_line *l = &d->lines[i];
        if (l->kind == BILL_LOCAL || l->kind == BILL_SURPLUS) {
            struct flow *f =
                flow_of(m, flows, l->key.seller, l->kind == BILL_LOCAL ? l->key.payer : NULL);
            f->payer = d->payer;
            f->has_billed = true;
            f->unknown |= l->energy == FIGURE_UNKNOWN;
            f->billed += l->energy == FIGURE_UNKNOWN ? 0 : l->energy;
        }
    }
}

static void count_flow(struct bill_energy *e, const struct flow *f)
{
    const bool comparable = f->has_shared && !f->unknown;
    e->changed |= comparable && f->has_billed && f->shared != f->billed;
    if (!f->surplus) {
        e->uncompared |= !comparable && (f->unknown || f->billed != 0);
        e->shared += f->has_shared ? f->shared : f->billed;
        e->billed += f->billed;
        e->unbilled += f->has_billed ? 0 : f->shared;
    }
}

static void compare_energy(struct bill_month *m)
{
    struct map flows;
    struct bytes key;
    void *value;
    map_init(&flows, 0, 0);
    for (size_t i = 0; i < m->supply_count; i++) {
        struct flow *f = flow_of(m, &flows, m->supplies[i].seller, m->supplies[i].payer);
        f->has_shared = true;
        f->shared += m->supplies[i].energy;
    }
    for (size_t i = 0; i < m->document_count; i++) {
        const struct bill_document *d = &m->documents[i];
        if (i + 1 == m->document_count || chain_order(&d->issue.key, &d[1].issue.key) != 0) {
            count_billed(m, &flows, d);
        }
    }
    for (size_t at = 0; map_next(&flows, &at, &key, &value);) {
        struct flow *f = value;
        count_flow(&f->seller->energy[BILL_MADE], f);
        if (f->payer != NULL) {
            count_flow(&f->payer->energy[BILL_USED], f);
        }
    }
    map_done(&flows);
}

/* ---- accounts ---- */

/* What the documents of a day did to an account. */
static int64_t issued_on(const struct bill_member *one, const struct bill_account *a, int32_t day)
{
    int64_t sum = 0;
    for (size_t i = 0; a->debts && i < one->bought_count; i++) {
        sum -= one->bought[i]->issue.issued == day ? one->bought[i]->issue.gross : 0;
    }
    for (size_t i = 0; a->credits && i < one->sold_count; i++) {
        const struct bill_document *d = one->sold[i];
        sum += d->issue.issued == day ? d->net - d->excise : 0;
    }
    return sum;
}

/* A posting does not name its month: it is this one's if it is, with those that follow on its day,
 * exactly what that day's documents say. */
static void name_moves(const struct bill_member *one, struct bill_account *a)
{
    int32_t named = NO_DAY;
    for (struct bill_move *first = a->moves; first != NULL; first = first->next) {
        const int64_t wanted = first->day == named ? 0 : issued_on(one, a, first->day);
        int64_t sum = 0;
        struct bill_move *end = first;
        for (; end != NULL && end->day == first->day && sum != wanted; end = end->next) {
            sum += end->cause == BILL_BILLED ? end->amount : 0;
        }
        for (struct bill_move *move = first; sum == wanted && move != end; move = move->next) {
            if (move->cause == BILL_BILLED) {
                move->cause = BILL_THIS_MONTH;
            }
            named = move->day;
        }
    }
}

/* ---- notices ---- */

static void notice(struct bill_member *one, enum bill_remark remark, int64_t first, int64_t second)
{
    for (size_t i = 0; i < one->notice_count; i++) {
        const struct bill_notice *n = &one->notices[i];
        if (n->remark == remark && n->first == first && n->second == second) {
            return;
        }
    }
    require(one->notice_count < sizeof one->notices / sizeof *one->notices);
    one->notices[one->notice_count++] = (struct bill_notice){remark, first, second};
}

static void notice_days(const struct bill_month *m, struct bill_member *one, struct bill_energy *e)
{
    for (int32_t i = 0; i < m->day_count; i++) {
        const struct bill_day *day = &e->days[i];
        e->sum.read |= day->read;
        e->sum.energy += day->energy;
        e->sum.local += day->local;
        e->sum.substitutes += day->substitutes;
        e->sum.gaps += day->gaps;
        e->whole_days += day->read && day->gaps == 0;
    }
    if (e->sum.substitutes > 0) {
        notice(one, BILL_SUBSTITUTES, e->sum.substitutes, 0);
    }
    if (e->sum.read && e->whole_days < m->day_count) {
        notice(one, BILL_GAPS, e->whole_days, m->day_count);
    }
    if (e->sum.read && !e->uncompared && e->sum.local != e->shared) {
        notice(one, BILL_FEW_DAYS, e->sum.local, e->shared);
    }
    if (!e->sum.read && e->shared != 0) {
        notice(one, BILL_NO_DAYS, 0, 0);
    }
}

static void notice_all(const struct bill_month *m, struct bill_member *one)
{
    bool wrong = false;
    int64_t around = 0;
    for (size_t i = 0; i < one->bought_count + one->sold_count; i++) {
        const struct bill_document *d =
            i < one->bought_count ? one->bought[i] : one->sold[i - one->bought_count];
        wrong |= d->wrong;
        if (d->issue.substitutes > around) {
            around = d->issue.substitutes;
        }
    }
    if (wrong) {
        notice(one, BILL_WRONG, 0, 0);
    }
    const bool open = !m->closed && m->document_count == 0;
    if (open) {
        notice(one, BILL_OPEN, 0, 0);
    }
    if (one->repriced) {
        notice(one, BILL_REPRICED, 0, 0);
    }
    for (const struct bill_energy *e = one->energy; e < one->energy + BILL_SIDES; e++) {
        if (e->changed) {
            notice(one, BILL_CHANGED, 0, 0);
        }
        if (e->unbilled != 0 && !open) {
            notice(one, BILL_UNBILLED, e->unbilled, 0);
        }
        if (e->uncompared) {
            notice(one, BILL_UNCOMPARED, 0, 0);
        }
    }
    notice_days(m, one, &one->energy[BILL_USED]);
    notice_days(m, one, &one->energy[BILL_MADE]);
    if (around > 0) {
        notice(one, BILL_SUBSTITUTES_AROUND, around, 0);
    }
}

void bill_compose(struct bill_month *m)
{
    require(m->documents == NULL);
    sort(m->lines, m->line_count, sizeof *m->lines, line_order);
    sort(m->issues, m->issue_count, sizeof *m->issues, issue_order);
    sort(m->members, m->member_count, sizeof(struct bill_member *), member_order);
    make_documents(m);
    compare_energy(m);
    drop_silent(m);
    hand_out(m);
    for (size_t i = 0; i < m->member_count; i++) {
        struct bill_member *one = m->members[i];
        notice_all(m, one);
        for (size_t k = 0; k < one->account_count; k++) {
            name_moves(one, &one->accounts[k]);
        }
    }
}
