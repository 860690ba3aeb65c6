#include "cli/authoring/addition.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/common/source.h"
#include "cli/common/source_notes.h"
#include "cli/common/source_print.h"
#include "crypto/keyfile.h"
#include "rules/host/lookup.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

static unsigned highest_clause(const struct rules_program *p, struct arena *a)
{
    unsigned long highest = 0;
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        if (token_is(t, "clause")) {
            const unsigned long number = strtoul(arena_text(a, t[1].text), NULL, 10);
            if (number > highest) {
                highest = number;
            }
        }
    }
    return (unsigned)highest;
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
            complain(EXIT_USAGE, "%s need feature level %u", add->what, level);
        }
        return false;
    }
    add->last_clause = highest_clause(program, add->arena);
    rules_program_free(program);
    return true;
}

size_t addition_line_before(const struct addition *add, size_t i)
{
    const struct source_tokens *k = &add->tokens;
    if (i == 0 || i == k->count) {
        return add->source.size;
    }
    size_t at = (size_t)k->at[i - 1].offset + k->at[i - 1].size;
    while (at < k->at[i].offset && add->source.data[at++] != '\n') {
    }
    return at;
}

size_t addition_end_of_rules(const struct addition *add)
{
    size_t i = 0;
    while (i < add->tokens.count && tokens_test_end(&add->tokens, i) == 0) {
        i = tokens_skip(&add->tokens, i);
    }
    return addition_line_before(add, i);
}

int addition_write(const struct given *g, struct addition *add, struct bytes source)
{
    struct errtext why;
    if (!compiles(add, source)) {
        return complain(EXIT_USAGE, "it would not compile with %s; nothing is written", add->what);
    }
    const err e = keyfile_write_public(add->out, source, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (g->json) {
        show_json_line(json_pack("{so si si}", "file", show_text(bytes_text(add->out)),
                                 "first_clause", (int)add->first_clause, "last_clause",
                                 (int)add->last_clause));
    } else {
        printf("Added %s to %s, as clauses %u to %u\nNext: concordat contract test %s\n", add->what,
               add->out, add->first_clause, add->last_clause, add->out);
    }
    return EXIT_DONE;
}

static int prepare(struct addition *add)
{
    const struct rules_program *p = add->file->program;
    const struct bytes zone = contract_zone_name(p);
    struct source_file own;
    struct errtext why;
    add->zone = zone.size > 0 ? zone : bytes_text("UTC");
    /* The next multiple of ten, which leaves room for the author's own. */
    add->first_clause = ((highest_clause(p, add->arena) / 10) + 1) * 10;
    add->party = rules_party_in_role(p, bytes_text(add->signer));
    if (add->party.size == 0) {
        return complain(EXIT_USAGE, "%s: the header has no line 'party %s = ...' for the signer",
                        add->file->path, add->signer);
    }
    const err e = source_file_read(add->file->path, SOURCE_CONTRACT, add->arena, &own, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    const bool ends_line = own.text.size > 0 && own.text.data[own.text.size - 1] == '\n';
    add->source =
        bytes_text(arena_printf(add->arena, "%.*s%s", BYTES_ARG(own.text), ends_line ? "" : "\n"));
    const err read = tokens_read(add->source, add->arena, &add->tokens, &why);
    return failed(read) ? complain_err(read, &why) : EXIT_DONE;
}

int addition_run(const struct given *g, const char *what, addition_make *make)
{
    struct law_file file;
    SCOPED(arena) arena = arena_empty(EXPAND_ARENA_MAX);
    int code = law_file_open(g, &file);
    if (code != EXIT_DONE) {
        return code;
    }
    struct addition add = {.what = what,
                           .file = &file,
                           .signer = given_value(g, "signer"),
                           .account = given_value(g, "account"),
                           .out = given_has(g, "out") ? given_value(g, "out") : g->arguments[0],
                           .arena = &arena};
    code = prepare(&add);
    if (code == EXIT_DONE) {
        code = make(g, &add);
    }
    return law_file_close(&file, code);
}
