/* concordat party list, key list */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "base/name.h"
#include "base/scoped.h"
#include "cli/common/session.h"
#include "cli/common/show.h"
#include "crypto/sign.h"
#include "proto/persons.h"
#include "rules/model/civil.h"

static json_t *time_json(uint64_t unix_ns)
{
    return unix_ns == 0 ? NULL : show_time_json(unix_ns);
}

static json_t *word_json(struct bytes word)
{
    return word.size == 0 ? NULL : show_text(word);
}

static json_t *keys_json(const struct held_key *keys, size_t count)
{
    json_t *all = json_array();
    for (const struct held_key *k = keys; k < keys + count; k++) {
        char text[SIGN_PUBLIC_TEXT_SIZE];
        sign_public_print(k->public_key, text);
        json_array_append_new(all, json_pack("{ss so* so* so* so*}", "key", text, "purpose",
                                             word_json(k->purpose), "label", word_json(k->label),
                                             "added", time_json(k->added_ns), "expires",
                                             time_json(k->expires_ns)));
    }
    return all;
}

/* ---- key list ---- */

static const struct option KEY_OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

static const char *time_text(struct arena *a, uint64_t unix_ns, const char *none)
{
    char text[CIVIL_TIME_TEXT_MAX];
    civil_time_print((struct civil_time){.seconds = (int64_t)(unix_ns / NS_PER_S)}, text);
    return unix_ns == 0 ? none : arena_text(a, bytes_text(text));
}

static struct bytes or_dash(struct bytes word)
{
    return word.size == 0 ? bytes_text("-") : word;
}

static void print_keys(struct arena *a, const struct keys_reply *r)
{
    show_plain_output();
    printf("%-52s  %-10s  %-10s  %-20s  %s\n", "KEY", "PURPOSE", "DEVICE", "ADDED", "EXPIRES");
    for (const struct held_key *k = r->keys; k < r->keys + r->key_count; k++) {
        char text[SIGN_PUBLIC_TEXT_SIZE];
        sign_public_print(k->public_key, text);
        printf("%-52s  %-10.*s  %-10.*s  %-20s  %s\n", text, BYTES_ARG(or_dash(k->purpose)),
               BYTES_ARG(or_dash(k->label)), time_text(a, k->added_ns, "genesis"),
               time_text(a, k->expires_ns, "never"));
    }
}

static err list_keys(struct session *s)
{
    const struct given *g = s->given;
    struct keys_reply *r = NULL;
    struct bytes answer;
    keys_request_encode(&(struct keys_request){bytes_text(g->arguments[0])}, &s->request);
    TRY(session_ask(s, METHOD_KEYS, &answer));
    TRY(keys_reply_decode(answer, &s->arena, &r, &s->why));
    if (g->json) {
        show_json_line(json_pack("{ss so so}", "party", g->arguments[0], "institution",
                                 show_text(r->institution), "keys",
                                 keys_json(r->keys, r->key_count)));
    } else {
        print_keys(&s->arena, r);
    }
    return err_ok();
}

static int run_key_list(const struct given *g)
{
    return session_run(g, list_keys);
}

const struct command KEY_LIST = {
    "key list",
    "PARTY",
    1,
    1,
    "List a party's valid keys\n\n"
    "For the party and its institution. Revoked and expired keys are left out.",
    KEY_OPTIONS,
    "  concordat key list lea.martin\n",
    run_key_list};

/* ---- party list ---- */

static const struct option PARTY_OPTIONS[] = {
    {"without-purpose", NULL, "only persons and offices with a key that has no purpose", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static bool is_selected(const struct given *g, const struct registered_party *p)
{
    bool found = !given_has(g, "without-purpose");
    for (size_t i = 0; i < p->key_count && !name_party_reserved(p->name); i++) {
        found = found || p->keys[i].purpose.size == 0;
    }
    return found;
}

static void print_party(const struct registered_party *p, bool json)
{
    if (json) {
        show_json_line(json_pack("{so so so}", "party", show_text(p->name), "institution",
                                 show_text(p->institution), "keys",
                                 keys_json(p->keys, p->key_count)));
        return;
    }
    printf("%-32.*s %-14.*s %s", BYTES_ARG(p->name), BYTES_ARG(p->institution),
           p->key_count ? "" : "none");
    for (size_t i = 0; i < p->key_count; i++) {
        const struct bytes purpose = p->keys[i].purpose;
        printf("%s%.*s", i > 0 ? ", " : "",
               BYTES_ARG(purpose.size > 0 ? purpose : bytes_text("no purpose")));
    }
    putchar('\n');
}

static err list_parties(struct session *s, struct buf *token)
{
    struct parties_reply *r = NULL;
    do {
        struct bytes answer;
        const bool first = token->size == 0;
        arena_reset(&s->arena);
        parties_request_encode(&(struct parties_request){buf_bytes(token)}, &s->request);
        TRY(session_ask(s, METHOD_PARTIES, &answer));
        TRY(parties_reply_decode(answer, &s->arena, &r, &s->why));
        if (first && !s->given->json) {
            show_plain_output();
            printf("%-32s %-14s %s\n", "PARTY", "INSTITUTION", "VALID KEYS");
        }
        for (size_t i = 0; i < r->party_count; i++) {
            if (is_selected(s->given, &r->parties[i])) {
                print_party(&r->parties[i], s->given->json);
            }
        }
        buf_consume(token, token->size);
        buf_put_bytes(token, r->next_page_token);
    } while (token->size > 0);
    if (r->partial) {
        report_note("these are only the parties that this certificate reads as; "
                    "for all, use an officer's (`concordat certificate new --officer`)");
    }
    return err_ok();
}

static err list_all_parties(struct session *s)
{
    SCOPED(buf) token = buf_empty(ARGS_BYTES_MAX);
    return list_parties(s, &token);
}

static int run_party_list(const struct given *g)
{
    return session_run(g, list_all_parties);
}

const struct command PARTY_LIST = {
    "party list",
    "",
    0,
    0,
    "List the registered parties and their keys\n\n"
    "Shows those of your institution, or all if your certificate reads everything.\n"
    "--json prints one line per party. A key without a purpose is a key file, or a\n"
    "passkey, browser or code from before feature level 4.",
    PARTY_OPTIONS,
    "  concordat party list\n"
    "  concordat party list --without-purpose\n",
    run_party_list};
