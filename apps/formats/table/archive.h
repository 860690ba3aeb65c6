/* The parts of a ZIP archive, each read as a stream of XML. What it would unpack to is bounded, so
 * a small file that holds terabytes is refused before it is read. */
#ifndef APPS_FORMATS_TABLE_ARCHIVE_H
#define APPS_FORMATS_TABLE_ARCHIVE_H

#include "apps/formats/table/source.h"
#include "apps/formats/table/xml.h"

struct archive;

/* The source outlives it. INVALID with the reason: no archive, or a damaged one. Fails with LIMIT
 * if it would unpack to more than any workbook. */
err archive_open(struct source *s, struct archive **ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts NULL. */
void archive_free(struct archive *a);

/* Letter case does not count. */
bool archive_has(const struct archive *a, const char *part);

/* The name of a part, which the archive owns; NULL beyond the last one. */
const char *archive_part(const struct archive *a, size_t index);

/* Reads a part with xml_read, whose callbacks and ctx are set. Fails with INVALID, and a reason
 * that names the part. */
err archive_read(struct archive *a, const char *part, struct xml *x,
                 struct errtext *reterr) ERR_MUST_USE;

#endif
