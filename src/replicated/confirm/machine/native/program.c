/* Runs one program on its host. That takes three processes:
 *   - The first stays outside, and passes the output on. Programs open /dev/stdout, which needs a pipe and not a socket.
 *   - The second is process 1 of the host's namespaces, and traces the others (calls.c).
 *   - The third gives up its privileges, and becomes the program.
 * host.ts writes the file that describes it: pairs of a key and a value, each of which ends with a NUL. */
#include "sandbox.h"

#include <linux/capability.h>
#include <sys/resource.h>

/* Older headers lack these. */
enum { MOUNT_SETATTR = 442, READ_ONLY = 1, NO_SETUID = 2, NO_DEVICES = 4, RECURSIVE = 0x8000 };

static char *words, *words_end;

static void read_words(const char *file) {
  struct stat status;
  int fd = must(open(file, O_RDONLY), file);
  must(fstat(fd, &status), file);
  words = malloc(status.st_size);
  words_end = words + must(read(fd, words, status.st_size), file);
  close(fd);
}

/* All values of a key, with a null pointer after them. */
static char **values_of(const char *key) {
  char **values = calloc((words_end - words) / 2 + 1, sizeof *values), **next = values;
  for (char *at = words, *value; at < words_end; at = value + strlen(value) + 1) {
    value = at + strlen(at) + 1;
    if (!strcmp(at, key)) *next++ = value;
  }
  return values;
}

static char *value_of(const char *key) { return values_of(key)[0]; }

/* `to` is a path on the host, whose root is the working folder. */
static void bind_read_only(const char *from, const char *to, unsigned long long attributes) {
  unsigned long long change[4] = {READ_ONLY | NO_SETUID | attributes};
  must(mount(from, to + 1, 0, MS_BIND | MS_REC, 0), to);
  must(syscall(MOUNT_SETATTR, AT_FDCWD, to + 1, RECURSIVE, change, sizeof change), to);
}

/* From here on only the host's disk can be written, and nothing else of the machine is in sight than what is bound. */
static void enter_root(void) {
  const char *root = value_of("root"), *name = value_of("name");
  must(sethostname(name, strlen(name)), "sethostname");
  must(mount(root, root, 0, MS_BIND, 0), root);
  must(chdir(root), root);
  for (char **from = values_of("from"), **to = values_of("to"); *from; from++, to++) bind_read_only(*from, *to, NO_DEVICES);
  for (char **device = values_of("device"); *device; device++) bind_read_only(*device, *device, 0);
  if (value_of("hook")) bind_read_only("/dev/null", value_of("hook"), 0);
  /* The owner of /proc/sys needs no privilege to change the machine's settings. */
  must(mount("proc", "proc", "proc", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, 0), "mount /proc");
  must(syscall(SYS_pivot_root, ".", "."), "pivot_root");
  /* The old root has the disks of the other hosts, which must be free to be unmounted. */
  must(umount2(".", MNT_DETACH), "umount");
  must(chdir("/"), "/");
}

/* A program may read files of the project that only their owner may read, and may listen on any port. */
static void drop_privileges(void) {
  unsigned kept = 1u << CAP_DAC_OVERRIDE | 1u << CAP_NET_BIND_SERVICE;
  for (int each = 0; prctl(PR_CAPBSET_READ, each) >= 0; each++)
    if (each >= 32 || !(kept >> each & 1)) must(prctl(PR_CAPBSET_DROP, each), "prctl");
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[2] = {{kept, kept, 0}};
  must(syscall(SYS_capset, &header, sets), "capset");
  must(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl");
  /* With the limit 1, Linux does not pass a core to a service of the machine either. */
  setrlimit(RLIMIT_CORE, &(struct rlimit){1, 1});
}

static void become_program(const struct tracing *tracing, int gate) {
  const char *folder = value_of("folder"), *executable = value_of("executable");
  char byte;
  must(read(gate, &byte, 1), "read");
  if (tracing->reports) close(CHANNEL);
  must(chdir(folder), folder);
  drop_privileges();
  filter_calls(tracing);
  environ = values_of("variable");
  execvp(executable, values_of("argument"));
  perror(executable);
  _exit(127);
}

static int become_init(void) {
  const char *copies = value_of("copies");
  struct tracing tracing = {0, value_of("reports") != 0, copies ? must(open(copies, O_DIRECTORY | O_CLOEXEC), copies) : -1, value_of("hook")};
  int gate[2];
  must(setsid(), "setsid");
  enter_root();
  must(pipe2(gate, O_CLOEXEC), "pipe");
  tracing.first = must(fork(), "fork");
  if (tracing.first == 0) become_program(&tracing, gate[0]);
  attach(tracing.first);
  must(write(gate[1], "", 1), "write");
  int status = trace(&tracing);
  if (tracing.reports) dprintf(CHANNEL, "exit %d\n", status);
  return exit_code(status);
}

int run_program(const char *file) {
  int output[2], errors[2], status;
  read_words(file);
  join_network(value_of("network"));
  must(pipe2(output, O_CLOEXEC), "pipe");
  must(pipe2(errors, O_CLOEXEC), "pipe");
  must(unshare(CLONE_NEWPID), "unshare");
  pid_t init = fork_tied();
  if (init == 0) {
    must(dup2(output[1], 1), "dup2");
    must(dup2(errors[1], 2), "dup2");
    must(unshare(CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC), "unshare");
    _exit(become_init());
  }
  close(output[1]);
  close(errors[1]);
  struct pollfd ends[] = {{output[0], POLLIN, 0}, {errors[0], POLLIN, 0}};
  while ((ends[0].fd >= 0 || ends[1].fd >= 0) && poll(ends, 2, -1) > 0)
    for (int at = 0; at < 2; at++)
      if (ends[at].revents && !pass_on(ends[at].fd, at + 1)) ends[at].fd = -1;
  must(waitpid(init, &status, 0), "waitpid");
  return exit_code(status);
}
