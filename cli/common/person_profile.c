#include "cli/common/person_profile.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

static err copy_cas(struct profile *p, const char *dir, json_t *names, struct errtext *reterr)
{
    err e = err_ok();
    for (size_t i = 0; i < p->ca_count && !failed(e); i++) {
        const char *name = arena_printf(&p->arena, "ca-%zu.crt", i + 1);
        SCOPED(buf) pem = buf_empty(KEYFILE_BYTES_MAX);
        e = keyfile_read_public(p->cas[i], &pem, reterr);
        if (!failed(e)) {
            e = keyfile_write_public(arena_printf(&p->arena, "%s/%s", dir, name), buf_bytes(&pem),
                                     reterr);
        }
        json_array_append_new(names, json_string(name));
    }
    return e;
}

static json_t *describe(struct profile *p, const char *party, bool auditor)
{
    json_t *nodes = json_array();
    for (size_t i = 0; i < p->node_count; i++) {
        const struct profile_node *as_written = &p->nodes[i];
        for (size_t k = 0; k < p->written_count; k++) {
            if (strcmp(p->written[k].name, p->nodes[i].name) == 0) {
                as_written = &p->written[k];
            }
        }
        json_array_append_new(nodes,
                              json_pack("{ss ss ss* ss*}", "name", p->nodes[i].name, "address",
                                        p->nodes[i].address, "institution", as_written->institution,
                                        "gateway", as_written->gateway));
    }
    return json_pack("{ss so so s[] ss s{ss}}", "origin", p->origin, "ledger_id",
                     show_hex(bytes_of(p->ledger_id, sizeof p->ledger_id)), "nodes", nodes, "ca",
                     auditor ? "auditor" : "person", party, "parties", party,
                     arena_printf(&p->arena, "%s.key", party));
}

err person_profile_write(struct profile *p, const char *party, bool auditor, const char *dir,
                         struct errtext *reterr)
{
    const char *path = arena_printf(&p->arena, "%s/profile.json", dir);
    if (access(path, F_OK) == 0) {
        return err_fail(reterr, ERR_INVALID, "%s is there already: name another --dir", path);
    }
    TRY(dir_make(dir, reterr));
    json_auto_t *profile = describe(p, party, auditor);
    TRY(copy_cas(p, dir, json_object_get(profile, "ca"), reterr));
    SCOPED_FREE char *text = json_dumps(profile, JSON_INDENT(2));
    require(text != NULL);
    return keyfile_write_public(path, bytes_text(arena_printf(&p->arena, "%s\n", text)), reterr);
}
