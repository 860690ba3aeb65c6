#include "tests/unit/apps/formats/bank/world.h"

#include <stdio.h>

#include "apps/formats/bank/statement.h"
#include "base/require.h"

enum { FEE_CENTS = 300, FIRST_BALANCE = 10000 };

#define PRINT(array, ...) ((void)snprintf((array), sizeof(array), __VA_ARGS__))

const struct source SOURCE_LIST[SOURCES] = {
    {"camt.053", CAMT_053, .has_ids = true, .has_accounts = true, .has_reasons = true,
     .itemizes = true},
    {"MT940", CAMT_MT940, .has_accounts = true, .has_reasons = true, .has_fee_apart = true,
     .is_value_dated = true},
    {"table with IBANs", CAMT_TABLE, .has_accounts = true},
    {"table with texts", CAMT_TABLE, .has_ids = true, .has_fee_apart = true,
     .is_value_dated = true},
};

/* SplitMix64. */
int world_below(struct world *w, int count)
{
    uint64_t z = w->random += 0x9e3779b97f4a7c15U;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9U;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebU;
    return (int)((z ^ (z >> 31)) % (uint64_t)count);
}

bool world_chance(struct world *w, int percent)
{
    return world_below(w, 100) < percent;
}

void world_init(struct world *w, uint64_t seed)
{
    memset(w, 0, sizeof *w);
    w->random = seed << 32;
    w->books_gross = world_chance(w, 50);
    w->nests_debits = world_chance(w, 50);
    w->names[FEES] = "@fees";
    arena_init(&w->arena, 1 << 28);
    for (int i = 0; i < MEMBERS; i++) {
        struct sepa_holder *h = &w->holders[i];
        const int64_t dues[] = {3000, 3000, 3000, 3300, 1000 + world_below(w, 8000)};
        w->dues[i] = dues[world_below(w, 5)];
        w->names[i] = h->party = arena_printf(&w->arena, "m%02d", i);
        PRINT(h->iban, "DE%02d370400440532013000", i);
        if (i < DEBITED) {
            PRINT(h->mandate, "M-%02d", i);
        }
    }
}

void world_done(struct world *w)
{
    arena_done(&w->arena);
}

int world_payer(const struct world *w, const char *who)
{
    if (who == NULL || strcmp(who, w->names[FEES]) == 0) {
        return who == NULL ? STRANGER : FEES;
    }
    return (10 * (who[1] - '0')) + who[2] - '0';
}

/* ---- movements ---- */

static struct move *add_move(struct world *w, int day, enum move_kind kind, struct truth truth)
{
    static const int SHIFTS[] = {-2, -1, 1, 2};
    require(w->move_count < MOVES_MAX);
    struct move *m = &w->moves[w->move_count++];
    *m = (struct move){.kind = kind, .account = STRANGER, .truths = {truth}, .count = 1};
    m->time = (day * TICKS) + world_below(w, TICKS);
    if (world_chance(w, kind == MOVE_RETURN ? 60 : 3)) {
        m->shift = SHIFTS[world_below(w, 4)];
    }
    return m;
}

static void pay_by_transfer(struct world *w, int who, int day)
{
    const int habit = world_below(w, 100);
    const int account = habit < 84 ? who : habit < 99 ? STRANGER : world_below(w, MEMBERS);
    const bool has_reference = world_chance(w, 50);
    for (int times = 1 + world_chance(w, 3); times > 0; times--) {
        struct move *m =
            add_move(w, day, MOVE_TRANSFER, (struct truth){.who = who, .cents = w->dues[who]});
        m->account = account;
        m->has_reference = has_reference;
    }
}

void world_bill(struct world *w, int day)
{
    for (int who = 0; who < MEMBERS; who++) {
        w->billed[who] += w->dues[who];
        if (who >= DEBITED || world_chance(w, 2)) {
            pay_by_transfer(w, who, day + 1 + world_below(w, 8));
        }
    }
    (void)add_move(w, day + 27, MOVE_FEE, (struct truth){.who = FEES, .cents = -FEE_CENTS});
    if (world_chance(w, 30)) {
        const struct truth truth = {.who = STRANGER, .cents = world_chance(w, 50) ? 3000 : -3000};
        (void)add_move(w, day + world_below(w, 28), MOVE_TRANSFER, truth);
    }
}

static void give_back(struct world *w, const struct match_order *o)
{
    static const char *const REASONS[] = {"AM04", "AM04", "MD06", "AC04"};
    const char *reason = o->rejection != NULL ? o->rejection : REASONS[world_below(w, 4)];
    const int days = o->rejection != NULL          ? world_below(w, 4) - 1
                     : strcmp(reason, "MD06") == 0 ? world_below(w, 50)
                                                   : 1 + world_below(w, 5);
    struct move *m = add_move(w, o->due - DAY_ZERO + days, MOVE_RETURN,
                              (struct truth){world_payer(w, o->who), -o->cents, o, reason});
    if (world_chance(w, 50)) {
        m->truths[m->count++] = (struct truth){.who = FEES, .cents = -FEE_CENTS};
    }
}

void world_collect(struct world *w, struct match_order *orders, size_t count)
{
    struct move *batch = NULL;
    for (struct match_order *o = orders; o < orders + count; o++) {
        const struct truth credit = {world_payer(w, o->who), o->cents, o, NULL};
        if (world_chance(w, 1)) {
            o->state = MATCH_WITHDRAWN;
            o->rejection = "MS03";
        }
        if (o->rejection != NULL && !w->books_gross) {
            continue;
        }
        if (batch == NULL) {
            batch = add_move(w, o->due - DAY_ZERO, MOVE_BATCH, credit);
        } else {
            batch->truths[batch->count++] = credit;
        }
        if (o->rejection != NULL || world_chance(w, 3)) {
            give_back(w, o);
        }
    }
}

/* ---- downloads ---- */

int64_t row_cents(const struct row *r)
{
    int64_t cents = 0;
    for (size_t i = 0; i < r->count; i++) {
        cents += r->truths[i].cents;
    }
    return cents;
}

static size_t show(const struct world *w, const struct move *m, const struct source *s,
                   struct row ret[DEBITED])
{
    const int day = (m->time / TICKS) + (s->is_value_dated ? m->shift : 0);
    const bool has_debits = m->kind == MOVE_BATCH && s->itemizes;
    if (has_debits ? w->nests_debits : m->kind != MOVE_RETURN || !s->has_fee_apart) {
        ret[0] = (struct row){m, has_debits ? MOVE_DEBIT : m->kind, day, m->truths, m->count};
        return 1;
    }
    for (size_t i = 0; i < m->count; i++) {
        const enum move_kind kind = has_debits ? MOVE_DEBIT : i == 0 ? MOVE_RETURN : MOVE_FEE;
        ret[i] = (struct row){m, kind, day, &m->truths[i], 1};
    }
    return m->count;
}

struct file world_download(struct world *w, const struct source *s, int first, int now, int after)
{
    struct file f = {.source = s,
                     .first = first,
                     .last = s->format == CAMT_TABLE ? INT16_MAX : now / TICKS,
                     .time = now,
                     .begins_within_day = after != ANY_TIME,
                     .opening = FIRST_BALANCE,
                     .rows = arena_room(&w->arena, ROWS_MAX, sizeof *f.rows)};
    for (const struct move *m = w->moves; m < w->moves + w->move_count; m++) {
        struct row rows[DEBITED];
        for (size_t i = m->time < now ? show(w, m, s, rows) : 0; i-- > 0;) {
            if (rows[i].day < first || (rows[i].day == first && m->time < after)) {
                f.opening += row_cents(&rows[i]);
            } else if (rows[i].day <= f.last) {
                require(f.count < ROWS_MAX);
                const size_t place = (size_t)world_below(w, (int)f.count + 1);
                f.rows[f.count++] = rows[i];
                f.rows[f.count - 1] = f.rows[place];
                f.rows[place] = rows[i];
            }
        }
    }
    return f;
}

static void describe_transfer(const struct world *w, const struct source *s, const struct move *m,
                              struct camt_payment *p)
{
    const int who = m->truths->who;
    PRINT(p->name, "Payer %c%c", 'a' + (who / 26), 'a' + (who % 26));
    if (s->has_accounts) {
        PRINT(p->iban, "%s",
              m->account < MEMBERS ? w->holders[m->account].iban : "AT611904300234573201");
    }
    if (m->has_reference) {
        statement_append(p->text, sizeof p->text, bytes_text(w->names[who]));
    }
}

static void describe_order(const struct world *w, const struct source *s, const struct truth *t,
                           struct camt_payment *p)
{
    if (s->has_ids) {
        PRINT(p->end_to_end, "%s", t->order->id);
    }
    if (s->has_accounts) {
        PRINT(p->iban, "%s", w->holders[t->who].iban);
        PRINT(p->mandate, "%s", w->holders[t->who].mandate);
        p->instructed = t->order->cents;
    }
    if (s->has_reasons && t->reason != NULL) {
        PRINT(p->reason, "%s", t->reason);
    }
}

static struct camt_payment payment_of(const struct world *w, const struct file *f,
                                      const struct row *r, size_t index)
{
    const struct move *m = r->move;
    const bool is_provisional = m->time / TICKS == f->time / TICKS && m->time % 10 < 3;
    struct camt_payment p = {.cents = r->kind == MOVE_DEBIT ? r->truths[index].cents : row_cents(r),
                             .returned = r->kind == MOVE_RETURN,
                             .fee = r->kind == MOVE_FEE,
                             .ordered = r->kind == MOVE_BATCH || r->kind == MOVE_DEBIT,
                             .untyped = !f->source->has_accounts};
    PRINT(p.text, "%s%s", f->source->name, is_provisional ? " provisional" : "");
    if (r->kind == MOVE_TRANSFER) {
        describe_transfer(w, f->source, m, &p);
    } else if (r->kind == MOVE_DEBIT || r->kind == MOVE_RETURN) {
        describe_order(w, f->source, &r->truths[index], &p);
    } else if (r->kind == MOVE_BATCH && f->source->has_ids) {
        PRINT(p.batch, "%s", r->truths->order->batch);
    }
    return p;
}

const struct row **world_read(struct world *w, const struct file *f, struct camt *c)
{
    const struct row **rows = (const struct row **)arena_room(&w->arena, ROWS_MAX, sizeof *rows);
    struct camt_statement s = {.opening = f->opening,
                               .closing = f->opening,
                               .opening_day = DAY_ZERO + f->first - !f->begins_within_day,
                               .closing_day = DAY_ZERO + f->last,
                               .format = f->source->format,
                               .has_balances = f->source->format != CAMT_TABLE};
    PRINT(s.source, "%s", f->source->name);
    for (const struct row *r = f->rows; r < f->rows + f->count; r++) {
        struct camt_entry e = {.day = DAY_ZERO + r->day,
                               .cents = row_cents(r),
                               .first = c->payment_count,
                               .count = r->kind == MOVE_DEBIT ? r->count : 1};
        if (s.format == CAMT_053) {
            PRINT(e.bank_ref, "REF%03d%02d", (int)(r->move - w->moves),
                  (int)(r->truths - r->move->truths));
        }
        for (size_t i = 0; i < e.count; i++) {
            const struct camt_payment p = payment_of(w, f, r, i);
            require(c->payment_count < ROWS_MAX);
            rows[c->payment_count] = r;
            (void)statement_add_payment(c, &s.at, &p);
        }
        (void)statement_add_entry(c, &s.at, &e);
        s.closing += e.cents;
    }
    (void)statement_add(c, s);
    camt_finish(c);
    return rows;
}
