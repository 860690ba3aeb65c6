/* One XML document of apps/formats/bank/camt.h. */
#ifndef APPS_FORMATS_BANK_CAMT_XML_H
#define APPS_FORMATS_BANK_CAMT_XML_H

#include "apps/formats/bank/camt.h"
#include "apps/formats/table/xml.h"

struct camt_xml;

/* Sets the callbacks of x, which the caller then reads. The name outlives the findings. */
struct camt_xml *camt_xml_new(struct camt *c, const char *name, struct xml *x);

/* Frees the reader. Returns NULL if the document was a statement or a status report. Otherwise
 * returns a static text that says what it is, and what to do. */
const char *camt_xml_end(struct camt_xml *r);

#endif
