#include "cli/genesis/found_keys.h"

#include <string.h>
#include <unistd.h>

#include "base/name.h"
#include "base/require.h"
#include "cli/genesis/certificates.h"
#include "storage/dir.h"

static err check_party_names(const char *option, struct text_list names, struct errtext *reterr)
{
    for (size_t i = 0; i < names.count; i++) {
        const struct bytes name = bytes_text(names.items[i]);
        if (!name_party_valid(name) || name_party_reserved(name)) {
            return err_fail(reterr, ERR_INVALID,
                            "--%s '%s': lower-case letters, digits and . _ : - are expected, and "
                            "neither 'clock' nor 'ledger'",
                            option, names.items[i]);
        }
    }
    return err_ok();
}

static size_t node_count(const struct found_keys *keys)
{
    size_t count = 0;
    while (count < FOUNDER_NODES_MAX && keys->hosts[count].count > 0) {
        count++;
    }
    return count;
}

static const char *host_of(const struct found_keys *keys, size_t node)
{
    require(node < node_count(keys));
    return keys->hosts[node].items[keys->hosts[node].count - 1];
}

/* "ledger.ville.example:7102"; an IPv6 address gets its brackets. */
static const char *address_of(const char *host, uint64_t port, struct arena *a)
{
    return strchr(host, ':') == NULL ? arena_printf(a, "%s:%u", host, (unsigned)port)
                                     : arena_printf(a, "[%s]:%u", host, (unsigned)port);
}

static struct founder_addresses addresses_of(const struct found_keys *keys, size_t node,
                                             struct arena *a)
{
    return (struct founder_addresses){address_of(host_of(keys, node), keys->peer_port, a),
                                      address_of(host_of(keys, node), keys->client_port, a)};
}

static err check_hosts(const struct found_keys *keys, struct arena *a, struct errtext *reterr)
{
    if (keys->peer_port == keys->client_port) {
        return err_fail(reterr, ERR_INVALID,
                        "--peer-port and --client-port are both %u: a node needs two ports",
                        (unsigned)keys->peer_port);
    }
    for (size_t i = 0; i < node_count(keys); i++) {
        const struct founder_addresses at = addresses_of(keys, i, a);
        if (!name_address_valid(bytes_text(at.peer)) ||
            !name_address_valid(bytes_text(at.client))) {
            return err_fail(reterr, ERR_INVALID, "%s '%s': a DNS name or an address is expected",
                            i == 0 ? "--host" : "--second-host", host_of(keys, i));
        }
        if (i > 0 && strcmp(host_of(keys, i), host_of(keys, 0)) == 0) {
            return err_fail(reterr, ERR_INVALID,
                            "--second-host '%s' is the first node's address: name another server",
                            host_of(keys, i));
        }
    }
    return err_ok();
}

err found_keys_check(const struct found_keys *keys, struct arena *a, struct errtext *reterr)
{
    if (!name_institution_valid(bytes_text(keys->institution))) {
        return err_fail(reterr, ERR_INVALID,
                        "'%s' is no name of an institution (lower-case letters, digits, '-')",
                        keys->institution);
    }
    if (!name_origin_valid(bytes_text(keys->origin))) {
        return err_fail(reterr, ERR_INVALID,
                        "--origin '%s': lower-case words between slashes are expected, such as "
                        "concordat.example/roquefort",
                        keys->origin);
    }
    TRY(check_party_names("officer", keys->officers, reterr));
    TRY(check_party_names("party", keys->parties, reterr));
    TRY(keygen_check_pkcs11(&keys->keygen, keys->officers, keys->parties, reterr));
    TRY(check_hosts(keys, a, reterr));
    if (access(keys->dir, F_OK) == 0) {
        return err_fail(reterr, ERR_EXISTS,
                        "%s is there already. Each ledger gets keys of its own: name a new folder "
                        "with --dir, or delete this one if its keys have signed no genesis",
                        keys->dir);
    }
    return err_ok();
}

static err write_keys(const struct found_keys *keys, struct arena *a, struct errtext *reterr)
{
    const struct keygen_institution institution = {
        .name = keys->institution,
        .origin = keys->origin,
        .dir = arena_printf(a, "%s/institution", keys->dir),
        .ca_days = KEYGEN_CA_DAYS,
        .officers = keys->officers,
        .passphrase = keys->passphrase,
    };
    const char *parties = arena_printf(a, "%s/parties", keys->dir);
    TRY(keygen_institution(&keys->keygen, &institution, reterr));
    for (size_t i = 0; i < keys->parties.count; i++) {
        const char *path = arena_printf(a, "%s/%s.key", parties, keys->parties.items[i]);
        const struct keygen_key key = {"signing key", path, keys->passphrase};
        TRY(dir_make(parties, reterr));
        TRY(keygen_sign_key(&keys->keygen, &key, reterr));
    }
    return err_ok();
}

static err write_certificates(const struct found_keys *keys, const struct founder *f,
                              struct arena *a, struct errtext *reterr)
{
    /* The profile holds these parties' keys, so its certificate reads as them. */
    struct text_list readers = keys->parties;
    if (readers.count >= IDENTITY_PARTIES_MAX) {
        readers.count = IDENTITY_PARTIES_MAX;
    }
    struct certificate_order orders[2 + 2 * FOUNDER_NODES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < node_count(keys); i++) {
        orders[count++] = (struct certificate_order){.kind = IDENTITY_NODE,
                                                     .name = founder_node_name(f, i, a),
                                                     .dir = founder_node_folder(i, a),
                                                     .hosts = keys->hosts[i]};
    }
    orders[count++] = (struct certificate_order){
        .kind = IDENTITY_CLIENT, .name = "people", .dir = "client", .parties = readers};
    orders[count++] = (struct certificate_order){
        .kind = IDENTITY_OFFICER, .name = "officer", .dir = "officer-tls"};
    for (size_t i = 0; i < node_count(keys); i++) {
        orders[count++] = (struct certificate_order){
            .kind = IDENTITY_CLIENT, .name = "backup", .dir = founder_node_folder(i, a)};
    }
    const struct keygen in_files = {.on_file = keys->keygen.on_file}; /* a node uses no token */
    struct issuer by;
    err e = issuer_read(founder_path(f, a, "institution"), &by, reterr);
    for (size_t i = 0; i < count && !failed(e); i++) {
        orders[i].keygen = &in_files;
        orders[i].dir = founder_path(f, a, orders[i].dir);
        orders[i].days = CERTIFICATE_DAYS;
        e = certificate_make(&orders[i], &by, reterr);
    }
    issuer_done(&by);
    return e;
}

err found_keys_write(const struct found_keys *keys, struct arena *a, struct founder *ret,
                     struct errtext *reterr)
{
    TRY(found_keys_check(keys, a, reterr));
    struct founder_addresses at[FOUNDER_NODES_MAX] = {{NULL, NULL}};
    for (size_t i = 0; i < node_count(keys); i++) {
        at[i] = addresses_of(keys, i, a);
    }
    err e = write_keys(keys, a, reterr);
    e = failed(e) ? e : founder_read(keys->dir, ret, reterr);
    e = failed(e) ? e : write_certificates(keys, ret, a, reterr);
    e = failed(e) ? e : founder_write(ret, at, node_count(keys), reterr);
    struct errtext why;
    /* The folder is new, and nobody has seen these keys. */
    if (failed(e) && failed(dir_remove(keys->dir, &why))) {
        return err_wrapf(reterr, e, "%s is incomplete", keys->dir);
    }
    return e;
}
