/* The part of a real run that Node cannot do. Everything but `sandbox` is called only from inside a sandbox.
 *
 *   sandbox PARENT SECONDS FOLDER COMMAND...   runs a command as process 1 of new namespaces, with a tmpfs on FOLDER
 *   network FILE COMMAND...                    makes a network namespace, keeps it at FILE, and runs a command in it
 *   run FILE                                   runs the program of a host (program.c)
 *   read-only COMMAND...                       runs the model of the workload `own` (src/replicated/own/read-only.c)
 *   dial FILE PORT                             connects its input and output to a port on the loopback of that namespace
 *   sync FOLDER                                syncs the file system of that folder, and no other
 *   shutdown FOLDER FLAG                       stops the ext4 of an image at once, as a power loss does
 */
#include "sandbox.h"

#include <arpa/inet.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>

enum { LOOP_MAJOR = 7, ROOT_INODE = 2 };
#define EXT4_SHUTDOWN _IOR('X', 125, unsigned)

long must(long result, const char *what) {
  if (result >= 0) return result;
  perror(what);
  _exit(126);
}

int exit_code(int status) { return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status); }

pid_t fork_tied(void) {
  int life[2];
  must(pipe2(life, O_CLOEXEC), "pipe");
  pid_t child = must(fork(), "fork");
  close(life[child == 0 ? 1 : 0]);
  if (child != 0) return child;
  must(prctl(PR_SET_PDEATHSIG, SIGKILL), "prctl");
  /* The parent may have ended before that call, and a new namespace hides its number. */
  if (poll(&(struct pollfd){life[0], POLLIN, 0}, 1, 0) != 0) _exit(126);
  close(life[0]);
  return 0;
}

int pass_on(int from, int to) {
  static char bytes[1 << 16];
  long count = read(from, bytes, sizeof bytes);
  for (long done = 0, step; done < count; done += step)
    if ((step = write(to, bytes + done, count - done)) < 0) return 0;
  return count > 0;
}

void join_network(const char *file) {
  int fd = must(open(file, O_RDONLY | O_CLOEXEC), file);
  must(setns(fd, CLONE_NEWNET), "setns");
  close(fd);
}

static void put(const char *path, const char *text) {
  int fd = must(open(path, O_WRONLY), path);
  must(write(fd, text, strlen(text)), path);
  close(fd);
}

static void become_root_of_own_namespace(void) {
  char users[32], groups[32];
  sprintf(users, "0 %u 1", geteuid());
  sprintf(groups, "0 %u 1", getegid());
  must(unshare(CLONE_NEWUSER), "unshare");
  put("/proc/self/setgroups", "deny");
  put("/proc/self/uid_map", users);
  put("/proc/self/gid_map", groups);
}

/* When process 1 ends, Linux kills all others, and then removes the namespaces with their mounts and loop devices. */
static int sandbox(pid_t parent, unsigned seconds, const char *folder, char **command) {
  if (geteuid() != 0) become_root_of_own_namespace();
  must(prctl(PR_SET_PDEATHSIG, SIGKILL), "prctl");
  if (getppid() != parent) return 126;
  alarm(seconds);
  must(unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS), "unshare");
  pid_t child = fork_tied();
  if (child != 0) {
    int status;
    must(waitpid(child, &status, 0), "waitpid");
    return exit_code(status);
  }
  must(mount(0, "/", 0, MS_REC | MS_PRIVATE, 0), "mount");
  must(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, 0), "mount /proc");
  must(mount("firedrill", folder, "tmpfs", MS_NOSUID | MS_NODEV, "mode=700"), folder);
  /* These settings belong to the new namespace, which is the router between the hosts. A cut may go only one way. */
  put("/proc/sys/net/ipv4/ip_forward", "1");
  put("/proc/sys/net/ipv4/conf/all/rp_filter", "0");
  put("/proc/sys/net/ipv4/conf/default/rp_filter", "0");
  return must(execv(command[0], command), command[0]);
}

static int network(const char *file, char **command) {
  close(must(open(file, O_CREAT | O_EXCL, 0600), file));
  must(unshare(CLONE_NEWNET), "unshare");
  must(mount("/proc/self/ns/net", file, 0, MS_BIND, 0), file);
  return must(execv(command[0], command), command[0]);
}

static int dial(const char *file, int port) {
  join_network(file);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  int peer = must(socket(AF_INET, SOCK_STREAM, 0), "socket");
  if (connect(peer, (struct sockaddr *)&address, sizeof address) != 0) return 1;
  struct pollfd ends[] = {{0, POLLIN, 0}, {peer, POLLIN, 0}};
  while (poll(ends, 2, -1) > 0 && (!ends[0].revents || pass_on(0, peer)) && (!ends[1].revents || pass_on(peer, 1))) {}
  return 0;
}

/* This would stop the machine's own file system too, so it demands the root of a loop device with the mark of ext4.ts. */
static int shut_down(const char *folder, unsigned flag) {
  struct stat root;
  int fd = must(open(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW), folder);
  must(fstat(fd, &root), folder);
  if (major(root.st_dev) != LOOP_MAJOR || root.st_ino != ROOT_INODE || faccessat(fd, ".firedrill-image", F_OK, 0) != 0) {
    fprintf(stderr, "%s is not an image of a real run\n", folder);
    return 126;
  }
  return must(ioctl(fd, EXT4_SHUTDOWN, &flag), "shutdown");
}

int main(int count, char **words) {
  const char *verb = count > 1 ? words[1] : "";
  if (!strcmp(verb, "sandbox") && count > 5) return sandbox(atoi(words[2]), atoi(words[3]), words[4], words + 5);
  if (getppid() != 1) {
    fputs("this must be started by process 1 of a sandbox\n", stderr);
    return 126;
  }
  if (!strcmp(verb, "network") && count > 3) return network(words[2], words + 3);
  if (!strcmp(verb, "run") && count == 3) return run_program(words[2]);
  if (!strcmp(verb, "read-only")) return run_read_only(count - 1, words + 1);
  if (!strcmp(verb, "dial") && count == 4) return dial(words[2], atoi(words[3]));
  if (!strcmp(verb, "sync") && count == 3) return must(syncfs(must(open(words[2], O_RDONLY), words[2])), "syncfs");
  if (!strcmp(verb, "shutdown") && count == 4) return shut_down(words[2], atoi(words[3]));
  return 126;
}
