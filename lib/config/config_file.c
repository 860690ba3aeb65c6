#include "config/config_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <yaml.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"

enum { FILE_BYTES_MAX = 1 << 20, TEXT_BYTES_MAX = 4096, KEYS_MAX = 64, COLUMNS = 78 };
enum { DEPTH_MAX = 32 };

struct loader {
    const struct config_schema *schema;
    const char *path;
    struct arena *arena;
    struct errtext *reterr;
    yaml_document_t document;
    const char *seen[KEYS_MAX]; /* the name or alias under which each key was given */
};

struct config_value {
    struct loader *loader;
    const yaml_node_t *node;
    const char *name;
};

#define FAIL_AT(v, format, ...)                                                                    \
    err_fail((v)->loader->reterr, ERR_INVALID, "%s:%zu: " format, (v)->loader->path,               \
             (v)->node->start_mark.line + 1, __VA_ARGS__)

static struct config_value value_at(struct loader *l, int index, const char *name)
{
    return (struct config_value){l, yaml_document_get_node(&l->document, index), name};
}

err config_value_refuse(const struct config_value *v, const char *why)
{
    return v->loader->schema->flat ? FAIL_AT(v, "%s: '%.60s'", why, v->name)
                                   : FAIL_AT(v, "%.60s: %s", v->name, why);
}

static const char *scalar_problem(const yaml_node_t *node)
{
    if (node->type != YAML_SCALAR_NODE) {
        return node->type == YAML_MAPPING_NODE ? "a nested mapping is not expected"
                                               : "only 'key: value' lines are expected";
    }
    const size_t size = node->data.scalar.length;
    if (strlen((const char *)node->data.scalar.value) != size) {
        return "a NUL character in the value";
    }
    return size == 0 ? "needs a value" : size > TEXT_BYTES_MAX ? "longer than 4096 bytes" : NULL;
}

err config_value_text(const struct config_value *v, const char **ret)
{
    const char *problem = scalar_problem(v->node);
    if (problem != NULL) {
        return config_value_refuse(v, v->loader->schema->flat ? problem : "one value is expected");
    }
    *ret = arena_text(v->loader->arena, bytes_text((const char *)v->node->data.scalar.value));
    return err_ok();
}

err config_value_path(const struct config_value *v, const char **ret)
{
    static const char CREDENTIALS[] = "${CREDENTIALS_DIRECTORY}/";
    const struct loader *l = v->loader;
    const char *slash = strrchr(l->path, '/');
    const char *path = "";
    TRY(config_value_text(v, &path));
    if (strncmp(path, CREDENTIALS, sizeof CREDENTIALS - 1) == 0) {
        const char *folder = getenv("CREDENTIALS_DIRECTORY");
        if (folder == NULL || folder[0] != '/') {
            return FAIL_AT(v,
                           "CREDENTIALS_DIRECTORY is not set: systemd sets it for a service with "
                           "LoadCredential=; otherwise set it to the directory of %s",
                           v->name);
        }
        path = arena_printf(l->arena, "%.4096s/%s", folder, path + sizeof CREDENTIALS - 1);
    } else if (path[0] != '/' && slash != NULL) {
        path = arena_printf(l->arena, "%.*s/%s", (int)(slash - l->path), l->path, path);
    }
    *ret = path;
    return err_ok();
}

static err set_number(const struct config_value *v, const struct config_key *k, void *field)
{
    const char *text = "";
    char *end = NULL;
    TRY(config_value_text(v, &text));
    const uint64_t number = strtoull(text, &end, 10); /* saturates above every maximum */
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || number < k->least || number > k->most) {
        return FAIL_AT(v, "%s must be a number from %" PRIu64 " to %" PRIu64 ", not '%.40s'",
                       v->name, k->least, k->most, text);
    }
    if (k->kind == CONFIG_U64) {
        *(uint64_t *)field = number;
    } else {
        *(uint32_t *)field = (uint32_t)number;
    }
    return err_ok();
}

static err set_bool(const struct config_value *v, bool *field)
{
    const char *text = "";
    TRY(config_value_text(v, &text));
    *field = strcmp(text, "true") == 0;
    return *field || strcmp(text, "false") == 0
               ? err_ok()
               : FAIL_AT(v, "%s is true or false, not '%.100s'", v->name, text);
}

static err set_level(const struct config_value *v, enum log_level *field)
{
    static const char *const LEVELS[] = {"debug", "info", "warn", "error"};
    const char *text = "";
    TRY(config_value_text(v, &text));
    for (size_t i = 0; i < sizeof LEVELS / sizeof *LEVELS; i++) {
        if (strcmp(text, LEVELS[i]) == 0) {
            *field = (enum log_level)i;
            return err_ok();
        }
    }
    return FAIL_AT(v, "%s is debug, info, warn or error, not '%.100s'", v->name, text);
}

static err set_field(const struct config_value *v, const struct config_key *k, void *target)
{
    void *field = (char *)target + k->offset;
    switch (k->kind) {
    case CONFIG_TEXT:
        return config_value_text(v, (const char **)field);
    case CONFIG_PATH:
        return config_value_path(v, (const char **)field);
    case CONFIG_U32:
    case CONFIG_U64:
        return set_number(v, k, field);
    case CONFIG_BOOL:
        return set_bool(v, field);
    case CONFIG_LEVEL:
        return set_level(v, field);
    default:
        return v->loader->schema->custom(v, k, target);
    }
}

/* "" if the key has none. */
static const char *alias_of(const struct config_schema *s, const struct config_key *k)
{
    for (size_t i = 0; i < s->alias_count; i++) {
        if (strcmp(s->aliases[i].name, k->name) == 0) {
            return s->aliases[i].alias;
        }
    }
    return "";
}

/* key_count if the name is unknown. */
static size_t find_key(const struct config_schema *s, const char *name)
{
    size_t i = 0;
    require(s->key_count <= KEYS_MAX);
    while (i < s->key_count && strcmp(s->keys[i].name, name) != 0 &&
           strcmp(alias_of(s, &s->keys[i]), name) != 0) {
        i++;
    }
    return i;
}

err config_value_list(const struct config_value *v, config_setter *item, const struct config_key *k,
                      void *target)
{
    if (v->node->type != YAML_SEQUENCE_NODE) {
        return item(v, k, target);
    }
    const yaml_node_item_t *at = v->node->data.sequence.items.start;
    if (v->node->data.sequence.items.top - at > CONFIG_LIST_MAX) {
        return config_value_refuse(v, "a list has at most 64 items");
    }
    for (; at != v->node->data.sequence.items.top; at++) {
        const struct config_value value = value_at(v->loader, *at, v->name);
        // cppcheck-suppress returnDanglingLifetime ; an err holds no pointer
        TRY(item(&value, k, target));
    }
    return err_ok();
}

err config_value_record(const struct config_value *v, const struct config_schema *schema,
                        const char *usage, void *target)
{
    bool seen[KEYS_MAX] = {false};
    size_t count = 0;
    if (v->node->type != YAML_MAPPING_NODE) {
        return config_value_refuse(v, usage);
    }
    for (const yaml_node_pair_t *pair = v->node->data.mapping.pairs.start;
         pair != v->node->data.mapping.pairs.top; pair++, count++) {
        const struct config_value key = value_at(v->loader, pair->key, v->name);
        struct config_value value = value_at(v->loader, pair->value, "");
        TRY(config_value_text(&key, &value.name));
        const size_t i = find_key(schema, value.name);
        if (i == schema->key_count || seen[i]) {
            return config_value_refuse(&key, usage);
        }
        seen[i] = true;
        TRY(set_field(&value, &schema->keys[i], target));
    }
    return count == schema->key_count ? err_ok() : config_value_refuse(v, usage);
}

static err refuse_unknown(const struct config_value *key)
{
    const struct config_schema *s = key->loader->schema;
    if (!s->flat) {
        return FAIL_AT(key, "%.60s: unknown key; `%s --example-config` has all", key->name,
                       s->program);
    }
    const char *known = s->keys[0].name;
    for (size_t i = 1; i < s->key_count; i++) {
        known = arena_printf(key->loader->arena, "%s, %s", known, s->keys[i].name);
    }
    return FAIL_AT(key, "unknown key '%.60s'; known keys: %s", key->name, known);
}

static bool is_retired(const struct config_schema *s, const char *name)
{
    const char *const *key = s->retired;
    while (key != NULL && *key != NULL && strcmp(*key, name) != 0) {
        key++;
    }
    return key != NULL && *key != NULL;
}

static err load_pair(struct loader *l, const yaml_node_pair_t *pair, void *target)
{
    struct config_value key = value_at(l, pair->key, "key");
    TRY(config_value_text(&key, &key.name));
    const size_t i = find_key(l->schema, key.name);
    if (i == l->schema->key_count) {
        return is_retired(l->schema, key.name) ? err_ok() : refuse_unknown(&key);
    }
    if (l->seen[i] != NULL) {
        return strcmp(l->seen[i], key.name) == 0
                   ? config_value_refuse(&key, "given twice")
                   : FAIL_AT(&key, "'%s' and '%s' are the same setting; remove one of them",
                             l->seen[i], key.name);
    }
    l->seen[i] = key.name;
    const struct config_value value = value_at(l, pair->value, key.name);
    return set_field(&value, &l->schema->keys[i], target);
}

static err load_document(const struct config_value *root, bool first, void *target)
{
    const struct config_schema *s = root->loader->schema;
    if (!first && !s->flat) {
        return config_value_refuse(root, "a second document is not read; remove the line");
    }
    if (root->node->type != YAML_MAPPING_NODE) {
        if (s->not_a_mapping != NULL) {
            return FAIL_AT(root, "%s", s->not_a_mapping);
        }
        if (s->program == NULL) {
            return FAIL_AT(root, "%s", "expected 'key: value' lines");
        }
        return FAIL_AT(root, "expected 'key: value' lines; see `%s --example-config`", s->program);
    }
    for (const yaml_node_pair_t *pair = root->node->data.mapping.pairs.start;
         pair != root->node->data.mapping.pairs.top; pair++) {
        TRY(load_pair(root->loader, pair, target));
    }
    return err_ok();
}

static err load_stream(struct loader *l, yaml_parser_t *parser, void *target)
{
    for (bool first = true, more = true; more; first = false) {
        if (!yaml_parser_load(parser, &l->document)) {
            return err_fail(l->reterr, ERR_INVALID, "%s:%zu: not YAML: %s", l->path,
                            parser->problem_mark.line + 1,
                            parser->problem != NULL ? parser->problem : "");
        }
        const struct config_value root = {l, yaml_document_get_root_node(&l->document), "---"};
        more = root.node != NULL;
        const err e = more ? load_document(&root, first, target) : err_ok();
        yaml_document_delete(&l->document);
        TRY(e);
    }
    for (size_t i = 0; i < l->schema->key_count; i++) {
        const struct config_key *k = &l->schema->keys[i];
        if (k->needed && l->seen[i] == NULL) {
            return err_fail(l->reterr, ERR_INVALID, "%s: the key '%s' is missing: %s", l->path,
                            k->name, k->meaning);
        }
    }
    return err_ok();
}

/* libyaml's time grows with the square of the depth, so this stops it early. Syntax errors are
 * left to the loader. */
static err check_depth(const struct loader *l, struct bytes text)
{
    yaml_parser_t parser;
    yaml_event_t event;
    size_t depth = 0;
    size_t line = 0;
    require(yaml_parser_initialize(&parser));
    yaml_parser_set_input_string(&parser, text.data, text.size);
    for (bool more = true; more && depth <= DEPTH_MAX && yaml_parser_parse(&parser, &event);) {
        depth += event.type == YAML_SEQUENCE_START_EVENT || event.type == YAML_MAPPING_START_EVENT;
        depth -= event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT;
        more = event.type != YAML_STREAM_END_EVENT;
        line = event.start_mark.line + 1;
        yaml_event_delete(&event);
    }
    yaml_parser_delete(&parser);
    if (depth > DEPTH_MAX) {
        return err_fail(l->reterr, ERR_INVALID, "%s:%zu: nested more than %d levels deep", l->path,
                        line, DEPTH_MAX);
    }
    return err_ok();
}

static err load_text(struct loader *l, struct bytes text, void *target)
{
    yaml_parser_t parser;
    TRY(check_depth(l, text));
    require(yaml_parser_initialize(&parser));
    yaml_parser_set_input_string(&parser, text.data, text.size);
    const err e = load_stream(l, &parser, target);
    yaml_parser_delete(&parser);
    return e;
}

err config_file_load(const struct config_schema *schema, const char *path, void *target,
                     struct arena *arena, struct errtext *reterr)
{
    struct loader l = {.schema = schema, .path = path, .arena = arena, .reterr = reterr};
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
    }
    uint8_t *text = mem_resize(NULL, FILE_BYTES_MAX + 1, 1);
    const size_t size = fread(text, 1, FILE_BYTES_MAX + 1, file);
    err e;
    if (ferror(file)) {
        e = err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
    } else if (size > FILE_BYTES_MAX) {
        e = err_fail(reterr, ERR_LIMIT, "%s: longer than %d bytes", path, FILE_BYTES_MAX);
    } else {
        e = load_text(&l, bytes_of(text, size), target);
    }
    free(text);
    fclose(file);
    return e;
}

err config_text_load(const struct config_schema *schema, struct config_text from, void *target,
                     struct arena *arena, struct errtext *reterr)
{
    struct loader l = {.schema = schema, .path = from.name, .arena = arena, .reterr = reterr};
    return load_text(&l, from.text, target);
}

static void print_comment(const char *text, FILE *to)
{
    for (size_t column = COLUMNS, size = 0; *text != '\0'; text += size + (text[size] == ' ')) {
        size = strcspn(text, " ");
        if (column + 1 + size > COLUMNS) {
            fputs("\n#", to);
            column = 1;
        }
        fprintf(to, " %.*s", (int)size, text);
        column += 1 + size;
    }
}

void config_file_print_keys(const struct config_schema *schema, FILE *to)
{
    struct arena a;
    arena_init(&a, CONFIG_ARENA_BYTES);
    for (const struct config_key *k = schema->keys; k < schema->keys + schema->key_count; k++) {
        const char *text = k->meaning;
        if (alias_of(schema, k)[0] != '\0') {
            text = arena_printf(&a, "%s; alias: `%s`", text, alias_of(schema, k));
        }
        if (schema->flat && (k->kind == CONFIG_U32 || k->kind == CONFIG_U64)) {
            text = arena_printf(&a, "%s [%" PRIu64 " to %" PRIu64 "]", text, k->least, k->most);
        }
        print_comment(text, to);
        fprintf(to, "\n%s%s: %s", k->needed ? "" : "#", k->name, k->value);
        if (k->value[0] == '\0') {
            const void *field = (const char *)schema->defaults + k->offset;
            fprintf(to, "%" PRIu64,
                    k->kind == CONFIG_U64 ? *(const uint64_t *)field : *(const uint32_t *)field);
        }
        fputc('\n', to);
    }
    arena_done(&a);
}
