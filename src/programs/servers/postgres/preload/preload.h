// This library is preloaded into an unchanged `postgres`, versions 15 to 18. It needs none of PostgreSQL's headers: the
// few functions and variables that it uses are looked up by name.
//
//   backend.c     lets a backend run only between an order from the simulator and its report
//   statement.c   lets the simulator stop it inside a statement
//   socket.c      makes its socket look like a TCP connection
//   standby.c     makes it behave as on a standby
//   world.c       gives it the simulator's clock and randomness, and keeps it from the real machine
//   postmaster.c  starts and kills postmasters, and freezes one as the snapshot that every run starts from
//   files.c       saves and restores the data folder
//   shared-memory.c  keeps shared memory from outliving a killed server
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

// The C library's function of a name that this library overrides.
#define REAL(name) \
  ({ \
    static __typeof__(&name) real; \
    real ? real : (real = (__typeof__(&name))dlsym(RTLD_NEXT, #name)); \
  })

// A function of PostgreSQL, or the address of one of its variables.
#define POSTGRES(type, name) \
  ({ \
    static void *symbol; \
    (type)(symbol ? symbol : (symbol = postgres_symbol(name))); \
  })

#define NEVER INT64_MAX

// Orders and reports travel on the backend's client socket. src/programs/servers/postgres/backend.ts is the other end.
enum order_flag {
  CLIENT_IS_GONE = 1, FREEZE = 2, NAME_BLOCKERS = 4, IS_RESET = 8, IS_FULL = 16, IS_STANDBY = 32, HAS_HUNG_UP = 64
};
enum written_file { UNLOGGED_TABLE = 1, SETTINGS = 2 };

struct endpoint {
  uint32_t address, port;
};

struct order {
  int64_t wall_us, monotonic_us, started_wall_us;
  int64_t flush_lsn; // The write-ahead log is written up to here, unless it is 0.
  int64_t stall_us;  // The next statement takes so long between its snapshot and its work.
  uint32_t pid, seed, signal_mask, flags;
  uint32_t input_length; // So many bytes from the client follow.
  uint32_t pause_at;     // The backend stops at the nth point inside a statement, unless it is 0.
  struct endpoint client, server;
};

enum stop_reason { READS, WAITS, COMMITS, EXITS, UNSUPPORTED, PAUSES, WRITES };

// The points inside statements that a turn has passed, and how many of them were before writing a row.
struct passed {
  uint32_t points, writes;
};

// The options of the connection that decide when a silent client counts as dead.
struct probing {
  uint32_t idle_s, interval_s, count, user_timeout_ms;
};

// It is followed by the bytes for the client, by a pid and a number for each signal sent, and by the blockers' pids.
struct report {
  int64_t due_us;        // When the backend wants to run again, on the monotonic clock.
  int64_t unflushed_lsn; // The end of an asynchronous commit that a crash would lose, or 0.
  uint32_t reason, output_length, signal_count, blocker_count;
  struct probing probing;
  uint32_t elapsed_us;     // How far the clock has moved during the turn.
  uint32_t written;        // The files that it has written, of those that only a real restart deals with.
  struct passed passed;
};

#pragma GCC visibility push(hidden)

extern struct order order;
extern int client;        // The socket of a backend; -1 in every other process.
extern int64_t alarm_us;  // When SIGALRM is due.
extern int64_t stall_us;  // How long the next statement is slowed.
extern uint32_t written;
extern struct passed passed;
extern struct probing probing;
extern uint64_t random_state;
extern pid_t frozen_pid;  // In a frozen postmaster and its copies, the pid that PostgreSQL takes for its own; else 0.

void *postgres_symbol(const char *name);
void read_all(int fd, void *to, size_t length);
void write_all(int fd, const void *from, size_t length);

void become_backend(int socket);
void park(enum stop_reason reason, int64_t due_us);
void send_virtual_signal(pid_t pid, int signal);
_Noreturn void report_unsupported(const char *what);

bool may_stop(void);
void hook_statements(void);
void hook_rows(void);
void disguise_socket(int fd, const struct order *first, __SOCKADDR_ARG peer, socklen_t *length);
void set_in_recovery(bool is_in_recovery);

void prepare_files(void);
void note_opened(const char *path);
void save_files(void);
void restore_files(void);

#pragma GCC visibility pop
