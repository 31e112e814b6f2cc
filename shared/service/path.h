/* service/path.h -- a path that is written in a file.
 *
 * A relative one starts at that file's folder, so that the folder works from
 * any working directory. Symbolic links to the file are not followed:
 * Kubernetes points them at a folder that it replaces.
 */
#ifndef PERCH_SERVICE_PATH_H
#define PERCH_SERVICE_PATH_H

/* Return `path` as this process must open it. The caller frees the result. If
 * `file` is NULL or a pipe like /dev/stdin, the path stays as it is. */
char *path_in_file(const char *file, const char *path);

#endif
