#include "gateway/settings.h"

#include <stdlib.h>
#include <unistd.h>

#include <yaml.h>

#include "base/name.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "gateway/http/web.h"

enum { FILE_BYTES_MAX = 1 << 20, TEXT_BYTES_MAX = 4096, ARENA_BYTES_MAX = 8 << 20 };

enum kind { TEXT, ADDRESS, PATH, INSTALLED, NUMBER, LEVEL, ORIGINS, PROXIES, TOKENS, PARTIES };

struct key {
    const char *name;
    size_t offset;
    enum kind kind;
    bool needed;
    uint32_t most;     /* of a number; the least is 1 */
    const char *value; /* the default, unless the meaning says "if left out" */
    const char *meaning;
};

#define AT(name) #name, offsetof(struct settings, name)
static const struct key KEYS[] = {
    {AT(node_address), ADDRESS, true, 0, "127.0.0.1:7101",
     "host:port of the node's client listener"},
    {AT(institution), TEXT, true, 0, "ville",
     "institution that runs the node, as named in the node's certificate"},
    {AT(node), TEXT, true, 0, "ville", "name of the node, as in its certificate"},
    {AT(authority), PATH, true, 0, "ca.crt",
     "CA certificate (PEM) of the node's institution; during a CA rotation, both certificates"},
    {AT(listen), ADDRESS, false, 0, "127.0.0.1:7180",
     "host:port for HTTP/1.1 and HTTP/2. A non-loopback host requires `certificate` or "
     "`trusted_proxies`"},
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
    {AT(pages), INSTALLED, false, 0, INSTALLED_PAGES,
     "directory of the web UI, or `none`; if left out, the installed web UI, if present"},
    {AT(profile), PATH, false, 0, "profile.json",
     "client profile that lists the nodes' gateways (its certificate and keys are not read); if "
     "left out, the web UI finds no ledger and the job runner is disabled"},
    {AT(desk), INSTALLED, false, 0, INSTALLED_COMMAND,
     "program that the job runner (`/desk/`) executes, or `none`; if left out, the installed "
     "`concordat`, if present"},
    {AT(managers), PARTIES, false, 0, "[pmo.roquefort]",
     "parties that, like token holders, may upload files to the job runner; if left out, none"},
    {AT(registrar), PATH, false, 0, "registrar.json",
     "profile with one officer's key, used to add and revoke the keys of signed-in users; if left "
     "out, sign-up is disabled"},
    {AT(person_calls_per_s), NUMBER, false, 1000000, "100",
     "rate limit per party in calls per second; a burst may be twice as large"},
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
    {AT(request_s), NUMBER, false, 3600, "30", "timeout in seconds for receiving a request"},
    {AT(stall_s), NUMBER, false, 3600, "120",
     "seconds after which a client that has stopped reading is disconnected"},
    {AT(log_level), LEVEL, false, 0, "info", "debug (logs every call), info, warn or error"},
};
#undef AT
enum { KEY_COUNT = sizeof KEYS / sizeof *KEYS };

struct reading {
    const char *path;
    struct settings *s;
    yaml_document_t document;
    bool seen[KEY_COUNT];
    struct errtext *reterr;
};

static err refuse(struct reading *r, const yaml_node_t *at, const char *key, const char *what)
{
    return err_fail(r->reterr, ERR_INVALID, "%s:%zu: %.60s: %s", r->path, at->start_mark.line + 1,
                    key, what);
}

static err take_text(struct reading *r, const yaml_node_t *node, const char *key, const char **ret)
{
    if (node->type != YAML_SCALAR_NODE || node->data.scalar.length == 0 ||
        node->data.scalar.length > TEXT_BYTES_MAX ||
        strlen((const char *)node->data.scalar.value) != node->data.scalar.length) {
        return refuse(r, node, key, "one value is expected");
    }
    *ret = arena_text(&r->s->arena, bytes_of(node->data.scalar.value, node->data.scalar.length));
    return err_ok();
}

/* Relative to the file's own folder; systemd names that of a service's keys to it alone. */
static err take_path(struct reading *r, const yaml_node_t *node, const char *key, const char **ret)
{
    static const char HANDED[] = "${CREDENTIALS_DIRECTORY}/";
    const char *slash = strrchr(r->path, '/');
    const char *path = "";
    TRY(take_text(r, node, key, &path));
    if (strncmp(path, HANDED, sizeof HANDED - 1) == 0) {
        const char *folder = getenv("CREDENTIALS_DIRECTORY");
        if (folder == NULL || folder[0] != '/') {
            return refuse(r, node, key,
                          "CREDENTIALS_DIRECTORY is not set: systemd sets it for a service with "
                          "LoadCredential=; by hand, set it to the folder where the keys lie");
        }
        path = arena_printf(&r->s->arena, "%.4096s/%s", folder, path + sizeof HANDED - 1);
    } else if (path[0] != '/' && slash != NULL) {
        path = arena_printf(&r->s->arena, "%.*s/%s", (int)(slash - r->path), r->path, path);
    }
    *ret = path;
    return err_ok();
}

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

static err take_token(struct reading *r, const yaml_node_t *node, struct settings_token *ret)
{
    static const char FORM[] = "each has token_file, certificate and private_key, once";
    if (node->type != YAML_MAPPING_NODE) {
        return refuse(r, node, "tokens", FORM);
    }
    for (const yaml_node_pair_t *pair = node->data.mapping.pairs.start;
         pair != node->data.mapping.pairs.top; pair++) {
        const yaml_node_t *at = yaml_document_get_node(&r->document, pair->key);
        const char *name = "";
        TRY(take_text(r, at, "tokens", &name));
        const char **field = strcmp(name, "token_file") == 0    ? &ret->token_file
                             : strcmp(name, "certificate") == 0 ? &ret->certificate
                             : strcmp(name, "private_key") == 0 ? &ret->private_key
                                                                : NULL;
        if (field == NULL || *field != NULL) {
            return refuse(r, at, "tokens", FORM);
        }
        TRY(take_path(r, yaml_document_get_node(&r->document, pair->value), name, field));
    }
    return ret->token_file != NULL && ret->certificate != NULL && ret->private_key != NULL
               ? err_ok()
               : refuse(r, node, "tokens", FORM);
}

static err take_item(struct reading *r, const struct key *k, const yaml_node_t *node)
{
    struct settings *s = r->s;
    const char *text = "";
    if (k->kind == TOKENS) {
        return take_token(r, node, &s->tokens[s->token_count++]);
    }
    TRY(take_text(r, node, k->name, &text));
    if (k->kind == PROXIES) {
        return proxies_add(&s->trusted_proxies, text)
                   ? err_ok()
                   : refuse(r, node, k->name,
                            "write 127.0.0.1, ::1 or 10.0.0.0/8: no name or port");
    }
    if (k->kind == PARTIES) {
        s->managers[s->manager_count++] = text;
        return name_party_valid(bytes_text(text))
                   ? err_ok()
                   : refuse(r, node, k->name, "write a party's name, or a list: [pmo.roquefort]");
    }
    s->origins[s->origin_count++] = text;
    return is_origin(text) ? err_ok()
                           : refuse(r, node, k->name,
                                    "write https://app.example or http://localhost:5173: lower "
                                    "case, no path or slash at the end, no :443 or :80");
}

/* One item may stand for a list of it. */
static err take_list(struct reading *r, const struct key *k, const yaml_node_t *node)
{
    if (node->type != YAML_SEQUENCE_NODE) {
        return take_item(r, k, node);
    }
    if (node->data.sequence.items.top - node->data.sequence.items.start > SETTINGS_LIST_MAX) {
        return refuse(r, node, k->name, "a list has at most 64 items");
    }
    for (const yaml_node_item_t *item = node->data.sequence.items.start;
         item != node->data.sequence.items.top; item++) {
        TRY(take_item(r, k, yaml_document_get_node(&r->document, *item)));
    }
    return err_ok();
}

static err set_scalar(struct settings *s, const struct key *k, const char *text,
                      struct errtext *reterr)
{
    static const char *const LEVELS[] = {"debug", "info", "warn", "error"};
    void *at = (char *)s + k->offset;
    struct address address;
    uint64_t number = 0;
    if (k->kind == NUMBER) {
        if (!web_text_number(bytes_text(text), &number) || number < 1 || number > k->most) {
            return err_fail(reterr, ERR_INVALID, "a number from 1 to %u is expected", k->most);
        }
        *(uint32_t *)at = (uint32_t)number;
    } else if (k->kind == LEVEL) {
        while (number <= LOG_LEVEL_ERROR && strcmp(text, LEVELS[number]) != 0) {
            number++;
        }
        if (number > LOG_LEVEL_ERROR) {
            return err_fail(reterr, ERR_INVALID, "debug, info, warn or error is expected");
        }
        s->log_level = (enum log_level)number;
    } else {
        *(const char **)at = text;
    }
    return k->kind == ADDRESS ? address_parse(text, &address, reterr) : err_ok();
}

static err take_pair(struct reading *r, const yaml_node_pair_t *pair)
{
    const yaml_node_t *at = yaml_document_get_node(&r->document, pair->key);
    const yaml_node_t *node = yaml_document_get_node(&r->document, pair->value);
    const char *text = "";
    struct errtext why;
    size_t i = 0;
    TRY(take_text(r, at, "key", &text));
    while (i < KEY_COUNT && strcmp(KEYS[i].name, text) != 0) {
        i++;
    }
    if (i == KEY_COUNT || r->seen[i]) {
        return refuse(r, at, text,
                      i == KEY_COUNT ? "unknown key; `concordat-gateway --example-config` has all"
                                     : "given twice");
    }
    const struct key *k = &KEYS[i];
    r->seen[i] = true;
    if (k->kind == ORIGINS || k->kind == PROXIES || k->kind == TOKENS || k->kind == PARTIES) {
        return take_list(r, k, node);
    }
    TRY(take_text(r, node, k->name, &text));
    if (k->kind == INSTALLED && strcmp(text, "none") == 0) {
        text = NULL;
    } else if (k->kind == PATH || k->kind == INSTALLED) {
        TRY(take_path(r, node, k->name, &text));
    }
    return failed(set_scalar(r->s, k, text, &why)) ? refuse(r, node, k->name, why.text) : err_ok();
}

static bool is_loopback(const char *listen)
{
    struct proxies loopback = {.count = 0};
    require(proxies_add(&loopback, "127.0.0.0/8") && proxies_add(&loopback, "::1"));
    return proxies_have(&loopback, listen) || strncmp(listen, "localhost:", 10) == 0;
}

static err take_document(struct reading *r)
{
    const struct settings *s = r->s;
    const yaml_node_t *root = yaml_document_get_root_node(&r->document);
    if (root == NULL || root->type != YAML_MAPPING_NODE) {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s: 'key: value' lines are expected; see --example-config", r->path);
    }
    for (const yaml_node_pair_t *pair = root->data.mapping.pairs.start;
         pair != root->data.mapping.pairs.top; pair++) {
        TRY(take_pair(r, pair));
    }
    for (size_t i = 0; i < KEY_COUNT; i++) {
        if (KEYS[i].needed && !r->seen[i]) {
            return err_fail(r->reterr, ERR_INVALID, "%s: the key '%s' is missing: %s", r->path,
                            KEYS[i].name, KEYS[i].meaning);
        }
    }
    if ((s->certificate == NULL) != (s->private_key == NULL)) {
        return err_fail(r->reterr, ERR_INVALID, "%s: give certificate and private_key, or neither",
                        r->path);
    }
    if (s->certificate == NULL && s->trusted_proxies.count == 0 && !is_loopback(s->listen)) {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s: listen: sessions would cross the network in the clear; give "
                        "certificate and private_key, or name the proxy in trusted_proxies",
                        r->path);
    }
    return err_ok();
}

static err load_document(struct reading *r, yaml_parser_t *parser)
{
    return yaml_parser_load(parser, &r->document)
               ? err_ok()
               : err_fail(r->reterr, ERR_INVALID, "%s:%zu: not YAML: %s", r->path,
                          parser->problem_mark.line + 1,
                          parser->problem != NULL ? parser->problem : "");
}

static err parse(struct reading *r, yaml_parser_t *parser)
{
    TRY(load_document(r, parser));
    err e = take_document(r);
    yaml_document_delete(&r->document);
    TRY(e);
    TRY(load_document(r, parser));
    const yaml_node_t *more = yaml_document_get_root_node(&r->document);
    e = more == NULL ? e : refuse(r, more, "---", "a second document is not read; remove the line");
    yaml_document_delete(&r->document);
    return e;
}

err gateway_settings_load(const char *path, struct settings *ret, struct errtext *reterr)
{
    struct reading r = {.path = path, .s = ret, .reterr = reterr};
    yaml_parser_t parser;
    struct buf text;
    *ret = (struct settings){.origin_count = 0};
    arena_init(&ret->arena, ARENA_BYTES_MAX);
    for (const struct key *k = KEYS; k < KEYS + KEY_COUNT; k++) {
        if (k->kind == INSTALLED ? access(k->value, F_OK) == 0
                                 : !k->needed && strstr(k->meaning, "if left out") == NULL) {
            require(!failed(set_scalar(ret, k, k->value, NULL)));
        }
    }
    buf_init(&text, FILE_BYTES_MAX);
    err e = keyfile_read_public(path, &text, reterr);
    if (!failed(e)) {
        require(yaml_parser_initialize(&parser));
        yaml_parser_set_input_string(&parser, text.size > 0 ? text.data : (const uint8_t *)"",
                                     text.size);
        e = parse(&r, &parser);
        yaml_parser_delete(&parser);
    }
    buf_done(&text);
    return e;
}

void settings_done(struct settings *s)
{
    arena_done(&s->arena);
}

void settings_print_example(FILE *to)
{
    enum { COLUMNS = 78 };
    fputs("# Concordat gateway configuration. Paths are relative to the directory of this file.\n"
          "# Commented-out keys are optional. The value shown is the default, unless the\n"
          "# description says otherwise.\n",
          to);
    for (const struct key *k = KEYS; k < KEYS + KEY_COUNT; k++) {
        size_t column = COLUMNS;
        for (struct bytes rest = bytes_text(k->meaning); rest.size > 0;) {
            const struct bytes word = web_text_take(&rest, ' ');
            if (column + 1 + word.size > COLUMNS) {
                fputs("\n#", to);
                column = 1;
            }
            fprintf(to, " %.*s", (int)word.size, (const char *)word.data);
            column += 1 + word.size;
        }
        fprintf(to, "\n%s%s: %s\n", k->needed ? "" : "#", k->name, k->value);
    }
}
