// A Node addon that copies the process, and waits for what the copy has to say. The few functions of N-API that it needs
// are declared here, so that it compiles without Node's headers. copy.ts is the other end.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

typedef void *Env, *Value;
int napi_create_buffer_copy(Env, size_t, const void *, void **, Value *);
int napi_create_function(Env, const char *, size_t, Value (*)(Env, void *), void *, Value *);
int napi_get_boolean(Env, bool, Value *);
int napi_get_buffer_info(Env, Value, void **, size_t *);
int napi_get_cb_info(Env, void *, size_t *, Value *, Value *, void **);
int napi_get_value_double(Env, Value, double *);
int napi_set_named_property(Env, Value, const char *, Value);

enum { LOOK_MS = 100, READ_BYTES = 65536 };

struct limits {
  double stall_ms, growth_bytes;
};

// In a copy, the pipe to its parent.
static int to_parent = -1;
// In a copy, the count of the programs' turns, and the processor time that may pass without a new one.
static volatile int32_t *turns;
static double turn_ms_max;

// V8 marks its heap with MADV_DONTFORK, so a plain fork would leave the copy without one.
static void let_copies_inherit_the_heap(void) {
  FILE *maps = fopen("/proc/self/maps", "re");
  if (maps == NULL) return;
  char line[4400];
  unsigned long from, to, inode;
  while (fgets(line, sizeof line, maps) != NULL)
    if (sscanf(line, "%lx-%lx %*s %*s %*s %lu", &from, &to, &inode) == 3 && inode == 0)
      madvise((void *)from, to - from, MADV_DOFORK);
  fclose(maps);
}

static void look_at_turns(int signal) {
  static int32_t seen;
  static double turn_ms;
  (void)signal;
  turn_ms = *turns == seen ? turn_ms + LOOK_MS : 0;
  seen = *turns;
  // It has missed up to one look at the beginning of the turn.
  if (turn_ms + LOOK_MS >= turn_ms_max) _exit(1);
}

static void become_copy(pid_t parent, int pipe_end) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  to_parent = pipe_end;
  // Node's handlers write to a pipe that the parent reads, so the parent would get each Ctrl-C twice.
  int handled[] = {SIGINT, SIGTERM, SIGHUP, SIGWINCH, SIGUSR1, SIGUSR2};
  for (size_t at = 0; at < sizeof handled / sizeof *handled; at++) signal(handled[at], SIG_IGN);
  signal(SIGCHLD, SIG_DFL);
  struct timeval look = {.tv_usec = LOOK_MS * 1000};
  sigaction(SIGPROF, &(struct sigaction){.sa_handler = look_at_turns, .sa_flags = SA_RESTART}, NULL);
  setitimer(ITIMER_PROF, &(struct itimerval){look, look}, NULL);
}

static double cpu_ms_of(pid_t pid) {
  clockid_t clock;
  struct timespec used;
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0) return 0;
  return used.tv_sec * 1e3 + used.tv_nsec / 1e6;
}

static double resident_bytes_of(pid_t pid) {
  char path[64];
  double pages = 0;
  snprintf(path, sizeof path, "/proc/%d/statm", pid);
  FILE *file = fopen(path, "re");
  if (file == NULL) return 0;
  if (fscanf(file, "%*f %lf", &pages) != 1) pages = 0;
  fclose(file);
  return pages * getpagesize();
}

// Reads until the copy has closed the pipe. False if it passes a limit first. Time is counted in looks and not read from
// a clock, so that a suspended machine does not look like a copy that hangs.
static bool hear(pid_t copy, int from, struct limits limits, FILE *said) {
  double resident = resident_bytes_of(getpid()), cpu_ms = 0, stalled_ms = 0;
  for (;;) {
    struct pollfd end = {.fd = from, .events = POLLIN};
    if (poll(&end, 1, LOOK_MS) > 0) {
      static char bytes[READ_BYTES];
      ssize_t count = read(from, bytes, sizeof bytes);
      if (count == 0) return true;
      if (count > 0 ? fwrite(bytes, count, 1, said) != 1 : errno != EINTR) return false;
      continue;
    }
    double before_ms = cpu_ms;
    cpu_ms = cpu_ms_of(copy);
    stalled_ms = cpu_ms == before_ms ? stalled_ms + LOOK_MS : 0;
    if (stalled_ms >= limits.stall_ms) return false;
    if (resident_bytes_of(copy) - resident > limits.growth_bytes) return false;
  }
}

static Value boolean(Env env, bool truth) {
  Value value;
  napi_get_boolean(env, truth, &value);
  return value;
}

// fork(turnMs, stallMs, growthBytes, pulse) returns true in the copy. In the parent it returns when the copy has ended: with
// what the copy has passed to leave(), or with false.
static Value fork_and_wait(Env env, void *call) {
  Value given[4], result = boolean(env, false);
  size_t count = 4, pulse_bytes, length = 0;
  struct limits limits;
  napi_get_cb_info(env, call, &count, given, NULL, NULL);
  napi_get_value_double(env, given[0], &turn_ms_max);
  napi_get_value_double(env, given[1], &limits.stall_ms);
  napi_get_value_double(env, given[2], &limits.growth_bytes);
  napi_get_buffer_info(env, given[3], (void **)&turns, &pulse_bytes);
  int ends[2], status = -1;
  if (pipe2(ends, O_CLOEXEC) != 0) return result;
  let_copies_inherit_the_heap();
  pid_t parent = getpid(), copy = fork();
  if (copy == 0) {
    close(ends[0]);
    become_copy(parent, ends[1]);
    return boolean(env, true);
  }
  close(ends[1]);
  char *bytes = NULL;
  FILE *said = open_memstream(&bytes, &length);
  bool is_whole = copy > 0 && said != NULL && hear(copy, ends[0], limits, said);
  if (copy > 0 && !is_whole) kill(copy, SIGKILL);
  while (copy > 0 && waitpid(copy, &status, 0) < 0 && errno == EINTR) continue;
  close(ends[0]);
  if (said != NULL && fclose(said) == 0 && is_whole && status == 0 && length > 0)
    napi_create_buffer_copy(env, length, bytes, NULL, &result);
  free(bytes);
  return result;
}

// leave(bytes) ends a copy. It has none of Node's other threads, so it must not run Node's own shutdown.
static Value leave(Env env, void *call) {
  Value given;
  size_t count = 1, length = 0;
  char *bytes = NULL;
  napi_get_cb_info(env, call, &count, &given, NULL, NULL);
  napi_get_buffer_info(env, given, (void **)&bytes, &length);
  for (size_t at = 0; at < length;) {
    ssize_t written = write(to_parent, bytes + at, length - at);
    if (written < 0 && errno != EINTR) _exit(1);
    if (written > 0) at += written;
  }
  _exit(0);
}

Value napi_register_module_v1(Env env, Value exports) {
  Value function;
  napi_create_function(env, "fork", -1, fork_and_wait, NULL, &function);
  napi_set_named_property(env, exports, "fork", function);
  napi_create_function(env, "leave", -1, leave, NULL, &function);
  napi_set_named_property(env, exports, "leave", function);
  return exports;
}
