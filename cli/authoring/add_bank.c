#include "cli/authoring/add_bank.h"

#include "base/limits.h"
#include "cli/authoring/add_bank_retention.h"
#include "cli/authoring/addition.h"
#include "cli/common/source_map.h"
#include "cli/common/source_notes.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

enum { MODULE_CLAUSES = 24 };

static err check_arguments(const struct addition *add, struct errtext *reterr)
{
    const struct rules_program *p = add->file->program;
    const struct family *family = program_family(p, bytes_text(add->account));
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
    return arena_printf(
        add->arena, "include bank_wallet(signer: %s, wallet: %s, zone: \"%.*s\") from clause %u\n",
        add->signer, add->account, BYTES_ARG(add->zone), add->first_clause);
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

static void advise(const struct addition *add)
{
    const struct bytes party = add->party;
    report_note("to test them, put this line into a file of the contract's test folder: "
                "include bank_tests(orderer: \"%.*s\", booker: \"%.*s\", credit: %s, debt: %s, "
                "collects: true, writes_off: false) from clause %u",
                BYTES_ARG(party), BYTES_ARG(party), add->account, add->account, add->first_clause);
    report_note("%s will read every account of %s", add->signer, add->account);
    if (!program_family(add->file->program, bytes_text(add->account))->unlimited) {
        report_warning("without 'overdraft unlimited' on %s, a returned debit or an unordered "
                       "payment can be rejected although the bank has booked it",
                       add->account);
    }
}

static int add_to(const struct given *g, struct addition *add)
{
    struct errtext why;
    if (failed(check_arguments(add, &why)) || failed(check_names(add, &why))) {
        return complain(EXIT_USAGE, "%s: %s", add->file->path, why.text);
    }
    const bool has_retention =
        program_definition(add->file->program, bytes_text("floor_of")) != NULL;
    const size_t at = has_retention ? addition_end_of_rules(add) : add->source.size;
    struct buf out;
    buf_init_in(&out, add->arena, (size_t)4 * CONTRACT_BYTES_MAX);
    buf_put(&out, add->source.data, at);
    buf_printf(&out, "\n%s", include_line(add));
    if (has_retention) {
        bank_retention_put(&(struct bank_choice){.debt = add->account,
                                                 .collects = true,
                                                 .clause = add->first_clause + MODULE_CLAUSES},
                           &out);
    }
    buf_put(&out, add->source.data + at, add->source.size - at);
    const int code = addition_write(g, add, buf_bytes(&out));
    if (code == EXIT_DONE) {
        advise(add);
    }
    if (code == EXIT_DONE && has_retention) {
        bank_retention_advise();
    }
    return code;
}

int add_bank(const struct given *g)
{
    return addition_run(g, "the bank events", add_to);
}
