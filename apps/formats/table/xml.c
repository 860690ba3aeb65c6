#include "apps/formats/table/xml.h"

#include <expat.h>

#include "base/require.h"

/* Expat 2.9 adds these and deprecates their predecessors. */
#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
#define XML_GetCurrentLineNumber64 XML_GetCurrentLineNumber
#define XML_GetCurrentColumnNumber64 XML_GetCurrentColumnNumber
#define XML_GetCurrentByteIndex64 XML_GetCurrentByteIndex
#endif

enum { BLOCK_BYTES = 64 << 10 };

static const char *local(const char *name)
{
    const char *colon = strrchr(name, ':');
    return colon == NULL ? name : colon + 1;
}

const char *xml_attribute(const char **attributes, const char *name)
{
    for (size_t i = 0; attributes[i] != NULL; i += 2) {
        if (strcmp(local(attributes[i]), name) == 0) {
            return attributes[i + 1];
        }
    }
    return NULL;
}

void xml_stop(struct xml *x)
{
    x->stopped = true;
    XML_StopParser(x->parser, XML_FALSE);
}

static void refuse(struct xml *x, const char *why)
{
    if (x->refusal == NULL) {
        x->refusal = why;
    }
    XML_StopParser(x->parser, XML_FALSE);
}

void xml_find_place(struct xml *x)
{
    x->line = XML_GetCurrentLineNumber64(x->parser);
    x->column = (uint32_t)XML_GetCurrentColumnNumber64(x->parser) + 1;
}

/* After XML_StopParser some calls may still come. */
static bool ended(const struct xml *x)
{
    return x->stopped || x->refusal != NULL;
}

static void on_start(void *ctx, const char *name, const char **attributes)
{
    struct xml *x = ctx;
    if (ended(x)) {
        return;
    }
    if (++x->depth > XML_DEPTH_MAX) {
        refuse(x, "elements are nested too deeply");
        return;
    }
    buf_clear(&x->text);
    x->on_begin(x, local(name), attributes);
}

static void on_finish(void *ctx, const char *name)
{
    struct xml *x = ctx;
    if (ended(x)) {
        return;
    }
    x->depth--;
    x->on_end(x, local(name), buf_bytes(&x->text));
    buf_clear(&x->text);
}

static void on_text(void *ctx, const char *text, int size)
{
    struct xml *x = ctx;
    buf_put(&x->text, text, (size_t)size);
    if (x->text.overflow) {
        refuse(x, "a text is too long");
    }
}

static void on_entity(void *ctx, const char *name, int parameter, const char *value, int size,
                      const char *base, const char *system, const char *public,
                      const char *notation)
{
    (void)name, (void)parameter, (void)value, (void)size;
    (void)base, (void)system, (void)public, (void)notation;
    refuse(ctx, "it defines entities, which is refused");
}

/* Whether expat keeps more than any honest tag takes, waiting for its end. */
static bool token_too_long(const struct xml *x, uint64_t fed)
{
    int64_t at = XML_GetCurrentByteIndex64(x->parser);
    return at >= 0 && fed - (uint64_t)at > XML_TOKEN_MAX;
}

static err feed(struct xml *x, struct errtext *reterr)
{
    uint64_t fed = 0;
    size_t got = 1;
    while (got > 0) {
        void *block = XML_GetBuffer(x->parser, BLOCK_BYTES);
        if (block == NULL) {
            return err_fail(reterr, ERR_INVALID, "a tag is too long");
        }
        got = x->more(x->from, block, BLOCK_BYTES);
        fed += got;
        enum XML_Status status = XML_ParseBuffer(x->parser, (int)got, got == 0);
        if (x->stopped) {
            return err_ok();
        }
        if (status == XML_STATUS_OK && token_too_long(x, fed)) {
            x->refusal = "a tag is too long";
        }
        if (status != XML_STATUS_OK || x->refusal != NULL) {
            xml_find_place(x);
            return err_fail(reterr, ERR_INVALID, "%s",
                            x->refusal != NULL ? x->refusal
                                               : XML_ErrorString(XML_GetErrorCode(x->parser)));
        }
    }
    return err_ok();
}

err xml_read(struct xml *x, struct errtext *reterr)
{
    require(x->more != NULL);
    require(x->on_begin != NULL);
    require(x->on_end != NULL);
    x->parser = XML_ParserCreate(x->encoding);
    require(x->parser != NULL);
    x->refusal = NULL;
    x->stopped = false;
    x->depth = 0;
    buf_init(&x->text, XML_TEXT_MAX);
    XML_SetUserData(x->parser, x);
    XML_SetElementHandler(x->parser, on_start, on_finish);
    XML_SetCharacterDataHandler(x->parser, on_text);
    XML_SetEntityDeclHandler(x->parser, on_entity);
    err e = feed(x, reterr);
    XML_ParserFree(x->parser);
    x->parser = NULL;
    buf_done(&x->text);
    return e;
}
