// A backend in lock-step. It stops where it would wait for its client or for anything else, and just before a commit.
// So only one backend runs at a time, and the simulator decides which.
#include "preload.h"
#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

// These values are the same in PostgreSQL 15 to 18.
enum { XACT_EVENT_PRE_COMMIT = 5, WAIT_CLASS_LOCK = 3, ARRAY_LENGTH_WORD = 4, ARRAY_DATA_WORD = 6 };
enum { CLIENT_READ = 0x06000000, CLIENT_WRITE };
// As the buffers of a simulated connection.
enum { SEND_BUFFER_BYTES = 262144 };
#define POSTGRES_EPOCH_US 946684800000000LL

struct bytes {
  char *data;
  size_t length, capacity;
};

struct order order;
int client = -1;
int64_t alarm_us = NEVER;

static struct bytes input, output, signals, blockers;
static size_t input_used;
static int64_t reported_lsn, turn_began_us;

void *postgres_symbol(const char *name) {
  void *symbol = dlsym(RTLD_DEFAULT, name);
  if (symbol != NULL) return symbol;
  fprintf(stderr, "this build of PostgreSQL does not export %s\n", name);
  _exit(2);
}

// PostgreSQL makes its socket non-blocking, and lock-step needs it to block.
static size_t transferred(int fd, ssize_t result) {
  if (result > 0) return result;
  if (result < 0 && errno == EAGAIN) fcntl(fd, F_SETFL, 0);
  else if (result == 0 || errno != EINTR) _exit(2);
  return 0;
}

void read_all(int fd, void *to, size_t length) {
  for (size_t at = 0; at < length;) at += transferred(fd, read(fd, (char *)to + at, length - at));
}

void write_all(int fd, const void *from, size_t length) {
  for (size_t at = 0; at < length;) at += transferred(fd, write(fd, (const char *)from + at, length - at));
}

// Makes room for more bytes at the end, and returns their place.
static char *extend(struct bytes *bytes, size_t more) {
  if (bytes->length + more >= bytes->capacity) {
    bytes->capacity = 2 * (bytes->length + more) + 64;
    bytes->data = realloc(bytes->data, bytes->capacity);
    if (bytes->data == NULL) _exit(2);
  }
  bytes->length += more;
  return bytes->data + bytes->length - more;
}

static void append(struct bytes *bytes, const void *from, size_t length) {
  if (length > 0) memcpy(extend(bytes, length), from, length);
}

static void await_order(void) {
  read_all(client, &order, sizeof order);
  if (input_used == input.length) input_used = input.length = 0;
  read_all(client, extend(&input, order.input_length), order.input_length);
  if (order.input_length > 0) stall_us = order.stall_us;
  turn_began_us = order.monotonic_us;
  if (order.flush_lsn != 0) POSTGRES(void (*)(uint64_t), "XLogFlush")(order.flush_lsn);
  set_in_recovery(true);
  if (order.monotonic_us >= alarm_us) {
    alarm_us = NEVER;
    raise(SIGALRM);
  }
  for (int signal = 1; signal < 32; signal++)
    if (order.signal_mask >> signal & 1) raise(signal);
}

static int64_t unflushed_lsn(void) {
  int64_t lsn = *POSTGRES(int64_t *, "XactLastCommitEnd");
  if (lsn == reported_lsn) return 0;
  reported_lsn = lsn;
  return POSTGRES(bool (*)(uint64_t), "XLogNeedsFlush")(lsn) ? lsn : 0;
}

// The start of `output` is kept free for the report, so that one write sends everything.
static void send_report(enum stop_reason reason, int64_t due_us) {
  struct report report = {
      .due_us = due_us < alarm_us ? due_us : alarm_us,
      .unflushed_lsn = unflushed_lsn(),
      .reason = reason,
      .output_length = output.length - sizeof report,
      .signal_count = signals.length / (2 * sizeof(int32_t)),
      .blocker_count = blockers.length / sizeof(int32_t),
      .probing = probing,
      .elapsed_us = order.monotonic_us - turn_began_us,
      .written = written,
      .passed = passed,
  };
  passed = (struct passed){0};
  set_in_recovery(false);
  append(&output, signals.data, signals.length);
  append(&output, blockers.data, blockers.length);
  memcpy(output.data, &report, sizeof report);
  write_all(client, output.data, output.length);
  output.length = sizeof report;
  signals.length = blockers.length = 0;
}

void park(enum stop_reason reason, int64_t due_us) {
  send_report(reason, due_us);
  await_order();
}

void send_virtual_signal(pid_t pid, int signal) {
  append(&signals, (int32_t[]){pid, signal}, 2 * sizeof(int32_t));
}

void report_unsupported(const char *what) {
  output.length = sizeof(struct report);
  append(&output, what, strlen(what));
  send_report(UNSUPPORTED, NEVER);
  for (;;) pause();
}

// PostgreSQL has cleaned up by now. The destructors of its forty libraries would cost as much as a login.
static void report_exit(int status, void *argument) {
  (void)argument;
  send_report(EXITS, NEVER);
  _exit(status);
}

// A backend's caches take about this much new memory. Getting it in one call is cheaper than a fault for each page.
static void prefault_heap(void) {
  enum { HEAP_BYTES = 768 * 1024, POPULATE_WRITE = 23 };
  mallopt(M_TRIM_THRESHOLD, 16 * HEAP_BYTES);
  mallopt(M_MMAP_THRESHOLD, 16 * HEAP_BYTES);
  char *volatile heap = malloc(HEAP_BYTES);
  madvise((void *)((uintptr_t)heap & -(uintptr_t)getpagesize()), HEAP_BYTES, POPULATE_WRITE);
  free(heap);
}

// Other backends may run between a transaction's last write and its commit, as they do while a real one waits for the disk.
static void on_transaction_event(int event, void *argument) {
  (void)argument;
  if (event == XACT_EVENT_PRE_COMMIT && POSTGRES(uint32_t (*)(void), "GetTopTransactionIdIfAny")() != 0)
    park(COMMITS, NEVER);
}

// A backend takes itself for one without a postmaster, and would then give users' objects the OIDs of built-in ones.
static void skip_builtin_oids(void) {
  enum { FIRST_NORMAL_OID = 16384 };
  // The variable has a new name from version 17 on. It begins with the next OID, and how many more are reserved.
  uint32_t *next = *(uint32_t **)(dlsym(RTLD_DEFAULT, "TransamVariables") ?: postgres_symbol("ShmemVariableCache"));
  if (next[0] < FIRST_NORMAL_OID) next[0] = FIRST_NORMAL_OID, next[1] = 0;
}

void become_backend(int socket) {
  client = socket;
  extend(&output, sizeof(struct report));
  await_order();
  random_state = (uint64_t)order.seed << 32;
  *POSTGRES(int64_t *, "PgStartTime") = *POSTGRES(int64_t *, "PgReloadTime") = order.started_wall_us - POSTGRES_EPOCH_US;
  // Every pid that a backend knows is a virtual one.
  *POSTGRES(pid_t *, "PostmasterPid") = 1;
  on_exit(report_exit, NULL);
  prefault_heap();
  skip_builtin_oids();
  POSTGRES(void (*)(void (*)(int, void *), void *), "RegisterXactCallback")(on_transaction_event, NULL);
  hook_statements();
}

// `pg_stat_activity` shows the event meanwhile.
static void wait_for_client(enum stop_reason reason, uint32_t event) {
  uint32_t *shown = *POSTGRES(uint32_t **, "my_wait_event_info"), before = *shown;
  *shown = event;
  park(reason, NEVER);
  *shown = before;
}

ssize_t recv(int fd, void *to, size_t length, int flags) {
  if (fd != client) return REAL(recv)(fd, to, length, flags);
  if (input_used == input.length && !(order.flags & CLIENT_IS_GONE)) wait_for_client(READS, CLIENT_READ);
  size_t available = input.length - input_used;
  if (available == 0) {
    if (order.flags & CLIENT_IS_GONE) return 0;
    // A signal or a timer has woken the backend. PostgreSQL calls this when that interrupts a real wait.
    POSTGRES(void (*)(bool), "ProcessClientReadInterrupt")(true);
    errno = EINTR;
    return -1;
  }
  if (length > available) length = available;
  memcpy(to, input.data + input_used, length);
  input_used += length;
  return length;
}

ssize_t send(int fd, const void *from, size_t length, int flags) {
  if (fd != client) return REAL(send)(fd, from, length, flags);
  while ((output.length > SEND_BUFFER_BYTES || order.flags & IS_FULL) && !(order.flags & IS_RESET) && may_stop()) {
    wait_for_client(WRITES, CLIENT_WRITE);
    if (order.flags & IS_FULL) POSTGRES(void (*)(bool), "ProcessClientWriteInterrupt")(true);
  }
  // The simulator also reads what no client will get, for the trace.
  append(&output, from, length);
  if (!(order.flags & IS_RESET)) return length;
  errno = EPIPE;
  return -1;
}

static void find_blockers(void) {
  if (**POSTGRES(uint32_t **, "my_wait_event_info") >> 24 != WAIT_CLASS_LOCK) return;
  int32_t *array = POSTGRES(int32_t *(*)(void *, uint32_t, uintptr_t), "DirectFunctionCall1Coll")(
      POSTGRES(void *, "pg_blocking_pids"), 0, order.pid);
  bool has_elements = array[1] > 0;
  if (has_elements) append(&blockers, array + ARRAY_DATA_WORD, array[ARRAY_LENGTH_WORD] * sizeof(int32_t));
}

// All waits for locks, latches and `pg_sleep` end here.
int epoll_wait(int set, struct epoll_event *events, int capacity, int timeout_ms) {
  if (client < 0) return REAL(epoll_wait)(set, events, capacity, timeout_ms);
  int ready = REAL(epoll_wait)(set, events, capacity, 0);
  // With this setting PostgreSQL polls whether its client is still there, which the real socket cannot tell.
  if (timeout_ms == 0 && order.flags & HAS_HUNG_UP && *POSTGRES(int *, "client_connection_check_interval") > 0)
    *POSTGRES(volatile sig_atomic_t *, "ClientConnectionLost") = true;
  if (ready != 0 || timeout_ms == 0) return ready;
  int64_t due_us = timeout_ms < 0 ? NEVER : order.monotonic_us + timeout_ms * 1000LL;
  if (order.flags & NAME_BLOCKERS) find_blockers();
  park(WAITS, due_us);
  errno = EINTR;
  return order.monotonic_us >= due_us ? 0 : -1;
}
