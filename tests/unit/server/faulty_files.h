/* Files that fail, for tests of what must survive a crash between any two steps. */
#ifndef TESTS_UNIT_SERVER_FAULTY_FILES_H
#define TESTS_UNIT_SERVER_FAULTY_FILES_H

#include <stdint.h>

#include "storage/fileops.h"

/* The system's files until call number `at`: that one fails (or happens, and the process dies after
 * it), and so does every later one, as for a process that is gone. */
struct faulty {
    struct fileops real;
    uint64_t calls, at; /* at 0: never */
    bool takes_effect;
    bool dead;
};

/* f must outlive them. */
struct fileops faulty_ops(struct faulty *f);

#endif
