#include "rules/access/filter.h"

#include <string.h>

#include "base/require.h"
#include "rules/access/owners.h"
#include "rules/model/json.h"
#include "rules/model/program.h"

enum { SEEN_ARENA = 32 << 20 }; /* of one effect or row, read */

/* ---- what a party of theirs sees whole ---- */

bool rules_filter_allows_table(const struct rules_book *b, size_t table,
                               const struct rules_reader *who)
{
    const struct rules_rights *s = b->sight;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].tables[table] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return who->granted(who->ctx, b->program->tables[table]->name);
}

bool rules_filter_allows_family(const struct rules_book *b, size_t family,
                                const struct rules_reader *who)
{
    const struct rules_rights *s = b->sight;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].families[family] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return who->granted(who->ctx, b->program->families[family]->name);
}

bool rules_filter_allows_event(const struct rules_book *b, size_t event,
                               const struct rules_reader *who)
{
    const struct rules_rights *s = b->sight;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].events[event] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return false;
}

/* ---- what bears a party of theirs ---- */

static bool bears(const struct type *type, const struct raw *value, const struct rules_reader *who);

static bool fields_bear(const struct field *fields, uint32_t count, const struct raw *record,
                        const struct rules_reader *who)
{
    for (size_t i = 0; record->kind == RAW_RECORD && i < record->as.record.count; i++) {
        const struct raw_field *from = &record->as.record.fields[i];
        uint32_t k = 0;
        while (k < count && !bytes_equal(fields[k].name, from->name)) {
            k++;
        }
        if (k < count && bears(fields[k].type, &from->value, who)) {
            return true;
        }
    }
    return false;
}

static bool bears(const struct type *type, const struct raw *value, const struct rules_reader *who)
{
    switch (type->kind) {
    case TYPE_PARTY:
        return value->kind == RAW_TEXT && who->owns(who->ctx, value->as.text);
    case TYPE_RECORD:
        return fields_bear(type->fields, type->field_count, value, who);
    case TYPE_LIST:
        for (size_t i = 0; value->kind == RAW_LIST && i < value->as.list.count; i++) {
            if (type->item != NULL && bears(type->item, &value->as.list.items[i], who)) {
                return true;
            }
        }
        return false;
    default:
        return false;
    }
}

static bool keys_bear(const struct field *fields, uint32_t count, const struct raw *keys,
                      const struct rules_reader *who)
{
    for (uint32_t i = 0; keys->kind == RAW_LIST && i < count && i < keys->as.list.count; i++) {
        if (bears(fields[i].type, &keys->as.list.items[i], who)) {
            return true;
        }
    }
    return false;
}

struct finding {
    const struct rules_reader *who;
    bool found;
};

static void find_own(void *ctx, struct bytes party)
{
    struct finding *f = ctx;
    f->found = f->found || f->who->owns(f->who->ctx, party);
}

bool rules_filter_owns_account(const struct rules_program *program, struct bytes key,
                               const struct rules_reader *who)
{
    struct finding f = {.who = who};
    struct arena a;
    arena_init(&a, 1 << 20);
    rules_owners_of_key(program, key, &(struct rules_owners){find_own, &f, &a});
    arena_done(&a);
    return f.found;
}

bool rules_filter_owns_row(const struct rules_program *program, size_t table, struct bytes json,
                           const struct rules_reader *who)
{
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    struct arena a;
    struct raw row;
    bool found = false;
    arena_init(&a, SEEN_ARENA);
    if (json_parse(json, &a, &row) == NULL && row.kind == RAW_RECORD) {
        const struct raw *key = json_member(&row, "key");
        const struct raw *fields = json_member(&row, "row");
        found = (key != NULL && keys_bear(t->row->fields, t->key_count, key, who)) ||
                (fields != NULL && fields_bear(t->row->fields, t->row->field_count, fields, who));
    }
    arena_done(&a);
    return found;
}

/* ---- effects ---- */

struct effect {
    const struct rules_book *book;
    const struct rules_reader *who;
    const struct raw *parts; /* ["transfer","2",17,"wallet",["c01"],...] */
    size_t count;
};

static bool is_text(const struct effect *e, size_t part, const char *text)
{
    return part < e->count && e->parts[part].kind == RAW_TEXT &&
           bytes_equal(e->parts[part].as.text, bytes_text(text));
}

/* The family named by one part, with its keys in the next. */
static bool sees_account(const struct effect *e, size_t part)
{
    if (part + 1 >= e->count || e->parts[part].kind != RAW_TEXT) {
        return false;
    }
    const struct family *f = program_family(e->book->program, e->parts[part].as.text);
    return f != NULL && (rules_filter_allows_family(e->book, f->index, e->who) ||
                         keys_bear(f->keys, f->key_count, &e->parts[part + 1], e->who));
}

/* ["put",line,table,[keys],{fields}] and ["del",line,table,[keys]] */
static bool sees_row(const struct effect *e)
{
    if (e->count < 4 || e->parts[2].kind != RAW_TEXT) {
        return false;
    }
    const struct table *t = program_table(e->book->program, e->parts[2].as.text);
    return t != NULL && (rules_filter_allows_table(e->book, t->index, e->who) ||
                         keys_bear(t->row->fields, t->key_count, &e->parts[3], e->who) ||
                         (e->count > 4 &&
                          fields_bear(t->row->fields, t->row->field_count, &e->parts[4], e->who)));
}

/* Who holds one of two accounts sees a transfer, as the statement tells it. What is emitted or
 * scheduled belongs to the whole decision. */
static bool sees_effect(const struct effect *e)
{
    if (is_text(e, 0, "transfer")) {
        return sees_account(e, 3) || sees_account(e, 5);
    }
    if (is_text(e, 0, "issue") || is_text(e, 0, "retire")) {
        return sees_account(e, 3);
    }
    return (is_text(e, 0, "put") || is_text(e, 0, "del")) && sees_row(e);
}

size_t rules_filter_effects(const struct rules_book *b, struct bytes effects,
                            const struct rules_reader *who, struct buf *ret)
{
    struct bytes rest = effects.size > 0 ? bytes_of(effects.data + 1, effects.size - 1) : effects;
    size_t seen = 0;
    struct arena a;
    struct raw raw;
    arena_init(&a, SEEN_ARENA);
    buf_put_u8(ret, '[');
    for (struct bytes item = json_next_item(&rest); item.size > 0; item = json_next_item(&rest)) {
        struct effect e = {.book = b, .who = who};
        if (json_parse(item, &a, &raw) == NULL && raw.kind == RAW_LIST) {
            e.parts = raw.as.list.items;
            e.count = raw.as.list.count;
        }
        if (sees_effect(&e)) {
            buf_put_text(ret, seen++ == 0 ? "" : ",");
            buf_put_bytes(ret, item);
        }
        arena_reset(&a);
    }
    buf_put_u8(ret, ']');
    arena_done(&a);
    return seen;
}

bool rules_filter_effect_names(struct bytes effects, size_t part, struct bytes text)
{
    struct arena a;
    struct raw raw;
    arena_init(&a, SEEN_ARENA);
    bool named = json_parse(effects, &a, &raw) == NULL && raw.kind == RAW_LIST &&
                 raw.as.list.count == 1 && raw.as.list.items[0].kind == RAW_LIST &&
                 part < raw.as.list.items[0].as.list.count;
    if (named) {
        const struct raw *found = &raw.as.list.items[0].as.list.items[part];
        named = found->kind == RAW_TEXT && bytes_equal(found->as.text, text);
    }
    arena_done(&a);
    return named;
}
