/* store/file_user.h -- lets root open a service's files as that service.
 *
 * A service controls the names in its folder, and root would follow a link
 * there to any file. So a program of root puts the service's user and group
 * into its saved ids (setresuid), and opens such files between these two calls.
 * In any other process, the calls do nothing. Both keep errno.
 */
#ifndef PERCH_STORE_FILE_USER_H
#define PERCH_STORE_FILE_USER_H

/* Let this thread access files with the saved ids. */
void file_user_service(void);
/* Let it access files with the effective ids again. */
void file_user_own(void);

#endif
