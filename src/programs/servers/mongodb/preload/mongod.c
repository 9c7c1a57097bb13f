// Gives mongod the simulator's wall clock, keeps it off the network, and parks a write that waits for a transaction.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) ({ static typeof(name) *real; real ?: (real = dlsym(RTLD_NEXT, #name)); })
// A wait without a deadline has one so far ahead.
#define NEVER_S 8000000000

static volatile int64_t *clock_file;
static volatile int is_bound;
// The connection from which this thread has read last, and whether the simulator is at its other end.
static __thread int client = -1, serves_simulator;

__attribute__((constructor)) static void start(void) {
  void *mapped = mmap(0, 8, PROT_READ, MAP_SHARED, open("clock", O_RDONLY | O_CLOEXEC), 0);
  if (mapped == MAP_FAILED) _exit(70);
  clock_file = mapped;
  close(creat("preloaded", 0600));
}

// With 0 the real time applies. It does for all background threads, because commands wait for their timers.
static int64_t unix_us(void) { return serves_simulator ? *clock_file : 0; }

int clock_gettime(clockid_t id, struct timespec *to) {
  int64_t us = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE ? unix_us() : 0;
  if (!us) return REAL(clock_gettime)(id, to);
  *to = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}

/* The declaration of gettimeofday differs between versions of glibc, so ours has another name in C. */
int time_of_day(struct timeval *to, void *zone) __asm__("gettimeofday");
int time_of_day(struct timeval *to, void *zone) {
  (void)zone;
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *to = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *to) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return to ? (*to = now.tv_sec) : now.tv_sec;
}

// Threads compute deadlines from the virtual clock, and the kernel compares them with the real one.
static const struct timespec *in_real_time(const struct timespec *until, struct timespec *to) {
  int64_t us = unix_us();
  if (!us || !until || until->tv_sec > NEVER_S) return until;
  REAL(clock_gettime)(CLOCK_REALTIME, to);
  int64_t at = (until->tv_sec + to->tv_sec) * 1000000 + (until->tv_nsec + to->tv_nsec) / 1000 - us;
  if (at < 0) at = 0;
  *to = (struct timespec){at / 1000000, at % 1000000 * 1000};
  return to;
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *until) {
  // Before glibc 2.36, dlsym finds the oldest version of this function, which has another layout.
  static typeof(pthread_cond_timedwait) *real;
  if (!real) real = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2") ?: REAL(pthread_cond_timedwait);
  int is_monotonic = cond->__data.__wrefs & 2;
  struct timespec moved;
  return real(cond, mutex, is_monotonic ? until : in_real_time(until, &moved));
}

long own_syscall(long number, long a, long b, long c, const void *d, long e, long f) __asm__("syscall");
long own_syscall(long number, long a, long b, long c, const void *d, long e, long f) {
  struct timespec moved;
  if (number == SYS_futex && b & FUTEX_CLOCK_REALTIME) d = in_real_time(d, &moved);
  return REAL(syscall)(number, a, b, c, d, e, f);
}

// A replica set needs a TCP address. Its socket gets any free port of the loopback address, and drops all packets.
int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  if (address.__sockaddr__->sa_family != AF_INET) return REAL(bind)(fd, address, size);
  struct sock_fprog drop_all = {1, &(struct sock_filter){BPF_RET | BPF_K, 0, 0, 0}};
  if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &drop_all, sizeof drop_all)) return -1;
  is_bound = 1;
  struct sockaddr_in any_port = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  return REAL(bind)(fd, (struct sockaddr *)&any_port, sizeof any_port);
}

// The server connects to itself to finish an index. That is the only connection that it can make.
int socket(int family, int type, int protocol) {
  return is_bound && family != AF_UNIX ? REAL(socket)(AF_UNIX, type, 0) : REAL(socket)(family, type, protocol);
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  const struct sockaddr_in *wanted = address.__sockaddr_in__;
  struct sockaddr_un own = {AF_UNIX, "mongodb-27017.sock"};
  if (size >= sizeof *wanted && wanted->sin_family == AF_INET && wanted->sin_addr.s_addr == htonl(INADDR_LOOPBACK))
    return REAL(connect)(fd, (struct sockaddr *)&own, sizeof own);
  errno = ENETUNREACH;
  return -1;
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **to) {
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
  numeric.ai_flags |= AI_NUMERICHOST;
  return REAL(getaddrinfo)(name, service, &numeric, to);
}

static int reads_from(int fd) {
  struct ucred peer;
  socklen_t size = sizeof peer;
  if (fd != client) serves_simulator = !getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) && peer.pid > 0 && peer.pid != getpid();
  return client = fd;
}

ssize_t recv(int fd, void *to, size_t size, int flags) { return REAL(recv)(reads_from(fd), to, size, flags); }
ssize_t recvmsg(int fd, struct msghdr *to, int flags) { return REAL(recvmsg)(reads_from(fd), to, flags); }

// A connection's thread sleeps between two attempts at a conflicting write. It says so with an empty message instead,
// and tries again when the simulator sends one byte.
int nanosleep(const struct timespec *span, struct timespec *left) {
  if (!unix_us()) return REAL(nanosleep)(span, left);
  int32_t parked = 4;
  if (send(client, &parked, 4, MSG_NOSIGNAL) != 4) return REAL(nanosleep)(span, left);
  while (poll(&(struct pollfd){client, POLLIN, 0}, 1, -1) < 1) {}
  REAL(recv)(client, &parked, 1, 0);
  return 0;
}

// The folder never outlives the server.
int fsync(int fd) { return (void)fd, 0; }
int fdatasync(int fd) { return (void)fd, 0; }
