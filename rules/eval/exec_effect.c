/* Statements with effects: postings, rows, emits, timers. In each: operands, then the charge, then
 * the checks (section 21, 13). */
#include <string.h>

#include "base/require.h"
#include "rules/eval/cost.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/direct.h"
#include "rules/model/input.h"

void effect_head(struct machine *m, const char *kind, bool with_clause, uint32_t line)
{
    buf_put_u8(&m->effects, '[');
    canon_put_name(&m->effects, bytes_text(kind));
    buf_put_u8(&m->effects, ',');
    if (with_clause) {
        canon_put_string(&m->effects, m->clause);
        buf_put_u8(&m->effects, ',');
    }
    canon_put_uint(&m->effects, line);
    buf_put_u8(&m->effects, ',');
}

ALWAYS void eval_place(struct machine *m, const struct place *place, struct value *keys)
{
    machine_charge(m, 1);
    eval_all(m, place->keys, place->key_count, keys);
}

/* ---- postings ---- */

/* Written once, and copied for each later posting. */
static void put_account(struct machine *m, struct account_entry *e)
{
    if (e->json.size > 0) {
        canon_put(&m->effects, e->json);
        return;
    }
    const struct family *f = e->family;
    size_t start = m->effects.size;
    canon_put_name(&m->effects, f->name);
    buf_put_u8(&m->effects, ',');
    canon_put_keys(&m->effects, m->p->env.registry, f->keys, e->keys, f->key_count);
    buf_put_u8(&m->effects, ',');
    e->json = machine_written(&m->effects, start);
}

APART static void put_posting(struct machine *m, const struct stmt *s,
                              struct account_entry *const sides[2], union datum amount)
{
    static const char *const kinds[] = {"transfer", "issue", "retire"};
    size_t start = effect_next(m);
    if (m->posted == s) {
        canon_put(&m->effects, m->posted_head);
    } else {
        effect_head(m, kinds[s->kind - STMT_TRANSFER], true, s->line);
        m->posted = s;
        m->posted_head = machine_written(&m->effects, start);
    }
    for (size_t i = 0; i < 2; i++) {
        if (sides[i] != NULL) {
            put_account(m, sides[i]);
        }
    }
    canon_put_datum(&m->effects, m->p->env.registry, s->value->type, amount);
    effect_end(m);
}

/* The same in a loop, where all but the amount has been written before; false: it has not. */
ALWAYS bool put_posting_again(struct machine *m, const struct stmt *s,
                              struct account_entry *const sides[2], int128 amount)
{
    if (m->posted != s) {
        return false;
    }
    machine_make_room(m, &m->effects);
    struct direct d = direct_begin(&m->effects);
    direct_mark(&d, ',');
    direct_bytes(&d, m->posted_head);
    for (size_t i = 0; i < 2; i++) {
        if (sides[i] != NULL && sides[i]->json.size == 0) {
            return false;
        }
        if (sides[i] != NULL) {
            direct_bytes(&d, sides[i]->json);
        }
    }
    direct_amount(&d, s->value->type->measure, amount);
    direct_mark(&d, ']');
    return direct_end(&m->effects, d);
}

static inline int64_t *issued(struct machine *m, const struct family *f)
{
    struct issuance_entry *e = &m->families[f->index].issuance;
    return &(e->loaded ? e : overlay_issuance(m, f))->now;
}

void effect_post(struct machine *m, uint32_t line, struct account_entry *from,
                 struct account_entry *to, int64_t quanta)
{
    const struct family *f = from != NULL ? from->family : to->family;
    int64_t *debit = from != NULL ? &from->now : issued(m, f);
    int64_t *credit = to != NULL ? &to->now : issued(m, f);
    require(quanta > 0);
    *debit = machine_add(m, *debit, -quanta);
    *credit = machine_add(m, *credit, quanta);
    struct rules_posting *p = machine_push(m, &m->postings, sizeof *p);
    p->kind = from == NULL ? RULES_ISSUE : to == NULL ? RULES_RETIRE : RULES_TRANSFER;
    p->debit = from != NULL ? from->key : f->issuance;
    p->credit = to != NULL ? to->key : f->issuance;
    p->quanta = quanta;
    p->debit_family = f->index;
    p->credit_family = to != NULL ? to->family->index : f->index;
    p->unit = (const char *)f->type->measure->name.data;
    p->clause = m->clause;
    p->line = line;
}

void exec_posting(struct machine *m, const struct stmt *s)
{
    struct value from_keys[RULES_KEYS_MAX];
    struct value to_keys[RULES_KEYS_MAX];
    struct value amount = eval(m, s->value);
    if (s->kind != STMT_ISSUE) {
        eval_place(m, &s->from, from_keys);
    }
    if (s->kind != STMT_RETIRE) {
        eval_place(m, &s->to, to_keys);
    }
    machine_charge(m, COST_POSTING);
    if (amount.as.number < 0) {
        machine_fault(m, RULES_FAULT_NEGATIVE);
    }
    if (amount.as.number == 0) {
        return;
    }
    struct account_entry *sides[2] = {NULL, NULL};
    if (s->kind == STMT_TRANSFER) {
        const struct family *const families[2] = {s->from.ref.family, s->to.ref.family};
        const struct value *const keys[2] = {from_keys, to_keys};
        overlay_accounts(m, families, keys, sides);
    } else if (s->kind == STMT_RETIRE) {
        sides[0] = overlay_account(m, s->from.ref.family, from_keys);
    } else {
        sides[1] = overlay_account(m, s->to.ref.family, to_keys);
    }
    effect_post(m, s->line, sides[0], sides[1], (int64_t)amount.as.number);
    if (!put_posting_again(m, s, sides, amount.as.number)) {
        put_posting(m, s, sides, amount.as);
    }
}

/* ---- rows ---- */

/* A copy of a row that may be changed. */
static struct value *copy_row(struct machine *m, const struct type *row, const struct value *from)
{
    struct value *copy = arena_room(m->arena, row->field_count, sizeof *copy);
    memcpy(copy, from, row->field_count * sizeof *copy);
    return copy;
}

void exec_set(struct machine *m, const struct stmt *s)
{
    struct value keys[RULES_KEYS_MAX];
    const struct table *t = s->to.ref.table;
    eval_place(m, &s->to, keys);
    union datum v = eval_datum(m, s->value);
    machine_charge(m, COST_EFFECT);
    if (t->parameter && keys[0].as.number < m->legal) {
        machine_fault(m, RULES_FAULT_RANGE); /* what held stays */
    }
    struct row_entry *e = overlay_row(m, t, keys);
    if (s->to.kind == PLACE_ROW) {
        struct value *row = overlay_blank(m, e);
        uint32_t fields = t->row->field_count - t->key_count;
        if (fields > 0) {
            memcpy(row + t->key_count, v.fields, fields * sizeof *row);
        }
        overlay_write(m, e, row);
        return;
    }
    if (e->now == NULL) {
        machine_miss(m, t, keys, false);
    }
    struct value *row = copy_row(m, t->row, e->now);
    row[s->to.index].as = v;
    row[s->to.index].present = true;
    overlay_write(m, e, row);
}

/* A row that `add` begins: numbers at zero, optional fields absent; fault if it has others. */
static struct value *new_row(struct machine *m, const struct row_entry *e)
{
    const struct table *t = e->table;
    struct value *row = overlay_blank(m, e);
    for (uint32_t i = t->key_count; i < t->row->field_count; i++) {
        const struct field *f = &t->row->fields[i];
        bool number = f->type->kind == TYPE_INT || f->type->kind == TYPE_AMOUNT;
        if (!number && !f->optional) {
            machine_miss(m, t, e->keys, false);
        }
        row[i].present = !f->optional;
    }
    return row;
}

APART static void add_to_row(struct machine *m, const struct stmt *s, int64_t v)
{
    struct value keys[RULES_KEYS_MAX];
    eval_place(m, &s->to, keys);
    machine_charge(m, COST_EFFECT);
    const struct table *t = s->to.ref.table;
    struct row_entry *e = overlay_row(m, t, keys);
    struct value *row = e->now == NULL ? new_row(m, e) : copy_row(m, t->row, e->now);
    struct value *field = &row[s->to.index];
    field->as.number = machine_add(m, field->present ? (int64_t)field->as.number : 0, v);
    field->present = true;
    overlay_write(m, e, row);
}

void exec_add(struct machine *m, const struct stmt *s)
{
    const int64_t v = eval_quanta(m, s->value);
    if (s->to.kind != PLACE_TALLY) {
        add_to_row(m, s, v);
        return;
    }
    machine_charge(m, 1); /* of the place */
    struct tally_entry *e = eval_tally_entry(m, s->to.ref.tally, s->to.keys);
    machine_charge(m, COST_TALLY_ADD);
    e->sum = machine_add(m, e->sum, v);
}

void exec_remove(struct machine *m, const struct stmt *s)
{
    struct value keys[RULES_KEYS_MAX];
    eval_place(m, &s->to, keys);
    machine_charge(m, COST_EFFECT);
    struct row_entry *e = overlay_row(m, s->to.ref.table, keys);
    if (e->now != NULL) {
        overlay_write(m, e, NULL);
    }
}

/* ---- the outside ---- */

void exec_emit(struct machine *m, const struct stmt *s)
{
    struct value v = eval(m, s->value);
    machine_charge(m, COST_EFFECT);
    (void)effect_next(m);
    effect_head(m, "emit", true, s->line);
    canon_put_string(&m->effects, s->name);
    buf_put_u8(&m->effects, ',');
    size_t start = m->effects.size;
    canon_put_value(&m->effects, m->p->env.registry, s->value->type, v);
    struct rules_emit *e = machine_push(m, &m->emits, sizeof *e);
    e->name = s->name;
    e->json = arena_copy(m->arena, machine_written(&m->effects, start));
    e->clause = m->clause;
    e->line = s->line;
    effect_end(m);
}

/* ---- timers ---- */

/* The `dated` of the scheduled event, with its arguments and `now` = t. */
static int32_t timer_legal(struct machine *m, const struct event *h, const struct value *args,
                           struct civil_time at)
{
    if (h->dated == NULL) {
        require(m->has_legal);
        return m->legal;
    }
    struct value *frame = m->frame;
    struct civil_time now = m->now;
    m->frame = arena_new(m->arena, (size_t)h->slot_count + 1, sizeof *m->frame);
    if (h->arg_count > 0) {
        memcpy(m->frame, args, h->arg_count * sizeof *args);
    }
    m->now = at;
    int32_t legal = (int32_t)eval(m, h->dated).as.number;
    m->frame = frame;
    m->now = now;
    return legal;
}

static void put_schedule(struct machine *m, const struct event *h, const struct value *args,
                         struct rules_schedule *timer)
{
    const struct rules_registry *r = m->p->env.registry;
    struct civil_time at = {timer->at.seconds, timer->at.nanos};
    size_t start = effect_next(m);
    effect_head(m, "schedule", true, timer->line);
    canon_put_string(&m->effects, h->name);
    buf_put_u8(&m->effects, ',');
    canon_put_fields(&m->effects, r, h->args, args, h->arg_count);
    buf_put_u8(&m->effects, ',');
    canon_put_time(&m->effects, at);
    buf_put_u8(&m->effects, ',');
    canon_put_day(&m->effects, timer->legal);
    effect_end(m);
    m->p->env.sha256(m->effects.data + start, m->effects.size - start, timer->hash);
}

void exec_schedule(struct machine *m, const struct stmt *s)
{
    const struct event *h = s->event;
    struct value *args = arena_new(m->arena, (size_t)h->arg_count + 1, sizeof *args);
    for (uint32_t i = 0; i < s->arg_count; i++) {
        args[s->arg_order[i]] = eval(m, s->args[i]);
    }
    struct civil_time at = eval(m, s->when).as.time;
    machine_charge(m, COST_EFFECT);
    struct civil_time least;
    bool early =
        civil_time_add(m->now, (int128)RULES_TIMER_DELAY_S * 1000000000, &least) != NUM_OK ||
        civil_time_compare(at, least) < 0;
    if (early) {
        machine_fault(m, RULES_FAULT_RANGE);
    }
    const uint32_t most = m->timers_max != 0 ? m->timers_max : RULES_TIMERS_WAITING_MAX;
    if (m->timers_waiting + m->schedules.count >= most) {
        const char *remedy = most > RULES_TIMERS_WAITING_MAX /* the first message is frozen */
                                 ? "; wait until some have fired, or use another contract"
                                 : "";
        char *why = arena_printf(m->arena, "timers is full (at most %u rows)%s", most, remedy);
        machine_reject(m, "0.5", m->line, bytes_text(why));
    }
    const struct timer_due due = {h, at, timer_legal(m, h, args, at)};
    effect_schedule(m, s->line, &due, args);
}

void effect_schedule(struct machine *m, uint32_t line, const struct timer_due *due,
                     const struct value *args)
{
    const struct event *h = due->event;
    uint32_t ordinal = (uint32_t)m->schedules.count;
    struct rules_schedule *timer = machine_push(m, &m->schedules, sizeof *timer);
    *timer = (struct rules_schedule){
        .at = {due->at.seconds, due->at.nanos},
        .event = h->name,
        .legal = due->legal,
        .ordinal = ordinal,
        .clause = m->clause,
        .line = line,
    };
    struct buf encoded;
    buf_init_in(&encoded, m->arena, RULES_JSON_BYTES_MAX);
    input_encode(&encoded, h->args, args, h->arg_count);
    timer->args = buf_bytes(&encoded);
    if (encoded.overflow) {
        machine_fault(m, RULES_FAULT_OVERFLOW);
    }
    put_schedule(m, h, args, timer);
}
