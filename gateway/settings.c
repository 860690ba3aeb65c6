#include "gateway/settings.h"

#include <ctype.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/name.h"
#include "base/require.h"
#include "net/address.h"

enum { TEXT = CONFIG_TEXT, PATH = CONFIG_PATH, NUMBER = CONFIG_U32, LEVEL = CONFIG_LEVEL };
enum { BOOL = CONFIG_BOOL };
enum { ADDRESS = CONFIG_CUSTOM, INSTALLED, STATE, ORIGINS, PROXIES, TOKENS, CONTRACTS, PARTIES };
enum { GRANTS = PARTIES + 1, SITE_PATHS };

/* A row: name, kind, required, maximum of a number, value, description. The value is the default
 * of a NUMBER, an ADDRESS and, if the file exists, an INSTALLED path; otherwise an example. */
#define AT(field) .least = 1, .name = #field, offsetof(struct settings, field)
static const struct config_key KEYS[] = {
    {AT(node_address), ADDRESS, true, 0, "127.0.0.1:7101",
     "host:port of the node's client listener"},
    {AT(institution), TEXT, true, 0, "ville",
     "institution that runs the node, as named in the node's certificate"},
    {AT(node), TEXT, true, 0, "ville", "name of the node, as in its certificate"},
    {AT(authority), PATH, true, 0, "ca.crt",
     "CA certificate (PEM) of the node's institution; during a CA rotation, both certificates. "
     "Reread on reconnecting. With `profile` and a token, new CAs are also learned from the node"},
    {AT(listen), ADDRESS, false, 0, "127.0.0.1:7180",
     "host:port for HTTP/1.1 and HTTP/2. A non-loopback host requires `certificate` or "
     "`trusted_proxies`"},
    {AT(metrics), TEXT, false, 0, "127.0.0.1:9465",
     "host:port for Prometheus metrics. It is plain HTTP, so keep it private; if left out, "
     "disabled"},
    {AT(certificate), PATH, false, 0, "gateway.crt",
     "certificate chain (PEM) for TLS 1.3; if left out, plain HTTP"},
    {AT(private_key), PATH, false, 0, "gateway.key",
     "key of `certificate` (PEM) with mode 0600, or 0440 if owned by root; if left out, plain "
     "HTTP"},
    {AT(origins), ORIGINS, false, 0, "[\"https://app.ville.example\"]",
     "origins allowed to call from a browser (CORS), or `\"*\"` for any; if left out, only the "
     "gateways in `profile`"},
    {AT(trusted_proxies), PROXIES, false, 0, "[127.0.0.1]",
     "addresses or networks (`10.0.0.0/8`) whose `X-Forwarded-For` header is trusted; if left out, "
     "none"},
    {AT(tokens), TOKENS, false, 0,
     "[{token_file: desk.token, certificate: desk.crt, private_key: desk.key}]",
     "bearer tokens: a caller that presents the token in the file (at least 32 characters; same "
     "modes as a key) uses that client certificate; if left out, none"},
    {AT(token_dir), PATH, false, 0, "staff",
     "directory of further tokens, 4,096 in all: each subdirectory holds `token`, `client.crt` and "
     "`client.key`; if left out, none"},
    {AT(pages), INSTALLED, false, 0, INSTALLED_PAGES,
     "directory of the web UI, or `none`; if left out, the installed web UI, if present"},
    {AT(presentations), PATH, false, 0, "presentations",
     "directory with `*.ui.json` files for your own contracts; if left out, none"},
    {AT(site_paths), SITE_PATHS, false, 0, "[/care/, /energy/]",
     "paths at which this site's proxy serves the gateways of further ledgers, which then share "
     "its passkeys and home page; if left out, none"},
    {AT(site_root), TEXT, false, 0, "/",
     "path of the gateway that lists this one in its `site_paths`; if left out, none"},
    {AT(directory), STATE, false, 0, "/var/lib/concordat-gateway/directory",
     "writable folder for managers' lists of names, addresses and bank accounts, or `none`; if "
     "left out, `$STATE_DIRECTORY/directory` under systemd, otherwise none"},
    {AT(mail_status), PATH, false, 0, "/var/lib/concordat-mail/status.json",
     "file in which the mail service on this machine reports, for `concordat status`; if left out, "
     "mail is not monitored"},
    {AT(institution_name), TEXT, false, 0, "Ville de Roquefort",
     "name in the web UI's header, on documents and in e-mails; if left out, Concordat"},
    {AT(institution_logo), PATH, false, 0, "logo.svg",
     "logo of the web UI, documents and e-mails (SVG, PNG, JPEG or WebP); if left out, Concordat's "
     "in the web UI"},
    {AT(institution_color), TEXT, false, 0, "\"#0055a4\"",
     "color of the web UI, documents and e-mails, in quotes; its lightness is adjusted for "
     "contrast. If left out, green"},
    {AT(institution_address), TEXT, false, 0, "1 place de la Mairie, 12250 Roquefort",
     "postal address in the footer; if left out, none"},
    {AT(institution_phone), TEXT, false, 0, "+33 5 36 49 00 00",
     "phone number in the footer; if left out, none"},
    {AT(institution_email), TEXT, false, 0, "accueil@ville.example",
     "e-mail address in the footer; if left out, none"},
    {AT(institution_iban), TEXT, false, 0, "FR7630006000011234567890189",
     "account for payment instructions in case views; if left out, none"},
    {AT(institution_privacy), TEXT, false, 0, "https://ville.example/privacy",
     "URL of the privacy notice; if left out, none"},
    {AT(institution_accessibility), TEXT, false, 0, "https://ville.example/accessibility",
     "URL of the accessibility statement; if left out, none"},
    {AT(profile), PATH, false, 0, "profile.json",
     "client profile that lists the nodes' gateways (its certificate and keys are not read); if "
     "left out, the web UI finds no ledger and the job runner is disabled"},
    {AT(desk), INSTALLED, false, 0, INSTALLED_COMMAND,
     "program that the job runner (`/desk/`) executes, or `none`; if left out, the installed "
     "`concordat`, if present"},
    {AT(managers), PARTIES, false, 0, "[pmo.roquefort]",
     "parties that may upload files, besides tokens and the institution's signers of contracts; "
     "if left out, no others"},
    {AT(registrar), PATH, false, 0, "registrar.json",
     "profile with one officer's key, which signs `invitations`; if left out, none"},
    {AT(invitations), GRANTS, false, 0, "[solar.roq, monnaie.galet=galet.]",
     "contracts, or `\"*\"` for all, whose managers invite the people of their lists through the "
     "`registrar`. A party's name must be `CONTRACT.`, or a prefix given after `=`, and a member "
     "number; if left out, only officers invite"},
    {AT(invitations_per_day), NUMBER, false, 1000000, "1000",
     "rate limit per manager in invitations per day, all of which may come at once"},
    {AT(job_failover), BOOL, false, 0, "false",
     "while the node is down, jobs use another node of `profile`, and trust it to say who is "
     "signed in. Their files stay here"},
    {AT(require_passkey), BOOL, false, 0, "true",
     "the web UI lets a party in only by passkey; codes and other keys only create one"},
    {.name = "sign_out_s",
     offsetof(struct settings, sign_out_s),
     NUMBER,
     false,
     86400,
     "1800",
     "seconds without input after which the web UI signs out, also staff; 0 disables it"},
    {AT(person_calls_per_s), NUMBER, false, 1000000, "100",
     "rate limit per party in calls per second; a burst may be twice as large"},
    {.name = "security_log_per_s",
     offsetof(struct settings, security_log_per_s),
     NUMBER,
     false,
     10000,
     "20",
     "lines per second of each kind in the security log; 0 disables it"},
    {AT(person_streams), NUMBER, false, 65536, "16", "maximum open streams per party"},
    {AT(address_calls_per_s), NUMBER, false, 1000000, "100",
     "rate limit per address in calls per second, for callers without a token or a session opened "
     "at this gateway"},
    {AT(address_streams), NUMBER, false, 65536, "16",
     "maximum open streams per address, for callers without a token or such a session"},
    {AT(address_connections), NUMBER, false, 65536, "256",
     "maximum connections per address for all callers; trusted proxies are exempt"},
    {AT(connections_max), NUMBER, false, 65536, "4096",
     "maximum connections in total; each uses one file descriptor"},
    {AT(streams_max), NUMBER, false, 65536, "2048", "maximum open streams in total"},
    {AT(public_party), TEXT, false, 0, "ville.checker",
     "party as which jobs without a session run; if left out, there are no public jobs"},
    {AT(public_party_key), PATH, false, 0, "checker.key",
     "unencrypted key of `public_party`; if left out, none"},
    {AT(public_jobs_per_s), NUMBER, false, 1000000, "4",
     "rate limit per address in public jobs per second; a burst may be twice as large"},
    {AT(ballots), CONTRACTS, false, 0, "[city.ballot]",
     "contracts whose elections are public, with `public_party` as ballot box; if left out, none"},
    {AT(check_mandates), CONTRACTS, false, 0, "[registry.mandates]",
     "contracts whose mandate cards anybody may check; if left out, none"},
    {AT(check_documents), CONTRACTS, false, 0, "[documents.care]",
     "contracts whose certified documents anybody may check; if left out, none"},
    {AT(credential_key), PATH, false, 0, "credential.key",
     "P-256 key (PEM) that signs the answers to those checks; if left out, none"},
    {AT(request_s), NUMBER, false, 3600, "30", "timeout in seconds for receiving a request"},
    {AT(stall_s), NUMBER, false, 3600, "120",
     "seconds after which a client that has stopped reading is disconnected"},
    {AT(log_level), LEVEL, false, 0, "info", "debug (logs every call), info, warn or error"},
};
#undef AT
enum { KEY_COUNT = sizeof KEYS / sizeof *KEYS };

#define AT(field) .name = #field, .offset = offsetof(struct settings_token, field), .kind = PATH
static const struct config_key TOKEN_KEYS[] = {
    {AT(token_file)}, {AT(certificate)}, {AT(private_key)}};
#undef AT
static const struct config_schema TOKEN = {.keys = TOKEN_KEYS,
                                           .key_count = sizeof TOKEN_KEYS / sizeof *TOKEN_KEYS};

/* As a browser writes it: anything else would match no request, and nobody would see why. */
static bool is_origin(const char *text)
{
    const char *host = strstr(text, "://");
    if (host == NULL || host == text ||
        strspn(text, "abcdefghijklmnopqrstuvwxyz-") != (size_t)(host - text)) {
        return strcmp(text, "*") == 0;
    }
    host += 3;
    const char *port = strrchr(host, ':');
    const char *usual = strncmp(text, "https:", 6) == 0 ? ":443" : ":80";
    return host[0] != '\0' && (port == NULL || strcmp(port, usual) != 0) &&
           host[strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]")] == '\0';
}

static bool is_grant(const char *text)
{
    const size_t size = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789._");
    const char *prefix = text + size + (text[size] == '=');
    return strcmp(text, "*") == 0 || (size > 0 && text[size] == '\0') ||
           (size > 0 && text[size] == '=' && isalnum((unsigned char)prefix[0]) &&
            prefix[strspn(prefix, "abcdefghijklmnopqrstuvwxyz0123456789._-")] == '\0');
}

/* Pages put it before a file's name, so it must not lead to another origin, as "//host/" would. */
static bool is_site_path(const char *text)
{
    return text[0] == '/' && text[strlen(text) - 1] == '/' && strstr(text, "//") == NULL &&
           text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-_/")] == '\0';
}

static err take_site_path(const struct config_value *v, const char *text, struct settings *s)
{
    if (!is_site_path(text) || strcmp(text, "/") == 0) {
        return config_value_refuse(v, "write paths in lower case with a slash at each end, as in "
                                      "[/care/, /energy/]");
    }
    for (size_t i = 0; i < s->site_path_count; i++) {
        if (strcmp(s->site_paths[i], text) == 0) {
            return config_value_refuse(v, "list each path once");
        }
    }
    s->site_paths[s->site_path_count++] = text;
    return err_ok();
}

static err take_item(const struct config_value *v, const struct config_key *k, void *target)
{
    struct settings *s = target;
    const char *text = "";
    if (k->kind == TOKENS) {
        return config_value_record(v, &TOKEN,
                                   "each has token_file, certificate and private_key, once",
                                   &s->tokens[s->token_count++]);
    }
    TRY(config_value_text(v, &text));
    if (k->kind == CONTRACTS) {
        struct settings_contracts *contracts = (void *)((char *)target + k->offset);
        contracts->names[contracts->count++] = text;
        return text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789._")] == '\0'
                   ? err_ok()
                   : config_value_refuse(v, "write a contract's name, or a list of names");
    }
    if (k->kind == GRANTS) {
        s->invitations.names[s->invitations.count++] = text;
        return is_grant(text) ? err_ok()
                              : config_value_refuse(v, "write CONTRACT, CONTRACT=PREFIX or \"*\", "
                                                       "as in [solar.roq, monnaie.galet=galet.]");
    }
    if (k->kind == SITE_PATHS) {
        return take_site_path(v, text, s);
    }
    if (k->kind == PROXIES) {
        return proxies_add(&s->trusted_proxies, text)
                   ? err_ok()
                   : config_value_refuse(v, "write 127.0.0.1, ::1 or 10.0.0.0/8: no name or port");
    }
    if (k->kind == PARTIES) {
        s->managers[s->manager_count++] = text;
        return name_party_valid(bytes_text(text))
                   ? err_ok()
                   : config_value_refuse(v, "write a party's name, or a list: [pmo.roquefort]");
    }
    s->origins[s->origin_count++] = text;
    return is_origin(text)
               ? err_ok()
               : config_value_refuse(v, "write https://app.example or http://localhost:5173: lower "
                                        "case, no path or slash at the end, no :443 or :80");
}

static err take_custom(const struct config_value *v, const struct config_key *k, void *target)
{
    if (k->kind != ADDRESS && k->kind != INSTALLED && k->kind != STATE) {
        return config_value_list(v, take_item, k, target);
    }
    const char **field = (const char **)((char *)target + k->offset);
    TRY(config_value_text(v, field));
    if (k->kind == ADDRESS) {
        struct address address;
        struct errtext why;
        return failed(address_parse(*field, &address, &why)) ? config_value_refuse(v, why.text)
                                                             : err_ok();
    }
    if (strcmp(*field, "none") == 0) {
        *field = NULL;
        return err_ok();
    }
    return config_value_path(v, field);
}

static const char *const RETIRED[] = {"invitations_only", "signed_changes", NULL};

static const struct config_schema SCHEMA = {.program = "concordat-gateway",
                                            .keys = KEYS,
                                            .key_count = KEY_COUNT,
                                            .retired = RETIRED,
                                            .custom = take_custom};

static bool is_loopback(const char *listen)
{
    struct proxies loopback = {.count = 0};
    require(proxies_add(&loopback, "127.0.0.0/8") && proxies_add(&loopback, "::1"));
    return proxies_have(&loopback, listen) || strncmp(listen, "localhost:", 10) == 0;
}

static void set_defaults(struct settings *s)
{
    *s = (struct settings){.log_level = LOG_LEVEL_INFO, .require_passkey = true};
    arena_init(&s->arena, CONFIG_ARENA_BYTES);
    const char *state = getenv("STATE_DIRECTORY"); /* systemd separates several by colons */
    if (state != NULL && state[0] == '/') {
        s->directory = arena_printf(&s->arena, "%.*s/directory", (int)strcspn(state, ":"), state);
    }
    for (const struct config_key *k = KEYS; k < KEYS + KEY_COUNT; k++) {
        void *field = (char *)s + k->offset;
        if (k->kind == NUMBER) {
            *(uint32_t *)field = (uint32_t)strtoul(k->value, NULL, 10);
        } else if (k->kind == ADDRESS || (k->kind == INSTALLED && access(k->value, F_OK) == 0)) {
            *(const char **)field = k->value;
        }
    }
}

err gateway_settings_load(const char *path, struct settings *ret, struct errtext *reterr)
{
    set_defaults(ret);
    ret->path = path;
    TRY(config_file_load(&SCHEMA, path, ret, &ret->arena, reterr));
    if ((ret->certificate == NULL) != (ret->private_key == NULL)) {
        return err_fail(reterr, ERR_INVALID, "%s: give certificate and private_key, or neither",
                        path);
    }
    if (ret->invitations.count > 0 && ret->registrar == NULL) {
        return err_fail(reterr, ERR_INVALID, "%s: invitations: give a `registrar`, who signs them",
                        path);
    }
    if (ret->site_root != NULL && !is_site_path(ret->site_root)) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: site_root: write a path with a slash at each end, usually /", path);
    }
    if (ret->site_root != NULL && ret->site_path_count > 0) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: give site_paths to the site's first gateway, and site_root to the "
                        "others; none has both",
                        path);
    }
    if (ret->metrics != NULL && failed(address_parse(ret->metrics, &(struct address){0}, reterr))) {
        return err_wrapf(reterr, (err){ERR_INVALID}, "%s: metrics", path);
    }
    if (ret->certificate == NULL && ret->trusted_proxies.count == 0 && !is_loopback(ret->listen)) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: listen: sessions would cross the network in the clear; give "
                        "certificate and private_key, or name the proxy in trusted_proxies",
                        path);
    }
    return err_ok();
}

void settings_done(struct settings *s)
{
    arena_done(&s->arena);
}

bool settings_share_site(const struct settings *s)
{
    return s->site_root != NULL || s->site_path_count > 0;
}

void settings_print_example(FILE *to)
{
    fputs("# Concordat gateway configuration. Paths are relative to the directory of this file.\n"
          "# Commented-out keys are optional. The value shown is the default, unless the\n"
          "# description says otherwise.\n",
          to);
    config_file_print_keys(&SCHEMA, to);
}
