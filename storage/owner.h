/* Files that root creates in a service's directory must belong to that service, which could
 * otherwise neither read nor replace them. */
#ifndef STORAGE_OWNER_H
#define STORAGE_OWNER_H

/* If the process is root's, the calling thread, and threads that it starts later, create files as
 * the owner of `path` from now on. Root still reads and writes everything. Unlike a final chown,
 * this also holds for a command that is killed. Does nothing for another user, or for a path that
 * is missing or NULL. */
void owner_adopt(const char *path);

/* Whether both exist and belong to one user. */
bool owner_is_same(const char *path, const char *other);

#endif
