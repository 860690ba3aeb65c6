#include "rules/access/owners.h"

#include "base/require.h"
#include "rules/model/canon.h"
#include "rules/model/program.h"

static void value_parties(const struct type *type, struct value v, const struct rules_owners *to)
{
    if (!v.present) {
        return;
    }
    switch (type->kind) {
    case TYPE_PARTY:
        to->on_party(to->ctx, v.as.text);
        break;
    case TYPE_RECORD:
        for (uint32_t i = 0; i < type->field_count; i++) {
            value_parties(type->fields[i].type, v.as.fields[i], to);
        }
        break;
    case TYPE_LIST:
        for (size_t i = 0; type->item != NULL && i < v.as.list.count; i++) {
            value_parties(type->item, v.as.list.items[i], to);
        }
        break;
    default:
        break;
    }
}

/* A view of a key's text, if it has no zero that would have to be read back. */
static bool plain_text(struct cursor *c, struct bytes *ret)
{
    const size_t left = cursor_left(c);
    const uint8_t *text = c->data + c->at;
    const uint8_t *zero = left < 2 ? NULL : memchr(text, 0, left - 1);
    if (zero == NULL || zero[1] != 0) {
        return false;
    }
    *ret = bytes_of(text, (size_t)(zero - text));
    c->at += ret->size + 2;
    return true;
}

/* The keys of a table or family with that prefix. */
static void components(const struct field *keys, uint32_t count, struct bytes rest,
                       const struct rules_owners *to)
{
    struct cursor c = cursor_of(rest);
    for (uint32_t i = 0; i < count && cursor_left(&c) > 0; i++) {
        struct value v = {.present = true};
        const bool sound = (type_is_text(keys[i].type) && plain_text(&c, &v.as.text)) ||
                           canon_read_key(&c, keys[i].type, to->arena, &v);
        require(sound); /* the language made it */
        if (keys[i].type->kind == TYPE_PARTY) {
            to->on_party(to->ctx, v.as.text);
        }
    }
}

void rules_owners_of_key(const struct rules_program *program, struct bytes key,
                         const struct rules_owners *to)
{
    require(program != NULL);
    for (size_t i = 0; i < program->family_count; i++) {
        const struct family *f = program->families[i];
        if (bytes_has_prefix(key, f->prefix)) {
            components(f->keys, f->key_count,
                       bytes_of(key.data + f->prefix.size, key.size - f->prefix.size), to);
            return;
        }
    }
    for (size_t i = 0; i < program->table_count; i++) {
        const struct table *t = program->tables[i];
        if (bytes_has_prefix(key, t->prefix)) {
            components(t->row->fields, t->key_count,
                       bytes_of(key.data + t->prefix.size, key.size - t->prefix.size), to);
            return;
        }
    }
}

bool rules_owners_in_fields(const struct table *t)
{
    for (uint32_t i = t->key_count; i < t->row->field_count; i++) {
        const struct type *type = t->row->fields[i].type;
        if (type->kind == TYPE_PARTY || type->kind == TYPE_RECORD || type->kind == TYPE_LIST) {
            return true;
        }
    }
    return false;
}

void rules_owners_of_change(const struct rules_program *program,
                            const struct rules_row_change *change, const struct rules_owners *to)
{
    require(program != NULL);
    require(change->table < program->table_count);
    const struct table *table = program->tables[change->table];
    const struct type *t = table->row;
    const size_t prefix = table->prefix.size;
    components(t->fields, t->key_count,
               bytes_of(change->key.data + prefix, change->key.size - prefix), to);
    if (!rules_owners_in_fields(table)) {
        return;
    }
    struct value *values = arena_new(to->arena, t->field_count, sizeof *values);
    struct cursor c = cursor_of(change->row);
    const bool sound = canon_read_row(&c, t, t, to->arena, values);
    require(sound); /* the language made it */
    for (uint32_t i = t->key_count; i < t->field_count; i++) {
        value_parties(t->fields[i].type, values[i], to);
    }
}

void rules_owners_of_stored(const struct rules_program *program, struct bytes key,
                            const struct bytes *row, const struct rules_owners *to)
{
    require(program != NULL);
    for (uint32_t i = 0; row != NULL && i < program->table_count; i++) {
        if (bytes_has_prefix(key, program->tables[i]->prefix)) {
            rules_owners_of_change(
                program, &(struct rules_row_change){.table = i, .key = key, .row = *row}, to);
            return;
        }
    }
    rules_owners_of_key(program, key, to);
}
