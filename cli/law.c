#include "cli/law.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/utf8.h"
#include "cli/measures.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "proto/service.h"
#include "rules/advice.h"
#include "rules/canon.h"

/* ---- compiling ---- */

err law_registry(const struct given *g, struct rules_registry **ret, struct errtext *reterr)
{
    const char *path = given_value(g, "registry");
    struct buf text;
    if (path == NULL) {
        *ret = rules_registry_default();
        return err_ok();
    }
    buf_init(&text, CONTRACT_BYTES_MAX);
    err e = keyfile_read_public(path, &text, reterr);
    if (!failed(e)) {
        e = rules_registry_parse(buf_bytes(&text), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    buf_done(&text);
    return e;
}

uint32_t law_level_needed(const struct rules_env *env, struct bytes text)
{
    struct rules_env at = *env;
    struct rules_program *program = NULL;
    struct rules_diag diag;
    for (at.level = RULES_LEVEL_FIRST; at.level <= RULES_LEVEL_LAST; at.level++) {
        if (!failed(rules_compile(&at, text, &program, &diag))) {
            rules_program_free(program);
            return at.level;
        }
    }
    return 0;
}

/* The line is shown as far as it is text, and does nothing to a terminal. */
static void print_diag(struct rules_diag *diag, const char *path)
{
    struct buf out;
    size_t size = strlen(diag->source);
    size -= size > 0 && diag->source[size - 1] == '\r';
    while (!utf8_valid(bytes_of(diag->source, size))) {
        size--;
    }
    diag->source[size] = '\0';
    buf_init(&out, 65536);
    rules_diag_print(diag, path, &out);
    (void)fflush(stdout);
    fwrite(out.data, 1, utf8_make_plain((char *)out.data, out.size), stderr);
    buf_done(&out);
}

struct rules_program *law_text_compile(const struct rules_env *env, struct bytes text,
                                       const char *path)
{
    struct rules_program *program = NULL;
    struct rules_diag diag;
    if (!failed(rules_compile(env, text, &program, &diag))) {
        return program;
    }
    print_diag(&diag, path);
    const uint32_t needed = env->level < RULES_LEVEL_LAST ? law_level_needed(env, text) : 0;
    if (needed > env->level) {
        complain(EXIT_REFUSED,
                 "%s needs level %u, and a ledger at level %u refuses it: the institutions raise "
                 "theirs by `concordat upgrade raise`, or the text does without what is marked",
                 path, needed, env->level);
    }
    return NULL;
}

/* A text of the ledger, which was deployed at the first level that takes it or at a later one. */
static struct rules_program *compile_deployed(struct bytes text, const char *label,
                                              const struct rules_registry *registry)
{
    struct rules_env env = {registry, sha256, RULES_LEVEL_FIRST};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    for (; env.level < RULES_LEVEL_LAST; env.level++) {
        if (!failed(rules_compile(&env, text, &program, &diag))) {
            return program;
        }
    }
    return law_text_compile(&env, text, label);
}

/* A mistake that is one at every level is told in the words of the last, which are the best. */
static struct rules_program *compile_for_ledger(const struct rules_env *env, struct bytes text,
                                                const char *path)
{
    struct rules_env told = *env;
    if (env->level < RULES_LEVEL_LAST && law_level_needed(env, text) == 0) {
        told.level = RULES_LEVEL_LAST;
    }
    return law_text_compile(&told, text, path);
}

enum reading { READ_AS_ASKED, READ_DEPLOYED, READ_FOR_LEDGER };

/* By the registry that is there. */
static int open_text(const char *path, enum reading how, struct law_file *ret)
{
    struct errtext why;
    struct buf file;
    buf_init(&file, CONTRACT_BYTES_MAX);
    err e = keyfile_read_public(path, &file, &why);
    int code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    if (code == EXIT_DONE) {
        const struct bytes text = buf_bytes(&file);
        ret->program = how == READ_DEPLOYED     ? compile_deployed(text, path, ret->env.registry)
                       : how == READ_FOR_LEDGER ? compile_for_ledger(&ret->env, text, path)
                                                : law_text_compile(&ret->env, text, path);
        code = ret->program == NULL ? EXIT_REFUSED : EXIT_DONE;
    }
    buf_done(&file);
    return code == EXIT_DONE ? code : law_file_close(ret, code);
}

/* The measures and the level with which the ledger would compile a text now. */
static err ask_env(struct session *s, struct law_file *ret)
{
    uint32_t level = 0;
    TRY(session_level(s, &level));
    TRY(registry_ask(s, &ret->registry));
    ret->env = (struct rules_env){ret->registry, sha256,
                                  level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST};
    return err_ok();
}

/* The same in a session of its own. */
static int ask_once(const struct given *g, struct law_file *ret)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = ask_env(&s, ret);
    return failed(e) ? session_fail(&s, e) : session_close(&s, EXIT_DONE);
}

int law_file_begin(const struct given *g, struct law_file *ret)
{
    struct errtext why;
    int code = EXIT_DONE;
    uint64_t level = RULES_LEVEL_LAST;
    *ret = (struct law_file){0};
    if (!given_number(g, "level", RULES_LEVEL_FIRST, RULES_LEVEL_LAST, &level)) {
        return EXIT_USAGE;
    }
    if (given_has(g, "ledger")) {
        code = ask_once(g, ret);
        level = given_has(g, "level") ? level : ret->env.level;
    } else {
        err e = law_registry(g, &ret->registry, &why);
        code = failed(e) ? complain_err(e, &why) : EXIT_DONE;
    }
    ret->env = (struct rules_env){ret->registry, sha256, (uint32_t)level};
    return code;
}

int law_file_open(const struct given *g, struct law_file *ret)
{
    const int code = law_file_begin(g, ret);
    const bool asked = given_has(g, "level") || !given_has(g, "ledger");
    return code == EXIT_DONE
               ? open_text(g->arguments[0], asked ? READ_AS_ASKED : READ_FOR_LEDGER, ret)
               : code;
}

int law_file_beside(const struct law_file *open, const char *path, bool deployed,
                    struct law_file *ret)
{
    *ret = (struct law_file){.env = open->env};
    return open_text(path, deployed ? READ_DEPLOYED : READ_AS_ASKED, ret);
}

int law_file_close(struct law_file *file, int code)
{
    rules_program_free(file->program);
    rules_registry_free(file->registry);
    *file = (struct law_file){0};
    return code;
}

bool law_text_tested(struct session *s, struct bytes *ret)
{
    const char *path = s->given->arguments[0];
    struct law_file f = {0};
    err e = ask_env(s, &f);
    if (failed(e)) {
        complain_err(e, &s->why);
        s->why.text[0] = '\0'; /* it was said */
        return false;
    }
    bool good = open_text(path, READ_FOR_LEDGER, &f) == EXIT_DONE;
    const struct rules_program *p = f.program;
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; good && i < rules_program_facts(p)->test_count; i++) {
        struct rules_test_result r;
        rules_test_run(p, i, &steps, &r);
        good = r.passed;
        if (!good) {
            complain(EXIT_REFUSED, "%s:%u: test \"%.*s\": %s", path, r.line, (int)r.name.size,
                     (const char *)r.name.data, r.message);
        }
    }
    if (good) {
        *ret = arena_copy(&s->profile.arena, rules_program_facts(p)->text);
    }
    law_file_close(&f, EXIT_DONE);
    return good;
}

/* With the measures that the ledger compiles it with, if it tells them. */
static err registry_of(const struct law *law, struct bytes measures, struct rules_registry **ret)
{
    struct session *s = law->session;
    const bool given = given_value(s->given, "registry") != NULL;
    return given || measures.size == 0 ? law_registry(s->given, ret, &s->why)
                                       : rules_registry_parse(measures, ret, &s->why);
}

/* Fetches one version (0: the latest) and puts it at the end of the list. */
static err fetch(struct law *law, uint64_t version)
{
    struct session *s = law->session;
    struct get_contract_request q = {.name = bytes_text(law->name), .version = version};
    struct get_contract_reply *r;
    struct bytes answer;
    char label[160];
    if (law->count == LAW_VERSIONS_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "%s has more than %d versions", law->name,
                        LAW_VERSIONS_MAX);
    }
    get_contract_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_GET_CONTRACT, &answer));
    TRY(get_contract_reply_decode(answer, &s->arena, &r, &s->why));
    snprintf(label, sizeof label, "%s version %llu", law->name,
             (unsigned long long)r->contract.version);
    TRY(registry_of(law, r->measures, &law->registries[law->count]));
    struct rules_program *program = compile_deployed(r->text, label, law->registries[law->count]);
    if (program == NULL) {
        rules_registry_free(law->registries[law->count]);
        return err_fail(&s->why, ERR_INVALID,
                        "%s does not compile here; if the ledger has more measures: --registry",
                        label);
    }
    law->programs[law->count++] = program;
    return err_ok();
}

err law_load(struct session *s, const char *contract, struct law *ret)
{
    return law_load_version(s, contract, 0, ret);
}

err law_load_version(struct session *s, const char *contract, uint64_t version, struct law *ret)
{
    *ret = (struct law){.session = s, .name = contract};
    err e = fetch(ret, version);
    if (failed(e)) {
        law_done(ret);
    }
    return e;
}

void law_done(struct law *law)
{
    for (size_t i = 0; i < law->count; i++) {
        rules_program_free(law->programs[i]);
        rules_registry_free(law->registries[i]);
    }
    *law = (struct law){0};
}

/* ---- the legal date ---- */

static bool no_get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    return false;
}

static bool no_seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                    struct bytes *ret_row)
{
    return false;
}

static void no_scan(void *ctx, struct bytes prefix, void *to,
                    bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
}

static uint64_t no_count(void *ctx, struct bytes prefix)
{
    return 0;
}

static int64_t no_balance(void *ctx, struct bytes account)
{
    return 0;
}

/* The day that the contract itself computes (`dated`), found by trying the event on an empty state:
 * whatever becomes of it there, its legal date comes before. */
static bool try_legal(const struct rules_program *p, const struct law_event *e, uint64_t now_ns,
                      int32_t *ret_day)
{
    static const struct rules_store EMPTY = {.get = no_get,
                                             .seek_at_most = no_seek,
                                             .scan = no_scan,
                                             .count = no_count,
                                             .balance = no_balance};
    const struct rules_event_facts *facts = rules_program_event_find(p, e->action);
    struct bytes anyone = bytes_text("anyone");
    struct arena scratch;
    struct rules_out out;
    if (facts == NULL || facts->clock) {
        return false;
    }
    struct rules_event ev = {.name = e->action,
                             .signers = facts->anyone ? &anyone : facts->signers,
                             .signer_count = facts->anyone ? 1 : facts->signer_count,
                             .now = rules_time_of_ns(now_ns),
                             .args = e->args};
    arena_init(&scratch, RULES_APPLY_ARENA_MAX);
    rules_apply(p, &ev, &EMPTY, &scratch, &out);
    arena_done(&scratch);
    *ret_day = out.legal;
    return out.has_legal;
}

/* A date that moves with the clock is the ledger's to say, when it judges. */
static bool fixed_legal(const struct rules_program *p, const struct law_event *e, int32_t *ret_day)
{
    uint64_t now = clock_system().wall_ns(NULL);
    int32_t other;
    return try_legal(p, e, now, ret_day) && try_legal(p, e, now - 40000000 * NS_PER_S, &other) &&
           *ret_day == other;
}

static err no_event(struct law *law, const struct rules_program *p, struct bytes action)
{
    struct buf names;
    buf_init(&names, 1 << 16);
    rules_events_print(p, &names);
    buf_put_u8(&names, '\0');
    const err e =
        err_fail(&law->session->why, ERR_INVALID, "%s has no event '%.*s'; there are: %s",
                 law->name, (int)action.size, (const char *)action.data, (const char *)names.data);
    buf_done(&names);
    return e;
}

static err type_by(struct law *law, const struct rules_program *p, struct law_event *e,
                   struct arena *a)
{
    struct buf args;
    const struct rules_event_facts *facts = rules_program_event_find(p, e->action);
    if (facts == NULL) {
        return no_event(law, p, e->action);
    }
    buf_init(&args, ARGS_BYTES_MAX);
    err r = rules_args_advised(p, e->action, e->json, &args, &law->session->why);
    if (!failed(r) && args.overflow) {
        r = err_fail(&law->session->why, ERR_LIMIT, "args: larger than %d bytes", ARGS_BYTES_MAX);
    }
    if (!failed(r)) {
        e->args = arena_copy(a, buf_bytes(&args));
        e->bound = facts->bound;
        e->facts = facts;
    }
    buf_done(&args);
    return r;
}

/* Older versions, until one was in force on that day or there is none: a ledger may begin with a
 * later version than the first. */
static err reach_back(struct law *law, int32_t day)
{
    for (;;) {
        const struct rules_facts *f = rules_program_facts(law->programs[law->count - 1]);
        if (f->effective <= day || f->replaces == 0 || law->whole) {
            return err_ok();
        }
        err e = fetch(law, (uint64_t)f->replaces);
        law->whole = err_is(e, ERR_DENIED) && strstr(law->session->why.text, "NOT_FOUND") != NULL;
        if (!law->whole) {
            TRY(e);
        }
    }
}

err law_in_force(struct law *law, int32_t day, const struct rules_program **ret)
{
    TRY(reach_back(law, day));
    const struct rules_program *p =
        rules_pick((const struct rules_program *const *)law->programs, law->count, day);
    *ret = p != NULL ? p : law->programs[law->count - 1];
    return err_ok();
}

err law_type_event(struct law *law, struct law_event *e, struct arena *a)
{
    const struct rules_program *p = law->programs[0];
    bool given = e->has_legal;
    require(law->count > 0);
    /* Each round may find an older version; a version's own date decides in the end. */
    for (size_t round = 0; round < LAW_VERSIONS_MAX; round++) {
        int32_t day;
        TRY(type_by(law, p, e, a));
        if (given) {
            day = e->legal;
        } else if (fixed_legal(p, e, &day)) {
            e->has_legal = true;
            e->legal = day;
        } else {
            e->dated_by_row = !try_legal(p, e, clock_system().wall_ns(NULL), &day);
            return err_ok();
        }
        TRY(reach_back(law, day));
        const struct rules_program *q =
            rules_pick((const struct rules_program *const *)law->programs, law->count, day);
        if (q == NULL || q == p) {
            return err_ok();
        }
        p = q;
    }
    return err_ok();
}

/* ---- arguments from the command line ---- */

/* One --arg NAME=VALUE as a member of an object. */
static err put_argument(struct law *law, struct bytes action, const struct given *g, size_t index,
                        struct buf *out)
{
    struct errtext *why = &law->session->why;
    const char *text = given_each(g, "arg", index);
    const struct bytes name = bytes_of(text, strcspn(text, "="));
    bool twice = false;
    if (name.size == 0 || text[name.size] == '\0') {
        return err_fail(why, ERR_INVALID, "--arg %s: NAME=VALUE is expected", text);
    }
    for (size_t i = 0; i < index; i++) {
        twice = twice || strncmp(given_each(g, "arg", i), text, name.size + 1) == 0;
    }
    if (twice || !utf8_valid(bytes_text(text))) {
        return err_fail(why, ERR_INVALID, "--arg %s: given twice, or no UTF-8", text);
    }
    buf_put_text(out, index == 0 ? "" : ",");
    canon_put_string(out, name);
    buf_put_text(out, ":");
    rules_arg_typed(law->programs[0], action, name, bytes_text(text + name.size + 1), out);
    return err_ok();
}

err law_args_json(struct law *law, struct bytes action, const struct given *g, struct arena *a,
                  struct bytes *ret)
{
    struct buf json;
    if (rules_program_event_find(law->programs[0], action) == NULL) {
        return no_event(law, law->programs[0], action);
    }
    buf_init_in(&json, a, RULES_JSON_BYTES_MAX);
    buf_put_text(&json, "{");
    for (size_t i = 0; given_each(g, "arg", i) != NULL; i++) {
        TRY(put_argument(law, action, g, i, &json));
    }
    buf_put_text(&json, "}");
    if (json.overflow) {
        return err_fail(&law->session->why, ERR_LIMIT, "args: larger than %d bytes",
                        ARGS_BYTES_MAX);
    }
    *ret = buf_bytes(&json);
    return err_ok();
}
