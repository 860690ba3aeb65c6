/* A contract in everyday words, for `contract show --text` and `proposal show`. */
#include "cli/applications/parts.h"

#include <unistd.h>

#include "apps/common/reading/reading.h"
#include "base/scoped.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/show.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/proposals.h"

enum { READING_ARENA = 1 << 30 };

typedef void reading_printer(const json_t *reading, const struct locale *locale);

/* `request` has the programs and the day. */
static err show_reading(const struct given *g, struct reading_request request,
                        reading_printer *print, struct errtext *why)
{
    SCOPED(arena) a = arena_empty(READING_ARENA);
    json_auto_t *reading = json_object();
    request.presentation = given_value(g, "presentation");
    request.locale.arena = &a;
    const err e = reading_make(&request, reading, why);
    if (!failed(e) && g->json) {
        show_json_line(json_incref(reading));
    } else if (!failed(e)) {
        print(reading, &request.locale);
    }
    return e;
}

static int read_file(const struct given *g, struct reading_request request)
{
    struct law_file file;
    struct law_file earlier = {0};
    struct errtext why;
    int code = law_file_open(g, &file);
    if (code == EXIT_DONE && given_has(g, "against")) {
        code = law_file_beside(&file, given_value(g, "against"), true, &earlier);
    }
    if (code == EXIT_DONE) {
        request.program = file.program;
        request.earlier = earlier.program;
        const err e = show_reading(g, request, reading_print, &why);
        code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    }
    return law_file_close(&file, law_file_close(&earlier, code));
}

/* `awaited` is the proposal that the text's own waits for, or 0. */
static err read_with_earlier(struct session *s, struct bytes text, uint64_t awaited,
                             struct reading_request request, reading_printer *print)
{
    struct get_contract_reply *replaced = NULL;
    struct rules_registry *registry = NULL;
    struct rules_diag diag;
    TRY(law_ledger_day(s, &request.day));
    TRY(proposal_diff_fetch_replaced(s, awaited, text, &replaced));
    TRY(registry_fetch(s, &registry));
    struct rules_program *earlier =
        replaced == NULL ? NULL : law_compile_deployed(replaced->text, registry, &diag);
    struct rules_program *program =
        replaced != NULL && earlier == NULL ? NULL : law_compile_deployed(text, registry, &diag);
    request.program = program;
    request.earlier = earlier;
    const err e = program != NULL
                      ? show_reading(s->given, request, print, &s->why)
                      : err_fail(&s->why, ERR_INVALID,
                                 "the contract, or the version that it replaces, does not compile "
                                 "with this release (line %u: %s); read its source instead",
                                 diag.line, diag.message);
    rules_program_free(program);
    rules_program_free(earlier);
    rules_registry_free(registry);
    return e;
}

static err read_proposed(struct session *s, uint64_t number, struct reading_request request)
{
    struct list_proposals_reply *r = NULL;
    TRY(proposals_ask(s, &(struct list_proposals_request){.number = number}, &r));
    if (r->proposal_count != 1 ||
        !bytes_equal(r->proposals[0].action, bytes_text("contract_deploy"))) {
        return err_fail(&s->why, ERR_INVALID,
                        "proposal %llu deploys no contract; `concordat proposal show` describes it",
                        (unsigned long long)number);
    }
    return read_with_earlier(s, proposal_argument(&r->proposals[0], "text"),
                             proposal_awaited(&r->proposals[0]), request, reading_print);
}

void contract_print_changes(struct session *s, const struct proposal_shown *p,
                            const struct reader *r)
{
    const struct reading_request request = {.locale.language = r->language};
    if (failed(read_with_earlier(s, proposal_argument(p, "text"), proposal_awaited(p), request,
                                 reading_print_changes))) {
        report_warning("the changes cannot be put into words: %s", s->why.text);
    }
}

static err read_deployed(struct session *s, const char *name, struct reading_request request)
{
    struct law law;
    TRY(law_load_version(s, name, 0, &law));
    const err e =
        read_with_earlier(s, rules_program_facts(law.programs[0])->text, 0, request, reading_print);
    law_done(&law);
    return e;
}

int contract_show_text(const struct given *g)
{
    struct reading_request request = {0};
    struct session s;
    uint64_t number = 0;
    if (!reader_language(given_value(g, "lang"), &request.locale.language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    if (!given_number(g, "proposal", 1, INT64_MAX, &number)) {
        return EXIT_USAGE;
    }
    if (number == 0 && access(g->arguments[0], F_OK) == 0) {
        return read_file(g, request);
    }
    if (given_has(g, "against")) {
        return complain(EXIT_USAGE, "--against is for a file; a deployed or proposed contract is "
                                    "compared with the version that it replaces");
    }
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const err e = number != 0 ? read_proposed(&s, number, request)
                              : read_deployed(&s, g->arguments[0], request);
    return session_finish(&s, e, EXIT_DONE);
}
