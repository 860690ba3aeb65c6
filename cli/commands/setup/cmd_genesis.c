/* concordat genesis: the founding document, made from a description, signed by every
 * institution. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "base/clock.h"
#include "base/hex.h"
#include "cli/genesis/genesis_level.h"
#include "cli/genesis/genesis_show.h"
#include "cli/genesis/genesis_sign.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/keyfile.h"

/* ---- create ---- */

static const struct option CREATE_OPTIONS[] = {
    {"from", "FILE", "JSON description; see docs/reference/genesis.md", false},
    {"out", "FILE", "output file; default: genesis.bin", false},
    GENESIS_DRAFT_OPTION,
    {NULL, NULL, NULL, false},
};

/* Events of a contract whose parties come later (`party add`) wait for them. */
static err check(const struct genesis_file *f, struct errtext *reterr)
{
    struct bytes party;
    struct bytes contract;
    TRY(genesis_file_examples(f, reterr));
    if (genesis_file_missing(f, &party, &contract)) {
        report_warning("'%.*s' has to sign in %.*s and is no founding party: add it to "
                       "the description, or register it later (`concordat party add`)",
                       (int)party.size, (const char *)party.data, (int)contract.size,
                       (const char *)contract.data);
    }
    return genesis_file_try(f, reterr);
}

static int run_create(const struct given *g)
{
    struct errtext why;
    struct arena a;
    char id[65];
    struct genesis_file made = {.genesis = NULL};
    const char *from = given_value(g, "from");
    const char *out = given_value(g, "out") == NULL ? "genesis.bin" : given_value(g, "out");
    if (from == NULL) {
        return complain(EXIT_USAGE, "genesis new needs --from FILE");
    }
    arena_init(&a, (size_t)4 * GENESIS_ARENA_MAX);
    struct genesis genesis = {.created_ns = clock_system().wall_ns(NULL)};
    err e = genesis_spec_read(from, &a, &genesis, &why);
    e = failed(e) ? e : genesis_level_set(g, &genesis, &why);
    if (!failed(e)) {
        e = genesis_file_make(&genesis, &made, &why);
        e = failed(e) ? err_wrapf(&why, e, "%s", from) : e;
    }
    if (!failed(e)) {
        e = check(&made, &why);
        e = failed(e) ? err_wrapf(&why, e, "%s", from) : e;
    }
    if (!failed(e)) {
        e = keyfile_write_public(out, buf_bytes(&made.wire), &why);
    }
    if (!failed(e)) {
        hex_encode(bytes_of(made.id, sizeof made.id), id);
        printf(g->json ? "{\"genesis\":\"%s\",\"ledger_id\":\"%s\"}\n" : "%s: ledger %s\n", out,
               id);
    }
    genesis_file_done(&made);
    arena_done(&a);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command GENESIS_CREATE = {
    "genesis new",
    "",
    0,
    0,
    "Create a genesis file from a description",
    CREATE_OPTIONS,
    "  concordat genesis new --from genesis.json --out genesis.bin\n",
    run_create};

/* ---- sign ---- */

static const struct option SIGN_OPTIONS[] = {
    {"institution", "NAME", "signing institution", false},
    {"key", "FILE", "governance key of that institution", false},
    {"sig", "FILE", "signature file; default: genesis.sig", false},
    {NULL, NULL, NULL, false},
};

static int run_sign(const struct given *g)
{
    struct errtext why;
    struct genesis_file f;
    uint32_t count = 0;
    const char *sig = given_value(g, "sig");
    const struct genesis_signing s = {.institution = given_value(g, "institution"),
                                      .key = given_value(g, "key"),
                                      .sig = sig == NULL ? "genesis.sig" : sig};
    if (s.key == NULL || s.institution == NULL) {
        return complain(EXIT_USAGE, "genesis sign needs --institution NAME and --key FILE");
    }
    err e = genesis_file_read(g->arguments[0], &f, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    e = genesis_sign(&f, &s, &count, &why);
    if (!failed(e)) {
        printf("%s: signed by %s; %u of %u institutions\n", s.sig, s.institution, count,
               f.genesis->institution_count);
    }
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command GENESIS_SIGN = {
    "genesis sign",
    "GENESIS",
    1,
    1,
    "Add an institution's signature to a genesis",
    SIGN_OPTIONS,
    "  concordat genesis sign genesis.bin --institution ville --key governance.key\n",
    run_sign};

/* ---- show ---- */

static const struct option SHOW_OPTIONS[] = {
    {"sig", "FILE", "signature file; default: genesis.sig, if it exists", false},
    {NULL, NULL, NULL, false},
};

static err show_signatures(const struct given *g, json_t *doc, struct errtext *reterr)
{
    struct genesis_sig sig;
    struct buf wire;
    const char *path = given_value(g, "sig") == NULL ? "genesis.sig" : given_value(g, "sig");
    buf_init(&wire, GENESIS_BYTES_MAX);
    err e = keyfile_read_public(path, &wire, reterr);
    if (!failed(e)) {
        e = genesis_sig_decode(buf_bytes(&wire), &sig, reterr);
    }
    if (!failed(e)) {
        json_object_set_new(doc, "signatures", genesis_show_signers(&sig));
    } else if (err_is(e, ERR_NOT_FOUND) && given_value(g, "sig") == NULL) {
        e = err_ok();
    }
    buf_done(&wire);
    return e;
}

static int run_show(const struct given *g)
{
    struct errtext why;
    struct genesis_file f;
    err e = genesis_file_read(g->arguments[0], &f, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    json_t *doc = genesis_show_json(&f);
    e = show_signatures(g, doc, &why);
    if (!failed(e)) {
        json_dumpf(doc, stdout, JSON_INDENT(2));
        putchar('\n');
    }
    json_decref(doc);
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command GENESIS_SHOW = {"genesis show",
                                     "GENESIS",
                                     1,
                                     1,
                                     "Show a genesis and its signers",
                                     SHOW_OPTIONS,
                                     "  concordat genesis show genesis.bin --sig genesis.sig\n",
                                     run_show};
