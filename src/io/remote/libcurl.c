/* A loaded library belongs to the process, and so does this table of its functions. */
#include "io/remote/libcurl.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdbool.h>
#include <string.h>

static pthread_once_t once = PTHREAD_ONCE_INIT;
static struct libcurl functions;
static bool is_loaded;

static bool find_function(void *library, const char *name, void *out)
{
    void *found = dlsym(library, name);
    memcpy(out, &found, sizeof(found));
    return found != NULL;
}

static void load_functions(void)
{
    void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
    if (!library && !(library = dlopen("libcurl-gnutls.so.4", RTLD_NOW | RTLD_LOCAL)))
        return;
    bool has_all = true;
#define FIND(name) has_all &= find_function(library, "curl_" #name, (void *)&functions.name);
    LIBCURL_FUNCTIONS(FIND)
    is_loaded = has_all && functions.global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
}

const struct libcurl *libcurl_load(void)
{
    pthread_once(&once, load_functions);
    return is_loaded ? &functions : NULL;
}
