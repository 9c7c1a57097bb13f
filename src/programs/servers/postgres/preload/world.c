// What PostgreSQL sees of time, randomness and other processes, and what a statement may not do to the real machine.
#include "preload.h"
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// The clock of the postmaster and of recovery stands still at 2026-01-01, so that no real time gets into the data.
#define STANDING_CLOCK_US 1767225600000000LL
// From the start of the Gregorian calendar to 1970, in the units of a version 1 UUID.
#define UUID_EPOCH 0x01B21DD213814000ULL

// Each look at the clock takes so long. A real server needs about as much for a row that reads the clock.
#define CLOCK_STEP_US 2
// PostgreSQL takes a monotonic time of 0 for "not started".
#define MONOTONIC_START_US 1000000

uint64_t random_state;
uint32_t written;

// ---- Time ----

static int64_t now_us(clockid_t clock) {
  if (client < 0) return STANDING_CLOCK_US;
  order.wall_us += CLOCK_STEP_US;
  order.monotonic_us += CLOCK_STEP_US;
  if (order.monotonic_us >= alarm_us) {
    alarm_us = NEVER;
    raise(SIGALRM);
  }
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return order.wall_us;
  return MONOTONIC_START_US + order.monotonic_us;
}

int clock_gettime(clockid_t clock, struct timespec *to) {
  int64_t us = now_us(clock);
  *to = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}

/* The declaration of gettimeofday differs between versions of glibc, so ours has another name in C. */
int time_of_day(struct timeval *to, void *zone) __asm__("gettimeofday");
int time_of_day(struct timeval *to, void *zone) {
  (void)zone;
  int64_t us = now_us(CLOCK_REALTIME);
  *to = (struct timeval){us / 1000000, us % 1000000};
  return 0;
}

time_t time(time_t *to) {
  time_t seconds = now_us(CLOCK_REALTIME) / 1000000;
  if (to != NULL) *to = seconds;
  return seconds;
}

int setitimer(__itimer_which_t which, const struct itimerval *to, struct itimerval *old) {
  if (client < 0) return REAL(setitimer)(which, to, old);
  int64_t delay_us = to->it_value.tv_sec * 1000000LL + to->it_value.tv_usec;
  alarm_us = delay_us == 0 ? NEVER : order.monotonic_us + delay_us;
  return 0;
}

// `pg_usleep` calls `select` in PostgreSQL 15, and `nanosleep` later.
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout) {
  if (client < 0 || count > 0 || timeout == NULL) return REAL(select)(count, reads, writes, errors, timeout);
  park(WAITS, order.monotonic_us + timeout->tv_sec * 1000000LL + timeout->tv_usec);
  return 0;
}

int nanosleep(const struct timespec *delay, struct timespec *left) {
  if (client < 0) return REAL(nanosleep)(delay, left);
  park(WAITS, order.monotonic_us + delay->tv_sec * 1000000LL + delay->tv_nsec / 1000);
  return 0;
}

// VACUUM VERBOSE sends these figures to its client.
int getrusage(__rusage_who_t who, struct rusage *usage) {
  (void)who;
  *usage = (struct rusage){0};
  return 0;
}

// `pg_stat_file` and `pg_ls_waldir` show the times of real files.
int stat(const char *path, struct stat *status) {
  if (fstatat(AT_FDCWD, path, status, 0) != 0) return -1;
  if (client >= 0) status->st_atim = status->st_mtim = status->st_ctim = (struct timespec){order.wall_us / 1000000, 0};
  return 0;
}

// ---- Randomness ----

static void fill_random(unsigned char *to, size_t length) {
  for (size_t at = 0; at < length; at++) {
    uint64_t mixed = random_state += 0x9e3779b97f4a7c15;
    for (int round = 0; round < 2; round++) mixed = (mixed ^ mixed >> 32) * 0xd6e8feb86659fd93;
    to[at] = mixed >> 56;
  }
}

ssize_t getrandom(void *to, size_t length, unsigned flags) {
  (void)flags;
  fill_random(to, length);
  return length;
}

int RAND_bytes(unsigned char *to, int length) {
  fill_random(to, length);
  return 1;
}

int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

// A build without OpenSSL reads /dev/urandom, at most 1,024 bytes each time it opens it.
static int open_random(void) {
  unsigned char bytes[1024];
  int ends[2];
  if (pipe(ends) < 0) return -1;
  fill_random(bytes, sizeof bytes);
  write_all(ends[1], bytes, sizeof bytes);
  close(ends[1]);
  return ends[0];
}

// The extension uuid-ossp takes these two from libuuid.
void uuid_generate_random(unsigned char *to) {
  fill_random(to, 16);
  to[6] = (to[6] & 0x0f) | 0x40;
  to[8] = (to[8] & 0x3f) | 0x80;
}

void uuid_generate_time(unsigned char *to) {
  static const int shifts[] = {24, 16, 8, 0, 40, 32, 56, 48};
  uint64_t ticks = now_us(CLOCK_REALTIME) * 10 + UUID_EPOCH;
  uuid_generate_random(to);
  for (int at = 0; at < 8; at++) to[at] = ticks >> shifts[at];
  to[6] = (to[6] & 0x0f) | 0x10;
}

// ---- Processes ----

// A copy of the frozen postmaster keeps that one's pid. From version 17 on, PostgreSQL drops the handler of a signal that
// arrives under another pid, and would then never collect its ended backends.
pid_t getpid(void) { return client >= 0 ? (pid_t)order.pid : frozen_pid != 0 ? frozen_pid : REAL(getpid)(); }

int kill(pid_t pid, int signal) {
  if (client < 0) return REAL(kill)(pid == getpid() ? REAL(getpid)() : pid, signal);
  if (abs(pid) == getpid()) return raise(signal);
  // `pg_terminate_backend` with a timeout asks in this way whether the backend has ended.
  if (signal == 0 && pid > 1 && POSTGRES(void *(*)(int), "BackendPidGetProc")(pid) == NULL) {
    errno = ESRCH;
    return -1;
  }
  send_virtual_signal(abs(pid), signal);
  return 0;
}

// ---- The real machine ----

static void forbid(const char *what) {
  if (client >= 0) report_unsupported(what);
}

// A backend may write only inside the data folder, which is its working folder.
static void check_write(const char *path) {
  const char *data = *POSTGRES(const char **, "DataDir");
  size_t length = data == NULL ? 0 : strlen(data);
  if (length > 0 && strncmp(path, data, length) == 0 && path[length] == '/') path += length + 1;
  if (path[0] == '/' || strstr(path, "../") != NULL) forbid("writing a file of the real machine");
  note_opened(path);
  // A start empties the unlogged tables, each of which has such a file, and reads what ALTER SYSTEM has written.
  if (strstr(path, "_init") != NULL) written |= UNLOGGED_TABLE;
  if (strstr(path, "postgresql.auto.conf") != NULL) written |= SETTINGS;
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  if (strcmp(path, "/dev/urandom") == 0) return open_random();
  if ((flags & O_ACCMODE) != O_RDONLY) check_write(path);
  return REAL(open)(path, flags, mode);
}

FILE *fopen(const char *path, const char *mode) {
  if (strpbrk(mode, "wa+") != NULL) check_write(path);
  return REAL(fopen)(path, mode);
}

FILE *popen(const char *command, const char *mode) {
  forbid("running a program");
  return REAL(popen)(command, mode);
}

int system(const char *command) {
  forbid("running a program");
  return REAL(system)(command);
}

// `log_hostname` would ask a real name server.
int getnameinfo(const struct sockaddr *address, socklen_t length, char *host, socklen_t host_length, char *service,
                socklen_t service_length, int flags) {
  return REAL(getnameinfo)(address, length, host, host_length, service, service_length, flags | NI_NUMERICHOST);
}

int chmod(const char *path, mode_t mode) {
  if (path[0] == '/') forbid("a tablespace");
  return REAL(chmod)(path, mode);
}

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  forbid("a connection to another server");
  return REAL(getaddrinfo)(host, service, hints, found);
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  forbid("a connection to another server");
  return REAL(connect)(fd, address, length);
}
