// The only program of the emulated machine. It is linked with tracer.c, loads that addon as Node would, and calls its functions
// on requests from a virtual serial port. src/programs/linux/emulator/link.ts is the other end, and describes the format.
#define _GNU_SOURCE
#include "layout.h"
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/ptrace.h>
#include <sys/reboot.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <termios.h>
#include <unistd.h>

enum { FRAME_BYTES = 4 << 20, ARGUMENTS_MAX = 6, FUNCTIONS_MAX = 32, MODULES_MAX = 8, FILES_MAX = 1 << 20 };
enum { PAUSE = 0x90f3, NOP = 0x9066 };
enum { SENT = 1, RETURNED = 2, COUNTED = 4 };
enum { CLOCK_BYTES = 24, INSTRUCTION_BYTES = 16, PORT_WAIT_US = 2000, PORT_TRIES = 2000, MODULE_IS_COMPRESSED = 4 };

struct value {
  long number;
  char *bytes;
  size_t length;
};

// ---- as much of N-API as tracer.c uses ----

typedef void *(*Function)(void *env, void *arguments);

static struct {
  const char *name;
  Function call;
} functions[FUNCTIONS_MAX];
static int function_count;
static void *tracer;
static char *shared;
static long result;

void *napi_register_module_v1(void *env, void *exports);

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"

int napi_create_double(void *env, double number, void **value) {
  result = number;
  return 0;
}

int napi_create_external_buffer(void *env, size_t length, void *bytes, void *finalize, void *hint, void **value) {
  shared = bytes;
  return 0;
}

int napi_create_function(void *env, const char *name, size_t length, Function call, void *data, void **value) {
  functions[function_count].name = name;
  functions[function_count++].call = call;
  tracer = data;
  return 0;
}

int napi_get_buffer_info(void *env, struct value *value, void **bytes, size_t *length) {
  *bytes = value->bytes;
  *length = value->length;
  return 0;
}

int napi_get_cb_info(void *env, struct value *arguments, size_t *count, void **values, void **self, void **data) {
  for (size_t index = 0; index < *count; index++) values[index] = arguments + index;
  *data = tracer;
  return 0;
}

int napi_get_value_int64(void *env, struct value *value, int64_t *number) {
  *number = value->number;
  return 0;
}

int napi_set_named_property(void *env, void *object, const char *name, void *value) { return 0; }

// ---- what Node does by itself beside a local tracer ----

static size_t padded(size_t length) { return (length + 7) & ~7UL; }

static Function function_named(const char *name) {
  for (int index = 0; index < function_count; index++)
    if (strcmp(functions[index].name, name) == 0) return functions[index].call;
  return NULL;
}

// Arguments: the number of a system call, and its arguments. Returns its result or a negative errno.
static void *system_call(void *env, void *arguments) {
  struct value *values = arguments;
  long words[ARGUMENTS_MAX];
  for (int index = 0; index < ARGUMENTS_MAX; index++)
    words[index] = values[index].bytes != NULL ? (long)values[index].bytes : values[index].number;
  result = syscall(words[0], words[1], words[2], words[3], words[4], words[5]);
  if (result < 0) result = -errno;
  return NULL;
}

// Arguments: an offset in the shared memory, and the bytes for it.
static void *share(void *env, void *arguments) {
  struct value *values = arguments;
  memcpy(shared + values[0].number, values[1].bytes, values[1].length);
  return NULL;
}

// The memory that the handler of a system call reads first.
static struct iovec memory_of_call(const struct user_regs_struct *registers) {
  char *first = (char *)registers->rdi, *second = (char *)registers->rsi, *fourth = (char *)registers->r10;
  switch (registers->orig_rax) {
    case SYS_write:
    case SYS_pwrite64:
    case SYS_sendto: return (struct iovec){second, registers->rdx};
    case SYS_nanosleep: return (struct iovec){first, 16};
    case SYS_poll: return (struct iovec){first, 8 * registers->rsi};
    case SYS_setsockopt: return (struct iovec){fourth, (unsigned)registers->r8};
    case SYS_epoll_ctl: return (struct iovec){fourth, 12};
    case SYS_rt_sigaction: return (struct iovec){second, 32};
    case SYS_rt_sigprocmask: return (struct iovec){second, 8};
    default: return (struct iovec){NULL, 0};
  }
}

// Appends an address, a length and the bytes there, if they fit and can be read.
static void read_ahead(int pid, struct iovec range, struct value *to, size_t room) {
  double *head = (double *)(to->bytes + to->length);
  struct iovec own = {head + 2, range.iov_len};
  if (range.iov_base == NULL || range.iov_len > room || to->length + 16 + range.iov_len > room) return;
  if (process_vm_readv(pid, &own, 1, &range, 1, 0) != (long)range.iov_len) return;
  head[0] = (long)range.iov_base;
  head[1] = range.iov_len;
  to->length += 16 + padded(range.iov_len);
}

static Function resume;

// QEMU 7.2 does not stop after a single step through `pause`, so spinning threads would be held at other places. For that step
// it is replaced by a `nop` of the same length.
static void step(int pid, unsigned long address, void *arguments) {
  long code = ptrace(PTRACE_PEEKTEXT, pid, address, 0);
  int is_pause = (code & 0xffff) == PAUSE;
  if (is_pause) ptrace(PTRACE_POKETEXT, pid, address, code - PAUSE + NOP);
  resume(NULL, arguments);
  if (is_pause) ptrace(PTRACE_POKETEXT, pid, address, code);
}

// Arguments: those of `resume`, the pid, the clock, and room for memory that firedrill would otherwise ask for next.
static void *turn(void *env, void *arguments) {
  struct value *values = arguments, *clock = values + 3, *ahead = values + 4;
  const struct user_regs_struct *registers = (void *)values[0].bytes;
  int pid = values[2].number;
  size_t room = ahead->length;
  memcpy(shared + CLOCK_OFFSET, clock->bytes, CLOCK_BYTES);
  if (values[1].number) step(pid, registers->rip, arguments);
  else resume(env, arguments);
  memcpy(clock->bytes, shared + CLOCK_OFFSET, CLOCK_BYTES);
  ahead->length = 0;
  if (result == SIGSEGV) read_ahead(pid, (struct iovec){(void *)registers->rip, INSTRUCTION_BYTES}, ahead, room);
  if (result != 0) return NULL;
  int operation = registers->rsi & FUTEX_CMD_MASK;
  if (registers->orig_rax == SYS_futex && (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET)) {
    read_ahead(pid, (struct iovec){(void *)registers->rdi, 4}, ahead, room);
    read_ahead(pid, (struct iovec){(void *)registers->r10, 16}, ahead, room);
  } else read_ahead(pid, memory_of_call(registers), ahead, room);
  return NULL;
}

// Argument: room for the names of all functions, in the order of their numbers. Returns their length.
static void *names(void *env, void *arguments) {
  char *text = ((struct value *)arguments)->bytes;
  for (int index = 0; index < function_count; index++) result += sprintf(text + result, "%s ", functions[index].name);
  return NULL;
}

#pragma GCC diagnostic pop

// ---- requests ----

struct argument {
  double number;
  uint32_t length, flow;
};

struct request {
  uint32_t function, count;
  struct argument arguments[];
};

static _Alignas(8) char in[FRAME_BYTES], scratch[FRAME_BYTES], out[FRAME_BYTES];
static size_t out_length;

static void reply_with(double number) {
  *(double *)(out + out_length) = number;
  out_length += sizeof number;
}

// Returns the next request.
static struct request *serve(struct request *request) {
  struct value values[ARGUMENTS_MAX] = {0};
  char *sent = (char *)(request->arguments + request->count), *room = scratch;
  for (uint32_t index = 0; index < request->count; index++) {
    struct argument given = request->arguments[index];
    char *bytes = given.flow & SENT ? sent : given.flow & RETURNED ? room : NULL;
    values[index] = (struct value){given.number, bytes, given.length};
    if (given.flow & SENT) sent += padded(given.length);
    else room += padded(given.length);
  }
  result = 0;
  functions[request->function].call(NULL, values);
  reply_with(result);
  for (uint32_t index = 0; index < request->count; index++) {
    uint32_t flow = request->arguments[index].flow;
    if (!(flow & RETURNED)) continue;
    size_t length = !(flow & COUNTED) ? values[index].length : result > 0 ? (size_t)result : 0;
    reply_with(length);
    memcpy(out + out_length, values[index].bytes, length);
    out_length += padded(length);
  }
  return (struct request *)sent;
}

// ---- the machine ----

static _Noreturn void stop(const char *reason) {
  fprintf(stderr, "%s\n", reason);
  tcdrain(STDERR_FILENO);
  // QEMU ends when its machine restarts.
  for (;;) reboot(RB_AUTOBOOT);
}

// Returns whether it has loaded any. A module fails until those that it needs are there, and kernels differ in that order.
static int load_modules(void) {
  int count = 0;
  for (int number = 0; number < MODULES_MAX; number++) {
    char path[32];
    snprintf(path, sizeof path, "/module-%d", number);
    int fd = open(path, O_RDONLY);
    if (fd < 0) continue;
    if (syscall(SYS_finit_module, fd, "", 0) == 0 || syscall(SYS_finit_module, fd, "", MODULE_IS_COMPRESSED) == 0)
      count += unlink(path) == 0;
    close(fd);
  }
  return count > 0;
}

// The port reads as empty until QEMU has said that its other end is open, and again when that has been closed.
static size_t read_some(int port, char *bytes, size_t room) {
  for (int tries = 0; tries < PORT_TRIES; tries++, usleep(PORT_WAIT_US)) {
    long count = read(port, bytes, room);
    if (count > 0) return count;
  }
  stop("the serial port has been closed");
}

static int open_port(void) {
  for (int tries = 0; tries < PORT_TRIES; tries++, usleep(PORT_WAIT_US)) {
    int port = open("/dev/vport0p1", O_RDWR | O_CLOEXEC);
    if (port >= 0) return port;
  }
  stop("the kernel has no driver for virtio_pci or virtio_console");
}

static void set_up(void) {
  if (mount("proc", "/proc", "proc", 0, NULL) != 0 || mount("dev", "/dev", "devtmpfs", 0, NULL) != 0)
    stop("the kernel lacks proc or devtmpfs");
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){FILES_MAX, FILES_MAX});
  while (load_modules()) continue;
  // tracer.c gives each child two descriptors with low numbers, which must not be in use for anything else.
  for (int count = 0; count < 5; count++) open("/dev/null", O_RDWR | O_CLOEXEC);
  napi_create_function(NULL, "names", 0, names, NULL, NULL);
  napi_create_function(NULL, "systemCall", 0, system_call, NULL, NULL);
  napi_create_function(NULL, "share", 0, share, NULL, NULL);
  napi_create_function(NULL, "turn", 0, turn, NULL, NULL);
  napi_register_module_v1(NULL, NULL);
  resume = function_named("resume");
  if (resume == NULL) stop("the kernel gives the tracer no shared memory or no thread");
}

int main(void) {
  set_up();
  for (int port = open_port();;) {
    size_t length = 0;
    while (length < sizeof(double) || length < *(double *)in) length += read_some(port, in + length, sizeof in - length);
    out_length = sizeof(double);
    for (struct request *request = (void *)(in + sizeof(double)); (char *)request < in + length;) request = serve(request);
    *(double *)out = out_length;
    for (size_t done = 0; done < out_length;) {
      long count = write(port, out + done, out_length - done);
      if (count < 0) stop("the serial port cannot be written");
      done += count;
    }
  }
}
