/* One file: what it is, and its readings. */
#ifndef APPS_ENERGY_METER_FILE_H
#define APPS_ENERGY_METER_FILE_H

#include "apps/energy/meter/take.h"
#include "apps/formats/table/table.h"

/* Opens, recognises and reads a file; everything that is wrong with it goes to the findings. */
void file_read(const char *path, struct take *take);

#endif
