#include "cli/recovery/recovery_cas.h"

#include <string.h>

#include "cli/genesis/genesis_spec.h"
#include "crypto/cert.h"
#include "ledger/state/institutions.h"
#include "ledger/state/level.h"

static err add_ca(const char *option, struct arena *a, struct recovery *r, struct errtext *reterr)
{
    const char *equals = strchr(option, '=');
    struct cert *cert = NULL;
    struct buf der;
    if (equals == NULL || r->ca_count == RECOVERY_CAS_MAX) {
        return err_fail(reterr, ERR_INVALID, "--ca %s: expected INSTITUTION=FILE, at most %d times",
                        option, RECOVERY_CAS_MAX);
    }
    TRY(cert_read(equals + 1, &cert, reterr));
    buf_init_in(&der, a, CERT_BYTES_MAX);
    cert_der(cert, &der);
    cert_free(cert);
    r->cas[r->ca_count++] =
        (struct recovery_ca){bytes_of(option, (size_t)(equals - option)), buf_bytes(&der)};
    return err_ok();
}

/* The file may continue with intermediate CAs. */
static bool has_issued(struct bytes der, const char *pem)
{
    struct cert *ca = NULL;
    struct errtext why;
    bool issued = false;
    if (failed(cert_from_der(der, &ca, &why))) {
        return false;
    }
    for (; !issued && (pem = strstr(pem, "-----BEGIN CERTIFICATE")) != NULL; pem++) {
        struct cert *cert = NULL;
        issued = !failed(cert_from_pem(bytes_text(pem), &cert, &why)) &&
                 !failed(cert_signed_by(cert, ca, &why));
        cert_free(cert);
    }
    cert_free(ca);
    return issued;
}

static bool will_trust(const struct ledger_institution *in, const struct recovery *r,
                       const char *pem)
{
    bool replaced = false;
    bool issued = false;
    for (size_t i = 0; i < r->ca_count; i++) {
        if (bytes_equal(r->cas[i].institution, in->name)) {
            replaced = true;
            issued = issued || has_issued(r->cas[i].certificate, pem);
        }
    }
    for (size_t i = 0; i < in->certificate_count && !replaced; i++) {
        issued = issued || has_issued(in->certificates[i], pem);
    }
    return issued;
}

static err check_node(const struct ledger *l, const struct recovery *r,
                      const struct ledger_node *node, const char *pem, struct errtext *reterr)
{
    size_t count = 0;
    size_t i = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    while (i < count && !bytes_equal(all[i].name, node->institution)) {
        i++;
    }
    if (i == count) {
        return err_fail(reterr, ERR_INVALID,
                        "node %.*s: the source has no institution %.*s; add it after the recovery",
                        BYTES_ARG(node->name), BYTES_ARG(node->institution));
    }
    if (will_trust(&all[i], r, pem)) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "node %.*s: the recovered ledger would not trust the CA of its certificate, so "
                    "clients could not connect. If the source predates a CA rotation of %.*s, %s",
                    BYTES_ARG(node->name), BYTES_ARG(node->institution),
                    ledger_level(l) >= LEVEL_3
                        ? "add the current CA with --ca INSTITUTION=FILE"
                        : "use a newer source, or issue node and client certificates from the old "
                          "CA and repeat the rotation after the recovery");
}

err recovery_cas_take(const struct given *g, const struct ledger *l, struct arena *a,
                      struct recovery *r, struct errtext *reterr)
{
    const char *option = NULL;
    if (given_has(g, "ca") && ledger_level(l) < LEVEL_3) {
        return err_fail(reterr, ERR_INVALID,
                        "--ca needs feature level 3, but the source is at level %u; issue the "
                        "certificates from a CA that the source knows",
                        ledger_level(l));
    }
    for (size_t i = 0; (option = given_each(g, "ca", i)) != NULL; i++) {
        TRY(add_ca(option, a, r, reterr));
    }
    TRY(recovery_cas_check(l, r, reterr));
    for (size_t i = 0; i < r->node_count; i++) {
        const char *pem = NULL;
        TRY(genesis_spec_node_pem(given_value(g, "nodes"), i, a, &pem, reterr));
        TRY(check_node(l, r, &r->nodes[i], pem, reterr));
    }
    return err_ok();
}
