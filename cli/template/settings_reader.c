#include "cli/template/settings_reader.h"

#include "base/require.h"
#include "base/utf8.h"

bool settings_is_null(const char *plain)
{
    return plain[0] == '\0' || strcmp(plain, "~") == 0 || strcmp(plain, "null") == 0;
}

static err take_scalar(struct settings_reader *r, const yaml_event_t *event)
{
    const struct bytes text = bytes_of(event->data.scalar.value, event->data.scalar.length);
    if (text.size > SETTING_TEXT_MAX) {
        return err_fail(r->why, ERR_LIMIT, "line %zu: a key or value has at most %d bytes", r->line,
                        SETTING_TEXT_MAX);
    }
    for (size_t i = 0; i < text.size; i++) {
        const struct bytes rest = bytes_of(text.data + i, text.size - i);
        if (text.data[i] < ' ' || text.data[i] == 0x7F || utf8_misleading(rest) > 0 ||
            bytes_has_prefix(rest, bytes_text("\xEF\xBF"))) { /* U+FFFD and its neighbours */
            return err_fail(r->why, ERR_INVALID,
                            "line %zu: remove the line break, tab or invisible character", r->line);
        }
    }
    const char *copy = arena_text(r->arena, text);
    r->text =
        event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && settings_is_null(copy) ? NULL : copy;
    return err_ok();
}

err settings_reader_next(struct settings_reader *r)
{
    yaml_event_t event;
    if (!yaml_parser_parse(&r->parser, &event)) {
        require(r->parser.error != YAML_MEMORY_ERROR);
        return r->parser.error == YAML_READER_ERROR
                   ? err_fail(r->why, ERR_INVALID, "byte %zu: %s; save the file as UTF-8 text",
                              r->parser.problem_offset, r->parser.problem)
                   : err_fail(r->why, ERR_INVALID,
                              "line %zu: %s; write `key: value`, indent with spaces, and quote "
                              "text that contains a colon",
                              r->parser.problem_mark.line + 1, r->parser.problem);
    }
    r->type = event.type;
    r->line = event.start_mark.line + 1;
    r->text = NULL;
    const err e = event.type == YAML_SCALAR_EVENT ? take_scalar(r, &event) : err_ok();
    yaml_event_delete(&event);
    return e;
}

err settings_reader_expect(const struct settings_reader *r, yaml_event_type_t type)
{
    return r->type == type
               ? err_ok()
               : err_fail(r->why, ERR_INVALID,
                          "line %zu: expected `key: value`, with a space after the colon", r->line);
}

static err read_document(struct settings_reader *r, err (*read)(struct settings_reader *r))
{
    do {
        TRY(settings_reader_next(r));
    } while (r->type == YAML_STREAM_START_EVENT || r->type == YAML_DOCUMENT_START_EVENT);
    TRY(settings_reader_expect(r, YAML_MAPPING_START_EVENT));
    TRY(read(r));
    TRY(settings_reader_expect(r, YAML_MAPPING_END_EVENT));
    TRY(settings_reader_next(r)); /* the end of the document */
    TRY(settings_reader_next(r));
    return r->type == YAML_STREAM_END_EVENT
               ? err_ok()
               : err_fail(r->why, ERR_INVALID, "line %zu: a second document; remove `---`",
                          r->line);
}

err settings_reader_run(struct settings_reader *r, struct bytes yaml,
                        err (*read)(struct settings_reader *r))
{
    if (yaml.size > SETTINGS_BYTES_MAX) {
        return err_fail(r->why, ERR_LIMIT, "settings have at most %d bytes", SETTINGS_BYTES_MAX);
    }
    const int initialized = yaml_parser_initialize(&r->parser);
    require(initialized);
    yaml_parser_set_input_string(&r->parser, yaml.data, yaml.size);
    const err e = read_document(r, read);
    yaml_parser_delete(&r->parser);
    return e;
}
