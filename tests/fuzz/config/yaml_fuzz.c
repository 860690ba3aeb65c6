/* Target: the configuration files of the node and the gateway. */
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/require.h"
#include "gateway/settings.h"
#include "server/config/config.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct config node;
    struct settings gateway;
    struct errtext why;
    char path[64];
    const int fd = memfd_create("yaml", 0);
    require(fd >= 0 && write(fd, data, size) == (ssize_t)size);
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    if (failed(config_load(path, &node, &why))) {
        require(strstr(why.text, path) != NULL);
    } else {
        require(node.data[0] == '/' && node.head_key[0] == '/' && node.workers > 0);
    }
    if (failed(gateway_settings_load(path, &gateway, &why))) {
        require(strstr(why.text, path) != NULL);
    } else {
        require(gateway.authority[0] == '/' && gateway.token_count <= CONFIG_LIST_MAX);
    }
    config_done(&node);
    settings_done(&gateway);
    close(fd);
    return 0;
}
