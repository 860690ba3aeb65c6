#include "cli/genesis/genesis_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/law.h"
#include "cli/genesis/genesis_layout.h"
#include "cli/genesis/genesis_level.h"
#include "cli/governance/proposals.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "ledger/ledger.h"
#include "storage/dir.h"
#include "storage/kv.h"

/* As far as this release knows it. */
static uint32_t level_of(const struct genesis *g)
{
    return g->level == 0                 ? RULES_LEVEL_FIRST
           : g->level < RULES_LEVEL_LAST ? g->level
                                         : RULES_LEVEL_LAST;
}

static err compile(struct genesis_file *f, struct errtext *reterr)
{
    const struct genesis *g = f->genesis;
    SCOPED(buf) lines = buf_empty(GENESIS_BYTES_MAX);
    for (uint32_t i = 0; i < g->measure_count; i++) {
        buf_put_bytes(&lines, g->measures[i]);
        buf_put_u8(&lines, '\n');
    }
    err e = rules_registry_parse(buf_bytes(&lines), &f->registry, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "measures");
    }
    const struct rules_env env = {f->registry, sha256, level_of(g)};
    for (uint32_t i = 0; i < g->contract_count; i++) {
        struct rules_diag diag;
        if (failed(rules_compile(&env, g->contracts[i], &f->programs[i], &diag))) {
            f->programs[i] = NULL; /* the trial says why, or it is an old document */
        }
    }
    return err_ok();
}

static err take_wire(struct genesis_file *f, struct errtext *reterr)
{
    TRY(genesis_decode(buf_bytes(&f->wire), &f->arena, &f->genesis, reterr));
    genesis_ledger_id(buf_bytes(&f->wire), f->id);
    return compile(f, reterr);
}

static void begin(struct genesis_file *f)
{
    *f = (struct genesis_file){.genesis = NULL};
    arena_init(&f->arena, GENESIS_ARENA_MAX);
    buf_init(&f->wire, GENESIS_BYTES_MAX);
}

err genesis_file_read(const char *path, struct genesis_file *ret, struct errtext *reterr)
{
    begin(ret);
    err e = keyfile_read_public(path, &ret->wire, reterr);
    if (!failed(e)) {
        e = take_wire(ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    if (failed(e)) {
        genesis_file_done(ret);
    }
    return e;
}

void genesis_file_done(struct genesis_file *f)
{
    for (size_t i = 0; i < GENESIS_CONTRACTS_MAX; i++) {
        rules_program_free(f->programs[i]);
    }
    rules_registry_free(f->registry);
    buf_done(&f->wire);
    arena_done(&f->arena);
    *f = (struct genesis_file){.genesis = NULL};
}

/* ---- making ---- */

static err open_ledger(struct bytes wire, const char *folder, struct errtext *reterr)
{
    struct kv_options options = {0};
    const struct ledger_options plain = {.map_seed = {1, 2}};
    struct ledger *ledger = NULL;
    struct kv *kv = NULL;
    ledger_kv_families(&options);
    TRY(kv_open(folder, &options, &kv, reterr));
    err e = ledger_open(kv, wire, &plain, &ledger, reterr);
    ledger_close(ledger);
    kv_close(kv);
    return e;
}

err genesis_file_examples(const struct genesis_file *f, struct errtext *reterr)
{
    for (uint32_t i = 0; i < f->genesis->contract_count; i++) {
        const struct rules_program *program = f->programs[i];
        size_t count = program == NULL ? 0 : rules_program_facts(program)->test_count;
        int64_t steps = RULES_TESTS_STEPS_MAX;
        for (size_t k = 0; k < count; k++) {
            struct rules_test_result r = {0};
            rules_test_run(program, k, &steps, &r);
            if (!r.passed) {
                struct bytes name = rules_program_facts(program)->contract;
                return err_fail(reterr, ERR_INVALID, "%.*s, line %u: example \"%.*s\": %.200s",
                                (int)name.size, (const char *)name.data, r.line,
                                (int)(r.name.size < 100 ? r.name.size : 100),
                                (const char *)r.name.data, r.message);
            }
        }
    }
    return err_ok();
}

err genesis_file_try(const struct genesis_file *f, struct errtext *reterr)
{
    char folder[4096];
    struct errtext why;
    const char *tmp = getenv("TMPDIR");
    snprintf(folder, sizeof folder, "%s/concordat-genesis-XXXXXX",
             tmp == NULL || *tmp == '\0' ? "/tmp" : tmp);
    if (mkdtemp(folder) == NULL) {
        return err_fail(reterr, ERR_IO, "%s cannot be made to try the document out; set TMPDIR",
                        folder);
    }
    err e = open_ledger(buf_bytes(&f->wire), folder, reterr);
    if (failed(dir_remove(folder, &why))) {
        report_warning("%s stays: %s", folder, why.text);
    }
    return e;
}

/* A text that only a higher level takes would be refused in words that do not say so. */
static err check_levels(const struct genesis_file *f, struct errtext *reterr)
{
    const struct genesis *g = f->genesis;
    const struct rules_env env = {f->registry, sha256, level_of(g)};
    for (uint32_t i = 0; i < g->contract_count; i++) {
        const uint32_t needed =
            f->programs[i] != NULL ? 0 : law_level_needed(&env, g->contracts[i]);
        if (needed > env.level) {
            const struct proposal_heading heading = proposal_heading(g->contracts[i]);
            return err_fail(reterr, ERR_INVALID,
                            "%s needs level %u, and the ledger would begin at level %u: found it "
                            "with --draft; `concordat contract check FILE --level %u` shows why",
                            heading.line, needed, env.level, env.level);
        }
    }
    return err_ok();
}

err genesis_file_make(struct genesis *from, struct genesis_file *ret, struct errtext *reterr)
{
    TRY(genesis_level_check(from, reterr));
    TRY(genesis_layout_check(from, reterr));
    TRY(genesis_addresses_check(from->nodes, from->node_count, reterr));
    begin(ret);
    genesis_sort(from);
    genesis_encode(from, &ret->wire);
    err e = ret->wire.overflow ? err_fail(reterr, ERR_LIMIT, "the document is larger than %d bytes",
                                          GENESIS_BYTES_MAX)
                               : take_wire(ret, reterr);
    e = failed(e) ? e : check_levels(ret, reterr);
    if (failed(e)) {
        genesis_file_done(ret);
    }
    return e;
}

/* ---- questions ---- */

const struct institution *genesis_file_institution(const struct genesis_file *f, const char *name)
{
    for (uint32_t i = 0; i < f->genesis->institution_count; i++) {
        if (bytes_equal(f->genesis->institutions[i].name, bytes_text(name))) {
            return &f->genesis->institutions[i];
        }
    }
    return NULL;
}

/* Those of governance and officers ("ledger.ville.anna") come with their institutions. */
static bool knows_party(const struct genesis *g, struct bytes name)
{
    bool known = bytes_has_prefix(name, bytes_text("ledger."));
    for (uint32_t i = 0; i < g->party_count && !known; i++) {
        known = bytes_equal(g->parties[i].name, name);
    }
    return known;
}

bool genesis_file_missing(const struct genesis_file *f, struct bytes *ret_party,
                          struct bytes *ret_contract)
{
    for (uint32_t i = 0; i < f->genesis->contract_count; i++) {
        const struct rules_program *program = f->programs[i];
        size_t events = program == NULL ? 0 : rules_program_facts(program)->event_count;
        for (size_t k = 0; k < events; k++) {
            const struct rules_event_facts *event = rules_program_event(program, k);
            for (size_t s = 0; s < event->signer_count; s++) {
                if (!knows_party(f->genesis, event->signers[s])) {
                    *ret_party = event->signers[s];
                    *ret_contract = rules_program_facts(program)->contract;
                    return true;
                }
            }
        }
    }
    return false;
}

void genesis_part_hash(const struct genesis *g, struct bytes institution, uint8_t ret[32])
{
    struct institution in = {.ca_cert_count = 0};
    struct node_entry nodes[NODES_MAX];
    struct genesis part = {.origin = g->origin, .institutions = &in, .nodes = nodes};
    SCOPED(arena) a = arena_empty(GENESIS_ARENA_MAX);
    SCOPED(buf) wire = buf_empty(GENESIS_BYTES_MAX);
    part.parties = arena_new(&a, g->party_count + 1, sizeof *part.parties);
    for (uint32_t i = 0; i < g->institution_count; i++) {
        if (bytes_equal(g->institutions[i].name, institution)) {
            in = g->institutions[i];
            part.institution_count = 1;
        }
    }
    for (uint32_t i = 0; i < g->node_count && part.node_count < NODES_MAX; i++) {
        if (bytes_equal(g->nodes[i].institution, institution)) {
            nodes[part.node_count] = g->nodes[i];
            nodes[part.node_count].id = part.node_count + 1;
            part.node_count++;
        }
    }
    for (uint32_t i = 0; i < g->party_count; i++) {
        if (bytes_equal(g->parties[i].institution, institution)) {
            part.parties[part.party_count++] = g->parties[i];
        }
    }
    genesis_encode(&part, &wire);
    require(!wire.overflow);
    sha256(wire.data, wire.size, ret);
}
