/* Dates and timestamps in Spark's legacy calendar, which is Julian before 1582-10-15 and knows no
 * local mean time before 1900. They are rebased to the values that show the same day and time in
 * the proleptic Gregorian calendar, which Parquet specifies. */
#ifndef IO_PARQUET_SPARK_CALENDAR_H
#define IO_PARQUET_SPARK_CALENDAR_H

#include "io/parquet/elements.h"
#include "io/parquet/pages.h"

/* Sets `legacy_calendar` of the elements that are stored in it. */
void parquet_find_legacy_calendar(struct parquet_footer *footer,
                                  const struct parquet_spark_notes *notes);

/* Whether any of these plain values, or this bound, is old enough to be rebased. */
bool parquet_needs_rebase(const struct parquet_element *element, struct parquet_bytes values);

/* Replaces plain `*values` by the rebased ones in `to`, where they may lie already.
 * Errors: DK_ENOMEM, DK_ENOTSUP (the writer's time zone is unknown), DK_ENOFILE (its rules). */
dk_status parquet_rebase(struct memory *memory, const struct parquet_element *element,
                         struct parquet_bytes *values, struct parquet_buffer *to,
                         dk_error *err) DK_NODISCARD;

#endif
