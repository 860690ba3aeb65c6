#include "server/config/config.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "config/config_file.h"
#include "server/config/config_keys.h"

enum { OPTIONAL = 0, NEEDED = 1 };

#define ROW(name, kind, needed, least, most, value, meaning)                                       \
    {#name, offsetof(struct config, name), CONFIG_##kind, needed, most, value, meaning, least},
static const struct config_key KEYS[] = {CONFIG_KEYS(ROW)};
#undef ROW
enum { KEY_COUNT = sizeof KEYS / sizeof *KEYS };

static const struct config_alias ALIASES[] = {
    {"snapshot_bytes", "checkpoint_bytes"},
    {"access_log_days", "looks_days"},
    {"access_log_mib", "looks_mib"},
};

static bool is_text(const struct config_key *k)
{
    return k->kind == CONFIG_TEXT || k->kind == CONFIG_PATH;
}

static char **text_at(struct config *c, const struct config_key *k)
{
    return (char **)((char *)c + k->offset);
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

/* Takes the next NODE=ADDRESS from *list, which may be NULL. */
static bool next_fallback(const char **list, struct bytes *ret_node, struct bytes *ret_address)
{
    const char *item = *list == NULL ? "" : *list + strspn(*list, ", \n");
    const size_t size = strcspn(item, ", \n");
    const size_t name = strcspn(item, "=, \n");
    const size_t skipped = name < size ? name + 1 : size;
    *ret_node = bytes_of(item, name);
    *ret_address = bytes_of(item + skipped, size - skipped);
    *list = item + size;
    return size > 0;
}

bool config_is_service_party(const struct config *c, struct bytes party)
{
    for (const char *at = c->service_parties; at != NULL && *at != '\0';) {
        at += strspn(at, ", ");
        const size_t size = strcspn(at, ", ");
        if (size > 0 && bytes_equal(bytes_of(at, size), party)) {
            return true;
        }
        at += size;
    }
    return false;
}

struct bytes config_peer_fallback(const struct config *c, struct bytes node)
{
    struct bytes name;
    struct bytes address;
    for (const char *list = c->peer_fallbacks; next_fallback(&list, &name, &address);) {
        if (bytes_equal(name, node)) {
            return address;
        }
    }
    return bytes_text("");
}

static err check_fallbacks(const struct config *c, const char *path, struct errtext *reterr)
{
    struct bytes name;
    struct bytes address;
    for (const char *list = c->peer_fallbacks; next_fallback(&list, &name, &address);) {
        if (name.size == 0 || !name_address_valid(address) ||
            config_peer_fallback(c, name).data != address.data) {
            return err_fail(reterr, ERR_INVALID,
                            "%s: peer_fallbacks: at '%.*s': write NODE=HOST:PORT, once per node",
                            path, (int)name.size, (const char *)name.data);
        }
    }
    return err_ok();
}

static err check_complete(const struct config *c, const char *path, struct errtext *reterr)
{
    if (c->heartbeat_ms * 3 > c->election_timeout_ms) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: heartbeat_ms (%u) must be at most a third of election_timeout_ms (%u)",
                        path, c->heartbeat_ms, c->election_timeout_ms);
    }
    if (c->disk_stop_mib > c->disk_low_mib) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: disk_stop_mib (%u) must be at most disk_low_mib (%u)", path,
                        c->disk_stop_mib, c->disk_low_mib);
    }
    return check_fallbacks(c, path, reterr);
}

static const struct config DEFAULTS = {
    .election_timeout_ms = 1000,
    .heartbeat_ms = 100,
    .workers = 2,
    .auto_refuse_s = 600,
    .clients_max = GRPC_CONNS_MAX,
    .disk_low_mib = DISK_LOW_MIB,
    .disk_stop_mib = DISK_STOP_MIB,
    .scrub_period_s = SCRUB_PERIOD_S,
    .session_s = SESSION_S,
    .person_quota_mib = 8,
    .security_log_per_s = 20,
    .block_ahead_max_s = 60,
    .looks_days = ACCESS_LOG_DAYS,
    .looks_mib = ACCESS_LOG_MIB,
    .index_mib = 16,
    .scrub_rate_mib = SCRUB_RATE_MIB,
    .checkpoint_bytes = CHECKPOINT_BYTES_DEFAULT,
    .log_tail_bytes = LOG_TAIL_BYTES_DEFAULT,
    .snapshot_rate = SNAPSHOT_RATE_DEFAULT,
    .log_level = LOG_LEVEL_INFO,
};

static const struct config_schema SCHEMA = {
    .program = "concordatd",
    .keys = KEYS,
    .key_count = KEY_COUNT,
    .aliases = ALIASES,
    .alias_count = sizeof ALIASES / sizeof *ALIASES,
    .defaults = &DEFAULTS,
    .flat = true,
};

err config_load(const char *path, struct config *ret, struct errtext *reterr)
{
    struct config c = DEFAULTS;
    struct arena arena;
    require(path != NULL);
    require(ret != NULL);
    *ret = (struct config){0};
    arena_init(&arena, CONFIG_ARENA_BYTES);
    err e = config_file_load(&SCHEMA, path, &c, &arena, reterr);
    e = failed(e) ? e : check_complete(&c, path, reterr);
    for (const struct config_key *k = KEYS; !failed(e) && k < KEYS + KEY_COUNT; k++) {
        if (is_text(k) && *text_at(&c, k) != NULL) {
            *text_at(&c, k) = mem_text(*text_at(&c, k)); /* a reload replaces them one by one */
        }
    }
    arena_done(&arena);
    TRY(e);
    if (c.head_key == NULL) {
        c.head_key = default_head_key(c.private_key);
    }
    c.file = mem_text(path);
    *ret = c;
    return err_ok();
}

/* Keys whose values are looked up each time they are needed. */
static bool is_live(const struct config_key *k)
{
#define AT(name) offsetof(struct config, name)
    static const size_t live[] = {AT(certificate),     AT(private_key),        AT(log_level),
                                  AT(disk_low_mib),    AT(disk_stop_mib),      AT(scrub_rate_mib),
                                  AT(snapshot_rate),   AT(block_ahead_max_s),  AT(person_quota_mib),
                                  AT(service_parties), AT(security_log_per_s), AT(refuse_peers),
                                  AT(auto_refuse_s)};
#undef AT
    for (size_t i = 0; i < sizeof live / sizeof *live; i++) {
        if (live[i] == k->offset) {
            return true;
        }
    }
    return false;
}

static size_t size_of(int kind)
{
    switch (kind) {
    case CONFIG_TEXT:
    case CONFIG_PATH:
        return sizeof(char *);
    case CONFIG_U32:
        return sizeof(uint32_t);
    case CONFIG_U64:
        return sizeof(uint64_t);
    case CONFIG_LEVEL:
        return sizeof(enum log_level);
    }
    return 0;
}

static bool is_same(const struct config_key *k, struct config *a, struct config *b)
{
    if (!is_text(k)) {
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
        const struct config_key *k = &KEYS[i];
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
        if (is_text(&KEYS[i])) {
            free(*text_at(c, &KEYS[i]));
        }
    }
    free(c->file);
    *c = (struct config){0};
}

void config_print_example(FILE *to)
{
    require(to != NULL);
    fputs("# Concordat node configuration. Paths are relative to the directory of this file.\n"
          "# Commented-out keys are optional. The value shown is the default, unless the\n"
          "# description says otherwise.\n",
          to);
    config_file_print_keys(&SCHEMA, to);
}
