/* concordat contract new FILE --add bank. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "cli/common/law.h"
#include "cli/common/show.h"
#include "cli/common/source_map.h"
#include "cli/template/fragment.h"
#include "cli/template/template.h"
#include "crypto/keyfile.h"

static void report(const struct given *g, const char *path, const struct fragment_result *added)
{
    const char *signer = given_value(g, "signer");
    const char *account = given_value(g, "account");
    const unsigned first = added->first_clause;
    if (g->json) {
        show_json_line(json_pack("{so si si}", "file", show_text(bytes_text(path)), "first_clause",
                                 (int)first, "last_clause", (int)first + FRAGMENT_CLAUSES - 1));
    } else {
        printf(
            "Added the bank events to %s, as clauses %u to %u\nNext: concordat contract test %s\n",
            path, first, first + FRAGMENT_CLAUSES - 1, path);
    }
    complain(EXIT_DONE, "note: %s will read every account of %s", signer, account);
    if (!added->may_overdraw) {
        complain(EXIT_DONE,
                 "warning: without 'overdraft unlimited' on %s, a returned debit or an unordered "
                 "payment can be rejected although the bank has booked it",
                 account);
    }
}

static int add_to(const struct given *g, const struct law_file *file, struct arena *a)
{
    const struct fragment_request request = {given_value(g, "signer"), given_value(g, "account")};
    const char *path = given_has(g, "out") ? given_value(g, "out") : g->arguments[0];
    struct fragment_result added;
    struct errtext why;
    if (source_is_expanded(law_file_loaded(file), SOURCE_CONTRACT)) { /* it would be overwritten */
        return complain(EXIT_USAGE, "%s has modules or procedures; write `include bank(...)` in it",
                        g->arguments[0]);
    }
    err e = fragment_add_bank(file->program, &request, a, &added, &why);
    if (failed(e)) {
        return complain(EXIT_USAGE, "%s: %s", g->arguments[0], why.text);
    }
    struct rules_program *program = law_text_compile(&file->env, added.text, path);
    if (program == NULL) {
        return complain(EXIT_USAGE,
                        "it would not compile with the bank events; nothing is written");
    }
    rules_program_free(program);
    e = keyfile_write_public(path, added.text, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    report(g, path, &added);
    return EXIT_DONE;
}

int contract_add_fragment(const struct given *g)
{
    if (strcmp(given_value(g, "add"), "bank") != 0 || !given_has(g, "signer") ||
        !given_has(g, "account") || given_has(g, "settings") || given_has(g, "replaces")) {
        return complain(
            EXIT_USAGE,
            "usage: concordat contract new FILE --add bank --signer ROLE --account FAMILY");
    }
    if (given_has(g, "out") && !given_has(g, "force") && access(given_value(g, "out"), F_OK) == 0) {
        return complain(EXIT_USAGE, "%s exists; --force overwrites it", given_value(g, "out"));
    }
    struct law_file file;
    struct arena arena;
    const int code = law_file_open(g, &file);
    if (code != EXIT_DONE) {
        return code;
    }
    arena_init(&arena, TEMPLATE_ARENA_MAX);
    const int added = add_to(g, &file, &arena);
    arena_done(&arena);
    return law_file_close(&file, added);
}
