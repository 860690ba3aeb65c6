#include "rules/tools/test_file.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

uint32_t rules_test_file_join(struct bytes contract, struct bytes file, struct buf *out)
{
    require(contract.size > 0);
    uint32_t lines = 1;
    for (size_t i = 0; i + 1 < contract.size; i++) {
        lines += contract.data[i] == '\n';
    }
    buf_put_bytes(out, contract);
    buf_put_text(out, contract.data[contract.size - 1] == '\n' ? "" : "\n");
    buf_put_bytes(out, file);
    return lines;
}

/* Whether a token outside all brackets begins a declaration other than a test or a definition. */
static bool declares_rules(const struct token *t)
{
    static const char *const WORDS[] = {"measure", "term",    "on",  "record",
                                        "table",   "account", "uses"};
    if (token_is(t - 1, ".") || t[1].kind != TOKEN_NAME) {
        return false;
    }
    bool found = (token_is(t, "party") && token_is(t + 2, "=")) ||
                 (token_is(t, "parameter") && t->role == ROLE_OPENS);
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        found = found || token_is(t, WORDS[i]);
    }
    return found;
}

/* Anything else would make the tests pass on rules that are not deployed. NULL if all is well. */
static const struct token *first_misplaced(const struct rules_program *both, size_t first)
{
    const struct token *t = &both->tokens[first];
    if (t->kind != TOKEN_END && !token_is(t, "test") && !token_is(t, "define")) {
        return t;
    }
    for (int depth = 0; t->kind != TOKEN_END; t++) {
        if (depth == 0 && declares_rules(t)) {
            return t;
        }
        depth += token_is(t, "(") || token_is(t, "[") || token_is(t, "{");
        depth -= token_is(t, ")") || token_is(t, "]") || token_is(t, "}");
    }
    return NULL;
}

static void report_misplaced(struct bytes text, const struct token *t, struct rules_diag *diag)
{
    size_t begin = t->offset;
    while (begin > 0 && text.data[begin - 1] != '\n') {
        begin--;
    }
    size_t end = begin;
    while (end < text.size && text.data[end] != '\n') {
        end++;
    }
    *diag = (struct rules_diag){
        .line = t->line,
        .column = t->column,
        .message = "a test file holds only `test` and `define`; move this into the contract"};
    (void)snprintf(diag->source, sizeof diag->source, "%.*s", (int)(end - begin),
                   (const char *)text.data + begin);
}

static err compile_both(const struct rules_program *contract, struct bytes both,
                        struct rules_program **ret, struct rules_diag *reterr)
{
    struct rules_env env = contract->env;
    struct rules_program *program = NULL;
    err e = rules_compile(&env, both, &program, reterr);
    while (failed(e) && env.level < RULES_LEVEL_LAST) {
        env.level++;
        e = rules_compile(&env, both, &program, reterr);
    }
    TRY(e);
    const struct token *misplaced = first_misplaced(program, contract->token_count - 1);
    if (misplaced != NULL) {
        report_misplaced(both, misplaced, reterr);
        rules_program_free(program);
        return (err){ERR_INVALID};
    }
    *ret = program;
    return err_ok();
}

err rules_test_file_compile(const struct rules_program *contract, struct bytes file,
                            struct rules_test_file *ret, struct rules_diag *reterr)
{
    require(contract != NULL);
    require(reterr != NULL);
    struct rules_program *program = NULL;
    struct buf both;
    buf_init(&both, contract->facts.text.size + 1 + file.size);
    const uint32_t before = rules_test_file_join(contract->facts.text, file, &both);
    err e = {ERR_LIMIT};
    if (both.size > CONTRACT_BYTES_MAX) {
        *reterr = (struct rules_diag){.line = 0};
        (void)snprintf(reterr->message, sizeof reterr->message,
                       "this file and its contract exceed %d bytes together; split the file",
                       CONTRACT_BYTES_MAX);
    } else {
        e = compile_both(contract, buf_bytes(&both), &program, reterr);
    }
    buf_done(&both);
    if (!failed(e)) {
        *ret = (struct rules_test_file){program, contract->test_count, before};
    } else if (reterr->line > before) {
        reterr->line -= before;
    } else { /* the contract compiles alone, so the file as a whole is the cause */
        reterr->line = reterr->column = 1;
        reterr->source[0] = '\0';
    }
    return e;
}
