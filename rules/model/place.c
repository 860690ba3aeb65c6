#include "rules/model/place.h"

#include <string.h>

#include "rules/model/canon.h"
#include "rules/model/json.h"

static struct bytes trim(struct bytes b)
{
    while (b.size > 0 && b.data[0] == ' ') {
        b = bytes_of(b.data + 1, b.size - 1);
    }
    while (b.size > 0 && b.data[b.size - 1] == ' ') {
        b.size--;
    }
    if (b.size >= 2 && b.data[0] == '"' && b.data[b.size - 1] == '"') {
        b = bytes_of(b.data + 1, b.size - 2);
    }
    return b;
}

static bool split_keys(struct bytes inside, struct rules_place *ret)
{
    size_t start = 0;
    bool quoted = false;
    for (size_t i = 0; i <= inside.size; i++) {
        bool end = i == inside.size;
        if (!end && inside.data[i] == '"') {
            quoted = !quoted;
        }
        if (!end && (quoted || inside.data[i] != ',')) {
            continue;
        }
        if (ret->count == RULES_KEYS_MAX) {
            return false;
        }
        ret->keys[ret->count++] = trim(bytes_of(inside.data + start, i - start));
        start = i + 1;
    }
    return !quoted;
}

static bool split_words(struct bytes text, struct rules_place *ret)
{
    *ret = (struct rules_place){.name = text};
    text = trim(text);
    const uint8_t *open = text.size == 0 ? NULL : memchr(text.data, '[', text.size);
    if (open == NULL) {
        ret->name = text;
        return text.size > 0;
    }
    size_t at = (size_t)(open - text.data);
    ret->name = trim(bytes_of(text.data, at));
    return text.data[text.size - 1] == ']' &&
           split_keys(bytes_of(text.data + at + 1, text.size - at - 2), ret);
}

static bool word_of(const struct raw *item, struct arena *arena, struct bytes *ret)
{
    switch (item->kind) {
    case RAW_TEXT:
        *ret = item->as.text;
        return true;
    case RAW_INT:
        *ret = bytes_text(arena_printf(arena, "%lld", (long long)item->as.number));
        return true;
    case RAW_BOOL:
        *ret = bytes_text(item->as.truth ? "true" : "false");
        return true;
    default:
        return false;
    }
}

static bool read_json(struct bytes text, struct arena *arena, struct rules_place *ret)
{
    struct raw list;
    if (json_parse(text, arena, &list) != NULL || list.as.list.count == 0 ||
        list.as.list.count > RULES_KEYS_MAX + 1 || list.as.list.items[0].kind != RAW_TEXT) {
        return false;
    }
    *ret = (struct rules_place){.name = list.as.list.items[0].as.text};
    for (; ret->count + 1 < list.as.list.count; ret->count++) {
        if (!word_of(&list.as.list.items[ret->count + 1], arena, &ret->keys[ret->count])) {
            return false;
        }
    }
    return true;
}

bool rules_place_read(struct bytes text, struct arena *arena, struct rules_place *ret)
{
    return text.size > 0 && text.data[0] == '[' ? read_json(text, arena, ret)
                                                : split_words(text, ret);
}

void rules_place_print(struct bytes name, const struct bytes *keys, size_t count, struct buf *out)
{
    buf_put_u8(out, '[');
    canon_put_string(out, name);
    for (size_t i = 0; i < count; i++) {
        buf_put_u8(out, ',');
        canon_put_string(out, keys[i]);
    }
    buf_put_u8(out, ']');
}
