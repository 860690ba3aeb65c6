#include "cli/governance/node_change.h"

#include <string.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/governance/address_check.h"
#include "cli/governance/govern.h"
#include "clients/core/node_table.h"
#include "crypto/cert.h"
#include "rules/rules.h"

static const struct node_change CHANGES[] = {
    {"add", "node_add", false, true, true},        {"promote", "node_promote", true, false, false},
    {"demote", "node_demote", true, false, false}, {"remove", "node_remove", true, false, false},
    {"replace", "node_replace", true, true, true}, {"update", "node_update", true, false, true},
};

const struct node_change *node_change_find(const char *verb)
{
    for (size_t i = 0; i < sizeof CHANGES / sizeof *CHANGES; i++) {
        if (strcmp(CHANGES[i].verb, verb) == 0) {
            return &CHANGES[i];
        }
    }
    return NULL;
}

static err put_certificate(struct buf *args, const char *name, const char *path,
                           struct errtext *reterr)
{
    struct cert *cert = NULL;
    SCOPED(buf) spki = buf_empty(CERT_BYTES_MAX);
    TRY(cert_read(path, &cert, reterr));
    cert_spki(cert, &spki);
    rules_args_put_octets(args, name, buf_bytes(&spki));
    cert_free(cert);
    return err_ok();
}

static err put_head_key(struct buf *args, const char *name, const char *path,
                        struct errtext *reterr)
{
    uint8_t key[SIGN_PUBLIC_SIZE];
    TRY(govern_new_key(path, key, reterr));
    rules_args_put_octets(args, name, bytes_of(key, sizeof key));
    return err_ok();
}

/* A node usually moves after the vote. If it does not, the alarm address-unreachable fires. */
static void note_if_unreachable(const char *option, const char *address)
{
    struct errtext why;
    if (err_is(address_check(address, &why), ERR_IO)) {
        report_note("--%s %s is unreachable from this machine (%s). Check the address, "
                    "unless the node has yet to move there",
                    option, address, why.text);
    }
}

/* What is said of the node: all of it for a new one; of one that is there, what changes. */
static err put_node(const struct given *g, bool is_new, struct buf *args, struct errtext *reterr)
{
    static const char *const texts[] = {"peer", "client"};
    const char *certificate = given_value(g, "certificate");
    const char *head = given_value(g, "head-key");
    for (size_t i = 0; i < 2; i++) {
        const char *value = given_value(g, texts[i]);
        if (value != NULL) {
            rules_args_put_text(args, texts[i], bytes_text(value));
            if (!is_new) {
                note_if_unreachable(texts[i], value);
            }
        } else if (is_new) {
            return err_fail(reterr, ERR_INVALID, "%s needs --%s HOST:PORT", g->command->name,
                            texts[i]);
        }
    }
    if (is_new && (certificate == NULL || head == NULL)) {
        return err_fail(reterr, ERR_INVALID, "%s needs --certificate FILE and --head-key FILE",
                        g->command->name);
    }
    if (certificate != NULL) {
        TRY(put_certificate(args, is_new ? "transport_key" : "next_transport_key", certificate,
                            reterr));
    }
    return head == NULL ? err_ok()
                        : put_head_key(args, is_new ? "head_key" : "next_head_key", head, reterr);
}

err node_change_args(struct session *s, const struct node_change *c, size_t first, struct buf *args)
{
    const struct given *g = s->given;
    require(c != NULL);
    if (c->describes && !c->is_new && (given_has(g, "certificate") || given_has(g, "head-key"))) {
        TRY(level_require_current(s)); /* an earlier level leaves the previous key valid */
    }
    if (c->has_old) {
        uint64_t id = 0;
        TRY(node_table_resolve(s, g->arguments[first], &id));
        rules_args_put_int(args, "node", (int64_t)id);
    } else {
        const char *institution = given_value(g, "institution");
        if (institution == NULL) {
            return err_fail(&s->why, ERR_INVALID, "%s needs --institution NAME", g->command->name);
        }
        rules_args_put_text(args, "institution", bytes_text(institution));
    }
    if (c->is_new) {
        rules_args_put_text(args, "name", bytes_text(g->arguments[first + (c->has_old ? 1 : 0)]));
    }
    return c->describes ? put_node(g, c->is_new, args, &s->why) : err_ok();
}
