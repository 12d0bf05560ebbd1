#include "column/kernels/aggregate/group_state.h"

#include <string.h>

#define CAPACITY_MIN 16

dk_status group_array_reserve(struct group_array *array, struct memory *memory,
                              size_t element_nbytes, int64_t n)
{
    if (n <= array->capacity)
        return DK_OK;
    int64_t old = array->capacity, capacity = old ? 2 * old : CAPACITY_MIN;
    if (capacity < n)
        capacity = n;
    char *data = memory_resize(memory, array->data, (size_t)old * element_nbytes,
                               (size_t)capacity * element_nbytes);
    if (!data)
        return DK_ENOMEM;
    memset(data + (size_t)old * element_nbytes, 0, (size_t)(capacity - old) * element_nbytes);
    array->data = data;
    array->capacity = capacity;
    return DK_OK;
}

void group_array_free(struct group_array *array, struct memory *memory, size_t element_nbytes)
{
    memory_free(memory, array->data, (size_t)array->capacity * element_nbytes);
    *array = (struct group_array){0};
}
