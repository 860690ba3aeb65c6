/* concordat party profile: the folder with which a person reads by her key alone. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/name.h"
#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "clients/core/profile.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

static const struct option OPTIONS[] = {
    {"dir", "DIR", "output directory; created if missing", false},
    {"auditor", NULL, "read with the auditor permissions granted to the party", false},
    {NULL, NULL, NULL, false},
};

static err copy_cas(struct profile *p, const char *dir, json_t *names, struct errtext *reterr)
{
    err e = err_ok();
    for (size_t i = 0; i < p->ca_count && !failed(e); i++) {
        const char *name = arena_printf(&p->arena, "ca-%zu.crt", i + 1);
        struct buf pem;
        buf_init(&pem, KEYFILE_BYTES_MAX);
        e = keyfile_read_public(p->cas[i], &pem, reterr);
        if (!failed(e)) {
            e = keyfile_write_public(arena_printf(&p->arena, "%s/%s", dir, name), buf_bytes(&pem),
                                     reterr);
        }
        json_array_append_new(names, json_string(name));
        buf_done(&pem);
    }
    return e;
}

static json_t *describe(struct profile *p, const char *party, bool auditor)
{
    json_t *nodes = json_array();
    for (size_t i = 0; i < p->node_count; i++) {
        const struct profile_node *as_written = &p->nodes[i];
        for (size_t k = 0; k < p->written_count; k++) {
            if (strcmp(p->written[k].name, p->nodes[i].name) == 0) {
                as_written = &p->written[k];
            }
        }
        json_array_append_new(nodes,
                              json_pack("{ss ss ss* ss*}", "name", p->nodes[i].name, "address",
                                        p->nodes[i].address, "institution", as_written->institution,
                                        "gateway", as_written->gateway));
    }
    return json_pack("{ss so so s[] ss s{ss}}", "origin", p->origin, "ledger_id",
                     show_hex(bytes_of(p->ledger_id, sizeof p->ledger_id)), "nodes", nodes, "ca",
                     auditor ? "auditor" : "person", party, "parties", party,
                     arena_printf(&p->arena, "%s.key", party));
}

static err write_folder(const struct given *g, struct profile *p, const char *path,
                        struct errtext *reterr)
{
    const char *dir = given_value(g, "dir");
    if (access(path, F_OK) == 0) {
        return err_fail(reterr, ERR_INVALID, "%s is there already: name another --dir", path);
    }
    TRY(dir_make(dir, reterr));
    json_t *profile = describe(p, g->arguments[0], given_has(g, "auditor"));
    err e = copy_cas(p, dir, json_object_get(profile, "ca"), reterr);
    if (!failed(e)) {
        char *text = json_dumps(profile, JSON_INDENT(2));
        require(text != NULL);
        e = keyfile_write_public(path, bytes_text(arena_printf(&p->arena, "%s\n", text)), reterr);
        free(text);
    }
    json_decref(profile);
    return e;
}

static int run(const struct given *g)
{
    const char *party = g->arguments[0];
    const char *dir = given_value(g, "dir");
    struct profile p;
    struct errtext why;
    if (dir == NULL) {
        return complain(EXIT_USAGE, "party profile needs --dir DIR");
    }
    if (!name_party_valid(bytes_text(party)) || name_party_reserved(bytes_text(party))) {
        return complain(EXIT_USAGE, "'%s' is no name of a person or an office, as lea.martin is",
                        party);
    }
    err e = profile_load(g, &p, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    const char *path = arena_printf(&p.arena, "%s/profile.json", dir);
    const char *key = arena_printf(&p.arena, "%s/%s.key", dir, party);
    e = write_folder(g, &p, path, &why);
    if (!failed(e) && g->json) {
        show_json(json_pack("{so so}", "profile", show_text(bytes_text(path)), "key",
                            show_text(bytes_text(key))));
    } else if (!failed(e)) {
        printf("wrote %s; it looks for the party's key in %s\n", path, key);
    }
    profile_done(&p);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command PARTY_PROFILE = {
    "party profile",
    "PARTY",
    1,
    1,
    "Write a profile that authenticates with a party's key\n\n"
    "The directory receives the addresses and CA certificates of your own profile,\n"
    "and no secrets. The person adds their key as PARTY.key. Reading with this\n"
    "profile requires feature level 2.",
    OPTIONS,
    "  concordat party profile lea.martin --dir lea\n"
    "  concordat party profile rekenkamer --dir rekenkamer --auditor\n",
    run};
