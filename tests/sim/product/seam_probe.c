/* The disk probe compares inodes, which the simulated disk lacks, so these nodes run without it.
 * tests/integration/node/lost_files.py and stalled_nodes.py test it on real nodes. */
#include "server/monitor/disk_probe.h"

err disk_probe_open(struct node *n, struct errtext *reterr)
{
    return err_ok();
}

void disk_probe_close(struct node *n)
{
}

void disk_probe_reopened(struct node *n)
{
}

void disk_probe_second(struct node *n)
{
}

bool disk_probe_is_pending(const struct node *n)
{
    return false;
}

bool disk_probe_misses_history(const struct node *n)
{
    return false;
}
