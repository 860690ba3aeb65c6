#include "rules/access/owners_scan.h"

#include "base/require.h"
#include "rules/model/program.h"

struct scan {
    const uint8_t *at, *end;
    const struct rules_owners *to;
};

static bool take(struct scan *s, char c)
{
    const bool there = s->at < s->end && *s->at == (uint8_t)c;
    s->at += there;
    return there;
}

/* As it is written; empty: no text stands here. */
static inline struct bytes take_text(struct scan *s)
{
    if (!take(s, '"')) {
        return bytes_of(NULL, 0);
    }
    const uint8_t *from = s->at;
    const uint8_t *at = from;
    for (; at < s->end && *at != '"'; at++) {
        if (*at == '\\' && at + 1 < s->end) {
            at++;
        }
    }
    s->at = at + (at < s->end);
    return bytes_of(from, (size_t)(at - from));
}

/* Passes over what is left of a value, and the comma behind it. False: its list or record ends
 * instead, and is left. */
static inline __attribute__((always_inline)) bool next(struct scan *s)
{
    for (size_t depth = 0; s->at < s->end;) {
        const uint8_t c = *s->at;
        if (c == '"') {
            (void)take_text(s);
            continue;
        }
        s->at++;
        if (c == ',' && depth == 0) {
            return true;
        }
        if (c == '[' || c == '{') {
            depth++;
        } else if ((c == ']' || c == '}') && depth-- == 0) {
            break;
        }
    }
    return false;
}

static void scan_record(struct scan *s, const struct type *type);

static inline void scan_party(struct scan *s)
{
    const struct bytes party = take_text(s);
    if (party.size > 0) {
        s->to->on_party(s->to->ctx, party);
    }
}

/* As deep as the type is, not the text. */
static void scan_value(struct scan *s, const struct type *type)
{
    if (type->kind == TYPE_PARTY) {
        scan_party(s);
    } else if (type->kind == TYPE_RECORD) {
        scan_record(s, type);
    } else if (type->kind == TYPE_LIST && type->item != NULL) {
        for (bool more = take(s, '['); more; more = next(s)) {
            scan_value(s, type->item);
        }
    }
}

static void scan_record(struct scan *s, const struct type *type)
{
    for (bool more = take(s, '{'); more; more = next(s)) {
        const struct bytes name = take_text(s);
        uint32_t i = 0;
        while (i < type->field_count && !bytes_equal(type->fields[i].name, name)) {
            i++;
        }
        if (i < type->field_count && take(s, ':')) {
            scan_value(s, type->fields[i].type);
        }
    }
}

static void scan_keys(struct scan *s, const struct field *keys, uint32_t count)
{
    uint32_t i = 0;
    for (bool more = take(s, '['); more; more = next(s)) {
        if (i < count && keys[i++].type->kind == TYPE_PARTY) {
            scan_party(s);
        }
    }
}

/* Where only keys name parties: a row is read as far as the last of them. */
static void scan_first_keys(struct scan s, const struct field *keys, uint32_t count)
{
    for (uint32_t i = 0; i < count && (i == 0 ? take(&s, '[') : next(&s)); i++) {
        if (keys[i].type->kind == TYPE_PARTY) {
            scan_party(&s);
        }
    }
}

static void scan_row(struct scan s, const struct table *t)
{
    scan_keys(&s, t->row->fields, t->key_count);
    if (next(&s) && take_text(&s).size > 0 && take(&s, ':')) {
        scan_record(&s, t->row);
    }
}

void rules_owners_scan_rows(const struct rules_program *program, size_t table,
                            const struct bytes *json, size_t count, const struct rules_owners *to)
{
    const struct bytes head = bytes_text("{\"key\":");
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    const bool whole = rules_owners_in_fields(t);
    uint32_t keys = t->key_count;
    while (keys > 0 && t->row->fields[keys - 1].type->kind != TYPE_PARTY) {
        keys--;
    }
    for (size_t i = 0; i < count; i++) {
        if (!bytes_has_prefix(json[i], head)) {
            continue;
        }
        const struct scan s = {json[i].data + head.size, json[i].data + json[i].size, to};
        if (whole) {
            scan_row(s, t);
        } else {
            scan_first_keys(s, t->row->fields, keys);
        }
    }
}

/* ["transfer",clause,line,family,[keys],family,[keys],...], with one account "issue" and "retire";
 * ["put",line,table,[keys],{fields}], without fields "del". */
static void scan_effect(struct scan *s, const struct rules_program *program, const bool *secret)
{
    const struct bytes kind = take_text(s);
    const bool two = bytes_equal(kind, bytes_text("transfer"));
    const bool posts =
        two || bytes_equal(kind, bytes_text("issue")) || bytes_equal(kind, bytes_text("retire"));
    const bool writes =
        bytes_equal(kind, bytes_text("put")) || bytes_equal(kind, bytes_text("del"));
    const struct family *f = NULL;
    const struct table *t = NULL;
    for (size_t part = 1; next(s); part++) {
        if (f != NULL) {
            scan_keys(s, f->keys, f->key_count);
            f = NULL;
        } else if ((posts && part == 3) || (two && part == 5)) {
            f = program_family(program, take_text(s));
        } else if (writes && part == 2) {
            t = program_table(program, take_text(s));
            t = t != NULL && secret != NULL && secret[t->index] ? NULL : t;
        } else if (t != NULL && part == 3) {
            scan_keys(s, t->row->fields, t->key_count);
        } else if (t != NULL && part == 4 && rules_owners_in_fields(t)) {
            scan_record(s, t->row);
        }
    }
}

void rules_owners_scan_effects(const struct rules_program *program, const bool *secret,
                               struct bytes json, const struct rules_owners *to)
{
    require(program != NULL);
    if (json.size == 0) {
        return;
    }
    struct scan s = {json.data, json.data + json.size, to};
    for (bool more = take(&s, '['); more; more = next(&s)) {
        if (take(&s, '[')) {
            scan_effect(&s, program, secret);
        }
    }
}

static bool effect_posts(struct scan *s, struct bytes family, struct bytes keys)
{
    const struct bytes kind = take_text(s);
    const bool two = bytes_equal(kind, bytes_text("transfer"));
    const bool posts =
        two || bytes_equal(kind, bytes_text("issue")) || bytes_equal(kind, bytes_text("retire"));
    bool named = false;
    for (size_t part = 1; next(s); part++) {
        if (named && bytes_has_prefix(bytes_of(s->at, (size_t)(s->end - s->at)), keys)) {
            return true;
        }
        named = ((posts && part == 3) || (two && part == 5)) && bytes_equal(take_text(s), family);
    }
    return false;
}

bool rules_effects_post(struct bytes json, struct bytes family, struct bytes keys)
{
    if (json.size == 0) {
        return false;
    }
    struct scan s = {json.data, json.data + json.size, NULL};
    for (bool more = take(&s, '['); more; more = next(&s)) {
        if (take(&s, '[') && effect_posts(&s, family, keys)) {
            return true;
        }
    }
    return false;
}
