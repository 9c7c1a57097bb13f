// Starting PostgreSQL takes far longer than a run. So a running postmaster is frozen once, with a copy of its shared
// memory and files, and each run gets a fork of it. After a crash a fresh postmaster recovers from the files alone.
//
// Both kinds of parent take the same one-byte commands on a socket: the process as it was loaded, which forks fresh
// postmasters, and a frozen postmaster, which forks copies of itself.
#include "preload.h"
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum command { START = 's', KILL = 'k' };
// A postmaster forks the checkpointer, the background writer, and then the process that does recovery.
enum { RECOVERY_FORK = 3, PID_ABOVE_ALL = 5000000, PAGE = 4096, REGIONS_MAX = 32 };

static struct region {
  char *shared, *copy;
  size_t length;
} regions[REGIONS_MAX];
pid_t frozen_pid;
static int region_count;
static int listener = -1, accepted = -1, own_forks;
// The commander's socket, while a fresh postmaster still owes the answer to START.
static int awaits_recovery = -1;

static void answer(int commander) { write_all(commander, "+", 1); }

// Every process dies with its parent, so killing a postmaster is a crash of the whole server.
static pid_t fork_mortal(void) {
  pid_t pid = REAL(fork)();
  if (pid == 0) prctl(PR_SET_PDEATHSIG, SIGKILL);
  return pid;
}

int prctl(int option, ...) {
  unsigned long words[4];
  va_list rest;
  va_start(rest, option);
  for (int at = 0; at < 4; at++) words[at] = va_arg(rest, unsigned long);
  va_end(rest);
  return syscall(SYS_prctl, option, option == PR_SET_PDEATHSIG ? SIGKILL : words[0], words[1], words[2], words[3]);
}

// Carries out commands until one forks a postmaster, and returns only in that child.
static void serve_commands(int commander, void (*before_start)(void)) {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  for (pid_t child = 0;;) {
    char command;
    read_all(commander, &command, 1);
    if (child > 0) kill(child, SIGKILL);
    // Its backends become our children when it dies. None may still be alive when their memory is restored.
    while (wait(NULL) > 0 || errno == EINTR) continue;
    child = 0;
    if (command == KILL) {
      answer(commander);
      continue;
    }
    before_start();
    child = fork_mortal();
    if (child == 0) return;
    if (child < 0) _exit(2);
  }
}

// ---- The snapshot ----

static void save_shared_memory(void) {
  char line[4200], rights[5];
  unsigned long from, to;
  FILE *maps = fopen("/proc/self/maps", "r");
  if (maps == NULL) _exit(2);
  region_count = 0;
  while (fgets(line, sizeof line, maps) != NULL && region_count < REGIONS_MAX)
    if (sscanf(line, "%lx-%lx %4s", &from, &to, rights) == 3 && strcmp(rights, "rw-s") == 0)
      regions[region_count++] = (struct region){.shared = (char *)from, .length = to - from};
  fclose(maps);
  for (struct region *each = regions; each < regions + region_count; each++) {
    each->copy = mmap(NULL, each->length, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (each->copy == MAP_FAILED) _exit(2);
    madvise(each->copy, each->length, MADV_DONTFORK);
    // Pages of zeros stay unwritten, so they all share one page of memory and of cache.
    for (size_t at = 0; at < each->length; at += PAGE)
      if (memcmp(each->copy + at, each->shared + at, PAGE) != 0) memcpy(each->copy + at, each->shared + at, PAGE);
  }
}

static void restore_snapshot(void) {
  restore_files();
  for (struct region *each = regions; each < regions + region_count; each++) memcpy(each->shared, each->copy, each->length);
}

static void freeze(int commander) {
  struct order unused;
  read_all(commander, &unused, sizeof unused);
  frozen_pid = getpid();
  save_files();
  save_shared_memory();
  answer(commander);
  serve_commands(commander, restore_snapshot);
  answer(commander);
  close(commander);
}

// ---- The postmaster's own calls ----

// The first order on a connection says whether it is a client's, or asks this postmaster to become the snapshot.
int accept(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  for (;;) {
    struct order first = {0};
    accepted = REAL(accept)(fd, address, length);
    if (accepted < 0 && errno == EINTR) continue;
    if (accepted < 0) return -1;
    while (recv(accepted, &first, sizeof first, MSG_PEEK | MSG_WAITALL) < 0 && errno == EINTR) continue;
    if (first.flags & FREEZE) {
      freeze(accepted);
      continue;
    }
    disguise_socket(accepted, &first, address, length);
    return accepted;
  }
}

// Background processes would work in real time, so they are never started. Without a checkpointer each process writes
// its own checkpoints, as in single-user mode.
pid_t fork(void) {
  int socket = accepted;
  accepted = -1;
  if (socket < 0 && ++own_forks != RECOVERY_FORK) return PID_ABOVE_ALL + own_forks;
  pid_t pid = fork_mortal();
  if (pid != 0) return pid;
  frozen_pid = 0;
  *POSTGRES(bool *, "IsPostmasterEnvironment") = false;
  POSTGRES(void (*)(void), "InitSync")();
  if (socket >= 0) become_backend(socket);
  return 0;
}

// The first child to end is the one that does recovery. The postmaster deals with that before it accepts a connection.
pid_t waitpid(pid_t pid, int *status, int options) {
  pid_t ended = REAL(waitpid)(pid, status, options);
  if (ended > 0 && awaits_recovery >= 0) {
    write_all(awaits_recovery, *status == 0 ? "+" : "-", 1);
    close(awaits_recovery);
    awaits_recovery = -1;
  }
  return ended;
}

// All postmasters share one listening socket, which exists before any of them.
int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  return listener < 0 ? REAL(bind)(fd, address, length) : 0;
}

int listen(int fd, int backlog) {
  if (listener < 0) return REAL(listen)(fd, backlog);
  return dup2(listener, fd) < 0 ? -1 : 0;
}

// ---- Before main() ----

static int listen_at(const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  strncpy(address.sun_path, path, sizeof address.sun_path - 1);
  int fd = socket(AF_UNIX, SOCK_STREAM, 0);
  if (bind(fd, (struct sockaddr *)&address, sizeof address) < 0 || listen(fd, 16) < 0) _exit(2);
  return fd;
}

static void remove_lock_file(void) { unlink("data/postmaster.pid"); }

static void report_failed_start(void) {
  if (awaits_recovery >= 0 && !*POSTGRES(bool *, "IsUnderPostmaster")) write_all(awaits_recovery, "-", 1);
}

__attribute__((constructor)) static void supervise(void) {
  unsetenv("LD_PRELOAD");
  prepare_files();
  hook_rows();
  int control = listen_at("control.new");
  listener = listen_at("clients");
  // The name appears only when connecting to it works.
  rename("control.new", "control");
  // Each commander gets a parent of its own: one keeps the snapshot, and another starts postmasters after crashes.
  int commander;
  while ((commander = REAL(accept)(control, NULL, NULL)) >= 0 && fork_mortal() != 0) close(commander);
  close(control);
  serve_commands(commander, remove_lock_file);
  awaits_recovery = commander;
  atexit(report_failed_start);
  // The server knows its data folder as /proc/self/cwd, so that no setting shows the random name of the real one.
  if (chdir("data") != 0) _exit(2);
}
