/* The clock, randomness and the facts of the real machine that the server would otherwise show to its clients. */
#include "preload.h"
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <time.h>

/* glibc's second name for sysconf. The allocator calls sysconf before dlsym can be used. */
extern long __sysconf(int name);

/* This is above Linux's largest process id, so it can never be taken for a real process. */
#define SERVER_PID 5000000
/* Linux puts nothing near this address, and even an address space of 39 bits has it. */
#define HEAP_BASE 0x2000000000
#define HUGE_PAGE 0x200000

int64_t monotonic_us;
/* The monotonic clock is ahead of the simulator's by what the server has slept. */
static int64_t wall_us, slept_us;
bool is_disk_full, is_child;
static uint64_t random_state;
/* The append-only file that was opened last, which is the one that the server writes to. */
static int aof_fd = -1;

void machine_starts(uint32_t seed) {
  random_state = seed;
  if (chdir("data") != 0) _exit(1);
}

void set_clocks(const char *data) {
  double clocks[2];
  memcpy(clocks, data, sizeof clocks);
  wall_us = (int64_t)clocks[0];
  monotonic_us = (int64_t)clocks[1] + slept_us;
}

static uint64_t read_monotonic_us(void) { return monotonic_us; }

/* Some builds read the processor's cycle counter, through this pointer. They have set it when they make the event loop. */
int epoll_create(int size) {
  uint64_t (**reader)(void) = dlsym(RTLD_DEFAULT, "getMonotonicUs");
  (void)size;
  if (reader != NULL) *reader = read_monotonic_us;
  return open("/dev/null", O_RDONLY);
}

int clock_gettime(clockid_t id, struct timespec *now) {
  int64_t us = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE ? wall_us : monotonic_us;
  *now = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}

/* The declaration of gettimeofday differs between versions of glibc, so ours has another name in C. */
int time_of_day(struct timeval *now, void *zone) __asm__("gettimeofday");
int time_of_day(struct timeval *now, void *zone) {
  if (zone != NULL) memset(zone, 0, sizeof(struct timezone));
  if (now != NULL) *now = (struct timeval){wall_us / 1000000, wall_us % 1000000};
  return 0;
}

time_t time(time_t *now) {
  if (now != NULL) *now = wall_us / 1000000;
  return wall_us / 1000000;
}

clock_t clock(void) { return 0; }

/*
 * Valkey sleeps at its start to measure the processor. That takes no real time, and the next order sets the wall clock
 * right again. Valkey reads the wall clock only once in a monotonic millisecond, so a further one passes until then.
 */
int usleep(useconds_t us) {
  wall_us += us;
  monotonic_us += us;
  slept_us += us + 1000;
  return 0;
}

int nanosleep(const struct timespec *length, struct timespec *left) {
  (void)left;
  return usleep(length->tv_sec * 1000000 + length->tv_nsec / 1000);
}

/* The server seeds its generators with its process id. A child keeps the real one: the parent finds its files by it. */
pid_t getpid(void) { return is_child ? REAL(getpid)() : SERVER_PID; }

int kill(pid_t pid, int signal) { return REAL(kill)(pid == SERVER_PID ? REAL(getpid)() : pid, signal); }

int getrusage(__rusage_who_t who, struct rusage *usage) {
  (void)who;
  *usage = (struct rusage){0};
  return 0;
}

int uname(struct utsname *name) {
  *name = (struct utsname){.sysname = "Linux", .release = "simulated", .machine = "firedrill"};
  return 0;
}

long sysconf(int name) { return name == _SC_PHYS_PAGES ? (16L << 30) / __sysconf(_SC_PAGESIZE) : __sysconf(name); }

/*
 * The kernel places memory at random, and the allocator's figures and the order of tables with pointers as keys follow
 * from that. So the allocator gets its memory at the same addresses in every process. This runs before dlsym can be used.
 */
void *mmap64(void *address, size_t length, int protection, int flags, int fd, off64_t offset) {
  static uintptr_t next = HEAP_BASE;
  if (address == NULL && (flags & MAP_ANONYMOUS)) {
    address = (void *)next;
    next += (length + HUGE_PAGE - 1) / HUGE_PAGE * HUGE_PAGE;
  }
  return (void *)syscall(SYS_mmap, address, length, protection, flags, fd, offset);
}

void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  return mmap64(address, length, protection, flags, fd, offset);
}

/* The real folder has a random name. */
char *getcwd(char *into, size_t size) { return into != NULL && size > 1 ? strcpy(into, ".") : strdup("."); }

/* These files tell the size of the process, the kind of processor and the settings of the kernel. */
static bool is_hidden(const char *path) {
  if (strncmp(path, "/proc/", 6) != 0 && strncmp(path, "/sys/", 5) != 0) return false;
  errno = ENOENT;
  return true;
}

/* SplitMix64, by Steele, Lea and Flood. */
static ssize_t read_random(void *cookie, char *into, size_t length) {
  (void)cookie;
  for (size_t i = 0; i < length; i++) {
    uint64_t z = random_state += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    into[i] = (char)(z ^ z >> 31);
  }
  return length;
}

FILE *fopen64(const char *path, const char *mode) {
  if (strcmp(path, "/dev/urandom") == 0) return fopencookie(NULL, mode, (cookie_io_functions_t){.read = read_random});
  return is_hidden(path) ? NULL : REAL(fopen64)(path, mode);
}

FILE *fopen(const char *path, const char *mode) { return fopen64(path, mode); }

/* Nothing is really synced. The simulator only needs to know how much of the append-only file a power loss spares. */
int fsync(int fd) {
  struct stat status;
  if (fd != aof_fd || fstat(fd, &status) != 0) return 0;
  double size = status.st_size;
  report(SYNCED, 0, &size, sizeof size);
  return 0;
}

int fdatasync(int fd) { return fsync(fd); }

int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  if (is_hidden(path)) return -1;
  int fd = REAL(open64)(path, flags, mode);
  if (fd >= 0 && (flags & O_WRONLY) && strstr(path, ".incr") != NULL) fsync(aof_fd = fd);
  return fd;
}

void file_closes(int fd) {
  if (fd == aof_fd) aof_fd = -1;
}

ssize_t write_file(int fd, const void *data, size_t length) {
  if (fd != aof_fd || !is_disk_full) return REAL(write)(fd, data, length);
  errno = ENOSPC;
  return -1;
}
