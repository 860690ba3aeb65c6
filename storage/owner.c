#include "storage/owner.h"

#include <linux/capability.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

void owner_adopt(const char *path)
{
    struct __user_cap_header_struct self = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct before[_LINUX_CAPABILITY_U32S_3] = {{0}};
    struct stat facts;
    if (geteuid() != 0 || path == NULL || stat(path, &facts) != 0 ||
        syscall(SYS_capget, &self, before) != 0) {
        return;
    }
    const int group = setfsgid(facts.st_gid);
    const int user = setfsuid(facts.st_uid);
    /* Leaving the file system user 0 drops the capabilities for files: capabilities(7). */
    if (syscall(SYS_capset, &self, before) != 0) {
        (void)setfsuid((uid_t)user);
        (void)setfsgid((gid_t)group);
    }
}

bool owner_is_same(const char *path, const char *other)
{
    struct stat first;
    struct stat second;
    return stat(path, &first) == 0 && stat(other, &second) == 0 && first.st_uid == second.st_uid;
}
