#include "cli/authoring/stubs.h"

#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/utf8.h"
#include "cli/authoring/schema_show.h"

/* ---- names ---- */

static bool is_among(const char *words, struct bytes word)
{
    for (const char *at = words; (at = strchr(at, ' ')) != NULL; at++) {
        if (strncmp(at + 1, (const char *)word.data, word.size) == 0 && at[1 + word.size] == ' ') {
            return true;
        }
    }
    return false;
}

const char *stubs_name(const struct stubs *g, struct bytes name, const char *reserved)
{
    struct bytes stem = name;
    while (stem.size > 1 && stem.data[stem.size - 1] == '_') {
        stem.size--;
    }
    return arena_printf(g->arena, "%.*s%s", BYTES_ARG(name), is_among(reserved, stem) ? "_" : "");
}

/* "solar.roquefort" and "pay_in" become "SolarRoquefort" and "PayIn". */
static const char *capitalised(struct bytes name, const char *suffix, struct arena *a)
{
    char *text = arena_new(a, name.size + 1, 1);
    size_t size = 0;
    bool first = true;
    for (size_t i = 0; i < name.size; i++) {
        const char c = (char)name.data[i];
        if (c != '.' && c != '_') {
            text[size++] = (char)(first && c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
        }
        first = c == '.' || c == '_';
    }
    const bool begins = text[0] >= 'A' && text[0] <= 'Z'; /* a contract may be called _1 */
    return arena_printf(a, "%s%s%s", begins ? "" : "Contract", text, suffix);
}

/* The names of a module's types. */
struct scope {
    const char *reserved;
    const char **names;
    size_t count;
};

/* The name that is wished, or else the first that is free with a number behind it. */
static const char *claim(struct scope *s, const char *wish, struct arena *a)
{
    const char *name =
        is_among(s->reserved, bytes_text(wish)) ? arena_printf(a, "%s_", wish) : wish;
    for (size_t i = 0, number = s->count; i < s->count;) {
        if (strcmp(s->names[i++], name) == 0) {
            name = arena_printf(a, "%s_%zu", wish, number++);
            i = 0;
        }
    }
    return s->names[s->count++] = name;
}

static size_t record_index(const struct schema_reply *s, struct bytes name)
{
    size_t i = 0;
    while (i < s->record_count && !bytes_equal(s->records[i].name, name)) {
        i++;
    }
    require(i < s->record_count);
    return i;
}

static void mark_records(const struct schema_reply *s, struct schema_fields fields, bool *marks)
{
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_type *t = &fields.at[i].type;
        while (t->kind == SCHEMA_LIST) {
            t = t->item;
        }
        if (t->kind == SCHEMA_RECORD) {
            marks[record_index(s, t->record)] = true;
        }
    }
}

/* Which records stand in rows. A record uses only those before it. */
static const bool *records_read(const struct schema_reply *s, struct arena *a)
{
    bool *read = arena_new(a, s->record_count + 1, sizeof *read);
    for (size_t i = 0; i < s->table_count; i++) {
        mark_records(s, s->tables[i].fields, read);
    }
    for (size_t i = s->record_count; i-- > 0;) {
        if (read[i]) {
            mark_records(s, s->records[i].fields, read);
        }
    }
    return read;
}

struct stubs stubs_begin(const struct schema_reply *s, const char *reserved, struct arena *a,
                         struct buf *out)
{
    const size_t most = 1 + 2 * s->record_count + s->table_count + s->event_count;
    struct scope scope = {reserved, arena_new(a, most, sizeof(char *)), 0};
    const bool governs = bytes_equal(s->contract.name, bytes_text("ledger")); /* Ledger is taken */
    struct stubs g = {
        .schema = s,
        .arena = a,
        .out = out,
        .contract = claim(&scope, governs ? "Governance" : capitalised(s->contract.name, "", a), a),
        .records = {arena_new(a, most, sizeof(char *)), arena_new(a, most, sizeof(char *))},
        .rows = arena_new(a, most, sizeof(char *)),
        .arguments = arena_new(a, most, sizeof(char *)),
    };
    const bool *read = records_read(s, a);
    for (size_t i = 0; i < s->record_count; i++) {
        g.records[STUBS_TAKEN][i] = claim(&scope, arena_text(a, s->records[i].name), a);
    }
    for (size_t i = 0; i < s->table_count; i++) {
        g.rows[i] = claim(&scope, capitalised(s->tables[i].name, "Row", a), a);
    }
    for (size_t i = 0; i < s->event_count; i++) {
        g.arguments[i] = claim(&scope, capitalised(s->events[i].name, "Args", a), a);
    }
    for (size_t i = 0; i < s->record_count; i++) {
        if (read[i]) {
            const char *wish = arena_printf(a, "%.*sValue", BYTES_ARG(s->records[i].name));
            g.records[STUBS_READ][i] = claim(&scope, wish, a);
        }
    }
    return g;
}

const char *stubs_record(const struct stubs *g, struct bytes record, enum stubs_way way)
{
    const char *name = g->records[way][record_index(g->schema, record)];
    require(name != NULL);
    return name;
}

size_t stubs_count_optional(struct schema_fields fields)
{
    size_t count = 0;
    for (size_t i = 0; i < fields.count; i++) {
        count += fields.at[i].optional;
    }
    return count;
}

bool stubs_is_callable(const struct schema_event *e)
{
    return e->signers.kind != SCHEMA_BY_CLOCK && e->signers.kind != SCHEMA_BY_VOTE;
}

/* ---- texts ---- */

/* The octets of a character that source code should not hold as it is, else 0; and its number. */
static size_t unprintable(struct bytes rest, unsigned *ret_code)
{
    const uint8_t *c = rest.data;
    const size_t size = c[0] < 0x20 || c[0] == 0x7F ? 1 : utf8_misleading(rest);
    *ret_code = size == 3   ? (c[0] & 0x0FU) << 12 | (c[1] & 0x3FU) << 6 | (c[2] & 0x3FU)
                : size == 2 ? (c[0] & 0x1FU) << 6 | (c[1] & 0x3FU)
                            : c[0];
    return size;
}

void stubs_put_literal(struct buf *out, struct bytes text)
{
    buf_put_text(out, "\"");
    for (size_t i = 0; i < text.size;) {
        unsigned code = 0;
        const size_t size = unprintable(bytes_of(text.data + i, text.size - i), &code);
        if (size > 0) {
            buf_printf(out, "\\u%04x", code);
            i += size;
        } else {
            buf_put_text(out, code == '"' || code == '\\' ? "\\" : "");
            buf_put_u8(out, text.data[i++]);
        }
    }
    buf_put_text(out, "\"");
}

void stubs_put_doc(const struct stubs *g, struct bytes text, const char *margin)
{
    const bool comment = strchr(margin, '*') != NULL;
    const int blank_line = comment ? (int)strlen(margin) - 1 : 0;
    for (size_t i = 0; i < text.size;) {
        unsigned code = 0;
        const size_t size = unprintable(bytes_of(text.data + i, text.size - i), &code);
        const uint8_t before = i == 0 ? '\n' : text.data[i - 1];
        if (before == '\n') {
            buf_printf(g->out, "%.*s", code == '\n' ? blank_line : (int)strlen(margin), margin);
        }
        const bool escaped =
            comment ? code == '/' && before == '*' : code == '\\' || (code == '"' && before == '"');
        buf_put_text(g->out, escaped ? "\\" : "");
        buf_put_u8(g->out, size == 0 || code == '\n' ? text.data[i] : (uint8_t)' ');
        i += size == 0 ? 1 : size;
    }
}

struct bytes stubs_event_doc(const struct stubs *g, const struct schema_event *e)
{
    struct buf doc;
    buf_init_in(&doc, g->arena, GRPC_MESSAGE_BYTES_MAX);
    for (size_t i = 0; i < e->clause_count; i++) {
        buf_printf(&doc, "Clause %.*s: ", BYTES_ARG(e->clauses[i].number));
        buf_put_bytes(&doc, e->clauses[i].title);
        buf_put_text(&doc, "\n");
    }
    if (e->clause_count == 0 && e->title.size > 0) {
        buf_printf(&doc, "%.*s\n", BYTES_ARG(e->title));
    }
    buf_put_text(&doc, doc.size > 0 ? "\nSigned by " : "Signed by ");
    schema_put_signers(&doc, &e->signers);
    buf_put_text(&doc, "; dated ");
    schema_put_legal_date(&doc, &e->legal_date);
    buf_put_text(&doc, ".\n");
    for (size_t i = 0; i < e->arguments.count; i++) {
        const struct schema_field *f = &e->arguments.at[i];
        buf_printf(&doc, "%s- %.*s%s: ", i == 0 ? "\n" : "", BYTES_ARG(f->name),
                   f->optional ? "?" : "");
        schema_put_type(&doc, &f->type);
        buf_put_text(&doc, "\n");
    }
    return buf_bytes(&doc);
}

struct bytes stubs_contract_doc(const struct stubs *g)
{
    const struct contract_info *c = &g->schema->contract;
    struct buf doc;
    buf_init_in(&doc, g->arena, GRPC_MESSAGE_BYTES_MAX);
    schema_put_heading(&doc, c);
    buf_put_text(&doc, c->title.size > 0 ? ": " : "");
    buf_put_bytes(&doc, c->title);
    buf_put_text(&doc, "\n");
    return buf_bytes(&doc);
}
