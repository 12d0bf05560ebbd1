/* A loaded library belongs to the process, and so does this table of its functions. */
#include "io/remote/libcurl.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

static pthread_once_t once = PTHREAD_ONCE_INIT;
static struct libcurl functions;
static bool is_loaded;

#ifdef CDASK_BUNDLE_LIBCURL

/* Where distributions keep their certificate authorities: Debian, Arch and Alpine; Fedora and Red
 * Hat, new and old; SUSE; others. */
static const char *find_system_ca_file(void)
{
    static const char *const paths[] = {
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"};
    for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++)
        if (access(paths[i], R_OK) == 0)
            return paths[i];
    return paths[0]; /* for libcurl's message to name */
}

static void load_functions(void)
{
#define LINK(name) functions.name = curl_##name;
    LIBCURL_FUNCTIONS(LINK)
    functions.ca_file = find_system_ca_file();
    is_loaded = functions.global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
}

#else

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

#endif

const struct libcurl *libcurl_load(void)
{
    pthread_once(&once, load_functions);
    return is_loaded ? &functions : NULL;
}
