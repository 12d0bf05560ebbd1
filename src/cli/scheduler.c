#include "cli/scheduler.h"

#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/error.h"
#include "base/plain.h"
#include "cli/log.h"
#include "cli/place.h"
#include "base/quantity.h"
#include "cli/scheduler_file.h"
#include "cli/scheduler_settings.h"
#include "cli/setting_words.h"
#include "cli/tls_options.h"
#include "node/scheduler/scheduler_node.h"

static const char usage[] =
    "Usage: cdask scheduler [OPTION]...\n"
    "Run the scheduler of a cluster, for the workers and clients of cdask and of Dask.\n"
    "Ctrl-C stops it.\n"
    "\n"
    "  --host HOST              host name or IP address to listen on (default 127.0.0.1;\n"
    "                           \"\" or 0.0.0.0: reachable from everywhere, by anyone)\n"
    "  --interface NAME         listen on the address of this network interface\n"
    "  --protocol tcp|tls       tls needs the --tls-* options, which imply it\n"
    "  --port PORT              port to listen on (default 8786; 0: any free port), or the\n"
    "                           first free port of FIRST:LAST\n"
    "  --scheduler-file FILE    write the address here for workers and clients; removed on exit\n"
    "  --dashboard-address AT   serve the dashboard and /metrics at :PORT of --host (default\n"
    "                           :8787) or at HOST:PORT; on another port if that is in use\n"
    "  --dashboard-prefix PATH  URL prefix of the dashboard's routes\n"
    "  --no-dashboard           open no HTTP port\n"
    "  --pid-file FILE          write the process ID here; removed on exit\n"
    "  --allowed-failures N     fail a task after it killed more than N workers (default 3)\n"
    "  --worker-saturation X    root tasks assigned to each worker thread (default 1.1)\n"
    "  --worker-ttl TIME        remove a worker that is silent this long (default 5 minutes)\n"
    "  --no-workers-timeout TIME\n"
    "                           fail tasks that no worker can run after TIME (default: never)\n"
    "  --idle-timeout TIME      exit after being idle this long (default: never)\n"
    "  --unknown-task-duration TIME\n"
    "                           assumed duration of a new kind of task (default 500 ms)\n"
    "  --no-work-stealing       disable work stealing\n"
    "  --work-stealing-interval TIME\n"
    "                           interval of work stealing (default 1 s)\n"
    "  --no-speculative-assignment\n"
    "                           send a task to its worker only when its inputs are computed\n"
    "  --no-memory-manager      keep all replicas until a client starts the active memory\n"
    "                           manager\n"
    "  --memory-manager-interval TIME\n"
    "                           interval of dropping unneeded replicas (default 2 s)\n"
    "  --no-recovery            workers and clients give up at once if the scheduler crashes\n"
    "                           (default: they wait for a restart at the same address)\n"
    "  --blocked-handlers NAMES\n"
    "                           comma-separated operations to refuse, such as run_function\n"
    "  --python PROGRAM         the Python that builds graphs of Dask's arrays and dataframes\n"
    "                           (default: $CDASK_PYTHON, or the first python3 that has Dask)\n"
    "  --python-timeout TIME    stop that Python if it is silent this long (default 10 minutes)\n"
    "  --no-python              start no Python, and refuse such graphs\n"
    "  --validate               check the whole state after every event, for debugging\n" TLS_USAGE
    "  --version                the version\n"
    "  --help                   show this help\n";

struct command {
    struct scheduler_node_options node;
    struct dashboard_place dashboard;
    bool has_dashboard;
    char prefix[128];
    char interface[PLACE_NBYTES];
    char host[PLACE_NBYTES]; /* where one was given with a port */
    const char *scheduler_file;
    const char *pid_file;
    struct tls_files tls;
    bool help;
};

/* The running command, for its signal handlers. */
struct running {
    struct scheduler_node *node;
    uv_signal_t signals[2];
};

static int complain(const char *message)
{
    fprintf(stderr, "cdask scheduler: %s\n", message);
    return 1;
}

/* ---- options ---- */

enum {
    HOST = 1,
    INTERFACE,
    PROTOCOL,
    PORT,
    SCHEDULER_FILE,
    PID_FILE,
    FAILURES,
    SATURATION,
    TTL,
    NO_WORKERS,
    IDLE,
    UNKNOWN_DURATION,
    NO_STEALING,
    STEALING_INTERVAL,
    NO_SPECULATION,
    NO_MANAGER,
    MANAGER_INTERVAL,
    WITHOUT_RECOVERY,
    BLOCKED,
    VALIDATE,
    DASHBOARD,
    NO_DASHBOARD,
    DASHBOARD_ADDRESS,
    DASHBOARD_PREFIX,
    PYTHON,
    PYTHON_TIMEOUT,
    NO_PYTHON,
    IGNORED,
    REFUSED,
    HELP,
    TLS /* and the two that follow */
};

static const struct option options[] = {
    {"host", required_argument, NULL, HOST},
    {"interface", required_argument, NULL, INTERFACE},
    {"protocol", required_argument, NULL, PROTOCOL},
    {"port", required_argument, NULL, PORT},
    {"idle-timeout", required_argument, NULL, IDLE},
    {"scheduler-file", required_argument, NULL, SCHEDULER_FILE},
    {"pid-file", required_argument, NULL, PID_FILE},
    {"allowed-failures", required_argument, NULL, FAILURES},
    {"worker-saturation", required_argument, NULL, SATURATION},
    {"worker-ttl", required_argument, NULL, TTL},
    {"no-workers-timeout", required_argument, NULL, NO_WORKERS},
    {"unknown-task-duration", required_argument, NULL, UNKNOWN_DURATION},
    {"no-work-stealing", no_argument, NULL, NO_STEALING},
    {"work-stealing-interval", required_argument, NULL, STEALING_INTERVAL},
    {"no-speculative-assignment", no_argument, NULL, NO_SPECULATION},
    {"no-memory-manager", no_argument, NULL, NO_MANAGER},
    {"memory-manager-interval", required_argument, NULL, MANAGER_INTERVAL},
    {"no-recovery", no_argument, NULL, WITHOUT_RECOVERY},
    {"blocked-handlers", required_argument, NULL, BLOCKED},
    {"validate", no_argument, NULL, VALIDATE},
    {"dashboard", no_argument, NULL, DASHBOARD},
    {"no-dashboard", no_argument, NULL, NO_DASHBOARD},
    {"dashboard-address", required_argument, NULL, DASHBOARD_ADDRESS},
    {"dashboard-prefix", required_argument, NULL, DASHBOARD_PREFIX},
    {"python", required_argument, NULL, PYTHON},
    {"python-timeout", required_argument, NULL, PYTHON_TIMEOUT},
    {"no-python", no_argument, NULL, NO_PYTHON},
    {"help", no_argument, NULL, HELP},
    /* Dask's older spellings. */
    {"bokeh", no_argument, NULL, DASHBOARD},
    {"no-bokeh", no_argument, NULL, NO_DASHBOARD},
    {"bokeh-port", required_argument, NULL, DASHBOARD_ADDRESS},
    {"bokeh-prefix", required_argument, NULL, DASHBOARD_PREFIX},
    {"show", no_argument, NULL, IGNORED},
    {"no-show", no_argument, NULL, IGNORED},
    {"use-xheaders", required_argument, NULL, IGNORED},
    {"no-jupyter", no_argument, NULL, IGNORED},
    /* Dask's, that are not there. */
    {"preload", required_argument, NULL, REFUSED},
    {"jupyter", no_argument, NULL, REFUSED},
    TLS_OPTIONS(TLS),
    {NULL, 0, NULL, 0},
};

static bool read_number(const char *option, const char *text, double least, double most,
                        double *out)
{
    char *end;
    errno = 0;
    *out = strtod(text, &end);
    if (!errno && end != text && !*end && *out >= least && *out <= most)
        return true;
    fprintf(stderr, "cdask scheduler: --%s: expected a number from %g to %g, not '%s'\n", option,
            least, most, text);
    return false;
}

static bool read_ports(const char *text, struct node_ports *out)
{
    dk_error err;
    if (node_ports_parse(text, out, &err) == DK_OK)
        return true;
    fprintf(stderr, "cdask scheduler: --port: %s\n", err.message);
    return false;
}

static bool read_dashboard(const char *text, struct dashboard_place *out)
{
    dk_error err;
    if (dashboard_place_parse(text, out, &err) == DK_OK)
        return true;
    fprintf(stderr, "cdask scheduler: --dashboard-address: %s\n", err.message);
    return false;
}

/* "cluster" and "/cluster/" mean "/cluster". */
static bool read_prefix(const char *text, struct command *command)
{
    size_t length = strlen(text);
    while (length && text[length - 1] == '/')
        length--;
    int written = snprintf(command->prefix, sizeof(command->prefix), "%s%.*s",
                           length && *text != '/' ? "/" : "", (int)length, text);
    command->dashboard.prefix = command->prefix;
    if (written < (int)sizeof(command->prefix))
        return true;
    fprintf(stderr, "cdask scheduler: --dashboard-prefix: '%s' is too long\n", text);
    return false;
}

static bool read_interface(const char *name, struct command *command)
{
    dk_error err;
    command->node.host = command->interface;
    if (place_of_interface(name, command->interface, &err))
        return true;
    fprintf(stderr, "cdask scheduler: %s\n", err.message);
    return false;
}

static bool read_protocol(const char *text, struct command *command)
{
    bool is_tls;
    dk_error err;
    bool is_right = place_read_protocol(text, &is_tls, &err);
    command->node.protocol = is_right && is_tls ? NODE_TLS : NODE_TCP;
    if (!is_right)
        fprintf(stderr, "cdask scheduler: %s\n", err.message);
    return is_right;
}

/* Perhaps with a protocol and a port, as Dask's. */
static bool read_host(const char *text, struct command *command)
{
    char protocol[PLACE_PROTOCOL_NBYTES];
    command->node.host = place_split_host(text, protocol);
    const char *port = place_split_port(command->node.host, command->host);
    if (port)
        command->node.host = command->host;
    return (!port || read_ports(port, &command->node.ports)) &&
           (!*protocol || read_protocol(protocol, command));
}

static bool read_time(const char *option, const char *text, double *seconds)
{
    if (quantity_parse_seconds(text, seconds))
        return true;
    fprintf(stderr, "cdask scheduler: --%s: expected a duration such as 5 minutes, not '%s'\n",
            option, text);
    return false;
}

static bool read_limit(const char *option, const char *text, double least_s, int64_t *us)
{
    double seconds;
    if (!read_time(option, text, &seconds))
        return false;
    *us = (int64_t)(seconds * 1e6);
    if (seconds >= least_s && seconds <= 1e9)
        return true;
    fprintf(stderr, "cdask scheduler: --%s: '%s' is not from %g to 1e9 seconds\n", option, text,
            least_s);
    return false;
}

/* "inf", or ".inf" as YAML has it: Dask's word for giving workers all of them. */
static bool read_saturation(const char *text, double *out)
{
    static const double most = 1e9;
    if (plain_same(text + (*text == '.'), "inf")) {
        *out = most;
        return true;
    }
    return read_number("worker-saturation", text, 0.01, most, out);
}

static bool refuse(const char *name)
{
    fprintf(stderr, "cdask scheduler: --%s is not supported: this scheduler runs no user code\n",
            name);
    return false;
}

static bool take_option(struct command *command, int option, int index, const char *value)
{
    double number = 0;
    struct sched_options *core = &command->node.core;
    switch (option) {
    case HOST:
        return read_host(value, command);
    case INTERFACE:
        return read_interface(value, command);
    case PROTOCOL:
        return read_protocol(value, command);
    case IDLE:
        return read_time("idle-timeout", value, &command->node.idle_timeout_s);
    case REFUSED:
        return refuse(options[index].name);
    case PORT:
        return read_ports(value, &command->node.ports);
    case SCHEDULER_FILE:
        command->scheduler_file = value;
        return true;
    case PID_FILE:
        command->pid_file = value;
        return true;
    case FAILURES:
        if (!read_number("allowed-failures", value, 0, 1e6, &number))
            return false;
        core->allowed_failures = (uint32_t)number;
        core->allows_no_failures = core->allowed_failures == 0;
        return true;
    case SATURATION:
        return read_saturation(value, &core->saturation);
    case TTL:
        return read_limit("worker-ttl", value, 1, &core->worker_ttl_us);
    case NO_WORKERS:
        return read_limit("no-workers-timeout", value, 0.001, &core->no_workers_timeout_us);
    case UNKNOWN_DURATION:
        return read_time("unknown-task-duration", value, &core->unknown_duration_s);
    case NO_STEALING:
        core->no_stealing = true;
        return true;
    case STEALING_INTERVAL:
        return read_limit("work-stealing-interval", value, 0.001, &core->steal_interval_us);
    case NO_SPECULATION:
        core->no_speculation = true;
        return true;
    case NO_MANAGER:
        core->no_memory_manager = true;
        return true;
    case MANAGER_INTERVAL:
        return read_limit("memory-manager-interval", value, 0.001, &core->manage_interval_us);
    case WITHOUT_RECOVERY:
        command->node.recovers = false;
        return true;
    case BLOCKED:
        command->node.blocked = value;
        return true;
    case VALIDATE:
        command->node.is_validated = true;
        return true;
    case DASHBOARD:
    case NO_DASHBOARD:
        command->has_dashboard = option == DASHBOARD;
        return true;
    case DASHBOARD_ADDRESS:
        return read_dashboard(value, &command->dashboard);
    case DASHBOARD_PREFIX:
        return read_prefix(value, command);
    case PYTHON:
        command->node.python = value;
        command->node.has_python = true;
        return true;
    case PYTHON_TIMEOUT:
        return read_time("python-timeout", value, &command->node.python_timeout_s);
    case NO_PYTHON:
        command->node.has_python = false;
        return true;
    case IGNORED:
        return true;
    case HELP:
        command->help = true;
        return true;
    case TLS:
    case TLS + 1:
    case TLS + 2:
        tls_take_option(option - TLS, value, &command->tls);
        command->node.protocol = NODE_TLS;
        return true;
    default:
        return false; /* getopt has complained */
    }
}

static const struct setting_table known_settings = {
    "cdask scheduler",
    (const struct setting_row[]){
        {"distributed.scheduler.allowed-failures", "allowed-failures", SETTING_VALUE},
        {"distributed.scheduler.worker-saturation", "worker-saturation", SETTING_VALUE},
        {"distributed.scheduler.worker-ttl", "worker-ttl", SETTING_VALUE},
        {"distributed.scheduler.no-workers-timeout", "no-workers-timeout", SETTING_VALUE},
        {"distributed.scheduler.idle-timeout", "idle-timeout", SETTING_VALUE},
        {"distributed.scheduler.work-stealing", "no-work-stealing", SETTING_WHEN_OFF},
        {"distributed.scheduler.work-stealing-interval", "work-stealing-interval", SETTING_VALUE},
        {SETTING_SPECULATION, "no-speculative-assignment", SETTING_WHEN_OFF},
        {"distributed.scheduler.unknown-task-duration", "unknown-task-duration", SETTING_VALUE},
        {"distributed.scheduler.active-memory-manager.start", "no-memory-manager",
         SETTING_WHEN_OFF},
        {"distributed.scheduler.active-memory-manager.interval", "memory-manager-interval",
         SETTING_VALUE},
        {"distributed.scheduler.blocked-handlers", "blocked-handlers", SETTING_LIST},
        {"distributed.scheduler.locks.lease-timeout", NULL, SETTING_ELSEWHERE}, /* the clients' */
        {"distributed.scheduler.validate", "validate", SETTING_WHEN_ON},
        {SETTING_HTTP_ROUTES, NULL, SETTING_ELSEWHERE},
        {"distributed.comm.default-scheme", "protocol", SETTING_VALUE},
        {"distributed.comm.tls", NULL, SETTING_ELSEWHERE},
        {"distributed.comm.require-encryption", NULL, SETTING_ELSEWHERE},
        {SETTING_OWNER_ONLY, NULL, SETTING_ELSEWHERE},
        {0}},
    (const char *const[]){"distributed.scheduler", "distributed.comm", NULL}};

static bool take_words(struct command *command, int argc, char **argv)
{
    int option, index = 0;
    optind = 0;
    while ((option = getopt_long(argc, argv, "", options, &index)) != -1)
        if (!take_option(command, option, index, optarg))
            return false;
    if (optind == argc)
        return true;
    dk_error err;
    error_set(&err, DK_EINVAL, "unexpected argument '%s'. Options begin with --.", argv[optind]);
    fprintf(stderr, "cdask scheduler: %s\n", err.message);
    return false;
}

static bool take_setting(void *self, char *word)
{
    static char program[] = "cdask scheduler";
    return take_words(self, 2, (char *[]){program, word, NULL});
}

/* What it points to is in `settings` and `argv`. */
static bool read_command(int argc, char **argv, struct settings *settings, struct command *command)
{
    *command = (struct command){.node = {.host = "127.0.0.1",
                                         .ports = {8786, 8786},
                                         .recovers = true,
                                         .has_python = true,
                                         .python = getenv("CDASK_PYTHON"),
                                         .python_timeout_s = 600},
                                .dashboard = {.port = DASHBOARD_PORT},
                                .has_dashboard = true};
    bool is_right = settings_take(settings, &known_settings, take_setting, command) &&
                    take_words(command, argc, argv);
    if (!is_right)
        fprintf(stderr, "Try `cdask scheduler --help`.\n");
    else if (command->node.protocol == NODE_TLS)
        settings_take_tls(settings, "scheduler", &command->tls);
    dk_error err;
    if (!is_right || scheduler_settings_read(settings, &command->node, &err) == DK_OK)
        return is_right;
    complain(err.message);
    return false;
}

/* ---- running ---- */

static void on_signal(uv_signal_t *handle, int number)
{
    struct running *running = handle->data;
    char text[64];
    snprintf(text, sizeof(text), "Received signal %s (%d)", number == SIGINT ? "SIGINT" : "SIGTERM",
             number);
    log_line(NULL, "INFO", "distributed.scheduler", text);
    snprintf(text, sizeof(text), "signal-%d", number);
    scheduler_node_close(running->node, text);
}

static void on_closed(void *self)
{
    struct running *running = self;
    for (int i = 0; i < 2; i++)
        uv_close((uv_handle_t *)&running->signals[i], NULL);
}

static void watch_signals(uv_loop_t *loop, struct running *running)
{
    static const int numbers[] = {SIGINT, SIGTERM};
    for (int i = 0; i < 2; i++) {
        uv_signal_init(loop, &running->signals[i]);
        running->signals[i].data = running;
        uv_signal_start(&running->signals[i], on_signal, numbers[i]);
    }
}

static bool write_files(const struct command *command, struct memory *memory,
                        struct scheduler_node *node, dk_error *err)
{
    struct text identity;
    text_init(&identity, memory);
    scheduler_node_write_identity(node, &identity);
    text_putc(&identity, '\n');
    bool is_written = text_status(&identity) == DK_OK || error_nomem(err) == DK_OK;
    is_written = is_written && scheduler_file_write(command->scheduler_file, identity.data, err) &&
                 pid_file_write(command->pid_file, err);
    text_deinit(&identity);
    return is_written;
}

/* Whoever reads that the scheduler is there may end it at once: the signals wait until they are
 * watched. */
static dk_status start(struct memory *memory, struct command *command, uv_loop_t *loop,
                       struct running *running, dk_error *err)
{
    sigset_t ends, before;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigprocmask(SIG_BLOCK, &ends, &before);
    dk_status status = scheduler_node_new(loop, memory, &command->node, &running->node, err);
    if (status == DK_OK)
        watch_signals(loop, running);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return status;
}

static int serve(struct memory *memory, struct command *command, uv_loop_t *loop)
{
    struct running running = {0};
    dk_error err;
    if (!file_is_possible(command->scheduler_file, &err) ||
        !file_is_possible(command->pid_file, &err))
        return complain(err.message);
    command->node.dashboard = command->has_dashboard ? &command->dashboard : NULL;
    command->node.tls_files = command->node.tls ? &command->tls : NULL;
    command->node.log = log_line;
    command->node.closed = on_closed;
    command->node.self = &running;
    if (start(memory, command, loop, &running, &err) != DK_OK) {
        uv_run(loop, UV_RUN_DEFAULT);
        return complain(err.message);
    }
    bool is_written = write_files(command, memory, running.node, &err);
    if (!is_written)
        scheduler_node_close(running.node, "no-file");
    uv_run(loop, UV_RUN_DEFAULT);
    if (!is_written)
        return complain(err.message);
    file_remove(command->scheduler_file);
    file_remove(command->pid_file);
    log_line(NULL, "INFO", "distributed.scheduler", "End scheduler");
    return 0;
}

#define FILES_MAX ((rlim_t)1 << 30)

/* Each worker and client takes some connections. The limit that most shells set is low for the sake
 * of programs that use select().   Source: distributed.cli.dask_scheduler. */
static void raise_file_limit(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
        return;
    /* macOS reports no hard limit, but refuses more than its own. */
    struct rlimit raised = {limit.rlim_max < FILES_MAX ? limit.rlim_max : FILES_MAX,
                            limit.rlim_max};
    while (raised.rlim_cur > limit.rlim_cur && setrlimit(RLIMIT_NOFILE, &raised) != 0)
        raised.rlim_cur /= 2;
}

static int run_command(struct command *command)
{
    uv_loop_t loop;
    dk_error err;
    struct memory *memory = memory_new(NULL, 0);
    if (!memory || uv_loop_init(&loop) != 0)
        return complain("out of memory");
    signal(SIGPIPE, SIG_IGN);
    raise_file_limit();
    int exit_status =
        tls_config_for(command->node.protocol, &command->tls, &command->node.tls, &err) == DK_OK
            ? serve(memory, command, &loop)
            : complain(err.message);
    tls_config_free(command->node.tls);
    uv_loop_close(&loop);
    memory_close(memory);
    return exit_status;
}

int scheduler_command(dk_context *host, int argc, char **argv)
{
    struct command command;
    struct settings settings;
    dk_error err = {0};
    int exit_status = 2;
    (void)host;
    if (settings_read(&settings, &err) != DK_OK)
        complain(err.message);
    else if (read_command(argc, argv, &settings, &command))
        exit_status = command.help ? fputs(usage, stdout) < 0 : run_command(&command);
    settings_free(&settings);
    return exit_status;
}
