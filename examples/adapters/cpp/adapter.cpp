// Does firedrill's operations on your store.
// firedrill's docs/reference/adapters.md describes the requests.
#include "lines.hpp"

#include <cstring>
#include <netdb.h>
#include <optional>
#include <sstream>
#include <sys/socket.h>

static std::optional<std::string> call(const std::string &method, const std::string &path, const Request &request,
                                       const std::string &sent = "");

// Runs in a thread of its own for each request, and returns the result as JSON.
std::string perform(const Request &request) {
  // FILL IN: call your client library in the operations of your workload. You can also add "state" and "dump".
  // Throw NotDone only if the operation certainly has had no effect, and never will.
  // WORKLOAD key-value register log
  if (request["op"] == "get") {
    const auto value = call("GET", "/kv/" + request["key"], request);
    return value ? json_string(*value) : "null";
  }
  if (request["op"] == "put") {
    call("PUT", "/kv/" + request["key"], request);
    return "null";
  }
  // The entry's offset, or null if your log does not report it.
  if (request["op"] == "append") return std::to_string(std::stol(call("POST", "/log", request).value()));
  // The next entries from this offset on. The list is empty only at the end of the log.
  if (request["op"] == "read") {
    std::istringstream values(call("GET", "/log/" + request["from"], request).value());
    long offset = std::stol(request["from"]);
    std::string entries;
    for (std::string value; std::getline(values, value); offset++) {
      if (!entries.empty()) entries += ",";
      entries += "{\"offset\":" + std::to_string(offset) + ",\"value\":" + json_string(value) + "}";
    }
    return "[" + entries + "]";
  }
  // WORKLOAD set
  if (request["op"] == "add") {
    call("POST", "/set", request);
    return "null";
  }
  // All values, in any order.
  if (request["op"] == "list") return json_words(call("GET", "/set", request).value());
  // WORKLOAD queue
  if (request["op"] == "enqueue") {
    call("POST", "/queue", request);
    return "null";
  }
  // One message, or null. Ask the node each time, and fetch nothing ahead.
  if (request["op"] == "receive") {
    std::istringstream message(call("POST", "/queue/next", request).value());
    std::string value, receipt;
    if (!(message >> value >> receipt)) return "null";
    return "{\"value\":" + json_string(value) + ",\"receipt\":" + json_string(receipt) + "}";
  }
  // Return only when the queue has confirmed it.
  if (request["op"] == "acknowledge") {
    call("DELETE", "/queue/" + request["receipt"], request);
    return "null";
  }
  // WORKLOAD lock
  // False if another owner has the lock. Otherwise a fencing token, or true if your lock has none.
  if (request["op"] == "acquire") return call("PUT", "/lock/" + request["owner"], request).value();
  // This must leave the lock alone if another owner has it.
  if (request["op"] == "release") {
    call("DELETE", "/lock/" + request["owner"], request);
    return "null";
  }
  // WORKLOAD transactions
  // Do all steps in one transaction. Each appends its value to the list of its key, or reads that list.
  // The result has an item for each step: nothing for an append, and the whole list for a read.
  if (request["op"] == "transact") {
    std::string sent, items, line;
    for (const Request &step : request.steps()) sent += step["op"] + " " + step["key"] + " " + step["value"] + "\n";
    std::istringstream lines(call("POST", "/transaction", request, sent).value() + "\n");
    for (const Request &step : request.steps()) {
      std::getline(lines, line);
      if (!items.empty()) items += ",";
      items += step["op"] == "read" ? json_words(line) : "null";
    }
    return "[" + items + "]";
  }
  // WORKLOAD any
  if (request["op"] == "action") {
    // FILL IN: remove this node, add it, or let it lead. Return when that is done. Ask whichever member can do it.
    // If a node joins by itself as it starts, "add" only waits until it is a member.
    call("POST", "/admin/" + request["name"], request);
    return "null";
  }
  throw Unsupported();
}

int main() { serve(); }

// The rest stands in for a client library.
struct Socket {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  ~Socket() { close(fd); }
};

static std::string round_trip(const std::string &node, long timeout_ms, const std::string &message) {
  const Socket connection;
  const timeval timeout{timeout_ms / 1000, timeout_ms % 1000 * 1000};
  for (int option : {SO_RCVTIMEO, SO_SNDTIMEO}) setsockopt(connection.fd, SOL_SOCKET, option, &timeout, sizeof timeout);
  addrinfo hints{};
  hints.ai_family = AF_INET;
  addrinfo *address;
  if (getaddrinfo(node.c_str(), "8000", &hints, &address) != 0) throw NotDone("cannot look up " + node);
  const int error = connect(connection.fd, address->ai_addr, address->ai_addrlen) == 0 ? 0 : errno;
  freeaddrinfo(address);
  if (error != 0) throw NotDone(std::strerror(error));
  if (dprintf(connection.fd, "%s", message.c_str()) < 0) throw std::runtime_error(std::strerror(errno));
  std::string response;
  char buffer[4096];
  while (const ssize_t count = read(connection.fd, buffer, sizeof buffer)) {
    if (count < 0) throw std::runtime_error(std::strerror(errno));
    response.append(buffer, count);
  }
  return response;
}

static std::optional<std::string> call(const std::string &method, const std::string &path, const Request &request,
                                       const std::string &sent) {
  const std::string value = sent.empty() ? request["value"] : sent;
  const std::string message = method + " " + path + " HTTP/1.0\r\n" +
                              "Content-Length: " + std::to_string(value.size()) + "\r\n\r\n" + value;
  const std::string response = round_trip(request["node"], std::stol(request["timeoutMs"]), message);
  const size_t head_size = response.find("\r\n\r\n");
  if (head_size == std::string::npos) throw std::runtime_error("the response is incomplete");
  const std::string body = response.substr(head_size + 4);
  const char *length = strcasestr(response.c_str(), "\r\nContent-Length:");
  if (length && std::stoul(std::strchr(length, ':') + 1) > body.size()) throw std::runtime_error("the response is incomplete");
  const int status = std::stoi(response.substr(response.find(' ')));
  if (status == 404 && method == "GET") return std::nullopt;
  if (status >= 300) throw std::runtime_error(std::to_string(status) + ": " + body);
  return body;
}
