#include "apps/formats/document/pdf.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "base/require.h"

#define MODULE "concordat-pdf.so"

#ifdef PDF_SANITIZED
/* Fontconfig stores offsets instead of pointers, so LeakSanitizer takes its caches for leaks. */
const char *__lsan_default_suppressions(void);
const char *__lsan_default_options(void);

const char *__lsan_default_suppressions(void)
{
    return "leak:libfontconfig\n";
}

const char *__lsan_default_options(void)
{
    return "print_suppressions=0";
}
#endif

/* Relative to the program, so that a build or a moved installation uses its own module. */
static const char *find_module(char path[PATH_MAX])
{
    static const char *const FOLDERS[] = {PDF_BUILD_DIR, PDF_MODULE_DIR};
    const ssize_t size = readlink("/proc/self/exe", path, PATH_MAX);
    char *slash = size > 0 ? memrchr(path, '/', (size_t)size) : NULL;
    for (size_t i = 0; slash != NULL && i < sizeof FOLDERS / sizeof *FOLDERS; i++) {
        const size_t room = PATH_MAX - (size_t)(slash - path);
        if ((size_t)snprintf(slash, room, "/../%s/" MODULE, FOLDERS[i]) < room &&
            access(path, R_OK) == 0) {
            return path;
        }
    }
    return PDF_INSTALL_DIR "/" MODULE;
}

err pdf_load(const struct pdf_writer **ret, struct errtext *reterr)
{
    char path[PATH_MAX];
    void *module = dlopen(find_module(path), RTLD_LAZY | RTLD_LOCAL | RTLD_NODELETE);
    if (module == NULL) {
        return err_fail(reterr, ERR_IO, "cannot load the PDF module: %s; reinstall concordat",
                        dlerror());
    }
    const struct pdf_writer *writer = dlsym(module, "PDF_WRITER");
    (void)dlclose(module);
    require(writer != NULL);
    *ret = writer;
    return err_ok();
}
