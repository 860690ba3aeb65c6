/* concordat rules check, contract check: is a text a contract, and may it follow another? */
#include "cli/commands.h"

#include <stdio.h>

#include "cli/law.h"
#include "cli/show.h"
#include "cli/succession.h"

static const struct option OPTIONS[] = {
    {"against", "OLD",
     "the version that it replaces: tells what changes, and exits with 1\n"
     "if a ledger that has OLD would refuse it",
     false},
    FILE_REGISTRY_OPTION,
    LEDGER_REGISTRY_OPTION,
    {NULL, NULL, NULL, false},
};

static void print_facts(const struct law_file *t)
{
    struct buf out;
    buf_init(&out, 64 << 20);
    rules_check_print(t->program, &out);
    fwrite(out.data, 1, out.size, stdout);
    buf_done(&out);
}

static int check_against(const struct given *g, const struct law_file *new)
{
    const char *path = given_value(g, "against");
    struct law_file old;
    int code = law_file_beside(new, path, &old);
    if (code != EXIT_DONE) {
        return code;
    }
    json_t *judged = succession_judge(old.program, new->program);
    const json_t *refused = json_object_get(judged, "refused");
    if (g->json) {
        print_facts(new);
        show_json_line(json_incref(judged));
    } else {
        succession_print(judged);
    }
    if (!json_is_null(refused)) {
        code = complain(EXIT_REFUSED, "%s cannot follow %s: %s", g->arguments[0], path,
                        json_string_value(refused));
    } else if (!g->json) {
        printf("\n%s can follow %s\n", g->arguments[0], path);
    }
    json_decref(judged);
    return law_file_close(&old, code);
}

static int run_check(const struct given *g)
{
    struct law_file t;
    int code = law_file_open(g, &t);
    if (code != EXIT_DONE) {
        return code;
    }
    if (given_has(g, "against")) {
        return law_file_close(&t, check_against(g, &t));
    }
    print_facts(&t);
    return law_file_close(&t, EXIT_DONE);
}

#define SUMMARY "Compiles a contract and prints its static bounds, one JSON object a line"

const struct command RULES_CHECK = {
    "rules check",
    "FILE",
    1,
    1,
    SUMMARY,
    OPTIONS,
    "  concordat rules check contracts/solar.rules\n"
    "  concordat rules check tariff-2.rules --against tariff-1.rules\n",
    run_check};

const struct command CONTRACT_CHECK = {"contract check",
                                       "FILE",
                                       1,
                                       1,
                                       SUMMARY,
                                       OPTIONS,
                                       "  concordat contract check contracts/solar.rules\n"
                                       "  concordat contract check tariff.rules --ledger\n",
                                       run_check};
