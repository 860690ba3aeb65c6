/* Which software this is, as each program's --version, a node's log and `status` say it. */
#ifndef BASE_VERSION_H
#define BASE_VERSION_H

/* "0.2.0+1a2b3c4": the release, and the commit it was built from; the release alone if the build
 * had no history. Printable ASCII, below 32 octets: nodes tell it each other. Static. */
const char *version_text(void);

#endif
