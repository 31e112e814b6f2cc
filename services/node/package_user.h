/* node/package_user.h -- lets root run a command for a node of the Debian
 * package, which runs as the user perch-node.
 *
 * All functions end the program if they cannot change the user. They do
 * nothing unless root runs it, and `genesis` is in that user's home folder.
 */
#ifndef PERCH_NODE_PACKAGE_USER_H
#define PERCH_NODE_PACKAGE_USER_H

/* Continue as the node's user, and so see what the node sees. */
void package_user_become(const char *genesis);
/* Prepare for a backup. Stay root, but access files as the node's user until
 * file_user_own (store/file_user.h). */
void package_user_read_as(const char *genesis);
/* Prepare for a command that writes into `data`. Give the node's user the files
 * in its home folder, and continue as that user: root would follow any link
 * that a compromised node has left there. */
void package_user_write_to(const char *genesis, const char *data);

#endif
