/* Where the files of a folder's archive lie (docs/reference/archive.md, "Files").
 *
 *   issued/XX/NAME   XX is the low byte of NAME's 32-bit FNV-1a hash
 *   issued/NAME      written by releases up to 0.6, and never moved
 *
 * Callers and sealed records always say "issued/NAME", and readers look in both places. The
 * functions block, and may be called on any thread. */
#ifndef STORAGE_FOLDER_ARCHIVE_H
#define STORAGE_FOLDER_ARCHIVE_H

#include "storage/folder.h"

enum { FOLDER_ARCHIVE_SUBFOLDERS = 256 };

/* "issued/XX/NAME" for "issued/NAME". False for a name outside the archive. */
bool folder_archive_split_name(const char *name, char ret[PATH_MAX]);

/* Gets a file's NAME. False ends the walk. */
typedef bool folder_archive_visitor(void *ctx, const char *name);

/* Visits the committed files in no particular order; twice if one lies in both places. A folder
 * without an archive has none. Fails with IO. */
err folder_archive_walk(const struct folder *f, void *ctx, struct errtext *reterr,
                        folder_archive_visitor *on_file) ERR_MUST_USE;

#endif
