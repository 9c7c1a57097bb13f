// Tracees trap `rdtsc` and `cpuid`. If the tracer does not, Linux rewrites CR4 and an MSR at every switch between the two,
// and in a virtual machine that makes a stop four times as dear. So the tracer's thread traps both as well. When its own
// code meets a trap, the handler releases them, and the instruction is repeated. Nothing here touches the traps of a tracee.
#define _GNU_SOURCE
#include "traps.h"
#include <errno.h>
#include <link.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

enum { ARCH_SET_CPUID = 0x1012 };

static struct sigaction earlier;
// It counts for all threads, because one that was started meanwhile has inherited the traps.
static atomic_long releases = 1;
static atomic_int does_clock_trap;

static void set_traps(int on) {
  prctl(PR_SET_TSC, on ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
  // This fails on a processor without cpuid_fault, where tracees have no such trap either.
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, !on);
}

void release_traps(void) {
  int error = errno;
  set_traps(0);
  releases++;
  errno = error;
}

// Whether it is `rdtsc`, `cpuid` or `rdtscp`.
static int is_trapped(const uint8_t *code) {
  return code[0] == 0x0f && (code[1] == 0x31 || code[1] == 0xa2 || (code[1] == 0x01 && code[2] == 0xf9));
}

// Every other fault goes where it went before. Node has a handler for the bounds of WebAssembly's memory.
static void on_fault(int signal, siginfo_t *info, void *context) {
  const uint8_t *code = (uint8_t *)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
  if (info->si_code == SI_KERNEL && is_trapped(code)) {
    release_traps();
  } else if (earlier.sa_flags & SA_SIGINFO) {
    earlier.sa_sigaction(signal, info, context);
  } else {
    sigaction(signal, &earlier, NULL);
    raise(signal);
  }
}

// Nobody knows how an addon starts its children, or which signals its threads block, unless firedrill itself depends on it.
static int is_unknown_addon(struct dl_phdr_info *library, size_t size, void *data) {
  static const char *known[] = {"better-sqlite3", "oxc-resolver", "oxc-transform"};
  const char *ending = strrchr(library->dlpi_name, '.');
  (void)size, (void)data;
  for (size_t index = 0; index < sizeof known / sizeof *known; index++)
    if (strstr(library->dlpi_name, known[index]) != NULL) return 0;
  return ending != NULL && strcmp(ending, ".node") == 0;
}

// A trap that does not reach the handler kills the process.
static int is_safe(void) {
  struct sigaction action;
  sigset_t blocked;
  sigaction(SIGSEGV, NULL, &action);
  pthread_sigmask(SIG_BLOCK, NULL, &blocked);
  int is_handled = action.sa_sigaction == on_fault && !sigismember(&blocked, SIGSEGV);
  return is_handled && !dl_iterate_phdr(is_unknown_addon, NULL);
}

// A child inherits the trap of `rdtsc` even across exec, and would die in its loader. posix_spawn and vfork call no handler, so
// addon.ts releases the traps before this thread starts a child. Another thread of Node reads the clock as it begins, and so
// loses the traps that it has inherited, provided that the clock uses `rdtsc`.
void prepare_traps(void) {
  struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
  // A profiler's handler reads the clock. If it interrupted this one, it would meet the trap while SIGSEGV is blocked.
  sigfillset(&action.sa_mask);
  sigaction(SIGSEGV, &action, &earlier);
  pthread_atfork(release_traps, NULL, NULL);
  if (!is_safe()) return;
  long before = releases;
  set_traps(1);
  clock_gettime(CLOCK_MONOTONIC, &(struct timespec){0});
  does_clock_trap = releases != before;
  release_traps();
}

void take_traps(long *seen) {
  if (*seen == releases) return;
  *seen = releases;
  if (does_clock_trap && is_safe()) set_traps(1);
}
