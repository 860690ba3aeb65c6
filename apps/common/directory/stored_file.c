#include "apps/common/directory/stored_file.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "apps/common/directory/list_edits.h"
#include "apps/common/directory/list_index_edits.h"

json_t *stored_file_edits(struct list_index *index, struct findings *f)
{
    struct errtext damage;
    json_t *edits = index_edits(index);
    if (failed(index_status(index, &damage))) {
        find_fault(f, NULL, bytes_of(NULL, 0), "%s", damage.text);
    }
    return edits;
}

static bool find_sibling(const char *path, const char *suffix, char ret[PATH_MAX])
{
    const char *dot = strrchr(path, '.');
    return dot != NULL && strcmp(dot, FILE_SUFFIX) == 0 &&
           snprintf(ret, PATH_MAX, "%.*s%s", (int)(dot - path), path, suffix) < PATH_MAX &&
           access(ret, F_OK) == 0;
}

/* NULL if the path is no stored file with edits. */
static json_t *edits_beside(const char *path, struct findings *f)
{
    char changes[PATH_MAX];
    char indexed[PATH_MAX];
    if (!find_sibling(path, CHANGES_SUFFIX, changes)) {
        return NULL;
    }
    struct list_index *index =
        index_open_edited(find_sibling(path, INDEX_SUFFIX, indexed) ? indexed : NULL, changes);
    json_t *edits = stored_file_edits(index, f);
    index_close(index);
    if (json_object_size(edits) == 0) {
        json_decref(edits);
        return NULL;
    }
    return edits;
}

void stored_file_read_people(const char *path, const char *contract, struct people *ret,
                             struct findings *f)
{
    json_auto_t *edits = edits_beside(path, f);
    people_read(path, contract, ret, f);
    list_edits_apply(edits, ret, NULL);
}

struct people_table *stored_file_read_table(const char *path, const char *contract,
                                            struct findings *f)
{
    json_auto_t *edits = edits_beside(path, f);
    struct people_table *table = edits == NULL ? NULL : edited_table_read(path, contract, edits, f);
    return table;
}
