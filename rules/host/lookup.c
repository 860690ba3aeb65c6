#include "rules/host/lookup.h"

#include "rules/model/compile.h"
#include "rules/model/program.h"

size_t rules_party_lookups(const struct rules_program *program, struct arena *a,
                           struct rules_lookup ret[RULES_LOOKUPS_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < program->table_count && count < RULES_LOOKUPS_MAX; i++) {
        const struct table *t = program->tables[i];
        if (t->uses || t->key_count == 0) {
            continue;
        }
        const struct type *first = t->row->fields[0].type;
        if (first->kind == TYPE_PARTY) {
            ret[count++] =
                (struct rules_lookup){false, arena_printf(a, "%.*s[", BYTES_ARG(t->name))};
        } else if (t->key_count > 1 && t->row->fields[1].type->kind == TYPE_PARTY) {
            for (uint32_t k = 0; k < first->word_count && count < RULES_LOOKUPS_MAX; k++) {
                ret[count++] = (struct rules_lookup){
                    false, arena_printf(a, "%.*s[\"%.*s\",", BYTES_ARG(t->name),
                                        BYTES_ARG(first->words[k]))};
            }
        }
    }
    for (size_t i = 0; i < program->family_count && count < RULES_LOOKUPS_MAX; i++) {
        const struct family *f = program->families[i];
        if (f->key_count == 1 && f->keys[0].type->kind == TYPE_PARTY) {
            ret[count++] =
                (struct rules_lookup){true, arena_printf(a, "%.*s[", BYTES_ARG(f->name))};
        }
    }
    return count;
}

bool rules_family_party_key(const struct rules_program *program, size_t family, size_t *ret)
{
    const struct family *f = program->families[family];
    for (size_t i = 0; i < f->key_count; i++) {
        if (f->keys[i].type->kind == TYPE_PARTY) {
            *ret = i;
            return true;
        }
    }
    return false;
}

bool rules_declares_party(const struct rules_program *program, struct bytes party)
{
    for (size_t i = 0; i < program->party_count; i++) {
        if (bytes_equal(program->parties[i]->text, party)) {
            return true;
        }
    }
    return false;
}

bool rules_import_has_layout(const struct rules_program *program, size_t table,
                             const struct rules_program *owner)
{
    const struct type *imported = program->tables[table]->row;
    const struct table *stored = program_table(owner, program->tables[table]->name);
    bool same = stored != NULL && imported->field_count <= stored->row->field_count;
    for (uint32_t i = imported->key_count; same && i < imported->field_count; i++) {
        same = bytes_equal(imported->fields[i].name, stored->row->fields[i].name);
    }
    return same;
}

struct bytes rules_role_name(const struct rules_program *program, size_t index)
{
    return index < program->party_count ? program->parties[index]->name : bytes_of(NULL, 0);
}

struct bytes rules_party_in_role(const struct rules_program *program, struct bytes role)
{
    for (size_t i = 0; i < program->party_count; i++) {
        if (bytes_equal(program->parties[i]->name, role)) {
            return program->parties[i]->text;
        }
    }
    return bytes_of(NULL, 0);
}

bool rules_has_term(const struct rules_program *program, struct bytes name)
{
    for (size_t i = 0; i < program->term_count; i++) {
        if (bytes_equal(program->terms[i]->name, name)) {
            return true;
        }
    }
    return false;
}

int32_t rules_term_since(const struct rules_program *program, struct bytes name, int32_t day)
{
    int32_t since = INT32_MIN;
    for (size_t i = 0; i < program->term_count; i++) {
        const struct term *t = program->terms[i];
        const bool wanted = bytes_equal(t->name, name);
        for (size_t k = 0; wanted && k < t->count && t->values[k].from <= day; k++) {
            since = t->values[k].from;
        }
    }
    return since;
}

struct bytes rules_term_text(const struct rules_program *program, struct bytes name, int32_t day)
{
    struct bytes text = bytes_text("");
    for (size_t i = 0; i < program->term_count; i++) {
        const struct term *t = program->terms[i];
        const bool wanted = bytes_equal(t->name, name) && type_is_text(t->type);
        for (size_t k = 0; wanted && k < t->count && t->values[k].from <= day; k++) {
            text = t->values[k].value.as.text;
        }
    }
    return text;
}

bool rules_term_is_false(const struct rules_program *program, struct bytes name, int32_t day)
{
    bool is_false = false;
    for (size_t i = 0; i < program->term_count; i++) {
        const struct term *t = program->terms[i];
        const bool wanted = bytes_equal(t->name, name) && t->type->kind == TYPE_BOOL;
        for (size_t k = 0; wanted && k < t->count && t->values[k].from <= day; k++) {
            is_false = !t->values[k].value.as.truth;
        }
    }
    return is_false;
}

int64_t rules_term_number(const struct rules_program *program, struct bytes name, int32_t day)
{
    int64_t number = 0;
    for (size_t i = 0; i < program->term_count; i++) {
        const struct term *t = program->terms[i];
        const bool wanted = bytes_equal(t->name, name) &&
                            (t->type->kind == TYPE_INT || t->type->kind == TYPE_AMOUNT ||
                             t->type->kind == TYPE_DURATION);
        for (size_t k = 0; wanted && k < t->count && t->values[k].from <= day; k++) {
            number = (int64_t)t->values[k].value.as.number;
        }
    }
    return number;
}
