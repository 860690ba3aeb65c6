/* concordat certificate revoke: ends the key of a client or officer certificate. */
#include "cli/commands/commands.h"

#include <fts.h>
#include <libgen.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/genesis/certificates.h"
#include "cli/governance/govern.h"
#include "ledger/state/level.h"
#include "rules/rules.h"

enum {
    SEARCH_DEPTH = 4, /* reaches gateway/staff/NAME/client.crt */
    NAMED_MAX = 64,
};

static const struct option OPTIONS[] = {
    {"as", "OFFICER",
     "signer: an officer in the profile (ville.anna) or an institution\n"
     "(ville)",
     false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* The ledger would record each of these, without any effect. */
static err check_revocable(struct session *s, const struct cert_facts *facts)
{
    const char *path = s->given->arguments[0];
    if (!facts->has_identity) {
        return err_fail(&s->why, ERR_INVALID,
                        "%s is no certificate of a client or officer; a CA is revoked with "
                        "`concordat ca revoke`",
                        path);
    }
    if (facts->identity.kind == IDENTITY_NODE) {
        return err_fail(&s->why, ERR_INVALID,
                        "%s is a node's certificate; `concordat node update` and `node replace` "
                        "revoke a node's keys",
                        path);
    }
    if (strcmp(facts->identity.origin, s->profile.origin) != 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "%s is a certificate for %s; use a profile of that ledger", path,
                        facts->identity.origin);
    }
    const char *signer = govern_party(&s->profile, given_value(s->given, "as"));
    const char *issuer = arena_printf(&s->arena, "ledger.%s.", facts->identity.institution);
    if (!bytes_has_prefix(bytes_text(arena_printf(&s->arena, "%s.", signer)), bytes_text(issuer))) {
        return err_fail(&s->why, ERR_DENIED, "only %s can revoke %s, which it has issued",
                        facts->identity.institution, path);
    }
    return err_ok();
}

/* ---- other certificates of the key ---- */

struct relatives {
    const struct cert_facts *revoked;
    uint8_t named[NAMED_MAX][SHA256_SIZE]; /* fingerprints, since the folders may overlap */
    size_t count;
};

static bool is_new_relative(struct relatives *r, const struct cert_facts *other)
{
    bool is_new = memcmp(other->spki_sha256, r->revoked->spki_sha256, SHA256_SIZE) == 0 &&
                  memcmp(other->fingerprint, r->revoked->fingerprint, SHA256_SIZE) != 0;
    for (size_t i = 0; i < r->count && is_new; i++) {
        is_new = memcmp(other->fingerprint, r->named[i], SHA256_SIZE) != 0;
    }
    if (is_new && r->count < NAMED_MAX) {
        memcpy(r->named[r->count++], other->fingerprint, SHA256_SIZE);
    }
    return is_new;
}

static void name_if_relative(struct relatives *r, const FTSENT *file)
{
    const char *suffix = strrchr(file->fts_name, '.');
    struct cert_facts other;
    struct errtext why;
    if (suffix != NULL && strcmp(suffix, ".crt") == 0 &&
        !failed(certificate_facts(file->fts_path, &other, &why)) && other.has_identity &&
        strcmp(other.identity.institution, r->revoked->identity.institution) == 0 &&
        is_new_relative(r, &other)) {
        report_note("%s (%s %s) has the same key, and is revoked with it", file->fts_path,
                    identity_kind_name(other.identity.kind), other.identity.name);
    }
}

/* No node knows which certificates exist, so it looks beside this file and the profile. */
static void name_relatives(struct session *s, const struct cert_facts *revoked)
{
    char *const roots[] = {dirname(arena_text(&s->arena, bytes_text(s->given->arguments[0]))),
                           dirname(arena_text(&s->arena, bytes_text(s->profile.path))), NULL};
    struct relatives r = {.revoked = revoked};
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR | FTS_XDEV, NULL);
    if (tree == NULL) {
        return;
    }
    for (FTSENT *file = fts_read(tree); file != NULL; file = fts_read(tree)) {
        if (file->fts_info == FTS_D && file->fts_level >= SEARCH_DEPTH) {
            (void)fts_set(tree, file, FTS_SKIP);
        } else if (file->fts_info == FTS_F) {
            name_if_relative(&r, file);
        }
    }
    fts_close(tree);
}

/* ---- the command ---- */

static err revoke_hash(struct session *s, const uint8_t hash[SHA256_SIZE], int *ret_code)
{
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    rules_args_put_octets(&args, "certificate", bytes_of(hash, SHA256_SIZE));
    return govern_act(s, "certificate_revoke", &args, ret_code);
}

static err revoke_key(struct session *s, const struct cert_facts *facts, int *ret_code)
{
    uint32_t level = 0;
    TRY(check_revocable(s, facts));
    TRY(session_level(s, &level));
    name_relatives(s, facts);
    if (level < LEVEL_6) { /* a node may still run a release that looks only for the certificate */
        TRY(revoke_hash(s, facts->fingerprint, ret_code));
    }
    return revoke_hash(s, facts->spki_sha256, ret_code);
}

static int run(const struct given *g)
{
    struct session s;
    struct cert_facts facts;
    struct errtext why;
    if (given_value(g, "as") == NULL) {
        return complain(EXIT_USAGE, "certificate revoke needs --as OFFICER");
    }
    err e = certificate_facts(g->arguments[0], &facts, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    e = revoke_key(&s, &facts, &code);
    return session_finish(&s, e, code);
}

const struct command CLIENT_REVOKE = {
    .name = "certificate revoke",
    .arguments = "CERTIFICATE",
    .arguments_min = 1,
    .arguments_max = 1,
    .summary = "Revoke a client or officer certificate, and its key\n\n"
               "Must be signed by an officer of the issuing institution. From the next block,\n"
               "all nodes refuse each of its certificates for that key, also from before or\n"
               "after a renewal, and close their connections. The command first names those that\n"
               "it finds in the folders of CERTIFICATE and the profile. To revoke a signing key,\n"
               "use `concordat key revoke`.",
    .options = OPTIONS,
    .examples = "  concordat certificate revoke laptop.crt --as energie.officer\n",
    .run = run,
};
