#include "tests/reference/both.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/require.h"

static void tell(struct buf *out, const char *what, struct bytes b)
{
    buf_put_text(out, what);
    buf_put_sized(out, b);
}

static void tell_number(struct buf *out, const char *what, int64_t number)
{
    buf_put_text(out, what);
    buf_put_i64(out, number);
}

/* ---- a store that notes what it is asked ---- */

struct witness {
    const struct rules_store *store;
    struct buf *told;
    bool grown;
    uint8_t *view; /* freed at the next call, so that a sanitizer sees who has kept it */
    void *to;
    bool (*on_row)(void *to, struct bytes key, struct bytes row);
};

static struct witness *asked(void *ctx, const char *what, struct bytes key)
{
    struct witness *w = ctx;
    tell(w->told, what, key);
    free(w->view);
    w->view = NULL;
    return w;
}

static struct bytes lend(struct witness *w, struct bytes row)
{
    struct buf copy;
    buf_init(&copy, row.size + 16);
    buf_put_bytes(&copy, row);
    buf_put_text(&copy, w->grown ? "\1\1" : "");
    free(w->view);
    w->view = copy.data;
    return buf_bytes(&copy);
}

static bool get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    struct witness *w = asked(ctx, "\nget ", key);
    bool found = w->store->get(w->store->ctx, key, ret_row);
    if (found) {
        *ret_row = lend(w, *ret_row);
    }
    return found;
}

static bool seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                 struct bytes *ret_row)
{
    struct witness *w = asked(ctx, "\nseek ", key);
    tell(w->told, " within ", prefix);
    bool found = w->store->seek_at_most(w->store->ctx, prefix, key, ret_key, ret_row);
    if (found) {
        *ret_row = lend(w, *ret_row);
    }
    return found;
}

static bool scanned(void *to, struct bytes key, struct bytes row)
{
    struct witness *w = asked(to, "\nscanned ", key);
    return w->on_row(w->to, key, lend(w, row));
}

static void scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                 bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct witness *w = asked(ctx, "\nscan ", prefix);
    tell(w->told, " from ", from);
    w->to = to;
    w->on_row = on_row;
    w->store->scan(w->store->ctx, prefix, from, w, scanned);
}

static uint64_t count(void *ctx, struct bytes prefix)
{
    const struct witness *w = asked(ctx, "\ncount ", prefix);
    return w->store->count(w->store->ctx, prefix);
}

static int64_t balance(void *ctx, struct bytes account)
{
    const struct witness *w = asked(ctx, "\nbalance ", account);
    return w->store->balance(w->store->ctx, account);
}

static void expect(void *ctx, const struct bytes accounts[2])
{
    tell(asked(ctx, "\nexpect ", accounts[0])->told, " and ", accounts[1]);
}

static const struct rules_program *owner(void *ctx, struct bytes contract)
{
    (void)asked(ctx, "\nowner ", contract);
    return NULL;
}

/* ---- the answer ---- */

static void tell_effects(struct buf *out, const struct rules_out *r)
{
    for (size_t i = 0; i < r->posting_count; i++) {
        const struct rules_posting *p = &r->postings[i];
        tell_number(out, "\nposting ", p->kind);
        tell(out, " debit ", p->debit);
        tell(out, " credit ", p->credit);
        tell_number(out, " quanta ", p->quanta);
        tell_number(out, " debit family ", (int64_t)p->debit_family);
        tell_number(out, " credit family ", (int64_t)p->credit_family);
        tell(out, " unit ", bytes_text(p->unit));
        tell(out, " clause ", p->clause);
        tell_number(out, " line ", p->line);
    }
    for (size_t i = 0; i < r->row_count; i++) {
        const struct rules_row_change *c = &r->rows[i];
        tell(out, c->removed ? "\nremoved " : "\nput ", c->key);
        tell(out, " row ", c->row);
        tell_number(out, " table ", (int64_t)c->table);
        tell_number(out, " line ", c->line);
    }
    for (size_t i = 0; i < r->schedule_count; i++) {
        const struct rules_schedule *s = &r->schedules[i];
        tell(out, "\nschedule ", s->event);
        tell(out, " args ", s->args);
        tell_number(out, " at ", s->at.seconds);
        tell_number(out, " nanos ", s->at.nanos);
        tell_number(out, " legal ", s->legal);
        tell_number(out, " ordinal ", s->ordinal);
        tell(out, " clause ", s->clause);
        tell_number(out, " line ", s->line);
        tell(out, " hash ", bytes_of(s->hash, sizeof s->hash));
    }
    for (size_t i = 0; i < r->emit_count; i++) {
        tell(out, "\nemit ", r->emits[i].name);
        tell(out, " json ", r->emits[i].json);
        tell(out, " clause ", r->emits[i].clause);
        tell_number(out, " line ", r->emits[i].line);
    }
}

static void tell_answer(struct buf *out, const struct rules_out *r)
{
    tell(out, "\noutcome ", r->outcome);
    tell(out, "\ntrace ", r->trace);
    tell(out, "\neffects ", r->effects);
    tell_number(out, "\nend ", r->end);
    tell_number(out, " version ", r->version);
    tell(out, " clause ", r->clause);
    tell_number(out, " line ", r->line);
    tell(out, " why ", r->why);
    tell_number(out, " fault ", r->fault);
    tell_number(out, " spent ", r->spent);
    tell_number(out, r->has_legal ? " legal " : " no legal ", r->legal);
    tell(out, " missing ", r->missing);
    tell_effects(out, r);
}

static _Noreturn void differ(const struct both *b, const struct rules_program *program,
                             const struct rules_event *ev)
{
    enum { AROUND = 160 };
    size_t at = 0;
    while (at < b->told[0].size && at < b->told[1].size &&
           b->told[0].data[at] == b->told[1].data[at]) {
        at++;
    }
    const struct bytes contract = rules_program_facts(program)->contract;
    printf("DIFFERENT: event %llu, %.*s of %.*s\n", (unsigned long long)b->events,
           (int)ev->name.size, (const char *)ev->name.data, (int)contract.size,
           (const char *)contract.data);
    for (size_t side = 0; side < 2; side++) {
        const struct buf *told = &b->told[side];
        printf("%s: ", side == 0 ? "reference" : "product  ");
        for (size_t i = at < AROUND ? 0 : at - AROUND; i < told->size && i < at + AROUND; i++) {
            printf(told->data[i] >= ' ' && told->data[i] < 0x7F ? "%c" : "\\%o", told->data[i]);
        }
        printf("\n");
    }
    exit(1);
}

void both_init(struct both *b)
{
    *b = (struct both){0};
    for (size_t side = 0; side < 2; side++) {
        arena_init(&b->arenas[side], (size_t)RULES_APPLY_ARENA_MAX);
        buf_init(&b->told[side], (size_t)RULES_APPLY_ARENA_MAX);
    }
}

void both_done(struct both *b)
{
    for (size_t side = 0; side < 2; side++) {
        arena_done(&b->arenas[side]);
        buf_done(&b->told[side]);
    }
}

void both_apply(struct both *b, const struct rules_program *program, const struct rules_event *ev,
                const struct rules_store *store, struct rules_out *ret)
{
    evaluator *const evaluators[2] = {reference_rules_apply, __real_rules_apply};
    for (size_t side = 0; side < 2; side++) {
        struct witness w = {.store = store, .told = &b->told[side], .grown = b->grown};
        const struct rules_store watched = {&w, get, seek, scan, count, balance, expect, owner};
        arena_reset(&b->arenas[side]);
        buf_clear(w.told);
        evaluators[side](program, ev, &watched, &b->arenas[side], ret);
        free(w.view);
        tell_answer(w.told, ret);
        require(!w.told->overflow);
    }
    b->events++;
    if (!bytes_equal(buf_bytes(&b->told[0]), buf_bytes(&b->told[1]))) {
        differ(b, program, ev);
    }
    const struct rules_event_facts *facts = rules_program_event_find(program, ev->name);
    b->ends[ret->end]++;
    b->faults[ret->fault]++;
    b->at_bound += facts != NULL && ret->spent == facts->bound.steps;
}
