// Preloaded into mysqld. It steps the threads that decide results: one for each connection, and InnoDB's deadlock detector.
// Such a thread runs only between an order from firedrill and its own report, and reads the virtual clocks meanwhile.
// thread.ts is the other end.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) ({ static typeof(name) *real; real ?: (real = dlsym(RTLD_NEXT, #name)); })
#define UNUSED __attribute__((unused))

// `size` bytes follow both: what the client has sent, and what the server has answered.
struct __attribute__((packed)) order { uint32_t size, seed; int64_t unix_us, elapsed_us; };
struct __attribute__((packed)) report { uint32_t size; char state, wait_kind; int64_t left_us, limit_us; };
enum { IDLE = 'I', WAITS_ANEW = 'W', WAITS_STILL = 'S', ENDED = 'E' };

// The monotonic clock only ever advances, also between runs, because the detector remembers when it last looked for timeouts.
static int64_t unix_us = 1700000000000000, monotonic_us = 1000000000000;
static uint64_t counter;
static int is_initializing;
static void **event_functions;

static __thread int link_fd = -1, is_detector, wait_kind, is_new_wait;
static __thread char *input, *output;
static __thread size_t input_size, input_at, output_size, output_capacity;
static __thread struct itimerspec statement_timer;

static int64_t us_of(const struct timespec *time) { return time->tv_sec * 1000000 + time->tv_nsec / 1000; }
static struct timespec timespec_of(int64_t us) { return (struct timespec){us / 1000000, us % 1000000 * 1000}; }

static int transfer(char *bytes, size_t size, short direction) {
  while (size > 0) {
    ssize_t done = direction == POLLIN ? REAL(recv)(link_fd, bytes, size, 0) : REAL(send)(link_fd, bytes, size, MSG_NOSIGNAL);
    if (done > 0) bytes += done, size -= done;
    else if (done == 0 || (errno != EAGAIN && errno != EINTR)) return 0;
    else poll(&(struct pollfd){link_fd, direction, 0}, 1, -1);
  }
  return 1;
}

// The output begins with room for its report, so that one write sends both.
static void add_output(const void *bytes, size_t size) {
  size_t at = sizeof(struct report) + output_size;
  if (at + size > output_capacity) output = realloc(output, output_capacity = 2 * (at + size));
  memcpy(output + at, bytes, size);
  output_size += size;
}

static void report(char state, int64_t left_us) {
  add_output("", 0);
  *(struct report *)output = (struct report){output_size, state, wait_kind, left_us, us_of(&statement_timer.it_value)};
  transfer(output, sizeof(struct report) + output_size, POLLOUT);
  output_size = 0;
}

static int await_order(void) {
  struct order order;
  if (!transfer((char *)&order, sizeof order, POLLIN)) return 0;
  unix_us = order.unix_us;
  monotonic_us += order.elapsed_us;
  if (order.seed != 0) counter = (uint64_t)order.seed << 16;
  if (order.size == 0) return 1;
  input = realloc(input, input_size = order.size);
  input_at = 0;
  return transfer(input, input_size, POLLIN);
}

static void leave(void) {
  free(input);
  free(output);
  input = output = 0;
  input_size = input_at = output_size = output_capacity = wait_kind = 0;
  link_fd = -2;
}

// mysqld announces each wait to its thread pool's hooks: 1 is SLEEP(), and 3 to 7 are row, table, metadata and user locks.
static void wait_begins(UNUSED void *session, int kind) {
  wait_kind = link_fd >= 0 && (kind == 1 || (kind >= 3 && kind <= 7)) ? kind : 0;
  is_new_wait = 1;
}
static void wait_ends(UNUSED void *session) { wait_kind = 0; }
static void *hooks[] = {wait_begins, wait_ends, 0};

// A thread becomes a stepped one when it greets its client.
ssize_t send(int fd, const void *bytes, size_t size, int flags) {
  if (link_fd == -1 && !is_initializing) link_fd = fd, *event_functions = hooks;
  if (fd != link_fd) return REAL(send)(fd, bytes, size, flags);
  add_output(bytes, size);
  return size;
}

ssize_t recv(int fd, void *to, size_t size, int flags) {
  if (fd != link_fd || flags & MSG_PEEK) return REAL(recv)(fd, to, size, flags);
  while (input_at == input_size) {
    report(IDLE, -1);
    if (!await_order()) return leave(), 0;
  }
  if (size > input_size - input_at) size = input_size - input_at;
  memcpy(to, input + input_at, size);
  input_at += size;
  return size;
}

int shutdown(int fd, int how) {
  if (fd == link_fd) report(ENDED, -1), leave();
  return REAL(shutdown)(fd, how);
}

int clock_gettime(clockid_t id, struct timespec *to) {
  if (link_fd < 0 || (id != CLOCK_REALTIME && id != CLOCK_MONOTONIC)) return REAL(clock_gettime)(id, to);
  *to = timespec_of(id == CLOCK_REALTIME ? unix_us : monotonic_us);
  return 0;
}

/* The declaration of gettimeofday differs between versions of glibc, so ours has another name in C. */
int time_of_day(struct timeval *to, UNUSED void *zone) __asm__("gettimeofday");
int time_of_day(struct timeval *to, UNUSED void *zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *to = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

int timespec_get(struct timespec *to, int base) { return clock_gettime(CLOCK_REALTIME, to), base; }

time_t time(time_t *to) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return to ? (*to = now.tv_sec) : now.tv_sec;
}

// The timer of max_execution_time never fires. Reports carry its value, and firedrill interrupts the statement.
int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *old) {
  if (link_fd < 0) return REAL(timer_settime)(timer, flags, value, old);
  if (old) *old = statement_timer;
  statement_timer = *value;
  return 0;
}

// The wait ends when firedrill says so. The server then tests its own condition, and may go on waiting.
static void park(pthread_mutex_t *mutex, int64_t left_us) {
  pthread_mutex_unlock(mutex);
  report(is_new_wait ? WAITS_ANEW : WAITS_STILL, left_us);
  is_new_wait = 0;
  if (!await_order()) for (;;) pause();
  pthread_mutex_lock(mutex);
}

int pthread_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex) {
  return wait_kind ? (park(mutex, -1), 0) : REAL(pthread_cond_wait)(cond, mutex);
}

// mysqld works in its data folder.
static void await_firedrill(pthread_mutex_t *mutex) {
  int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  bind(listener, (struct sockaddr *)&(struct sockaddr_un){AF_UNIX, "../detector.new"}, sizeof(struct sockaddr_un));
  listen(listener, 1);
  rename("../detector.new", "../detector.sock");
  pthread_mutex_unlock(mutex);
  while ((link_fd = accept(listener, 0, 0)) < 0) {}
  pthread_mutex_lock(mutex);
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *until) {
  if (is_detector && link_fd < 0) await_firedrill(mutex);
  if (link_fd < 0) return REAL(pthread_cond_timedwait)(cond, mutex, until);
  if (is_detector) return park(mutex, -1), ETIMEDOUT;
  // glibc keeps the clock of a condition variable in this bit.
  clockid_t id = cond->__data.__wrefs & 2 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
  struct timespec now;
  clock_gettime(id, &now);
  int64_t left_us = us_of(until) - us_of(&now);
  if (wait_kind) return left_us <= 0 ? ETIMEDOUT : (park(mutex, left_us), 0);
  // This one waits for a background thread, in real time.
  REAL(clock_gettime)(id, &now);
  now = timespec_of(us_of(&now) + left_us);
  return REAL(pthread_cond_timedwait)(cond, mutex, &now);
}

int pthread_setname_np(pthread_t thread, const char *name) {
  if (strcmp(name, "ib_srv_lock_to") == 0 && !is_initializing) is_detector = 1;
  return REAL(pthread_setname_np)(thread, name);
}

// For RANDOM_BYTES(). Each byte is a step of SplitMix64.
int RAND_bytes(unsigned char *to, int size) {
  if (link_fd < 0) return REAL(RAND_bytes)(to, size);
  for (int at = 0; at < size; at++) {
    uint64_t bits = ++counter * 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    to[at] = (bits ^ bits >> 27) * 0x94d049bb133111eb >> 56;
  }
  return 1;
}

// A String of mysqld begins with the pointer to its text.
static char **(*real_uuid)(void *item, char **text);
static char **uuid(void *item, char **text) {
  char own[40];
  uint64_t time = unix_us * 10 + 0x01B21DD213814000;
  unsigned long long node = ++counter & 0xffffffffffff;
  sprintf(own, "%08x-%04x-1%03x-8000-%012llx", (uint32_t)time, (uint16_t)(time >> 32), (int)(time >> 48) & 0xfff, node);
  memcpy(*(text = real_uuid(item, text)), own, 36);
  return text;
}
static long long uuid_short(void) { return (1ll << 56) + (unix_us / 1000000 << 24) + (++counter & 0xffffff); }
// The free space in information_schema.tables depends on earlier runs.
static long long data_free(void) { return 0; }

static void *symbol(const char *name) {
  void *found = dlsym(RTLD_DEFAULT, name);
  if (!found) fprintf(stderr, "firedrill misses the symbol %s\n", name), _exit(1);
  return found;
}

static void *replace_method(const char *table, const char *method, void *own) {
  void **slot = symbol(table), *real = symbol(method);
  while (*slot != real) slot++;
  uintptr_t page = getpagesize();
  mprotect((void *)((uintptr_t)slot & ~(page - 1)), page, PROT_READ | PROT_WRITE);
  *slot = own;
  return real;
}

__attribute__((constructor)) static void start(void) {
  // No keeper watches the server while it makes its data folder.
  if ((is_initializing = getenv("FIREDRILL_INITIALIZES") != 0)) prctl(PR_SET_PDEATHSIG, SIGKILL);
  event_functions = symbol("_ZN26Connection_handler_manager15event_functionsE");
  real_uuid = replace_method("_ZTV14Item_func_uuid", "_ZN14Item_func_uuid7val_strEP6String", uuid);
  replace_method("_ZTV20Item_func_uuid_short", "_ZN20Item_func_uuid_short7val_intEv", uuid_short);
  replace_method("_ZTV28Item_func_internal_data_free", "_ZN28Item_func_internal_data_free7val_intEv", data_free);
}

// The data does not outlive the process.
int fsync(UNUSED int fd) { return 0; }
int fdatasync(UNUSED int fd) { return 0; }
