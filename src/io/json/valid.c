#include "io/json/valid.h"

#include <string.h>

#define DEPTH_MAX 1000

struct checker {
    const char *at;
    const char *end;
};

static bool take_one_of(struct checker *in, const char *characters)
{
    bool is_there = in->at < in->end && *in->at && strchr(characters, *in->at);
    in->at += is_there;
    return is_there;
}

/* False: there is none. */
static bool take_run(struct checker *in, const char *characters)
{
    const char *begin = in->at;
    while (take_one_of(in, characters))
        continue;
    return in->at > begin;
}

static void skip_blanks(struct checker *in)
{
    take_run(in, " \t\r\n");
}

static bool take_token(struct checker *in, const char *token)
{
    skip_blanks(in);
    if ((size_t)(in->end - in->at) < strlen(token) || memcmp(in->at, token, strlen(token)) != 0)
        return false;
    in->at += strlen(token);
    return true;
}

static bool take_number(struct checker *in)
{
    static const char digits[] = "0123456789";
    take_one_of(in, "-");
    if (!take_one_of(in, "0") && !take_run(in, digits))
        return false;
    if (take_one_of(in, ".") && !take_run(in, digits))
        return false;
    if (!take_one_of(in, "eE"))
        return true;
    take_one_of(in, "+-");
    return take_run(in, digits);
}

static bool take_escape(struct checker *in)
{
    if (!take_one_of(in, "u"))
        return take_one_of(in, "\"\\/bfnrt");
    for (int i = 0; i < 4; i++)
        if (!take_one_of(in, "0123456789abcdefABCDEF"))
            return false;
    return true;
}

/* `at` is behind the opening quote. */
static bool take_string(struct checker *in)
{
    while (in->at < in->end) {
        unsigned char c = (unsigned char)*in->at++;
        if (c == '"')
            return true;
        if (c < ' ' || (c == '\\' && !take_escape(in)))
            return false;
    }
    return false;
}

static bool take_value(struct checker *in, int depth);

/* `at` is behind the opening bracket. */
static bool take_members(struct checker *in, bool is_object, int depth)
{
    const char *closing = is_object ? "}" : "]";
    if (take_token(in, closing))
        return true;
    do {
        if (is_object && !(take_token(in, "\"") && take_string(in) && take_token(in, ":")))
            return false;
        if (depth == DEPTH_MAX || !take_value(in, depth + 1))
            return false;
    } while (take_token(in, ","));
    return take_token(in, closing);
}

static bool take_value(struct checker *in, int depth)
{
    static const char *const words[] = {"null", "true", "false", "NaN", "Infinity", "-Infinity"};
    if (take_token(in, "\""))
        return take_string(in);
    if (take_token(in, "{"))
        return take_members(in, true, depth);
    if (take_token(in, "["))
        return take_members(in, false, depth);
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        if (take_token(in, words[i]))
            return true;
    return take_number(in);
}

bool json_is_valid(const char *bytes, size_t nbytes)
{
    struct checker in = {bytes, nbytes ? bytes + nbytes : bytes};
    if (!nbytes || !take_value(&in, 0))
        return false;
    skip_blanks(&in);
    return in.at == in.end;
}
