/* The life of an event: input, signers, legal date, body, limits; then its three parts as canonical
 * JSON. */
#include <string.h>

#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/direct.h"
#include "rules/model/input.h"

const char *rules_fault_name(enum rules_fault fault)
{
    static const char *const names[] = {"",     "overflow", "divide",  "row",  "item", "range",
                                        "form", "negative", "weights", "term", "civil"};
    require((size_t)fault < sizeof names / sizeof names[0]);
    return names[fault];
}

/* Room beyond what section 12.2 counts: effects and trace share its limit but each may have it. */
enum { PART_BYTES_MAX = RULES_BYTES_MAX + 4096 };
enum { KEY_BYTES_MAX = 2 * NAME_BYTES_MAX + 2 + RULES_KEYS_MAX * (2 * CONTRACT_BYTES_MAX + 2) };

static const struct stmt_label BEFORE_ALL = {"\"0\",0,\"", 7};

void machine_init(struct machine *m, const struct rules_program *p, const struct rules_store *store,
                  struct arena *arena)
{
    require(m != NULL);
    require(arena != NULL);
    *m = (struct machine){.p = p, .store = store, .arena = arena};
    m->clause = bytes_text("0");
    m->label = &BEFORE_ALL;
    m->first_trace = true;
    m->first_effect = true;
    m->families = arena_new(arena, p->family_count + 1, sizeof *m->families);
    m->tables = arena_new(arena, p->table_count + 1, sizeof(struct table_overlay *));
    buf_init_in(&m->key, arena, KEY_BYTES_MAX);
    buf_init_in(&m->full, arena, KEY_BYTES_MAX);
    buf_init_in(&m->stored, arena, 4 * PART_BYTES_MAX);
    buf_init_in(&m->trace, arena, PART_BYTES_MAX);
    buf_init_in(&m->effects, arena, PART_BYTES_MAX);
}

/* ---- the checks of clause 0 ---- */

static const char *printed(struct machine *m, const char *before, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    (void)civil_day_print(day, text);
    return arena_printf(m->arena, "%s%s", before, text);
}

/* At level 1 a NUL in the name cuts it. */
static struct bytes undeclared(struct machine *m, struct bytes name)
{
    struct buf why;
    buf_init_in(&why, m->arena, name.size + 64);
    buf_put_text(&why, "event: '");
    buf_put_bytes(&why, m->p->env.level >= 2 ? name : bytes_text(arena_text(m->arena, name)));
    buf_put_text(&why, "' is not declared");
    return buf_bytes(&why);
}

static void check_input(struct machine *m, const struct rules_event *ev)
{
    if (m->event == NULL) {
        machine_reject(m, "0.1", 0, undeclared(m, ev->name));
    }
    m->frame = arena_new(m->arena, (size_t)m->event->slot_count + 1, sizeof *m->frame);
    if (ev->parsed == NULL && input_take(ev->args, m->p, m->event, m->arena, m->frame)) {
        return;
    }
    struct raw decoded;
    const struct raw *raw = ev->parsed;
    if (raw == NULL && input_decode(ev->args, m->arena, &decoded)) {
        raw = &decoded;
    }
    struct bytes why = raw == NULL ? bytes_text("args: malformed")
                                   : input_arguments(raw, m->p, m->event, m->arena, m->frame);
    if (why.size > 0) {
        machine_reject(m, "0.1", 0, why);
    }
}

static bool has_signed(const struct rules_event *ev, struct bytes party)
{
    for (size_t i = 0; i < ev->signer_count; i++) {
        if (bytes_equal(ev->signers[i], party)) {
            return true;
        }
    }
    return false;
}

static void check_signers(struct machine *m, const struct rules_event *ev)
{
    const struct event *e = m->event;
    switch (e->signed_by) {
    case SIGNED_BY_CLOCK:
        if (!ev->timer) {
            machine_reject(m, "0.2", 0, bytes_text("only a timer may do this"));
        }
        return;
    case SIGNED_BY_ANYONE:
        if (ev->signer_count != 1) {
            machine_reject(m, "0.2", 0, bytes_text("one signer expected"));
        }
        m->loose = !value_party_valid(ev->signers[0]);
        m->frame[e->who_slot] =
            (struct value){.as.text = arena_copy(m->arena, ev->signers[0]), .present = true};
        return;
    case SIGNED_BY_PARTIES:
        for (uint32_t i = 0; i < e->signer_count; i++) {
            if (!has_signed(ev, e->signers[i])) {
                char *why = arena_printf(m->arena, "not signed by %.*s", (int)e->signers[i].size,
                                         (const char *)e->signers[i].data);
                machine_reject(m, "0.2", 0, bytes_text(why));
            }
        }
        return;
    }
}

/* The version's own date; a fault in it is a rejection. */
static void find_legal(struct machine *m, const struct rules_event *ev)
{
    if (m->event->dated == NULL || ev->moved) {
        require(ev->timer || ev->moved);
        require(ev->has_legal);
        m->legal = ev->legal;
    } else {
        m->legal = (int32_t)eval(m, m->event->dated).as.number;
    }
    m->has_legal = true;
}

static void check_legal(struct machine *m, const struct rules_event *ev)
{
    if (ev->has_legal && ev->legal != m->legal) {
        machine_reject(m, "0.3", 0, bytes_text(printed(m, "the legal date is ", m->legal)));
    }
    int32_t effective = ev->in_force_since != NULL ? *ev->in_force_since : m->p->facts.effective;
    if (m->legal < effective) {
        char *before =
            arena_printf(m->arena, "version %lld takes effect on ", (long long)m->p->facts.version);
        machine_reject(m, "0.3", 0, bytes_text(printed(m, before, effective)));
    }
}

/* ---- limits: clause 0.4 ---- */

static struct bytes limit_text(struct machine *m, const struct account_entry *e, bool omits_balance)
{
    struct buf out;
    buf_init_in(&out, m->arena, 64 << 10);
    buf_put_bytes(&out, e->family->name);
    for (uint32_t i = 0; i < e->family->key_count; i++) {
        struct buf key;
        buf_init_in(&key, m->arena, 64 << 10);
        canon_put_value(&key, m->p->env.registry, e->family->keys[i].type, e->keys[i]);
        bool quoted = key.size >= 2 && key.data[0] == '"';
        buf_put_text(&out, i == 0 ? "[" : ", ");
        buf_put(&out, key.data + quoted, key.size - 2 * (size_t)quoted);
    }
    buf_put_text(&out, e->family->key_count > 0 ? "]" : "");
    if (omits_balance) {
        buf_put_text(&out, " would fall below its limit");
        return buf_bytes(&out);
    }
    buf_put_text(&out, " would stand at ");
    measure_print(e->family->type->measure, e->now, &out);
    return buf_bytes(&out);
}

static void check_limits(struct machine *m, const struct tree *accounts, bool omits_balance)
{
    for (const struct tree_node *n = tree_first(accounts); n != NULL; n = n->next) {
        const struct account_entry *e = n->value;
        const struct family *f = e->family;
        if (f->unlimited || e->now >= e->before) {
            continue;
        }
        int128 overdraft =
            f->limit != NULL ? eval_term_on(m, f->limit, m->legal).as.number : f->overdraft;
        if (e->now < -overdraft) {
            machine_reject(m, "0.4", 0, limit_text(m, e, omits_balance));
        }
    }
}

/* ---- net row changes ---- */

static bool rows_equal(const struct type *row, const struct value *a, const struct value *b)
{
    for (uint32_t i = row->key_count; i < row->field_count; i++) {
        if (!value_equal(row->fields[i].type, a[i], b[i])) {
            return false;
        }
    }
    return true;
}

/* How many leading keys the effect of a row shares with the last one's, after the same head. */
ALWAYS uint32_t keys_shared(const struct row_entry *e, const struct row_entry *like)
{
    const struct type *row = e->table->row;
    uint32_t same = 0;
    if (like != NULL && like->line == e->line && (like->now == NULL) == (e->now == NULL)) {
        while (same + 1 < row->key_count &&
               datum_identical(row->fields[same].type, like->keys[same].as, e->keys[same].as)) {
            same++;
        }
    }
    return same;
}

/* An effect up to the bracket after its keys. */
APART static void put_row_keys(struct machine *m, const struct row_entry *e, uint32_t same,
                               struct row_effect *last)
{
    const struct type *row = e->table->row;
    size_t start = effect_next(m);
    if (same > 0) {
        canon_put(&m->effects, bytes_of(m->effects.data + last->start, last->key_ends[same - 1]));
    } else {
        effect_head(m, e->now != NULL ? "put" : "del", false, e->line);
        canon_put_name(&m->effects, e->table->name);
        canon_put(&m->effects, bytes_text(",["));
    }
    for (uint32_t i = same; i < row->key_count; i++) {
        if (i > 0) {
            buf_put_u8(&m->effects, ',');
        }
        canon_put_datum(&m->effects, m->p->env.registry, row->fields[i].type, e->keys[i].as);
        last->key_ends[i] = m->effects.size - start;
    }
    buf_put_u8(&m->effects, ']');
    last->start = start;
}

/* The same where only the last key is new. */
ALWAYS bool put_row_keys_again(struct machine *m, const struct row_entry *e, uint32_t final,
                               const struct row_effect *last)
{
    machine_make_room(m, &m->effects);
    struct direct d = direct_begin(&m->effects);
    direct_mark(&d, ',');
    direct_bytes(&d, bytes_of(m->effects.data + last->start, last->key_ends[final - 1] + 1));
    direct_datum(&d, e->table->row->fields[final].type, e->keys[final].as);
    direct_mark(&d, ']');
    return direct_end(&m->effects, d);
}

static void put_change(struct machine *m, const struct row_entry *e, struct row_effect *last)
{
    const struct type *row = e->table->row;
    const uint32_t same = keys_shared(e, last->entry);
    if (same == 0 || same + 1 < row->key_count || !put_row_keys_again(m, e, same, last)) {
        put_row_keys(m, e, same, last);
    }
    last->entry = e;
    if (e->now != NULL) {
        buf_put_u8(&m->effects, ',');
        canon_put_fields(&m->effects, m->p->env.registry, row->fields + row->key_count,
                         e->now + row->key_count, row->field_count - row->key_count);
    }
    effect_end(m);
}

void effect_row(struct machine *m, const struct row_entry *e, struct row_effect *last)
{
    const struct type *type = e->table->row;
    put_change(m, e, last);
    struct rules_row_change *change = machine_push(m, &m->changes, sizeof *change);
    *change = (struct rules_row_change){
        .removed = e->now == NULL, .key = e->node->key, .table = e->table->index, .line = e->line};
    if (e->now != NULL) {
        if (m->stored.size > RULES_BYTES_MAX) {
            buf_done(&m->stored); /* it begins anew; the rows so far stay in the arena */
        }
        machine_make_room(m, &m->stored);
        size_t start = m->stored.size;
        canon_put_row(&m->stored, type, e->now);
        if (e->rest > 0) {
            buf_put_bytes(&m->stored, overlay_rest(m, e));
        }
        require(!m->stored.overflow);
        change->row = machine_written(&m->stored, start);
    }
}

/* *rest sums what newer versions added, which is in no bound of this one. */
static void collect_table(struct machine *m, const struct tree *rows, size_t *rest)
{
    struct row_effect last = {0};
    for (const struct tree_node *n = tree_first(rows); n != NULL; n = n->next) {
        const struct row_entry *e = n->value;
        const struct type *type = e->table->row;
        bool same = e->now == e->before ||
                    (e->now != NULL && e->before != NULL && rows_equal(type, e->now, e->before));
        if (!e->written || same) {
            continue;
        }
        *rest += e->rest;
        if (*rest > RULES_BYTES_MAX) {
            machine_fault(m, RULES_FAULT_OVERFLOW);
        }
        effect_row(m, e, &last);
    }
}

static void collect_rows(struct machine *m)
{
    size_t rest = 0;
    machine_reserve(m, &m->changes, m->written, sizeof(struct rules_row_change));
    for (size_t i = 0; i < m->p->table_count; i++) {
        if (m->tables[i] != NULL) {
            collect_table(m, &m->tables[i]->rows, &rest);
        }
    }
}

/* ---- the result ---- */

static void put_outcome(struct buf *out, struct bytes event, struct civil_time now,
                        const struct rules_out *r)
{
    static const char *const ends[] = {"", "accepted", "rejected", "fault"};
    canon_put(out, bytes_text("{\"event\":"));
    canon_put_string(out, event);
    canon_put(out, bytes_text(",\"version\":"));
    canon_put_uint(out, (uint64_t)r->version);
    canon_put(out, bytes_text(",\"now\":"));
    canon_put_time(out, now);
    canon_put(out, bytes_text(",\"legal\":"));
    if (r->has_legal) {
        canon_put_day(out, r->legal);
    } else {
        canon_put(out, bytes_text("null"));
    }
    canon_put(out, bytes_text(",\"end\":\""));
    buf_put_text(out, ends[r->end]);
    canon_put(out, bytes_text("\""));
    if (r->end == RULES_FAULT) {
        canon_put(out, bytes_text(",\"kind\":\""));
        buf_put_text(out, rules_fault_name(r->fault));
        canon_put(out, bytes_text("\""));
    }
    if (r->end != RULES_ACCEPTED) {
        canon_put(out, bytes_text(",\"clause\":"));
        canon_put_string(out, r->clause);
        canon_put(out, bytes_text(",\"line\":"));
        canon_put_uint(out, r->line);
    }
    if (r->end == RULES_REJECTED) {
        canon_put(out, bytes_text(",\"why\":"));
        canon_put_string(out, r->why);
    }
    canon_put(out, bytes_text(",\"spent\":"));
    canon_put_uint(out, (uint64_t)r->spent);
    canon_put(out, bytes_text("}"));
}

static struct bytes outcome_bytes(struct bytes event, struct civil_time now,
                                  const struct rules_out *r, struct arena *arena)
{
    struct buf out;
    /* a name from the input may be escaped sixfold */
    buf_init_in(&out, arena, 4 * RULES_JSON_BYTES_MAX);
    (void)buf_room(&out, 250);
    put_outcome(&out, event, now, r);
    require(!out.overflow);
    return buf_bytes(&out);
}

/* Effects and trace are written where they are handed over. */
static void open_list(struct machine *m, struct buf *list)
{
    machine_make_room(m, list);
    buf_put_u8(list, '[');
}

/* A NUL follows it. */
static struct bytes close_list(struct buf *list)
{
    canon_put(list, bytes_of("]", 2));
    require(!list->overflow);
    return bytes_of(list->data, list->size - 1);
}

void machine_effects(const struct machine *m, struct rules_out *ret)
{
    ret->postings = m->postings.at;
    ret->posting_count = m->postings.count;
    ret->rows = m->changes.at;
    ret->row_count = m->changes.count;
    ret->schedules = m->schedules.at;
    ret->schedule_count = m->schedules.count;
    ret->emits = m->emits.at;
    ret->emit_count = m->emits.count;
}

static void finish(struct machine *m, const struct rules_event *ev, struct rules_out *ret)
{
    *ret = (struct rules_out){
        .end = m->end,
        .version = m->p->facts.version,
        .spent = m->spent,
        .has_legal = m->has_legal,
        .legal = m->has_legal ? m->legal : 0,
        .missing = m->missing,
    };
    if (m->end == RULES_ACCEPTED) {
        machine_effects(m, ret);
        ret->effects = close_list(&m->effects);
    } else {
        ret->clause = m->clause;
        ret->line = m->line;
        ret->why = m->end == RULES_REJECTED ? m->why : bytes_text("");
        ret->fault = m->end == RULES_FAULT ? m->fault : RULES_FAULT_NONE;
        ret->effects = bytes_text("[]");
    }
    ret->trace = close_list(&m->trace);
    /* not m->now: that is a timer's while its `dated` is evaluated */
    struct civil_time now = {ev->now.seconds, ev->now.nanos};
    ret->outcome = outcome_bytes(ev->name, now, ret, m->arena);
}

/* Everything that may end the event before its last statement. */
static void run(struct machine *m, const struct rules_event *ev)
{
    if (ev->timers_due) {
        machine_reject(m, "0.6", 0, bytes_text("timers are due first"));
    }
    check_input(m, ev);
    check_signers(m, ev);
    find_legal(m, ev);
    check_legal(m, ev);
    exec_block(m, m->event->body);
    for (size_t i = 0; i < m->p->family_count; i++) {
        check_limits(m, &m->families[i].accounts, ev->omits_balance);
    }
}

static void require_bounds(const struct machine *m)
{
    if (m->event == NULL || m->in_test || m->loose) {
        return;
    }
    const struct rules_bound *b = &m->event->facts.bound;
    require(m->spent <= b->steps);
    require((int64_t)m->trace.size + (int64_t)m->effects.size - 2 <= b->bytes); /* two [ */
    require((int64_t)(m->postings.count + m->changes.count + m->emits.count + m->schedules.count) <=
            b->effects);
}

void rules_apply(const struct rules_program *program, const struct rules_event *event,
                 const struct rules_store *store, struct arena *arena, struct rules_out *ret)
{
    require(program != NULL);
    require(event != NULL);
    require(store != NULL);
    require(ret != NULL);
    /* in the arena, not in this frame: what changes after setjmp must be in memory */
    struct machine *m = arena_room(arena, 1, sizeof *m);
    machine_init(m, program, store, arena);
    m->event = program_event(program, event->name);
    m->now = (struct civil_time){event->now.seconds, event->now.nanos};
    m->timers_waiting = event->timers_waiting;
    m->timers_max = event->timers_max;
    require(civil_time_valid(m->now));
    m->end = RULES_ACCEPTED;
    open_list(m, &m->trace);
    open_list(m, &m->effects);
    if (setjmp(m->stop) == 0) {
        run(m, event);
        collect_rows(m);
    } else if (m->end == RULES_FAULT && !m->has_legal) {
        /* only `dated` is evaluated before there is a legal date */
        char *why =
            arena_printf(arena, "the legal date cannot be found (%s)", rules_fault_name(m->fault));
        m->end = RULES_REJECTED;
        m->clause = bytes_text("0.3");
        m->line = 0;
        m->why = bytes_text(why);
    }
    require_bounds(m);
    finish(m, event, ret);
}

void rules_refuse(const struct rules_event *event, const char *why, struct arena *arena,
                  struct rules_out *ret)
{
    require(event != NULL);
    require(why != NULL);
    *ret = (struct rules_out){
        .end = RULES_REJECTED,
        .clause = bytes_text("0.1"),
        .why = bytes_text(arena_text(arena, bytes_text(why))),
        .effects = bytes_text("[]"),
        .trace = bytes_text("[]"),
    };
    struct civil_time now = {event->now.seconds, event->now.nanos};
    ret->outcome = outcome_bytes(event->name, now, ret, arena);
}

void rules_digest(rules_sha256 *sha256, uint8_t digest[RULES_HASH_SIZE],
                  const uint8_t event_hash[RULES_HASH_SIZE],
                  const uint8_t text_hash[RULES_HASH_SIZE], const struct rules_out *out)
{
    struct rules_hashes hashes;
    sha256(out->outcome.data, out->outcome.size, hashes.outcome);
    sha256(out->effects.data, out->effects.size, hashes.effects);
    sha256(out->trace.data, out->trace.size, hashes.trace);
    rules_digest_of(sha256, digest, event_hash, text_hash, &hashes);
}

void rules_digest_of(rules_sha256 *sha256, uint8_t digest[RULES_HASH_SIZE],
                     const uint8_t event_hash[RULES_HASH_SIZE],
                     const uint8_t text_hash[RULES_HASH_SIZE], const struct rules_hashes *hashes)
{
    static const char domain[8] = {'r', 'u', 'l', 'e', 's', ' ', '1', '\n'};
    uint8_t chain[sizeof domain + 6 * RULES_HASH_SIZE];
    uint8_t *at = chain;
    memcpy(at, domain, sizeof domain);
    at += sizeof domain;
    memcpy(at, digest, RULES_HASH_SIZE);
    memcpy(at + RULES_HASH_SIZE, event_hash, RULES_HASH_SIZE);
    memcpy(at + 2 * RULES_HASH_SIZE, text_hash, RULES_HASH_SIZE);
    at += 3 * RULES_HASH_SIZE;
    memcpy(at, hashes->outcome, RULES_HASH_SIZE);
    memcpy(at + RULES_HASH_SIZE, hashes->effects, RULES_HASH_SIZE);
    memcpy(at + 2 * RULES_HASH_SIZE, hashes->trace, RULES_HASH_SIZE);
    sha256(chain, sizeof chain, digest);
}
