/* Stops the processes of a host at their system calls, with seccomp and ptrace. It has two jobs.
 *
 * A read-only mount still lets a program use the sockets and named pipes in it. So those that are not on the host's own
 * disk are denied, as are the calls that would get around this file or around the network namespace.
 *
 * A call that changes a file is reported, and waits for an order.
 *   reports   call TID NAME SYNCS BYTES VALUES PATH, state TID HEX, done TID, exit STATUS
 *   orders    go TID, watch TID (report `done` after the call), keep TID (copy the call's file), fail TID ERRNO,
 *             short TID BYTES, all SIGNAL, main SIGNAL
 */
#include "sandbox.h"

#include <ctype.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/user.h>

typedef unsigned long long u64;
typedef struct user_regs_struct registers;

enum { IO_URING_SETUP = 425, OPENAT2 = 437, X32_CALLS = 0x40000000, SYNCING_WRITE = 2 | 4 };
/* The kernel's own ERESTARTNOHAND. */
enum { RESTART_WITHOUT_HANDLER = 514 };
/* src/replicated/confirm/recording/file-calls.ts looks at as many bytes of a write. */
enum { SCAN_MAX = 1 << 18, VALUES_MAX = 2000, PATH_LENGTH = 4096 };

/* The names are those of the simulation. `fd` and `path` are the places of these arguments, or -1. */
static const struct call { int number; const char *name; int fd, path; } CHANGES[] = {
  {SYS_write, "write", 0, -1},         {SYS_pwrite64, "write", 0, -1},      {SYS_writev, "write", 0, -1},
  {SYS_pwritev, "write", 0, -1},       {SYS_pwritev2, "write", 0, -1},      {SYS_fsync, "fsync", 0, -1},
  {SYS_fdatasync, "fsync", 0, -1},     {SYS_ftruncate, "ftruncate", 0, -1}, {SYS_fallocate, "fallocate", 0, -1},
  {SYS_open, "open", -1, 0},           {SYS_openat, "open", 0, 1},          {SYS_creat, "open", -1, 0},
  {SYS_rename, "rename", -1, 0},       {SYS_renameat, "rename", 0, 1},      {SYS_renameat2, "rename", 0, 1},
  {SYS_unlink, "unlink", -1, 0},       {SYS_unlinkat, "unlink", 0, 1},      {SYS_mkdir, "mkdir", -1, 0},
  {SYS_mkdirat, "mkdir", 0, 1},        {SYS_syncfs, "sync", -1, -1},        {SYS_sync, "sync", -1, -1},
  {SYS_msync, "sync", -1, -1},
};
enum { CHANGES_COUNT = sizeof CHANGES / sizeof *CHANGES };
/* `sync` is among these because it would sync all disks of the machine. */
static const int GUARDED[] = {SYS_open, SYS_openat, SYS_creat, SYS_connect, SYS_sendmsg, SYS_sendmmsg, SYS_sync};

static dev_t disk, pipes;

/* The filter */

static struct sock_filter filter[256];
static unsigned short length;

static void load(unsigned offset) { filter[length++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset); }
static void answer(unsigned action) { filter[length++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action); }

static void skip(unsigned test, unsigned value, int if_true, int if_false) {
  filter[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | test | BPF_K, value, if_true, if_false);
}

static void answer_if(unsigned value, unsigned action) {
  skip(BPF_JEQ, value, 0, 1);
  answer(action);
}

void filter_calls(const struct tracing *tracing) {
  const unsigned absent = SECCOMP_RET_ERRNO | ENOSYS;
  load(offsetof(struct seccomp_data, arch));
  skip(BPF_JEQ, AUDIT_ARCH_X86_64, 1, 0);
  answer(absent);
  load(offsetof(struct seccomp_data, nr));
  skip(BPF_JGE, X32_CALLS, 0, 1);
  answer(absent);
  answer_if(IO_URING_SETUP, absent);
  answer_if(OPENAT2, absent);
  /* The copies would miss the syncs that are submitted in this way. */
  if (tracing->copies >= 0) answer_if(SYS_io_setup, absent);
  for (size_t at = 0; at < sizeof GUARDED / sizeof *GUARDED; at++) answer_if(GUARDED[at], SECCOMP_RET_TRACE);
  for (int at = 0; tracing->reports && at < CHANGES_COUNT; at++) answer_if(CHANGES[at].number, SECCOMP_RET_TRACE);
  if (tracing->hook) answer_if(SYS_ioctl, SECCOMP_RET_TRACE);
  /* Only a `sendto` with an address can choose its peer. */
  skip(BPF_JEQ, SYS_sendto, 0, 4);
  load(offsetof(struct seccomp_data, args[5]));
  answer_if(0, SECCOMP_RET_ALLOW);
  answer(SECCOMP_RET_TRACE);
  /* Other families, such as that of a virtual machine's sockets, are not confined by a namespace. */
  skip(BPF_JEQ, SYS_socket, 1, 0);
  answer(SECCOMP_RET_ALLOW);
  load(offsetof(struct seccomp_data, args[0]));
  const int families[] = {AF_UNIX, AF_INET, AF_INET6, AF_NETLINK};
  for (int at = 0; at < 4; at++) answer_if(families[at], SECCOMP_RET_ALLOW);
  answer(SECCOMP_RET_ERRNO | EAFNOSUPPORT);
  must(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){length, filter}), "seccomp");
}

/* The arguments of a call */

static long peek(pid_t tid, u64 address, void *into, size_t size) {
  return process_vm_readv(tid, &(struct iovec){into, size}, 1, &(struct iovec){(void *)address, size}, 1, 0);
}

static u64 argument(const registers *r, int place) { return (u64[]){r->rdi, r->rsi, r->rdx}[place]; }

static const struct call *change_of(const registers *r) {
  for (int at = 0; at < CHANGES_COUNT; at++)
    if (CHANGES[at].number == (int)r->orig_rax) return &CHANGES[at];
  return 0;
}

/* `path` gets the absolute path of a name, or with an empty name that of the descriptor. */
static void resolve(pid_t tid, int fd, const char *name, char path[2 * PATH_LENGTH]) {
  char link[64];
  sprintf(link, fd == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", tid, fd);
  long size = *name == '/' ? 0 : readlink(link, path, PATH_LENGTH - 1);
  sprintf(path + (size < 0 ? 0 : size), "%s%s", size > 0 && *name ? "/" : "", name);
}

static void path_of(pid_t tid, const registers *r, const struct call *call, char path[2 * PATH_LENGTH]) {
  char name[PATH_LENGTH] = "";
  if (call->path >= 0) peek(tid, argument(r, call->path), name, sizeof name - 1);
  resolve(tid, call->fd < 0 ? AT_FDCWD : (int)argument(r, call->fd), name, path);
}

static void end_call(pid_t tid, registers *r, long result) {
  r->orig_rax = -1;
  r->rax = result;
  ptrace(PTRACE_SETREGS, tid, 0, r);
}

/* The guard */

static int is_foreign(const char *path, mode_t type) {
  struct stat file;
  return stat(path, &file) == 0 && (file.st_mode & S_IFMT) == type && file.st_dev != disk && file.st_dev != pipes;
}

static int is_foreign_address(pid_t tid, u64 address, u64 size) {
  struct { struct sockaddr_un peer; char end; } given = {{0}, 0};
  char path[2 * PATH_LENGTH];
  peek(tid, address, &given.peer, size < sizeof given.peer ? size : sizeof given.peer);
  if (given.peer.sun_family != AF_UNIX || !given.peer.sun_path[0]) return 0;
  resolve(tid, AT_FDCWD, given.peer.sun_path, path);
  return is_foreign(path, S_IFSOCK);
}

static int reaches_out(pid_t tid, const registers *r) {
  const struct call *call = change_of(r);
  char path[2 * PATH_LENGTH];
  if (r->orig_rax == SYS_connect) return is_foreign_address(tid, r->rsi, (unsigned)r->rdx);
  if (r->orig_rax == SYS_sendto) return is_foreign_address(tid, r->r8, (unsigned)r->r9);
  if (call) return !strcmp(call->name, "open") && (path_of(tid, r, call, path), is_foreign(path, S_IFIFO));
  if (r->orig_rax != SYS_sendmsg && r->orig_rax != SYS_sendmmsg) return 0;
  struct msghdr message;
  for (unsigned at = 0; at < (r->orig_rax == SYS_sendmmsg ? (unsigned)r->rdx : 1); at++) {
    if (peek(tid, r->rsi + at * sizeof(struct mmsghdr), &message, sizeof message) < 0) break;
    if (message.msg_name && is_foreign_address(tid, (u64)message.msg_name, message.msg_namelen)) return 1;
  }
  return 0;
}

/* Reports */

/* The values of a workload are a v with three to seven digits. */
static void scan(pid_t tid, u64 address, size_t size, char *values) {
  static char bytes[SCAN_MAX];
  long count = peek(tid, address, bytes, size < SCAN_MAX ? size : SCAN_MAX);
  for (long at = 0; at < count; at++) {
    if (bytes[at] != 'v') continue;
    long end = at + 1;
    while (end < count && end < at + 8 && isdigit((unsigned char)bytes[end])) end++;
    size_t used = strlen(values);
    if (end - at > 3 && used < VALUES_MAX) sprintf(values + used, ",%.*s", (int)(end - at), bytes + at);
  }
}

static int is_plain_write(const registers *r) { return r->orig_rax == SYS_write || r->orig_rax == SYS_pwrite64; }

static void scan_write(pid_t tid, const registers *r, char *values) {
  struct iovec piece;
  if (is_plain_write(r)) return scan(tid, r->rsi, r->rdx, values);
  for (u64 at = 0; at < r->rdx && peek(tid, r->rsi + at * sizeof piece, &piece, sizeof piece) > 0; at++)
    scan(tid, (u64)piece.iov_base, piece.iov_len, values);
}

static int syncs_itself(pid_t tid, const registers *r) {
  char path[64];
  unsigned flags = 0;
  sprintf(path, "/proc/%d/fdinfo/%d", tid, (int)r->rdi);
  FILE *info = fopen(path, "r");
  if (info && fscanf(info, "pos: %*d flags: %o", &flags) != 1) flags = 0;
  if (info) fclose(info);
  return (flags & O_DSYNC) || (r->orig_rax == SYS_pwritev2 && (r->r9 & SYNCING_WRITE));
}

static int changes_disk(pid_t tid, const registers *r, const struct call *call) {
  if (r->orig_rax == SYS_open || r->orig_rax == SYS_openat) return (argument(r, call->path + 1) & (O_CREAT | O_TRUNC)) != 0;
  if (call->fd < 0 && call->path < 0) return 1;
  char link[64], path[2 * PATH_LENGTH];
  struct stat file;
  if (call->path >= 0) {
    /* The simulation does not count a call that fails at once, such as the mkdir of its data with which a node starts. */
    path_of(tid, r, call, path);
    return !strcmp(call->name, "open") || (lstat(path, &file) == 0) == (strcmp(call->name, "mkdir") != 0);
  }
  sprintf(link, "/proc/%d/fd/%d", tid, (int)r->rdi);
  return stat(link, &file) == 0 && file.st_dev == disk && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode));
}

static void report(pid_t tid, const registers *r, const struct call *call) {
  char path[2 * PATH_LENGTH], values[VALUES_MAX + 16] = "-";
  int is_write = !strcmp(call->name, "write");
  path_of(tid, r, call, path);
  for (char *at = path; (at = strpbrk(at, "\r\n"));) *at = '?';
  if (is_write) scan_write(tid, r, values);
  int syncs = is_write ? syncs_itself(tid, r) : !strcmp(call->name, "fsync");
  dprintf(CHANNEL, "call %d %s %d %llu %s %s\n", tid, call->name, syncs, is_plain_write(r) ? r->rdx : 0, values, path);
}

/* The file of the hook poses as a terminal, as in the simulation, because stdio then keeps no whole line in its buffer. */
static int is_on_hook(pid_t tid, const registers *r, const struct call *call, const char *hook) {
  char path[2 * PATH_LENGTH];
  int asks_for_terminal = r->orig_rax == SYS_ioctl && ((unsigned)r->rsi == TCGETS || (unsigned)r->rsi == TIOCGWINSZ);
  if (!hook || !(asks_for_terminal || (call && call->fd == 0 && call->path < 0))) return 0;
  resolve(tid, r->rdi, "", path);
  return !strcmp(path, hook);
}

static void print_hex(FILE *line, pid_t tid, u64 address, size_t size) {
  unsigned char bytes[4096];
  for (long count; size > 0 && (count = peek(tid, address, bytes, size < sizeof bytes ? size : sizeof bytes)) > 0; size -= count, address += count)
    for (long at = 0; at < count; at++) fprintf(line, "%02x", bytes[at]);
}

/* The rules compare the states of different nodes. So the thread waits, and no message of it can overtake its line. */
static void report_state(pid_t tid, const registers *r) {
  static FILE *line;
  struct iovec piece;
  if (!line) line = fdopen(CHANNEL, "w");
  fprintf(line, "state %d ", tid);
  if (is_plain_write(r)) print_hex(line, tid, r->rsi, r->rdx);
  else
    for (u64 at = 0; at < r->rdx && peek(tid, r->rsi + at * sizeof piece, &piece, sizeof piece) > 0; at++)
      print_hex(line, tid, (u64)piece.iov_base, piece.iov_len);
  fputc('\n', line);
  fflush(line);
}

/* Returns whether the call waits for an order. */
static int on_call(pid_t tid, const struct tracing *tracing) {
  registers r;
  if (ptrace(PTRACE_GETREGS, tid, 0, &r) != 0) return 0;
  const struct call *call = change_of(&r);
  if (reaches_out(tid, &r)) {
    end_call(tid, &r, -EACCES);
    return 0;
  }
  if (is_on_hook(tid, &r, call, tracing->hook)) {
    int is_write = call && !strcmp(call->name, "write");
    if (is_write) report_state(tid, &r);
    else end_call(tid, &r, 0);
    return is_write;
  }
  int is_reported = tracing->reports && call && changes_disk(tid, &r, call);
  if (is_reported) report(tid, &r, call);
  if (r.orig_rax == SYS_sync) {
    int root = open("/", O_RDONLY);
    syncfs(root);
    close(root);
    end_call(tid, &r, 0);
  }
  return is_reported;
}

/* Orders */

/* The copy has the number of the inode as its name. Logs reserve much room, so holes are left out. */
static void keep(pid_t tid, int fd, int copies) {
  char path[64];
  struct stat file;
  sprintf(path, "/proc/%d/fd/%d", tid, fd);
  if (stat(path, &file) != 0 || !S_ISREG(file.st_mode)) return;
  int from = open(path, O_RDONLY);
  if (from < 0) return;
  sprintf(path, "%llu", (u64)file.st_ino);
  int to = must(openat(copies, path, O_WRONLY | O_CREAT | O_TRUNC, 0600), "copy");
  for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
    off_t end = lseek(from, at, SEEK_HOLE);
    lseek(to, at, SEEK_SET);
    if (end <= at || must(sendfile(to, from, &at, end - at), "copy") == 0) break;
  }
  must(ftruncate(to, file.st_size), "copy");
  close(from);
  close(to);
}

static void obey(const char *line, const struct tracing *tracing) {
  char order[16] = "";
  int first = 0, second = 0;
  registers r;
  sscanf(line, "%15s %d %d", order, &first, &second);
  /* This is process 1 of the host's own namespace, in which -1 means all others. */
  if (!strcmp(order, "all")) return (void)kill(-1, first);
  if (!strcmp(order, "main")) return (void)kill(tracing->first, first);
  if (ptrace(PTRACE_GETREGS, first, 0, &r) != 0) return;
  if (!strcmp(order, "keep")) return keep(first, r.rdi, tracing->copies);
  if (!strcmp(order, "fail")) end_call(first, &r, -second);
  if (!strcmp(order, "short") && is_plain_write(&r)) {
    r.rdx = second;
    ptrace(PTRACE_SETREGS, first, 0, &r);
  }
  ptrace(!strcmp(order, "watch") ? PTRACE_SYSCALL : PTRACE_CONT, first, 0, 0);
}

static void read_orders(const struct tracing *tracing) {
  static char text[4096];
  static size_t size;
  long count = read(CHANNEL, text + size, sizeof text - size);
  if (count <= 0) _exit(126);
  size += count;
  for (char *end; (end = memchr(text, '\n', size));) {
    *end = 0;
    obey(text, tracing);
    size -= end + 1 - text;
    memmove(text, end + 1, size);
  }
}

/* The loop */

void attach(pid_t pid) {
  long children = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  must(ptrace(PTRACE_SEIZE, pid, 0, children | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD), "ptrace");
}

/* Only a traced program is woken by a signal that it ignores, such as SIGCHLD, and a call with a timeout then ends with
 * EINTR. With this result Linux makes the call again, unless a handler runs. After a stop, the EINTR is real. */
static void hide_wakeup(pid_t tid, int signal) {
  registers r;
  if (signal == SIGCONT || signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU) return;
  if (ptrace(PTRACE_GETREGS, tid, 0, &r) != 0 || (long)r.orig_rax < 0 || (long)r.rax != -EINTR) return;
  r.rax = -RESTART_WITHOUT_HANDLER;
  ptrace(PTRACE_SETREGS, tid, 0, &r);
}

static void on_stop(pid_t tid, int status, const struct tracing *tracing) {
  int event = status >> 16, signal = WSTOPSIG(status);
  if (event == PTRACE_EVENT_SECCOMP && on_call(tid, tracing)) return;
  if (signal == (SIGTRAP | 0x80)) dprintf(CHANNEL, "done %d\n", tid);
  else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) ptrace(PTRACE_LISTEN, tid, 0, 0);
  else {
    if (!event) hide_wakeup(tid, signal);
    ptrace(PTRACE_CONT, tid, 0, event ? 0 : signal);
  }
}

int trace(const struct tracing *tracing) {
  struct stat file;
  struct signalfd_siginfo unused;
  sigset_t children;
  int status, ending = 0;
  if (getpid() != 1) _exit(126);
  must(stat("/", &file), "/");
  disk = file.st_dev;
  must(fstat(1, &file), "fstat");
  pipes = file.st_dev;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  sigprocmask(SIG_BLOCK, &children, 0);
  int changes = must(signalfd(-1, &children, SFD_NONBLOCK), "signalfd");
  struct pollfd sources[] = {{changes, POLLIN, 0}, {tracing->reports ? CHANNEL : -1, POLLIN, 0}};
  for (;;) {
    pid_t tid = waitpid(-1, &status, WNOHANG | __WALL);
    if (tid < 0) return ending;
    if (tid > 0 && WIFSTOPPED(status)) on_stop(tid, status, tracing);
    else if (tid == tracing->first) {
      ending = status;
      kill(-1, SIGKILL);
    }
    poll(sources, 2, tid > 0 ? 0 : -1);
    if (sources[0].revents) must(read(changes, &unused, sizeof unused), "read");
    if (sources[1].revents) read_orders(tracing);
  }
}
