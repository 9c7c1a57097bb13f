// A backend's real socket leads to the simulator. PostgreSQL takes it for the TCP connection of its simulated client.
#include "preload.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

static const struct probing LINUX_DEFAULTS = {.idle_s = 7200, .interval_s = 75, .count = 9};

struct probing probing;
static int connection = -1;
static struct endpoint own;

static int copy_address(struct endpoint from, __SOCKADDR_ARG to, socklen_t *length) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(from.port), .sin_addr = {htonl(from.address)}};
  memcpy(to.__sockaddr__, &address, *length = sizeof address);
  return 0;
}

void disguise_socket(int fd, const struct order *first, __SOCKADDR_ARG peer, socklen_t *length) {
  connection = fd;
  own = first->server;
  probing = LINUX_DEFAULTS;
  copy_address(first->client, peer, length);
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  return fd == connection ? copy_address(own, address, length) : REAL(getsockname)(fd, address, length);
}

static uint32_t *tcp_option(int name) {
  static uint32_t other;
  switch (name) {
  case TCP_KEEPIDLE: return &probing.idle_s;
  case TCP_KEEPINTVL: return &probing.interval_s;
  case TCP_KEEPCNT: return &probing.count;
  case TCP_USER_TIMEOUT: return &probing.user_timeout_ms;
  default: return &other;
  }
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t length) {
  if (fd != connection || level != IPPROTO_TCP) return REAL(setsockopt)(fd, level, name, value, length);
  memcpy(tcp_option(name), value, sizeof(uint32_t));
  return 0;
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *length) {
  if (fd != connection || level != IPPROTO_TCP) return REAL(getsockopt)(fd, level, name, value, length);
  memcpy(value, tcp_option(name), *length = sizeof(uint32_t));
  return 0;
}
