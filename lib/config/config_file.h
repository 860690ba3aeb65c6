/* Loads a YAML configuration file into a struct, and prints an example, from one table of keys. */
#ifndef CONFIG_CONFIG_FILE_H
#define CONFIG_CONFIG_FILE_H

#include <stdio.h>

#include "base/arena.h"
#include "base/err.h"

enum { CONFIG_LIST_MAX = 64, CONFIG_ARENA_BYTES = 8 << 20 };

enum config_kind {
    CONFIG_TEXT,
    CONFIG_PATH, /* relative to the file, or below ${CREDENTIALS_DIRECTORY}/ */
    CONFIG_U32,
    CONFIG_U64,
    CONFIG_BOOL,
    CONFIG_LEVEL,  /* enum log_level */
    CONFIG_CUSTOM, /* this and higher kinds go to config_schema.custom */
};

struct config_key {
    const char *name;
    size_t offset;
    int kind;
    bool needed;
    uint64_t most;
    const char *value; /* shown in the example; "": the number in config_schema.defaults */
    const char *meaning;
    uint64_t least;
};

struct config_alias {
    const char *alias, *name;
};

/* A value in the file. Valid only during the callback that receives it. */
struct config_value;
typedef err config_setter(const struct config_value *v, const struct config_key *k, void *target);

struct config_schema {
    const char *program;       /* has --example-config; may be NULL if the schema is flat */
    const char *not_a_mapping; /* the error for a file of another kind; NULL: a general one */
    const struct config_key *keys;
    size_t key_count; /* at most 64 */
    const struct config_alias *aliases;
    size_t alias_count;
    const char *const *retired; /* keys of earlier releases, which are ignored; ends with NULL */
    const void *defaults;
    config_setter *custom;
    /* The node's dialect: scalars only, in one or more YAML documents. Errors name the key last,
     * and the example shows the range of each number. */
    bool flat;
};

/* Sets the fields of `target` that the file names; strings are allocated in the arena.
 * Errors: IO, LIMIT, INVALID (with file and line). */
err config_file_load(const struct config_schema *schema, const char *path, void *target,
                     struct arena *arena, struct errtext *reterr) ERR_MUST_USE;

/* The same for a file that is compiled into the program. */
struct config_text {
    const char *name; /* for messages */
    struct bytes text;
};
err config_text_load(const struct config_schema *schema, struct config_text from, void *target,
                     struct arena *arena, struct errtext *reterr) ERR_MUST_USE;

/* Prints each key below its description. Optional keys are commented out. */
void config_file_print_keys(const struct config_schema *schema, FILE *to);

/* For custom kinds. Each fails with INVALID, naming file, line and key. */
err config_value_refuse(const struct config_value *v, const char *why) ERR_MUST_USE;
err config_value_text(const struct config_value *v, const char **ret) ERR_MUST_USE;
err config_value_path(const struct config_value *v, const char **ret) ERR_MUST_USE;

/* Calls `item` for at most CONFIG_LIST_MAX items. A single value counts as a list of one. */
err config_value_list(const struct config_value *v, config_setter *item, const struct config_key *k,
                      void *target) ERR_MUST_USE;

/* A nested mapping with each key of the schema exactly once; otherwise fails with `usage`. */
err config_value_record(const struct config_value *v, const struct config_schema *schema,
                        const char *usage, void *target) ERR_MUST_USE;

#endif
