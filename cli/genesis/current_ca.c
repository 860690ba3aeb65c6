#include "cli/genesis/current_ca.h"

#include <dirent.h>
#include <stdlib.h>

#include "crypto/cert.h"

static bool has_issued(const char *dir, const struct cert *cert, struct arena *a)
{
    struct cert *ca = NULL;
    struct errtext why;
    const bool issued = !failed(cert_read(arena_printf(a, "%s/ca.crt", dir), &ca, &why)) &&
                        !failed(cert_signed_by(cert, ca, &why));
    cert_free(ca);
    return issued;
}

err current_ca_find(const char *dir, struct arena *a, const char **ret, struct errtext *reterr)
{
    struct cert *node = NULL;
    struct dirent **entries = NULL;
    TRY(cert_read(arena_printf(a, "%s/node/node.crt", dir), &node, reterr));
    const char *found = arena_printf(a, "%s/institution", dir);
    if (!has_issued(found, node, a)) {
        found = NULL;
    }
    const int count = scandir(dir, &entries, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        const char *candidate = arena_printf(a, "%s/%s", dir, entries[i]->d_name);
        if (found == NULL && entries[i]->d_name[0] != '.' && has_issued(candidate, node, a)) {
            found = candidate;
        }
        free(entries[i]);
    }
    free((void *)entries);
    cert_free(node);
    *ret = found;
    return found != NULL ? err_ok()
                         : err_fail(reterr, ERR_NOT_FOUND,
                                    "no CA in %s has issued node/node.crt; copy the current one to "
                                    "%s/ca-2/ca.crt",
                                    dir, dir);
}
