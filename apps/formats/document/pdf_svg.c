#include "apps/formats/document/pdf_svg.h"

#include <expat.h>
#include <gio/gio.h>
#include <string.h>

#include "base/require.h"

enum { UNZIPPED_BYTES_MAX = 32 << 20 }; /* four times the largest logo */

static const char LINKED[] = "it links to an image in another file; embed that image";
static const char HAS_HTML[] = "it has HTML in a foreignObject; export it as PNG";
static const char HAS_FUNCTION[] =
    "it uses a CSS variable or a color function such as oklch(); write plain values, or export "
    "it as PNG";
static const char NO_IMAGE[] = "an image in it is not a valid SVG, PNG, JPEG or WebP image";

static const char STAND_IN_IMAGE[] =
    "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' width='99' height='99'>"
    "<rect width='99' height='99' fill='magenta'/></svg>";

/* A call with its arguments. Not color(), which drawing programs write after a plain fallback. */
static const char UNKNOWN_FUNCTION[] =
    "\\b(?:var|(?:ok)?(?:lab|lch)|color-mix|(?:rgb|hsl)a?(?=\\([^)]*var\\())"
    "(\\((?:[^()]++|(?1))*\\))";

struct writer {
    struct svg_rewrite *rewrite;
    GRegex *unknown_function;
    GString *out;
    GString *text;        /* since the last tag */
    size_t skipped_depth; /* above 0 inside an element that is replaced */
    char *unknown_encoding;
};

/* Without its prefix. */
static bool is_named(const char *name, const char *wanted)
{
    const char *colon = strchr(name, ':');
    return strcmp(colon == NULL ? name : colon + 1, wanted) == 0;
}

/* NULL if it is absent. One without a prefix wins, as `href` does over `xlink:href`. */
static const char *attribute(const char **attributes, const char *name)
{
    const char *value = NULL;
    for (const char **at = attributes; *at != NULL; at += 2) {
        if (strcmp(at[0], name) == 0 || (value == NULL && is_named(at[0], name))) {
            value = at[1];
        }
    }
    return value;
}

/* ---- omissions ---- */

/* Returns whether this one gets a stand-in. */
static bool note_omission(struct svg_rewrite *r, const char *cause)
{
    if (!g_ptr_array_find_with_equal_func(r->causes, cause, g_str_equal, NULL)) {
        g_ptr_array_add(r->causes, g_strdup(cause));
    }
    return g_strcmp0(cause, r->shown) == 0;
}

static const char *checked_css(const struct writer *w, const char *css)
{
    if (!g_regex_match(w->unknown_function, css, 0, NULL) ||
        !note_omission(w->rewrite, HAS_FUNCTION)) {
        return css;
    }
    const char *stand_in = w->rewrite->stand_in == SVG_STAND_IN_COLOUR ? "magenta" : "0";
    return g_regex_replace_literal(w->unknown_function, css, -1, 0, stand_in, 0, NULL);
}

/* The content of a data URL (RFC 2397); empty if it has none. */
static struct bytes content_of(const char *url)
{
    const char *comma = strchr(url, ',');
    if (comma == NULL) {
        return bytes_of(NULL, 0);
    }
    GBytes *plain = g_uri_unescape_bytes(comma + 1, -1, NULL, NULL);
    /* Browsers also take a percent sign that escapes nothing. */
    struct bytes content = bytes_text(comma + 1);
    if (plain != NULL) {
        content = bytes_of(g_bytes_get_data(plain, NULL), g_bytes_get_size(plain));
    }
    if (content.size > 0 && g_str_has_suffix(g_ascii_strdown(url, comma - url), "base64")) {
        content.data =
            g_base64_decode(g_strndup((const char *)content.data, content.size), &content.size);
    }
    return content;
}

/* The URL of an embedded image with its true media type, because programs write types that librsvg
 * does not know, such as img/png. NULL if it is an omission. */
static const char *checked_image(struct svg_rewrite *r, const char *url, const char **ret_cause)
{
    struct errtext why = {0};
    struct bytes file = content_of(url);
    const char *type = file.size == 0 ? NULL : r->check_bitmap(&file, &r->pixels, &why);
    if (why.text[0] != '\0') {
        *ret_cause = g_strdup_printf("an image in it cannot be drawn: %s", why.text);
        return NULL;
    }
    if (type == NULL) {
        const GString *nested = svg_rewrite(file, r);
        if (nested == NULL) {
            *ret_cause = NO_IMAGE;
            return NULL;
        }
        type = "image/svg+xml";
        file = bytes_of(nested->str, nested->len);
    }
    return g_strdup_printf("data:%s;base64,%s", type, g_base64_encode(file.data, file.size));
}

/* The URL that the element gets, or NULL. Sets the cause if the element is an omission. */
static const char *checked_url(struct svg_rewrite *r, const char *name, const char *written,
                               const char **ret_cause)
{
    const bool is_image = is_named(name, "image") || is_named(name, "feImage");
    const char *url = written == NULL ? "" : written + strspn(written, " ");
    if (url[0] == '\0' || url[0] == '#' || !(is_image || is_named(name, "use"))) {
        return written;
    }
    if (g_ascii_strncasecmp(url, "data:", strlen("data:")) != 0) {
        *ret_cause = LINKED;
        return NULL;
    }
    return is_image ? checked_image(r, url, ret_cause) : written;
}

/* ---- writing ---- */

static void put_escaped(struct writer *w, const char *text)
{
    char *escaped = g_markup_escape_text(text, -1);
    g_string_append(w->out, escaped);
    g_free(escaped);
}

/* Nothing if the value is NULL. */
static void put_attribute(struct writer *w, const char *name, const char *value)
{
    if (value != NULL) {
        g_string_append_printf(w->out, " %s=\"", name);
        put_escaped(w, value);
        g_string_append_c(w->out, '"');
    }
}

/* The start tag without its closing bracket. `url` replaces the element's own. */
static void put_start(struct writer *w, const char *name, const char **attributes, const char *url)
{
    g_string_append_printf(w->out, "<%s", name);
    for (const char **at = attributes; *at != NULL; at += 2) {
        if (!is_named(at[0], "href")) {
            put_attribute(w, at[0], checked_css(w, at[1]));
        }
    }
    put_attribute(w, "href", url);
}

/* The equivalent of Filter Effects Module Level 1, section 9.12. The first step only names the
 * input, which may be the result of the step before. */
static void put_drop_shadow(struct writer *w, const char **attributes)
{
    const char *deviation = attribute(attributes, "stdDeviation");
    const char *dx = attribute(attributes, "dx");
    const char *dy = attribute(attributes, "dy");
    g_string_append(w->out, "<feOffset result='shadow-input'");
    put_attribute(w, "in", attribute(attributes, "in"));
    g_string_append(w->out, "/><feGaussianBlur");
    put_attribute(w, "stdDeviation", deviation == NULL ? "2" : deviation);
    g_string_append(w->out, "/><feOffset result='shadow-shape'");
    put_attribute(w, "dx", dx == NULL ? "2" : dx);
    put_attribute(w, "dy", dy == NULL ? "2" : dy);
    g_string_append(w->out, "/>");
    put_start(w, "feFlood", attributes, NULL);
    g_string_append(w->out, "/><feComposite in2='shadow-shape' operator='in'/><feMerge");
    put_attribute(w, "result", attribute(attributes, "result"));
    g_string_append(w->out, "><feMergeNode/><feMergeNode in='shadow-input'/></feMerge>");
}

static void put_text(struct writer *w, bool is_css)
{
    put_escaped(w, is_css ? checked_css(w, w->text->str) : w->text->str);
    g_string_truncate(w->text, 0);
}

static void on_begin(void *ctx, const char *name, const char **attributes)
{
    struct writer *w = ctx;
    if (w->skipped_depth > 0) {
        w->skipped_depth++;
        return;
    }
    put_text(w, false);
    const char *cause = is_named(name, "foreignObject") ? HAS_HTML : NULL;
    const char *url = checked_url(w->rewrite, name, attribute(attributes, "href"), &cause);
    if (cause != NULL && note_omission(w->rewrite, cause)) {
        put_start(w, is_named(name, "feImage") ? name : "image", attributes, STAND_IN_IMAGE);
        g_string_append(w->out, "/>");
        w->skipped_depth = 1;
    } else if (is_named(name, "feDropShadow")) {
        put_drop_shadow(w, attributes);
        w->skipped_depth = 1;
    } else {
        put_start(w, name, attributes, url);
        g_string_append_c(w->out, '>');
    }
}

static void on_end(void *ctx, const char *name)
{
    struct writer *w = ctx;
    if (w->skipped_depth > 0) {
        w->skipped_depth--;
        return;
    }
    put_text(w, is_named(name, "style"));
    g_string_append_printf(w->out, "</%s>", name);
}

static void on_text(void *ctx, const char *text, int size)
{
    struct writer *w = ctx;
    if (w->skipped_depth == 0) {
        g_string_append_len(w->text, text, size);
    }
}

/* It can hold a style sheet. */
static void on_instruction(void *ctx, const char *target, const char *data)
{
    struct writer *w = ctx;
    g_string_append_printf(w->out, "<?%s %s?>", target, data);
}

/* ---- reading ---- */

static int on_unknown_encoding(void *ctx, const char *name, XML_Encoding *encoding)
{
    struct writer *w = ctx;
    (void)encoding;
    w->unknown_encoding = g_strdup(name);
    return XML_STATUS_ERROR;
}

/* Expat reads no other file. `encoding` is NULL if the file states it. */
static bool parse(struct writer *w, struct bytes file, const char *encoding)
{
    XML_Parser parser = XML_ParserCreate(encoding);
    require(parser != NULL);
    require(file.size <= INT_MAX);
    XML_SetUserData(parser, w);
    XML_SetElementHandler(parser, on_begin, on_end);
    XML_SetCharacterDataHandler(parser, on_text);
    XML_SetProcessingInstructionHandler(parser, on_instruction);
    XML_SetUnknownEncodingHandler(parser, on_unknown_encoding, w);
    const bool parsed =
        XML_Parse(parser, (const char *)file.data, (int)file.size, XML_TRUE) == XML_STATUS_OK;
    XML_ParserFree(parser);
    return parsed;
}

/* A damaged file gives a part of its text, which is not XML. */
static struct bytes unzipped(struct bytes file)
{
    uint8_t *text = g_malloc(UNZIPPED_BYTES_MAX);
    size_t size = 0;
    GInputStream *stream = g_converter_input_stream_new(
        g_memory_input_stream_new_from_data(file.data, (gssize)file.size, NULL),
        (GConverter *)g_zlib_decompressor_new(G_ZLIB_COMPRESSOR_FORMAT_GZIP));
    (void)g_input_stream_read_all(stream, text, UNZIPPED_BYTES_MAX, &size, NULL, NULL);
    g_object_unref(stream);
    return bytes_of(g_realloc(text, size), size);
}

/* Expat knows only a few encodings, so a file in another one is converted first. */
static bool parse_any_encoding(struct writer *w, struct bytes file)
{
    if (parse(w, file, NULL)) {
        return true;
    }
    if (w->unknown_encoding == NULL) {
        return false;
    }
    size_t size = 0;
    const char *text = g_convert((const char *)file.data, (gssize)file.size, "UTF-8",
                                 w->unknown_encoding, NULL, &size, NULL);
    return text != NULL && parse(w, bytes_of(text, size), "UTF-8");
}

GString *svg_rewrite(struct bytes file, struct svg_rewrite *rewrite)
{
    struct writer w = {.rewrite = rewrite,
                       .unknown_function = g_regex_new(UNKNOWN_FUNCTION, G_REGEX_CASELESS, 0, NULL),
                       .out = g_string_new(""),
                       .text = g_string_new("")};
    if (bytes_has_prefix(file, bytes_text("\x1f\x8b"))) {
        file = unzipped(file);
    }
    const bool parsed = parse_any_encoding(&w, file);
    g_regex_unref(w.unknown_function);
    g_string_free(w.text, TRUE);
    return parsed ? w.out : NULL;
}
