#include "server/access/security_events.h"

#include <stdio.h>

#include "base/hex.h"
#include "base/log.h"
#include "ledger/query/pages.h"
#include "ledger/state/contracts.h"
#include "rules/access/filter.h"
#include "server/parts.h"

enum { IDENTITY_TEXT_SIZE = 2 * NAME_BYTES_MAX + 2 };

static void write_line(const struct grpc_call *call, enum security_event event,
                       struct security_line line)
{
    struct node *n = grpc_call_server_ctx(call);
    char text[SECURITY_LINE_SIZE];
    line.from = bytes_text(grpc_call_address(call));
    n->security_log.lines_per_s = n->config.security_log_per_s; /* a reload may have changed it */
    if (security_log_line(&n->security_log, event, line, text)) {
        log_info("%s", text);
    }
}

void security_events_second(struct node *n)
{
    char text[SECURITY_LINE_SIZE];
    if (security_log_second(&n->security_log, text)) {
        log_warn("%s", text);
    }
}

/* A gateway's public party signs in for each ballot and each public check. */
static bool is_service(const struct grpc_call *call, struct bytes party)
{
    const struct node *n = grpc_call_server_ctx(call);
    return config_is_service_party(&n->config, party);
}

/* Eight characters, as `key list` and the web UI begin a key. */
static struct bytes key_mark(const uint8_t *key, char text[SIGN_PUBLIC_TEXT_SIZE])
{
    sign_public_print(key, text);
    return bytes_of(text + strlen("ed25519:"), 8);
}

void security_note_session(const struct grpc_call *call, enum security_event event,
                           struct bytes party, const uint8_t *key, enum reason reason)
{
    char text[SIGN_PUBLIC_TEXT_SIZE];
    if (event == SECURITY_SIGN_IN_FAILED || !is_service(call, party)) {
        const char *about = reason == REASON_NONE ? "" : reason_name(reason);
        write_line(
            call, event,
            (struct security_line){.who = party,
                                   .about = bytes_text(about),
                                   .key = key != NULL ? key_mark(key, text) : bytes_text("")});
    }
}

void security_note_refusal(const struct grpc_call *call, enum reason reason)
{
    const struct grpc_method *method = grpc_call_method(call);
    const struct tls_peer *peer = grpc_call_peer(call);
    char identity[IDENTITY_TEXT_SIZE] = "";
    struct session_token token;
    if (!reason_is_denial(reason) || method == NULL || sessions_is_sign_in(method)) {
        return;
    }
    if (peer != NULL && peer->has_identity) {
        snprintf(identity, sizeof identity, "%s/%s", peer->identity.institution,
                 peer->identity.name);
    }
    const struct bytes who = bytes_text(sessions_find(call, &token) ? token.party : identity);
    if (!is_service(call, who)) {
        write_line(call, SECURITY_DENIED,
                   (struct security_line){.who = who,
                                          .what = bytes_text(method->path),
                                          .about = bytes_text(reason_name(reason))});
    }
}

static bool changes_keys(const struct ledger_outcome *o)
{
    static const char *const ACTIONS[] = {"party_add", "key_add", "key_revoke", "key_change"};
    if (o->end != LEDGER_ACCEPTED || !bytes_equal(o->contract, bytes_text(GOVERNANCE_CONTRACT))) {
        return false;
    }
    for (size_t i = 0; i < sizeof ACTIONS / sizeof *ACTIONS; i++) {
        if (bytes_equal(o->action, bytes_text(ACTIONS[i]))) {
            return true;
        }
    }
    return false;
}

/* One line for each effect, which is [action, clause, 0, party, institution, key, ...]. */
static void note_key_change(const struct grpc_call *call, struct bytes party,
                            const struct ledger_outcome *o)
{
    enum { ACTION = 0, PARTY = 3, KEY = 5 };
    const struct node *n = grpc_call_server_ctx(call);
    const struct ledger_records_query query = {.from = o->position, .limit = 1};
    struct ledger_records found;
    struct errtext why;
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const bool is_read =
        !failed(ledger_query_records(n->ledger, &query, &a, &found, &why)) && found.count == 1;
    const struct bytes effects = is_read ? found.records[0].effects_json : bytes_text("[]");
    const char *position = arena_printf(&a, "%llu", (unsigned long long)o->position);
    for (size_t i = 0;; i++) {
        uint8_t key[SIGN_PUBLIC_SIZE];
        char text[SIGN_PUBLIC_TEXT_SIZE];
        const struct bytes action = rules_filter_effect_text(effects, i, ACTION, &a);
        if (action.size == 0 && i > 0) {
            break;
        }
        const bool has_key =
            !failed(hex_decode(rules_filter_effect_text(effects, i, KEY, &a), key, sizeof key));
        write_line(call, SECURITY_KEY_CHANGE,
                   (struct security_line){.who = party,
                                          .what = action.size > 0 ? action : o->action,
                                          .about = bytes_text(position),
                                          .party = rules_filter_effect_text(effects, i, PARTY, &a),
                                          .key = has_key ? key_mark(key, text) : bytes_text("")});
    }
    arena_done(&a);
}

void security_note_request(const struct grpc_call *call, struct bytes party,
                           const struct ledger_answer *answer)
{
    const struct node *n = grpc_call_server_ctx(call);
    for (size_t i = 0; n->config.security_log_per_s > 0 && i < answer->outcome_count; i++) {
        if (changes_keys(&answer->outcomes[i])) {
            note_key_change(call, party, &answer->outcomes[i]);
        }
    }
}
