#include "server/config/config.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <yaml.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "server/config/config_keys.h"

enum kind { KIND_TEXT, KIND_PATH, KIND_U32, KIND_U64, KIND_LEVEL };
enum { NEEDED = 0, OPTIONAL = 1 };

struct key {
    const char *name;
    enum kind kind;
    size_t offset;
    bool optional;
    uint64_t least, most;        /* KIND_U32, KIND_U64 */
    const char *value, *meaning; /* for people */
};

#define ROW(name, kind, optional, least, most, value, meaning)                                     \
    {#name, KIND_##kind, offsetof(struct config, name), optional, least, most, value, meaning},
static const struct key KEYS[] = {CONFIG_KEYS(ROW)};
#undef ROW
enum { KEY_COUNT = sizeof KEYS / sizeof *KEYS };

struct reading {
    const char *path;
    struct config *config;
    struct errtext *reterr;
    bool seen[KEY_COUNT];
};

static char **text_at(struct config *c, const struct key *k)
{
    return (char **)((char *)c + k->offset);
}

static err fail_at(struct reading *r, size_t line, const char *what, const char *value)
{
    return err_fail(r->reterr, ERR_INVALID, "%s:%zu: %s '%.100s'", r->path, line + 1, what, value);
}

/* A path of the file is relative to the file's own folder. */
static char *resolve(const char *config_path, const char *path)
{
    const char *slash = strrchr(config_path, '/');
    if (path[0] == '/' || slash == NULL) {
        return mem_text(path);
    }
    size_t folder = (size_t)(slash - config_path) + 1;
    char *full = mem_new(folder + strlen(path) + 1, 1);
    memcpy(full, config_path, folder);
    memcpy(full + folder, path, strlen(path) + 1);
    return full;
}

/* systemd names the folder of a service's keys to that service alone. */
static err set_path(struct reading *r, const char *value, size_t line, char **ret)
{
    static const char HANDED[] = "${CREDENTIALS_DIRECTORY}/";
    const char *folder = getenv("CREDENTIALS_DIRECTORY");
    if (strncmp(value, HANDED, sizeof HANDED - 1) != 0) {
        *ret = resolve(r->path, value);
        return err_ok();
    }
    if (folder == NULL || folder[0] != '/') {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s:%zu: CREDENTIALS_DIRECTORY is not set: systemd sets it for a service "
                        "with LoadCredential=; by hand, set it to the folder where the keys lie",
                        r->path, line + 1);
    }
    const char *name = value + sizeof HANDED - 2; /* with its slash */
    size_t size = strlen(folder) + strlen(name) + 1;
    *ret = mem_new(size, 1);
    snprintf(*ret, size, "%s%s", folder, name);
    return err_ok();
}

static err set_number(struct reading *r, const struct key *k, const char *value, size_t line)
{
    char *end = NULL;
    errno = 0;
    unsigned long long v = strtoull(value, &end, 10);
    bool digits = value[0] >= '0' && value[0] <= '9' && *end == '\0' && errno == 0;
    void *at = (char *)r->config + k->offset;
    if (!digits || v < k->least || v > k->most) {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s:%zu: %s must be a number from %llu to %llu, not '%.40s'", r->path,
                        line + 1, k->name, (unsigned long long)k->least,
                        (unsigned long long)k->most, value);
    }
    if (k->kind == KIND_U64) {
        *(uint64_t *)at = v;
    } else {
        *(uint32_t *)at = (uint32_t)v;
    }
    return err_ok();
}

static err set_level(struct reading *r, const char *value, size_t line)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(value, names[i]) == 0) {
            r->config->log_level = (enum log_level)i;
            return err_ok();
        }
    }
    return fail_at(r, line, "log_level is debug, info, warn or error, not", value);
}

static err set_value(struct reading *r, size_t key, const char *value, size_t line)
{
    const struct key *k = &KEYS[key];
    if (r->seen[key]) {
        return fail_at(r, line, "given twice:", k->name);
    }
    r->seen[key] = true;
    switch (k->kind) {
    case KIND_U32:
    case KIND_U64:
        return set_number(r, k, value, line);
    case KIND_LEVEL:
        return set_level(r, value, line);
    case KIND_TEXT:
    case KIND_PATH:
        if (value[0] == '\0') {
            return fail_at(r, line, "needs a value:", k->name);
        }
        if (k->kind == KIND_PATH) {
            return set_path(r, value, line, text_at(r->config, k));
        }
        *text_at(r->config, k) = mem_text(value);
        return err_ok();
    }
    return err_ok();
}

static err unknown_key(struct reading *r, const char *name, size_t line)
{
    char known[ERR_TEXT_MAX / 2] = "";
    size_t at = 0;
    for (size_t i = 0; i < KEY_COUNT && at < sizeof known; i++) {
        at += (size_t)snprintf(known + at, sizeof known - at, "%s%s", i == 0 ? "" : ", ",
                               KEYS[i].name);
    }
    return err_fail(r->reterr, ERR_INVALID, "%s:%zu: unknown key '%.60s'; known keys: %s", r->path,
                    line + 1, name, known);
}

static err find_key(struct reading *r, const char *name, size_t line, size_t *ret)
{
    for (size_t i = 0; i < KEY_COUNT; i++) {
        if (strcmp(name, KEYS[i].name) == 0) {
            *ret = i;
            return err_ok();
        }
    }
    return unknown_key(r, name, line);
}

/* One step through the document: a flat mapping of scalars and nothing else. */
static err take_event(struct reading *r, const yaml_event_t *ev, int *depth, size_t *key)
{
    size_t line = ev->start_mark.line;
    const char *text = ev->type == YAML_SCALAR_EVENT ? (const char *)ev->data.scalar.value : "";
    switch (ev->type) {
    case YAML_SCALAR_EVENT:
        if (ev->data.scalar.length != strlen(text)) {
            return fail_at(r, line, "a NUL character in", text);
        }
        if (*depth != 1) {
            return fail_at(r, line, "expected 'key: value' lines, found", text);
        }
        if (*key == KEY_COUNT) {
            return find_key(r, text, line, key);
        }
        TRY(set_value(r, *key, text, line));
        *key = KEY_COUNT;
        return err_ok();
    case YAML_MAPPING_START_EVENT:
        if ((*depth)++ > 0) {
            return fail_at(r, line, "a nested mapping is not expected at",
                           KEYS[*key % KEY_COUNT].name);
        }
        return err_ok();
    case YAML_MAPPING_END_EVENT:
        (*depth)--;
        return err_ok();
    case YAML_SEQUENCE_START_EVENT:
    case YAML_ALIAS_EVENT:
        return fail_at(r, line, "only 'key: value' lines are expected", "");
    case YAML_NO_EVENT:
    case YAML_STREAM_START_EVENT:
    case YAML_STREAM_END_EVENT:
    case YAML_DOCUMENT_START_EVENT:
    case YAML_DOCUMENT_END_EVENT:
    case YAML_SEQUENCE_END_EVENT:
        return err_ok();
    }
    return err_ok();
}

static err parse_file(struct reading *r, FILE *file)
{
    yaml_parser_t parser;
    err e = err_ok();
    int depth = 0;
    size_t key = KEY_COUNT;
    bool end = false;
    if (!yaml_parser_initialize(&parser)) {
        die("out of memory");
    }
    yaml_parser_set_input_file(&parser, file);
    while (!failed(e) && !end) {
        yaml_event_t ev;
        if (!yaml_parser_parse(&parser, &ev)) {
            e = fail_at(r, parser.problem_mark.line,
                        "not YAML:", parser.problem == NULL ? "" : parser.problem);
            break;
        }
        end = ev.type == YAML_STREAM_END_EVENT;
        e = take_event(r, &ev, &depth, &key);
        yaml_event_delete(&ev);
    }
    yaml_parser_delete(&parser);
    return e;
}

/* `concordat keygen node` writes it beside the other key. */
static char *default_head_key(const char *private_key)
{
    static const char NAME[] = "head.key";
    const char *slash = strrchr(private_key, '/');
    size_t folder = slash == NULL ? 0 : (size_t)(slash - private_key) + 1;
    char *full = mem_new(folder + sizeof NAME, 1);
    memcpy(full, private_key, folder);
    memcpy(full + folder, NAME, sizeof NAME);
    return full;
}

static err check_complete(struct reading *r)
{
    for (size_t i = 0; i < KEY_COUNT; i++) {
        if (!r->seen[i] && !KEYS[i].optional) {
            return err_fail(r->reterr, ERR_INVALID, "%s: the key '%s' is missing", r->path,
                            KEYS[i].name);
        }
    }
    if (r->config->heartbeat_ms * 3 > r->config->election_timeout_ms) {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s: heartbeat_ms (%u) must be at most a third of election_timeout_ms (%u)",
                        r->path, r->config->heartbeat_ms, r->config->election_timeout_ms);
    }
    if (r->config->disk_stop_mib > r->config->disk_low_mib) {
        return err_fail(r->reterr, ERR_INVALID,
                        "%s: disk_stop_mib (%u) must be at most disk_low_mib (%u)", r->path,
                        r->config->disk_stop_mib, r->config->disk_low_mib);
    }
    return err_ok();
}

static const struct config DEFAULTS = {
    .election_timeout_ms = 1000,
    .heartbeat_ms = 100,
    .workers = 2,
    .clients_max = GRPC_CONNS_MAX,
    .disk_low_mib = DISK_LOW_MIB,
    .disk_stop_mib = DISK_STOP_MIB,
    .scrub_period_s = SCRUB_PERIOD_S,
    .session_s = SESSION_S,
    .looks_days = LOOKS_DAYS,
    .looks_mib = LOOKS_MIB,
    .scrub_rate_mib = SCRUB_RATE_MIB,
    .checkpoint_bytes = CHECKPOINT_BYTES_DEFAULT,
    .log_tail_bytes = LOG_TAIL_BYTES_DEFAULT,
    .snapshot_rate = SNAPSHOT_RATE_DEFAULT,
    .log_level = LOG_LEVEL_INFO,
};

err config_load(const char *path, struct config *ret, struct errtext *reterr)
{
    struct config c = DEFAULTS;
    struct reading r = {.path = path, .config = &c, .reterr = reterr};
    require(path != NULL);
    require(ret != NULL);
    *ret = (struct config){0};
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
    }
    err e = parse_file(&r, file);
    if (!failed(e)) {
        e = check_complete(&r);
    }
    if (!failed(e) && c.head_key == NULL) {
        c.head_key = default_head_key(c.private_key);
    }
    fclose(file);
    if (failed(e)) {
        config_done(&c);
        return e;
    }
    c.file = mem_text(path);
    *ret = c;
    return err_ok();
}

/* Keys whose values are looked up each time they are needed. */
static bool is_live(const struct key *k)
{
#define AT(name) offsetof(struct config, name)
    static const size_t live[] = {AT(certificate),  AT(private_key),   AT(log_level),
                                  AT(disk_low_mib), AT(disk_stop_mib), AT(scrub_rate_mib),
                                  AT(snapshot_rate)};
#undef AT
    for (size_t i = 0; i < sizeof live / sizeof *live; i++) {
        if (live[i] == k->offset) {
            return true;
        }
    }
    return false;
}

static size_t size_of(enum kind kind)
{
    switch (kind) {
    case KIND_TEXT:
    case KIND_PATH:
        return sizeof(char *);
    case KIND_U32:
        return sizeof(uint32_t);
    case KIND_U64:
        return sizeof(uint64_t);
    case KIND_LEVEL:
        return sizeof(enum log_level);
    }
    return 0;
}

static bool is_same(const struct key *k, struct config *a, struct config *b)
{
    if (k->kind != KIND_TEXT && k->kind != KIND_PATH) {
        return memcmp((char *)a + k->offset, (char *)b + k->offset, size_of(k->kind)) == 0;
    }
    const char *one = *text_at(a, k);
    const char *other = *text_at(b, k);
    return one == other || (one != NULL && other != NULL && strcmp(one, other) == 0);
}

void config_take(struct config *now, struct config *fresh, char *ret, size_t size)
{
    size_t at = 0;
    require(size > 0);
    ret[0] = '\0';
    for (size_t i = 0; i < KEY_COUNT; i++) {
        const struct key *k = &KEYS[i];
        if (is_live(k)) {
            uint8_t kept[sizeof(uint64_t)];
            memcpy(kept, (char *)now + k->offset, size_of(k->kind));
            memcpy((char *)now + k->offset, (char *)fresh + k->offset, size_of(k->kind));
            memcpy((char *)fresh + k->offset, kept, size_of(k->kind));
        } else if (!is_same(k, now, fresh) && at < size) {
            at += (size_t)snprintf(ret + at, size - at, "%s%s", at == 0 ? "" : ", ", k->name);
        }
    }
}

void config_done(struct config *c)
{
    require(c != NULL);
    for (size_t i = 0; i < KEY_COUNT; i++) {
        if (KEYS[i].kind == KIND_TEXT || KEYS[i].kind == KIND_PATH) {
            free(*text_at(c, &KEYS[i]));
        }
    }
    free(c->file);
    *c = (struct config){0};
}

/* ---- the example ---- */

enum { COMMENT_COLUMNS = 78 };

/* Words as comment lines. */
static void print_comment(FILE *to, const char *text)
{
    size_t column = 0;
    for (size_t size; *text != '\0'; text += size + (text[size] == ' ')) {
        size = strcspn(text, " ");
        if (column == 0 || column + 1 + size > COMMENT_COLUMNS) {
            column = (size_t)fprintf(to, "%s#", column == 0 ? "" : "\n") - (column != 0);
        }
        column += (size_t)fprintf(to, " %.*s", (int)size, text);
    }
    fputc('\n', to);
}

static uint64_t default_number(const struct key *k)
{
    const void *at = (const char *)&DEFAULTS + k->offset;
    return k->kind == KIND_U64 ? *(const uint64_t *)at : *(const uint32_t *)at;
}

void config_print_example(FILE *to)
{
    require(to != NULL);
    fputs("# Concordat node configuration. Paths are relative to the directory of this file.\n"
          "# Commented-out keys are optional. The value shown is the default, unless the\n"
          "# description says otherwise.\n",
          to);
    for (const struct key *k = KEYS; k < KEYS + KEY_COUNT; k++) {
        char text[1024];
        bool number = k->kind == KIND_U32 || k->kind == KIND_U64;
        int size = snprintf(text, sizeof text, "%s", k->meaning);
        require(size > 0 && (size_t)size < sizeof text - 64);
        if (number) {
            snprintf(text + size, sizeof text - (size_t)size, " [%llu to %llu]",
                     (unsigned long long)k->least, (unsigned long long)k->most);
        }
        fputc('\n', to);
        print_comment(to, text);
        fprintf(to, "%s%s: ", k->optional ? "#" : "", k->name);
        if (number && k->value[0] == '\0') {
            fprintf(to, "%llu\n", (unsigned long long)default_number(k));
        } else {
            fprintf(to, "%s\n", k->value);
        }
    }
}
