#include "server/config/fd_limit.h"

#include <errno.h>
#include <string.h>
#include <sys/resource.h>

#include "base/limits.h"
#include "base/log.h"
#include "base/require.h"
#include "server/config/config.h"

err fd_limit_clients(uint64_t files, uint32_t own, uint32_t wanted, uint32_t *ret_clients,
                     struct errtext *reterr)
{
    require(ret_clients != NULL);
    uint64_t left = files > own ? files - own : 0;
    if (left < FILES_CLIENTS_MIN) {
        return err_fail(reterr, ERR_LIMIT,
                        "this process may open %llu files, and this node needs %u: raise the hard "
                        "limit (LimitNOFILE= of systemd, ulimit -Hn)",
                        (unsigned long long)files, own + FILES_CLIENTS_MIN);
    }
    *ret_clients = wanted < left ? wanted : (uint32_t)left;
    return err_ok();
}

err fd_limit_apply(struct config *config, struct errtext *reterr)
{
    struct rlimit now;
    if (getrlimit(RLIMIT_NOFILE, &now) != 0) {
        return err_fail(reterr, ERR_IO, "limit of open files: %s", strerror(errno));
    }
    const struct rlimit all = {.rlim_cur = now.rlim_max, .rlim_max = now.rlim_max};
    if (now.rlim_cur < now.rlim_max && setrlimit(RLIMIT_NOFILE, &all) == 0) {
        now = all;
    }
    uint32_t wanted = config->clients_max;
    uint32_t own = FILES_RESERVED + (config->metrics != NULL ? FILES_METRICS : 0);
    TRY(fd_limit_clients(now.rlim_cur, own, wanted, &config->clients_max, reterr));
    if (config->clients_max < wanted) {
        log_warn("this process may open %llu files: %u clients at once instead of %u",
                 (unsigned long long)now.rlim_cur, config->clients_max, wanted);
    }
    return err_ok();
}
