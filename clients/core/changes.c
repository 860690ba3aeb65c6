#include "clients/core/changes.h"

#include "clients/core/revision.h"
#include "crypto/lines.h"

static struct bytes trailer(const struct grpc_result *r, const char *name)
{
    struct bytes value;
    return r->from_server && !failed(grpc_client_trailer(r->call, name, &value)) ? value
                                                                                 : bytes_text("");
}

static void advance(uint64_t *revision, uint64_t epoch, struct bytes text)
{
    uint64_t height = 0;
    if (lines_decimal(text, &height) && revision_of(epoch, height) > *revision) {
        *revision = revision_of(epoch, height);
    }
}

void changes_note(struct changes *c, const struct grpc_result *r, uint64_t known)
{
    uint64_t epoch = revision_epoch(known);
    struct bytes number;
    struct bytes rest;
    struct bytes height;
    struct bytes count;
    if (lines_split(trailer(r, "concordat-charter"), '.', &number, &rest) &&
        lines_split(rest, '.', &height, &count) && lines_decimal(count, &c->revocations) &&
        lines_decimal(number, &epoch)) {
        advance(&c->trust_list, epoch, height);
    }
    advance(&c->trust_list, epoch, trailer(r, "concordat-authorities"));
    advance(&c->nodes, epoch, trailer(r, "concordat-nodes"));
}
