#include "rules/access/filter.h"

#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/access/owners.h"
#include "rules/model/json.h"
#include "rules/model/program.h"

enum { SEEN_ARENA = 32 << 20 }; /* of one effect or row, read */

/* ---- what a party of theirs sees whole ---- */

bool rules_filter_allows_table(const struct rules_permissions *b, size_t table,
                               const struct rules_reader *who)
{
    const struct rules_rights *s = b->rights;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].tables[table] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return who->granted(who->ctx, b->program->tables[table]->name);
}

bool rules_filter_allows_family(const struct rules_permissions *b, size_t family,
                                const struct rules_reader *who)
{
    const struct rules_rights *s = b->rights;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].families[family] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return who->granted(who->ctx, b->program->families[family]->name);
}

bool rules_filter_allows_event(const struct rules_permissions *b, size_t event,
                               const struct rules_reader *who)
{
    const struct rules_rights *s = b->rights;
    for (size_t i = 0; i < s->viewer_count; i++) {
        if (s->viewers[i].events[event] && who->owns(who->ctx, s->viewers[i].party)) {
            return true;
        }
    }
    return false;
}

/* ---- what refers to a party of theirs ---- */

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

bool rules_filter_is_secret(const struct rules_permissions *b, const struct rules_subject *subject)
{
    if (b->rights->table_secret == NULL || subject->kind != RULES_SUBJECT_TABLE) {
        return false;
    }
    const struct table *t = program_table(b->program, subject->name);
    return t != NULL && b->rights->table_secret[t->index];
}

bool rules_filter_owns(const struct rules_permissions *b, const struct rules_item *item,
                       const struct rules_reader *who)
{
    const struct rules_program *program = b->program;
    if (rules_filter_is_secret(b, &item->subject)) {
        return false;
    }
    if (item->key.size > 0) {
        struct finding f = {.who = who};
        struct arena a;
        arena_init(&a, RULES_APPLY_ARENA_MAX);
        rules_owners_of_stored(program, item->key, item->stored.size > 0 ? &item->stored : NULL,
                               &(struct rules_owners){find_own, &f, &a});
        arena_done(&a);
        return f.found;
    }
    if (item->keys == NULL) {
        return false;
    }
    if (item->subject.kind == RULES_SUBJECT_ACCOUNT) {
        const struct family *f = program_family(program, item->subject.name);
        return f != NULL && keys_bear(f->keys, f->key_count, item->keys, who);
    }
    const struct table *t = program_table(program, item->subject.name);
    return t != NULL && (keys_bear(t->row->fields, t->key_count, item->keys, who) ||
                         (item->fields != NULL &&
                          fields_bear(t->row->fields, t->row->field_count, item->fields, who)));
}

bool rules_filter_allows_subject(const struct rules_permissions *b,
                                 const struct rules_subject *subject,
                                 const struct rules_reader *who)
{
    if (subject->kind == RULES_SUBJECT_ACCOUNT) {
        const struct family *f = program_family(b->program, subject->name);
        return f != NULL && rules_filter_allows_family(b, f->index, who);
    }
    const struct table *t =
        subject->kind == RULES_SUBJECT_TABLE ? program_table(b->program, subject->name) : NULL;
    return t != NULL && rules_filter_allows_table(b, t->index, who);
}

bool rules_filter_allows(const struct rules_permissions *b, const struct rules_item *item,
                         const struct rules_reader *who)
{
    return rules_filter_owns(b, item, who) || rules_filter_allows_subject(b, &item->subject, who) ||
           (b->policy != NULL && rules_policy_allows(b->policy, item, who->policy, NULL));
}

/* ---- effects ---- */

/* Where an effect names its items; 0: it has no such part. A schedule has none, so it belongs to
 * the whole decision. */
static const struct effect_form {
    const char *kind;
    enum rules_subject_kind subject;
    size_t name, keys, fields;
} FORMS[] = {
    {"put", RULES_SUBJECT_TABLE, 2, 3, 4},        {"del", RULES_SUBJECT_TABLE, 2, 3, 0},
    {"transfer", RULES_SUBJECT_ACCOUNT, 3, 4, 0}, {"transfer", RULES_SUBJECT_ACCOUNT, 5, 6, 0},
    {"issue", RULES_SUBJECT_ACCOUNT, 3, 4, 0},    {"retire", RULES_SUBJECT_ACCOUNT, 3, 4, 0},
    {"emit", RULES_SUBJECT_EMIT, 3, 0, 4},
};

enum { EFFECT_ITEMS_MAX = 2 };

static size_t effect_items(struct bytes json, struct arena *a,
                           struct rules_item ret[EFFECT_ITEMS_MAX])
{
    struct raw raw;
    size_t count = 0;
    if (json_parse(json, a, &raw) != NULL || raw.kind != RAW_LIST) {
        return 0;
    }
    const struct raw *parts = raw.as.list.items;
    for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS && count < EFFECT_ITEMS_MAX; i++) {
        const struct effect_form *form = &FORMS[i];
        if (form->keys < raw.as.list.count && form->fields < raw.as.list.count &&
            parts[0].kind == RAW_TEXT && bytes_equal(parts[0].as.text, bytes_text(form->kind)) &&
            parts[form->name].kind == RAW_TEXT) {
            ret[count++] = (struct rules_item){
                .subject = {.kind = form->subject, .name = parts[form->name].as.text},
                .keys = form->keys == 0 ? NULL : &parts[form->keys],
                .fields = form->fields == 0 ? NULL : &parts[form->fields],
            };
        }
    }
    return count;
}

size_t rules_filter_effects(const struct rules_permissions *b, struct bytes effects,
                            const struct rules_reader *who, struct buf *ret)
{
    struct bytes rest = effects.size > 0 ? bytes_of(effects.data + 1, effects.size - 1) : effects;
    size_t seen = 0;
    struct arena a;
    struct rules_item items[EFFECT_ITEMS_MAX];
    arena_init(&a, SEEN_ARENA);
    buf_put_u8(ret, '[');
    for (struct bytes item = json_next_item(&rest); item.size > 0; item = json_next_item(&rest)) {
        /* Either account's reader sees a transfer, as a statement shows it. */
        size_t left = effect_items(item, &a, items);
        while (left > 0 && !rules_filter_allows(b, &items[left - 1], who)) {
            left--;
        }
        if (left > 0) {
            buf_put_text(ret, seen++ == 0 ? "" : ",");
            buf_put_bytes(ret, item);
        }
        arena_reset(&a);
    }
    buf_put_u8(ret, ']');
    arena_done(&a);
    return seen;
}

void rules_filter_each_item(struct bytes effects, void *ctx,
                            void (*on_item)(void *ctx, const struct rules_item *item))
{
    struct bytes rest = effects.size > 0 ? bytes_of(effects.data + 1, effects.size - 1) : effects;
    struct rules_item items[EFFECT_ITEMS_MAX];
    struct arena a;
    arena_init(&a, SEEN_ARENA);
    for (struct bytes item = json_next_item(&rest); item.size > 0; item = json_next_item(&rest)) {
        const size_t count = effect_items(item, &a, items);
        for (size_t i = 0; i < count; i++) {
            on_item(ctx, &items[i]);
        }
        arena_reset(&a);
    }
    arena_done(&a);
}

static struct bytes text_of_part(const struct raw *effect, size_t part)
{
    const bool is_text = effect->kind == RAW_LIST && part < effect->as.list.count &&
                         effect->as.list.items[part].kind == RAW_TEXT;
    return is_text ? effect->as.list.items[part].as.text : bytes_text("");
}

bool rules_filter_effect_names(struct bytes effects, size_t part, struct bytes text)
{
    struct arena a;
    struct raw raw;
    arena_init(&a, SEEN_ARENA);
    bool named = text.size > 0 && json_parse(effects, &a, &raw) == NULL && raw.kind == RAW_LIST &&
                 raw.as.list.count > 0;
    for (size_t i = 0; named && i < raw.as.list.count; i++) {
        named = bytes_equal(text_of_part(&raw.as.list.items[i], part), text);
    }
    arena_done(&a);
    return named;
}

struct bytes rules_filter_effect_text(struct bytes effects, size_t index, size_t part,
                                      struct arena *a)
{
    struct raw raw;
    const bool exists =
        json_parse(effects, a, &raw) == NULL && raw.kind == RAW_LIST && index < raw.as.list.count;
    return exists ? text_of_part(&raw.as.list.items[index], part) : bytes_text("");
}
