/* concordat found keys, join, show, sign, finish: institutions that only share e-mail found a
 * ledger (docs/FOUNDING.md). `found check` is in cmd_found_check.c. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/name.h"
#include "cli/commands/keygen.h"
#include "cli/common/passphrase.h"
#include "cli/common/show.h"
#include "cli/genesis/found_files.h"
#include "cli/genesis/founder.h"
#include "cli/genesis/genesis_level.h"
#include "cli/genesis/genesis_show.h"
#include "cli/genesis/genesis_sign.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

#define DIR_OPTION {"dir", "DIR", "directory created by `found keys`; default: founding", false}

static const char *folder(const struct given *g)
{
    const char *dir = given_value(g, "dir");
    return dir == NULL ? "founding" : dir;
}

/* ---- keys ---- */

enum { PEER_PORT = 7102, CLIENT_PORT = 7101 };

static const struct option KEYS_OPTIONS[] = {
    {"origin", "NAME",
     "ledger name, the same for all institutions, such as\n"
     "concordat.example/roquefort",
     false},
    {"host", "NAME", "DNS name or address at which others reach the node", true},
    {"officer", "NAME", "officer who will register this institution's parties", true},
    {"party", "NAME", "party of this institution, as named in the contracts", true},
    {"trial", NULL,
     "create a test ledger with the origin ORIGIN/trial; nothing from it\n"
     "is valid in the production ledger",
     false},
    {"no-passphrase", NULL, "do not encrypt signing keys", false},
    {"peer-port", "PORT", "port for other nodes; default: 7102", false},
    {"client-port", "PORT", "port for clients; default: 7101", false},
    {"dir", "DIR", "output directory, which must be new; default: founding", false},
    {NULL, NULL, NULL, false},
};

/* A command line for another command, as a person would type it. */
static void type_option(struct given *to, const char *name, const char *value)
{
    const struct option *o = to->command->options;
    while (strcmp(o->name, name) != 0) {
        o++;
    }
    to->values[to->value_count].option = o;
    to->values[to->value_count++].value = value;
}

static void type_each(struct given *to, const char *name, const struct given *from)
{
    for (size_t i = 0; given_each(from, name, i) != NULL; i++) {
        type_option(to, name, given_each(from, name, i));
    }
}

static struct given *type_command(struct arena *a, const struct given *g, const struct command *c,
                                  const char *argument)
{
    struct given *ret = arena_new(a, 1, sizeof *ret);
    ret->command = c;
    ret->json = g->json;
    ret->arguments[ret->argument_count++] = argument;
    return ret;
}

static err check_names(const struct given *g, const char *origin, struct errtext *reterr)
{
    const char *name = g->arguments[0];
    if (!name_institution_valid(bytes_text(name))) {
        return err_fail(reterr, ERR_INVALID,
                        "'%s' is no name of an institution (lower-case letters, digits, '-')",
                        name);
    }
    if (!name_origin_valid(bytes_text(origin))) {
        return err_fail(reterr, ERR_INVALID,
                        "--origin '%s': lower-case words between slashes are expected, such as "
                        "concordat.example/roquefort",
                        origin);
    }
    for (size_t i = 0; i < g->value_count; i++) {
        const char *option = g->values[i].option->name;
        struct bytes value = bytes_text(g->values[i].value);
        bool named = strcmp(option, "officer") == 0 || strcmp(option, "party") == 0;
        if (named && (!name_party_valid(value) || name_party_reserved(value))) {
            return err_fail(reterr, ERR_INVALID,
                            "--%s '%s': lower-case letters, digits and . _ : - are expected, and "
                            "neither 'clock' nor 'ledger'",
                            option, g->values[i].value);
        }
    }
    return err_ok();
}

/* "ledger.ville.example:7102"; an IPv6 address gets its brackets. */
static err address_of(const struct given *g, const char *option, uint64_t port, struct arena *a,
                      const char **ret, struct errtext *reterr)
{
    const char *host = given_value(g, "host");
    if (!given_number(g, option, 1, 65535, &port)) {
        return err_fail(reterr, ERR_INVALID, "--%s", option);
    }
    *ret = strchr(host, ':') == NULL ? arena_printf(a, "%s:%u", host, (unsigned)port)
                                     : arena_printf(a, "[%s]:%u", host, (unsigned)port);
    return name_address_valid(bytes_text(*ret))
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "--host '%s': a DNS name or an address is expected",
                          host);
}

/* Keys by the commands that make them one at a time. */
static int make_keys(const struct given *g, const struct founder *f, struct arena *a,
                     struct bytes passphrase)
{
    struct errtext why;
    const char *institution = founder_path(f, a, "institution");
    struct given *keys = type_command(a, g, &KEYGEN_INSTITUTION, f->institution);
    type_option(keys, "origin", f->origin);
    type_option(keys, "dir", institution);
    type_each(keys, "officer", g);
    err e = keygen_institution(keys, passphrase, &why);
    for (size_t i = 0; given_each(g, "party", i) != NULL && !failed(e); i++) {
        const char *party = given_each(g, "party", i);
        struct given *key = type_command(a, g, &KEYGEN_PARTY, party);
        type_option(key, "out", founder_path(f, a, arena_printf(a, "parties/%s.key", party)));
        e = dir_make(founder_path(f, a, "parties"), &why);
        e = failed(e) ? e : keygen_party(key, passphrase, &why);
    }
    if (failed(e)) {
        return complain_err(e, &why);
    }
    struct given *node = type_command(a, g, &KEYGEN_NODE, f->institution);
    type_option(node, "institution-dir", institution);
    type_option(node, "dir", founder_path(f, a, "node"));
    type_each(node, "host", g);
    int code = node->command->run(node);
    if (code != EXIT_DONE) {
        return code;
    }
    struct given *client = type_command(a, g, &KEYGEN_CLIENT, "people");
    type_option(client, "institution-dir", institution);
    type_option(client, "dir", founder_path(f, a, "client"));
    return client->command->run(client);
}

static int tell_founder(const struct given *g, const struct founder *f, struct arena *a)
{
    struct errtext why;
    char fingerprint[PART_TEXT_SIZE];
    const char *path = founder_file(f, a);
    err e = founder_fingerprint(path, fingerprint, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (g->json) {
        show_json_line(json_pack("{s:s,s:s,s:s}", "founder", path, "origin", f->origin,
                                 "fingerprint", fingerprint));
        return EXIT_DONE;
    }
    printf("\nSend this file to whoever joins the files, and nothing else:\n  %s\n"
           "Its fingerprint, which the others will ask you for:\n  %s\n",
           path, fingerprint);
    if (given_has(g, "trial")) {
        printf("This is for a trial, the ledger '%s'. For the real one make new keys.\n",
               f->origin);
    }
    return EXIT_DONE;
}

static int found_keys(const struct given *g, struct founder *f, struct arena *a)
{
    struct errtext why;
    struct founder_addresses at;
    struct bytes passphrase = bytes_of(NULL, 0);
    err e = check_names(g, f->origin, &why);
    e = failed(e) ? e : address_of(g, "peer-port", PEER_PORT, a, &at.peer, &why);
    e = failed(e) ? e : address_of(g, "client-port", CLIENT_PORT, a, &at.client, &why);
    if (!failed(e) && access(f->dir, F_OK) == 0) {
        e = err_fail(&why, ERR_EXISTS,
                     "%s is there already. Each ledger gets keys of its own: name a new folder "
                     "with --dir",
                     f->dir);
    }
    if (!failed(e) && !given_has(g, "no-passphrase")) {
        e = passphrase_terminal() || passphrase_file_named()
                ? passphrase_new(arena_printf(a,
                                              "the keys with which people of %s sign (empty: none)",
                                              f->institution),
                                 true, &passphrase, &why)
                : err_fail(&why, ERR_INVALID,
                           "there is no terminal to ask for a passphrase on: give "
                           "--passphrase-file FILE or --no-passphrase");
    }
    if (failed(e)) {
        return complain_err(e, &why);
    }
    int code = make_keys(g, f, a, passphrase);
    if (code == EXIT_DONE) {
        e = founder_write(f, &at, &why);
        code = failed(e) ? complain_err(e, &why) : tell_founder(g, f, a);
    }
    if (code != EXIT_DONE) {
        e = dir_remove(f->dir, &why); /* it was not there before, and nobody has seen these keys */
        return failed(e) ? complain_err(e, &why) : code;
    }
    return code;
}

static int run_keys(const struct given *g)
{
    struct arena a;
    struct founder f = {.dir = folder(g)};
    const char *origin = given_value(g, "origin");
    if (origin == NULL || given_value(g, "host") == NULL) {
        return complain(EXIT_USAGE, "found keys needs --origin NAME and --host NAME");
    }
    snprintf(f.institution, sizeof f.institution, "%s", g->arguments[0]);
    int size =
        snprintf(f.origin, sizeof f.origin, "%s%s", origin, given_has(g, "trial") ? "/trial" : "");
    if (size < 0 || (size_t)size >= sizeof f.origin) {
        return complain(EXIT_USAGE, "--origin: at most %d characters", ORIGIN_BYTES_MAX);
    }
    arena_init(&a, 8 << 20);
    int code = found_keys(g, &f, &a);
    arena_done(&a);
    return code;
}

const struct command FOUND_KEYS = {
    "found keys",
    "INSTITUTION",
    1,
    1,
    "Generate an institution's keys (step 1)\n\n"
    "Also writes one public file to send to the institution that runs `found join`.",
    KEYS_OPTIONS,
    "  concordat found keys ville --origin concordat.example/roquefort \\\n"
    "      --host ledger.ville.example --officer anna --party pmo.roquefort\n",
    run_keys};

/* ---- join ---- */

static const struct option JOIN_OPTIONS[] = {
    {"zone", "ZONE", "time zone of the contracts' calendar, such as Europe/Paris", false},
    {"contract", "FILE", "contract to deploy at genesis", true},
    {"measure", "LINE",
     "unit and precision, such as \"measure EUR to 0.01\"; default: EUR\n"
     "and CIG to 0.01, Wh to 0.001, g to 1, h to 0.25, pct to 0.0001",
     true},
    {"public-reading", NULL, "let anyone read the Merkle tree (hashes, no contents)", false},
    {"out", "FILE", "output file; default: genesis.bin", false},
    GENESIS_LEVEL_OPTIONS,
    {NULL, NULL, NULL, false},
};

static void add_texts(json_t *description, const char *key, const struct given *g,
                      const char *option)
{
    json_t *list = json_array();
    for (size_t i = 0; given_each(g, option, i) != NULL; i++) {
        json_array_append_new(list, json_string(given_each(g, option, i)));
    }
    if (json_array_size(list) > 0) {
        json_object_set(description, key, list);
    }
    json_decref(list);
}

static err check_parties(const struct genesis_file *f, struct errtext *reterr)
{
    struct bytes party;
    struct bytes contract;
    return genesis_file_missing(f, &party, &contract)
               ? err_fail(reterr, ERR_INVALID,
                          "'%.*s' has to sign in %.*s, and no institution brings it: whose party "
                          "it is makes its keys again, with --party %.*s",
                          (int)party.size, (const char *)party.data, (int)contract.size,
                          (const char *)contract.data, (int)party.size, (const char *)party.data)
               : err_ok();
}

static err join(const struct given *g, json_t *description, struct genesis_file *ret,
                struct errtext *reterr)
{
    struct arena a;
    struct genesis genesis = {.created_ns = clock_system().wall_ns(NULL)};
    json_object_set_new(description, "zone", json_string(given_value(g, "zone")));
    json_object_set_new(description, "public_reading",
                        json_boolean(given_has(g, "public-reading")));
    add_texts(description, "contracts", g, "contract");
    add_texts(description, "measures", g, "measure");
    for (size_t i = 0; i < g->argument_count; i++) {
        TRY(founder_join(description, g->arguments[i], reterr));
    }
    arena_init(&a, (size_t)4 * GENESIS_ARENA_MAX);
    err e = genesis_spec_take(description, "founding", &a, &genesis, reterr);
    e = failed(e) ? e : genesis_level_given(g, &genesis, reterr);
    if (!failed(e)) {
        e = genesis_file_make(&genesis, ret, reterr);
    }
    arena_done(&a);
    TRY(e);
    e = check_parties(ret, reterr);
    e = failed(e) ? e : genesis_file_examples(ret, reterr);
    e = failed(e) ? e : genesis_file_try(ret, reterr);
    if (failed(e)) {
        genesis_file_done(ret);
    }
    return e;
}

static void tell_joined(const struct given *g, const struct genesis_file *f, const char *out)
{
    char id[65];
    char part[PART_TEXT_SIZE];
    hex_encode(bytes_of(f->id, sizeof f->id), id);
    if (g->json) {
        show_json_line(json_pack("{s:s,s:s}", "genesis", out, "ledger_id", id));
        return;
    }
    printf("%s: ledger %s\n", out, id);
    for (uint32_t i = 0; i < f->genesis->institution_count; i++) {
        struct bytes name = f->genesis->institutions[i].name;
        genesis_part_text(f->genesis, name, part);
        printf("  %-12.*s fingerprint %s\n", (int)name.size, (const char *)name.data, part);
    }
    printf("\nSend %s to all. Each reads and signs it: concordat found sign %s\n", out, out);
}

static int run_join(const struct given *g)
{
    struct errtext why;
    struct genesis_file f = {.genesis = NULL};
    const char *out = given_value(g, "out") == NULL ? "genesis.bin" : given_value(g, "out");
    if (!given_has(g, "zone")) {
        return complain(EXIT_USAGE, "found join needs --zone ZONE, such as Europe/Paris");
    }
    json_t *description = json_object();
    err e = join(g, description, &f, &why);
    json_decref(description);
    if (!failed(e)) {
        e = keyfile_write_public(out, buf_bytes(&f.wire), &why);
    }
    if (!failed(e)) {
        tell_joined(g, &f, out);
    }
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUND_JOIN = {
    "found join",
    "FILE...",
    INSTITUTIONS_MIN,
    INSTITUTIONS_MAX,
    "Build the genesis from all institutions' files (step 2)\n\n"
    "Only one institution runs this step.",
    JOIN_OPTIONS,
    "  concordat found join ville-founder.json energie-founder.json social-founder.json \\\n"
    "      --zone Europe/Paris --contract solar.rules\n",
    run_join};

/* ---- show ---- */

static const struct option SHOW_OPTIONS[] = {
    {"contract", "NAME", "print only the source of this contract", false},
    {NULL, NULL, NULL, false},
};

static int print_contract(const struct genesis_file *f, const char *name)
{
    bool found = false;
    for (uint32_t i = 0; i < f->genesis->contract_count; i++) {
        const struct rules_program *program = f->programs[i];
        if (program != NULL &&
            bytes_equal(rules_program_facts(program)->contract, bytes_text(name))) {
            fwrite(f->genesis->contracts[i].data, 1, f->genesis->contracts[i].size, stdout);
            found = true;
        }
    }
    return found ? EXIT_DONE : complain(EXIT_USAGE, "the document has no contract '%s'", name);
}

static int run_show(const struct given *g)
{
    struct errtext why;
    struct genesis_file f;
    int code = EXIT_DONE;
    err e = genesis_file_read(g->arguments[0], &f, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (!given_has(g, "contract") || isatty(STDOUT_FILENO) == 1) {
        show_plain_output(); /* a text that goes to a file keeps its hash */
    }
    if (given_has(g, "contract")) {
        code = print_contract(&f, given_value(g, "contract"));
    } else if (g->json) {
        show_json(genesis_show_json(&f));
    } else {
        genesis_show_text(&f);
    }
    genesis_file_done(&f);
    return code;
}

const struct command FOUND_SHOW = {
    "found show",
    "GENESIS",
    1,
    1,
    "Show everything that signing a genesis commits to",
    SHOW_OPTIONS,
    "  concordat found show genesis.bin\n"
    "  concordat found show genesis.bin --contract solar.roquefort\n",
    run_show};

/* ---- sign ---- */

static const struct option SIGN_OPTIONS[] = {
    DIR_OPTION,
    {"yes", NULL, "do not prompt; review the genesis with `found show` first", false},
    {"never-ran", NULL,
     "confirm that no node ever ran the genesis previously signed with\n"
     "these keys",
     false},
    {NULL, NULL, NULL, false},
};

/* Whoever joined the files could have exchanged a key: here the own part is compared, and for the
 * others people have the telephone. */
static err check_own_part(const struct founder *own, const struct genesis_file *f, struct arena *a,
                          struct errtext *reterr)
{
    char sent[PART_TEXT_SIZE];
    char there[PART_TEXT_SIZE];
    if (genesis_file_institution(f, own->institution) == NULL) {
        return err_fail(reterr, ERR_INVALID, "'%s' is not among the founders", own->institution);
    }
    TRY(founder_fingerprint(founder_file(own, a), sent, reterr));
    genesis_part_text(f->genesis, bytes_text(own->institution), there);
    return strcmp(sent, there) == 0
               ? err_ok()
               : err_fail(reterr, ERR_CONFLICT,
                          "what it says of %s (%s) is not what you have sent (%s): do not sign it, "
                          "and ask who joined the files",
                          own->institution, there, sent);
}

static bool is_agreed(const struct given *g)
{
    char answer[16] = "";
    if (given_has(g, "yes")) {
        return true;
    }
    printf("\nAre the fingerprints of the others those that they told you, and do you agree to all "
           "of this?\nType yes to sign: ");
    fflush(stdout);
    return fgets(answer, sizeof answer, stdin) != NULL && strcmp(answer, "yes\n") == 0;
}

static err sign_and_keep(const struct given *g, const struct founder *own,
                         const struct genesis_file *f, struct arena *a, struct errtext *reterr)
{
    uint32_t count = 0;
    const struct genesis_signing s = {
        .institution = own->institution,
        .key = founder_path(own, a, "institution/governance.key"),
        .sig = arena_printf(a, "%s.sig", own->institution),
        .never_ran = given_has(g, "never-ran"),
    };
    unlink(s.sig); /* of an earlier document */
    TRY(genesis_sign(f, &s, &count, reterr));
    TRY(keyfile_write_public(founder_path(own, a, "node/genesis.bin"), buf_bytes(&f->wire),
                             reterr));
    if (g->json) {
        show_json_line(json_pack("{s:s}", "signature", s.sig));
    } else {
        printf("\nSigned. Send this file to all the others:\n  %s\n"
               "When theirs have come: concordat found finish *.sig\n",
               s.sig);
    }
    return err_ok();
}

static int run_sign(const struct given *g)
{
    struct errtext why;
    struct arena a;
    struct founder own;
    struct genesis_file f = {.genesis = NULL};
    arena_init(&a, 1 << 20);
    err e = founder_read(folder(g), &own, &why);
    e = failed(e) ? e : genesis_file_read(g->arguments[0], &f, &why);
    e = failed(e) ? e : check_own_part(&own, &f, &a, &why);
    if (!failed(e) && !g->json) {
        show_plain_output();
        genesis_show_text(&f);
    }
    if (!failed(e) && !is_agreed(g)) {
        e = err_fail(&why, ERR_DENIED,
                     "not signed. Without a terminal: read it with `concordat found show`, then "
                     "give --yes");
    }
    e = failed(e) ? e : sign_and_keep(g, &own, &f, &a, &why);
    genesis_file_done(&f);
    arena_done(&a);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUND_SIGN = {"found sign",
                                   "GENESIS",
                                   1,
                                   1,
                                   "Review and sign the genesis (step 3)\n\n"
                                   "Writes a signature file to send to the other institutions.",
                                   SIGN_OPTIONS,
                                   "  concordat found sign genesis.bin\n",
                                   run_sign};

/* ---- finish ---- */

static const struct option FINISH_OPTIONS[] = {
    DIR_OPTION,
    {"data", "DIR", "data directory of the node; default: data, next to node.yaml", false},
    {"listen", "ADDRESS", "address that the node listens on; default: all interfaces", false},
    {"gateway", "URL",
     "public URL of your gateway; also writes its configuration.\n"
     "INSTITUTION=URL adds another institution's gateway for failover",
     true},
    {NULL, NULL, NULL, false},
};

static void show_finished(const struct found_files *files, bool json, struct arena *a)
{
    const struct founder *own = &files->own;
    const char *node = founder_path(own, a, "node");
    const char *profile = founder_path(own, a, "profile.json");
    const bool has_gateway = found_files_gateway(files, bytes_text(own->institution)) != NULL;
    const char *gateway = has_gateway ? founder_path(own, a, "gateway") : NULL;
    if (json) {
        show_json_line(
            json_pack("{s:s,s:s,s:s*}", "node", node, "profile", profile, "gateway", gateway));
        return;
    }
    printf("All have signed.\n  %s/   for the node's machine\n  %s   for people\n", node, profile);
    if (has_gateway) {
        printf("  %s/   for /etc/concordat-gateway\n", gateway);
    }
    printf("Next, there: concordat found check node.yaml\n");
}

static int run_finish(const struct given *g)
{
    struct errtext why;
    struct arena a;
    struct found_files files = {.data = given_value(g, "data"), .listen = given_value(g, "listen")};
    struct genesis_file f = {.genesis = NULL};
    arena_init(&a, 8 << 20);
    err e = founder_read(folder(g), &files.own, &why);
    if (!failed(e)) {
        e = genesis_file_read(founder_path(&files.own, &a, "node/genesis.bin"), &f, &why);
        e = err_is(e, ERR_NOT_FOUND)
                ? err_fail(&why, ERR_NOT_FOUND, "sign first: concordat found sign genesis.bin")
                : e;
    }
    if (!failed(e)) {
        e = genesis_signatures_merge(&f, g->arguments, g->argument_count,
                                     founder_path(&files.own, &a, "node/genesis.sig"), &why);
    }
    files.genesis = &f;
    for (size_t i = 0; !failed(e) && given_each(g, "gateway", i) != NULL; i++) {
        e = found_files_add_gateway(&files, given_each(g, "gateway", i), &why);
    }
    e = failed(e) ? e : found_files_write(&files, &a, &why);
    if (!failed(e)) {
        show_finished(&files, g->json, &a);
    }
    genesis_file_done(&f);
    arena_done(&a);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUND_FINISH = {
    "found finish",
    "SIGNATURE...",
    1,
    INSTITUTIONS_MAX,
    "Write node.yaml and the client profile (step 4)\n\n"
    "Also combines the signatures of all institutions.",
    FINISH_OPTIONS,
    "  concordat found finish ville.sig energie.sig social.sig --data /var/lib/concordat\n"
    "  concordat found finish *.sig --gateway https://ledger.ville.example\n",
    run_finish};
