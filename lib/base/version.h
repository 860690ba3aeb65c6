/* The software version, as shown by each program's --version, a node's log and `status`. */
#ifndef BASE_VERSION_H
#define BASE_VERSION_H

/* Returns the release and the commit that it was built from, as in "0.2.0+1a2b3c4", or only the
 * release if the build had no git history. The string is static, printable ASCII and shorter than
 * 32 bytes, since nodes send it to each other. */
const char *version_text(void);

#endif
