/* Formats that are whole documents instead of tables, with instants in UTC or with an offset. */
#ifndef APPS_ENERGY_METER_DOCUMENT_H
#define APPS_ENERGY_METER_DOCUMENT_H

#include "apps/energy/meter/take.h"
#include "apps/formats/table/source.h"
#include "apps/formats/table/xml.h"

struct document_format {
    const char *name; /* "SDAT-CH E66" */
    /* Whether the text of a file begins like one; begin holds its first 4 KiB, as UTF-8. */
    bool (*known)(struct bytes begin);
    /* Reads all of it. */
    void (*read)(struct source *s, struct take *t);
};

/* ---- for the formats themselves ---- */

/* Reads the source with xml_read, whose callbacks and ctx are set. False after a fault with line
 * and column: it is damaged. */
bool document_xml(struct source *s, struct take *t, struct xml *x);

/* An amount of energy: a number with a decimal point times mwh. False after a fault: no number,
 * below zero, too large. What is finer than 1 mWh is rounded and remarked. */
bool document_amount(struct take *t, struct bytes text, int64_t mwh, const struct place *at,
                     int64_t *ret);

/* A whole number of at most 15 digits, perhaps with a minus before it. Returns false if the text is
 * not such a number. */
bool document_whole(struct bytes text, int64_t *ret);

extern const struct document_format FORMAT_SDAT;
extern const struct document_format FORMAT_GREEN_BUTTON;
extern const struct document_format FORMAT_MSCONS;
extern const struct document_format FORMAT_EDA_RECORD;

#endif
