#include "frame/write/tasks.h"

static const struct {
    const char *names[2]; /* for any worker, and for one with Python */
    dk_function function;
} tasks[] = {
    [TASK_STAGE] = {{"frame.write", REGISTRY_PYTHON ".write"}, stage_partition},
    [TASK_ASSEMBLE] = {{"frame.assemble", REGISTRY_PYTHON ".assemble"}, assemble_partition},
    [TASK_COMMIT] = {{"frame.commit", REGISTRY_PYTHON ".commit"}, commit_partitions},
    [TASK_ENCODE] = {{"frame.encode", REGISTRY_PYTHON ".encode"}, encode_partition},
    [TASK_PRECISIONS] = {{"frame.precisions", "frame.precisions"}, find_precisions},
    [TASK_DATA_FILES] = {{"frame.data_files", "frame.data_files"}, write_data_files},
    [TASK_FILE_BYTES] = {{"frame.file_bytes", "frame.file_bytes"}, encode_file},
};

dk_status write_register(dk_context *dk, dk_error *err)
{
    for (size_t i = 0; i < sizeof(tasks) / sizeof(*tasks); i++) {
        DK_TRY(
            registry_add_deterministic(&dk->registry, tasks[i].names[0], tasks[i].function, err));
        DK_TRY(
            registry_add_deterministic(&dk->registry, tasks[i].names[1], tasks[i].function, err));
    }
    return DK_OK;
}

const char *write_task_name(dk_context *dk, enum write_task task, const char *encoder)
{
    const struct function *function = encoder ? registry_find(&dk->registry, encoder) : NULL;
    return tasks[task].names[function && strcmp(function->sent_name, REGISTRY_PYTHON) == 0];
}
