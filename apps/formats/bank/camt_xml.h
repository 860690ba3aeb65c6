/* One XML document of apps/formats/bank/camt.h. */
#ifndef APPS_FORMATS_BANK_CAMT_XML_H
#define APPS_FORMATS_BANK_CAMT_XML_H

#include "apps/formats/bank/camt.h"
#include "apps/formats/table/xml.h"

struct camt_xml;

/* Sets the callbacks of x, which the caller then reads. The name outlives the findings. */
struct camt_xml *camt_xml_new(struct camt *c, const char *name, struct xml *x);

/* Frees it. NULL: it was a statement or a status report;
 * else what it is instead, and what to do (static). */
const char *camt_xml_end(struct camt_xml *r);

#endif
