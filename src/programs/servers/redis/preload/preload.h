/*
 * A library that is preloaded into an unchanged redis-server or valkey-server, so that the server becomes a function of
 * what the simulator tells it. The server runs only between an order and its report.
 *
 *   link.c     the connection to the simulator, and one fresh server process for each start
 *   sockets.c  sockets and the event loop: the server has no real socket
 *   machine.c  clock, randomness, files and whatever else differs between machines
 *   threads.c  background threads and child processes, which run one at a time
 */
#ifndef PRELOAD_H
#define PRELOAD_H

#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The C library's own version of a function that this library replaces. */
#define REAL(name)                                                                                                     \
  __extension__({                                                                                                      \
    static __typeof__(&name) found;                                                                                    \
    found ? found : (found = (__typeof__(&name))dlsym(RTLD_NEXT, #name));                                              \
  })

/* Orders and reports are sequences of records. src/programs/servers/redis/records.ts has the same numbers and explains each. */
enum kind {
  CLOCK = 1, START, OPEN, DATA, CLOSE, LOADING, DISK_FULL, KILL, RUN, CONNECT, SYNCED, IDLE, EXIT, FULL, KEEP_ALIVE
};

/* `length` bytes follow. */
struct record {
  int32_t kind, id, length;
};

struct bytes {
  char *data;
  size_t length, capacity;
};

/* Hidden, so that no name of ours can meet one of the server's. */
#pragma GCC visibility push(hidden)

/* link.c */
void append(struct bytes *to, const void *data, size_t length);
void report(enum kind kind, int32_t id, const void *data, size_t length);
/* Sends the report and carries out the next order. The server wants to run again after `timeout_ms`, or never if -1. */
void await_order(int timeout_ms);

/* sockets.c */
void socket_opens(int32_t id, const char *address);
void socket_receives(int32_t id, const char *data, size_t length);
void socket_ends(int32_t id);
void socket_fills(int32_t id, bool is_full);
bool is_socket(int fd);

/* machine.c */
extern int64_t monotonic_us;
extern bool is_disk_full, is_child;
/* `data` is two doubles: the wall clock and the monotonic clock in microseconds. */
void set_clocks(const char *data);
void machine_starts(uint32_t seed);
ssize_t write_file(int fd, const void *data, size_t length);
void file_closes(int fd);

/* threads.c */
bool is_background_thread(void);
/* Lets the main thread go on. A background thread calls this when it needs input, and resumes after the next order. */
void await_input(void);
void wake_threads_that_await_input(void);
/* Runs each background thread that has work until it waits again. Returns whether any ran. */
bool run_background_threads(void);

#pragma GCC visibility pop

#endif
