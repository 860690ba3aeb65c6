#include "cli/genesis/genesis_sign.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/key_source.h"
#include "cli/genesis/genesis_level.h"
#include "crypto/keyfile.h"

/* ---- signing ---- */

/* The signatures so far, or none. sig_wire must live as long as ret. */
static err read_signatures(const char *path, const uint8_t id[32], struct buf *sig_wire,
                           struct genesis_sig *ret, struct errtext *reterr)
{
    buf_init(sig_wire, GENESIS_BYTES_MAX);
    err e = keyfile_read_public(path, sig_wire, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        *ret = (struct genesis_sig){.count = 0};
        memcpy(ret->ledger_id, id, 32);
        return err_ok();
    }
    TRY(e);
    TRY(genesis_sig_decode(buf_bytes(sig_wire), ret, reterr));
    if (memcmp(ret->ledger_id, id, 32) != 0) {
        return err_fail(reterr, ERR_CONFLICT, "%s signs another genesis", path);
    }
    return err_ok();
}

static err check_signer(const struct genesis_file *f, const char *name, const uint8_t key[32],
                        struct errtext *reterr)
{
    const struct institution *by = genesis_file_institution(f, name);
    if (by == NULL) {
        return err_fail(reterr, ERR_INVALID, "'%s' is no founding institution", name);
    }
    for (uint32_t i = 0; i < by->governance_key_count; i++) {
        if (memcmp(by->governance_keys[i], key, 32) == 0) {
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_DENIED, "this key is no governance key of '%s' in the genesis",
                    name);
}

static err write_signatures(const struct genesis_sig *sig, const char *path, struct errtext *reterr)
{
    SCOPED(buf) out = buf_empty(GENESIS_BYTES_MAX);
    genesis_sig_encode(sig, &out);
    return keyfile_write_public(path, buf_bytes(&out), reterr);
}

static err add(const struct genesis_file *f, const struct genesis_signing *s, struct sign_key *key,
               uint32_t *ret_count, struct errtext *reterr)
{
    struct genesis_sig sig;
    struct buf sig_wire;
    uint8_t input[GENESIS_SIGNING_INPUT_SIZE];
    struct genesis_signature one = {.institution = bytes_text(s->institution)};
    sign_key_public(key, one.key);
    TRY(check_signer(f, s->institution, one.key, reterr));
    err e = read_signatures(s->sig, f->id, &sig_wire, &sig, reterr);
    if (!failed(e)) {
        genesis_signing_input(f->id, input);
        sign_message(key, bytes_of(input, sizeof input), one.value);
        e = genesis_sig_put(&sig, one);
    }
    if (!failed(e)) {
        e = write_signatures(&sig, s->sig, reterr);
        *ret_count = sig.count;
    }
    buf_done(&sig_wire);
    return e;
}

err genesis_sign(const struct genesis_file *f, const struct genesis_signing *s, uint32_t *ret_count,
                 struct errtext *reterr)
{
    struct sign_key *key = NULL;
    TRY(genesis_level_check(f->genesis, reterr));
    TRY(key_source_open(s->key, &key, reterr));
    err e = add(f, s, key, ret_count, reterr);
    sign_key_free(key);
    return e;
}

/* ---- merging ---- */

static err take_file(const struct genesis_file *f, const char *path, struct buf *wire,
                     struct genesis_sig *to, struct errtext *reterr)
{
    struct genesis_sig from;
    uint8_t input[GENESIS_SIGNING_INPUT_SIZE];
    buf_init(wire, GENESIS_BYTES_MAX);
    TRY(keyfile_read_public(path, wire, reterr));
    TRY(genesis_sig_decode(buf_bytes(wire), &from, reterr));
    if (memcmp(from.ledger_id, f->id, sizeof f->id) != 0) {
        return err_fail(
            reterr, ERR_CONFLICT,
            "it signs a different genesis: its signer has an older or different file than yours");
    }
    genesis_signing_input(f->id, input);
    for (uint32_t i = 0; i < from.count; i++) {
        const struct genesis_signature *s = &from.signatures[i];
        if (!sign_check(s->key, bytes_of(input, sizeof input), s->value)) {
            return err_fail(reterr, ERR_DENIED, "the signature of %.*s is false",
                            (int)s->institution.size, (const char *)s->institution.data);
        }
        TRY(genesis_sig_put(to, *s));
    }
    return err_ok();
}

/* Names all who have not signed, so that one mail goes to all of them. */
static err check_complete(const struct genesis_file *f, const struct genesis_sig *sig,
                          struct errtext *reterr)
{
    SCOPED(buf) missing = buf_empty(ERR_TEXT_MAX);
    for (uint32_t i = 0; i < f->genesis->institution_count; i++) {
        struct bytes name = f->genesis->institutions[i].name;
        bool found = false;
        for (uint32_t k = 0; k < sig->count; k++) {
            found |= bytes_equal(sig->signatures[k].institution, name);
        }
        if (!found) {
            buf_printf(&missing, "%s%.*s", missing.size == 0 ? "" : ", ", (int)name.size,
                       (const char *)name.data);
        }
    }
    return missing.size == 0 ? genesis_sig_check(sig, f->genesis, f->id, reterr)
                             : err_fail(reterr, ERR_DENIED, "the signature of %.*s is missing",
                                        (int)missing.size, (const char *)missing.data);
}

err genesis_signatures_merge(const struct genesis_file *f, const char *const paths[], size_t count,
                             const char *out, struct errtext *reterr)
{
    struct genesis_sig all = {.count = 0};
    struct buf wires[INSTITUTIONS_MAX] = {{0}};
    err e = err_ok();
    if (count > INSTITUTIONS_MAX) {
        return err_fail(reterr, ERR_LIMIT, "at most %d files of signatures", INSTITUTIONS_MAX);
    }
    memcpy(all.ledger_id, f->id, sizeof f->id);
    for (size_t i = 0; i < count && !failed(e); i++) {
        e = take_file(f, paths[i], &wires[i], &all, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", paths[i]) : e;
    }
    if (!failed(e)) {
        e = check_complete(f, &all, reterr);
    }
    if (!failed(e)) {
        e = write_signatures(&all, out, reterr);
    }
    for (size_t i = 0; i < count; i++) {
        buf_done(&wires[i]);
    }
    return e;
}
