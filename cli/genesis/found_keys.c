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

static const char *host_of(const struct found_keys *keys)
{
    require(keys->hosts.count > 0);
    return keys->hosts.items[keys->hosts.count - 1];
}

/* "ledger.ville.example:7102"; an IPv6 address gets its brackets. */
static const char *address_of(const struct found_keys *keys, uint64_t port, struct arena *a)
{
    const char *host = host_of(keys);
    return strchr(host, ':') == NULL ? arena_printf(a, "%s:%u", host, (unsigned)port)
                                     : arena_printf(a, "[%s]:%u", host, (unsigned)port);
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
    if (!name_address_valid(bytes_text(address_of(keys, keys->peer_port, a))) ||
        !name_address_valid(bytes_text(address_of(keys, keys->client_port, a)))) {
        return err_fail(reterr, ERR_INVALID, "--host '%s': a DNS name or an address is expected",
                        host_of(keys));
    }
    if (access(keys->dir, F_OK) == 0) {
        return err_fail(reterr, ERR_EXISTS,
                        "%s is there already. Each ledger gets keys of its own: name a new folder "
                        "with --dir",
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
    readers.count = readers.count < IDENTITY_PARTIES_MAX ? readers.count : IDENTITY_PARTIES_MAX;
    struct certificate_order orders[] = {
        {.kind = IDENTITY_NODE, .name = f->institution, .dir = "node", .hosts = keys->hosts},
        {.kind = IDENTITY_CLIENT, .name = "people", .dir = "client", .parties = readers},
        {.kind = IDENTITY_OFFICER, .name = "officer", .dir = "officer-tls"},
        {.kind = IDENTITY_CLIENT, .name = "backup", .dir = "node"},
    };
    const struct keygen in_files = {.on_file = keys->keygen.on_file}; /* a node uses no token */
    struct issuer by;
    err e = issuer_read(founder_path(f, a, "institution"), &by, reterr);
    for (size_t i = 0; i < sizeof orders / sizeof *orders && !failed(e); i++) {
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
    const struct founder_addresses at = {address_of(keys, keys->peer_port, a),
                                         address_of(keys, keys->client_port, a)};
    err e = write_keys(keys, a, reterr);
    e = failed(e) ? e : founder_read(keys->dir, ret, reterr);
    e = failed(e) ? e : write_certificates(keys, ret, a, reterr);
    e = failed(e) ? e : founder_write(ret, &at, reterr);
    struct errtext why;
    /* The folder is new, and nobody has seen these keys. */
    if (failed(e) && failed(dir_remove(keys->dir, &why))) {
        return err_wrapf(reterr, e, "%s is incomplete", keys->dir);
    }
    return e;
}
