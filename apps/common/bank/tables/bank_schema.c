#include "apps/common/bank/tables/bank_schema.h"

#include "base/require.h"
#include "rules/model/program.h"

const char *const BANK_EVENTS[BANK_EVENT_COUNT] = {"bank_order", "bank_received", "bank_paid",
                                                   "bank_withdraw"};

static const struct field *find_field(const struct field *fields, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(fields[i].name, bytes_text(name))) {
            return &fields[i];
        }
    }
    return NULL;
}

static bool has_kind(const struct field *f, enum type_kind kind)
{
    return f != NULL && f->type->kind == kind;
}

/* NULL if there is no such event or argument. */
static const struct type *argument_type(const struct rules_program *p, const char *event,
                                        const char *name)
{
    const struct event *e = program_event(p, bytes_text(event));
    const struct field *f = e == NULL ? NULL : find_field(e->args, e->arg_count, name);
    return f == NULL ? NULL : f->type;
}

static bool has_word(const struct type *t, const char *word)
{
    for (size_t i = 0; t != NULL && i < t->word_count; i++) {
        if (bytes_equal(t->words[i], bytes_text(word))) {
            return true;
        }
    }
    return false;
}

bool bank_schema_books_own(const struct rules_program *p)
{
    return argument_type(p, "bank_own", "purpose") != NULL;
}

bool bank_schema_records_rebookings(const struct rules_program *p)
{
    return argument_type(p, "bank_undo", "rebooked") != NULL;
}

bool bank_schema_records_rejections(const struct rules_program *p)
{
    return argument_type(p, "bank_withdraw", "return_code") != NULL;
}

bool bank_schema_books_former_orders(const struct rules_program *p)
{
    return argument_type(p, "bank_paid", "former_batch") != NULL;
}

bool bank_schema_has_recoveries(const struct rules_program *p)
{
    return program_table(p, bytes_text("recovery")) != NULL;
}

struct bank_schema bank_schema_of(const struct rules_program *p)
{
    const struct type *way = argument_type(p, "bank_order", "way");
    const struct type *whom = argument_type(p, "bank_order", "whom");
    struct bank_schema s = {
        .program = p,
        .collects = has_word(way, "collect"),
        .pays = has_word(way, "pay"),
        .receives = argument_type(p, "bank_received", "amount") != NULL,
        .is_funded = program_family(p, bytes_text("expense")) != NULL ||
                     program_family(p, bytes_text("fund")) != NULL,
        .orders_max = whom != NULL && whom->kind == TYPE_LIST ? whom->list_max : 0,
    };
    for (size_t i = 0; i < BANK_EVENT_COUNT && s.who == NULL; i++) {
        s.who = argument_type(p, BANK_EVENTS[i], "who");
    }
    s.who_is_party = s.who != NULL && s.who->kind == TYPE_PARTY;
    return s;
}

bool bank_schema_name_columns(const struct bank_schema *s, struct bytes table, struct arena *a,
                              struct bank_name_columns *ret)
{
    const struct table *t = program_table(s->program, table);
    require(t != NULL);
    require(s->who != NULL);
    if (t->key_count > BANK_NAME_KEYS_MAX) {
        return false;
    }
    const struct field *columns = t->row->fields;
    bool any_key = false;
    *ret = (struct bank_name_columns){0};
    for (size_t i = 0; i < t->key_count; i++) {
        if (has_kind(&columns[i], TYPE_TIMESTAMP)) {
            return false;
        }
        ret->keys[i] = type_equal(columns[i].type, s->who);
        any_key = any_key || ret->keys[i];
    }
    ret->fields = arena_new(a, (size_t)t->row->field_count + 1, sizeof *ret->fields);
    for (size_t i = t->key_count; i < t->row->field_count; i++) {
        if (s->who_is_party && has_kind(&columns[i], TYPE_PARTY)) {
            ret->fields[ret->field_count++] = arena_text(a, columns[i].name);
        }
    }
    return any_key || ret->field_count > 0;
}

bool bank_schema_payer_key(const struct bank_schema *s, struct bytes table, size_t *ret)
{
    const struct table *t = program_table(s->program, table);
    require(t != NULL);
    const struct field *keys = t->row->fields;
    const struct field *fields = keys + t->key_count;
    const size_t field_count = t->row->field_count - t->key_count;
    const struct field *payer = find_field(keys, t->row->field_count, "payer");
    if (!has_kind(payer, TYPE_PARTY)) {
        payer = find_field(keys, t->key_count, "who");
    }
    if (!has_kind(payer, TYPE_PARTY) || payer >= fields) {
        return false;
    }
    *ret = (size_t)(payer - keys);
    return has_kind(find_field(fields, field_count, "due"), TYPE_DATE) &&
           has_kind(find_field(fields, field_count, "gross"), TYPE_AMOUNT);
}

const struct table *bank_schema_table(const struct bank_schema *s, const char *name)
{
    return program_table(s->program, bytes_text(name));
}

size_t bank_schema_key(const struct bank_schema *s, struct bytes table, const char *name)
{
    const struct table *t = program_table(s->program, table);
    require(t != NULL);
    const struct field *key = find_field(t->row->fields, t->key_count, name);
    return key == NULL ? SIZE_MAX : (size_t)(key - t->row->fields);
}

bool bank_schema_has_bills(const struct bank_schema *s)
{
    return !s->who_is_party && program_table(s->program, bytes_text("bill")) != NULL &&
           program_table(s->program, bytes_text("taxed")) != NULL;
}

bool bank_schema_is_roster(const struct bank_schema *s, struct bytes table)
{
    const struct table *t = program_table(s->program, table);
    require(t != NULL);
    return t->key_count == 0 || (t->key_count == 1 && has_kind(t->row->fields, TYPE_PARTY));
}

struct bytes bank_schema_party_family(const struct bank_schema *s, size_t index)
{
    for (size_t i = 0; i < s->program->family_count; i++) {
        const struct family *f = s->program->families[i];
        if (f->key_count == 1 && has_kind(f->keys, TYPE_PARTY) && index-- == 0) {
            return f->name;
        }
    }
    return bytes_of(NULL, 0);
}

bool bank_schema_has_date(const struct bank_schema *s, const char *table, const char *name)
{
    const struct table *t = program_table(s->program, bytes_text(table));
    const struct field *f =
        t == NULL ? NULL : find_field(t->row->fields, t->row->field_count, name);
    return has_kind(f, TYPE_DATE) && !f->optional;
}
