// Speaks firedrill's protocol, and is the same for every store. The standard library has no JSON, so this reads only
// fields that are plain strings or numbers, and the steps of a transaction.
#pragma once

#include <csignal>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <unistd.h>
#include <vector>

// Thrown for an operation that the adapter does not have.
struct Unsupported {};

// Thrown when an operation certainly has had no effect, and never will. Any other exception is an unknown outcome.
struct NotDone : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown when the store gave an answer that it must never give. That fails the run.
struct WrongAnswer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Request {
  std::string line;

  // The text of a field, or "" if the request lacks it.
  std::string operator[](const std::string &name) const {
    const std::string label = '"' + name + "\":";
    size_t start = line.find(label);
    if (start == std::string::npos) return "";
    start += label.size();
    if (line[start] != '"') return line.substr(start, line.find_first_of(",}", start) - start);
    start++;
    return line.substr(start, line.find('"', start) - start);
  }

  std::vector<Request> steps() const {
    std::vector<Request> all;
    for (size_t start = line.find('{', 1); start != std::string::npos; start = line.find('{', start + 1))
      all.push_back({line.substr(start, line.find('}', start) + 1 - start)});
    return all;
  }
};

inline std::string json_string(const std::string &text) {
  std::string json = "\"";
  for (unsigned char each : text) {
    if (each < ' ' || each > '~' || each == '"' || each == '\\') {
      char escaped[7];
      std::snprintf(escaped, sizeof escaped, "\\u%04x", each);
      json += escaped;
    } else {
      json += each;
    }
  }
  return json + '"';
}

// The words of a text as a list.
inline std::string json_words(const std::string &text) {
  std::istringstream words(text);
  std::string json;
  for (std::string word; words >> word;) json += (json.empty() ? "" : ",") + json_string(word);
  return "[" + json + "]";
}

std::string perform(const Request &request);

inline std::string outcome_of(const Request &request) {
  try {
    return "\"result\":" + perform(request);
  } catch (const Unsupported &) {
    return "\"unsupported\":true";
  } catch (const NotDone &error) {
    return "\"notDone\":true,\"error\":" + json_string(error.what());
  } catch (const WrongAnswer &error) {
    return "\"wrong\":true,\"error\":" + json_string(error.what());
  } catch (const std::exception &error) {
    return "\"error\":" + json_string(error.what());
  }
}

inline void serve() {
  // A connection that a fault has broken must not end the adapter.
  std::signal(SIGPIPE, SIG_IGN);
  // Only answers may go to stdout, so the output of a client library is sent to stderr.
  FILE *answers = fdopen(dup(STDOUT_FILENO), "w");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  for (Request request; std::getline(std::cin, request.line);) {
    std::thread([request, answers] {
      const std::string answer = "{\"id\":" + request["id"] + "," + outcome_of(request) + "}\n";
      std::fputs(answer.c_str(), answers);
      std::fflush(answers);
    }).detach();
  }
}
