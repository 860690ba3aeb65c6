#include "gateway/jobs/sandbox.h"

#include <fcntl.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* clang-format off */
static const char *const SYSTEM[] = {
    /* programs, libraries and their data; not /usr/local/etc */
    "/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/libexec", "/usr/share",
    "/usr/local/bin", "/usr/local/lib", "/usr/local/share", "/etc/ld.so.cache", INSTALLED_DATA,
    /* name resolution */
    "/etc/hosts", "/etc/host.conf", "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/gai.conf",
    /* the libraries' settings */
    "/etc/ssl/openssl.cnf", "/etc/ssl/certs", "/etc/localtime",
    "/etc/fonts", "/var/cache/fontconfig",
    /* Landlock itself keeps a process out of the memory and descriptors of others */
    "/proc", "/sys/devices/system/cpu", "/dev/urandom",
    NULL,
};
/* clang-format on */

enum {
    /* Newer than the kernel headers of Debian 12. */
    ACCESS_TRUNCATE = 1 << 14,
    ABI_TRUNCATE = 3,

    ACCESS_ALL_V1 = (LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1,
    ACCESS_OF_FILES = LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE |
                      LANDLOCK_ACCESS_FS_WRITE_FILE | ACCESS_TRUNCATE,
    ACCESS_READ =
        LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR,
    /* No symbolic links: the gateway, which reads the job's output, would follow them. */
    ACCESS_WRITE = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR |
                   LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_MAKE_REG |
                   LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |
                   LANDLOCK_ACCESS_FS_REMOVE_DIR,
};

static long abi_version(void)
{
    return syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
}

bool sandbox_available(void)
{
    return abi_version() >= 1;
}

/* A path that is missing, or a rule that fails, only leaves the process with less. */
static void allow(int ruleset, const char *path, uint64_t access)
{
    struct stat facts;
    const int fd = open(path, O_PATH | O_CLOEXEC);
    if (fd < 0) {
        return;
    }
    const bool directory = fstat(fd, &facts) == 0 && S_ISDIR(facts.st_mode);
    const struct landlock_path_beneath_attr rule = {
        .allowed_access = directory ? access : access & ACCESS_OF_FILES, .parent_fd = fd};
    (void)syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(fd);
}

bool sandbox_enter(const char *folder, const char *const *readable)
{
    const uint64_t truncation = abi_version() >= ABI_TRUNCATE ? ACCESS_TRUNCATE : 0;
    const struct landlock_ruleset_attr denied = {.handled_access_fs = ACCESS_ALL_V1 | truncation};
    const int ruleset = (int)syscall(SYS_landlock_create_ruleset, &denied, sizeof denied, 0);
    if (ruleset < 0) {
        return false;
    }
    allow(ruleset, folder, ACCESS_WRITE | truncation);
    allow(ruleset, "/dev/null", ACCESS_WRITE | truncation);
    for (const char *const *path = SYSTEM; *path != NULL; path++) {
        allow(ruleset, *path, ACCESS_READ);
    }
    for (; *readable != NULL; readable++) {
        allow(ruleset, *readable, ACCESS_READ);
    }
    const bool confined = prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
                          syscall(SYS_landlock_restrict_self, ruleset, 0) == 0;
    close(ruleset);
    return confined;
}
