#include "node/access.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "node/settings.h"
#include "platform/peer_user.h"

dk_status access_configure(struct access *access, dk_error *err)
{
    struct settings settings;
    dk_status status = settings_read(&settings, err);
    const struct setting *setting =
        status == DK_OK ? settings_find(&settings, SETTING_OWNER_ONLY) : NULL;
    access->is_owner_only |= setting && !setting_is_off(setting->value);
    settings_free(&settings);
    if (status == DK_OK && access->is_owner_only && !peer_user_is_available())
        return error_set(err, DK_ENOTSUP,
                         SETTING_OWNER_ONLY
                         ": this system does not report the user of a connection. Use TLS instead");
    return status;
}

static bool is_first_visit(struct access *access, uid_t user)
{
    for (size_t i = 0; i < access->nwarned && i < ACCESS_NUSERS_MAX; i++)
        if (access->warned[i] == user)
            return false;
    access->warned[access->nwarned++ % ACCESS_NUSERS_MAX] = user;
    return true;
}

static void warn_of_user(const struct access *access, uid_t user)
{
    char text[320];
    snprintf(text, sizeof(text), "Another user of this machine (uid %lu) %s", (unsigned long)user,
             access->is_owner_only
                 ? "was refused by the cluster, because " SETTING_OWNER_ONLY " is set."
                 : "has connected to the cluster. Without TLS, every user can run code as its "
                   "owner. Set " SETTING_OWNER_ONLY " to refuse other users.");
    access->warn(access->self, text);
}

bool access_admits(struct access *access, int fd, bool needs_certificate)
{
    uid_t user = 0;
    if (!access || (needs_certificate && !access->is_owner_only))
        return true;
    if (!peer_user_find(fd, &user))
        return !access->is_owner_only;
    if (user == geteuid())
        return true;
    if (access->warn && is_first_visit(access, user))
        warn_of_user(access, user);
    return !access->is_owner_only;
}

/* The port may be any, as at the near end of an SSH tunnel. */
bool access_admits_host(const struct access *access, const char *header, const char *host,
                        const struct node_address *address)
{
    if (!access || !access->is_owner_only || !header)
        return true;
    char name[ADDRESS_HOST_MAX + 1];
    const char *const own[] = {"localhost", "127.0.0.1", "::1", address->host, host};
    bool has_brackets = *header == '[';
    header += has_brackets;
    snprintf(name, sizeof(name), "%.*s", (int)strcspn(header, has_brackets ? "]" : ":"), header);
    for (size_t i = 0; i < sizeof(own) / sizeof(*own); i++)
        if (plain_same(name, own[i]))
            return true;
    return false;
}
