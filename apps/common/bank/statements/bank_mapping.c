#include "apps/common/bank/statements/bank_mapping.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"
#include "config/config_file.h"
#include "input/text_encoding.h"

static const char *const DATES[] = {[METER_DATES_DMY] = "dmy", [METER_DATES_MDY] = "mdy"};

/* A mapping's values are the fields, and then these. */
enum { KEY_DATES = BANK_FIELDS, KEY_ENCODING, KEY_COUNT };

static err load_file(struct bank_tables *b, const char *path, const char *values[KEY_COUNT])
{
    struct config_key keys[KEY_COUNT] = {
        [KEY_DATES].name = "dates", [KEY_ENCODING].name = "encoding"};
    for (size_t i = 0; i < KEY_COUNT; i++) {
        keys[i].name = i < BANK_FIELDS ? columns_field_name((enum bank_field)i) : keys[i].name;
        keys[i].offset = i * sizeof *values;
        keys[i].kind = CONFIG_TEXT;
    }
    const struct config_schema schema = {.not_a_mapping =
                                             "not a mapping; --save-mapping writes one",
                                         .keys = keys,
                                         .key_count = KEY_COUNT,
                                         .flat = true};
    return config_file_load(&schema, path, values, &b->arena, &b->session.why);
}

static err take_column(struct bank_tables *b, const char *text, const char *values[BANK_FIELDS])
{
    const size_t size = strcspn(text, "=");
    const char *names = "";
    for (enum bank_field f = 0; f < BANK_FIELDS; f++) {
        if (text[size] == '=' &&
            bytes_equal(bytes_of(text, size), bytes_text(columns_field_name(f)))) {
            values[f] = text + size + 1;
            return err_ok();
        }
        names = arena_printf(&b->arena, "%s %s", names, columns_field_name(f));
    }
    return err_fail(&b->session.why, ERR_INVALID,
                    "--column %s: expected FIELD=HEADING; the fields are:%s", text, names);
}

err bank_mapping_load(struct bank_tables *b, const struct bank_mapping *mapping,
                      struct columns *ret)
{
    const char *values[KEY_COUNT] = {NULL};
    const char *text = mapping->path;
    if (text != NULL) {
        TRY(load_file(b, text, values));
    }
    if (text_encoding_named() == NULL && !text_encoding_set(values[KEY_ENCODING])) {
        return err_fail(&b->session.why, ERR_INVALID, "%s: unknown encoding", text);
    }
    for (size_t i = 0; (text = mapping->columns[i]) != NULL; i++) {
        TRY(take_column(b, text, values));
    }
    for (size_t f = 0; f < BANK_FIELDS; f++) {
        ret->given[f] = values[f] != NULL && strcmp(values[f], "0") == 0 ? "" : values[f];
    }
    text = mapping->dates != NULL ? mapping->dates : values[KEY_DATES];
    if (text == NULL) {
        return err_ok();
    }
    ret->dates = text[0] == 'm' ? METER_DATES_MDY : METER_DATES_DMY;
    return strcmp(text, DATES[ret->dates]) == 0
               ? err_ok()
               : err_fail(&b->session.why, ERR_INVALID, "--dates %s: dmy or mdy is expected", text);
}

static bool is_confirmed(const struct bank_mapping *mapping)
{
    return mapping->path != NULL || mapping->save_path != NULL || mapping->columns[0] != NULL;
}

/* NULL if the field is neither found nor given. */
static json_t *heading_of(const struct columns *c, enum bank_field f)
{
    const char *text =
        c->given[f] != NULL || c->at[f] == 0 ? c->given[f] : c->headings[c->at[f] - 1];
    return text == NULL ? NULL : show_text(bytes_text(text));
}

/* A JSON string is a YAML scalar. */
static const char *as_yaml(struct bank_tables *b, const struct columns *c, const char *between)
{
    const char *text = "";
    for (enum bank_field f = 0; f < BANK_FIELDS; f++) {
        json_t *heading = heading_of(c, f);
        if (heading != NULL) {
            SCOPED_FREE char *quoted = json_dumps(heading, JSON_ENCODE_ANY);
            text = arena_printf(&b->arena, "%s%s%s: %s", text, text[0] == '\0' ? "" : between,
                                columns_field_name(f), c->at[f] == 0 ? "0" : quoted);
            json_decref(heading);
        }
    }
    if (text_encoding_named() != NULL) {
        text = arena_printf(&b->arena, "%s%sencoding: %s", text, between, text_encoding_named());
    }
    return c->dates_found == METER_DATES_ASK
               ? text
               : arena_printf(&b->arena, "%s%sdates: %s", text, between, DATES[c->dates_found]);
}

err bank_mapping_confirm(struct bank_tables *b, const struct bank_mapping *mapping,
                         const struct columns *c, bool required)
{
    const char *path = mapping->save_path;
    if (c->heading_count == 0) {
        return path == NULL ? err_ok()
                            : err_fail(&b->session.why, ERR_INVALID,
                                       "--save-mapping: none of the files is a table");
    }
    if (path != NULL) {
        const char *old[KEY_COUNT] = {NULL};
        if (access(path, F_OK) == 0 && failed(load_file(b, path, old))) {
            return err_fail(&b->session.why, ERR_INVALID,
                            "--save-mapping %s: this file exists and is not a mapping", path);
        }
        const char *text = arena_printf(&b->arena,
                                        "# For concordat bank import --mapping: a heading, a "
                                        "column number, or 0 for none.\n%s\n",
                                        as_yaml(b, c, "\n"));
        TRY(proofs_write(path, bytes_text(text), &b->session.why));
    }
    if (!b->settings.json && mapping->path == NULL) {
        report_progress("columns: %s", as_yaml(b, c, ", "));
    }
    return is_confirmed(mapping) || !required
               ? err_ok()
               : err_fail(&b->session.why, ERR_INVALID,
                          "nothing was booked: check the columns with --dry-run, confirm them with "
                          "--save-mapping FILE, and give --mapping FILE next time");
}

json_t *bank_mapping_json(const struct bank_mapping *mapping, const struct columns *c)
{
    if (c->heading_count == 0) {
        return NULL;
    }
    json_t *headings = json_array();
    json_t *columns = json_object();
    for (size_t i = 0; i < c->heading_count; i++) {
        json_array_append_new(headings, show_text(bytes_text(c->headings[i])));
    }
    for (enum bank_field f = 0; f < BANK_FIELDS; f++) {
        json_t *heading = heading_of(c, f);
        if (heading != NULL) {
            json_object_set_new(columns, columns_field_name(f), heading);
        }
    }
    return json_pack("{s:o,s:o,s:s?,s:b}", "headings", headings, "columns", columns, "dates",
                     DATES[c->dates_found], "confirmed", is_confirmed(mapping));
}
