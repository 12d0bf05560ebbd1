/* The executable `cdask`. */
#include <cdask/command.h>

/* jemalloc reads this before main(). Where the system gives huge pages to every mapping, its nearly
 * empty ones would count against a worker's limit. Large blocks ask for huge pages themselves. */
/* NOLINTNEXTLINE(misc-use-internal-linkage): jemalloc finds it by its name. */
__attribute__((visibility("default"))) const char *malloc_conf = "thp:never";

int main(int argc, char **argv)
{
    return dk_main(NULL, argc, argv);
}
