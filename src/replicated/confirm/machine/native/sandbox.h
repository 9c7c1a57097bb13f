/* What sandbox.c, program.c and calls.c share. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* The descriptor on which calls are reported and orders arrive. */
enum { CHANNEL = 3 };

struct tracing {
  pid_t first;
  /* Whether the calls that change files wait for an order. */
  int reports;
  /* The folder for the copies of synced files, or -1 on a real file system. */
  int copies;
  /* The file to which the program writes its states, or null. */
  const char *hook;
};

/* Ends the process with a message and the exit code 126 if `result` is negative. */
long must(long result, const char *what);
/* Returns 0 in a child that is killed when its parent ends. */
pid_t fork_tied(void);
int exit_code(int status);
/* Copies what has arrived, and returns 0 at the end. */
int pass_on(int from, int to);
void join_network(const char *file);

int run_program(const char *file);
/* It takes its arguments as `main` does. */
int run_read_only(int count, char **words);
void filter_calls(const struct tracing *tracing);
void attach(pid_t pid);
/* Returns the wait status of the first process. */
int trace(const struct tracing *tracing);
