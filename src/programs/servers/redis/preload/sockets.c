/*
 * Every socket of the server is a descriptor of /dev/null, whose bytes come from orders and go into reports. So the
 * server can reach no real address, and a report holds everything that it has sent.
 */
#include "preload.h"
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/uio.h>

#define FDS_MAX 16384
#define NAME_MAX_LENGTH 256

struct descriptor {
  enum { NOT_A_SOCKET, NEW, LISTENING, UNACCEPTED, CONNECTING, CONNECTED } state;
  /* The simulator numbers the connections that it opens from 1 upward. Those that the server opens are negative. */
  int32_t id;
  struct sockaddr_in peer;
  struct bytes input;
  size_t consumed;
  bool has_ended, is_full;
  int error, idle_s, interval_s;
  /* What the event loop watches for. This is kept for pipes too. */
  struct epoll_event watched;
};

static struct descriptor fds[FDS_MAX];
static int fd_count;
/* The host name that was last looked up. The server connects right after each lookup. */
static char looked_up[NAME_MAX_LENGTH];

bool is_socket(int fd) { return fd >= 0 && fd < fd_count && fds[fd].state != NOT_A_SOCKET; }

static int fail(int error) {
  errno = error;
  return -1;
}

static struct descriptor *descriptor_of(int fd) {
  if (fd >= fd_count) fd_count = fd + 1;
  return &fds[fd];
}

static struct descriptor *connection(int32_t id) {
  for (int fd = 0; fd < fd_count; fd++)
    if (fds[fd].id == id) return &fds[fd];
  return NULL;
}

static int first_unaccepted(void) {
  for (int fd = 0; fd < fd_count; fd++)
    if (fds[fd].state == UNACCEPTED) return fd;
  return -1;
}

int socket(int domain, int type, int protocol) {
  (void)domain, (void)type, (void)protocol;
  int fd = open("/dev/null", O_RDWR);
  if (fd >= FDS_MAX) return REAL(close)(fd), fail(EMFILE);
  if (fd >= 0) descriptor_of(fd)->state = NEW;
  return fd;
}

/* `address` is "a.b.c.d port". */
void socket_opens(int32_t id, const char *address) {
  struct descriptor *it = connection(id);
  if (it != NULL) it->state = CONNECTED;
  else if (id > 0) {
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (fd < 0) return report(CLOSE, id, NULL, 0);
    it = &fds[fd];
    it->state = UNACCEPTED;
    it->id = id;
  } else return;
  char ip[16] = "";
  unsigned port = 0;
  sscanf(address, "%15s %u", ip, &port);
  it->peer = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {inet_addr(ip)}};
}

void socket_receives(int32_t id, const char *data, size_t length) {
  struct descriptor *it = connection(id);
  if (it != NULL) append(&it->input, data, length);
}

void socket_ends(int32_t id) {
  struct descriptor *it = connection(id);
  if (it == NULL) return;
  it->has_ended = true;
  if (it->state == CONNECTING) it->state = CONNECTED, it->error = ECONNREFUSED;
}

void socket_fills(int32_t id, bool is_full) {
  struct descriptor *it = connection(id);
  if (it != NULL) it->is_full = is_full;
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) { return (void)fd, (void)address, (void)length, 0; }

int listen(int fd, int backlog) {
  (void)backlog;
  fds[fd].state = LISTENING;
  return 0;
}

static int copy_address(const struct sockaddr_in *from, struct sockaddr *to, socklen_t *length) {
  if (to != NULL) memcpy(to, from, *length < sizeof *from ? *length : sizeof *from), *length = sizeof *from;
  return 0;
}

int accept4(int listener, __SOCKADDR_ARG address, socklen_t *length, int flags) {
  (void)listener, (void)flags;
  int fd = first_unaccepted();
  if (fd < 0) return fail(EAGAIN);
  fds[fd].state = CONNECTED;
  copy_address(&fds[fd].peer, address.__sockaddr__, length);
  return fd;
}

int accept(int listener, __SOCKADDR_ARG address, socklen_t *length) { return accept4(listener, address, length, 0); }

/* No name is really looked up: the simulator resolves it when the server connects. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  static struct sockaddr_in address;
  static struct addrinfo only;
  (void)hints;
  snprintf(looked_up, sizeof looked_up, "%s", name ? name : "");
  address = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(service ? atoi(service) : 0)};
  only = (struct addrinfo){.ai_family = AF_INET, .ai_socktype = SOCK_STREAM, .ai_addrlen = sizeof address};
  only.ai_addr = (struct sockaddr *)&address;
  *found = &only;
  return 0;
}

void freeaddrinfo(struct addrinfo *found) { (void)found; }

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  static int32_t last_id;
  char target[NAME_MAX_LENGTH + 8];
  (void)length;
  if (address.__sockaddr__->sa_family != AF_INET) return fail(ECONNREFUSED);
  fds[fd].state = CONNECTING;
  fds[fd].id = --last_id;
  int count = snprintf(target, sizeof target, "%u %s", ntohs(address.__sockaddr_in__->sin_port), looked_up);
  report(CONNECT, last_id, target, count);
  return fail(EINPROGRESS);
}

int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  return is_socket(fd) ? copy_address(&fds[fd].peer, address.__sockaddr__, length) : fail(ENOTSOCK);
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons(6379)};
  return is_socket(fd) ? copy_address(&own, address.__sockaddr__, length) : fail(ENOTSOCK);
}

/* The server sets the three options of keep-alive together, and the count last. */
int setsockopt(int fd, int level, int name, const void *value, socklen_t length) {
  if (!is_socket(fd) || level != IPPROTO_TCP || length != sizeof(int)) return 0;
  struct descriptor *it = &fds[fd];
  char text[48];
  if (name == TCP_KEEPIDLE) it->idle_s = *(const int *)value;
  if (name == TCP_KEEPINTVL) it->interval_s = *(const int *)value;
  if (name == TCP_KEEPCNT)
    report(KEEP_ALIVE, it->id, text, sprintf(text, "%d %d %d", it->idle_s, it->interval_s, *(const int *)value));
  return 0;
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *length) {
  memset(value, 0, *length);
  if (is_socket(fd) && level == SOL_SOCKET && name == SO_ERROR) *(int *)value = fds[fd].error;
  return 0;
}

int shutdown(int fd, int how) {
  if (is_socket(fd) && how != SHUT_WR) fds[fd].has_ended = true;
  return 0;
}

int close(int fd) {
  if (fd >= 0 && fd < fd_count) {
    if (fds[fd].id != 0) report(CLOSE, fds[fd].id, NULL, 0);
    free(fds[fd].input.data);
    fds[fd] = (struct descriptor){0};
  }
  file_closes(fd);
  return REAL(close)(fd);
}

/* POLLIN and POLLOUT have the same values as EPOLLIN and EPOLLOUT. */
static int readiness(int fd) {
  struct descriptor *it = &fds[fd];
  if (it->state == LISTENING) return first_unaccepted() >= 0 ? POLLIN : 0;
  if (it->state != CONNECTED) return 0;
  return (it->is_full ? 0 : POLLOUT) | (it->consumed < it->input.length || it->has_ended ? POLLIN : 0);
}

ssize_t read(int fd, void *into, size_t length) {
  if (!is_socket(fd)) return REAL(read)(fd, into, length);
  struct descriptor *it = &fds[fd];
  while (is_background_thread() && is_socket(fd) && !(readiness(fd) & POLLIN)) await_input();
  size_t left = it->input.length - it->consumed;
  if (left == 0) return it->has_ended ? 0 : fail(EAGAIN);
  if (length > left) length = left;
  memcpy(into, it->input.data + it->consumed, length);
  if ((it->consumed += length) == it->input.length) it->consumed = it->input.length = 0;
  return length;
}

/* A fortified build calls this one where it knows the size of the buffer. */
ssize_t __read_chk(int fd, void *into, size_t length, size_t size) { return (void)size, read(fd, into, length); }

ssize_t write(int fd, const void *data, size_t length) {
  if (!is_socket(fd)) return write_file(fd, data, length);
  if (fds[fd].state != CONNECTED || fds[fd].is_full) return fail(EAGAIN);
  report(DATA, fds[fd].id, data, length);
  return length;
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  if (!is_socket(fd)) return REAL(writev)(fd, parts, count);
  ssize_t total = 0;
  for (int i = 0; i < count; i++) {
    if (write(fd, parts[i].iov_base, parts[i].iov_len) < 0) return -1;
    total += parts[i].iov_len;
  }
  return total;
}

/*
 * The server waits for a single socket in the handshake of replication, and in MIGRATE. Some versions of glibc declare
 * that poll does not read its first argument, so ours has another name in C.
 */
int poll_sockets(struct pollfd *polled, nfds_t count, int timeout_ms) __asm__("poll");
int poll_sockets(struct pollfd *polled, nfds_t count, int timeout_ms) {
  if (count != 1 || !is_socket(polled->fd)) return REAL(poll)(polled, count, timeout_ms);
  int64_t until_us = timeout_ms < 0 ? INT64_MAX : monotonic_us + timeout_ms * 1000LL;
  while ((polled->revents = readiness(polled->fd) & polled->events) == 0 && monotonic_us < until_us) {
    if (is_background_thread()) await_input();
    else await_order(timeout_ms < 0 ? -1 : (int)((until_us - monotonic_us + 999) / 1000));
  }
  return polled->revents != 0;
}

int epoll_ctl(int loop, int operation, int fd, struct epoll_event *event) {
  (void)loop;
  if (fd >= FDS_MAX) return fail(ENOSPC);
  descriptor_of(fd)->watched = operation == EPOLL_CTL_DEL ? (struct epoll_event){0} : *event;
  return 0;
}

/* Only background threads write to the pipes of the event loop, so pipes are looked at only when `with_pipes` is set. */
static int ready_events(struct epoll_event *events, int count_max, bool with_pipes) {
  int count = 0;
  for (int fd = 0; fd < fd_count && count < count_max; fd++) {
    struct pollfd polled = {.fd = fd, .events = fds[fd].watched.events};
    if (polled.events == 0) continue;
    if (is_socket(fd)) polled.revents = readiness(fd) & polled.events;
    else if (with_pipes) REAL(poll)(&polled, 1, 0);
    if (polled.revents != 0) events[count++] = (struct epoll_event){polled.revents, fds[fd].watched.data};
  }
  return count;
}

/* The server has nothing to do. Timers that become due while it waits fire before it sees the input of that order. */
int epoll_wait(int loop, struct epoll_event *events, int count_max, int timeout_ms) {
  /* The clock stands still during an order, so a server that polls until some time has passed must be stopped. */
  static int polls;
  (void)loop;
  int count = ready_events(events, count_max, run_background_threads());
  if (count > 0 || (timeout_ms == 0 && ++polls < 10000)) return count;
  polls = 0;
  int64_t until_us = timeout_ms < 0 ? INT64_MAX : monotonic_us + timeout_ms * 1000LL;
  await_order(timeout_ms);
  return monotonic_us >= until_us ? 0 : ready_events(events, count_max, false);
}
