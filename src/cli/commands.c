/* Finds the subcommand and hands over. */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include <cdask/command.h>

#include "base/plain.h"
#include "cli/cluster.h"
#include "cli/convert.h"
#include "cli/demo.h"
#include "cli/demo_data_command.h"
#include "cli/info.h"
#include "cli/scheduler.h"
#include "cli/top.h"
#include "cli/why.h"
#include "cli/worker.h"

/* `python -m cdask` and the wheel's command handle it before they call dk_main(). */
static int run_command(dk_context *host, int argc, char **argv)
{
    (void)host;
    bool is_help = argc == 2 && strcmp(argv[1], "--help") == 0;
    fprintf(is_help ? stdout : stderr,
            "Usage: python -m cdask run [OPTION]... (SCRIPT | -m MODULE) [ARGUMENT]...\n"
            "This executable has no Python. Use the Python in which cdask is installed.\n");
    return is_help ? 0 : 2;
}

static const struct {
    const char *name;
    int (*run)(dk_context *host, int argc, char **argv);
    const char *summary;
} commands[] = {
    {"cluster", cluster_command, "start a scheduler and workers on this machine"},
    {"convert", convert_command, "read files of one format and write another"},
    {"demo", demo_command, "compute on synthetic stock prices, and show time and memory"},
    {"demo-data", demo_data_command, "write synthetic stock prices as CSV files"},
    {"info", info_command, "show a scheduler's address and workers"},
    {"run", run_command, "run an unchanged Dask program on cdask"},
    {"scheduler", scheduler_command, "run the scheduler of a cluster"},
    {"top", top_command, "monitor a cluster in the terminal"},
    {"why", why_command, "ask a scheduler to explain the state of a task"},
    {"worker", worker_command, "run tasks for a scheduler"},
};

#define NCOMMANDS (sizeof(commands) / sizeof(commands[0]))

static void print_usage(FILE *out)
{
    fprintf(out, "Usage: cdask COMMAND [OPTION]...\nLazy dataframes, task graphs and "
                 "clusters.\n\nCommands:\n");
    for (size_t i = 0; i < NCOMMANDS; i++) {
        fprintf(out, "  %-10s %s\n", commands[i].name, commands[i].summary);
    }
    fprintf(out, "\n`cdask COMMAND --help` lists the options of each. To begin: cdask demo-data && "
                 "cdask demo\nTo run a Dask program: python -m cdask run job.py\n"
                 "For Dask's exact results, at less speed: python -m cdask.accelerate job.py\n");
}

/* --help or --version anywhere among the words, the first of them: as Dask's commands, which look
 * for these before all else. NULL: neither. */
static const char *find_question(int argc, char **argv)
{
    for (int i = 0; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (strcmp(argv[i], "--version") == 0 || strcmp(argv[i], "--help") == 0)
            return argv[i];
        else if (strcmp(argv[i], "-h") == 0)
            return "--help";
    return NULL;
}

static int run(dk_context *host, int argc, char **argv)
{
    if (argc < 2) {
        print_usage(stderr);
        return 2;
    }
    char *name = argv[1];
    if (strcmp(name, "--help") == 0 || strcmp(name, "-h") == 0 || strcmp(name, "help") == 0) {
        print_usage(stdout);
        return 0;
    }
    if (strcmp(name, "--version") == 0) {
        printf("cdask %s\n", dk_version());
        return 0;
    }
    for (size_t i = 0; i < NCOMMANDS; i++) {
        if (strcmp(name, commands[i].name) != 0)
            continue;
        char program[32], help[] = "--help"; /* as getopt calls it in its messages */
        const char *question = find_question(argc - 2, argv + 2);
        snprintf(program, sizeof(program), "cdask %s", name);
        if (question && strcmp(question, "--version") == 0) {
            printf("%s, version %s\n", program, dk_version());
            return 0;
        }
        if (question)
            return commands[i].run(host, 2, (char *[]){program, help, NULL});
        argv[1] = program;
        int exit_status = commands[i].run(host, argc - 1, argv + 1);
        argv[1] = name;
        return exit_status;
    }
    fprintf(stderr, "cdask: no command '%s'\n\n", name);
    print_usage(stderr);
    return 2;
}

/* A command whose output got lost, on a full disk say, has not succeeded. */
int dk_main(dk_context *host, int argc, char **argv)
{
    locale_t before = plain_begin();
    int exit_status = run(host, argc, argv);
    plain_end(before);
    if (fflush(stdout) == 0 && !ferror(stdout))
        return exit_status;
    fprintf(stderr, "cdask: cannot write the output: %s\n", plain_strerror(errno));
    return exit_status ? exit_status : 1;
}
