// The points inside a statement at which the simulator may stop a backend and let others run: before each row that it
// writes or locks, and before each statement of a function, a trigger or a query with several statements.
#include "preload.h"
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

// The hooked functions take only integers and pointers, and their number differs between versions. Passing on too many
// is harmless.
typedef uintptr_t word;
#define PARAMETERS word a, word b, word c, word d, word e, word f, word g, word h, word i, word j, word k, word l
#define ARGUMENTS a, b, c, d, e, f, g, h, i, j, k, l
typedef word (*function)(PARAMETERS);

int64_t stall_us;
struct passed passed;

// Holding a lightweight lock holds off interrupts. Another backend would wait for such a lock outside of lock-step.
bool may_stop(void) {
  return client >= 0 && *POSTGRES(volatile uint32_t *, "InterruptHoldoffCount") == 0 &&
         *POSTGRES(volatile uint32_t *, "CritSectionCount") == 0;
}

static void pass_point(bool is_write) {
  if (!may_stop()) return;
  passed.points++;
  passed.writes += is_write;
  if (order.pause_at > 0 && --order.pause_at == 0) park(PAUSES, NEVER);
}

#define STOPS_BEFORE(name, is_write) \
  static function next_##name; \
  static word name(PARAMETERS) { \
    pass_point(is_write); \
    return next_##name(ARGUMENTS); \
  }

STOPS_BEFORE(insert_row, true)
STOPS_BEFORE(upsert_row, true)
STOPS_BEFORE(delete_row, true)
STOPS_BEFORE(update_row, true)
STOPS_BEFORE(lock_row, false)
STOPS_BEFORE(run_utility, false)

static function next_executor;

// A slow statement is slow inside the executor, so `statement_timeout` and cancel requests end it.
static word run_executor(PARAMETERS) {
  int64_t due_us = order.monotonic_us + stall_us;
  stall_us = 0;
  while (order.monotonic_us < due_us) {
    park(WAITS, due_us);
    if (*POSTGRES(volatile sig_atomic_t *, "InterruptPending")) POSTGRES(void (*)(void), "ProcessInterrupts")();
  }
  pass_point(false);
  return next_executor(ARGUMENTS);
}

static function replace(function *slot, function ours) {
  function theirs = *slot;
  *slot = ours;
  return theirs;
}

void hook_statements(void) {
  next_executor = replace(POSTGRES(void *, "ExecutorRun_hook"), run_executor) ?: POSTGRES(function, "standard_ExecutorRun");
  next_run_utility =
      replace(POSTGRES(void *, "ProcessUtility_hook"), run_utility) ?: POSTGRES(function, "standard_ProcessUtility");
}

// The methods of ordinary tables are a table of functions. Those that we need are not exported, so they are found
// between two that are. Their order is the same in PostgreSQL 15 to 18.
void hook_rows(void) {
  enum { INSERT = 1, UPSERT, INSERT_MANY = 4, DELETE, UPDATE, LOCK, METHODS_MAX = 32 };
  function *methods = POSTGRES(function * (*)(void), "GetHeapamTableAmRoutine")(), *end = methods + METHODS_MAX;
  while (methods < end && *methods != POSTGRES(function, "heap_index_delete_tuples")) methods++;
  uintptr_t page = (uintptr_t)methods & -(uintptr_t)getpagesize();
  if (methods == end || methods[INSERT_MANY] != POSTGRES(function, "heap_multi_insert") ||
      mprotect((void *)page, (uintptr_t)(methods + LOCK + 1) - page, PROT_READ | PROT_WRITE) != 0) {
    fprintf(stderr, "the table methods of this build of PostgreSQL cannot be hooked\n");
    _exit(2);
  }
  next_insert_row = replace(methods + INSERT, insert_row);
  next_upsert_row = replace(methods + UPSERT, upsert_row);
  next_delete_row = replace(methods + DELETE, delete_row);
  next_update_row = replace(methods + UPDATE, update_row);
  next_lock_row = replace(methods + LOCK, lock_row);
}
