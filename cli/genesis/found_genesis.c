#include "cli/genesis/found_genesis.h"

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "cli/genesis/genesis_layout.h"
#include "cli/genesis/genesis_show.h"
#include "cli/genesis/genesis_sign.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"

static void add_texts(json_t *description, const char *key, struct text_list texts)
{
    json_auto_t *list = json_array();
    for (size_t i = 0; i < texts.count; i++) {
        json_array_append_new(list, json_string(texts.items[i]));
    }
    if (json_array_size(list) > 0) {
        json_object_set(description, key, list);
    }
}

err found_genesis_join(const struct found_join *join, struct arena *a, struct genesis *ret,
                       struct errtext *reterr)
{
    if (join->founders.count < INSTITUTIONS_MIN) {
        return err_fail(reterr, ERR_INVALID,
                        "a ledger needs the files of at least %d institutions. If only two may "
                        "hold its data, each makes its keys with `concordat founding keygen "
                        "--second-host HOST`, and a third, which votes but reads nothing, with "
                        "--no-node",
                        INSTITUTIONS_MIN);
    }
    json_auto_t *description = json_object();
    json_set_text(description, "zone", join->zone);
    json_object_set_new(description, "public_reading", json_boolean(join->public_reading));
    add_texts(description, "contracts", join->contracts);
    add_texts(description, "measures", join->measures);
    err e = err_ok();
    for (size_t i = 0; i < join->founders.count && !failed(e); i++) {
        e = founder_join(description, join->founders.items[i], reterr);
    }
    *ret = (struct genesis){.created_ns = clock_system().wall_ns(NULL)};
    e = failed(e) ? e : genesis_spec_take(description, "founding", a, ret, reterr);
    if (!failed(e) && ret->node_count > VOTERS_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "the files have %u nodes, and a ledger has at most %d voters: "
                        "--second-host is for a ledger with only two hosts",
                        ret->node_count, VOTERS_MAX);
    }
    return failed(e) ? e : genesis_addresses_check(ret->nodes, ret->node_count, reterr);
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

err found_genesis_make(struct genesis *from, struct genesis_file *ret, struct errtext *reterr)
{
    TRY(genesis_file_make(from, ret, reterr));
    err e = check_parties(ret, reterr);
    e = failed(e) ? e : genesis_file_examples(ret, reterr);
    e = failed(e) ? e : genesis_file_try(ret, reterr);
    if (failed(e)) {
        genesis_file_done(ret);
    }
    return e;
}

/* Whoever joined the files could have exchanged a key: here the own part is compared, and for the
 * others people have the telephone. */
err found_genesis_check_part(const struct founder *own, const struct genesis_file *f,
                             struct arena *a, struct errtext *reterr)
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

const struct node_entry *found_genesis_node(const struct founder *own, const struct genesis_file *f,
                                            size_t index, struct arena *a)
{
    const struct genesis *g = f->genesis;
    const struct bytes name = bytes_text(founder_node_name(own, index, a));
    const struct node_entry *last = NULL;
    for (uint32_t i = 0; i < g->node_count; i++) {
        if (bytes_equal(g->nodes[i].institution, bytes_text(own->institution))) {
            last = &g->nodes[i];
            if (bytes_equal(last->name, name)) {
                return last;
            }
        }
    }
    return index == 0 ? last : NULL; /* a founder's file that was edited may name it otherwise */
}

size_t found_genesis_node_count(const struct founder *own, const struct genesis_file *f,
                                struct arena *a)
{
    size_t count = 0;
    while (count < FOUNDER_NODES_MAX && found_genesis_node(own, f, count, a) != NULL &&
           access(founder_path(own, a, founder_node_folder(count, a)), F_OK) == 0) {
        count++;
    }
    return count;
}

const char *found_genesis_signature_path(const struct founder *own, struct arena *a)
{
    return arena_printf(a, "%s.sig", own->institution);
}

/* Beside the first node's files, or at the top of a non-hosting member's folder. */
static const char *kept_path(const struct founder *own, const char *name, struct arena *a)
{
    return access(founder_path(own, a, founder_node_folder(0, a)), F_OK) == 0
               ? founder_node_path(own, 0, a, name)
               : founder_path(own, a, name);
}

err found_genesis_sign(const struct founder *own, const struct genesis_file *f, struct arena *a,
                       struct errtext *reterr)
{
    uint32_t count = 0;
    const struct genesis_signing s = {
        .institution = own->institution,
        .key = founder_path(own, a, "institution/governance.key"),
        .sig = found_genesis_signature_path(own, a),
    };
    unlink(s.sig); /* of an earlier document */
    TRY(genesis_sign(f, &s, &count, reterr));
    return keyfile_write_public(kept_path(own, "genesis.bin", a), buf_bytes(&f->wire), reterr);
}

err found_genesis_complete(const struct founder *own, struct text_list signatures, struct arena *a,
                           struct genesis_file *ret, struct errtext *reterr)
{
    err e = genesis_file_read(kept_path(own, "genesis.bin", a), ret, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_fail(reterr, ERR_NOT_FOUND, "sign first: concordat founding sign genesis.bin");
    }
    TRY(e);
    TRY(genesis_signatures_merge(ret, signatures.items, signatures.count,
                                 kept_path(own, "genesis.sig", a), reterr));
    for (size_t i = 1; i < found_genesis_node_count(own, ret, a); i++) {
        TRY(keyfile_write_public(founder_node_path(own, i, a, "genesis.bin"), buf_bytes(&ret->wire),
                                 reterr));
        TRY(genesis_signatures_merge(ret, signatures.items, signatures.count,
                                     founder_node_path(own, i, a, "genesis.sig"), reterr));
    }
    return err_ok();
}
