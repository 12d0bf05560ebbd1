/* How the key of a task says that its function `has_effects` (graph/registry.h). The key is all
 * that every scheduler sees of a task: Dask's clients pickle the rest, and their optimizers drop
 * annotations. The marks are part of the protocol, and python/cdask/_on_dask/_scheduler_plugin.py
 * reads them too. */
#ifndef BASE_COMMIT_MARKS_H
#define BASE_COMMIT_MARKS_H

/* Begins the name of a delayed call, which is its key. */
#define COMMIT_MARK_DELAYED "cdask.commit-"
/* Stands for the name of a function that is mapped over partitions. */
#define COMMIT_MARK_MAPPED "frame.commit"
/* The same from clients of earlier releases, for a write with an encoder in Python. */
#define COMMIT_MARK_EARLIER "python.commit"

#endif
