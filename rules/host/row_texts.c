#include "rules/host/row_texts.h"

#include "rules/model/canon.h"

/* Recursion follows the type, whose nesting the parser limits. */
static bool has_texts(const struct type *t)
{
    if (t->kind == TYPE_LIST) {
        return has_texts(t->item);
    }
    for (uint32_t i = t->key_count; t->kind == TYPE_RECORD && i < t->field_count; i++) {
        if (has_texts(t->fields[i].type)) {
            return true;
        }
    }
    return type_is_text(t) || t->kind == TYPE_DURATION;
}

bool row_shape_of(const struct rules_program *program, struct bytes table, struct row_shape *ret)
{
    const struct table *t = program_table(program, table);
    if (t == NULL) {
        return false;
    }
    *ret = (struct row_shape){.program = program,
                              .table = t->index,
                              .prefix = t->prefix,
                              .field_texts = has_texts(t->row)};
    for (uint32_t i = 0; i < t->key_count; i++) {
        const struct type *key = t->row->fields[i].type;
        ret->name_first |= i == 0 && (key->kind == TYPE_STRING || key->kind == TYPE_PARTY);
        ret->time_first |= i == 0 && key->kind == TYPE_TIMESTAMP;
        ret->by_identifier = t->key_count == 1 && key->kind == TYPE_STRING && key->words == NULL;
        ret->key_texts |= has_texts(key);
    }
    return true;
}

static void put_texts(const struct rules_program *program, const struct type *t, union datum v,
                      struct buf *out)
{
    if (!has_texts(t)) {
        return;
    }
    if (t->kind == TYPE_LIST) {
        for (size_t i = 0; i < v.list.count; i++) {
            put_texts(program, t->item, v.list.items[i].as, out);
        }
    } else if (t->kind == TYPE_RECORD) {
        for (uint32_t i = t->key_count; i < t->field_count; i++) {
            if (v.fields[i].present) {
                put_texts(program, t->fields[i].type, v.fields[i].as, out);
            }
        }
    } else {
        canon_put_datum(out, program->env.registry, t, v);
        buf_put_u8(out, 0);
    }
}

void row_texts_of_key(const struct row_shape *shape, struct bytes key, struct arena *scratch,
                      struct buf *out)
{
    const struct table *t = shape->program->tables[shape->table];
    struct cursor c = cursor_of(key);
    (void)cursor_bytes(&c, t->prefix.size);
    for (uint32_t i = 0; i < t->key_count; i++) {
        struct value v = {0};
        if (!canon_read_key(&c, t->row->fields[i].type, scratch, &v)) {
            return;
        }
        put_texts(shape->program, t->row->fields[i].type, v.as, out);
    }
}

void row_texts_of_fields(const struct row_shape *shape, struct bytes row, struct arena *scratch,
                         struct buf *out)
{
    const struct type *t = shape->program->tables[shape->table]->row;
    struct value *values = arena_new(scratch, t->field_count, sizeof *values);
    struct cursor c = cursor_of(row);
    (void)canon_read_row(&c, t, t, scratch, values);
    put_texts(shape->program, t, (union datum){.fields = values}, out);
}
