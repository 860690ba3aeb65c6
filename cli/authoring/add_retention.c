#include "cli/authoring/add_retention.h"

#include "base/limits.h"
#include "cli/authoring/addition.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/retention.h"

enum { SAMPLE_YEARS = 10 };

static void put_module(const struct addition *add, struct buf *out)
{
    const struct rules_program *p = add->file->program;
    if (program_term(p, bytes_text("keep_years")) == NULL) {
        buf_printf(out, "term keep_years: int = %d  // of a closed case; check before use\n",
                   SAMPLE_YEARS);
    }
    if (program_definition(p, bytes_text("today")) == NULL) {
        buf_printf(out, "define today(): date = day(now, \"%.*s\")\n", BYTES_ARG(add->zone));
    }
    buf_printf(out,
               "define may_forget(who: party): bool = who in [%s]\n"
               "define retention_years(kind: \"cases\"): int = keep_years\n"
               "define retention_least_days(): int = 0  // the longest that objections can take\n"
               "include retention(signers: %s, deciders: [%s], holders: [%s]) from clause %u\n",
               add->signer, add->signer, add->signer, add->signer, add->first_clause);
}

/* A commented `keep` with a period, if the table has keys and a day from which it could run. */
static void put_suggestion(const struct table *t, unsigned clause, struct buf *out)
{
    const struct field *fields = t->row->fields;
    const struct field *day = NULL;
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        day = fields[i].type->kind == TYPE_DATE && !fields[i].optional ? &fields[i] : day;
    }
    if (day == NULL || t->key_count == 0) {
        return;
    }
    buf_printf(out, "// keep %.*s[", BYTES_ARG(t->name));
    for (uint32_t i = 0; i < t->key_count; i++) {
        buf_printf(out, "%s%.*s", i == 0 ? "" : ", ", BYTES_ARG(fields[i].name));
    }
    buf_printf(out,
               "] {\n//   clause %u \"A closed row of %.*s is forgotten after its period\"\n"
               "//   since this.%.*s\n",
               clause, BYTES_ARG(t->name), BYTES_ARG(day->name));
    for (const struct field *f = fields; f < fields + t->row->field_count; f++) {
        if (f->type->kind == TYPE_PARTY) {
            buf_printf(out, "//   of this.%.*s", BYTES_ARG(f->name));
            if (f->optional) {
                buf_printf(out, " if has(this.%.*s)", BYTES_ARG(f->name));
            }
            buf_put_text(out, "\n");
        }
    }
    buf_put_text(out, "// }\n");
}

static void put_keeps(const struct addition *add, struct buf *out)
{
    enum { MODULE_CLAUSES = 3 };
    const struct rules_program *p = add->file->program;
    unsigned clause = add->first_clause + MODULE_CLAUSES;
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        if (!t->uses && !t->parameter) {
            buf_put_text(out, "\n");
            put_suggestion(t, clause++, out);
            buf_printf(out, "keep %.*s forever \"no period has been decided\"\n",
                       BYTES_ARG(t->name));
        }
    }
}

/* Where the line after the last declaration before the first test begins, since each `keep` must
 * stand above the tests. */
static size_t end_of_rules(struct bytes source, struct arena *a)
{
    struct source_tokens k = {0};
    size_t i = 0;
    if (failed(tokens_read(source, a, &k, NULL))) {
        return source.size;
    }
    while (i < k.count && tokens_test_end(&k, i) == 0) {
        i = tokens_skip(&k, i);
    }
    if (i == 0 || i == k.count) {
        return source.size;
    }
    size_t at = (size_t)k.at[i - 1].offset + k.at[i - 1].size;
    while (at < k.at[i].offset && source.data[at++] != '\n') {
    }
    return at;
}

static int add_to(const struct given *g, struct addition *add)
{
    const size_t at = end_of_rules(add->source, add->arena);
    struct buf out;
    if (program_table(add->file->program, bytes_text(RULES_FLOOR_TABLE)) != NULL) {
        return complain(EXIT_USAGE, "%s has a table " RULES_FLOOR_TABLE " already",
                        add->file->path);
    }
    buf_init_in(&out, add->arena, (size_t)4 * CONTRACT_BYTES_MAX);
    buf_put(&out, add->source.data, at);
    buf_put_text(&out, "\n");
    put_module(add, &out);
    put_keeps(add, &out);
    buf_put(&out, add->source.data + at, add->source.size - at);
    const int code = addition_write(g, add, buf_bytes(&out));
    if (code == EXIT_DONE) {
        complain(EXIT_DONE,
                 "note: it deletes nothing yet. Give each table its period or its reason, "
                 "as docs/reference/language/keep.md describes");
        complain(EXIT_DONE, "note: let everybody read retention_floor, floor_consent, hold_count, "
                            "retention_count and retention_sweep in its read policy");
    }
    return code;
}

int add_retention(const struct given *g)
{
    return addition_run(g, "the retention events", add_to);
}
