#include "cli/genesis/genesis_spec.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "cli/common/generated_file.h"
#include "cli/common/law.h"
#include "cli/common/policy_file.h"
#include "cli/common/source_map.h"
#include "cli/template/tokens.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/public_key.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "ledger/state/level.h"
#include "rules/rules.h"

struct spec {
    const char *path;
    struct arena *a;
    struct errtext *reterr;
};

/* The measures of section 4.2 of the contract language, and one local currency. */
static const char *const DEFAULT_MEASURES[] = {
    "measure CIG to 0.01", "measure EUR to 0.01", "measure Wh to 0.001",
    "measure g to 1",      "measure h to 0.25",   "measure pct to 0.0001",
};

static err fail(struct spec *s, const char *where, const char *what)
{
    return err_fail(s->reterr, ERR_INVALID, "%s: %s: %s", s->path, where, what);
}

static err take_text(struct spec *s, const json_t *object, const char *key, struct bytes *ret)
{
    const json_t *value = json_object_get(object, key);
    if (!json_is_string(value) || json_string_length(value) == 0) {
        return fail(s, key, "a text is expected");
    }
    *ret = arena_copy(s->a, bytes_text(json_string_value(value)));
    return err_ok();
}

static const char *resolve(struct spec *s, const char *path)
{
    const char *slash = strrchr(s->path, '/');
    return path[0] == '/' || slash == NULL
               ? path
               : arena_printf(s->a, "%.*s/%s", (int)(slash - s->path), s->path, path);
}

static err read_text_file(struct spec *s, const char *path, size_t size_max, struct bytes *ret)
{
    struct buf b;
    buf_init(&b, size_max);
    err e = keyfile_read_public(resolve(s, path), &b, s->reterr);
    if (!failed(e)) {
        *ret = arena_copy(s->a, buf_bytes(&b));
    }
    buf_done(&b);
    return e;
}

static err read_public_key(struct spec *s, const json_t *value, uint8_t ret[32])
{
    struct bytes text;
    if (!json_is_string(value)) {
        return fail(s, "key", "the path of a .pub file is expected");
    }
    if (strncmp(json_string_value(value), "ed25519:", 8) == 0) {
        text = bytes_text(json_string_value(value));
    } else {
        TRY(read_text_file(s, json_string_value(value), 256, &text));
    }
    while (text.size > 0 && text.data[text.size - 1] == '\n') {
        text.size--;
    }
    err e = sign_public_parse(text, ret, s->reterr);
    e = failed(e) ? e : public_key_check(ret, s->reterr);
    return failed(e) ? err_wrapf(s->reterr, e, "%s", json_string_value(value)) : e;
}

/* A list member; absent counts as empty when it may be left out. */
static err take_list(struct spec *s, const json_t *object, const char *key, bool optional,
                     const json_t **ret)
{
    *ret = json_object_get(object, key);
    bool fine =
        json_is_array(*ret) ? json_array_size(*ret) > 0 || optional : *ret == NULL && optional;
    return fine ? err_ok() : fail(s, key, "a list is expected");
}

static err take_keys(struct spec *s, const json_t *list, uint8_t (**ret)[32], uint32_t *ret_count)
{
    uint32_t count = (uint32_t)json_array_size(list);
    uint8_t(*keys)[32] = arena_new(s->a, count, sizeof *keys);
    for (uint32_t i = 0; i < count; i++) {
        TRY(read_public_key(s, json_array_get(list, i), keys[i]));
    }
    *ret = keys;
    *ret_count = count;
    return err_ok();
}

static err read_cert(struct spec *s, const json_t *value, struct cert **ret)
{
    if (!json_is_string(value)) {
        return fail(s, "certificate", "the path of a PEM file is expected");
    }
    const char *text = json_string_value(value);
    return strncmp(text, "-----BEGIN", 10) == 0 ? cert_from_pem(bytes_text(text), ret, s->reterr)
                                                : cert_read(resolve(s, text), ret, s->reterr);
}

static err take_cas(struct spec *s, const json_t *list, struct institution *in)
{
    in->ca_cert_count = (uint32_t)json_array_size(list);
    in->ca_certs = arena_new(s->a, in->ca_cert_count, sizeof *in->ca_certs);
    for (uint32_t i = 0; i < in->ca_cert_count; i++) {
        struct cert *cert;
        struct buf der;
        TRY(read_cert(s, json_array_get(list, i), &cert));
        buf_init(&der, CERT_BYTES_MAX);
        cert_der(cert, &der);
        in->ca_certs[i] = arena_copy(s->a, buf_bytes(&der));
        buf_done(&der);
        cert_free(cert);
    }
    return err_ok();
}

static err take_officers(struct spec *s, json_t *object, struct institution *in)
{
    const char *name;
    json_t *value;
    uint32_t i = 0;
    if (object != NULL && !json_is_object(object)) {
        return fail(s, "officers", "an object {name: key file} is expected");
    }
    in->officer_count = (uint32_t)json_object_size(object);
    in->officers = arena_new(s->a, in->officer_count, sizeof *in->officers);
    json_object_foreach(object, name, value)
    {
        in->officers[i].name = arena_copy(s->a, bytes_text(name));
        TRY(read_public_key(s, value, in->officers[i].key));
        i++;
    }
    return err_ok();
}

static err take_institution(struct spec *s, const json_t *item, struct institution *ret)
{
    const json_t *list;
    TRY(take_text(s, item, "name", &ret->name));
    TRY(take_list(s, item, "ca", false, &list));
    TRY(take_cas(s, list, ret));
    TRY(take_list(s, item, "governance", false, &list));
    TRY(take_keys(s, list, &ret->governance_keys, &ret->governance_key_count));
    return take_officers(s, json_object_get(item, "officers"), ret);
}

static err take_node(struct spec *s, const json_t *item, struct node_entry *ret)
{
    struct cert *cert;
    struct buf spki;
    TRY(take_text(s, item, "institution", &ret->institution));
    TRY(take_text(s, item, "name", &ret->name));
    TRY(take_text(s, item, "peer", &ret->peer_address));
    TRY(take_text(s, item, "client", &ret->client_address));
    TRY(read_public_key(s, json_object_get(item, "head_key"), ret->head_key));
    TRY(read_cert(s, json_object_get(item, "certificate"), &cert));
    buf_init(&spki, CERT_BYTES_MAX);
    cert_spki(cert, &spki);
    ret->transport_key = arena_copy(s->a, buf_bytes(&spki));
    buf_done(&spki);
    cert_free(cert);
    return err_ok();
}

static err take_nodes(struct spec *s, const json_t *root, struct node_entry **ret,
                      uint32_t *ret_count)
{
    const json_t *list;
    TRY(take_list(s, root, "nodes", true, &list));
    uint32_t count = (uint32_t)json_array_size(list);
    struct node_entry *nodes = arena_new(s->a, count, sizeof *nodes);
    for (uint32_t i = 0; i < count; i++) {
        TRY(take_node(s, json_array_get(list, i), &nodes[i]));
    }
    *ret = nodes;
    *ret_count = count;
    return err_ok();
}

static err take_ids(struct spec *s, const json_t *root, struct genesis *g)
{
    for (uint32_t i = 0; i < g->node_count; i++) {
        const json_t *item = json_array_get(json_object_get(root, "nodes"), i);
        json_int_t id = json_integer_value(json_object_get(item, "id"));
        if (id <= 0) {
            return fail(s, "nodes[].id", "a number from 1 is expected");
        }
        g->nodes[i].id = (uint64_t)id;
    }
    return err_ok();
}

static err take_party(struct spec *s, const json_t *item, struct party_entry *ret)
{
    const json_t *list;
    TRY(take_text(s, item, "name", &ret->name));
    TRY(take_text(s, item, "institution", &ret->institution));
    TRY(take_list(s, item, "keys", false, &list));
    return take_keys(s, list, &ret->keys, &ret->key_count);
}

static err take_measures(struct spec *s, const json_t *root, struct genesis *g)
{
    const json_t *list;
    TRY(take_list(s, root, "measures", true, &list));
    size_t standard = sizeof DEFAULT_MEASURES / sizeof *DEFAULT_MEASURES;
    g->measure_count = (uint32_t)(list == NULL ? standard : json_array_size(list));
    g->measures = arena_new(s->a, g->measure_count, sizeof *g->measures);
    for (uint32_t i = 0; i < g->measure_count; i++) {
        const char *line =
            list == NULL ? DEFAULT_MEASURES[i] : json_string_value(json_array_get(list, i));
        if (line == NULL) {
            return fail(s, "measures", "lines like \"measure EUR to 0.01\" are expected");
        }
        g->measures[i] = arena_copy(s->a, bytes_text(line));
    }
    return err_ok();
}

static err parse_measures(const struct genesis *g, struct rules_registry **ret,
                          struct errtext *reterr)
{
    struct buf lines;
    buf_init(&lines, GENESIS_BYTES_MAX);
    for (uint32_t i = 0; i < g->measure_count; i++) {
        buf_put_bytes(&lines, g->measures[i]);
        buf_put_u8(&lines, '\n');
    }
    const err e = rules_registry_parse(buf_bytes(&lines), ret, reterr);
    buf_done(&lines);
    return e;
}

/* genesis_file_examples runs the tests of the stored text, but knows neither the author's lines nor
 * the test folder. */
static bool passes_tests(struct rules_program *program, const char *path)
{
    const struct law_file file = {.program = program, .path = path};
    return (!source_is_expanded(law_file_loaded(&file), SOURCE_CONTRACT) ||
            law_own_tests_run(&file, NULL, NULL)) &&
           test_folder_passes(path, program);
}

static err compile_error(struct spec *s, struct source_file loaded, err e, struct rules_diag *diag)
{
    if (source_is_expanded(loaded, SOURCE_CONTRACT)) {
        source_report_diag(loaded, SOURCE_CONTRACT, diag);
        return err_fail(s->reterr, e.code, "%s does not compile", loaded.path);
    }
    return err_fail(s->reterr, e.code, "%s:%u:%u: %s", loaded.path, diag->line, diag->column,
                    diag->message);
}

/* A text that does not compile would keep the nodes from starting, so it is told here, with its
 * place. */
static err check_contract(struct spec *s, const struct genesis *g, struct source_file loaded)
{
    struct rules_registry *registry = NULL;
    struct rules_program *program = NULL;
    struct rules_diag diag;
    err e = parse_measures(g, &registry, s->reterr);
    if (failed(e)) {
        return err_wrapf(s->reterr, e, "%s: measures", s->path);
    }
    const struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    e = rules_compile(&env, loaded.text, &program, &diag);
    if (failed(e)) {
        /* an earlier level may take it; the document's own is judged when it is made */
        program = law_compile_deployed(loaded.text, registry, &(struct rules_diag){0});
        e = program != NULL ? err_ok() : compile_error(s, loaded, e, &diag);
    }
    if (!failed(e) && !passes_tests(program, loaded.path)) {
        e = err_fail(s->reterr, ERR_INVALID, "%s: its tests fail", loaded.path);
    }
    rules_program_free(program);
    rules_registry_free(registry);
    return e;
}

/* The read policy beside a contract, if there is one: NAME.access for NAME.rules. */
static err take_policy(struct spec *s, const char *contract_path, struct bytes *ret)
{
    const char *path = policy_file_beside(contract_path, s->a);
    return path != NULL ? policy_file_read(path, s->a, ret, s->reterr) : err_ok();
}

static err check_policy(const struct genesis *g, uint32_t index,
                        const struct rules_registry *registry, struct errtext *reterr)
{
    struct rules_diag diag;
    struct rules_program *program = law_compile_deployed(g->contracts[index], registry, &diag);
    if (program == NULL) {
        return err_fail(reterr, ERR_INVALID, "contract %u: %s", index + 1, diag.message);
    }
    const struct bytes name = rules_program_facts(program)->contract;
    char label[NAME_BYTES_MAX + 32];
    (void)snprintf(label, sizeof label, "the read policy of %.*s", (int)name.size,
                   (const char *)name.data);
    struct rules_policy *policy = policy_file_tested(program, g->policies[index], label);
    const bool valid = policy != NULL;
    if (valid) {
        policy_file_warn_retention(program, policy);
    }
    rules_policy_free(policy);
    rules_program_free(program);
    return valid ? err_ok() : err_fail(reterr, ERR_INVALID, "fix or remove %s", label);
}

err genesis_spec_check_policies(const struct genesis *g, struct errtext *reterr)
{
    struct rules_registry *registry = NULL;
    err e = parse_measures(g, &registry, reterr);
    for (uint32_t i = 0; i < g->contract_count && !failed(e); i++) {
        e = g->policies[i].size > 0 ? check_policy(g, i, registry, reterr) : e;
    }
    rules_registry_free(registry);
    return e;
}

static err take_contracts(struct spec *s, const json_t *root, struct genesis *g)
{
    const json_t *list;
    TRY(take_list(s, root, "contracts", true, &list));
    g->contract_count = (uint32_t)json_array_size(list);
    if (g->contract_count > GENESIS_CONTRACTS_MAX) {
        return fail(s, "contracts", "too many for a genesis; deploy some of them later");
    }
    g->contracts = arena_new(s->a, g->contract_count, sizeof *g->contracts);
    for (uint32_t i = 0; i < g->contract_count; i++) {
        const char *path = json_string_value(json_array_get(list, i));
        if (path == NULL) {
            return fail(s, "contracts", "paths of contract texts are expected");
        }
        struct source_file loaded = {.path = resolve(s, path)};
        TRY(source_load(loaded.path, SOURCE_CONTRACT, s->a, &loaded.text, s->reterr));
        TRY(check_contract(s, g, loaded));
        TRY(take_policy(s, loaded.path, &g->policies[i]));
        generated_warn(loaded, SOURCE_CONTRACT);
        source_report_expansion(loaded, SOURCE_CONTRACT);
        g->contracts[i] = loaded.text;
    }
    return err_ok();
}

static err take_members(struct spec *s, const json_t *root, struct genesis *g)
{
    const json_t *list;
    TRY(take_list(s, root, "institutions", false, &list));
    g->institution_count = (uint32_t)json_array_size(list);
    g->institutions = arena_new(s->a, g->institution_count, sizeof *g->institutions);
    for (uint32_t i = 0; i < g->institution_count; i++) {
        TRY(take_institution(s, json_array_get(list, i), &g->institutions[i]));
    }
    TRY(take_nodes(s, root, &g->nodes, &g->node_count));
    TRY(take_ids(s, root, g));
    TRY(take_list(s, root, "parties", true, &list));
    g->party_count = (uint32_t)json_array_size(list);
    g->parties = arena_new(s->a, g->party_count, sizeof *g->parties);
    for (uint32_t i = 0; i < g->party_count; i++) {
        TRY(take_party(s, json_array_get(list, i), &g->parties[i]));
    }
    return err_ok();
}

/* The shortest time between two heads that a node signs; a second is what nobody waits for. */
static err take_head_interval(struct spec *s, const json_t *root, struct genesis *g)
{
    const json_t *value = json_object_get(root, "head_interval_ms");
    json_int_t ms = value == NULL ? HEAD_INTERVAL_MS_DEFAULT : json_integer_value(value);
    if (ms < HEAD_INTERVAL_MS_MIN || ms > HEAD_INTERVAL_MS_MAX) {
        return err_fail(s->reterr, ERR_INVALID,
                        "%s: head_interval_ms: a number from %d to %d is expected", s->path,
                        HEAD_INTERVAL_MS_MIN, HEAD_INTERVAL_MS_MAX);
    }
    g->head_interval_ms = (uint32_t)ms;
    return err_ok();
}

static err take_all(struct spec *s, const json_t *root, struct genesis *g)
{
    static const char *const known[] = {"origin",           "zone",  "public_reading", "measures",
                                        "institutions",     "nodes", "parties",        "contracts",
                                        "head_interval_ms", "draft"};
    const char *key;
    json_t *value;
    json_object_foreach((json_t *)(uintptr_t)root, key, value)
    {
        bool found = false;
        for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
            found |= strcmp(key, known[i]) == 0;
        }
        if (!found) {
            return fail(s, key, "unknown member");
        }
    }
    TRY(take_text(s, root, "origin", &g->origin));
    TRY(take_text(s, root, "zone", &g->zone));
    g->public_reading = json_is_true(json_object_get(root, "public_reading"));
    g->limits = genesis_limits_default();
    TRY(take_head_interval(s, root, g));
    g->draft = json_is_true(json_object_get(root, "draft"));
    TRY(take_measures(s, root, g));
    TRY(take_members(s, root, g));
    return take_contracts(s, root, g);
}

err genesis_spec_take(const json_t *root, const char *path, struct arena *a, struct genesis *ret,
                      struct errtext *reterr)
{
    struct spec s = {path, a, reterr};
    require(path != NULL);
    return take_all(&s, root, ret);
}

static err file_read(const char *path, json_t **ret, struct errtext *reterr)
{
    json_error_t where;
    require(path != NULL);
    json_t *root = json_load_file(path, JSON_REJECT_DUPLICATES, &where);
    if (root == NULL || !json_is_object(root)) {
        json_decref(root);
        return err_fail(reterr, ERR_INVALID, "%s:%d:%d: %s", path, where.line, where.column,
                        root == NULL ? where.text : "a JSON object is expected");
    }
    *ret = root;
    return err_ok();
}

err genesis_spec_read(const char *path, struct arena *a, struct genesis *ret,
                      struct errtext *reterr)
{
    json_t *root = NULL;
    TRY(file_read(path, &root, reterr));
    err e = genesis_spec_take(root, path, a, ret, reterr);
    json_decref(root);
    return e;
}

err genesis_spec_nodes(const char *path, struct arena *a, struct node_entry **ret,
                       uint32_t *ret_count, struct errtext *reterr)
{
    struct spec s = {path, a, reterr};
    json_t *root = NULL;
    TRY(file_read(path, &root, reterr));
    err e = take_nodes(&s, root, ret, ret_count);
    json_decref(root);
    return e;
}

err genesis_spec_node_pem(const char *path, size_t index, struct arena *a, const char **ret,
                          struct errtext *reterr)
{
    struct spec s = {path, a, reterr};
    struct bytes value = {NULL, 0};
    struct buf file;
    json_t *root = NULL;
    TRY(file_read(path, &root, reterr));
    const json_t *node = json_array_get(json_object_get(root, "nodes"), index);
    const err e = take_text(&s, node, "certificate", &value);
    json_decref(root);
    TRY(e);
    if (!bytes_has_prefix(value, bytes_text("-----BEGIN"))) {
        buf_init_in(&file, a, KEYFILE_BYTES_MAX);
        TRY(keyfile_read_public(resolve(&s, arena_text(a, value)), &file, reterr));
        value = buf_bytes(&file);
    }
    *ret = arena_text(a, value);
    return err_ok();
}
