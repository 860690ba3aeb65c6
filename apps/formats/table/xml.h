/* XML as a stream of elements: names without their prefix, and the text that an element ends with.
 * Entities that a document defines itself, and other files, are never read. */
#ifndef APPS_FORMATS_TABLE_XML_H
#define APPS_FORMATS_TABLE_XML_H

#include "base/buf.h"
#include "base/err.h"

enum {
    XML_DEPTH_MAX = 64,       /* workbooks and meter documents nest less than 20 deep */
    XML_TEXT_MAX = 256 << 10, /* a cell has at most 32,767 characters */
    XML_TOKEN_MAX = 4 << 20,  /* one tag with its attributes, or one comment */
};

struct xml {
    /* Set by the caller. */
    size_t (*more)(void *from, uint8_t *to, size_t size); /* 0: the end */
    void *from;
    const char *encoding; /* of what more gives; NULL: the document says it */
    void (*on_begin)(struct xml *x, const char *name, const char **attributes);
    /* text: the characters since the tag before, kept until the call returns. */
    void (*on_end)(struct xml *x, const char *name, struct bytes text);
    void *ctx;

    /* While reading. */
    uint64_t line; /* both from 1; set by xml_find_place, and where the document is damaged */
    uint32_t column;
    struct buf text; /* owned */
    void *parser;
    const char *refusal; /* static; why reading ended before the document did */
    size_t depth;
    bool stopped;
};

/* Reads the whole document, or until xml_stop. INVALID: damaged, with the reason; line and column
 * say where. */
err xml_read(struct xml *x, struct errtext *reterr) ERR_MUST_USE;

/* Within a callback: no more elements are wanted. */
void xml_stop(struct xml *x);

/* Within a callback: sets line and column to the tag that is being told. */
void xml_find_place(struct xml *x);

/* Returns the value of an attribute, whatever its prefix, or NULL if it is absent. */
const char *xml_attribute(const char **attributes, const char *name);

#endif
