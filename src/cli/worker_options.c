#include "cli/worker_options.h"

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "cli/place.h"
#include "base/quantity.h"
#include "cli/scheduler_file.h"
#include "cli/setting_words.h"
#include "node/listening.h"
#include "platform/files.h"
#include "platform/machine.h"

static const char usage[] =
    "Usage: cdask worker [OPTION]... [ADDRESS]\n"
    "Run tasks for cdask's or Dask's scheduler at ADDRESS (default: $DASK_SCHEDULER_ADDRESS).\n"
    "Ctrl-C moves the results to other workers and exits; a second Ctrl-C exits immediately.\n"
    "\n"
    "  --nworkers N            number of worker processes; auto, or negative for CPUs + 1 + N\n"
    "                          (default 1; also --nprocs)\n"
    "  --nthreads N            threads per worker (default: the CPUs, divided among workers)\n"
    "  --name NAME             the worker's name; several are NAME-0, NAME-1 ...\n"
    "  --number-from N         name the workers N, N + 1 ... instead\n"
    "  --host HOST             host name or IP address to listen on (default 127.0.0.1); needed\n"
    "                          for a remote scheduler. auto: the address that reaches it, as\n"
    "                          `dask worker`; 0.0.0.0: reachable from everywhere\n"
    "  --interface NAME        listen on the address of this network interface\n"
    "  --protocol tcp|tls      must match the scheduler's\n"
    "  --worker-port PORT      port to listen on, or the first free port of FIRST:LAST\n"
    "                          (default 0: any free port)\n"
    "  --listen-address ADDRESS\n"
    "                          --host and --worker-port as tcp://HOST:PORT; without HOST:\n"
    "                          reachable from everywhere\n"
    "  --contact-address ADDRESS\n"
    "                          address to advertise, for example behind port forwarding\n"
    "  --orders-from HOST      also accept commands, such as function calls, from this host\n"
    "  --blocked-handlers NAMES\n"
    "                          comma-separated operations to refuse, such as run\n"
    "  --memory-limit LIMIT    per worker: auto (its share of the memory, the default), 4GB,\n"
    "                          0.5 (of the memory), 0 (none)\n"
    "  --memory-target FRACTION\n"
    "                          spill when results take this fraction of the limit (default 0.6)\n"
    "  --memory-spill FRACTION\n"
    "                          spill when the process does (default 0.7)\n"
    "  --memory-pause FRACTION\n"
    "                          start no more tasks above this fraction (default 0.8)\n"
    "  --memory-terminate FRACTION\n"
    "                          the nanny restarts the worker above it (default 0.95)\n"
    "                          The value no disables a threshold\n"
    "  --local-directory PATH  spill folder (default $TMPDIR, /tmp or /var/tmp)\n"
    "  --resources \"GPU=2 ...\" resources that tasks can request\n"
    "  --preload LIBRARY       shared object whose `dk_status cdask_preload(dk_context *)`\n"
    "                          registers tasks; may be repeated\n"
    "  --scheduler-file FILE   read the scheduler's address from FILE, once it exists\n"
    "  --death-timeout TIME    exit after this long without a scheduler (default: wait for the\n"
    "                          first one forever, and 60 s for a crashed `cdask scheduler`)\n"
    "  --lifetime TIME         exit after this long: 5 minutes, 1h ...\n"
    "  --lifetime-stagger TIME vary the lifetime by up to TIME, so that workers exit in turn\n"
    "  --lifetime-restart      restart the worker when its lifetime ends\n"
    "  --pid-file FILE         write the process ID here; removed on exit\n"
    "  --parent-fd FD          exit when this file descriptor is readable or its other end\n"
    "                          closes; for programs that start workers\n"
    "  --nanny                 run under a nanny process (the default), which restarts the worker\n"
    "                          after a crash, a kill or a client's restart(), and kills it at\n"
    "                          95% of the memory limit\n"
    "  --no-nanny              run without a nanny\n"
    "  --nanny-port PORT       the nanny's port, or the first free port of FIRST:LAST\n"
    "                          (default 0: any free port)\n"
    "  --dashboard-address AT  serve /health and /metrics at PORT or HOST:PORT (default: any free\n"
    "                          port); on another port if that is in use\n"
    "  --no-dashboard          open no HTTP port\n" TLS_USAGE
    "  --version               the version\n"
    "  --help                  show this help\n";

enum {
    NWORKERS = 1,
    NTHREADS,
    NAME,
    NUMBER_FROM,
    HOST,
    INTERFACE,
    PROTOCOL,
    PORT,
    MEMORY,
    MEMORY_TARGET,
    MEMORY_SPILL,
    MEMORY_PAUSE,
    MEMORY_TERMINATE,
    DIRECTORY,
    RESOURCES,
    PRELOAD,
    SCHEDULER_FILE,
    DEATH_TIMEOUT,
    LIFETIME,
    LIFETIME_STAGGER,
    LIFETIME_RESTART,
    NO_LIFETIME_RESTART,
    PID_FILE,
    PARENT_FD,
    QUIET,
    NANNY,
    NO_NANNY,
    NANNY_PORT,
    LISTEN_ADDRESS,
    CONTACT_ADDRESS,
    ORDERS_FROM,
    BLOCKED,
    DASHBOARD,
    NO_DASHBOARD,
    DASHBOARD_ADDRESS,
    IGNORED,
    REFUSED,
    HELP,
    TLS /* and the two that follow */
};

static const struct option options[] = {
    {"nworkers", required_argument, NULL, NWORKERS},
    {"nprocs", required_argument, NULL, NWORKERS},
    {"nthreads", required_argument, NULL, NTHREADS},
    {"name", required_argument, NULL, NAME},
    {"number-from", required_argument, NULL, NUMBER_FROM},
    {"host", required_argument, NULL, HOST},
    {"interface", required_argument, NULL, INTERFACE},
    {"protocol", required_argument, NULL, PROTOCOL},
    {"worker-port", required_argument, NULL, PORT},
    {"memory-limit", required_argument, NULL, MEMORY},
    {"memory-target", required_argument, NULL, MEMORY_TARGET},
    {"memory-spill", required_argument, NULL, MEMORY_SPILL},
    {"memory-pause", required_argument, NULL, MEMORY_PAUSE},
    {"memory-terminate", required_argument, NULL, MEMORY_TERMINATE},
    {"local-directory", required_argument, NULL, DIRECTORY},
    {"resources", required_argument, NULL, RESOURCES},
    {"preload", required_argument, NULL, PRELOAD},
    {"scheduler-file", required_argument, NULL, SCHEDULER_FILE},
    {"death-timeout", required_argument, NULL, DEATH_TIMEOUT},
    {"lifetime", required_argument, NULL, LIFETIME},
    {"lifetime-stagger", required_argument, NULL, LIFETIME_STAGGER},
    {"lifetime-restart", no_argument, NULL, LIFETIME_RESTART},
    {"no-lifetime-restart", no_argument, NULL, NO_LIFETIME_RESTART},
    {"pid-file", required_argument, NULL, PID_FILE},
    {"parent-fd", required_argument, NULL, PARENT_FD},
    {"quiet", no_argument, NULL, QUIET},
    {"nanny", no_argument, NULL, NANNY},
    {"no-nanny", no_argument, NULL, NO_NANNY},
    {"nanny-port", required_argument, NULL, NANNY_PORT},
    {"listen-address", required_argument, NULL, LISTEN_ADDRESS},
    {"contact-address", required_argument, NULL, CONTACT_ADDRESS},
    {"orders-from", required_argument, NULL, ORDERS_FROM},
    {"blocked-handlers", required_argument, NULL, BLOCKED},
    {"dashboard", no_argument, NULL, DASHBOARD},
    {"no-dashboard", no_argument, NULL, NO_DASHBOARD},
    {"dashboard-address", required_argument, NULL, DASHBOARD_ADDRESS},
    {"bokeh", no_argument, NULL, DASHBOARD}, /* as it was once called */
    {"no-bokeh", no_argument, NULL, NO_DASHBOARD},
    {"bokeh-port", required_argument, NULL, DASHBOARD_ADDRESS},
    {"dashboard-prefix", required_argument, NULL, IGNORED},
    {"help", no_argument, NULL, HELP},
    /* Dask's, that are not there (yet). */
    {"preload-nanny", required_argument, NULL, REFUSED},
    {"worker-class", required_argument, NULL, REFUSED},
    {"scheduler-sni", required_argument, NULL, REFUSED},
    TLS_OPTIONS(TLS),
    {NULL, 0, NULL, 0},
};

static bool complain(const char *option, const char *value, const char *expected)
{
    fprintf(stderr, "cdask worker: --%s: expected %s, not '%s'\n", option, expected, value);
    return false;
}

/* ---- values ---- */

static bool read_count(const char *option, const char *text, int64_t least, int64_t *out)
{
    char *end;
    errno = 0;
    *out = strtoll(text, &end, 10);
    if (!errno && end != text && !*end && *out >= least && *out <= 4096)
        return true;
    return complain(option, text, "a number up to 4096");
}

static bool read_fd(const char *text, int *out)
{
    int64_t fd;
    if (!read_count("parent-fd", text, 0, &fd))
        return false;
    *out = (int)fd;
    if (fcntl(*out, F_GETFD) >= 0)
        return true;
    fprintf(stderr, "cdask worker: --parent-fd: %d is not open\n", *out);
    return false;
}

/* A number; "auto", as Dask shares the CPUs out; or all CPUs but some. */
static bool read_nworkers(const char *text, uint32_t *out)
{
    int64_t count, ncpus = machine_ncpus();
    if (strcmp(text, "auto") == 0) {
        for (count = 1; count * count < ncpus; count++) {
        }
    } else if (!read_count("nworkers", text, -4096, &count)) {
        return false;
    } else if (count < 0) {
        count += ncpus + 1;
    }
    if (count < 1)
        return complain("nworkers", text, "at least one worker");
    *out = (uint32_t)count;
    return true;
}

/* Source: distributed.worker_memory.parse_memory_limit. */
static bool read_memory(const char *text, uint32_t nthreads, int64_t *out)
{
    double nbytes;
    int32_t ncpus = machine_ncpus();
    if (strcmp(text, "auto") == 0)
        nbytes = (double)machine_nbytes() * fmin((double)nthreads / ncpus, 1);
    else if (!quantity_parse_memory(text, &nbytes))
        return complain("memory-limit", text, "auto, a size such as 4GB, a fraction or 0");
    *out = (int64_t)nbytes;
    return true;
}

/* A part of the memory limit; what is off is never reached. */
static bool read_mark(const char *option, const char *text, double *out)
{
    char *end;
    *out = strtod(text, &end);
    if (setting_is_off(text))
        *out = MEMORY_MARK_NEVER;
    else if (end == text || *end || !(*out > 0 && *out <= 1))
        return complain(option, text, "a fraction of the memory limit, such as 0.8, or no");
    return true;
}

/* "GPU=2 MEM=10e9". Said again, the last one holds. */
static bool read_resources(const char *text, struct worker_options *out)
{
    char *rest;
    if (strlen(text) >= sizeof(out->resources_text))
        return complain("resources", text, "less");
    memcpy(out->resources_text, text, strlen(text) + 1);
    out->nresources = 0;
    for (char *word = strtok_r(out->resources_text, " ,", &rest); word;
         word = strtok_r(NULL, " ,", &rest)) {
        char *equals = strchr(word, '='), *end = NULL;
        double amount = equals ? strtod(equals + 1, &end) : 0;
        if (!equals || equals == word || end == equals + 1 || *end || isnan(amount) || amount < 0 ||
            out->nresources == WORKER_RESOURCES_MAX)
            return complain("resources", word, "NAME=NUMBER");
        out->resources[out->nresources++] =
            (struct wkr_resource){{word, (size_t)(equals - word)}, amount};
    }
    return true;
}

static bool read_time(const char *option, const char *text, double *out)
{
    return quantity_parse_seconds(text, out) ||
           complain(option, text, "a duration such as 5 minutes");
}

static bool read_ports(const char *text, struct node_ports *out)
{
    dk_error err = {0};
    if (node_ports_parse(text, out, &err) == DK_OK)
        return true;
    fprintf(stderr, "cdask worker: --worker-port: %s\n", err.message);
    return false;
}

static bool read_dashboard(const char *text, struct dashboard_place *out)
{
    dk_error err = {0};
    if (dashboard_place_parse(text, out, &err) == DK_OK)
        return true;
    fprintf(stderr, "cdask worker: --dashboard-address: %s\n", err.message);
    return false;
}

typedef dk_status (*parse_address)(const char *text, struct node_address *out, dk_error *err);

static bool read_address(const char *option, const char *text, parse_address parse, bool *is_there,
                         struct node_address *out)
{
    dk_error err = {0};
    *is_there = parse(text, out, &err) == DK_OK;
    if (!*is_there)
        fprintf(stderr, "cdask worker: --%s: %s\n", option, err.message);
    return *is_there;
}

/* ---- the command line ---- */

/* What can be known only when all options are. */
struct pending {
    const char *known_address; /* by a setting; NULL: none */
    bool has_lifetime_restart; /* by a setting, which is no mistake where there is no nanny */
    const char *memory;
    const char *scheduler_file;
    const char *protocol;
    char host_protocol[PLACE_PROTOCOL_NBYTES];
    int64_t nthreads; /* 0: not told */
};

static bool read_interface(const char *name, struct worker_options *out)
{
    dk_error err;
    out->host = out->interface;
    if (place_of_interface(name, out->interface, &err))
        return true;
    fprintf(stderr, "cdask worker: %s\n", err.message);
    return false;
}

/* It is the scheduler's anyway. */
static bool check_protocol(const char *text, const struct node_address *scheduler)
{
    bool is_tls = false;
    dk_error err = {0};
    if (text && place_read_protocol(text, &is_tls, &err) &&
        is_tls != (scheduler->protocol == NODE_TLS))
        error_set(&err, DK_EINVAL, "--protocol: %s, but the scheduler is at %s", text,
                  scheduler->text);
    if (err.status == DK_OK)
        return true;
    fprintf(stderr, "cdask worker: %s\n", err.message);
    return false;
}

static bool refuse(const char *name)
{
    fprintf(stderr, "cdask worker: --%s is not supported\n", name);
    return false;
}

static bool take_option(struct worker_options *out, struct pending *pending, int option, int index)
{
    switch (option) {
    case NWORKERS:
        return read_nworkers(optarg, &out->nworkers);
    case NTHREADS:
        return read_count("nthreads", optarg, 0, &pending->nthreads);
    case NAME:
        out->name = optarg;
        return true;
    case NUMBER_FROM:
        return read_count("number-from", optarg, 0, &out->first_number);
    case HOST:
        out->is_host_found = strcmp(optarg, "auto") == 0;
        if (out->is_host_found)
            return true;
        out->host = place_split_host(optarg, pending->host_protocol);
        if (*pending->host_protocol)
            pending->protocol = pending->host_protocol;
        return true;
    case INTERFACE:
        return read_interface(optarg, out);
    case PROTOCOL:
        pending->protocol = optarg;
        return true;
    case PORT:
        return read_ports(optarg, &out->ports);
    case MEMORY:
        pending->memory = optarg;
        return true;
    case MEMORY_TARGET:
        return read_mark("memory-target", optarg, &out->marks.target);
    case MEMORY_SPILL:
        return read_mark("memory-spill", optarg, &out->marks.spill);
    case MEMORY_PAUSE:
        return read_mark("memory-pause", optarg, &out->marks.pause);
    case MEMORY_TERMINATE:
        return read_mark("memory-terminate", optarg, &out->marks.terminate);
    case DIRECTORY:
        out->local_directory = optarg;
        return true;
    case RESOURCES:
        return read_resources(optarg, out);
    case PRELOAD:
        if (out->npreloads == WORKER_PRELOADS_MAX)
            return complain("preload", optarg, "at most 16 of them");
        out->preloads[out->npreloads++] = optarg;
        return true;
    case SCHEDULER_FILE:
        pending->scheduler_file = optarg;
        return true;
    case DEATH_TIMEOUT:
        return read_time("death-timeout", optarg, &out->death_timeout_s);
    case LIFETIME:
        return read_time("lifetime", optarg, &out->lifetime_s);
    case LIFETIME_STAGGER:
        return read_time("lifetime-stagger", optarg, &out->lifetime_stagger_s);
    case LIFETIME_RESTART:
    case NO_LIFETIME_RESTART:
        out->has_lifetime_restart = option == LIFETIME_RESTART;
        return true;
    case PID_FILE:
        out->pid_file = optarg;
        return true;
    case PARENT_FD:
        return read_fd(optarg, &out->parent_fd);
    case QUIET:
        return out->is_quiet = true;
    case NANNY:
    case NO_NANNY:
        out->has_nanny = option == NANNY;
        return true;
    case NANNY_PORT:
        return read_ports(optarg, &out->nanny_ports);
    case DASHBOARD:
    case NO_DASHBOARD:
        out->has_dashboard = option == DASHBOARD;
        return true;
    case DASHBOARD_ADDRESS:
        return read_dashboard(optarg, &out->dashboard);
    case LISTEN_ADDRESS:
        return read_address("listen-address", optarg, node_place_parse, &out->has_listen,
                            &out->listen);
    case CONTACT_ADDRESS:
        return read_address("contact-address", optarg, node_address_parse, &out->has_contact,
                            &out->contact);
    case ORDERS_FROM:
        out->orders_from = optarg;
        return true;
    case BLOCKED:
        out->blocked = optarg;
        return true;
    case IGNORED:
        return true;
    case REFUSED:
        return refuse(options[index].name);
    case HELP:
        return out->help = true;
    case TLS:
    case TLS + 1:
    case TLS + 2:
        tls_take_option(option - TLS, optarg, &out->tls);
        return true;
    default:
        return false; /* getopt has complained */
    }
}

/* Told in one place: as a word, in a file, or, if in neither, by a setting, as Dask's. */
static bool find_scheduler(int argc, char **argv, const struct pending *pending,
                           struct worker_options *out)
{
    const char *text = optind < argc ? argv[optind] : NULL, *file = pending->scheduler_file;
    dk_error err = {0};
    if (argc - optind > 1) {
        fprintf(stderr, "cdask worker: expected only one ADDRESS\n");
        return false;
    }
    if (text && file) {
        fprintf(stderr, "cdask worker: pass either ADDRESS or --scheduler-file, not both\n");
        return false;
    }
    if (!text && !file)
        text = pending->known_address;
    if (!text && !file) {
        fprintf(stderr, "cdask worker: no scheduler address: pass ADDRESS or --scheduler-file, or "
                        "set DASK_SCHEDULER_ADDRESS\n");
        return false;
    }
    out->scheduler_file = text ? NULL : file;
    if (text ? node_address_parse(text, &out->scheduler, &err) == DK_OK
             : scheduler_file_await(file, out->death_timeout_s, &out->scheduler, &err))
        return true;
    fprintf(stderr, "cdask worker: %s\n", err.message);
    return false;
}

static bool refuse_address(const char *why)
{
    fprintf(stderr, "cdask worker: %s\n", why);
    return false;
}

/* A port is opened to a network only by those who say so: they know to which, or leave it to us, as
 * Dask's do. A scheduler that is not there yet may have a name that nobody knows; then it is all.
 */
static bool find_host(struct worker_options *out)
{
    char *own = out->found_host;
    out->host = "127.0.0.1";
    if (listening_at_loopback_suits(&out->scheduler, own))
        return true;
    if (out->is_host_found) {
        out->host = *own ? own : "0.0.0.0";
        return true;
    }
    fprintf(stderr,
            "cdask worker: other machines on the network of %s cannot reach this worker at "
            "127.0.0.1: add --host %s\n",
            out->scheduler.text, *own ? own : "ADDRESS");
    return false;
}

/* Source: distributed.cli.dask_worker. */
static bool place_listener(struct worker_options *out)
{
    const struct node_address *at = &out->listen;
    bool has_place = out->host || out->ports.first;
    if (out->has_contact && !out->has_listen)
        return refuse_address("--contact-address needs --listen-address");
    if (!out->has_listen)
        return out->host || find_host(out);
    if (out->nworkers > 1)
        return refuse_address("--listen-address cannot be shared by several workers");
    if (has_place)
        return refuse_address(
            "--listen-address cannot be combined with --host, --interface or --worker-port");
    if (at->protocol != out->scheduler.protocol ||
        (out->has_contact && out->contact.protocol != at->protocol))
        return refuse_address("--listen-address and --contact-address must have the scheduler's "
                              "protocol");
    out->host = at->host;
    out->ports.first = out->ports.last = (uint16_t)atoi(at->port);
    return true;
}

/* Source: distributed.cli.dask_worker. */
static bool check_ports(const char *option, const struct node_ports *ports, uint32_t nworkers)
{
    uint32_t nports = (uint32_t)ports->last - ports->first + 1;
    if (!ports->first || nports >= nworkers)
        return true;
    fprintf(stderr, "cdask worker: --%s %u:%u: not enough ports for %u workers\n", option,
            (unsigned)ports->first, (unsigned)ports->last, (unsigned)nworkers);
    return false;
}

static bool complete(int argc, char **argv, const struct pending *pending,
                     struct worker_options *out)
{
    if (out->name && out->first_number >= 0) {
        fprintf(stderr, "cdask worker: pass either --name or --number-from, not both\n");
        return false;
    }
    if (out->first_number >= 0) {
        snprintf(out->number, sizeof(out->number), "%lld", (long long)out->first_number);
        out->name = out->number;
    }
    if (pending->has_lifetime_restart && !out->has_nanny)
        out->has_lifetime_restart = false;
    bool asks_nanny = out->has_lifetime_restart || out->nanny_ports.first;
    if (asks_nanny && !out->has_nanny) {
        fprintf(stderr,
                "cdask worker: --%s is a nanny option, and cannot be combined with --no-nanny\n",
                out->has_lifetime_restart ? "lifetime-restart" : "nanny-port");
        return false;
    }
    uint32_t share = (uint32_t)machine_ncpus() / out->nworkers;
    out->nthreads = pending->nthreads ? (uint32_t)pending->nthreads : share ? share : 1;
    return read_memory(pending->memory, out->nthreads, &out->memory_limit) &&
           find_scheduler(argc, argv, pending, out) &&
           check_protocol(pending->protocol, &out->scheduler) &&
           check_ports("worker-port", &out->ports, out->nworkers) &&
           check_ports("nanny-port", &out->nanny_ports, out->nworkers) && place_listener(out);
}

/* ---- settings ---- */

static const struct setting_table known_settings = {
    "cdask worker",
    (const struct setting_row[]){
        {"distributed.worker.memory.target", "memory-target", SETTING_VALUE},
        {"distributed.worker.memory.spill", "memory-spill", SETTING_VALUE},
        {"distributed.worker.memory.pause", "memory-pause", SETTING_VALUE},
        {"distributed.worker.memory.terminate", "memory-terminate", SETTING_VALUE},
        {"distributed.worker.lifetime.duration", "lifetime", SETTING_VALUE},
        {"distributed.worker.lifetime.stagger", "lifetime-stagger", SETTING_VALUE},
        {"distributed.worker.lifetime.restart", "lifetime-restart", SETTING_WHEN_ON},
        {"distributed.worker.resources", "resources", SETTING_PAIRS},
        {"distributed.worker.blocked-handlers", "blocked-handlers", SETTING_LIST},
        {"distributed.nanny.environ", NULL, SETTING_ELSEWHERE},
        {"distributed.nanny.pre-spawn-environ", NULL, SETTING_ELSEWHERE},
        {"temporary-directory", "local-directory", SETTING_VALUE},
        {"distributed.comm.tls", NULL, SETTING_ELSEWHERE},
        {"distributed.comm.require-encryption", NULL, SETTING_ELSEWHERE},
        {SETTING_OWNER_ONLY, NULL, SETTING_ELSEWHERE},
        {"distributed.comm.default-scheme", NULL, SETTING_ELSEWHERE}, /* it is the scheduler's */
        {0}},
    (const char *const[]){"distributed.worker", "distributed.nanny", "distributed.comm", NULL}};

struct reading {
    struct worker_options *out;
    struct pending *pending;
};

static bool take_words(struct reading *reading, int argc, char **argv)
{
    int option, index = 0;
    optind = 0;
    while (!reading->out->help && (option = getopt_long(argc, argv, "", options, &index)) != -1)
        if (!take_option(reading->out, reading->pending, option, index))
            return false;
    return true;
}

static bool take_setting(void *self, char *word)
{
    static char program[] = "cdask worker";
    return take_words(self, 2, (char *[]){program, word, NULL});
}

static bool take_settings(struct settings *settings, struct reading *reading)
{
    const struct setting *address = settings_find(settings, "scheduler-address");
    reading->pending->known_address = address ? address->value : NULL;
    if (!settings_take(settings, &known_settings, take_setting, reading))
        return false;
    reading->pending->has_lifetime_restart = reading->out->has_lifetime_restart;
    return true;
}

bool worker_options_read(int argc, char **argv, struct settings *settings,
                         struct worker_options *out)
{
    struct pending pending = {.memory = "auto"};
    struct reading reading = {out, &pending};
    *out = (struct worker_options){.nworkers = 1,
                                   .marks = memory_marks_of(NULL),
                                   .has_dashboard = true,
                                   .death_timeout_s = -1,
                                   .parent_fd = -1,
                                   .first_number = -1,
                                   .has_nanny = true,
                                   .nanny_fd = -1,
                                   .local_directory = default_spill_folder()};
    bool is_right = take_settings(settings, &reading) && take_words(&reading, argc, argv);
    if (is_right && !out->help)
        is_right = complete(argc, argv, &pending, out);
    if (is_right && out->scheduler.protocol == NODE_TLS)
        settings_take_tls(settings, "worker", &out->tls);
    if (!is_right)
        fprintf(stderr, "Try `cdask worker --help`.\n");
    return is_right;
}

void worker_options_print_usage(void)
{
    fputs(usage, stdout);
}
