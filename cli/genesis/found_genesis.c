#include "cli/genesis/found_genesis.h"

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "cli/genesis/genesis_show.h"
#include "cli/genesis/genesis_sign.h"
#include "cli/genesis/genesis_spec.h"
#include "crypto/keyfile.h"

static void add_texts(json_t *description, const char *key, struct text_list texts)
{
    json_t *list = json_array();
    for (size_t i = 0; i < texts.count; i++) {
        json_array_append_new(list, json_string(texts.items[i]));
    }
    if (json_array_size(list) > 0) {
        json_object_set(description, key, list);
    }
    json_decref(list);
}

err found_genesis_join(const struct found_join *join, struct arena *a, struct genesis *ret,
                       struct errtext *reterr)
{
    json_t *description = json_object();
    json_object_set_new(description, "zone", json_string(join->zone));
    json_object_set_new(description, "public_reading", json_boolean(join->public_reading));
    add_texts(description, "contracts", join->contracts);
    add_texts(description, "measures", join->measures);
    err e = err_ok();
    for (size_t i = 0; i < join->founders.count && !failed(e); i++) {
        e = founder_join(description, join->founders.items[i], reterr);
    }
    *ret = (struct genesis){.created_ns = clock_system().wall_ns(NULL)};
    e = failed(e) ? e : genesis_spec_take(description, "founding", a, ret, reterr);
    json_decref(description);
    return e;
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

const char *found_genesis_signature_path(const struct founder *own, struct arena *a)
{
    return arena_printf(a, "%s.sig", own->institution);
}

err found_genesis_sign(const struct founder *own, const struct genesis_file *f, bool never_ran,
                       struct arena *a, struct errtext *reterr)
{
    uint32_t count = 0;
    const struct genesis_signing s = {
        .institution = own->institution,
        .key = founder_path(own, a, "institution/governance.key"),
        .sig = found_genesis_signature_path(own, a),
        .never_ran = never_ran,
    };
    unlink(s.sig); /* of an earlier document */
    TRY(genesis_sign(f, &s, &count, reterr));
    return keyfile_write_public(founder_path(own, a, "node/genesis.bin"), buf_bytes(&f->wire),
                                reterr);
}

err found_genesis_complete(const struct founder *own, struct text_list signatures, struct arena *a,
                           struct genesis_file *ret, struct errtext *reterr)
{
    err e = genesis_file_read(founder_path(own, a, "node/genesis.bin"), ret, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_fail(reterr, ERR_NOT_FOUND, "sign first: concordat founding sign genesis.bin");
    }
    TRY(e);
    return genesis_signatures_merge(ret, signatures.items, signatures.count,
                                    founder_path(own, a, "node/genesis.sig"), reterr);
}
