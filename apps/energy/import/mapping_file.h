/* The mapping file of `community import readings`: columns, answers to the importer's questions,
 * and the layouts of the tables for which those answers were given. */
#ifndef APPS_ENERGY_IMPORT_MAPPING_FILE_H
#define APPS_ENERGY_IMPORT_MAPPING_FILE_H

#include "apps/energy/meter/meter.h"
#include "base/arena.h"
#include "cli/common/command.h"

struct mapping_file {
    struct given given; /* the command line, followed by the saved answers that it lacks */
    const char *columns[MAPPING_FIELDS];
    const char *layouts[MAPPING_LAYOUTS_MAX];
    size_t layout_count;
    struct arena arena;
};

/* Reads --mapping and --column. The caller frees *ret, also after a failure. */
err mapping_file_open(const struct given *g, struct mapping_file **ret,
                      struct errtext *reterr) ERR_MUST_USE;

void mapping_file_free(struct mapping_file *f);

/* Reads the meter files, prints the findings and any proposed mapping, and writes --save-mapping.
 * Returns false after printing an error. The caller frees *ret in any case. */
bool mapping_file_read_meter(struct mapping_file *f, struct meter_options *o, struct meter **ret);

#endif
