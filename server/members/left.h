/* The file data/left says why the node has left the cluster. The node does not start while the file
 * exists. */
#ifndef SERVER_MEMBERS_LEFT_H
#define SERVER_MEMBERS_LEFT_H

#define LEFT_FILE "left"

/* The file contains this phrase if the institutions removed the node. With any other reason, such
 * as a copied disk, the data may still be needed. Stored files depend on these words. */
#define LEFT_REMOVED "was removed from the ledger"

#endif
