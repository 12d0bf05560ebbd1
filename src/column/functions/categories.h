/* The functions of categorical columns. */
#ifndef COLUMN_FUNCTIONS_CATEGORIES_H
#define COLUMN_FUNCTIONS_CATEGORIES_H

#include "column/functions/functions.h"

extern const struct column_function category_functions[];

#endif
