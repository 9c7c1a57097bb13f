import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.Map;

/**
 * Does firedrill's operations on your store.
 * node_modules/firedrill/docs/reference/adapters.md describes the requests.
 */
public class Adapter {
    /** Runs in several threads at once. Returns null, a string, a number, a boolean, or lists and maps of these. */
    static Object perform(Map<String, String> request) throws Exception {
        // FILL IN: call your client library in the two operations of your workload. You can also add "state" and "action".
        switch (request.get("op")) {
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
            byte[] value = request.get("value").getBytes();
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
