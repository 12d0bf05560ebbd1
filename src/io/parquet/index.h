/* What a file knows of parts of a group of rows: the bounds of each page, and which values a column
 * cannot have.
 * Source: PageIndex.md and BloomFilter.md of Apache Parquet. */
#ifndef IO_PARQUET_INDEX_H
#define IO_PARQUET_INDEX_H

#include "base/vector.h"
#include "io/parquet/footer.h"
#include "io/source.h"

struct parquet_indexed_page {
    int64_t first_row; /* of the group */
    struct parquet_bytes least;
    struct parquet_bytes greatest;
    int64_t null_count; /* -1: not known */
    bool is_missing;    /* all of its values are */
};

/* The pages of one column in one group. */
struct parquet_index {
    struct arena arena;
    struct vector pages; /* of struct parquet_indexed_page, by row */
};

/* Reads the page index of column chunk `place` in a row group. If the file has none that can be
 * believed, the statistics in the page headers are used. There are no pages if nothing is known of
 * them.   Errors: DK_ENOMEM. Then there is nothing to free. */
dk_status parquet_index_read(struct parquet_index *index, struct memory *memory,
                             struct fs_input input, const struct parquet_footer *footer,
                             const struct parquet_group *group,
                             const struct parquet_element *element, int32_t place) DK_NODISCARD;
void parquet_index_free(struct parquet_index *index);
/* The page that has a row. */
const struct parquet_indexed_page *parquet_index_find(const struct parquet_index *index,
                                                      int64_t row);
/* The row behind the last of a page, in a group of `nrows`. */
static inline int64_t parquet_index_end(const struct parquet_index *index,
                                        const struct parquet_indexed_page *page, int64_t nrows)
{
    const struct parquet_indexed_page *pages = index->pages.data;
    return page == &pages[index->pages.count - 1] ? nrows : page[1].first_row;
}

/* Whether the chunk may have the value, which is a literal of one row: true if its filter does not
 * say no, or if there is none. */
bool parquet_may_have(struct fs_input input, const struct parquet_element *element,
                      const struct parquet_chunk *chunk, const struct view *literal);

#endif
