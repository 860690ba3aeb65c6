#include "cli/genesis/genesis_show.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "cli/common/show.h"
#include "crypto/cert.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "input/json_access.h"
#include "ledger/state/level.h"
#include "proto/genesis_hosts.h"

struct hash_text {
    char text[2 * SHA256_SIZE + 1];
};

static struct hash_text hash_of(struct bytes b)
{
    uint8_t hash[SHA256_SIZE];
    struct hash_text ret;
    sha256(b.data, b.size, hash);
    hex_encode(bytes_of(hash, sizeof hash), ret.text);
    return ret;
}

static bool is_set(const uint8_t key[32])
{
    static const uint8_t none[32];
    return memcmp(key, none, sizeof none) != 0;
}

void genesis_part_text(const struct genesis *g, struct bytes institution, char ret[PART_TEXT_SIZE])
{
    uint8_t hash[SHA256_SIZE];
    char digits[2 * SHA256_SIZE + 1];
    genesis_part_hash(g, institution, hash);
    hex_encode(bytes_of(hash, sizeof hash), digits);
    for (size_t i = 0; i < 8; i++) {
        snprintf(ret + 5 * i, 6, "%.4s%s", digits + 4 * i, i < 7 ? " " : "");
    }
}

/* ---- JSON ---- */

static json_t *key_json(const uint8_t key[32])
{
    char text[SIGN_PUBLIC_TEXT_SIZE];
    sign_public_print(key, text);
    return json_string(text);
}

static json_t *keys_json(uint8_t (*const keys)[32], uint32_t count)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < count; i++) {
        json_array_append_new(list, key_json(keys[i]));
    }
    return list;
}

static json_t *authority_json(struct bytes der)
{
    struct cert *cert = NULL;
    struct cert_facts facts;
    json_t *ret = json_pack("{s:s}", "sha256", hash_of(der).text);
    if (!failed(cert_from_der(der, &cert, NULL))) {
        cert_read_facts(cert, &facts, NULL);
        json_object_set_new(ret, "not_after",
                            show_time_json((uint64_t)facts.not_after_s * 1000000000));
        cert_free(cert);
    }
    return ret;
}

static json_t *institution_json(const struct genesis *g, const struct institution *in)
{
    char part[PART_TEXT_SIZE];
    json_t *officers = json_object();
    json_t *authorities = json_array();
    for (uint32_t i = 0; i < in->officer_count; i++) {
        json_object_setn_new(officers, (const char *)in->officers[i].name.data,
                             in->officers[i].name.size, key_json(in->officers[i].key));
    }
    for (uint32_t i = 0; i < in->ca_cert_count; i++) {
        json_array_append_new(authorities, authority_json(in->ca_certs[i]));
    }
    genesis_part_text(g, in->name, part);
    return json_pack("{s:o,s:i,s:o,s:o,s:o,s:s}", "name", show_text(in->name), "ca_certificates",
                     (int)in->ca_cert_count, "governance_keys",
                     keys_json(in->governance_keys, in->governance_key_count), "officers", officers,
                     "authorities", authorities, "fingerprint", part);
}

static json_t *node_json(const struct node_entry *n)
{
    json_t *ret = json_pack("{s:I,s:o,s:o,s:o,s:o,s:s,s:o}", "id", (json_int_t)n->id, "institution",
                            show_text(n->institution), "name", show_text(n->name), "peer",
                            show_text(n->peer_address), "client", show_text(n->client_address),
                            "certificate_key_sha256", hash_of(n->transport_key).text, "head_key",
                            key_json(n->head_key));
    if (n->next_transport_key.size > 0) {
        json_set_text(ret, "next_certificate_key_sha256", hash_of(n->next_transport_key).text);
    }
    if (is_set(n->next_head_key)) {
        json_object_set_new(ret, "next_head_key", key_json(n->next_head_key));
    }
    return ret;
}

static json_t *contract_json(const struct genesis_file *f, uint32_t i)
{
    struct bytes text = f->genesis->contracts[i];
    json_t *ret =
        json_pack("{s:s,s:I}", "sha256", hash_of(text).text, "bytes", (json_int_t)text.size);
    if (f->programs[i] != NULL) {
        const struct rules_facts *facts = rules_program_facts(f->programs[i]);
        json_object_set_new(ret, "name", show_text(facts->contract));
        json_set_int(ret, "version", (json_int_t)facts->version);
        json_object_set_new(ret, "title", show_text(facts->title));
    }
    if (f->genesis->policies[i].size > 0) {
        json_object_set_new(ret, "policy", show_text(f->genesis->policies[i]));
    }
    return ret;
}

static json_t *limits_json(const struct genesis_limits *l)
{
    return json_pack("{s:I,s:I,s:I,s:I,s:I}", "request_bytes", (json_int_t)l->body_bytes_max,
                     "request_events", (json_int_t)l->events_max, "request_steps",
                     (json_int_t)l->request_steps_max, "request_effects",
                     (json_int_t)l->request_effects_max, "request_effect_bytes",
                     (json_int_t)l->request_bytes_max);
}

/* Numbers of kinds and rules are those of docs/reference/formats/records.md. */
static json_t *thresholds_json(const struct genesis *g)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < g->threshold_count; i++) {
        json_array_append_new(list, json_pack("{s:i,s:i}", "kind", (int)g->thresholds[i].kind,
                                              "rule", (int)g->thresholds[i].rule));
    }
    return list;
}

void genesis_show_add_hosts(const struct genesis *g, json_t *to)
{
    json_t *hosts = json_array();
    json_t *others = json_array();
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct bytes name = g->institutions[i].name;
        json_array_append_new(genesis_nodes_of(g, name) > 0 ? hosts : others, show_text(name));
    }
    json_object_set_new(to, "hosts", hosts);
    json_object_set_new(to, "non_hosting", others);
}

static void add_rest(const struct genesis_file *f, json_t *doc)
{
    const struct genesis *g = f->genesis;
    json_t *texts = json_array();
    for (uint32_t i = 0; i < g->contract_count; i++) {
        json_array_append_new(texts, contract_json(f, i));
    }
    json_object_set_new(doc, "contract_texts", texts);
    json_object_set_new(doc, "created", show_time_json(g->created_ns));
    json_object_set_new(doc, "public_reading", json_boolean(g->public_reading));
    json_set_int(doc, "head_interval_ms", (json_int_t)g->head_interval_ms);
    json_object_set_new(doc, "limits", limits_json(&g->limits));
    json_object_set_new(doc, "thresholds", thresholds_json(g));
    json_set_int(doc, "level", (json_int_t)g->level);
    json_object_set_new(doc, "draft", json_boolean(g->draft));
    json_object_set_new(doc, "strict_reads", json_boolean(g->strict_reads));
    genesis_show_add_hosts(g, doc);
}

json_t *genesis_show_json(const struct genesis_file *f)
{
    const struct genesis *g = f->genesis;
    char id[65];
    json_t *institutions = json_array();
    json_t *nodes = json_array();
    json_t *parties = json_array();
    json_t *measures = json_array();
    hex_encode(bytes_of(f->id, sizeof f->id), id);
    for (uint32_t i = 0; i < g->measure_count; i++) {
        json_array_append_new(measures, show_text(g->measures[i]));
    }
    for (uint32_t i = 0; i < g->institution_count; i++) {
        json_array_append_new(institutions, institution_json(g, &g->institutions[i]));
    }
    for (uint32_t i = 0; i < g->node_count; i++) {
        json_array_append_new(nodes, node_json(&g->nodes[i]));
    }
    for (uint32_t i = 0; i < g->party_count; i++) {
        const struct party_entry *p = &g->parties[i];
        json_array_append_new(parties, json_pack("{s:o,s:o,s:i,s:o}", "name", show_text(p->name),
                                                 "institution", show_text(p->institution), "keys",
                                                 (int)p->key_count, "public_keys",
                                                 keys_json(p->keys, p->key_count)));
    }
    json_t *doc = json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:i}", "ledger_id", id, "origin",
                            show_text(g->origin), "zone", show_text(g->zone), "measures", measures,
                            "institutions", institutions, "nodes", nodes, "parties", parties,
                            "contracts", (int)g->contract_count);
    add_rest(f, doc);
    return doc;
}

json_t *genesis_show_signers(const struct genesis_sig *sig)
{
    uint8_t input[GENESIS_SIGNING_INPUT_SIZE];
    json_t *list = json_object();
    genesis_signing_input(sig->ledger_id, input);
    for (uint32_t i = 0; i < sig->count; i++) {
        const struct genesis_signature *s = &sig->signatures[i];
        bool good = sign_check(s->key, bytes_of(input, sizeof input), s->value);
        json_object_setn_new(list, (const char *)s->institution.data, s->institution.size,
                             json_string(good ? "valid" : "FALSE"));
    }
    return list;
}

/* ---- for people ---- */

static void print_line(const char *what, struct bytes name, const char *value)
{
    printf("  %-12s %.*s%s%s\n", what, (int)name.size, (const char *)name.data,
           name.size > 0 ? "  " : "", value);
}

static void print_key(const char *what, struct bytes name, const uint8_t key[32])
{
    char text[SIGN_PUBLIC_TEXT_SIZE];
    sign_public_print(key, text);
    print_line(what, name, text);
}

static void print_node(const struct node_entry *n)
{
    char address[2 * ADDRESS_BYTES_MAX + 64];
    snprintf(address, sizeof address, "nodes reach it at %.*s, clients at %.*s",
             (int)n->peer_address.size, (const char *)n->peer_address.data,
             (int)n->client_address.size, (const char *)n->client_address.data);
    print_line("node", n->name, address);
    print_line("  its key", bytes_text(""), hash_of(n->transport_key).text);
    print_key("  head key", bytes_text(""), n->head_key);
    if (n->next_transport_key.size > 0) {
        print_line("  next key", bytes_text(""), hash_of(n->next_transport_key).text);
    }
    if (is_set(n->next_head_key)) {
        print_key("  next head", bytes_text(""), n->next_head_key);
    }
}

static void print_institution(const struct genesis *g, const struct institution *in)
{
    char part[PART_TEXT_SIZE];
    genesis_part_text(g, in->name, part);
    printf("\n%.*s   fingerprint %s\n", (int)in->name.size, (const char *)in->name.data, part);
    for (uint32_t i = 0; i < in->ca_cert_count; i++) {
        print_line("authority", bytes_text(""), hash_of(in->ca_certs[i]).text);
    }
    for (uint32_t i = 0; i < in->governance_key_count; i++) {
        print_key("governance", bytes_text(""), in->governance_keys[i]);
    }
    for (uint32_t i = 0; i < in->officer_count; i++) {
        print_key("officer", in->officers[i].name, in->officers[i].key);
    }
    for (uint32_t i = 0; i < g->node_count; i++) {
        if (bytes_equal(g->nodes[i].institution, in->name)) {
            print_node(&g->nodes[i]);
        }
    }
    for (uint32_t i = 0; i < g->party_count; i++) {
        const struct party_entry *p = &g->parties[i];
        for (uint32_t k = 0; k < p->key_count && bytes_equal(p->institution, in->name); k++) {
            print_key("party", p->name, p->keys[k]);
        }
    }
}

static void print_contracts(const struct genesis_file *f)
{
    printf("\ncontracts in force from the start%s\n",
           f->genesis->contract_count == 0 ? ": none" : "");
    for (uint32_t i = 0; i < f->genesis->contract_count; i++) {
        const struct rules_facts *facts =
            f->programs[i] == NULL ? NULL : rules_program_facts(f->programs[i]);
        struct bytes name = facts == NULL ? bytes_text("(does not compile)") : facts->contract;
        printf("  %.*s version %" PRId64 "  sha256 %s\n", (int)name.size, (const char *)name.data,
               facts == NULL ? 0 : facts->version, hash_of(f->genesis->contracts[i]).text);
        if (f->genesis->policies[i].size > 0) {
            printf("    read policy (--json shows it)  sha256 %s\n",
                   hash_of(f->genesis->policies[i]).text);
        }
    }
    if (f->genesis->contract_count > 0) {
        printf("  read a text: concordat founding show GENESIS --contract NAME\n");
    }
}

static void print_level(const struct genesis *g)
{
    const struct ledger_level_facts *facts = ledger_level_facts(g->level);
    printf("rules       of level %" PRIu32 "%s%s\n", g->level, facts == NULL ? "" : ": ",
           facts == NULL ? ", which this release does not know" : facts->brings);
    if (g->level >= LEVEL_3) {
        printf("reads       %s\n", g->strict_reads ? "strict" : "not strict");
    }
    if (g->draft) {
        printf("DRAFT       permanently a test ledger: later releases may refuse to open it\n");
    }
}

static void print_members(const struct genesis *g, bool hosting)
{
    const char *separator = "";
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct bytes name = g->institutions[i].name;
        if ((genesis_nodes_of(g, name) > 0) == hosting) {
            printf("%s%.*s", separator, (int)name.size, (const char *)name.data);
            separator = ", ";
        }
    }
}

static void print_hosts(const struct genesis *g)
{
    printf("hosts       ");
    print_members(g, true);
    printf(": each holds all data\n");
    if (genesis_host_count(g) < g->institution_count) {
        printf("non-hosting ");
        print_members(g, false);
        printf(": may vote, but runs no node and reads nothing\n");
    }
}

void genesis_show_text(const struct genesis_file *f)
{
    const struct genesis *g = f->genesis;
    char id[65];
    char when[SHOW_TIME_SIZE];
    hex_encode(bytes_of(f->id, sizeof f->id), id);
    show_time(g->created_ns, when);
    printf("ledger      %.*s\nid          %s\nmade        %s\n", (int)g->origin.size,
           (const char *)g->origin.data, id, when);
    print_level(g);
    const char *readers = genesis_host_count(g) < g->institution_count ? "hosts" : "members";
    printf("days        of %.*s\n", (int)g->zone.size, (const char *)g->zone.data);
    printf("read by     %s%s%s\n", g->public_reading ? "anybody: hashes of records; " : "", readers,
           g->public_reading ? ": everything" : " alone");
    print_hosts(g);
    printf("receipts    wait %" PRIu32 " ms at most for a signed head of the tree\n",
           g->head_interval_ms);
    printf("a request   of at most %" PRIu32 " events and %" PRIu32 " bytes; %" PRIu64 " steps, "
           "%" PRIu64 " effects of %" PRIu64 " bytes\n",
           g->limits.events_max, g->limits.body_bytes_max, g->limits.request_steps_max,
           g->limits.request_effects_max, g->limits.request_bytes_max);
    for (uint32_t i = 0; i < g->measure_count; i++) {
        printf("%-11s %.*s\n", i == 0 ? "counted in" : "", (int)g->measures[i].size,
               (const char *)g->measures[i].data);
    }
    printf("decided by  %" PRIu32 " of %" PRIu32 " institutions\n",
           threshold_count(THRESHOLD_MAJORITY, g->institution_count), g->institution_count);
    for (uint32_t i = 0; i < g->threshold_count; i++) {
        printf("%-11s decisions of kind %d: rule %d\n", "", (int)g->thresholds[i].kind,
               (int)g->thresholds[i].rule);
    }
    for (uint32_t i = 0; i < g->institution_count; i++) {
        print_institution(g, &g->institutions[i]);
    }
    print_contracts(f);
}
