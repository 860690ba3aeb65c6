#include "cli/authoring/add_retention.h"

#include "base/limits.h"
#include "cli/authoring/add_bank_retention.h"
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
    buf_printf(
        out,
        "// Who may delete. Named in `may_forget` itself, they would read all that is examined.\n"
        "define custodians(): list<party, max 8> = [%s]\n"
        "define may_forget(who: party): bool = who in custodians()\n"
        "define retention_years(kind: \"cases\"): int = keep_years\n"
        "define retention_least_days(): int = 0  // the longest that objections can take\n"
        "include retention(signers: %s, deciders: [%s], holders: [%s])\n"
        "    from clause %u with holds\n",
        add->signer, add->signer, add->signer, add->signer, add->first_clause);
}

/* `// WORDS this.FIELD`, under the condition that an optional field is there. */
static void put_item(const char *words, const struct field *f, struct buf *out)
{
    buf_printf(out, "//   %s this.%.*s", words, BYTES_ARG(f->name));
    if (f->optional) {
        buf_printf(out, " if has(this.%.*s)", BYTES_ARG(f->name));
    }
    buf_put_text(out, "\n");
}

/* They keep too much rather than too little: a row is open while any of its dates is missing. */
static void put_sections(const struct field *fields, const struct field *end, struct buf *out)
{
    for (const struct field *f = fields; f < end; f++) {
        if (f->type->kind == TYPE_DATE) {
            put_item("since", f, out);
        }
    }
    for (const struct field *f = fields; f < end; f++) {
        const bool is_list = f->type->kind == TYPE_LIST;
        if ((is_list ? f->type->item : f->type)->kind == TYPE_PARTY) {
            put_item(is_list ? "of each" : "of", f, out);
        }
    }
    for (const struct field *f = fields; f < end; f++) {
        if (f->type->kind == TYPE_DATE && f->optional) {
            buf_printf(out, "//   while !has(this.%.*s)\n", BYTES_ARG(f->name));
        }
    }
    buf_put_text(out, "//   // Incomplete: add a `while` for all that keeps a row open, such as a "
                      "debt.\n");
}

/* A commented `keep` with a period, if the table has keys and a day from which it could run. */
static void put_suggestion(const struct table *t, unsigned clause, struct buf *out)
{
    const struct field *fields = t->row->fields;
    bool has_day = false;
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        has_day = has_day || fields[i].type->kind == TYPE_DATE;
    }
    if (!has_day || t->key_count == 0) {
        return;
    }
    buf_printf(out, "// keep %.*s[", BYTES_ARG(t->name));
    for (uint32_t i = 0; i < t->key_count; i++) {
        buf_printf(out, "%s%.*s", i == 0 ? "" : ", ", BYTES_ARG(fields[i].name));
    }
    buf_printf(out, "] {\n//   clause %u \"A closed row of %.*s is forgotten after its period\"\n",
               clause, BYTES_ARG(t->name));
    put_sections(fields, fields + t->row->field_count, out);
    buf_put_text(out, "// }\n");
}

/* The index of the next `KEYWORD NAME` from i on, or the count. */
static size_t find_declaration(const struct source_tokens *k, size_t i, const char *keyword,
                               const char *name)
{
    while (i < k->count && !(token_is(&k->at[i], keyword) && token_is(&k->at[i + 1], name))) {
        i = tokens_skip(k, i);
    }
    return i;
}

/* `debt` is NULL unless the source includes the module `bank` or `bank_wallet`. */
static struct bank_choice find_bank(const struct addition *add)
{
    const struct source_tokens *k = &add->tokens;
    const struct rules_program *p = add->file->program;
    const size_t wallet = find_declaration(k, 0, "include", "bank_wallet");
    const size_t at = wallet < k->count ? wallet : find_declaration(k, 0, "include", "bank");
    struct bank_choice bank = {.collects = program_table(p, bytes_text("bank_asked")) != NULL,
                               .writes_off =
                                   program_definition(p, bytes_text("bank_written_off")) != NULL};
    const size_t end = at < k->count ? tokens_skip(k, at + 2) : at;
    for (size_t i = at; i < end; i++) {
        if (token_is(&k->at[i], wallet < k->count ? "wallet" : "debt") &&
            token_is(&k->at[i + 1], ":")) {
            bank.debt = arena_text(add->arena, k->at[i + 2].text);
        }
    }
    return bank;
}

static void put_keeps(const struct addition *add, struct bank_choice bank, struct buf *out)
{
    enum { MODULE_CLAUSES = 3 };
    const struct rules_program *p = add->file->program;
    unsigned clause = add->first_clause + MODULE_CLAUSES;
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        if (!t->uses && !t->parameter &&
            !(bank.debt != NULL && bank_retention_covers(&bank, t->name))) {
            buf_put_text(out, "\n");
            put_suggestion(t, clause++, out);
            buf_printf(out, "keep %.*s forever \"no period has been decided\"\n",
                       BYTES_ARG(t->name));
        }
    }
    if (bank.debt != NULL) {
        bank.clause = clause;
        bank_retention_put(&bank, out);
    }
}

/* As early as possible, since only what follows can call `is_closed_for`: before the first
 * definition, event or module that follows all that the new lines use. */
static size_t place_of_module(const struct addition *add)
{
    const struct source_tokens *k = &add->tokens;
    const char *const used[][2] = {
        {"party", add->signer}, {"term", "keep_years"}, {"define", "today"}};
    if (program_definition(add->file->program, bytes_text("today")) != NULL &&
        find_declaration(k, 0, "define", "today") == k->count) {
        return add->source.size; /* some module has it */
    }
    size_t i = 0;
    for (size_t u = 0; u < sizeof used / sizeof *used; u++) {
        const size_t found = find_declaration(k, i, used[u][0], used[u][1]);
        if (found < k->count) {
            i = found + 2;
        }
    }
    while (i < k->count && !token_is(&k->at[i], "on") &&
           !((token_is(&k->at[i], "define") || token_is(&k->at[i], "include")) &&
             k->at[i + 1].kind == TOKEN_NAME && token_is(&k->at[i + 2], "("))) {
        i = tokens_skip(k, i);
    }
    return addition_line_before(add, i);
}

static void advise(const struct addition *add)
{
    report_note("your own tables lose no row yet. Give each its period or its "
                "reason, as docs/reference/contracts/retention.md describes");
    report_note("add to its read policy: " RULES_RETENTION_ALLOW, RULES_RETENTION_PUBLIC);
    report_note("to test it, put this line into a file of the contract's test folder: include "
                "retention_tests(one: \"%.*s\", two: false, years: keep_years[effective]) from "
                "clause %u with holds",
                BYTES_ARG(add->party), add->first_clause);
}

static int add_to(const struct given *g, struct addition *add)
{
    const struct bank_choice bank = find_bank(add);
    const size_t keeps = addition_end_of_rules(add);
    const size_t earliest = place_of_module(add);
    const size_t module = earliest < keeps ? earliest : keeps;
    struct buf out;
    if (program_table(add->file->program, bytes_text(RULES_FLOOR_TABLE)) != NULL) {
        return complain(EXIT_USAGE, "%s has a table " RULES_FLOOR_TABLE " already",
                        add->file->path);
    }
    buf_init_in(&out, add->arena, (size_t)4 * CONTRACT_BYTES_MAX);
    buf_put(&out, add->source.data, module);
    buf_put_text(&out, "\n");
    put_module(add, &out);
    buf_put_text(&out, module < keeps && add->source.data[module] != '\n' ? "\n" : "");
    buf_put(&out, add->source.data + module, keeps - module);
    put_keeps(add, bank, &out);
    buf_put(&out, add->source.data + keeps, add->source.size - keeps);
    const int code = addition_write(g, add, buf_bytes(&out));
    if (code == EXIT_DONE) {
        advise(add);
    }
    if (code == EXIT_DONE && bank.debt != NULL) {
        bank_retention_advise();
    }
    return code;
}

int add_retention(const struct given *g)
{
    return addition_run(g, "the retention events", add_to);
}
