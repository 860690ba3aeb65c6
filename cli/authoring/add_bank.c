#include "cli/authoring/add_bank.h"

#include <stdio.h>
#include <stdlib.h>

#include "cli/common/law.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "cli/common/source_notes.h"
#include "cli/common/source_print.h"
#include "cli/template/tokens.h"
#include "crypto/keyfile.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

struct addition {
    const struct law_file *file;
    const char *signer, *account;
    const char *out; /* the path to write */
    struct arena *arena;
    unsigned first_clause, last_clause;
};

static unsigned highest_clause(const struct rules_program *p, struct arena *a)
{
    unsigned long highest = 0;
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        if (token_is(t, "clause")) {
            const unsigned long number = strtoul(arena_text(a, t[1].text), NULL, 10);
            highest = number > highest ? number : highest;
        }
    }
    return (unsigned)highest;
}

static const struct party *find_signer(const struct addition *add)
{
    const struct rules_program *p = add->file->program;
    for (size_t i = 0; i < p->party_count; i++) {
        if (bytes_equal(p->parties[i]->name, bytes_text(add->signer))) {
            return p->parties[i];
        }
    }
    return NULL;
}

static err check_arguments(const struct addition *add, struct errtext *reterr)
{
    const struct rules_program *p = add->file->program;
    const struct family *family = program_family(p, bytes_text(add->account));
    if (find_signer(add) == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "the header has no line 'party %s = ...' for the signer", add->signer);
    }
    if (family == NULL || family->key_count != 1 || family->keys[0].type->kind != TYPE_PARTY ||
        strcmp(family->facts.measure.unit, "EUR") != 0) {
        return err_fail(reterr, ERR_INVALID,
                        "the bank events need the line 'account %s [who: party]: EUR overdraft "
                        "unlimited'",
                        add->account);
    }
    return err_ok();
}

static const char *include_line(const struct addition *add)
{
    const struct bytes named = contract_zone_name(add->file->program);
    const struct bytes zone = named.size > 0 ? named : bytes_text("UTC");
    return arena_printf(
        add->arena, "include bank_wallet(signer: %s, wallet: %s, zone: \"%.*s\") from clause %u\n",
        add->signer, add->account, BYTES_ARG(zone), add->first_clause);
}

/* The module's tokens, expanded apart from the contract, which may have them already. */
static err read_module(const struct addition *add, struct source_tokens *ret,
                       struct errtext *reterr)
{
    const char *alone =
        arena_printf(add->arena, "account %s: EUR\n%s", add->account, include_line(add));
    struct expansion expansion;
    struct expand_error error;
    if (failed(source_expand((struct source_file){add->out, bytes_text(alone)}, add->arena,
                             &expansion, &error))) {
        return err_fail(reterr, ERR_INVALID, "%s", error.why.text);
    }
    return tokens_read(expansion.text, add->arena, ret, reterr);
}

static err refuse_name(const struct addition *add, const struct token *name, struct errtext *reterr)
{
    struct source_map map;
    source_map_open(&map, law_file_loaded(add->file), SOURCE_CONTRACT);
    struct source_place place = source_map_locate(&map, name->line, name->column);
    while (place.via != NULL) {
        place = *place.via;
    }
    source_map_close(&map);
    return err_fail(reterr, ERR_INVALID,
                    "line %u declares '%.*s', as the bank events do; rename it, unless they were "
                    "added before",
                    place.line, BYTES_ARG(name->text));
}

static err check_names(const struct addition *add, struct errtext *reterr)
{
    struct source_tokens module = {0};
    TRY(read_module(add, &module, reterr));
    /* From 1, to skip the account that stands in for the contract's. */
    for (size_t i = 1; i < module.count; i = tokens_skip(&module, i)) {
        const struct token *added = declared_name(&module.at[i]);
        for (const struct token *t = add->file->program->tokens;
             added != NULL && t->kind != TOKEN_END; t++) {
            if (declared_name(t) != NULL && bytes_equal(t[1].text, added->text)) {
                return refuse_name(add, &t[1], reterr);
            }
        }
    }
    return err_ok();
}

/* Sets the last clause. False: it has printed why the source does not compile. */
static bool compiles(struct addition *add, struct bytes source)
{
    struct expansion expansion;
    struct expand_error error;
    struct rules_program *program = NULL;
    struct rules_diag diag;
    if (failed(source_expand((struct source_file){add->out, source}, add->arena, &expansion,
                             &error))) {
        source_print_error(error.place, error.why.text);
        return false;
    }
    if (failed(rules_compile(&add->file->env, expansion.text, &program, &diag))) {
        source_print_diag(&expansion, &diag);
        const uint32_t level = law_level_needed(&add->file->env, expansion.text);
        if (level > 0) {
            complain(EXIT_USAGE, "the bank events need feature level %u", level);
        }
        return false;
    }
    add->last_clause = highest_clause(program, add->arena);
    rules_program_free(program);
    return true;
}

static void report(const struct given *g, const struct addition *add)
{
    if (g->json) {
        show_json_line(json_pack("{so si si}", "file", show_text(bytes_text(add->out)),
                                 "first_clause", (int)add->first_clause, "last_clause",
                                 (int)add->last_clause));
    } else {
        printf(
            "Added the bank events to %s, as clauses %u to %u\nNext: concordat contract test %s\n",
            add->out, add->first_clause, add->last_clause, add->out);
    }
    const struct bytes party = find_signer(add)->text;
    complain(EXIT_DONE,
             "note: to test them, put this line into a file of the contract's test folder: "
             "include bank_tests(orderer: \"%.*s\", booker: \"%.*s\", credit: %s, debt: %s, "
             "collects: true, writes_off: false) from clause %u",
             BYTES_ARG(party), BYTES_ARG(party), add->account, add->account, add->first_clause);
    complain(EXIT_DONE, "note: %s will read every account of %s", add->signer, add->account);
    if (!program_family(add->file->program, bytes_text(add->account))->unlimited) {
        complain(EXIT_DONE,
                 "warning: without 'overdraft unlimited' on %s, a returned debit or an unordered "
                 "payment can be rejected although the bank has booked it",
                 add->account);
    }
}

static int add_to(const struct given *g, struct addition *add)
{
    struct source_file own;
    struct errtext why;
    /* The next multiple of ten, which leaves room for the author's own. */
    add->first_clause = ((highest_clause(add->file->program, add->arena) / 10) + 1) * 10;
    if (failed(check_arguments(add, &why)) || failed(check_names(add, &why))) {
        return complain(EXIT_USAGE, "%s: %s", add->file->path, why.text);
    }
    err e = source_file_read(add->file->path, SOURCE_CONTRACT, add->arena, &own, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    const bool ends_line = own.text.size > 0 && own.text.data[own.text.size - 1] == '\n';
    const struct bytes source = bytes_text(arena_printf(
        add->arena, "%.*s%s\n%s", BYTES_ARG(own.text), ends_line ? "" : "\n", include_line(add)));
    if (!compiles(add, source)) {
        return complain(EXIT_USAGE,
                        "it would not compile with the bank events; nothing is written");
    }
    e = keyfile_write_public(add->out, source, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    report(g, add);
    return EXIT_DONE;
}

int add_bank(const struct given *g)
{
    struct law_file file;
    struct arena arena;
    const int code = law_file_open(g, &file);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&arena, EXPAND_ARENA_MAX);
    struct addition add = {.file = &file,
                           .signer = given_value(g, "signer"),
                           .account = given_value(g, "account"),
                           .out = given_has(g, "out") ? given_value(g, "out") : g->arguments[0],
                           .arena = &arena};
    const int added = add_to(g, &add);
    arena_done(&arena);
    return law_file_close(&file, added);
}
