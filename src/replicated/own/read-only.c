/* Runs a command that can read the machine's files, but can change none and gets no socket. Its children inherit that.
 * It needs no privilege and no namespace, so it also works in a container. It guards against mistakes, not against attacks.
 * The arguments are the command. Without any, it only tries whether the machine allows this. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#if defined(__x86_64__)
#define OWN_ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define OWN_ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

/* Older headers lack these. The numbers of the calls are the same on both architectures. */
enum { IO_URING_SETUP = 425, OPENAT2 = 437, FCHMODAT2 = 452 };
enum { CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446, PATH_BENEATH = 1, WRITE_FILE = 1 << 1, MAKE_FILE = 1 << 8 };

static const int CHANGES[] = {
    SYS_unlinkat, SYS_renameat,  SYS_renameat2, SYS_mkdirat,     SYS_mknodat,      SYS_linkat,       SYS_symlinkat,
    SYS_truncate, SYS_fchmod,    SYS_fchmodat,  SYS_fchown,      SYS_fchownat,     SYS_utimensat,    SYS_mount,
    SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr, SYS_umount2,
#ifdef SYS_open
    SYS_unlink,   SYS_rmdir,     SYS_rename,    SYS_mkdir,       SYS_mknod,        SYS_link,         SYS_symlink,
    SYS_creat,    SYS_chmod,     SYS_chown,     SYS_lchown,      SYS_utime,        SYS_utimes,       SYS_futimesat,
#endif
};

static struct sock_filter rules[128];
static unsigned short rule_count;

static void add(int code, unsigned value, int if_true, int if_false) {
  rules[rule_count++] = (struct sock_filter)BPF_JUMP(code, value, if_true, if_false);
}

static void load(unsigned offset) { add(BPF_LD | BPF_W | BPF_ABS, offset, 0, 0); }

static void fail_if(int comparison, unsigned value, int error) {
  add(BPF_JMP | comparison | BPF_K, value, 0, 1);
  add(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error, 0, 0);
}

/* A filter cannot see paths, so it would also deny /dev/null, to which many scripts write. Landlock can allow that. */
static int has_landlock_denied_writes(void) {
  uint64_t handled = WRITE_FILE | MAKE_FILE;
  struct __attribute__((packed)) {
    uint64_t allowed;
    int32_t fd;
  } null = {WRITE_FILE, open("/dev/null", O_PATH | O_CLOEXEC)};
  int ruleset = syscall(CREATE_RULESET, &handled, sizeof handled, 0);
  return ruleset >= 0 && syscall(ADD_RULE, ruleset, PATH_BENEATH, &null, 0) == 0 && syscall(RESTRICT_SELF, ruleset, 0) == 0;
}

static void filter_open(int call, int flags_at, int allows_writing) {
  load(offsetof(struct seccomp_data, nr));
  int jump = rule_count;
  add(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 0);
  load(offsetof(struct seccomp_data, args) + flags_at * sizeof(uint64_t));
  if (!allows_writing) fail_if(BPF_JSET, O_ACCMODE | O_CREAT, EROFS);
  /* Linux also empties a file that is opened only for reading. */
  add(BPF_ALU | BPF_AND | BPF_K, O_ACCMODE | O_TRUNC, 0, 0);
  fail_if(BPF_JEQ, O_TRUNC, EROFS);
  rules[jump].jf = rule_count - jump - 1;
}

static int filter_changes(int leaves_writing_to_landlock) {
  load(offsetof(struct seccomp_data, arch));
  add(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCHITECTURE, 1, 0);
  add(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS, 0, 0);
  load(offsetof(struct seccomp_data, nr));
  /* Calls that are newer than this list, or whose arguments a filter cannot see, seem to be missing. Programs then use older ones. */
  fail_if(BPF_JGE, FCHMODAT2, ENOSYS);
  fail_if(BPF_JEQ, OPENAT2, ENOSYS);
  fail_if(BPF_JEQ, IO_URING_SETUP, ENOSYS);
  /* A server on the machine would change its files on request. */
  fail_if(BPF_JEQ, SYS_socket, EACCES);
  for (size_t at = 0; at < sizeof CHANGES / sizeof *CHANGES; at++) fail_if(BPF_JEQ, CHANGES[at], EROFS);
  filter_open(SYS_openat, 2, leaves_writing_to_landlock);
#ifdef SYS_open
  filter_open(SYS_open, 1, leaves_writing_to_landlock);
#endif
  add(BPF_RET | BPF_K, SECCOMP_RET_ALLOW, 0, 0);
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){rule_count, rules});
}

int run_read_only(int count, char **words) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  /* A core dump would be a file in the project. With the limit 1, Linux passes none to a service of the machine either. */
  setrlimit(RLIMIT_CORE, &(struct rlimit){1, 1});
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || filter_changes(has_landlock_denied_writes()) != 0) {
    perror("seccomp");
    return 126;
  }
  if (count < 2) return 0;
  execv(words[1], words + 1);
  perror(words[1]);
  return 127;
}
