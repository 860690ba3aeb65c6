#include "cli/genesis/found_files.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/genesis/current_ca.h"
#include "cli/genesis/found_genesis.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "net/address.h"
#include "net/url.h"
#include "proto/genesis_hosts.h"
#include "storage/dir.h"

static bool is_own(const struct found_files *f, struct bytes institution)
{
    return bytes_equal(institution, bytes_text(f->own.institution));
}

static bool has_file(const struct found_files *f, const char *name, struct arena *a)
{
    return access(founder_path(&f->own, a, name), F_OK) == 0;
}

/* ---- gateway URLs ---- */

/* -1: it is no founder. */
static int institution_index(const struct found_files *f, struct bytes name)
{
    const struct genesis *g = f->genesis->genesis;
    for (uint32_t i = 0; i < g->institution_count; i++) {
        if (bytes_equal(g->institutions[i].name, name)) {
            return (int)i;
        }
    }
    return -1;
}

const char *found_files_gateway(const struct found_files *files, struct bytes institution)
{
    const int i = institution_index(files, institution);
    return i < 0 ? NULL : files->gateways[i];
}

err found_files_add_gateway(struct found_files *files, const char *option, struct errtext *reterr)
{
    char origin[URL_ORIGIN_SIZE];
    const size_t size = strcspn(option, "=:");
    const bool named = option[size] == '=';
    const struct bytes name = named ? bytes_of(option, size) : bytes_text(files->own.institution);
    const char *url = named ? option + size + 1 : option;
    const int i = institution_index(files, name);
    if (i < 0) {
        return err_fail(reterr, ERR_INVALID,
                        "--gateway: '%.*s' is not a founder; `concordat founding show` lists them",
                        (int)name.size, name.data);
    }
    if (genesis_nodes_of(files->genesis->genesis, name) == 0) {
        return err_fail(reterr, ERR_INVALID,
                        "--gateway: '%.*s' runs no node, and so no gateway for this ledger",
                        (int)name.size, name.data);
    }
    if (!url_origin(url, origin, sizeof origin) || !utf8_valid(bytes_text(url))) {
        return err_fail(reterr, ERR_INVALID,
                        "--gateway: '%.80s' is not a gateway URL; write https://ledger.example, "
                        "with an optional port and path",
                        url);
    }
    if (files->gateways[i] != NULL) {
        return err_fail(
            reterr, ERR_INVALID,
            "--gateway: '%.*s' has two URLs; give another institution's as INSTITUTION=URL",
            (int)name.size, name.data);
    }
    files->gateways[i] = url;
    return err_ok();
}

/* ---- node.yaml ---- */

/* All of the machine, because its address for others is often that of a router; but a ledger that
 * lives on the loopback device stays there. */
static err listen_at(const char *listen, struct bytes address, struct arena *a, const char **ret,
                     struct errtext *reterr)
{
    struct address at;
    TRY(address_parse(arena_text(a, address), &at, reterr));
    const char *host = listen != NULL                                                    ? listen
                       : strncmp(at.host, "127.", 4) == 0 || strcmp(at.host, "::1") == 0 ? at.host
                       : strchr(at.host, ':') != NULL                                    ? "::"
                                                      : "0.0.0.0";
    *ret = strchr(host, ':') != NULL ? arena_printf(a, "[%s]:%s", host, at.port)
                                     : arena_printf(a, "%s:%s", host, at.port);
    return err_ok();
}

/* Replaces the line of a key, or adds it. */
static const char *with_setting(const char *text, const char *key, const char *value,
                                struct arena *a)
{
    const char *lines = arena_printf(a, "\n%s", text);
    const char *line = strstr(lines, arena_printf(a, "\n%s:", key));
    if (line == NULL) {
        return arena_printf(a, "%s\n%s: %s\n", text, key, value);
    }
    return arena_printf(a, "%.*s%s: %s%s", (int)(line - lines), text, key, value,
                        strchrnul(line + 1, '\n'));
}

/* The operator's file, changed only by the options that she has given. */
static err update_node(const struct found_files *f, const char *path, const char *const values[3],
                       struct arena *a, const char **ret, struct errtext *reterr)
{
    SCOPED(buf) file = buf_empty(KEYFILE_BYTES_MAX);
    const err e = keyfile_read_public(path, &file, reterr);
    *ret = arena_text(a, buf_bytes(&file));
    if (f->data != NULL) {
        *ret = with_setting(*ret, "data", values[0], a);
    }
    if (f->listen != NULL) {
        *ret = with_setting(*ret, "listen_client", arena_printf(a, "\"%s\"", values[1]), a);
        *ret = with_setting(*ret, "listen_peer", arena_printf(a, "\"%s\"", values[2]), a);
    }
    return e;
}

static err write_node(const struct found_files *f, size_t index, struct arena *a,
                      struct errtext *reterr)
{
    const struct node_entry *node = found_genesis_node(&f->own, f->genesis, index, a);
    const char *path = founder_node_path(&f->own, index, a, "node.yaml");
    const char *peer;
    const char *client;
    TRY(listen_at(f->listen, node->peer_address, a, &peer, reterr));
    TRY(listen_at(f->listen, node->client_address, a, &client, reterr));
    json_t *data = json_string(f->data == NULL ? "data" : f->data);
    if (data == NULL) {
        return err_fail(reterr, ERR_INVALID, "--data: a path in UTF-8 is expected");
    }
    SCOPED_FREE char *quoted = json_dumps(data, JSON_ENCODE_ANY); /* which YAML reads likewise */
    const char *text = arena_printf(
        a,
        "# A node of %s. Further keys: docs/reference/configuration.md.\n"
        "institution: %s\n"
        "node: %s\n"
        "data: %s\n"
        "genesis: genesis.bin\n"
        "genesis_signatures: genesis.sig\n"
        "listen_client: \"%s\"\n"
        "listen_peer: \"%s\"\n"
        "certificate: node.crt\n"
        "private_key: node.key\n"
        "head_key: head.key\n",
        f->own.origin, f->own.institution, arena_text(a, node->name), quoted, client, peer);
    const err e =
        access(path, F_OK) == 0
            ? update_node(f, path, (const char *[]){quoted, client, peer}, a, &text, reterr)
            : err_ok();
    json_decref(data);
    TRY(e);
    return keyfile_write_public(path, bytes_text(text), reterr);
}

/* ---- the profile ---- */

/* After a CA rotation, the institution's file has the CA of its node's certificate as well. */
static err write_authority(const struct cert *founding, const struct cert *current,
                           const char *path, struct errtext *reterr)
{
    SCOPED(buf) pem = buf_empty(KEYFILE_BYTES_MAX);
    cert_pem(founding, &pem);
    if (current != NULL) {
        cert_pem(current, &pem);
    }
    return keyfile_write_public(path, buf_bytes(&pem), reterr);
}

/* The CAs of all, so that people can ask any node. `folder` is that of the profile, and each path
 * in it begins with `prefix`. */
static err write_authorities(const struct found_files *f, const char *folder, const char *prefix,
                             json_t *paths, struct arena *a, struct errtext *reterr)
{
    const struct genesis *g = f->genesis->genesis;
    for (uint32_t i = 0; i < g->institution_count; i++) {
        const struct institution *in = &g->institutions[i];
        for (uint32_t k = 0; k < in->ca_cert_count; k++) {
            struct cert *cert = NULL;
            const char *name =
                arena_printf(a, k == 0 ? "%s.crt" : "%s-%u.crt", arena_text(a, in->name), k + 1);
            TRY(cert_from_der(in->ca_certs[k], &cert, reterr));
            const char *path = arena_printf(a, "%s/%s/%s%s", f->own.dir, folder, prefix, name);
            err e = write_authority(cert, k == 0 && is_own(f, in->name) ? f->rotated_ca : NULL,
                                    path, reterr);
            cert_free(cert);
            TRY(e);
            json_array_append_new(paths, json_sprintf("%s%s", prefix, name));
        }
    }
    return err_ok();
}

/* A gateway forwards to one node: its institution's first. */
static const char *gateway_of(const struct found_files *f, const struct node_entry *n)
{
    for (const struct node_entry *before = f->genesis->genesis->nodes; before < n; before++) {
        if (bytes_equal(before->institution, n->institution)) {
            return NULL;
        }
    }
    return found_files_gateway(f, n->institution);
}

static json_t *node_json(const struct found_files *f, const struct node_entry *n, struct arena *a)
{
    const char *url = gateway_of(f, n);
    json_t *node = json_pack("{s:s,s:s}", "name", arena_text(a, n->name), "address",
                             arena_text(a, n->client_address));
    const struct genesis *g = f->genesis->genesis;
    /* A gateway counts each entry without an institution as one of its own, and the doctor
     * recognizes a non-hosting member by these fields. */
    if (url != NULL || genesis_nodes_of(g, n->institution) > 1 ||
        genesis_host_count(g) < g->institution_count) {
        json_set_text(node, "institution", arena_text(a, n->institution));
    }
    if (url != NULL) {
        json_set_text(node, "gateway", url);
    }
    return node;
}

/* In the order in which they are asked: the own node with that index, other own ones, the rest. */
static json_t *nodes_json(const struct found_files *f, size_t index, struct arena *a)
{
    const struct genesis *g = f->genesis->genesis;
    const struct node_entry *first = found_genesis_node(&f->own, f->genesis, index, a);
    json_t *list = json_array();
    if (first != NULL) {
        json_array_append_new(list, node_json(f, first, a));
    }
    for (int own = 1; own >= 0; own--) {
        for (uint32_t i = 0; i < g->node_count; i++) {
            const struct node_entry *n = &g->nodes[i];
            if (n != first && is_own(f, n->institution) == (own == 1)) {
                json_array_append_new(list, node_json(f, n, a));
            }
        }
    }
    return list;
}

static void add_people(const struct found_files *f, json_t *profile, struct arena *a)
{
    const struct genesis *g = f->genesis->genesis;
    json_t *parties = json_object();
    json_t *officers = json_object();
    const struct institution *in = genesis_file_institution(f->genesis, f->own.institution);
    for (uint32_t i = 0; i < g->party_count; i++) {
        const char *name = arena_text(a, g->parties[i].name);
        if (is_own(f, g->parties[i].institution)) {
            json_set_text(parties, name, arena_printf(a, "parties/%s.key", name));
        }
    }
    for (uint32_t i = 0; i < in->officer_count; i++) {
        const char *name = arena_text(a, in->officers[i].name);
        json_set_text(officers, arena_printf(a, "%s.%s", f->own.institution, name),
                      arena_printf(a, "institution/officer-%s.key", name));
    }
    json_object_set_new(profile, "parties", parties);
    json_object_set_new(profile, "governance",
                        json_pack("{s:s}", f->own.institution, "institution/governance.key"));
    json_object_set_new(profile, "officers", officers);
}

static err write_json(const char *path, const json_t *json, struct arena *a, struct errtext *reterr)
{
    SCOPED_FREE char *text = json_dumps(json, JSON_INDENT(2));
    return keyfile_write_public(path, bytes_text(arena_printf(a, "%s\n", text)), reterr);
}

/* One flat folder without secrets, to be copied to /etc/concordat-gateway. */
static err write_gateway(const struct found_files *f, const char *id, struct arena *a,
                         struct errtext *reterr)
{
    TRY(dir_make(founder_path(&f->own, a, "gateway"), reterr));
    json_t *cas = json_array();
    json_t *nodes = nodes_json(f, 0, a);
    json_auto_t *profile = json_pack("{s:s,s:s,s:o,s:o}", "origin", f->own.origin, "ledger_id", id,
                                     "nodes", nodes, "ca", cas);
    const json_t *own = json_array_get(nodes, 0);
    const char *text = arena_printf(
        a,
        "# A gateway of %s. Further keys: docs/reference/configuration.md.\n"
        "node_address: \"%s\"\n"
        "institution: %s\n"
        "node: %s\n"
        "authority: %s.crt\n"
        "profile: profile.json\n"
        "# For a reverse proxy on this machine. To serve TLS directly, change listen,\n"
        "# remove trusted_proxies, and add certificate and private_key.\n"
        "listen: 127.0.0.1:7180\n"
        "trusted_proxies: [127.0.0.1]\n"
        "# metrics: 127.0.0.1:9465\n"
        "# Your institution in the web UI. Fill in and uncomment what applies.\n"
        "# institution_name: NAME\n"
        "# institution_logo: logo.svg\n"
        "# institution_address: STREET, POSTCODE TOWN\n"
        "# institution_phone: NUMBER\n"
        "# institution_email: ADDRESS\n"
        "# institution_iban: IBAN\n"
        "# institution_privacy: https://HOST/privacy\n"
        "# institution_accessibility: https://HOST/accessibility\n",
        f->own.origin, json_get_text_or_null(own, "address"), f->own.institution,
        json_get_text_or_null(own, "name"), f->own.institution);
    err e = write_authorities(f, "gateway", "", cas, a, reterr);
    if (!failed(e)) {
        e = write_json(founder_path(&f->own, a, "gateway/profile.json"), profile, a, reterr);
    }
    if (failed(e) || has_file(f, "gateway/gateway.yaml", a)) {
        return e;
    }
    return keyfile_write_public(founder_path(&f->own, a, "gateway/gateway.yaml"), bytes_text(text),
                                reterr);
}

const char *found_files_officer(const struct found_files *files, struct arena *a)
{
    return has_file(files, "officer-tls/officer.crt", a)
               ? founder_path(&files->own, a, "officer.json")
               : NULL;
}

/* For the backup job. It has no signing keys, and is installed with the node's other files. */
static err write_backup_profile(const struct found_files *f, size_t index, const char *id,
                                struct arena *a, struct errtext *reterr)
{
    json_t *cas = json_array();
    json_auto_t *profile =
        json_pack("{s:s,s:s,s:o,s:o,s:s,s:s}", "origin", f->own.origin, "ledger_id", id, "nodes",
                  nodes_json(f, index, a), "ca", cas, "cert", "client.crt", "key", "client.key");
    TRY(write_authorities(f, founder_node_folder(index, a), "ca-", cas, a, reterr));
    return write_json(founder_node_path(&f->own, index, a, "profile.json"), profile, a, reterr);
}

static err write_profile(const struct found_files *f, struct arena *a, struct errtext *reterr)
{
    char id[65];
    TRY(dir_make(founder_path(&f->own, a, "authorities"), reterr));
    json_t *cas = json_array();
    hex_encode(bytes_of(f->genesis->id, sizeof f->genesis->id), id);
    err e = write_authorities(f, ".", "authorities/", cas, a, reterr);
    json_auto_t *profile = json_pack("{s:s,s:s,s:o,s:o,s:s,s:s}", "origin", f->own.origin,
                                     "ledger_id", id, "nodes", nodes_json(f, 0, a), "ca", cas,
                                     "cert", "client/client.crt", "key", "client/client.key");
    if (!failed(e)) {
        add_people(f, profile, a);
        e = write_json(founder_path(&f->own, a, "profile.json"), profile, a, reterr);
    }
    const char *officer = found_files_officer(f, a);
    if (!failed(e) && officer != NULL) {
        json_set_text(profile, "cert", "officer-tls/officer.crt");
        json_set_text(profile, "key", "officer-tls/officer.key");
        e = write_json(officer, profile, a, reterr);
    }
    for (size_t i = 0; i < found_genesis_node_count(&f->own, f->genesis, a) && !failed(e); i++) {
        if (access(founder_node_path(&f->own, i, a, "client.crt"), F_OK) == 0) {
            e = write_backup_profile(f, i, id, a, reterr);
        }
    }
    if (!failed(e) && found_files_gateway(f, bytes_text(f->own.institution)) != NULL) {
        e = write_gateway(f, id, a, reterr);
    }
    return e;
}

static err read_rotated_ca(const struct found_files *f, struct arena *a, struct cert **ret,
                           struct errtext *reterr)
{
    const char *dir = NULL;
    if (!has_file(f, "node/node.crt", a)) {
        return err_ok();
    }
    TRY(current_ca_find(f->own.dir, a, &dir, reterr));
    return strcmp(dir, founder_path(&f->own, a, "institution")) == 0
               ? err_ok()
               : cert_read(arena_printf(a, "%s/ca.crt", dir), ret, reterr);
}

err found_files_write(const struct found_files *files, struct arena *a, struct errtext *reterr)
{
    struct found_files f = *files;
    err e = read_rotated_ca(files, a, &f.rotated_ca, reterr);
    for (size_t i = 0; i < found_genesis_node_count(&f.own, f.genesis, a) && !failed(e); i++) {
        f.listen = i == 0 ? files->listen : NULL; /* the second server has other addresses */
        e = write_node(&f, i, a, reterr);
    }
    e = failed(e) ? e : write_profile(&f, a, reterr);
    cert_free(f.rotated_ca);
    return e;
}
