#include "rules/tools/retention.h"

#include "base/require.h"
#include "rules/access/owners.h"
#include "rules/model/program.h"

#define FORGET_PREFIX "forget_"
#define SWEEP_PREFIX "sweep_"

static const struct table *own_table(const struct rules_program *program, struct bytes name)
{
    for (size_t i = 0; i < program->table_count; i++) {
        if (!program->tables[i]->uses && bytes_equal(program->tables[i]->name, name)) {
            return program->tables[i];
        }
    }
    return NULL;
}

struct rules_retention_kinds rules_retention_kinds(const struct rules_program *program)
{
    const struct table *t = own_table(program, bytes_text(RULES_FLOOR_TABLE));
    if (t == NULL || t->key_count != 1) {
        return (struct rules_retention_kinds){0};
    }
    const struct type *key = t->row->fields[0].type;
    return (struct rules_retention_kinds){key->words, key->word_count};
}

bool rules_forgetter(const struct rules_program *program, size_t event, struct rules_forgetter *ret)
{
    require(event < program->event_count);
    const struct event *e = program->events[event];
    const size_t skip = strlen(FORGET_PREFIX);
    if (e->facts.clock || !bytes_has_prefix(e->name, bytes_text(FORGET_PREFIX))) {
        return false;
    }
    const struct table *t = own_table(program, bytes_of(e->name.data + skip, e->name.size - skip));
    if (t == NULL || e->arg_count == 0 || e->arg_count > t->key_count) {
        return false;
    }
    *ret = (struct rules_forgetter){.event = &e->facts, .table = t->index};
    for (uint32_t i = 0; i < e->arg_count; i++) {
        ret->arguments[i] = e->args[i].name;
    }
    return true;
}

bool rules_is_retention_event(struct bytes name)
{
    return bytes_has_prefix(name, bytes_text(FORGET_PREFIX)) ||
           bytes_has_prefix(name, bytes_text(SWEEP_PREFIX));
}

bool rules_family_is_personal(const struct rules_program *program, size_t family)
{
    require(family < program->family_count);
    const struct family *f = program->families[family];
    return f->key_count > 0 && f->keys[0].type->kind == TYPE_PARTY;
}

bool rules_sweeper(const struct rules_program *program, size_t table, struct rules_sweeper *ret)
{
    require(table < program->table_count);
    const size_t skip = strlen(SWEEP_PREFIX);
    for (size_t i = 0; i < program->event_count; i++) {
        const struct event *e = program->events[i];
        if (bytes_has_prefix(e->name, bytes_text(SWEEP_PREFIX)) && e->arg_count > 0 &&
            e->args[0].type->word_count == 1 && bytes_equal(e->args[0].name, bytes_text("kind")) &&
            own_table(program, bytes_of(e->name.data + skip, e->name.size - skip)) ==
                program->tables[table]) {
            *ret = (struct rules_sweeper){&e->facts, e->args[0].type->words[0]};
            return true;
        }
    }
    return false;
}

struct bytes rules_date_column(const struct rules_program *program, size_t table, size_t column)
{
    require(table < program->table_count);
    require(column < program->tables[table]->row->field_count);
    const struct field *f = &program->tables[table]->row->fields[column];
    return f->type->kind == TYPE_DATE || f->type->kind == TYPE_TIMESTAMP ? f->name : bytes_text("");
}

bool rules_table_is_personal(const struct rules_program *program, size_t table)
{
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    bool personal = rules_owners_in_fields(t);
    for (uint32_t i = 0; i < t->key_count; i++) {
        personal = personal || t->row->fields[i].type->kind == TYPE_PARTY;
    }
    return personal && !t->uses;
}
