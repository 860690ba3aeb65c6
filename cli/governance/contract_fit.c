#include "cli/governance/contract_fit.h"

#include <unistd.h>

#include "base/require.h"
#include "cli/common/policy_level.h"
#include "cli/template/header.h"
#include "clients/core/contract_fetch.h"
#include "crypto/sha256.h"
#include "rules/model/compile.h"

struct checker {
    struct fit_target *target;
    const struct rules_program *program;
    struct arena *arena;
    struct obstacle found;
    struct errtext *why;
};

/* ---- the ledger's contracts ---- */

static void fit_target_add(struct fit_target *t, struct bytes name, struct bytes text,
                           struct arena *a)
{
    struct fit_contract *c = arena_new(a, 1, sizeof *c);
    *c = (struct fit_contract){.name = arena_text(a, name), .text = text, .next = t->contracts};
    t->contracts = c;
}

void fit_target_add_list(struct fit_target *t, const struct version_list *deployed)
{
    t->session = deployed->session;
    for (const struct contract_versions *c = deployed->first; c != NULL; c = c->next) {
        fit_target_add(t, bytes_text(c->name), bytes_of(NULL, 0), deployed->arena);
    }
}

err fit_target_fetch(struct session *s, struct arena *a, struct fit_target *t)
{
    struct version_list deployed;
    TRY(session_level(s, &t->level));
    TRY(version_list_fetch(s, a, &deployed));
    fit_target_add_list(t, &deployed);
    return err_ok();
}

static struct fit_contract *find(const struct fit_target *t, struct bytes name)
{
    struct fit_contract *c = t->contracts;
    while (c != NULL && !bytes_equal(bytes_text(c->name), name)) {
        c = c->next;
    }
    return c;
}

void fit_target_expect(struct fit_target *t, struct bytes name, struct bytes text, struct arena *a)
{
    struct fit_contract *c = find(t, name);
    if (c == NULL) {
        fit_target_add(t, name, text, a);
    } else {
        c->text = text;
        c->reads_nothing = false;
    }
}

/* The latest version, which the ledger compares with even while it is pending. */
static err load(const struct checker *k, const struct fit_contract *c, struct law *ret)
{
    struct rules_diag diag;
    if (c->text.size == 0) {
        return law_load_version(k->target->session, c->name, 0, ret);
    }
    *ret = (struct law){.programs = {law_compile_deployed(c->text, k->target->registry, &diag)},
                        .count = 1};
    return ret->programs[0] != NULL
               ? err_ok()
               : err_fail(k->why, ERR_INVALID, "%s: %s", c->name, diag.message);
}

/* ---- commands ---- */

const char *fit_upgrade_command(const char *template_name, struct bytes contract, struct arena *a)
{
    return arena_printf(a, "concordat proposal new upgrades %s --contract %.*s --effective DATE",
                        template_name, BYTES_ARG(contract));
}

const char *fit_deploy_command(const struct fit_target *t, const char *path, struct arena *a)
{
    return arena_printf(a, "concordat %s %s",
                        t->without_vote ? "contract deploy" : "proposal new contract", path);
}

static const char *deploy_delivered(const struct checker *k, const struct template_source *source)
{
    const char *file = k->target->file;
    const char *slash = file == NULL ? NULL : strrchr(file, '/');
    const int folder = slash == NULL ? 0 : (int)(slash + 1 - file);
    const char *name = source->release == NULL ? source->name
                                               : arena_printf(k->arena, "released/%s/%s",
                                                              source->release, source->name);
    const char *path =
        arena_printf(k->arena, "%.*s%s.rules", folder, slash == NULL ? "" : file, name);
    if (file == NULL || access(path, R_OK) != 0) {
        path = arena_printf(k->arena, "%s/%s.rules", CONCORDAT_CONTRACTS, name);
    }
    return fit_deploy_command(k->target, path, k->arena);
}

static const char *command_to_add(const struct checker *k, struct bytes name)
{
    const char *heading = arena_printf(k->arena, "\ncontract %.*s version ", BYTES_ARG(name));
    for (const struct template_source *s = TEMPLATES; s < TEMPLATES + TEMPLATES_CURRENT; s++) {
        if (memmem(s->text.data, s->text.size, heading, strlen(heading)) != NULL) {
            return deploy_delivered(k, s);
        }
    }
    return arena_printf(k->arena, "# deploy %.*s", BYTES_ARG(name));
}

static const char *command_to_upgrade(const struct checker *k, const struct rules_program *deployed)
{
    const struct rules_facts *f = rules_program_facts(deployed);
    const struct template_source *unchanged = template_by_hash(template_hash(f->text, k->arena));
    struct template_header header;
    for (size_t i = 0; unchanged != NULL && i < TEMPLATES_CURRENT; i++) {
        if (strcmp(TEMPLATES[i].name, unchanged->name) == 0) {
            return deploy_delivered(k, &TEMPLATES[i]);
        }
    }
    if (template_header_read(f->text, k->arena, &header) && header.delivered && !header.edited) {
        return fit_upgrade_command(header.name, f->contract, k->arena);
    }
    return arena_printf(k->arena, "# upgrade %.*s, which is not a delivered contract",
                        BYTES_ARG(f->contract));
}

/* ---- checks ---- */

static void note(struct checker *k, const char *reason, const char *command)
{
    if (k->found.reason == NULL) {
        k->found.reason = arena_text(k->arena, bytes_text(reason));
    }
    if (command != NULL) {
        k->found.commands = arena_printf(k->arena, "%s\n  %s", k->found.commands, command);
    }
}

static bool is_foreign(const struct rules_program *p, size_t table)
{
    const struct bytes owner = rules_program_table(p, table)->owner;
    return owner.size > 0 && !bytes_equal(owner, rules_program_facts(p)->contract);
}

static bool is_first_of_owner(const struct rules_program *p, size_t table)
{
    size_t first = 0;
    while (
        !bytes_equal(rules_program_table(p, first)->owner, rules_program_table(p, table)->owner)) {
        first++;
    }
    return first == table;
}

static err check_owner(struct checker *k, struct bytes name)
{
    const struct fit_contract *c = find(k->target, name);
    struct errtext mismatch;
    struct law owner;
    if (c == NULL) {
        if (!k->target->draft || rules_program_facts(k->program)->replaces > 0) {
            note(k, arena_printf(k->arena, "it reads %.*s, which is not deployed", BYTES_ARG(name)),
                 command_to_add(k, name));
        }
        return err_ok();
    }
    TRY(load(k, c, &owner));
    if (failed(rules_uses_check(k->program, owner.programs[0], &mismatch))) {
        note(k, mismatch.text, command_to_upgrade(k, owner.programs[0]));
    }
    law_done(&owner);
    return err_ok();
}

static err check_reader(struct checker *k, struct fit_contract *c)
{
    struct errtext mismatch;
    struct law reader;
    TRY(load(k, c, &reader));
    const struct rules_program *p = reader.programs[0];
    c->reads_nothing = true;
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        c->reads_nothing = c->reads_nothing && !is_foreign(p, i);
    }
    if (failed(rules_uses_check(p, k->program, &mismatch))) {
        note(k, arena_printf(k->arena, "%s could no longer read it: %s", c->name, mismatch.text),
             command_to_upgrade(k, p));
    }
    law_done(&reader);
    return err_ok();
}

/* Only then can a successor break its readers, and finding those takes every contract. */
static bool changes_table(const struct rules_program *last, const struct rules_program *next)
{
    for (size_t i = 0; i < rules_program_facts(last)->table_count; i++) {
        const struct rules_table_facts *had = rules_program_table(last, i);
        bool kept = is_foreign(last, i);
        for (size_t j = 0; !kept && j < rules_program_facts(next)->table_count; j++) {
            kept = bytes_equal(had->signature, rules_program_table(next, j)->signature);
        }
        if (!kept) {
            return true;
        }
    }
    return false;
}

/* A rendered contract counts its versions from 1, so the ledger would take an early delivered file
 * as its successor. */
static bool is_downgrade(const struct checker *k, const struct rules_program *last)
{
    const struct rules_facts *next = rules_program_facts(k->program);
    struct template_header header;
    return template_by_hash(template_hash(next->text, k->arena)) != NULL &&
           template_header_read(rules_program_facts(last)->text, k->arena, &header) &&
           header.delivered && header.version > next->version;
}

/* Names the released files between the ledger's version and this delivered file, oldest first. */
static void note_skipped_versions(struct checker *k, long long deployed)
{
    const struct rules_facts *next = rules_program_facts(k->program);
    const struct template_source *source = template_by_hash(template_hash(next->text, k->arena));
    const char *reason =
        arena_printf(k->arena, "it replaces version %lld, and the ledger has version %lld",
                     (long long)next->replaces, deployed);
    note(k, reason, NULL);
    for (long long version = deployed + 1; source != NULL && version <= next->replaces; version++) {
        const char *heading = arena_printf(k->arena, "\ncontract %.*s version %lld ",
                                           BYTES_ARG(next->contract), version);
        const struct template_source *s = template_earlier(source);
        while (s != NULL && memmem(s->text.data, s->text.size, heading, strlen(heading)) == NULL) {
            s = template_earlier(s);
        }
        if (s != NULL) {
            note(k, reason, deploy_delivered(k, s));
        }
    }
}

static err check_succession(struct checker *k)
{
    const struct rules_facts *next = rules_program_facts(k->program);
    const struct fit_contract *own = find(k->target, next->contract);
    struct errtext mismatch;
    struct law last;
    bool affects_readers = false;
    if (own == NULL || k->target->draft) {
        return err_ok();
    }
    TRY(load(k, own, &last));
    const long long version = rules_program_facts(last.programs[0])->version;
    if (next->replaces > version) {
        note_skipped_versions(k, version);
    } else if (failed(rules_successor_check(last.programs[0], k->program, &mismatch))) {
        note(k, mismatch.text, NULL);
    } else if (is_downgrade(k, last.programs[0])) {
        note(k, "the deployed version was made from a newer template", NULL);
    } else {
        affects_readers = changes_table(last.programs[0], k->program);
    }
    law_done(&last);
    for (struct fit_contract *c = k->target->contracts; affects_readers && c != NULL; c = c->next) {
        if (c != own && !c->reads_nothing) {
            TRY(check_reader(k, c));
        }
    }
    return err_ok();
}

static void check_measures(struct checker *k, const struct contract_template *compiled)
{
    char *rest = arena_text(k->arena, bytes_text(compiled->missing_measures));
    for (const char *line = strsep(&rest, "\n"); rest != NULL; line = strsep(&rest, "\n")) {
        note(k, arena_printf(k->arena, "the ledger lacks `%s`", line),
             arena_printf(k->arena, "concordat proposal new action measure_add --arg 'line=%s'",
                          line));
    }
}

/* If the ledger's level refuses the text, the last one compiles it for the other checks. */
static err compile(struct checker *k, const struct template_source *version,
                   struct contract_template *ret)
{
    const uint32_t level = k->target->level;
    struct rules_env env = {k->target->registry, sha256,
                            level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST};
    struct errtext unused;
    const bool compiles = !failed(template_open(version, &env, k->arena, ret, &unused));
    if (!compiles) {
        template_close(ret);
        env.level = RULES_LEVEL_LAST;
        TRY(template_open(version, &env, k->arena, ret, k->why));
    }
    if (!compiles || failed(policy_level_check(version->policy, level, &unused))) {
        note(k, arena_printf(k->arena, "it needs a feature level above %u", level),
             "concordat upgrade raise");
    }
    return err_ok();
}

err contract_fit(struct fit_target *t, const struct template_source *version, struct arena *a,
                 struct obstacle *ret, struct errtext *reterr)
{
    struct checker k = {.target = t, .arena = a, .found = {.commands = ""}, .why = reterr};
    struct contract_template compiled = {0};
    err e;
    require(reterr == &t->session->why);
    TRY_GOTO(e, done, compile(&k, version, &compiled));
    k.program = compiled.program;
    if (!t->draft) {
        check_measures(&k, &compiled);
    }
    TRY_GOTO(e, done, check_succession(&k));
    for (size_t i = 0; i < rules_program_facts(k.program)->table_count; i++) {
        if (is_foreign(k.program, i) && is_first_of_owner(k.program, i)) {
            TRY_GOTO(e, done, check_owner(&k, rules_program_table(k.program, i)->owner));
        }
    }
    *ret = k.found;
done:
    template_close(&compiled);
    return e;
}

err contract_fit_require(struct fit_target *t, const struct template_source *version,
                         const char *last, struct arena *a)
{
    struct obstacle obstacle = {.reason = NULL};
    TRY(contract_fit(t, version, a, &obstacle, &t->session->why));
    if (obstacle.reason == NULL) {
        return err_ok();
    }
    if (obstacle.commands[0] != '\0') {
        complain(EXIT_REFUSED, "run these in order, each after the vote on the one before:%s\n  %s",
                 obstacle.commands, last);
    }
    return err_fail(&t->session->why, ERR_CONFLICT, "this version does not fit the ledger: %s",
                    obstacle.reason);
}
