/* data/left: a text that says why the node takes no part any more. It does not start while the
 * file exists. */
#ifndef SERVER_MEMBERS_LEFT_H
#define SERVER_MEMBERS_LEFT_H

#define LEFT_FILE "left"

/* In the text if the institutions removed the node. With any other reason, such as a copied disk,
 * the data may still be needed. Stored files depend on these words. */
#define LEFT_REMOVED "was removed from the ledger"

#endif
