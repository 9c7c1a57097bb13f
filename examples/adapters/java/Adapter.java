import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Does firedrill's operations on your store.
 * firedrill's docs/reference/adapters.md describes the requests.
 */
public class Adapter {
    /** Runs in several threads at once. Returns null, a string, a number, a boolean, or lists and maps of these. */
    static Object perform(Map<String, String> request) throws Exception {
        // FILL IN: call your client library in the operations of your workload. You can also add "state" and "dump".
        switch (request.get("op")) {
            // WORKLOAD key-value register log
            case "get":
                // The value, or null if the key has none.
                return call("GET", "/kv/" + request.get("key"), request);
            case "put":
                return call("PUT", "/kv/" + request.get("key"), request);
            case "append":
                // The entry's offset, or null if your log does not report it.
                return Long.valueOf(call("POST", "/log", request));
            case "read":
                // The next entries from this offset on. The list is empty only at the end of the log.
                long from = Long.parseLong(request.get("from"));
                var entries = new ArrayList<Map<String, Object>>();
                call("GET", "/log/" + from, request).lines()
                    .forEach(value -> entries.add(Map.of("offset", from + entries.size(), "value", value)));
                return entries;
            // WORKLOAD set
            case "add":
                return call("POST", "/set", request);
            case "list":
                // All values, in any order.
                return List.of(call("GET", "/set", request).lines().toArray());
            // WORKLOAD queue
            case "enqueue":
                return call("POST", "/queue", request);
            case "receive":
                // One message, or null. Ask the node each time, and fetch nothing ahead.
                String[] message = call("POST", "/queue/next", request).split(" ");
                return message.length < 2 ? null : Map.of("value", message[0], "receipt", message[1]);
            case "acknowledge":
                // Return only when the queue has confirmed it.
                call("DELETE", "/queue/" + request.get("receipt"), request);
                return null;
            // WORKLOAD lock
            case "acquire":
                // False if another owner has the lock. Otherwise a fencing token, or true if your lock has none.
                String token = call("PUT", "/lock/" + request.get("owner"), request);
                if (token.equals("false")) return false;
                return Long.valueOf(token);
            case "release":
                // This must leave the lock alone if another owner has it.
                return call("DELETE", "/lock/" + request.get("owner"), request);
            // WORKLOAD transactions
            case "transact":
                // Do all steps in one transaction. Each appends its value to the list of its key, or reads that list.
                // The result has an item for each step: nothing for an append, and the whole list for a read.
                var steps = Lines.stepsOf(request);
                var sent = new StringBuilder();
                for (var step : steps)
                    sent.append(step.get("op") + " " + step.get("key") + " " + step.getOrDefault("value", "") + "\n");
                request.put("value", sent.toString());
                String[] lines = call("POST", "/transaction", request).split("\n", -1);
                var items = new ArrayList<List<String>>();
                for (var step : steps) {
                    String line = lines[items.size()];
                    List<String> list = line.isEmpty() ? List.of() : List.of(line.split(" "));
                    items.add(step.get("op").equals("read") ? list : null);
                }
                return items;
            // WORKLOAD any
            case "action":
                // FILL IN: remove this node, add it, or let it lead. Return when that is done. Ask whichever member can do it.
                // If a node joins by itself as it starts, "add" only waits until it is a member.
                return call("POST", "/admin/" + request.get("name"), request);
            default:
                throw new Lines.Unsupported();
        }
    }

    /** FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say false. */
    static boolean notDone(Exception error) {
        return error instanceof ConnectException;
    }

    /** Stands in for a client library. */
    static String call(String method, String path, Map<String, String> request) throws IOException {
        var url = URI.create("http://" + request.get("node") + ":8000" + path).toURL();
        var connection = (HttpURLConnection) url.openConnection();
        int timeoutMs = Integer.parseInt(request.get("timeoutMs"));
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(timeoutMs);
        connection.setRequestMethod(method);
        if (!method.equals("GET")) {
            byte[] value = request.getOrDefault("value", "").getBytes();
            connection.setDoOutput(true);
            // In any other mode Java silently repeats a request, which may then take effect twice.
            connection.setFixedLengthStreamingMode(value.length);
            connection.getOutputStream().write(value);
        } else if (connection.getResponseCode() == 404) return null;
        try (var stream = connection.getInputStream()) {
            byte[] body = stream.readAllBytes();
            if (body.length < connection.getContentLength()) throw new IOException("the response is incomplete");
            return new String(body);
        }
    }

    public static void main(String[] args) throws IOException {
        Lines.serve();
    }
}
