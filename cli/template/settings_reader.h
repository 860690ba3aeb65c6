/* Reads the YAML of a settings file, for files with keys of their own. Failures name the line. */
#ifndef CLI_TEMPLATE_SETTINGS_READER_H
#define CLI_TEMPLATE_SETTINGS_READER_H

#include <yaml.h>

#include "cli/template/settings.h"

/* Reads events rather than a document, so that nesting and aliases cost nothing. */
struct settings_reader {
    yaml_parser_t parser;
    struct arena *arena;
    struct template_settings *settings;
    struct errtext *why;
    yaml_event_type_t type; /* of the current event */
    size_t line;
    const char *text; /* of a scalar; NULL for null and other events */
};

/* Whether YAML reads this text, without quotes, as no value. */
bool settings_is_null(const char *plain);

/* Calls `read` at the start of the file's one mapping, which it must read to its end. The caller
 * sets `arena` and `why`. Fails with INVALID or LIMIT. */
err settings_reader_run(struct settings_reader *r, struct bytes yaml,
                        err (*read)(struct settings_reader *r)) ERR_MUST_USE;

err settings_reader_next(struct settings_reader *r) ERR_MUST_USE;

/* INVALID unless the current event has this type. */
err settings_reader_expect(const struct settings_reader *r, yaml_event_type_t type) ERR_MUST_USE;

/* Adds the mapping that follows the current key to r->settings. It is in settings.c. */
err settings_read_section(struct settings_reader *r, enum setting_kind kind) ERR_MUST_USE;

#endif
