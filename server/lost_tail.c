#include "server/lost_tail.h"

#include <string.h>

#include "base/log.h"
#include "base/require.h"
#include "server/checkpoint/checkpoint_work.h"
#include "server/failure.h"
#include "server/parts.h"
#include "storage/smallfile.h"
#include "storage/tree.h"

static const char MARKER_NAME[] = "log-incomplete";

err lost_tail_open(struct node *n, struct errtext *reterr)
{
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    const struct checkpoint_path marker = checkpoint_path(&paths, MARKER_NAME, NULL);
    return tree_exists(paths.files, marker.text, &n->lost_tail, reterr);
}

err lost_tail_record(struct node *n, struct errtext *reterr)
{
    require(n->consensus == NULL);
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    n->lost_tail = true;
    return smallfile_write(paths.files, n->config.data, MARKER_NAME, bytes_text(""), reterr);
}

static err remove_marker(struct node *n, struct errtext *reterr)
{
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    const struct checkpoint_path marker = checkpoint_path(&paths, MARKER_NAME, NULL);
    TRY(tree_unlink(paths.files, marker.text, reterr));
    const int result = paths.files->dirsync(paths.files->ctx, n->config.data);
    if (result < 0) {
        return err_fail(reterr, ERR_IO, "sync %s: %s", n->config.data, strerror(-result));
    }
    return err_ok();
}

void lost_tail_second(struct node *n)
{
    if (!n->lost_tail) {
        return;
    }
    const bool has_signed_records = ledger_head(n->ledger).position >= n->heads.plan.signed_size;
    if (!has_signed_records || !consensus_rejoin(n->consensus)) {
        alarm_raise(n, ALARM_LOG_INCOMPLETE, n->id,
                    "%s has lost the end of its log, and does not vote until a leader restores it",
                    n->config.node);
        return;
    }
    n->lost_tail = false;
    alarm_clear(n, ALARM_LOG_INCOMPLETE, n->id);
    log_warn("the leader has restored the log, so this node votes again; check its disk");
    struct errtext why;
    if (failed(remove_marker(n, &why))) {
        node_fail(n, "%s", why.text);
    }
}
