/* Temporary files without a name: gone when they are closed, and when the process ends. */
#ifndef APPS_FORMATS_TABLE_SCRATCH_H
#define APPS_FORMATS_TABLE_SCRATCH_H

/* In $TMPDIR, else /var/tmp, else /tmp. The descriptor, or -1 with errno. */
int scratch_open(void);

#endif
