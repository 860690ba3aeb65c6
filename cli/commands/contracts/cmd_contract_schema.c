/* concordat contract schema: what a contract takes and keeps, as tables, JSON or typed stubs. The
 * text is compiled here, as for `submit`, so that a file and a node of any release serve alike. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/authoring/schema_show.h"
#include "cli/authoring/stubs.h"
#include "cli/common/law.h"
#include "cli/common/show.h"
#include "ledger/query/schema.h"
#include "ledger/state/level.h"
#include "rules/model/civil.h"

enum { OUTPUT_BYTES_MAX = 256 << 20 }; /* of a text of 256 KiB: never reached */

static const struct option SCHEMA_OPTIONS[] = {
    {"stubs", "LANGUAGE", "print a typed module for the contract: python or typescript", false},
    {"version", "N", "version of NAME; default: the one in force today", false},
    {"legal-date", "DATE", "use the version of NAME in force on this date", false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static const struct language {
    const char *name;
    void (*put)(const struct schema_reply *s, struct arena *a, struct buf *out);
} LANGUAGES[] = {{"python", stubs_python}, {"typescript", stubs_typescript}};

struct asked {
    const struct given *given;
    const struct language *stubs; /* or NULL */
    uint64_t version;             /* 0: by the day */
    bool has_day;
    int32_t day;
};

static int read_options(const struct given *g, struct asked *ret)
{
    const char *stubs = given_value(g, "stubs");
    const char *day = given_value(g, "legal-date");
    *ret = (struct asked){.given = g, .has_day = day != NULL};
    for (size_t i = 0; stubs != NULL && i < sizeof LANGUAGES / sizeof *LANGUAGES; i++) {
        if (strcmp(stubs, LANGUAGES[i].name) == 0) {
            ret->stubs = &LANGUAGES[i];
        }
    }
    if (stubs != NULL && ret->stubs == NULL) {
        return complain(EXIT_USAGE, "--stubs %s: python or typescript is expected", stubs);
    }
    if (stubs != NULL && g->json) {
        return complain(EXIT_USAGE, "--stubs and --json exclude each other");
    }
    if (day != NULL && given_has(g, "version")) {
        return complain(EXIT_USAGE, "--version and --legal-date exclude each other");
    }
    if (day != NULL && !rules_day_parse(bytes_text(day), &ret->day)) {
        return complain(EXIT_USAGE, "--legal-date: '%s' is no date; YYYY-MM-DD is expected", day);
    }
    return given_number(g, "version", 1, INT64_MAX, &ret->version) ? EXIT_DONE : EXIT_USAGE;
}

static err print(const struct asked *q, const struct schema_reply *s, struct arena *a,
                 struct errtext *reterr)
{
    if (q->given->json) {
        show_json_line(schema_json(s));
        return err_ok();
    }
    SCOPED(buf) out = buf_empty(OUTPUT_BYTES_MAX);
    if (q->stubs != NULL) {
        q->stubs->put(s, a, &out);
    } else {
        schema_put_tables(&out, s);
    }
    const bool whole = !out.overflow;
    if (whole) {
        fwrite(out.data, 1, utf8_make_plain((char *)out.data, out.size), stdout);
    }
    return whole ? err_ok() : err_fail(reterr, ERR_LIMIT, "over %d bytes", OUTPUT_BYTES_MAX);
}

static err print_program(const struct asked *q, const struct rules_program *p,
                         struct errtext *reterr)
{
    SCOPED(arena) a = arena_empty(LEDGER_QUERY_ARENA_MAX);
    struct schema_reply s;
    TRY(schema_of_program(p, &a, &s, reterr));
    return print(q, &s, &a, reterr);
}

static int of_file(const struct asked *q)
{
    struct law_file file;
    struct errtext why;
    if (q->version != 0 || q->has_day) {
        return complain(EXIT_USAGE, "%s is a file, which has one version; leave out --%s",
                        q->given->arguments[0], q->has_day ? "legal-date" : "version");
    }
    int code = law_file_open(q->given, &file);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = print_program(q, file.program, &why);
    return law_file_close(&file, failed(e) ? complain_err(e, &why) : EXIT_DONE);
}

/* ---- of a ledger ---- */

static err ask_status(struct session *s, struct status_reply **ret)
{
    const struct status_request none = {0};
    struct bytes answer;
    status_request_encode(&none, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    return status_reply_decode(answer, &s->arena, ret, &s->why);
}

static err of_governance(const struct asked *q, struct session *s)
{
    uint32_t level = 0;
    struct schema_reply schema;
    TRY(session_level(s, &level));
    if (level > LEVEL_KNOWN) {
        return err_fail(&s->why, ERR_UNSUPPORTED,
                        "the ledger is at level %u, which this release does not know; upgrade it",
                        level);
    }
    schema_of_governance(level, &s->arena, &schema);
    return q->version > schema.contract.version
               ? err_fail(&s->why, ERR_DENIED, "'ledger' has version 1 alone")
               : print(q, &schema, &s->arena, &s->why);
}

/* As Contracts.Schema does: without a day, one that is still to come is told as of its first. */
static err pick_by_day(struct law *law, const struct asked *q, const struct rules_program **ret)
{
    int32_t day = q->day;
    if (!q->has_day) {
        struct status_reply *r = NULL;
        const struct rules_time now = rules_time_of_ns(clock_system().wall_ns(NULL));
        TRY(ask_status(law->session, &r));
        if (!rules_day_in_zone(now, (const char *)r->zone.data, &day)) {
            return err_fail(&law->session->why, ERR_UNSUPPORTED,
                            "this release does not know the ledger's zone; give --legal-date");
        }
    }
    TRY(law_in_force(law, day, ret));
    int32_t first = CIVIL_DAY_MAX;
    for (size_t i = 0; i < law->count; i++) {
        const int32_t effective = rules_program_facts(law->programs[i])->effective;
        if (effective < first) {
            first = effective;
        }
    }
    if (day < first && q->has_day) {
        char since[11];
        rules_day_print(first, since);
        return err_fail(&law->session->why, ERR_DENIED, "no version of '%s' is in force before %s",
                        law->name, since);
    }
    return law_in_force(law, day < first ? first : day, ret);
}

static err of_contract(const struct asked *q, struct session *s)
{
    struct law law;
    TRY(law_load_version(s, q->given->arguments[0], q->version, &law));
    const struct rules_program *p = law.programs[0];
    err e = q->version != 0 ? err_ok() : pick_by_day(&law, q, &p);
    if (!failed(e)) {
        e = print_program(q, p, &s->why);
    }
    law_done(&law);
    return e;
}

/* A folder that is called like the contract is none of its texts. */
static bool is_file(const char *argument)
{
    struct stat facts;
    const char *dot = strrchr(argument, '.');
    return strchr(argument, '/') != NULL ||
           (stat(argument, &facts) == 0 ? !S_ISDIR(facts.st_mode)
                                        : dot != NULL && strcmp(dot, ".rules") == 0);
}

static int run_schema(const struct given *g)
{
    struct asked q;
    struct session s;
    int code = read_options(g, &q);
    if (code != EXIT_DONE) {
        return code;
    }
    const bool governance = strcmp(g->arguments[0], "ledger") == 0;
    if (!governance && is_file(g->arguments[0])) {
        return of_file(&q);
    }
    code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = governance ? of_governance(&q, &s) : of_contract(&q, &s);
    return session_finish(&s, e, EXIT_DONE);
}

const struct command CONTRACT_SCHEMA = {
    "contract schema",
    "FILE|NAME",
    1,
    1,
    "Show a contract's schema or generate typed stubs\n\n"
    "The schema lists events, tables and accounts with their types.",
    SCHEMA_OPTIONS,
    "  concordat contract schema solar.roq\n"
    "  concordat contract schema ledger --json\n"
    "  concordat contract schema contracts/community.rules --stubs python > community.py\n"
    "  concordat contract schema solar.roq --stubs typescript > community.ts\n",
    run_schema};
