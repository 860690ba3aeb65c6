/* concordat founding keygen, join, show, sign, finish: institutions that only share e-mail found a
 * ledger (docs/how-to/operate/go-live.md). `founding check` is in cmd_founding_check.c. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/commands/setup/keygen.h"
#include "cli/common/applications.h"
#include "cli/common/passphrase.h"
#include "cli/common/show.h"
#include "cli/genesis/found_files.h"
#include "cli/genesis/found_genesis.h"
#include "cli/genesis/found_keys.h"
#include "cli/genesis/genesis_level.h"
#include "cli/genesis/genesis_show.h"
#include "crypto/keyfile.h"
#include "proto/genesis_hosts.h"

#define DIR_OPTION                                                                                 \
    {"dir", "DIR", "directory created by `founding keygen`; default: founding", false}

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
    {"second-host", "NAME",
     "the same for a second node, on another server with the same ports;\n"
     "in a ledger with only two hosts, each runs two nodes",
     true},
    {"no-node", NULL, "run no node: vote as a non-hosting member, and read nothing", false},
    {"officer", "NAME", "officer who will register this institution's parties", true},
    {"party", "NAME", "party of this institution, as named in the contracts", true},
    {"trial", NULL,
     "create a test ledger with the origin ORIGIN/trial; nothing from it\n"
     "is valid in the production ledger",
     false},
    {"no-passphrase", NULL, "do not encrypt signing keys", false},
    KEYGEN_PKCS11_OPTION,
    {"peer-port", "PORT", "port for other nodes; default: 7102", false},
    {"client-port", "PORT", "port for clients; default: 7101", false},
    {"dir", "DIR", "output directory, which must be new; default: founding", false},
    {NULL, NULL, NULL, false},
};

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
    printf("\nTo join a running ledger, follow docs/how-to/govern/add-remove-institutions.md.\n"
           "To found one, send this file to whoever joins the files, and nothing else:\n  %s\n"
           "Its fingerprint, which the others will ask you for:\n  %s\n",
           path, fingerprint);
    if (given_has(g, "trial")) {
        printf("This is for a trial, the ledger '%s'. For the real one make new keys.\n",
               f->origin);
    }
    return EXIT_DONE;
}

static err ask_passphrase(const struct given *g, struct arena *a, struct bytes *ret,
                          struct errtext *reterr)
{
    if (given_has(g, "no-passphrase")) {
        return err_ok();
    }
    if (!passphrase_terminal() && !passphrase_file_named()) {
        return err_fail(reterr, ERR_INVALID,
                        "there is no terminal to ask for a passphrase on: give "
                        "--passphrase-file FILE or --no-passphrase");
    }
    const char *whose =
        arena_printf(a, "the keys with which people of %s sign (empty: none)", g->arguments[0]);
    return passphrase_new(whose, true, ret, reterr);
}

/* NULL: the options say which nodes the institution runs. */
static const char *why_no_layout(const struct given *g)
{
    static const char *const OF_NODES[] = {"host", "second-host", "peer-port", "client-port"};
    if (!given_has(g, "origin") || (!given_has(g, "host") && !given_has(g, "no-node"))) {
        return "founding keygen needs --origin NAME and --host NAME (or --no-node)";
    }
    for (size_t i = 0; i < sizeof OF_NODES / sizeof *OF_NODES; i++) {
        if (given_has(g, "no-node") && given_has(g, OF_NODES[i])) {
            return "--no-node takes no host and no port";
        }
    }
    return NULL;
}

static int run_keys(const struct given *g)
{
    struct errtext why;
    SCOPED(arena) a = arena_empty(8 << 20);
    struct founder f;
    char origin[ORIGIN_BYTES_MAX + 1];
    const char *lists[5][OPTION_VALUES_MAX];
    struct found_keys keys = {
        .keygen = keygen_given(g),
        .dir = folder(g),
        .institution = g->arguments[0],
        .origin = origin,
        .hosts = {keygen_given_list(g, "host", lists[0]),
                  keygen_given_list(g, "second-host", lists[4])},
        .officers = keygen_given_list(g, "officer", lists[1]),
        .parties = keygen_given_list(g, "party", lists[2]),
        .peer_port = PEER_PORT,
        .client_port = CLIENT_PORT,
    };
    keys.keygen.pkcs11 = keygen_given_list(g, "pkcs11", lists[3]);
    if (why_no_layout(g) != NULL) {
        return complain(EXIT_USAGE, "%s", why_no_layout(g));
    }
    int size = snprintf(origin, sizeof origin, "%s%s", given_value(g, "origin"),
                        given_has(g, "trial") ? "/trial" : "");
    if (size < 0 || (size_t)size >= sizeof origin) {
        return complain(EXIT_USAGE, "--origin: at most %d characters", ORIGIN_BYTES_MAX);
    }
    if (!given_number(g, "peer-port", 1, UINT16_MAX, &keys.peer_port) ||
        !given_number(g, "client-port", 1, UINT16_MAX, &keys.client_port)) {
        return EXIT_USAGE;
    }
    err e = found_keys_check(&keys, &a, &why);
    if (!failed(e) && keygen_pkcs11_uri(&keys.keygen, "") == NULL) {
        e = ask_passphrase(g, &a, &keys.passphrase, &why);
    }
    e = failed(e) ? e : found_keys_write(&keys, &a, &f, &why);
    int code = failed(e) ? complain_err(e, &why) : tell_founder(g, &f, &a);
    return code;
}

const struct command FOUNDING_KEYGEN = {
    "founding keygen",
    "INSTITUTION",
    1,
    1,
    "Generate an institution's keys (step 1)\n\n"
    "Also writes one public file to send to the institution that runs `founding join`.",
    KEYS_OPTIONS,
    "  concordat founding keygen ville --origin concordat.example/roquefort \\\n"
    "      --host ledger.ville.example --officer anna --party pmo.roquefort\n"
    "  concordat founding keygen ville --origin concordat.example/care --dir care \\\n"
    "      --host ledger.ville.example --second-host ledger2.ville.example\n"
    "  concordat founding keygen energie --origin concordat.example/care --dir care --no-node\n",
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
    GENESIS_DRAFT_OPTION,
    {NULL, NULL, NULL, false},
};

static err join(const struct given *g, struct genesis_file *ret, struct errtext *reterr)
{
    struct arena a;
    struct genesis genesis;
    const char *lists[2][OPTION_VALUES_MAX];
    const struct found_join parts = {
        .founders = {g->arguments, g->argument_count},
        .contracts = keygen_given_list(g, "contract", lists[0]),
        .measures = keygen_given_list(g, "measure", lists[1]),
        .zone = given_value(g, "zone"),
        .public_reading = given_has(g, "public-reading"),
    };
    arena_init(&a, (size_t)4 * GENESIS_ARENA_MAX);
    err e = found_genesis_join(&parts, &a, &genesis, reterr);
    e = failed(e) ? e : genesis_level_set(g, &genesis, reterr);
    if (!failed(e) && applications_of(g) != NULL) {
        e = applications_of(g)->add_registers(g, &genesis, &a, reterr);
    }
    e = failed(e) ? e : found_genesis_make(&genesis, ret, reterr);
    arena_done(&a);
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
    printf("\nSend %s to all. Each reads and signs it: concordat founding sign %s\n", out, out);
}

static int run_join(const struct given *g)
{
    struct errtext why;
    struct genesis_file f = {.genesis = NULL};
    const char *out = given_value(g, "out") == NULL ? "genesis.bin" : given_value(g, "out");
    if (!given_has(g, "zone")) {
        return complain(EXIT_USAGE, "founding join needs --zone ZONE, such as Europe/Paris");
    }
    err e = join(g, &f, &why);
    if (!failed(e)) {
        e = keyfile_write_public(out, buf_bytes(&f.wire), &why);
    }
    if (!failed(e)) {
        tell_joined(g, &f, out);
    }
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUNDING_JOIN = {
    "founding join",
    "FILE...",
    1,
    INSTITUTIONS_MAX,
    "Build the genesis from all institutions' files (step 2)\n\n"
    "Only one institution runs this step. A ledger has three to seven institutions, of\n"
    "which a majority runs nodes. With the applications, the genesis also has their\n"
    "registers, registry.directory and registry.holds.",
    JOIN_OPTIONS,
    "  concordat founding join ville-founder.json energie-founder.json social-founder.json \\\n"
    "      --zone Europe/Paris --contract community.rules\n",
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

const struct command FOUNDING_SHOW = {
    "founding show",
    "GENESIS",
    1,
    1,
    "Show everything that signing a genesis commits to",
    SHOW_OPTIONS,
    "  concordat founding show genesis.bin\n"
    "  concordat founding show genesis.bin --contract solar.community\n",
    run_show};

/* ---- sign ---- */

static const struct option SIGN_OPTIONS[] = {
    DIR_OPTION,
    {"yes", NULL, "do not prompt; review the genesis with `founding show` first", false},
    {NULL, NULL, NULL, false},
};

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
    const char *path = found_genesis_signature_path(own, a);
    TRY(found_genesis_sign(own, f, a, reterr));
    /* Without a node it needs nobody's signature, so this is its last step. */
    const bool is_host = genesis_nodes_of(f->genesis, bytes_text(own->institution)) > 0;
    const char *profile = is_host ? NULL : founder_path(own, a, "profile.json");
    if (!is_host) {
        TRY(found_files_write(&(struct found_files){.own = *own, .genesis = f}, a, reterr));
    }
    if (g->json) {
        json_t *shown = json_pack("{s:s,s:s*}", "signature", path, "profile", profile);
        genesis_show_add_hosts(f->genesis, shown);
        show_json_line(shown);
        return err_ok();
    }
    printf("\nSigned. Send this file to all the others:\n  %s\n", path);
    if (is_host) {
        printf("When theirs have come: concordat founding finish *.sig%s\n",
               given_has(g, "dir") ? arena_printf(a, " --dir %s", own->dir) : "");
    } else {
        printf("That is all, since you run no node. Votes are signed with %s.\n", profile);
    }
    return err_ok();
}

static int run_sign(const struct given *g)
{
    struct errtext why;
    SCOPED(arena) a = arena_empty(1 << 20);
    struct founder own;
    struct genesis_file f = {.genesis = NULL};
    err e = founder_read(folder(g), &own, &why);
    e = failed(e) ? e : genesis_file_read(g->arguments[0], &f, &why);
    e = failed(e) ? e : found_genesis_check_part(&own, &f, &a, &why);
    if (!failed(e) && !g->json) {
        show_plain_output();
        genesis_show_text(&f);
    }
    if (!failed(e) && !is_agreed(g)) {
        e = err_fail(&why, ERR_DENIED,
                     "not signed. Without a terminal: read it with `concordat founding show`, then "
                     "give --yes");
    }
    e = failed(e) ? e : sign_and_keep(g, &own, &f, &a, &why);
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUNDING_SIGN = {"founding sign",
                                      "GENESIS",
                                      1,
                                      1,
                                      "Review and sign the genesis (step 3)\n\n"
                                      "Writes a signature file to send to the other institutions.",
                                      SIGN_OPTIONS,
                                      "  concordat founding sign genesis.bin\n",
                                      run_sign};

/* ---- finish ---- */

static const struct option FINISH_OPTIONS[] = {
    DIR_OPTION,
    {"data", "DIR", "data directory of the node; default: data, next to node.yaml", false},
    {"listen", "ADDRESS", "address that the first node listens on; default: all interfaces", false},
    {"gateway", "URL",
     "public URL of your gateway; also writes its configuration.\n"
     "INSTITUTION=URL adds another institution's gateway for failover",
     true},
    {NULL, NULL, NULL, false},
};

static void show_finished(const struct found_files *files, bool json, struct arena *a)
{
    const struct founder *own = &files->own;
    const size_t nodes = found_genesis_node_count(own, files->genesis, a);
    const char *node = nodes > 0 ? founder_path(own, a, founder_node_folder(0, a)) : NULL;
    const char *second = nodes > 1 ? founder_path(own, a, founder_node_folder(1, a)) : NULL;
    const char *profile = founder_path(own, a, "profile.json");
    const char *officer = found_files_officer(files, a);
    const bool has_gateway = found_files_gateway(files, bytes_text(own->institution)) != NULL;
    const char *gateway = has_gateway ? founder_path(own, a, "gateway") : NULL;
    if (json) {
        show_json_line(json_pack("{s:s*,s:s*,s:s,s:s*,s:s*}", "node", node, "second_node", second,
                                 "profile", profile, "officer", officer, "gateway", gateway));
        return;
    }
    if (node == NULL) {
        printf("All have signed.\n  %s   for signing votes\n", profile);
        return;
    }
    printf("All have signed.\n  %s/   for the node's machine\n", node);
    if (second != NULL) {
        printf("  %s/   for the second node's machine\n", second);
    }
    printf("  %s   for people\n", profile);
    if (officer != NULL) {
        printf("  %s   for node transfer and data subject requests\n", officer);
    }
    if (has_gateway) {
        printf("  %s/   for /etc/concordat-gateway\n", gateway);
    }
    printf("Next: concordat-configure %s\n", own->dir);
}

static int run_finish(const struct given *g)
{
    struct errtext why;
    SCOPED(arena) a = arena_empty(8 << 20);
    struct found_files files = {.data = given_value(g, "data"), .listen = given_value(g, "listen")};
    struct genesis_file f = {.genesis = NULL};
    err e = founder_read(folder(g), &files.own, &why);
    const struct text_list signatures = {g->arguments, g->argument_count};
    e = failed(e) ? e : found_genesis_complete(&files.own, signatures, &a, &f, &why);
    files.genesis = &f;
    for (size_t i = 0; !failed(e) && given_each(g, "gateway", i) != NULL; i++) {
        e = found_files_add_gateway(&files, given_each(g, "gateway", i), &why);
    }
    e = failed(e) ? e : found_files_write(&files, &a, &why);
    if (!failed(e)) {
        show_finished(&files, g->json, &a);
    }
    genesis_file_done(&f);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command FOUNDING_FINISH = {
    "founding finish",
    "SIGNATURE...",
    1,
    INSTITUTIONS_MAX,
    "Write node.yaml and the client profiles (step 4)\n\n"
    "Also combines the signatures of all institutions. The profiles are profile.json\n"
    "for daily work, officer.json for officers' tasks such as `node transfer`, and\n"
    "node/profile.json for the backup timer.",
    FINISH_OPTIONS,
    "  concordat founding finish ville.sig energie.sig social.sig --data /var/lib/concordat\n"
    "  concordat founding finish *.sig --gateway https://ledger.ville.example\n",
    run_finish};
