#include "tests/sim/product/fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "ledger/state/level.h"
#include "proto/envelope.h"
#include "proto/genesis.h"
#include "rules/rules.h"
#include "tests/sim/product/machine.h"
#include "tests/sim/product/seam_rand.h"
#include "tests/sim/product/signing.h"

enum { ARENA_BYTES = 256 << 20, TEXT_BYTES = 256 };

#define DAY_S INT64_C(86400)
#define NEVER_S (INT64_C(3650) * DAY_S)
#define CERT_FROM_S ((int64_t)(SIM_EPOCH_NS / NS_PER_S) - DAY_S)

/* The CA of an institution. */
struct authority {
    struct cert_key *key;
    struct cert *cert;
    struct bytes der;
};

struct fixture {
    uint32_t nodes, level;
    bool swarm;
    struct authority authorities[SIM_INSTITUTIONS_MAX]; /* also of those that may join */
    char dir[128], genesis_path[160], signatures_path[160], bootstrap_path[160];
    struct arena arena; /* of everything below */
    uint8_t ledger_id[32];
    struct sign_key *office, *teller;
    struct rules_registry *registry;
    struct rules_program *transfer, *clock;
    struct request **requests; /* owned; NULL: not needed yet */
    uint64_t request_count;
    struct map members; /* by number: owned requests for changes of the nodes */
    /* By epoch and number: the founders, and who may join; id 0: not needed yet. */
    struct node_entry entries[SIM_EPOCHS_MAX][SIM_NODES_MAX];
};

static void must(err e, const struct errtext *why)
{
    if (failed(e)) {
        fprintf(stderr, "sim: fixture: %s: %s\n", err_name(e.code), why->text);
        abort();
    }
}

const char *fixture_dir(const struct fixture *f)
{
    return f->dir;
}

const char *fixture_genesis_path(const struct fixture *f)
{
    return f->genesis_path;
}

const char *fixture_signatures_path(const struct fixture *f)
{
    return f->signatures_path;
}

const char *fixture_bootstrap_path(const struct fixture *f)
{
    return f->bootstrap_path;
}

const char *fixture_wallet(uint32_t wallet)
{
    static const char *const NAMES[FIXTURE_WALLETS] = {"ada", "ben",  "cleo", "dina",
                                                       "eli", "fran", "gil",  "hana"};
    require(wallet < FIXTURE_WALLETS);
    return NAMES[wallet];
}

/* ---- founding ---- */

static struct sign_key *key_of(uint8_t seed_byte)
{
    uint8_t seed[SIGN_SEED_SIZE];
    memset(seed, seed_byte, sizeof seed);
    return sign_key_from_seed(seed);
}

static struct bytes read_source(struct fixture *f, const char *path)
{
    struct errtext why = {""};
    struct buf text;
    buf_init(&text, CONTRACT_BYTES_MAX);
    must(keyfile_read_public(arena_printf(&f->arena, "%s/%s", SOURCE_ROOT, path), &text, &why),
         &why);
    struct bytes copy = arena_copy(&f->arena, buf_bytes(&text));
    buf_done(&text);
    return copy;
}

/* Octets of the signature at the end of a certificate: an ECDSA one of P-256 has 70 to 72, rarely
 * fewer. */
static size_t signature_size(struct bytes der)
{
    for (size_t size = 64; size <= 72; size++) {
        if (der.data[der.size - size] == 0x30 && der.data[der.size - size + 1] == size - 2) {
            return size;
        }
    }
    return 0;
}

/* A CA whose certificate has the same size in every process, so that checkpoints have as well: half
 * of all signatures have 71 octets. */
static struct cert *ca_make(const char *institution, const struct cert_key *key, int64_t from_s,
                            struct buf *ret_der)
{
    for (;;) {
        struct cert *ca = NULL;
        struct errtext why = {""};
        must(cert_make_ca(institution, key, from_s, from_s + NEVER_S, &ca), &why);
        buf_clear(ret_der);
        cert_der(ca, ret_der);
        if (signature_size(buf_bytes(ret_der)) == 71) {
            return ca;
        }
        cert_free(ca);
    }
}

static struct authority authorise(struct fixture *f, uint32_t institution)
{
    struct buf der;
    seam_rand_seed(~(uint64_t)institution);
    struct authority ca = {.key = cert_key_generate()};
    const char *name = arena_printf(&f->arena, "inst%u", institution + 1);
    buf_init(&der, CERT_BYTES_MAX);
    ca.cert = ca_make(name, ca.key, CERT_FROM_S, &der);
    ca.der = arena_copy(&f->arena, buf_bytes(&der));
    buf_done(&der);
    return ca;
}

struct bytes fixture_authority(const struct fixture *f, uint32_t institution)
{
    return f->authorities[institution - 1].der;
}

void fixture_certificate_path(const struct fixture *f, uint64_t id, uint32_t institution, char *ret,
                              size_t size)
{
    snprintf(ret, size, "%s/crt%llu-%u", f->dir, (unsigned long long)id, institution);
}

/* A node's certificates, in files: one by each institution's CA. */
static void certify(struct fixture *f, const struct node_entry *row,
                    const struct cert_key *node_key)
{
    static const char *const ADDRESSES[] = {"127.0.0.1"};
    struct errtext why = {""};
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        struct cert *leaf = NULL;
        char path[256];
        struct identity id = {.kind = IDENTITY_NODE};
        snprintf(id.origin, sizeof id.origin, "%s", FIXTURE_ORIGIN);
        snprintf(id.institution, sizeof id.institution, "inst%u", i + 1);
        snprintf(id.name, sizeof id.name, "%.*s", (int)row->name.size,
                 (const char *)row->name.data);
        const struct cert_spec spec = {.identity = &id,
                                       .addresses = ADDRESSES,
                                       .address_count = 1,
                                       .not_before_s = CERT_FROM_S,
                                       .not_after_s = CERT_FROM_S + NEVER_S};
        const struct cert_issuer issuer = {f->authorities[i].cert, f->authorities[i].key};
        must(cert_issue(&spec, issuer, node_key, &leaf, &why), &why);
        fixture_certificate_path(f, row->id, i + 1, path, sizeof path);
        must(cert_write(leaf, path, &why), &why);
        cert_free(leaf);
    }
}

static void institute(struct fixture *f, uint32_t number, struct institution *ret)
{
    struct arena *a = &f->arena;
    *ret = (struct institution){.name = bytes_text(arena_printf(a, "inst%u", number + 1)),
                                .ca_certs = &f->authorities[number].der,
                                .ca_cert_count = 1,
                                .governance_key_count = 1,
                                .officer_count = 1};
    ret->governance_keys = arena_new(a, 1, 32);
    signing_public((struct key_name){.institution = number}, ret->governance_keys[0]);
    ret->officers = arena_new(a, 1, sizeof(struct officer));
    ret->officers[0].name = bytes_text("anne");
    signing_public((struct key_name){.institution = number, .officer = true}, ret->officers[0].key);
}

static const char *file_of(struct fixture *f, const char *kind, uint64_t id)
{
    return arena_printf(&f->arena, "%s/%s%llu", f->dir, kind, (unsigned long long)id);
}

/* Names and addresses are the same in each epoch, keys are not. */
static void equip(struct fixture *f, uint64_t id)
{
    struct errtext why = {""};
    struct arena *a = &f->arena;
    seam_rand_seed(id);
    struct cert_key *key = cert_key_generate();
    uint32_t number = node_number(id);
    uint32_t epoch = node_epoch(id);
    struct node_entry *row = &f->entries[epoch - 1][number];
    require(machine_running() == NULL); /* what is random here belongs to no history */
    *row = (struct node_entry){
        .id = id,
        .institution = bytes_text(arena_printf(a, "inst%u", number % hosts_of(f->nodes) + 1)),
        .name = bytes_text(arena_printf(a, "n%u", number + 1)),
        .peer_address = bytes_text(arena_printf(a, "node%u.example:7002", number + 1)),
        .client_address = bytes_text(arena_printf(a, "node%u.example:7001", number + 1)),
    };
    struct sign_key *head = key_of((uint8_t)(0x20 + 0x20 * epoch + number));
    sign_key_public(head, row->head_key);
    must(sign_key_write(head, file_of(f, "head", id), &why), &why);
    sign_key_free(head);
    uint8_t *spki = arena_new(a, 1, CERT_SPKI_SIZE);
    cert_key_spki(key, spki);
    row->transport_key = bytes_of(spki, CERT_SPKI_SIZE);
    must(cert_key_write(key, file_of(f, "key", id), &why), &why);
    certify(f, row, key);
    cert_key_free(key);
}

const struct node_entry *fixture_node(struct fixture *f, uint64_t id)
{
    const struct node_entry *row = &f->entries[node_epoch(id) - 1][node_number(id)];
    if (row->id == 0) {
        equip(f, id);
    }
    return row;
}

static void register_party(struct fixture *f, struct party_entry *ret, const char *name,
                           struct sign_key *key)
{
    *ret = (struct party_entry){
        .name = bytes_text(name), .institution = bytes_text("inst1"), .key_count = 1};
    ret->keys = arena_new(&f->arena, 1, 32);
    sign_key_public(key, ret->keys[0]);
}

static void sign_genesis(struct fixture *f, struct bytes wire)
{
    struct errtext why = {""};
    struct genesis_sig sig = {.count = 0};
    uint8_t input[GENESIS_SIGNING_INPUT_SIZE];
    struct buf out;
    genesis_ledger_id(wire, f->ledger_id);
    memcpy(sig.ledger_id, f->ledger_id, sizeof sig.ledger_id);
    genesis_signing_input(f->ledger_id, input);
    for (uint32_t i = 0; i < founders_of(f->nodes); i++) {
        struct sign_key *govern = signing_key((struct key_name){.institution = i});
        struct genesis_signature one = {.institution =
                                            bytes_text(arena_printf(&f->arena, "inst%u", i + 1))};
        sign_key_public(govern, one.key);
        sign_message(govern, bytes_of(input, sizeof input), one.value);
        must(genesis_sig_put(&sig, one), &why);
        sign_key_free(govern);
    }
    buf_init(&out, GENESIS_BYTES_MAX);
    genesis_sig_encode(&sig, &out);
    must(keyfile_write_public(f->signatures_path, buf_bytes(&out), &why), &why);
    buf_done(&out);
}

static void found(struct fixture *f, struct bytes contracts[4])
{
    struct errtext why = {""};
    struct bytes measures[] = {bytes_text("measure EUR to 0.01")};
    struct institution institutions[SIM_FOUNDERS_MAX];
    struct node_entry nodes[SIM_FOUNDERS_MAX];
    struct party_entry parties[2];
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        f->authorities[i] = authorise(f, i);
    }
    for (uint32_t i = 0; i < founders_of(f->nodes); i++) {
        institute(f, i, &institutions[i]);
    }
    for (uint32_t i = 0; i < f->nodes; i++) {
        nodes[i] = *fixture_node(f, node_id(1, i));
    }
    register_party(f, &parties[0], "pmo.roquefort", f->office);
    register_party(f, &parties[1], "teller", f->teller);
    struct genesis g = {
        .origin = bytes_text(FIXTURE_ORIGIN),
        .created_ns = SIM_EPOCH_NS - 60 * NS_PER_S,
        .measures = measures,
        .measure_count = 1,
        .zone = bytes_text("Europe/Paris"),
        .limits = genesis_limits_default(),
        .head_interval_ms = 1000,
        .institutions = institutions,
        .institution_count = founders_of(f->nodes),
        .nodes = nodes,
        .node_count = f->nodes,
        .level = f->level,
        .draft = f->level > 1,
        .parties = parties,
        .party_count = 2,
        .contracts = contracts,
        .contract_count = f->swarm ? 4 : 2,
    };
    struct buf wire;
    buf_init(&wire, GENESIS_BYTES_MAX);
    genesis_sort(&g);
    genesis_encode(&g, &wire);
    require(!wire.overflow);
    must(keyfile_write_public(f->genesis_path, buf_bytes(&wire), &why), &why);
    sign_genesis(f, buf_bytes(&wire));
    buf_done(&wire);
}

static struct rules_program *compile(struct fixture *f, struct bytes text)
{
    struct rules_diag diag = {0};
    struct rules_program *program = NULL;
    struct rules_env env = {f->registry, sha256, RULES_LEVEL_LAST};
    if (failed(rules_compile(&env, text, &program, &diag))) {
        fprintf(stderr, "sim: line %u: %s\n", diag.line, diag.message);
        abort();
    }
    return program;
}

struct fixture *fixture_new(uint32_t nodes, uint32_t level, bool swarm, bool indexed)
{
    struct fixture *f = mem_new(1, sizeof *f);
    const char *root = getenv("TMPDIR");
    struct stat st;
    if (root == NULL) {
        root = stat("/dev/shm", &st) == 0 && S_ISDIR(st.st_mode) ? "/dev/shm" : "/tmp";
    }
    f->nodes = nodes;
    f->level = level;
    f->swarm = swarm;
    arena_init(&f->arena, ARENA_BYTES);
    snprintf(f->dir, sizeof f->dir, "%.90s/concordat-sim-XXXXXX", root);
    require(mkdtemp(f->dir) != NULL);
    snprintf(f->genesis_path, sizeof f->genesis_path, "%s/genesis.bin", f->dir);
    snprintf(f->signatures_path, sizeof f->signatures_path, "%s/genesis.sig", f->dir);
    snprintf(f->bootstrap_path, sizeof f->bootstrap_path, "%s/bootstrap", f->dir);
    map_init(&f->members, 3, 4);
    f->office = key_of(1);
    f->teller = key_of(2);
    f->registry = rules_registry_default();
    const char *clock =
        indexed ? "tests/sim/product/clock_indexed.rules" : "tests/unit/ledger/clock.rules";
    struct bytes contracts[4] = {read_source(f, "contracts/released/0.4/transfer.rules"),
                                 read_source(f, clock),
                                 read_source(f, "tests/sim/product/swarm.rules"),
                                 read_source(f, "tests/sim/product/swarm_watcher.rules")};
    f->transfer = compile(f, contracts[0]);
    f->clock = compile(f, contracts[1]);
    found(f, contracts);
    return f;
}

static void free_members(struct fixture *f)
{
    struct bytes key;
    void *r = NULL;
    for (size_t at = 0; map_next(&f->members, &at, &key, &r);) {
        free(r);
    }
    map_done(&f->members);
}

static void free_nodes(struct fixture *f)
{
    for (uint32_t i = 0; i < SIM_EPOCHS_MAX * SIM_NODES_MAX; i++) {
        uint64_t id = f->entries[i / SIM_NODES_MAX][i % SIM_NODES_MAX].id;
        if (id == 0) {
            continue;
        }
        for (uint32_t k = 1; k <= SIM_INSTITUTIONS_MAX; k++) {
            char path[256];
            fixture_certificate_path(f, id, k, path, sizeof path);
            unlink(path);
        }
        unlink(file_of(f, "key", id));
        unlink(file_of(f, "head", id));
    }
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        cert_free(f->authorities[i].cert);
        cert_key_free(f->authorities[i].key);
    }
}

void fixture_free(struct fixture *f)
{
    if (f == NULL) {
        return;
    }
    unlink(f->bootstrap_path);
    free_nodes(f);
    unlink(f->genesis_path);
    unlink(f->signatures_path);
    rmdir(f->dir);
    for (uint64_t i = 0; i < f->request_count; i++) {
        free(f->requests[i]);
    }
    free(f->requests);
    free_members(f);
    rules_program_free(f->transfer);
    rules_program_free(f->clock);
    rules_registry_free(f->registry);
    sign_key_free(f->office);
    sign_key_free(f->teller);
    arena_done(&f->arena);
    free(f);
}

/* ---- requests ---- */

uint64_t request_number(const uint8_t id[16])
{
    uint64_t number = 0;
    for (size_t i = 0; i < 8; i++) {
        number = number << 8 | id[i];
    }
    return number;
}

static void describe(struct request *r, uint64_t number)
{
    static const char *const PARTIES[] = {"pmo.roquefort", "teller",       "ledger.inst1.anne",
                                          "ledger.inst1",  "ledger.inst1", "ledger.inst1"};
    uint64_t random = number + 77;
    for (size_t i = 0; i < 8; i++) {
        r->id[i] = (uint8_t)(number >> (8 * (7 - i)));
        r->id[8 + i] = 0x5a;
    }
    if (number >= COUNCIL_NUMBERS) {
        r->kind = REQUEST_COUNCIL;
        r->party = council_party(council_deed_of(number));
        return;
    }
    if (number >= PRUNING_NUMBERS) {
        r->kind = REQUEST_PRUNING;
        r->party = key_party((struct key_name){.institution = number & 7});
        return;
    }
    if (number >= MEMBER_NUMBERS) {
        r->kind = number >= RAISE_NUMBERS ? REQUEST_RAISE : REQUEST_MEMBER;
        r->party = PARTIES[r->kind];
        if (r->kind == REQUEST_MEMBER && member_deed_of(number).opener != 0) {
            r->party = council_party(council_deed_of(number));
        }
        return;
    }
    uint64_t what = draw_below(&random, 128);
    r->kind = what == 0   ? REQUEST_DEPLOY
              : what <= 3 ? REQUEST_PARTY
              : what < 12 ? REQUEST_WAKE
                          : REQUEST_PAY;
    r->party = PARTIES[r->kind];
    r->debtor = (uint32_t)draw_below(&random, FIXTURE_WALLETS);
    r->creditor = (uint32_t)draw_below(&random, FIXTURE_WALLETS);
    r->cents = 1 + (int64_t)draw_below(&random, 5000);
    /* Some expire about when they are used: clients send a few dozen a second. */
    r->not_after_ns = draw_below(&random, 8) == 0 ? SIM_EPOCH_NS + number * 25 * NS_PER_MS +
                                                        draw_below(&random, 10) * NS_PER_S
                                                  : 0;
}

/* Turns some payments into events of the contracts of swarm.h. */
static void describe_swarm(struct request *r, uint64_t number)
{
    static const char *const EVENTS[] = {"sow", "sow", "sow_late", "touch", "look", "look", "look"};
    uint64_t random = ~number;
    const uint64_t what = draw_below(&random, 20);
    if (r->kind == REQUEST_PAY && what < sizeof EVENTS / sizeof *EVENTS) {
        r->kind = REQUEST_WAKE;
        r->party = "teller";
        r->swarm_event = EVENTS[what];
        r->of_swarm = strcmp(r->swarm_event, "look") != 0;
    }
}

static const char EXTRA[] = "rules 1\n"
                            "contract extra.n%llu version 1 effective 2020-01-01\n"
                            "\"One of many\"\n"
                            "measure EUR to 0.01\n"
                            "party teller = \"teller\"\n"
                            "account pot: EUR\n"
                            "on give(amount: EUR) signed by teller dated "
                            "day(now, \"Europe/Paris\") {\n"
                            "  clause 1 \"It is given\"\n"
                            "  issue amount into pot\n"
                            "}\n";

static void encode_pay(struct fixture *f, const struct request *r, struct buf *ret)
{
    struct errtext why = {""};
    char json[TEXT_BYTES];
    snprintf(json, sizeof json,
             "{\"debtor\":\"%s\",\"creditor\":\"%s\",\"amount\":\"%lld.%02lld EUR\"}",
             fixture_wallet(r->debtor), fixture_wallet(r->creditor), (long long)(r->cents / 100),
             (long long)(r->cents % 100));
    must(rules_args_from_json(f->transfer, bytes_text("pay"), bytes_text(json), ret, &why), &why);
}

static void encode_wake(struct fixture *f, uint64_t number, struct buf *ret)
{
    struct errtext why = {""};
    char json[TEXT_BYTES];
    snprintf(json, sizeof json, "{\"name\":\"w%llu\",\"after\":\"%llus\"}",
             (unsigned long long)number, (unsigned long long)(61 + number % 20));
    must(rules_args_from_json(f->clock, bytes_text("wake"), bytes_text(json), ret, &why), &why);
}

static void encode_change(struct fixture *f, struct member_deed deed, struct buf *ret)
{
    char newcomer[16];
    uint32_t slot = deed.fresh == 0 ? 0 : (uint32_t)deed.fresh - 1;
    const struct node_entry *fresh = fixture_node(f, node_id(deed.epoch, slot));
    snprintf(newcomer, sizeof newcomer, "inst%llu", (unsigned long long)deed.node);
    if (deed.what == MEMBER_ADD) {
        rules_args_put_text(ret, "institution",
                            deed.node == 0 ? fresh->institution : bytes_text(newcomer));
    } else {
        rules_args_put_int(ret, "node", (int64_t)node_id(deed.epoch, (uint32_t)deed.node - 1));
    }
    if (deed.fresh != 0) {
        rules_args_put_text(ret, "name", fresh->name);
        rules_args_put_text(ret, "peer", fresh->peer_address);
        rules_args_put_text(ret, "client", fresh->client_address);
        rules_args_put_octets(ret, "transport_key", fresh->transport_key);
        rules_args_put_octets(ret, "head_key", bytes_of(fresh->head_key, sizeof fresh->head_key));
    }
}

static const char *encode_member(struct fixture *f, uint64_t number, struct buf *ret)
{
    const struct member_deed deed = member_deed_of(number);
    struct buf change;
    buf_init(&change, ARGS_BYTES_MAX);
    encode_change(f, deed, &change);
    const char *action = member_event(deed, buf_bytes(&change), ret);
    buf_done(&change);
    return action;
}

/* Its action. */
static const char *encode_args(struct fixture *f, const struct request *r, struct buf *ret)
{
    uint64_t number = request_number(r->id);
    struct council_deed deed = {.institution = 0};
    char text[sizeof EXTRA + 32];
    uint8_t public[32];
    switch (r->kind) {
    case REQUEST_PAY:
        encode_pay(f, r, ret);
        return "pay";
    case REQUEST_WAKE:
        if (r->swarm_event != NULL) {
            return r->swarm_event;
        }
        encode_wake(f, number, ret);
        return "wake";
    case REQUEST_PARTY:
        snprintf(text, sizeof text, "guest%llu", (unsigned long long)number);
        memset(public, 0, sizeof public);
        memcpy(public, r->id, sizeof r->id);
        if (f->level >= LEVEL_3) { /* earlier levels take any bytes as a key */
            struct sign_key *key = sign_key_from_seed(public);
            sign_key_public(key, public);
            sign_key_free(key);
        }
        rules_args_put_text(ret, "party", bytes_text(text));
        rules_args_put_octets(ret, "key", bytes_of(public, sizeof public));
        return "party_add";
    case REQUEST_DEPLOY:
        snprintf(text, sizeof text, EXTRA, (unsigned long long)number);
        rules_args_put_text(ret, "text", bytes_text(text));
        return "contract_deploy";
    case REQUEST_MEMBER:
        return encode_member(f, number, ret);
    case REQUEST_RAISE:
        rules_args_put_int(ret, "level", raise_deed_of(number).level);
        rules_args_put_bool(ret, "draft", raise_deed_of(number).draft);
        return "level_raise";
    case REQUEST_COUNCIL:
        deed = council_deed_of(number);
        return council_event(deed, f->authorities[deed.key.institution].der, ret);
    case REQUEST_PRUNING:
        break;
    }
    require(false);
    return NULL;
}

static struct bytes sign_request(struct fixture *f, const struct request *r, struct bytes body)
{
    struct key_name keys[SIM_INSTITUTIONS_MAX];
    const uint32_t count = signing_who(r, (UINT32_C(1) << founders_of(f->nodes)) - 1, keys);
    return count == 0
               ? signing_with(&f->arena, r->kind == REQUEST_PAY ? &f->office : &f->teller, 1, body)
               : signing_by(&f->arena, keys, count, body);
}

static void seal(struct fixture *f, struct request *r, const char *action, struct bytes args)
{
    static const char *const CONTRACTS[] = {"transfer.roquefort", "test.clock"};
    const uint64_t number = request_number(r->id);
    struct buf bytes;
    buf_init(&bytes, BODY_BYTES_MAX);
    struct event event = {.contract =
                              bytes_text(r->kind <= REQUEST_WAKE ? CONTRACTS[r->kind] : "ledger"),
                          .action = bytes_text(action),
                          .args = args};
    if (r->swarm_event != NULL) {
        event.contract = bytes_text(r->of_swarm ? SWARM_CONTRACT : "test.watcher");
    }
    struct body body = {.not_after_ns = r->not_after_ns,
                        .events = &event,
                        .event_count = 1,
                        .on_behalf = bytes_text(r->party)};
    memcpy(body.ledger_id, f->ledger_id, sizeof body.ledger_id);
    memcpy(body.request_id, r->id, sizeof body.request_id);
    memset(body.salt, (int)(number & 0xff), sizeof body.salt);
    body_encode(&body, &bytes);
    request_hash(buf_bytes(&bytes), r->hash);
    r->envelope = sign_request(f, r, buf_bytes(&bytes));
    buf_done(&bytes);
}

static struct request *make(struct fixture *f, uint64_t number)
{
    struct request *r = mem_new(1, sizeof *r);
    struct buf args;
    describe(r, number);
    if (f->swarm) {
        describe_swarm(r, number);
    }
    buf_init(&args, ARGS_BYTES_MAX);
    const char *action = encode_args(f, r, &args);
    seal(f, r, action, buf_bytes(&args));
    buf_done(&args);
    return r;
}

void fixture_define(struct fixture *f, uint64_t number, const char *action, struct bytes args)
{
    struct request *r = mem_new(1, sizeof *r);
    describe(r, number);
    require(r->kind == REQUEST_PRUNING);
    seal(f, r, action, args);
    free(map_put(&f->members, bytes_of((const uint8_t *)&number, sizeof number), r));
}

static const struct request *member_request(struct fixture *f, uint64_t number)
{
    struct bytes key = bytes_of((const uint8_t *)&number, sizeof number);
    struct request *r = map_get(&f->members, key);
    if (r == NULL) {
        r = make(f, number);
        map_put(&f->members, key, r);
    }
    return r;
}

const struct request *fixture_request(struct fixture *f, uint64_t number)
{
    if (number >= MEMBER_NUMBERS) {
        return member_request(f, number);
    }
    if (number >= f->request_count) {
        uint64_t count = number + 256;
        f->requests = mem_resize(f->requests, count, sizeof *f->requests);
        memset(f->requests + f->request_count, 0, (count - f->request_count) * sizeof *f->requests);
        f->request_count = count;
    }
    if (f->requests[number] == NULL) {
        f->requests[number] = make(f, number);
    }
    return f->requests[number];
}
