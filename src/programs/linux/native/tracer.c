// A Node addon that starts, stops and resumes real threads, and reads and writes their memory. It decides nothing.
// src/programs/linux/tracing/addon.ts is the other end.
#define _GNU_SOURCE
#include "calls.h"
#include "layout.h"
#include "traps.h"
#include <cpuid.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Why a thread has stopped. A positive number is a signal that its own instruction has caused.
enum { AT_CALL = 0, VANISHED = -1, SPINS = -2, TOO_LARGE = -3 };
enum { PROGRAM_FD = 3, SHARED_FD = 4, STACK_BYTES = 8 << 20, RESUMES_PER_CORE = 8192 };
enum { WATCH_US = 20000, IDLE_WATCH_US = 100000, WATCHES_PER_WEIGHING = 5, RESIDENT_GIB_MAX = 4 };

// JavaScript owns this memory.
struct tracee {
  struct user_regs_struct registers;
  int pid, core;
  siginfo_t signal;
};

// One for each thread of Node that loads the addon, because only the thread that started a tracee may resume it.
struct tracer {
  int shared_fd, core, shares_traps;
  long seen_releases;
  cpu_set_t allowed;
  atomic_long resumes, look_ms;
  atomic_int tracees, running, verdict;
};

// ---- limits ----

static long processor_ms(int pid) {
  clockid_t clock;
  struct timespec time;
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0) return 0;
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static long resident_bytes(int pid) {
  char path[40];
  long pages = 0;
  snprintf(path, sizeof path, "/proc/%d/statm", pid);
  FILE *file = fopen(path, "re");
  if (file == NULL) return 0;
  if (fscanf(file, "%*d %ld", &pages) != 1) pages = 0;
  fclose(file);
  return pages * 4096;
}

// A second thread interrupts a tracee that is too large, or has used `look_ms` of processor time since it was resumed.
static void *watch(void *argument) {
  struct tracer *tracer = argument;
  for (long seen = -1, since_ms = 0, count = 0;; usleep(tracer->tracees > 0 ? WATCH_US : IDLE_WATCH_US)) {
    long resumes = tracer->resumes;
    int pid = tracer->running;
    if (pid == 0) continue;
    long used_ms = processor_ms(pid);
    if (resumes != seen) since_ms = used_ms;
    seen = resumes;
    int spins = used_ms - since_ms > tracer->look_ms && resumes == tracer->resumes;
    if (!spins && (++count % WATCHES_PER_WEIGHING != 0 || resident_bytes(pid) >> 30 < RESIDENT_GIB_MAX)) continue;
    tracer->verdict = spins ? SPINS : TOO_LARGE;
    kill(pid, SIGSTOP);
  }
  return NULL;
}

// ---- stopping and resuming ----

static void pin(int pid, int core) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(core, &one);
  sched_setaffinity(pid, sizeof one, &one);
}

static void unpin(struct tracer *tracer) {
  if (tracer->core >= 0) sched_setaffinity(0, sizeof tracer->allowed, &tracer->allowed);
  tracer->core = -1;
}

// A switch within one core is several times cheaper than waking another. Now and then Linux may choose the core again,
// so that two workers do not stay on the same one.
static void share_core(struct tracer *tracer, struct tracee *tracee) {
  if (tracer->core < 0) {
    sched_getaffinity(0, sizeof tracer->allowed, &tracer->allowed);
    pin(0, tracer->core = sched_getcpu());
  }
  if (tracee->core != tracer->core) pin(tracee->pid, tracee->core = tracer->core);
  if (++tracer->resumes % RESUMES_PER_CORE == 0) unpin(tracer);
}

static int status_of(int pid) {
  int status = 0;
  while (waitpid(pid, &status, __WALL) < 0 && errno == EINTR) continue;
  return status;
}

static void forget(struct tracer *tracer, struct tracee *tracee) {
  tracee->pid = 0;
  if (--tracer->tracees > 0) return;
  unpin(tracer);
  if (tracer->shares_traps) release_traps();
}

// Runs a thread from `registers` to its next stop. The system call at which it was stopped is always skipped.
static int run(struct tracer *tracer, struct tracee *tracee, struct user_regs_struct *registers, int request) {
  int pid = tracee->pid;
  if (pid <= 0) return VANISHED;
  share_core(tracer, tracee);
  if (tracer->shares_traps) take_traps(&tracer->seen_releases);
  registers->orig_rax = -1;
  ptrace(PTRACE_SETREGS, pid, 0, registers);
  for (;;) {
    tracer->running = pid;
    ptrace(request, pid, 0, 0);
    int status = status_of(pid);
    tracer->running = 0;
    if (!WIFSTOPPED(status)) {
      forget(tracer, tracee);
      return VANISHED;
    }
    ptrace(PTRACE_GETREGS, pid, 0, registers);
    if (status >> 16 == PTRACE_EVENT_SECCOMP) return AT_CALL;
    int verdict = WSTOPSIG(status) == SIGSTOP ? atomic_exchange(&tracer->verdict, 0) : 0;
    // The signal may come late, during a single step or a call that the thread makes for firedrill.
    if (verdict != 0 && request == PTRACE_CONT && registers == &tracee->registers) return verdict;
    // Signals from real processes are dropped.
    ptrace(PTRACE_GETSIGINFO, pid, 0, &tracee->signal);
    if (tracee->signal.si_code > 0) return WSTOPSIG(status);
  }
}

// Has a stopped thread make a real system call. The gate holds the instructions `syscall; int3`.
static long perform_at_gate(struct tracer *tracer, struct tracee *tracee, const double *words) {
  struct user_regs_struct registers = tracee->registers;
  unsigned long long *places[] = {&registers.rax, &registers.rdi, &registers.rsi, &registers.rdx,
                                  &registers.r10, &registers.r8,  &registers.r9};
  for (int index = 0; index < 7; index++) *places[index] = (long)words[index];
  registers.rip = SHARED_AT + GATE_OFFSET;
  return run(tracer, tracee, &registers, PTRACE_CONT) == SIGTRAP ? (long)registers.rax : -ESRCH;
}

// Arguments: the tracee, and whether to run only one instruction.
static Value resume(Env env, void *info) {
  struct call call = call_of(env, info);
  struct tracee *tracee = bytes(&call, 0).iov_base;
  int request = integer(&call, 1) ? PTRACE_SINGLESTEP : PTRACE_CONT;
  return answer(env, run(call.tracer, tracee, &tracee->registers, request));
}

static Value perform(Env env, void *info) {
  struct call call = call_of(env, info);
  struct tracee *tracee = bytes(&call, 0).iov_base;
  return answer(env, perform_at_gate(call.tracer, tracee, bytes(&call, 1).iov_base));
}

// ---- starting and ending ----

static int set_soft_limit(int resource, rlim_t wanted) {
  struct rlimit limit;
  getrlimit(resource, &limit);
  limit.rlim_cur = wanted < limit.rlim_max ? wanted : limit.rlim_max;
  return setrlimit(resource, &limit);
}

// The child of vfork. It returns only after a failure.
static void become(int shared_fd, const char *path) {
  sigset_t traps;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  setpgid(0, 0);
  // The limit of the stack decides where Linux puts all mappings.
  if (set_soft_limit(RLIMIT_STACK, STACK_BYTES) != 0 || set_soft_limit(RLIMIT_CORE, 0) != 0) return;
  if (set_soft_limit(RLIMIT_AS, RLIM_INFINITY) != 0 || set_soft_limit(RLIMIT_DATA, RLIM_INFINITY) != 0) return;
  if (personality(ADDR_NO_RANDOMIZE) < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return;
  if (ptrace(PTRACE_TRACEME, 0, 0, 0) != 0 || prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0) return;
  int program_fd = open(path, O_RDONLY | O_CLOEXEC);
  if (program_fd < 0 || dup2(program_fd, PROGRAM_FD) < 0 || dup2(shared_fd, SHARED_FD) < 0) return;
  for (int fd = 0; fd < PROGRAM_FD; fd++) close(fd);
  sigemptyset(&traps);
  sigaddset(&traps, SIGTRAP);
  sigprocmask(SIG_UNBLOCK, &traps, NULL);
  syscall(SYS_execveat, PROGRAM_FD, "", (char *[]){"firedrill", NULL}, (char *[]){NULL}, AT_EMPTY_PATH);
}

// Returns the pid, or a negative errno.
static int start_child(int shared_fd, const char *path) {
  volatile int error = 0;
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  int pid = vfork();
  if (pid == 0) {
    become(shared_fd, path);
    error = errno;
    _exit(127);
  }
  if (pid < 0) error = errno;
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  if (pid > 0 && !WIFSTOPPED(status_of(pid)) && error == 0) error = ENOEXEC;
  return error != 0 ? -error : pid;
}

// It takes the place of the empty program, which has the gate at the same address.
static long map_shared_memory(struct tracer *tracer, struct tracee *tracee) {
  int rights = PROT_READ | PROT_WRITE | PROT_EXEC;
  double words[] = {SYS_mmap, SHARED_AT, SHARED_BYTES, rights, MAP_SHARED | MAP_FIXED, SHARED_FD, 0};
  long result = perform_at_gate(tracer, tracee, words);
  return result < 0 ? result : 0;
}

// Node's handler for its own children would otherwise run at every stop.
static void mute_stops(void) {
  struct sigaction action;
  sigaction(SIGCHLD, NULL, &action);
  action.sa_flags |= SA_NOCLDSTOP;
  if (action.sa_handler != SIG_DFL) sigaction(SIGCHLD, &action, NULL);
}

// Arguments: the tracee, and the path of the empty program. Leaves it stopped. Returns 0 or a negative errno.
static Value spawn(Env env, void *info) {
  struct call call = call_of(env, info);
  struct tracee *tracee = bytes(&call, 0).iov_base;
  mute_stops();
  int pid = start_child(call.tracer->shared_fd, bytes(&call, 1).iov_base);
  if (pid < 0) return answer(env, pid);
  *tracee = (struct tracee){.pid = pid, .core = -1};
  call.tracer->tracees++;
  if (ptrace(PTRACE_SETOPTIONS, pid, 0, PTRACE_O_TRACESECCOMP | PTRACE_O_EXITKILL) != 0) return answer(env, -errno);
  ptrace(PTRACE_GETREGS, pid, 0, &tracee->registers);
  return answer(env, map_shared_memory(call.tracer, tracee));
}

// Every thread is a real process and a child of Node, so each can be ended and collected by itself.
static Value duplicate(Env env, void *info) {
  struct call call = call_of(env, info);
  struct tracee *parent = bytes(&call, 0).iov_base, *child = bytes(&call, 1).iov_base;
  int flags = CLONE_PARENT | CLONE_PTRACE | CLONE_FS | CLONE_FILES | (integer(&call, 2) ? CLONE_VM : 0);
  long pid = perform_at_gate(call.tracer, parent, (double[7]){SYS_clone, flags});
  if (pid < 0) return answer(env, pid);
  if (!WIFSTOPPED(status_of(pid))) return answer(env, -ESRCH);
  *child = *parent;
  child->pid = pid;
  call.tracer->tracees++;
  return answer(env, 0);
}

static Value end(Env env, void *info) {
  struct call call = call_of(env, info);
  struct tracee *tracee = bytes(&call, 0).iov_base;
  if (tracee->pid <= 0) return NULL;
  kill(tracee->pid, SIGKILL);
  while (WIFSTOPPED(status_of(tracee->pid))) continue;
  forget(call.tracer, tracee);
  return NULL;
}

// ---- memory and registers ----

// Arguments: pid, address, buffer, length, and whether to write. Returns the number of bytes.
static Value copy(Env env, void *info) {
  struct call call = call_of(env, info);
  int pid = integer(&call, 0);
  struct iovec own = bytes(&call, 2), other = {(void *)integer(&call, 1), integer(&call, 3)};
  long number = integer(&call, 4) ? SYS_process_vm_writev : SYS_process_vm_readv;
  long count = syscall(number, pid, &own, 1L, &other, 1L, 0L);
  if (count >= 0) return answer(env, count);
  // Only an access through ptrace makes a stack grow.
  ptrace(PTRACE_PEEKDATA, pid, other.iov_base, 0);
  return answer(env, syscall(number, pid, &own, 1L, &other, 1L, 0L));
}

// Reads or writes the floating-point and vector registers. Returns their size.
static Value vectors(Env env, void *info) {
  struct call call = call_of(env, info);
  struct iovec state = bytes(&call, 1);
  long failed = ptrace(integer(&call, 2) ? PTRACE_SETREGSET : PTRACE_GETREGSET, integer(&call, 0), NT_X86_XSTATE, &state);
  return answer(env, failed ? -errno : (long)state.iov_len);
}

// Arguments: pid, the number of a debug register, its value, and whether to write. Returns its value or a negative errno.
static Value debug_register(Env env, void *info) {
  struct call call = call_of(env, info);
  long value = integer(&call, 2), offset = offsetof(struct user, u_debugreg) + 8 * integer(&call, 1);
  int pid = integer(&call, 0), writes = integer(&call, 3);
  long failed = syscall(SYS_ptrace, writes ? PTRACE_POKEUSER : PTRACE_PEEKUSER, pid, offset, writes ? value : (long)&value);
  return answer(env, failed ? -errno : value);
}

static Value identify(Env env, void *info) {
  struct call call = call_of(env, info);
  uint32_t *words = bytes(&call, 0).iov_base;
  __cpuid_count(words[0], words[2], words[0], words[1], words[2], words[3]);
  return NULL;
}

static Value memory_file(Env env, void *info) {
  (void)info;
  return answer(env, memfd_create("firedrill", MFD_CLOEXEC));
}

// The next offset of a file that is not in a hole, or -1.
static Value next_data(Env env, void *info) {
  struct call call = call_of(env, info);
  return answer(env, lseek(integer(&call, 0), integer(&call, 1), SEEK_DATA));
}

static Value look_after(Env env, void *info) {
  struct call call = call_of(env, info);
  call.tracer->look_ms = integer(&call, 0);
  return NULL;
}

// ---- the traps of the tracer's own thread ----

static Value share_traps(Env env, void *info) {
  call_of(env, info).tracer->shares_traps = 1;
  prepare_traps();
  return NULL;
}

static Value release(Env env, void *info) {
  (void)env, (void)info;
  release_traps();
  return NULL;
}

// This clock is read without `rdtsc`.
static Value coarse_ms(Env env, void *info) {
  struct timespec time;
  (void)info;
  clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
  return answer(env, time.tv_sec * 1000 + time.tv_nsec / 1000000);
}

Value napi_register_module_v1(Env env, Value exports) {
  static const struct {
    const char *name;
    Value (*function)(Env, void *);
  } functions[] = {
      {"spawn", spawn},       {"duplicate", duplicate},    {"end", end},
      {"resume", resume},     {"perform", perform},        {"copy", copy},
      {"vectors", vectors},   {"identify", identify},      {"lookAfter", look_after},
      {"nextData", next_data}, {"memoryFile", memory_file}, {"debugRegister", debug_register},
      {"shareTraps", share_traps}, {"releaseTraps", release}, {"coarseMs", coarse_ms},
  };
  struct tracer *tracer = calloc(1, sizeof *tracer);
  Value value;
  pthread_t watcher;
  tracer->core = -1;
  tracer->shared_fd = memfd_create("firedrill", MFD_CLOEXEC);
  if (ftruncate(tracer->shared_fd, SHARED_BYTES) != 0) return exports;
  void *shared = mmap(NULL, SHARED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, tracer->shared_fd, 0);
  if (shared == MAP_FAILED || pthread_create(&watcher, NULL, watch, tracer) != 0) return exports;
  napi_create_external_buffer(env, SHARED_BYTES, shared, NULL, NULL, &value);
  napi_set_named_property(env, exports, "shared", value);
  for (size_t index = 0; index < sizeof functions / sizeof *functions; index++) {
    napi_create_function(env, functions[index].name, SIZE_MAX, functions[index].function, tracer, &value);
    napi_set_named_property(env, exports, functions[index].name, value);
  }
  return exports;
}
