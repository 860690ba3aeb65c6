#include "gateway/failover.h"

#include <stdlib.h>

#include <jansson.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "gateway/tls_files.h"
#include "net/grpc.h"
#include "proto/methods.h"

static err load_tls(const json_t *paths, struct tls_ctx **ret, struct errtext *reterr)
{
    const size_t count = json_array_size(paths);
    struct buf *files = mem_new(count, sizeof *files);
    struct tls_ca *cas = mem_new(count, sizeof *cas);
    err e = err_ok();
    for (size_t i = 0; i < count; i++) {
        buf_init(&files[i], KEYFILE_BYTES_MAX);
        if (!failed(e)) {
            e = keyfile_read_public(json_string_value(json_array_get(paths, i)), &files[i], reterr);
        }
        cas[i].cert = buf_bytes(&files[i]);
    }
    const struct tls_options options = {.cas = cas, .ca_count = count, .alpn = grpc_alpn};
    e = failed(e) ? e : tls_files_load(options, NULL, NULL, ret, reterr);
    for (size_t i = 0; i < count; i++) {
        buf_done(&files[i]);
    }
    free(files);
    free(cas);
    return e;
}

err failover_open(struct failover *f, const struct settings *s, const struct network *n,
                  const json_t *cas, struct grpc_channel_options options, struct errtext *reterr)
{
    const json_t *nodes = json_object_get(n->profile, "nodes");
    const json_t *own = json_object_get(json_array_get(n->shown, 0), "name");
    require(json_array_size(nodes) <= NETWORK_NODES_MAX);
    f->takes_jobs = s->job_failover;
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        json_t *listed = json_array_get(nodes, i);
        struct failover_node node;
        if (json_unpack(listed, "{ss ss ss}", "name", &node.name, "institution", &node.institution,
                        "address", &node.address) != 0 ||
            strcmp(node.name, json_string_value(own)) == 0) {
            continue;
        }
        node.is_sibling = strcmp(node.institution, s->institution) == 0 &&
                          json_object_get(listed, "gateway") == NULL;
        if (f->takes_jobs || node.is_sibling) {
            TRY(options.tls == NULL ? load_tls(cas, &options.tls, reterr) : err_ok());
            options.address = node.address;
            node.upstream = upstream_new(&options, "failover", UPSTREAM_CHANNELS_MAX);
            f->nodes[f->count++] = node;
        }
    }
    tls_ctx_free(options.tls);
    return err_ok();
}

void failover_close(struct failover *f)
{
    for (size_t i = 0; i < f->count; i++) {
        upstream_free(f->nodes[i].upstream);
    }
}

const struct failover_node *failover_take(const struct failover *f, struct bytes *target)
{
    const struct bytes prefix = bytes_text(FAILOVER_PREFIX);
    if (!bytes_has_prefix(*target, prefix)) {
        return NULL;
    }
    const struct bytes rest = bytes_of(target->data + prefix.size, target->size - prefix.size);
    for (size_t i = 0; i < f->count; i++) {
        const struct bytes name = bytes_text(f->nodes[i].name);
        if (bytes_has_prefix(rest, name) && rest.size > name.size && rest.data[name.size] == '/') {
            *target = bytes_of(rest.data + name.size, rest.size - name.size);
            return &f->nodes[i];
        }
    }
    return NULL;
}

bool failover_admits(const struct failover *f, const struct failover_node *node, const char *method,
                     bool own_is_away)
{
    static const char *const FOR_ACCESS_LOG[] = {METHOD_CHALLENGE, METHOD_OPEN, METHOD_LOOKS,
                                                 METHOD_CLOSE, METHOD_HEALTH_CHECK};
    for (size_t i = 0; i < sizeof FOR_ACCESS_LOG / sizeof *FOR_ACCESS_LOG; i++) {
        if (node->is_sibling && strcmp(method, FOR_ACCESS_LOG[i]) == 0) {
            return true;
        }
    }
    return f->takes_jobs && own_is_away;
}

json_t *failover_siblings(const struct failover *f)
{
    json_t *names = NULL;
    for (size_t i = 0; i < f->count; i++) {
        if (f->nodes[i].is_sibling) {
            names = names != NULL ? names : json_array();
            json_array_append_new(names, json_string(f->nodes[i].name));
        }
    }
    return names;
}

json_t *failover_names(const struct failover *f)
{
    json_t *names = f->takes_jobs && f->count > 0 ? json_array() : NULL;
    for (size_t i = 0; names != NULL && i < f->count; i++) {
        json_array_append_new(names, json_pack("{ss ss}", "name", f->nodes[i].name, "institution",
                                               f->nodes[i].institution));
    }
    return names;
}
