/*
 * The process that firedrill starts never reaches main(). It waits for the order START and forks, and the child runs the
 * server from main(). So every start begins in the same state, and none pays for loading the program again.
 */
#include "preload.h"
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

static int link_fd = -1;
static struct bytes unsent, unread;

void append(struct bytes *to, const void *data, size_t length) {
  if (length == 0) return;
  if (to->length + length > to->capacity) {
    to->capacity = 2 * (to->length + length);
    if ((to->data = realloc(to->data, to->capacity)) == NULL) abort();
  }
  memcpy(to->data + to->length, data, length);
  to->length += length;
}

void report(enum kind kind, int32_t id, const void *data, size_t length) {
  struct record head = {kind, id, (int32_t)length};
  append(&unsent, &head, sizeof head);
  append(&unsent, data, length);
}

/* A link that fails means that firedrill has gone, and the server goes with it. */
static void send_all(const void *data, size_t length) {
  for (size_t sent = 0; sent < length;) {
    ssize_t count = REAL(send)(link_fd, (const char *)data + sent, length - sent, MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) _exit(0);
    if (count > 0) sent += count;
  }
}

static size_t receive_some(void *into, size_t length, int flags) {
  for (;;) {
    ssize_t count = REAL(recv)(link_fd, into, length, flags);
    if (count > 0) return count;
    if (count == 0 || errno != EINTR) _exit(0);
  }
}

/* Also runs when the server ends by itself, so that its last replies are not lost. */
__attribute__((destructor)) static void send_report(void) {
  if (!is_child) send_all(unsent.data, unsent.length);
  unsent.length = 0;
}

/* The server's heap must not depend on the pieces in which an order arrives, so pieces are kept outside of it. */
static void receive_exactly(void *into, size_t length) {
  static char piece[65536];
  static size_t from, to;
  for (char *at = into; length > 0;) {
    if (from == to) from = 0, to = receive_some(piece, sizeof piece, 0);
    size_t count = to - from < length ? to - from : length;
    memcpy(at, piece + from, count);
    at += count, from += count, length -= count;
  }
}

/* The server's own functions begin and end the state in which it answers LOADING. */
static void set_loading(bool is_loading) {
  void (*start)(size_t, int, int) = (void (*)(size_t, int, int))dlsym(RTLD_DEFAULT, "startLoading");
  void (*stop)(int) = (void (*)(int))dlsym(RTLD_DEFAULT, "stopLoading");
  if (start == NULL || stop == NULL) return;
  if (is_loading) start(0, 0, 0);
  else stop(1);
}

void await_order(int timeout_ms) {
  report(IDLE, timeout_ms, NULL, 0);
  send_report();
  for (struct record head = {0}; head.kind != RUN;) {
    receive_exactly(&head, sizeof head);
    if ((size_t)head.length >= unread.capacity) unread.data = realloc(unread.data, unread.capacity = head.length + 1);
    receive_exactly(unread.data, head.length);
    unread.data[head.length] = '\0';
    switch (head.kind) {
    case CLOCK: set_clocks(unread.data); break;
    case OPEN: socket_opens(head.id, unread.data); break;
    case DATA: socket_receives(head.id, unread.data, head.length); break;
    case CLOSE: socket_ends(head.id); break;
    case FULL: socket_fills(head.id, head.length > 0); break;
    case LOADING: set_loading(head.id); break;
    case DISK_FULL: is_disk_full = head.id; break;
    case KILL: _exit(0);
    }
  }
  wake_threads_that_await_input();
}

static void accept_link(const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "%s.new", path);
  int listener = REAL(socket)(AF_UNIX, SOCK_STREAM, 0);
  /* The socket gets its name only when it listens, so whoever sees the name can connect. */
  if (REAL(bind)(listener, (struct sockaddr *)&address, sizeof address) != 0 || REAL(listen)(listener, 1) != 0 ||
      rename(address.sun_path, path) != 0) {
    perror("firedrill: cannot listen for the simulator");
    _exit(1);
  }
  link_fd = REAL(accept4)(listener, (struct sockaddr *)NULL, NULL, 0);
  REAL(close)(listener);
}

/* Waits until the server has ended, which closes the pipe. A server in an endless script would not notice a closed link. */
static void watch(pid_t server, int pipe_fd) {
  struct pollfd ends[] = {{.fd = pipe_fd}, {.fd = link_fd, .events = POLLRDHUP}};
  while (REAL(poll)(ends, 2, -1) < 0) continue;
  if (ends[0].revents == 0) REAL(kill)(server, SIGKILL);
  int status = 0;
  waitpid(server, &status, 0);
  struct record ended = {EXIT, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), 0};
  send_all(&ended, sizeof ended);
}

/* Returns only in the child, which goes on into main(). The parent allocates nothing, so that all children are alike. */
__attribute__((constructor)) static void fork_servers(int argc, char **argv) {
  const char *path = getenv("FIREDRILL_LINK");
  if (path == NULL || argc < 1) return;
  accept_link(path);
  /* The server shows its own path and copies its environment. Of these, only the allocator's options stay. */
  snprintf(argv[0], strlen(argv[0]) + 1, "server");
  size_t kept = 0;
  while (environ[kept] != NULL && strstr(environ[kept], "MALLOC_CONF=") != NULL) kept++;
  environ[kept] = NULL;
  for (;;) {
    struct record head;
    char clocks[2 * sizeof(double)];
    int lifeline[2];
    receive_some(&head, sizeof head, MSG_WAITALL);
    if (head.kind != START || head.length != sizeof clocks || pipe(lifeline) != 0) _exit(1);
    receive_some(clocks, sizeof clocks, MSG_WAITALL);
    pid_t server = REAL(fork)();
    if (server < 0) _exit(1);
    if (server == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      set_clocks(clocks);
      machine_starts((uint32_t)head.id);
      return;
    }
    REAL(close)(lifeline[1]);
    watch(server, lifeline[0]);
    REAL(close)(lifeline[0]);
  }
}
