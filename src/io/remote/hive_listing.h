/* Listing a remote dataset without the Hive folders that a filter excludes. */
#ifndef IO_REMOTE_HIVE_LISTING_H
#define IO_REMOTE_HIVE_LISTING_H

#include "io/files.h"

/* As remote_glob_folder(). It lists one level at a time down to the last key of the filter, and
 * then all below the folders that are left. If these have no files, it also lists excluded folders,
 * up to the first that has some: those tell the columns. Below the other excluded folders it lists
 * only the levels whose names are values of a key that is read. */
dk_status remote_glob_pruned(struct arena *arena, const char *folder, dk_names endings,
                             const struct folder_filter *filter, struct vector *found,
                             struct vector *others, dk_error *err) DK_NODISCARD;

#endif
