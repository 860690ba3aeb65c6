/* Institutions join and leave, as they decide together. Authorities (CAs): each adds its next one
 * and ends an old one by itself, with a governance key. */
#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "base/require.h"
#include "crypto/ca_form.h"
#include "crypto/sha256.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"

/* ["authority_add","14",0,"ville","5e..."]: the SHA-256 of its DER */
static void effect(struct deed *d, const char *name, const char *clause, const uint8_t hash[32])
{
    buf_printf(&d->effects, "[[\"%s\",\"%s\",0,", name, clause);
    json_put_string(&d->effects, bytes_text(d->institution));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, bytes_of(hash, 32));
    buf_put_text(&d->effects, "]]");
}

static struct institution_row *own_row(struct deed *d)
{
    struct institution_row *row =
        institutions_find(&d->l->institutions, bytes_text(d->institution));
    require(row != NULL); /* its party has signed */
    return row;
}

static bool is_authority(struct deed *d)
{
    struct bytes der = d->args[ARG_AUTHORITY];
    if (der.size > CERT_BYTES_MAX || !ca_form_valid(der)) {
        deed_reject(d, "10.1",
                    "it is not the certificate of an authority: X.509 in DER, at most %d bytes, "
                    "with CA:TRUE in its basic constraints",
                    CERT_BYTES_MAX);
    }
    return d->clause == NULL;
}

void govern_authority_add(struct deed *d)
{
    struct institution_row *row = own_row(d);
    struct bytes der = d->args[ARG_AUTHORITY];
    uint8_t hash[32];
    if (!is_authority(d)) {
        return;
    }
    sha256(der.data, der.size, hash);
    const struct ledger_authority *known = authority_find(row, hash);
    if (known != NULL && known->ended_height != 0) {
        deed_reject(d, "10.2",
                    "it was ended in block %llu, and never counts again: make another one "
                    "(`concordat %s`)",
                    (unsigned long long)known->ended_height,
                    deed_command(d, "keygen authority", "ca keygen"));
    } else if (known != NULL) {
        deed_reject(d, "10.2", "%s has this authority already", d->institution);
    } else if (authorities_count(row) >= CA_CERTS_MAX) {
        deed_reject(d, "10.3", "%s has %d authorities: end one first (`concordat %s`)",
                    d->institution, CA_CERTS_MAX, deed_command(d, "authority end", "ca revoke"));
    } else {
        authority_add(d->l, row, der);
        effect(d, "authority_add", "14", hash);
    }
}

void govern_authority_end(struct deed *d)
{
    struct institution_row *row = own_row(d);
    uint8_t hash[32];
    sha256(d->args[ARG_AUTHORITY].data, d->args[ARG_AUTHORITY].size, hash);
    struct ledger_authority *known = authority_find(row, hash);
    if (known == NULL) {
        deed_reject(d, "10.4", "%s has no such authority; `concordat %s` shows all", d->institution,
                    deed_command(d, "authority list", "ca list"));
    } else if (known->ended_height != 0) {
        deed_reject(d, "10.4", "it was ended in block %llu already",
                    (unsigned long long)known->ended_height);
    } else if (authorities_count(row) == 1) {
        deed_reject(d, "10.5",
                    "it is the last authority of %s, and nobody of it would get in any more: add "
                    "the next one first (`concordat %s`)",
                    d->institution, deed_command(d, "authority add", "ca add"));
    } else {
        authority_end(d->l, row, known);
        effect(d, "authority_end", "15", hash);
    }
}

/* ---- joining and leaving ---- */

void govern_heads_check(struct deed *d, struct bytes but, size_t institutions)
{
    const struct institutions *t = &d->l->institutions;
    const struct nodes *n = &d->l->nodes;
    const size_t needed = institutions / 2 + 1;
    size_t count = 0;
    for (size_t i = 0; i < t->count; i++) {
        const struct bytes name = bytes_text(t->rows[i].name);
        bool has = false;
        for (size_t k = 0; k < n->count; k++) {
            has = has || (n->rows[k].wish != LEDGER_WISH_REMOVED &&
                          bytes_equal(bytes_text(n->rows[k].institution), name));
        }
        count += has && !bytes_equal(name, but);
    }
    if (count < needed) {
        deed_reject(d, "11.4",
                    "%zu of %zu institutions would have a node, and %zu have to sign each head: "
                    "first add a node of one that has none (`concordat node add`)",
                    count, institutions, needed);
    }
}

/* These two are words of a policy. */
static bool is_name(struct bytes name)
{
    return name_institution_valid(name) && name.size + sizeof("ledger.") <= NAME_BYTES_MAX &&
           !bytes_equal(name, bytes_text("majority")) && !bytes_equal(name, bytes_text("none"));
}

static void join_check(struct deed *d)
{
    const struct institutions *t = &d->l->institutions;
    const struct bytes name = d->args[ARG_INSTITUTION];
    const uint8_t *key = d->args[ARG_KEY].data;
    if (!is_name(name)) {
        deed_reject(d, "11.1", "args.institution: not the name of an institution");
    } else if (institutions_find(t, name) != NULL) {
        deed_reject(d, "11.2", "there is or was an institution of that name; each has its own");
    } else if (institutions_count(t) >= INSTITUTIONS_MAX || t->count >= INSTITUTIONS_EVER_MAX) {
        deed_reject(d, "11.3", "a ledger has at most %d institutions, and %d ever",
                    INSTITUTIONS_MAX, INSTITUTIONS_EVER_MAX);
        deed_advise(d,
                    t->count < INSTITUTIONS_EVER_MAX ? "remove one first" : "found another ledger");
    } else if (!is_authority(d) || !deed_key_valid(d, key)) {
        return;
    } else if (deed_key_taken(d, key) || headkeys_taken(d->l->nodes.head_keys, key)) {
        deed_reject(d, "3.4", "the key is somebody's already");
    } else if (ledger_level(d->l) < LEVEL_3 && !parties_room(&d->l->parties, name)) {
        deed_reject(d, "2.3", "the ledger has %d parties already", PARTIES_MAX);
    } else {
        govern_heads_check(d, name, institutions_count(t) + 1);
    }
}

/* ["institution_add","16",0,"sigra",hash of its authority,governance key] */
void govern_institution_add(struct deed *d)
{
    struct ledger *l = d->l;
    char name[NAME_BYTES_MAX + 1] = {0};
    char party[sizeof("ledger.") + NAME_BYTES_MAX];
    uint8_t hash[32];
    join_check(d);
    if (d->clause != NULL || d->trial) {
        return;
    }
    memcpy(name, d->args[ARG_INSTITUTION].data, d->args[ARG_INSTITUTION].size);
    (void)snprintf(party, sizeof(party), "ledger.%s", name);
    institution_join(l, bytes_text(name), d->args[ARG_AUTHORITY]);
    const struct party form = {.kind = PARTY_GOVERNANCE,
                               .added_height = l->apply.head.height,
                               .name = party,
                               .institution = name};
    struct party *added = parties_add(&l->parties, &form);
    parties_add_key(&l->parties, added, d->args[ARG_KEY].data, l->apply.head.height);
    parties_put(&l->parties, l->batch, added);
    sha256(d->args[ARG_AUTHORITY].data, d->args[ARG_AUTHORITY].size, hash);
    buf_put_text(&d->effects, "[[\"institution_add\",\"16\",0,");
    json_put_string(&d->effects, bytes_text(name));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, bytes_of(hash, sizeof(hash)));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, d->args[ARG_KEY]);
    buf_put_text(&d->effects, "]]");
}

static void leave_check(struct deed *d)
{
    const struct institutions *t = &d->l->institutions;
    const struct nodes *n = &d->l->nodes;
    const struct bytes name = d->args[ARG_INSTITUTION];
    if (!institutions_has(t, name)) {
        deed_reject(d, "11.5", "no institution of that name takes part");
        return;
    }
    if (institutions_count(t) <= INSTITUTIONS_MIN) {
        deed_reject(d, "11.6",
                    "%zu institutions would be left, and %d are needed: let another one join first "
                    "(`concordat institution add`)",
                    institutions_count(t) - 1, (int)INSTITUTIONS_MIN);
        return;
    }
    for (size_t i = 0; i < n->count; i++) {
        const struct node_row *row = &n->rows[i];
        if (row->wish != LEDGER_WISH_REMOVED && bytes_equal(bytes_text(row->institution), name)) {
            deed_reject(d, "11.7",
                        "node %llu (%s) is its own: first remove it (`concordat node remove %llu`)",
                        (unsigned long long)row->id, row->name, (unsigned long long)row->id);
            return;
        }
    }
    govern_heads_check(d, name, institutions_count(t) - 1);
}

/* ["institution_remove","17",0,"sigra"] */
void govern_institution_remove(struct deed *d)
{
    leave_check(d);
    if (d->clause != NULL || d->trial) {
        return;
    }
    institution_leave(d->l, institutions_find(&d->l->institutions, d->args[ARG_INSTITUTION]));
    buf_put_text(&d->effects, "[[\"institution_remove\",\"17\",0,");
    json_put_string(&d->effects, d->args[ARG_INSTITUTION]);
    buf_put_text(&d->effects, "]]");
}
