/* clients/vectors says what the product's own code computes, so that a library which agrees with
 * the files agrees with the ledger.
 *
 * usage: clients_vectors FOLDER [--write]
 * --write fills in the results. Which case is bad, and its path, are only checked. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "base/hex.h"
#include "base/require.h"
#include "cli/common/show.h"
#include "clients/core/request.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"
#include "ledger/query/schema.h"
#include "proto/persons.h"
#include "rules/model/civil.h"
#include "tests/vectors/clients_json.h"
#include "verify/verify.h"

struct run {
    const char *folder;
    bool write;
    json_t *file;
    struct rules_program *program;
    struct arena arena; /* of one case */
    size_t cases, wrong;
};

/* The results of a case, or NULL if the product refuses it. */
typedef json_t *compute(struct run *r, json_t *item);

static json_t *signed_text(int64_t number)
{
    return json_sprintf("%" PRId64, number);
}

static json_t *unsigned_text(uint64_t number)
{
    return json_sprintf("%" PRIu64, number);
}

static json_t *hash_text(const uint8_t hash[32])
{
    return show_hex(bytes_of(hash, 32));
}

static void settle(struct run *r, json_t *item, json_t *results)
{
    const char *key;
    json_t *value;
    bool right = (results == NULL) == json_is_true(json_object_get(item, "bad"));
    if (r->write && right && results != NULL) {
        json_object_update(item, results);
    }
    json_object_foreach(results, key, value)
    {
        right = right && json_equal(value, json_object_get(item, key)) != 0;
    }
    if (!right) {
        json_dumpf(item, stdout, 0);
        printf("\n    but the product says: %s", results == NULL ? "bad" : "");
        json_dumpf(results, stdout, 0);
        printf("\n");
    }
    r->cases++;
    r->wrong += !right;
    json_decref(results);
}

/* ---- values and ids ---- */

static bool is_unit(struct bytes text)
{
    size_t slashes = 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t letter = text.data[i] | 0x20;
        slashes += text.data[i] == '/';
        if (text.data[i] == '/' ? i == 0 || i + 1 == text.size : letter < 'a' || letter > 'z') {
            return false;
        }
    }
    return text.size > 0 && slashes < 2;
}

static json_t *amount(struct run *r, json_t *item)
{
    const char *text = json_string_value(json_object_get(item, "text"));
    const size_t size = strcspn(text, " ");
    int128 wide = 0;
    int64_t count = 0;
    unsigned decimals = 0;
    if (text[size] == '\0' || !is_unit(bytes_text(text + size + 1)) ||
        num_decimal_parse(bytes_of(text, size), &wide, &decimals) != NUM_OK ||
        num_narrow(wide, &count) != NUM_OK) {
        return NULL;
    }
    return json_pack("{s:o,s:i,s:s}", "count", signed_text(count), "decimals", (int)decimals,
                     "unit", text + size + 1);
}

static json_t *date(struct run *r, json_t *item)
{
    int32_t day = 0;
    return civil_day_parse(member_text(item, "text"), &day) == NUM_OK
               ? json_pack("{s:i}", "days", day)
               : NULL;
}

static json_t *instant(struct run *r, json_t *item)
{
    struct civil_time t;
    char text[CIVIL_TIME_TEXT_MAX];
    if (civil_time_parse(member_text(item, "text"), &t) != NUM_OK) {
        return NULL;
    }
    civil_time_print(t, text);
    return json_pack("{s:o,s:i,s:s}", "seconds", signed_text(t.seconds), "nanos", (int)t.nanos,
                     "canonical", text);
}

static json_t *duration(struct run *r, json_t *item)
{
    int64_t nanos = 0;
    char text[CIVIL_DURATION_TEXT_MAX];
    if (civil_duration_parse(member_text(item, "text"), &nanos) != NUM_OK) {
        return NULL;
    }
    civil_duration_print(nanos, text);
    return json_pack("{s:o,s:s}", "nanos", signed_text(nanos), "canonical", text);
}

static json_t *id(struct run *r, json_t *item)
{
    uint8_t made[REQUEST_ID_SIZE];
    request_id_of_text(member_text(item, "text"), made);
    return json_pack("{s:o}", "id", show_hex(bytes_of(made, sizeof made)));
}

/* ---- arguments and requests ---- */

static err encode(struct run *r, struct bytes event, const json_t *args, struct bytes *ret,
                  struct errtext *reterr)
{
    struct buf encoded;
    buf_init_in(&encoded, &r->arena, ARGS_BYTES_MAX);
    TRY(rules_args_from_json(r->program, event, bytes_text(arguments_text(args, &r->arena)),
                             &encoded, reterr));
    *ret = buf_bytes(&encoded);
    return err_ok();
}

static json_t *arguments(struct run *r, json_t *item)
{
    struct errtext why;
    struct bytes encoded;
    if (!failed(
            encode(r, member_text(item, "event"), json_object_get(item, "args"), &encoded, &why))) {
        return json_pack("{s:o}", "encoded", show_hex(encoded));
    }
    const struct bytes path = member_text(item, "path");
    return bytes_equal(path.size > 0 ? path : bytes_text("event"),
                       bytes_of(why.text, strcspn(why.text, ":")))
               ? NULL
               : json_pack("{s:s}", "refusal", why.text);
}

static void take_hex(const json_t *item, const char *name, uint8_t *ret, size_t size)
{
    require(!failed(hex_decode(member_text(item, name), ret, size)));
}

static struct sign_key *key_named(struct run *r, const char *name)
{
    uint8_t seed[SIGN_SEED_SIZE];
    take_hex(json_object_get(json_object_get(r->file, "keys"), name), "seed", seed, sizeof seed);
    return sign_key_from_seed(seed);
}

static json_t *key_pair(struct run *r, json_t *item)
{
    struct sign_key *key = NULL;
    uint8_t public[SIGN_PUBLIC_SIZE];
    uint8_t key_id[SIGN_KEY_ID_SIZE];
    require(!failed(sign_key_from_pem(member_text(item, "pem"), bytes_of(NULL, 0), &key, NULL)));
    sign_key_public(key, public);
    sign_key_id(public, key_id);
    sign_key_free(key);
    return json_pack("{s:o,s:o}", "public", hash_text(public), "key_id", hash_text(key_id));
}

static void take_events(struct run *r, const json_t *list, struct body *body)
{
    size_t i;
    json_t *item;
    body->events = arena_new(&r->arena, json_array_size(list), sizeof *body->events);
    json_array_foreach(list, i, item)
    {
        const json_t *legal = json_object_get(item, "legal_date");
        struct event *e = &body->events[body->event_count++];
        *e = (struct event){.contract = member_text(item, "contract"),
                            .action = member_text(item, "action"),
                            .has_legal_date = json_is_integer(legal),
                            .legal_date = (int32_t)json_integer_value(legal)};
        require(!failed(encode(r, e->action, json_object_get(item, "json"), &e->args, NULL)));
        settle(r, item, json_pack("{s:o}", "args", show_hex(e->args)));
    }
}

static json_t *request(struct run *r, json_t *item)
{
    size_t i;
    const json_t *name;
    struct signers signers = {.count = 0};
    struct body body = {.atomic = json_is_true(json_object_get(item, "atomic")),
                        .not_after_ns = member_number(item, "not_after_ns")};
    struct envelope *made = NULL;
    struct buf wire;
    uint8_t hash[32];
    take_hex(r->file, "ledger_id", body.ledger_id, sizeof body.ledger_id);
    take_hex(item, "id", body.request_id, sizeof body.request_id);
    take_events(r, json_object_get(item, "events"), &body);
    json_array_foreach(json_object_get(item, "signers"), i, name)
    {
        body.signers[body.signer_count++] = bytes_text(json_string_value(name));
    }
    json_array_foreach(json_object_get(item, "signed_by"), i, name)
    {
        const char *party = json_string_value(name);
        signers.list[signers.count++] = (struct signer){party, key_named(r, party)};
    }
    body.on_behalf = bytes_text(signers.list[0].party);
    buf_init_in(&wire, &r->arena, ENVELOPE_BYTES_MAX);
    request_salt(signers.list[0].key, &body);
    request_sign(&body, &signers, &wire);
    signers_done(&signers);
    require(!failed(envelope_decode(buf_bytes(&wire), &r->arena, &made, NULL)));
    request_hash(made->body_bytes, hash);
    return json_pack("{s:o,s:o,s:o,s:o}", "salt", hash_text(body.salt), "body",
                     show_hex(made->body_bytes), "request_hash", hash_text(hash), "envelope",
                     show_hex(buf_bytes(&wire)));
}

static json_t *session(struct run *r, json_t *item)
{
    const size_t size = member_text(item, "node_spki").size / 2;
    uint8_t *spki = arena_new(&r->arena, size, 1);
    struct sign_key *key = key_named(r, json_string_value(json_object_get(item, "key")));
    uint8_t ledger_id[32];
    char node[SESSION_NODE_KEY_SIZE];
    struct buf text;
    take_hex(r->file, "ledger_id", ledger_id, sizeof ledger_id);
    take_hex(item, "node_spki", spki, size);
    open_request_node(bytes_of(spki, size), node);
    struct open_request q = {.challenge = member_text(item, "challenge"),
                             .node = bytes_text(node),
                             .party = member_text(item, "party"),
                             .auditor = json_is_true(json_object_get(item, "auditor"))};
    buf_init_in(&text, &r->arena, SESSION_MESSAGE_BYTES_MAX);
    open_request_text(&q, ledger_id, &text);
    sign_message(key, buf_bytes(&text), q.signature);
    sign_key_free(key);
    return json_pack("{s:s,s:o,s:o}", "node", node, "text", show_text(buf_bytes(&text)),
                     "signature", show_hex(bytes_of(q.signature, sizeof q.signature)));
}

/* ---- receipts ---- */

static json_t *record_json(const struct record *c)
{
    static const char *const KINDS[] = {"", "event", "timer", "governance"};
    return json_pack("{s:o,s:o,s:o,s:s,s:o,s:i,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:i}",
                     "position", unsigned_text(c->position), "height", unsigned_text(c->height),
                     "time_ns", unsigned_text(c->time_ns), "kind", KINDS[c->kind], "request_hash",
                     hash_text(c->request_hash), "index", (int)c->index, "contract",
                     show_text(c->contract), "contract_version", unsigned_text(c->contract_version),
                     "text_hash", hash_text(c->text_hash), "legal_date",
                     c->has_legal_date ? json_integer(c->legal_date) : json_null(), "outcome_hash",
                     hash_text(c->outcome_hash), "effects_hash", hash_text(c->effects_hash),
                     "trace_hash", hash_text(c->trace_hash), "digest", hash_text(c->digest),
                     "accounts_root", hash_text(c->accounts_root), "version", c->salted ? 2 : 1);
}

static json_t *receipt(struct run *r, json_t *item)
{
    const struct bytes policy = member_text(json_object_get(r->file, "policies"),
                                            json_string_value(json_object_get(item, "policy")));
    struct verify_trust trust = {0};
    struct verify_receipt proved;
    struct errtext why;
    json_t *results = NULL;
    if (!failed(verify_trust(policy, true, &trust, &why)) &&
        !failed(verify_receipt(&trust, member_text(item, "receipt"), &r->arena, &proved, &why))) {
        results = json_pack("{s:o,s:o}", "record", record_json(&proved.record), "size",
                            unsigned_text(proved.head.checkpoint.size));
    }
    verify_trust_done(&trust);
    return results;
}

/* ---- the files ---- */

static void run_list(struct run *r, const char *name, const char *member, compute *results_of)
{
    char path[4096];
    size_t i;
    const char *key;
    json_t *item;
    snprintf(path, sizeof path, "%s/%s", r->folder, name);
    r->file = json_load_file(path, JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);
    json_t *list = member == NULL ? r->file : json_object_get(r->file, member);
    require(json_array_size(list) + json_object_size(list) > 0);
    json_array_foreach(list, i, item)
    {
        settle(r, item, results_of(r, item));
        arena_reset(&r->arena);
    }
    json_object_foreach(list, key, item)
    {
        settle(r, item, results_of(r, item));
    }
    if (r->write) {
        char *text = json_dumps(r->file, JSON_INDENT(1));
        const struct bytes line = bytes_text(arena_printf(&r->arena, "%s\n", text));
        require(!failed(keyfile_write_public(path, line, NULL)));
        free(text);
    }
    json_decref(r->file);
}

static void run_schema(struct run *r)
{
    const char *path = arena_printf(&r->arena, "%s/kinds.schema.hex", r->folder);
    struct schema_reply schema;
    struct errtext why;
    struct buf encoded;
    struct buf kept;
    require(!failed(schema_of_program(r->program, &r->arena, &schema, &why)));
    schema.latest_version = schema.contract.version;
    buf_init_in(&encoded, &r->arena, GRPC_MESSAGE_BYTES_MAX);
    buf_init_in(&kept, &r->arena, GRPC_MESSAGE_BYTES_MAX);
    schema_reply_encode(&schema, &encoded);
    char *text = arena_new(&r->arena, 2 * encoded.size + 2, 1);
    hex_encode(buf_bytes(&encoded), text);
    text[2 * encoded.size] = '\n';
    require(!r->write || !failed(keyfile_write_public(path, bytes_text(text), NULL)));
    require(!failed(keyfile_read_public(path, &kept, NULL)));
    r->cases++;
    if (!bytes_equal(buf_bytes(&kept), bytes_text(text))) {
        printf("%s is not the schema of kinds.rules: run with --write\n", path);
        r->wrong++;
    }
}

int main(int argc, char **argv)
{
    require(argc == 2 || (argc == 3 && strcmp(argv[2], "--write") == 0));
    struct run r = {.folder = argv[1], .write = argc == 3};
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, RULES_LEVEL_FIRST};
    struct rules_diag diag;
    struct buf text;
    arena_init(&r.arena, 64 << 20);
    buf_init_in(&text, &r.arena, CONTRACT_BYTES_MAX);
    const char *contract = arena_printf(&r.arena, "%s/kinds.rules", r.folder);
    require(!failed(keyfile_read_public(contract, &text, NULL)));
    require(!failed(rules_compile(&env, buf_bytes(&text), &r.program, &diag)));
    run_schema(&r);
    run_list(&r, "values.json", "amounts", amount);
    run_list(&r, "values.json", "dates", date);
    run_list(&r, "values.json", "times", instant);
    run_list(&r, "values.json", "durations", duration);
    run_list(&r, "ids.json", NULL, id);
    run_list(&r, "arguments.json", "cases", arguments);
    run_list(&r, "requests.json", "keys", key_pair);
    run_list(&r, "requests.json", "cases", request);
    run_list(&r, "sessions.json", "keys", key_pair);
    run_list(&r, "sessions.json", "cases", session);
    run_list(&r, "receipts.json", "cases", receipt);
    rules_program_free(r.program);
    rules_registry_free(registry);
    arena_done(&r.arena);
    printf("%zu cases, %zu wrong\n", r.cases, r.wrong);
    return r.wrong == 0 ? 0 : 1;
}
