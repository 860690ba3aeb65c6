/* One file: what it is, and its readings. */
#ifndef FORMATS_METER_FILE_H
#define FORMATS_METER_FILE_H

#include "formats/meter/take.h"
#include "formats/table/table.h"

/* Opens, recognises and reads a file; everything that is wrong with it goes to the findings. */
void file_read(const char *path, struct take *take);

#endif
