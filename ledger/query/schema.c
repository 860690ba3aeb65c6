#include "ledger/query/schema.h"

#include <string.h>

#include "base/limits.h"
#include "base/map.h"
#include "base/require.h"
#include "rules/model/builtin.h"
#include "rules/model/canon.h"
#include "rules/model/program.h"

/* ---- types ---- */

static enum schema_kind kind_of(enum type_kind kind)
{
    static const enum schema_kind KINDS[] = {
        [TYPE_BOOL] = SCHEMA_BOOL,           [TYPE_INT] = SCHEMA_INT,
        [TYPE_STRING] = SCHEMA_STRING,       [TYPE_BYTES] = SCHEMA_BYTES,
        [TYPE_DATE] = SCHEMA_DATE,           [TYPE_DURATION] = SCHEMA_DURATION,
        [TYPE_TIMESTAMP] = SCHEMA_TIMESTAMP, [TYPE_PARTY] = SCHEMA_PARTY,
        [TYPE_AMOUNT] = SCHEMA_AMOUNT,       [TYPE_RECORD] = SCHEMA_RECORD,
        [TYPE_LIST] = SCHEMA_LIST,
    };
    require((size_t)kind < sizeof KINDS / sizeof *KINDS);
    require(KINDS[kind] != 0); /* a ratio cannot be declared */
    return KINDS[kind];
}

/* Recursion follows lists in lists, whose nesting the parser limits. */
static struct schema_type type_of(const struct type *t, struct arena *a)
{
    struct schema_type s = {.kind = kind_of(t->kind)};
    if (type_is_text(t)) {
        s.min_bytes = t->kind == TYPE_PARTY ? 1 : 0;
        s.max_bytes = t->size_max;
        s.words = t->words;
        s.word_count = t->word_count;
    } else if (t->kind == TYPE_AMOUNT) {
        s.measure = t->measure->name;
    } else if (t->kind == TYPE_RECORD) {
        s.record = t->name;
    } else if (t->kind == TYPE_LIST) {
        struct schema_type *item = arena_new(a, 1, sizeof *item);
        *item = type_of(t->item, a);
        s.item = item;
        s.item_count = 1;
        s.max_items = t->list_max;
        s.ascending_by = t->by < 0 ? bytes_text("") : t->item->fields[t->by].name;
    }
    return s;
}

static struct schema_fields fields_of(const struct field *fields, uint32_t count, struct arena *a)
{
    struct schema_field *list = arena_new(a, (size_t)count + 1, sizeof *list);
    for (uint32_t i = 0; i < count; i++) {
        list[i] =
            (struct schema_field){fields[i].name, type_of(fields[i].type, a), fields[i].optional};
    }
    return (struct schema_fields){list, count};
}

static struct schema_measure measure_of(const struct rules_program *p, const struct measure *m,
                                        struct arena *a)
{
    struct unit_alike alike[UNIT_ALIKE_MAX];
    const size_t count = unit_list_alike(p->env.registry, m->name, alike);
    struct schema_unit *units = arena_new(a, count, sizeof *units);
    for (size_t i = 0; i < count; i++) {
        units[i] = (struct schema_unit){arena_copy(a, bytes_text(alike[i].name)),
                                        (uint64_t)alike[i].worth.num, (uint64_t)alike[i].worth.den};
    }
    return (struct schema_measure){m->name, m->multiple, m->decimals, units, count};
}

/* ---- the legal date ---- */

/* An expression, and the use of the definition in whose body it stands (NULL: in the event). */
struct scoped {
    const struct node *node;
    const struct scoped *use;
};

/* What stands there once definitions and their arguments are written out. */
static struct scoped resolve(struct scoped s, struct arena *a)
{
    for (;;) {
        if (s.node->kind == NODE_DEFINED) {
            struct scoped *use = arena_new(a, 1, sizeof *use);
            *use = s;
            s = (struct scoped){s.node->b, use};
        } else if (s.node->kind == NODE_SLOT && s.use != NULL) {
            const struct node *use = s.use->node;
            uint32_t i = 0;
            while (i < use->count && use->order[i] != s.node->slot) {
                i++;
            }
            require(i < use->count); /* a definition sees nothing but its arguments */
            s = (struct scoped){use->items[i], s.use->use};
        } else {
            return s;
        }
    }
}

/* The name of the event's argument that a resolved node is; empty: it is something else. */
static struct bytes argument_of(const struct event *e, const struct node *n)
{
    return n->kind == NODE_SLOT && n->slot < e->arg_count ? e->args[n->slot].name : bytes_text("");
}

static void date_by_day(const struct event *e, struct scoped call, struct arena *a,
                        struct schema_legal_date *d)
{
    const struct node *time = resolve((struct scoped){call.node->items[0], call.use}, a).node;
    d->argument = argument_of(e, time);
    if (time->kind == NODE_NOW || d->argument.size > 0) {
        d->kind = time->kind == NODE_NOW ? SCHEMA_DATED_TODAY : SCHEMA_DATED_DAY_OF_ARGUMENT;
        d->zone = call.node->items[1]->constant.as.text;
        d->utc_offset_s = call.node->zone.offset_s;
        d->summer_time = call.node->zone.summer;
    }
}

static void date_by_row(const struct event *e, struct scoped field, struct arena *a,
                        struct schema_legal_date *d)
{
    const struct scoped row = resolve((struct scoped){field.node->a, field.use}, a);
    if (row.node->kind != NODE_ROW || row.node->ref.table->uses) {
        return;
    }
    struct bytes *keys = arena_new(a, (size_t)row.node->count + 1, sizeof *keys);
    for (uint32_t i = 0; i < row.node->count; i++) {
        keys[i] = argument_of(e, resolve((struct scoped){row.node->items[i], row.use}, a).node);
        if (keys[i].size == 0) {
            return;
        }
    }
    d->kind = SCHEMA_DATED_ROW;
    d->table = row.node->ref.table->name;
    d->keys = keys;
    d->key_count = row.node->count;
    d->field = row.node->ref.table->row->fields[field.node->index].name;
}

/* What stands between `dated` and the body, on one line and without notes. */
static struct bytes dated_text(const struct rules_program *p, const struct event *e,
                               struct arena *a)
{
    const struct token *t = &p->tokens[e->token];
    while (!token_is(t, "signed") || !token_is(t + 1, "by")) {
        t++;
    }
    while (!token_is(t, "dated")) {
        t++;
    }
    struct buf text;
    buf_init_in(&text, a, CONTRACT_BYTES_MAX);
    for (t++; t->role != ROLE_BLOCK; t++) {
        require(t->kind != TOKEN_END);
        const bool apart = text.size > 0 && t[-1].offset + t[-1].size < t->offset;
        buf_put_text(&text, apart ? " " : "");
        buf_put(&text, p->facts.text.data + t->offset, t->size);
    }
    return buf_bytes(&text);
}

static struct schema_legal_date legal_date_of(const struct rules_program *p, const struct event *e,
                                              struct arena *a)
{
    if (e->dated == NULL) {
        return (struct schema_legal_date){.kind = SCHEMA_DATED_INHERITED};
    }
    const struct scoped s = resolve((struct scoped){e->dated, NULL}, a);
    struct schema_legal_date d = {.kind = SCHEMA_DATED_EXPRESSION,
                                  .expression = dated_text(p, e, a),
                                  .argument = argument_of(e, s.node)};
    if (d.argument.size > 0) {
        d.kind = SCHEMA_DATED_ARGUMENT;
    } else if (s.node->kind == NODE_CALL && strcmp(s.node->ref.builtin->name, "day") == 0) {
        date_by_day(e, s, a, &d);
    } else if (s.node->kind == NODE_FIELD) {
        date_by_row(e, s, a, &d);
    }
    return d;
}

/* ---- events ---- */

/* Counts the clauses of a block, and writes them if there is a list. Recursion follows blocks in
 * blocks, whose nesting the parser limits. */
static void add_clauses(const struct rules_program *p, const struct block *b,
                        struct schema_clause *list, size_t *count)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        const struct stmt *s = b->at[i];
        if (s->kind == STMT_CLAUSE && list != NULL) {
            const struct token *title = &p->tokens[s->token];
            while (title->kind != TOKEN_STRING) {
                title++;
            }
            list[*count] = (struct schema_clause){s->clause, title->text};
        }
        *count += s->kind == STMT_CLAUSE;
        add_clauses(p, s->body, list, count);
        add_clauses(p, s->other, list, count);
    }
}

static struct schema_event event_of(const struct rules_program *p, const struct event *e,
                                    struct arena *a)
{
    struct schema_event s = {
        .name = e->name,
        .arguments = fields_of(e->args, e->arg_count, a),
        .signers = {e->signed_by == SIGNED_BY_CLOCK    ? SCHEMA_BY_CLOCK
                    : e->signed_by == SIGNED_BY_ANYONE ? SCHEMA_BY_ANYONE
                                                       : SCHEMA_BY_PARTIES,
                    e->facts.signers, e->facts.signer_count},
        .legal_date = legal_date_of(p, e, a),
    };
    size_t count = 0;
    add_clauses(p, e->body, NULL, &count);
    struct schema_clause *clauses = arena_new(a, count + 1, sizeof *clauses);
    add_clauses(p, e->body, clauses, &s.clause_count);
    s.clauses = clauses;
    s.title = count == 0 ? bytes_text("") : clauses[0].title;
    return s;
}

/* ---- roles and emitted events ---- */

/* Appends the names that are not yet in `seen`. The parser limits the depth of the recursion. */
static void add_emitted(const struct block *b, struct map *seen, struct bytes *list, size_t *count)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        struct stmt *s = b->at[i];
        if (s->kind == STMT_EMIT && map_put(seen, s->name, s) == NULL) {
            list[(*count)++] = s->name;
        }
        add_emitted(s->body, seen, list, count);
        add_emitted(s->other, seen, list, count);
    }
}

static size_t count_emits(const struct block *b)
{
    size_t count = 0;
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        if (b->at[i]->kind == STMT_EMIT) {
            count++;
        }
        count += count_emits(b->at[i]->body) + count_emits(b->at[i]->other);
    }
    return count;
}

void schema_add_names(const struct rules_program *p, struct arena *a, struct schema_reply *s)
{
    struct schema_role *roles = arena_new(a, p->party_count + 1, sizeof *roles);
    for (size_t i = 0; i < p->party_count; i++) {
        roles[i] = (struct schema_role){p->parties[i]->name, p->parties[i]->text};
    }
    size_t statements = 0;
    for (size_t i = 0; i < p->event_count; i++) {
        statements += count_emits(p->events[i]->body);
    }
    struct bytes *emitted = arena_new(a, statements + 1, sizeof *emitted);
    size_t count = 0;
    struct map seen;
    map_init(&seen, 0, 0);
    for (size_t i = 0; i < p->event_count; i++) {
        add_emitted(p->events[i]->body, &seen, emitted, &count);
    }
    map_done(&seen);
    require(count <= statements);

    struct schema_names *names = arena_new(a, 1, sizeof *names);
    *names = (struct schema_names){roles, emitted, p->party_count, count};
    s->names = names;
    s->names_count = 1;
}

/* ---- what it keeps ---- */

static struct schema_table table_of(const struct table *t, struct arena *a)
{
    const struct schema_fields all = fields_of(t->row->fields, t->row->field_count, a);
    return (struct schema_table){
        .name = t->name,
        .keys = {all.at, t->key_count},
        .fields = {all.at + t->key_count, all.count - t->key_count},
        .max_rows = t->max,
        .owner = t->uses ? t->owner : bytes_text(""),
    };
}

static struct schema_family family_of(const struct family *f, struct arena *a)
{
    struct buf overdraft;
    buf_init_in(&overdraft, a, NUM_TEXT_MAX + NAME_BYTES_MAX);
    if (f->unlimited || f->limit != NULL) {
        buf_put_bytes(&overdraft, f->unlimited ? bytes_text("unlimited") : f->limit->name);
    } else {
        measure_print(f->type->measure, f->overdraft, &overdraft);
    }
    return (struct schema_family){f->name, fields_of(f->keys, f->key_count, a),
                                  f->type->measure->name, buf_bytes(&overdraft)};
}

/* Definitions let a short text have long values, so all of them go through one bounded buffer. */
static struct schema_term term_of(const struct rules_program *p, const struct term *t,
                                  struct buf *json, struct arena *a)
{
    struct schema_term_value *values = arena_new(a, t->count, sizeof *values);
    for (size_t i = 0; i < t->count && !json->overflow; i++) {
        const size_t start = json->size;
        canon_put_value(json, p->env.registry, t->type, t->values[i].value);
        values[i].json = arena_copy(a, bytes_of(json->data + start, json->size - start));
        values[i].has_from_date = t->values[i].from != CIVIL_DAY_MIN;
        values[i].from_date = t->values[i].from;
    }
    return (struct schema_term){t->name, type_of(t->type, a), values, t->count, t->changes != NULL};
}

static err add_terms(const struct rules_program *p, struct arena *a, struct schema_reply *s,
                     struct errtext *reterr)
{
    struct schema_term *terms = arena_new(a, p->term_count + 1, sizeof *terms);
    struct buf json;
    buf_init(&json, GRPC_MESSAGE_BYTES_MAX / 2);
    for (size_t i = 0; i < p->term_count; i++) {
        terms[i] = term_of(p, p->terms[i], &json, a);
    }
    const bool fits = !json.overflow;
    buf_done(&json);
    s->terms = terms;
    s->term_count = p->term_count;
    return fits ? err_ok()
                : err_fail(reterr, ERR_LIMIT,
                           "the values of this contract's terms are over %d bytes, which no schema "
                           "holds; read its text",
                           GRPC_MESSAGE_BYTES_MAX / 2);
}

static struct contract_info contract_of(const struct rules_facts *f)
{
    struct contract_info c = {
        .name = f->contract,
        .version = (uint64_t)f->version,
        .effective_date = f->effective,
        .replaces = (uint64_t)f->replaces,
        .title = f->title,
        .text_size = (uint32_t)f->text.size,
    };
    memcpy(c.text_hash, f->text_hash, sizeof c.text_hash);
    memcpy(c.code_hash, f->code_hash, sizeof c.code_hash);
    return c;
}

err schema_of_program(const struct rules_program *p, struct arena *a, struct schema_reply *ret,
                      struct errtext *reterr)
{
    require(p != NULL);
    require(ret != NULL);
    struct schema_event *events = arena_new(a, p->event_count + 1, sizeof *events);
    struct schema_table *tables = arena_new(a, p->table_count + 1, sizeof *tables);
    struct schema_family *families = arena_new(a, p->family_count + 1, sizeof *families);
    struct schema_record *records = arena_new(a, p->record_count + 1, sizeof *records);
    struct schema_measure *measures = arena_new(a, p->measure_count + 1, sizeof *measures);
    struct schema_reply s = {
        .contract = contract_of(&p->facts),
        .events = events,
        .tables = tables,
        .families = families,
        .records = records,
        .measures = measures,
    };
    for (size_t i = 0; i < p->event_count; i++) {
        events[s.event_count++] = event_of(p, p->events[i], a);
    }
    for (size_t i = 0; i < p->table_count; i++) {
        tables[s.table_count++] = table_of(p->tables[i], a);
    }
    for (size_t i = 0; i < p->family_count; i++) {
        families[s.family_count++] = family_of(p->families[i], a);
    }
    for (size_t i = 0; i < p->record_count; i++) {
        const struct type *t = p->records[i]->type;
        records[s.record_count++] =
            (struct schema_record){t->name, fields_of(t->fields, t->field_count, a)};
    }
    for (size_t i = 0; i < p->measure_count; i++) {
        measures[s.measure_count++] = measure_of(p, p->measures[i], a);
    }
    TRY(add_terms(p, a, &s, reterr));
    *ret = s;
    return err_ok();
}
