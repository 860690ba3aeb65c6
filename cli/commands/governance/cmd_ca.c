/* concordat ca add, revoke, list: who certifies for an institution. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "crypto/cert.h"
#include "rules/rules.h"

static const struct option OPTIONS[] = {
    {"as", "INSTITUTION", "owner of the CA; signs with its governance key from the profile", false},
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static int run_action(const struct given *g, const char *action)
{
    struct session s;
    struct errtext why;
    struct buf der;
    SCOPED(buf) args = buf_empty(ARGS_BYTES_MAX);
    int code = EXIT_DONE;
    if (given_value(g, "as") == NULL) {
        return complain(EXIT_USAGE, "%s needs --as INSTITUTION", g->command->name);
    }
    buf_init(&der, 2 * CERT_BYTES_MAX);
    err e = govern_certificate(g->arguments[0], &der, &why);
    if (failed(e)) {
        buf_done(&der);
        return complain_err(e, &why);
    }
    const struct session_policy policy = {.allow_expired = g->command == &CA_ADD};
    code = session_open_with(g, policy, &s);
    if (code != EXIT_DONE) {
        buf_done(&der);
        return code;
    }
    rules_args_put_octets(&args, "certificate", buf_bytes(&der));
    e = govern_act(&s, action, &args, &code);
    buf_done(&der);
    if (s.late) {
        report_warning("a node was trusted although its certificate, or the authority "
                       "that issued it, has expired; renew it (`concordat node keygen --renew`)");
    }
    if (failed(e)) {
        return session_fail(&s, e);
    }
    if (code == EXIT_DONE) {
        client_learn(s.client, true); /* this profile needs them as well */
    }
    return session_close(&s, code);
}

static int run_add(const struct given *g)
{
    return run_action(g, "authority_add");
}

static int run_end(const struct given *g)
{
    return run_action(g, "authority_end");
}

/* ---- list ---- */

/* "2036-12-20", or "?" if it cannot be read here. */
static void last_day(struct bytes der, char ret[16])
{
    struct cert *cert = NULL;
    struct cert_facts facts;
    struct tm tm;
    snprintf(ret, 16, "?");
    if (!failed(cert_from_der(der, &cert, NULL))) {
        cert_read_facts(cert, &facts, NULL);
        const time_t ends = (time_t)facts.not_after_s;
        if (gmtime_r(&ends, &tm) != NULL) {
            (void)strftime(ret, 16, "%Y-%m-%d", &tm);
        }
    }
    cert_free(cert);
}

static void print_one(const struct institution_shown *of, const struct authority_shown *one)
{
    char fingerprint[65];
    char day[16];
    hex_encode(bytes_of(one->fingerprint, 32), fingerprint);
    last_day(one->certificate, day);
    printf("%-14.*s %.16s  %8llu  ", BYTES_ARG(of->name), fingerprint,
           (unsigned long long)one->added_height);
    if (one->ended_height == 0) {
        printf("until %s\n", day);
    } else {
        printf("ended in block %llu\n", (unsigned long long)one->ended_height);
    }
}

static void print_table(const struct institutions_reply *r)
{
    printf("%-14s %-16s  %8s  %s\n", "INSTITUTION", "SHA-256", "SINCE", "COUNTS");
    for (size_t i = 0; i < r->institution_count; i++) {
        const struct institution_shown *of = &r->institutions[i];
        for (size_t k = 0; k < of->authority_count; k++) {
            print_one(of, &of->authorities[k]);
        }
    }
}

static json_t *one_json(const struct authority_shown *one)
{
    char day[16];
    last_day(one->certificate, day);
    return json_pack("{s:o,s:I,s:I,s:s,s:o}", "fingerprint",
                     show_hex(bytes_of(one->fingerprint, 32)), "added_height",
                     (json_int_t)one->added_height, "ended_height", (json_int_t)one->ended_height,
                     "until", one->ended_height == 0 ? day : "", "certificate",
                     show_hex(one->certificate));
}

static void print_json(const struct institutions_reply *r)
{
    json_t *j = show_at(&r->at);
    json_t *institutions = json_array();
    for (size_t i = 0; i < r->institution_count; i++) {
        const struct institution_shown *of = &r->institutions[i];
        json_t *authorities = json_array();
        for (size_t k = 0; k < of->authority_count; k++) {
            json_array_append_new(authorities, one_json(&of->authorities[k]));
        }
        json_array_append_new(institutions, json_pack("{s:o,s:o}", "name", show_text(of->name),
                                                      "authorities", authorities));
    }
    json_object_set_new(j, "institutions", institutions);
    show_json_line(j);
}

static int run_list(const struct given *g)
{
    return govern_list(g, print_json, print_table);
}

const struct command CA_ADD = {
    "ca add",
    "CERTIFICATE",
    1,
    1,
    "Add an institution's next certificate authority (CA)\n\n"
    "From the next block, all nodes accept client, officer and node certificates from\n"
    "this CA. Earlier CAs stay valid. To rotate without downtime, add the CA before\n"
    "they expire; after that, only this command can connect. Profiles pick up the new\n"
    "CA on their next use. Requires feature level 2.",
    OPTIONS,
    "  concordat ca keygen --institution-dir keys/ville --dir keys/ville-2036\n"
    "  concordat ca add keys/ville-2036/ca.crt --as ville\n",
    run_add};

const struct command CA_REVOKE = {
    "ca revoke",
    "CERTIFICATE",
    1,
    1,
    "Permanently revoke an institution's CA\n\n"
    "Clients and officers with certificates from this CA are refused, even on open\n"
    "connections. Renew the certificates that are still needed first, especially\n"
    "those of nodes: clients do not trust a node certified only by this CA. Peer\n"
    "links are unaffected. An institution's last CA cannot be revoked.",
    OPTIONS,
    "  concordat ca revoke keys/ville/ca.crt --as ville\n",
    run_end};

static const struct option LIST_OPTIONS[] = {SESSION_OPTIONS, {NULL, NULL, NULL, false}};

const struct command CA_LIST = {"ca list",
                                "",
                                0,
                                0,
                                "List the CAs of all institutions and their expiry dates",
                                LIST_OPTIONS,
                                "  concordat ca list\n",
                                run_list};
