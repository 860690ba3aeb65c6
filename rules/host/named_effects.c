#include "rules/host/named_effects.h"

#include <string.h>

#include "rules/model/json.h"
#include "rules/model/program.h"

/* The parts after the kind. "from", "to" and "table" each take a name and its keys. */
static const struct form {
    const char *kind;
    const char *parts[7];
} FORMS[] = {
    {"transfer", {"clause", "line", "from", "to", "amount"}},
    {"issue", {"clause", "line", "to", "amount"}},
    {"retire", {"clause", "line", "from", "amount"}},
    {"emit", {"clause", "line", "name", "fields"}},
    {"schedule", {"clause", "line", "event", "args", "at", "legal"}},
    {"put", {"line", "table", "fields"}},
    {"del", {"line", "table"}},
};

/* Without its brackets or quotes. */
static struct bytes inside(struct bytes value)
{
    return value.size < 2 ? bytes_text("") : bytes_of(value.data + 1, value.size - 2);
}

static void put_keys(const struct field *keys, uint32_t count, struct bytes list, struct buf *out)
{
    struct bytes rest = inside(list);
    buf_put_text(out, ",\"keys\":{");
    for (uint32_t i = 0; i < count; i++) {
        buf_put_text(out, i == 0 ? "\"" : ",\"");
        buf_put_bytes(out, keys[i].name);
        buf_put_text(out, "\":");
        buf_put_bytes(out, json_next_item(&rest));
    }
    buf_put_u8(out, '}');
}

static void put_part(const struct rules_program *program, const char *name, struct bytes *rest,
                     struct buf *out)
{
    const struct bytes value = json_next_item(rest);
    const bool account = strcmp(name, "from") == 0 || strcmp(name, "to") == 0;
    const struct family *family = account ? program_family(program, inside(value)) : NULL;
    const struct table *table =
        strcmp(name, "table") == 0 ? program_table(program, inside(value)) : NULL;
    buf_printf(out, ",\"%s\":%s", name, family != NULL ? "{\"family\":" : "");
    buf_put_bytes(out, value);
    if (family != NULL) {
        put_keys(family->keys, family->key_count, json_next_item(rest), out);
        buf_put_u8(out, '}');
    } else if (table != NULL) {
        put_keys(table->row->fields, table->key_count, json_next_item(rest), out);
    }
}

static const struct form *find_form(struct bytes kind)
{
    for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS; i++) {
        if (bytes_equal(kind, bytes_text(FORMS[i].kind))) {
            return &FORMS[i];
        }
    }
    return NULL;
}

static void put_effect(const struct rules_program *program, struct bytes effect, struct buf *out)
{
    struct bytes rest = inside(effect);
    const struct bytes kind = json_next_item(&rest);
    const struct form *form = program == NULL ? NULL : find_form(inside(kind));
    if (form == NULL) {
        buf_put_text(out, "{\"kind\":\"governance\",\"name\":");
        buf_put_bytes(out, kind);
        buf_put_text(out, ",\"values\":[");
        buf_put_bytes(out, rest);
        buf_put_text(out, "]}");
        return;
    }
    buf_put_text(out, "{\"kind\":");
    buf_put_bytes(out, kind);
    for (size_t i = 0; form->parts[i] != NULL; i++) {
        put_part(program, form->parts[i], &rest, out);
    }
    buf_put_u8(out, '}');
}

void rules_named_effects(const struct rules_program *program, struct bytes effects, struct buf *ret)
{
    buf_put_u8(ret, '[');
    for (struct bytes rest = inside(effects); rest.size > 0 && !ret->overflow;) {
        put_effect(program, json_next_item(&rest), ret);
        buf_put_text(ret, rest.size > 0 ? "," : "");
    }
    buf_put_u8(ret, ']');
}
