/* Keys and rows between people and the store. */
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/utf8.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/json.h"
#include "rules/model/place.h"

/* ---- names written by people: wallet[c01], supply[2026-07-01, hall] ---- */

static err put_words(const struct rules_place *w, const struct field *fields, struct buf *out,
                     struct errtext *reterr)
{
    for (uint32_t i = 0; i < w->count; i++) {
        struct arena arena;
        struct value v = {0};
        arena_init(&arena, 1 << 20);
        bool ok = w->keys[i].size <= (size_t)2 * RULES_TEXT_MAX && /* bytes, in hexadecimal */
                  utf8_valid(w->keys[i]) &&
                  input_read_word(w->keys[i], fields[i].type, NULL, &arena, &v);
        if (ok) {
            canon_put_key(out, fields[i].type, v);
        }
        arena_done(&arena);
        if (!ok) {
            struct buf type;
            buf_init(&type, 4096);
            type_print(fields[i].type, NULL, &type);
            err e = err_fail(reterr, ERR_INVALID, "the key '%.*s' is %.*s; '%.*s' is not",
                             BYTES_ARG(fields[i].name), (int)type.size, (const char *)type.data,
                             (int)(w->keys[i].size < 80 ? w->keys[i].size : 80),
                             (const char *)w->keys[i].data);
            buf_done(&type);
            return e;
        }
    }
    return err_ok();
}

static err account_key(const struct rules_program *program, const struct rules_place *w,
                       bool prefix, struct buf *ret_key, size_t *ret_family, struct errtext *reterr)
{
    const struct family *f = program_family(program, w->name);
    if (f == NULL) {
        return err_fail(reterr, ERR_INVALID, "%.*s has no account '%.*s'",
                        BYTES_ARG(program->facts.contract), BYTES_ARG(w->name));
    }
    if (prefix ? w->count > f->key_count : w->count != f->key_count) {
        return err_fail(reterr, ERR_INVALID, "the account '%.*s' has %u keys, not %u",
                        BYTES_ARG(f->name), f->key_count, w->count);
    }
    size_t start = ret_key->size;
    buf_put_bytes(ret_key, f->prefix);
    err e = put_words(w, f->keys, ret_key, reterr);
    if (failed(e)) {
        ret_key->size = start;
        return e;
    }
    *ret_family = f->index;
    return e;
}

static err read_account(const struct rules_program *program, struct bytes text, bool prefix,
                        struct buf *ret_key, size_t *ret_family, struct errtext *reterr)
{
    require(program != NULL);
    require(ret_key != NULL);
    struct rules_place w;
    struct arena arena;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    err e = rules_place_read(text, &arena, &w)
                ? account_key(program, &w, prefix, ret_key, ret_family, reterr)
                : err_fail(reterr, ERR_INVALID,
                           "an account is written as name[key, key], or in JSON as "
                           "[\"name\", \"key\", \"key\"]");
    arena_done(&arena);
    return e;
}

err rules_account_key(const struct rules_program *program, struct bytes text, struct buf *ret_key,
                      size_t *ret_family, struct errtext *reterr)
{
    return read_account(program, text, false, ret_key, ret_family, reterr);
}

err rules_account_prefix(const struct rules_program *program, struct bytes text,
                         struct buf *ret_prefix, struct errtext *reterr)
{
    size_t family = 0;
    return read_account(program, text, true, ret_prefix, &family, reterr);
}

static err row_prefix(const struct rules_program *program, const struct rules_place *w,
                      struct buf *ret_prefix, size_t *ret_table, struct errtext *reterr)
{
    const struct table *t = program_table(program, w->name);
    if (t == NULL) {
        return err_fail(reterr, ERR_INVALID, "%.*s has no table '%.*s'",
                        BYTES_ARG(program->facts.contract), BYTES_ARG(w->name));
    }
    if (w->count > t->key_count) {
        return err_fail(reterr, ERR_INVALID, "the table '%.*s' has %u keys, not %u",
                        BYTES_ARG(t->name), t->key_count, w->count);
    }
    size_t start = ret_prefix->size;
    buf_put_bytes(ret_prefix, t->prefix);
    err e = put_words(w, t->row->fields, ret_prefix, reterr);
    if (failed(e)) {
        ret_prefix->size = start;
        return e;
    }
    *ret_table = t->index;
    return e;
}

err rules_row_prefix(const struct rules_program *program, struct bytes text, struct buf *ret_prefix,
                     size_t *ret_table, struct errtext *reterr)
{
    require(program != NULL);
    require(ret_prefix != NULL);
    struct rules_place w;
    struct arena arena;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    err e = rules_place_read(text, &arena, &w)
                ? row_prefix(program, &w, ret_prefix, ret_table, reterr)
                : err_fail(reterr, ERR_INVALID,
                           "rows are written as table or table[key, key], or in JSON as "
                           "[\"table\", \"key\", \"key\"]");
    arena_done(&arena);
    return e;
}

/* ---- from the store ---- */

struct shape {
    const struct field *fields;
    uint32_t count;
    struct bytes components;
};

/* The table or family to which a key belongs. */
static bool find_shape(const struct rules_program *p, struct bytes key, struct shape *ret,
                       const struct family **ret_family)
{
    for (size_t i = 0; i < p->family_count; i++) {
        const struct family *f = p->families[i];
        if (bytes_has_prefix(key, f->prefix)) {
            *ret_family = f;
            *ret = (struct shape){f->keys, f->key_count,
                                  bytes_of(key.data + f->prefix.size, key.size - f->prefix.size)};
            return true;
        }
    }
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        if (bytes_has_prefix(key, t->prefix)) {
            *ret_family = NULL;
            *ret = (struct shape){t->row->fields, t->key_count,
                                  bytes_of(key.data + t->prefix.size, key.size - t->prefix.size)};
            return true;
        }
    }
    return false;
}

static bool read_components(const struct shape *s, struct arena *arena, struct value *ret)
{
    struct cursor c = cursor_of(s->components);
    for (uint32_t i = 0; i < s->count; i++) {
        if (!canon_read_key(&c, s->fields[i].type, arena, &ret[i])) {
            return false;
        }
    }
    return cursor_done(&c);
}

/* The key values as JSON, without quotes around texts. */
static void put_plain(struct buf *out, const struct rules_registry *r, const struct type *t,
                      struct value v)
{
    struct buf json;
    buf_init(&json, (size_t)8 * RULES_TEXT_MAX);
    canon_put_value(&json, r, t, v);
    bool quoted = json.size >= 2 && json.data[0] == '"';
    buf_put(out, json.data + quoted, json.size - 2 * (size_t)quoted);
    buf_done(&json);
}

static void put_account(const struct rules_program *p, const struct family *f,
                        const struct value *keys, struct buf *out)
{
    buf_put_bytes(out, f->name);
    for (uint32_t i = 0; i < f->key_count; i++) {
        buf_put_text(out, i == 0 ? "[" : ", ");
        put_plain(out, p->env.registry, f->keys[i].type, keys[i]);
    }
    buf_put_text(out, f->key_count > 0 ? "]" : "");
}

err rules_account_print(const struct rules_program *program, struct bytes key, struct buf *out,
                        size_t *ret_family)
{
    require(program != NULL);
    require(out != NULL);
    for (size_t i = 0; i < program->family_count; i++) {
        const struct family *f = program->families[i];
        if (bytes_equal(key, f->issuance)) {
            buf_put_bytes(out, f->name);
            buf_put_text(out, " (issued)");
            *ret_family = i;
            return err_ok();
        }
    }
    struct shape s;
    const struct family *f = NULL;
    struct value keys[RULES_KEYS_MAX];
    if (!find_shape(program, key, &s, &f) || f == NULL) {
        return (err){ERR_INVALID};
    }
    struct arena arena;
    arena_init(&arena, 1 << 20);
    bool ok = s.components.size < (64 << 10) && read_components(&s, &arena, keys);
    if (ok) {
        put_account(program, f, keys, out);
        *ret_family = f->index;
    }
    arena_done(&arena);
    return ok ? err_ok() : (err){ERR_INVALID};
}

bool rules_account_exact(const struct rules_program *program, size_t family, struct bytes key,
                         struct bytes printed, struct buf *out)
{
    require(family < program->family_count);
    const struct family *f = program->families[family];
    size_t marks = 0;
    for (size_t i = 0; i < printed.size; i++) {
        marks += printed.data[i] == ',' || printed.data[i] == ' ' || printed.data[i] == '\\';
    }
    if (printed.data[printed.size - 1] != ']' || marks == (size_t)2 * (f->key_count - 1)) {
        return false;
    }
    buf_put_u8(out, '[');
    canon_put_string(out, f->name);
    const size_t bracket = out->size;
    err e = rules_key_print(program, key, out);
    require(!failed(e)); /* it was printed */
    if (!out->overflow) {
        out->data[bracket] = ',';
    }
    return true;
}

err rules_key_print(const struct rules_program *program, struct bytes key, struct buf *out)
{
    require(program != NULL);
    require(out != NULL);
    struct shape s;
    const struct family *f = NULL;
    struct value keys[RULES_KEYS_MAX];
    if (!find_shape(program, key, &s, &f)) {
        return (err){ERR_INVALID};
    }
    struct arena arena;
    arena_init(&arena, 1 << 20);
    bool ok = s.components.size < (64 << 10) && read_components(&s, &arena, keys);
    if (ok) {
        canon_put_keys(out, program->env.registry, s.fields, keys, s.count);
    }
    arena_done(&arena);
    return ok ? err_ok() : (err){ERR_INVALID};
}

err rules_row_print(const struct rules_program *program, size_t table, struct bytes row,
                    struct buf *out)
{
    require(program != NULL);
    require(table < program->table_count);
    const struct type *t = program->tables[table]->row;
    struct arena arena;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    struct value *values = arena_new(&arena, t->field_count, sizeof *values);
    struct cursor c = cursor_of(row);
    bool ok = canon_read_row(&c, t, t, &arena, values);
    if (ok) {
        canon_put_fields(out, program->env.registry, t->fields + t->key_count,
                         values + t->key_count, t->field_count - t->key_count);
    }
    arena_done(&arena);
    return ok ? err_ok() : (err){ERR_INVALID};
}

/* "key: ..." or "row: ..." is why, or NULL. */
static const char *parse_parts(const struct rules_program *p, const struct type *t,
                               const struct raw *row, struct arena *arena, struct value *ret)
{
    const struct raw *keys = row->kind == RAW_RECORD ? json_member(row, "key") : NULL;
    const struct raw *fields = row->kind == RAW_RECORD ? json_member(row, "row") : NULL;
    if (keys == NULL || fields == NULL || keys->kind != RAW_LIST || fields->kind != RAW_RECORD ||
        keys->as.list.count != t->key_count) {
        return "no row of this table";
    }
    for (uint32_t i = 0; i < t->key_count; i++) {
        const char *why = input_validate_one(&keys->as.list.items[i], t->fields[i].type,
                                             p->env.registry, "key", arena, &ret[i]);
        if (why != NULL) {
            return why;
        }
    }
    return input_validate(fields, t->fields + t->key_count, t->field_count - t->key_count,
                          p->env.registry, "row", arena, ret + t->key_count);
}

err rules_row_parse(const struct rules_program *program, size_t table, struct bytes json,
                    struct buf *ret_key, struct buf *ret_row, struct errtext *reterr)
{
    require(program != NULL);
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    struct arena arena;
    struct raw raw;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    struct value *values = arena_new(&arena, t->row->field_count, sizeof *values);
    const char *why = json_parse(json, &arena, &raw);
    why = why == NULL ? parse_parts(program, t->row, &raw, &arena, values) : why;
    if (why == NULL) {
        buf_put_bytes(ret_key, t->prefix);
        for (uint32_t i = 0; i < t->key_count; i++) {
            canon_put_key(ret_key, t->row->fields[i].type, values[i]);
        }
        canon_put_row(ret_row, t->row, values);
    }
    err e = why == NULL ? err_ok() : err_fail(reterr, ERR_INVALID, "%s", why);
    arena_done(&arena);
    return e;
}
