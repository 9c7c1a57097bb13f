import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * Your operations, and a model that says which replies are right. Workload.java describes the further methods.
 * firedrill's docs/guides/own-operations.md explains it. The example is a stock of two items.
 */
// FILL IN: the types of your operations, of their replies, and of the state of the model.
class Adapter extends Workload<Adapter.Op, String, Map<String, Integer>> {
    record Op(String kind, String item, int amount) {}

    static final List<String> ITEMS = List.of("nails", "screws");

    // If writes have ids, take them from from.token() and override isIdempotent. If something expires, override timeoutsMs.
    // Override dump, so that the nodes' own copies are compared.
    List<String> writes() {
        return List.of("add", "take");
    }

    Op generate(String name, Generator<Op, String> from) {
        return new Op(name, ITEMS.get(from.random().nextInt(ITEMS.size())), 1 + from.random().nextInt(9));
    }

    Map<String, List<Op>> reads() {
        return Map.of("count", ITEMS.stream().map(item -> new Op("count", item, 0)).toList());
    }

    Map<String, Integer> initial() {
        return Map.of();
    }

    /** FILL IN: what a single correct copy of your system does. Return several outcomes where it has a choice. */
    List<Outcome<Map<String, Integer>, String>> step(Map<String, Integer> stock, Op op, String got) {
        int count = stock.getOrDefault(op.item(), 0);
        if (op.kind().equals("take") && count < op.amount()) return List.of(new Outcome<>(stock, "too few"));
        count += op.kind().equals("take") ? -op.amount() : op.amount();
        stock.put(op.item(), count);
        return List.of(new Outcome<>(stock, String.valueOf(count)));
    }

    String partition(Op op) {
        return op.item();
    }

    /** FILL IN: call your client library. A refusal by your state machine is a reply, and no exception. */
    String perform(String node, Op op, int timeoutMs) throws IOException {
        var url = URI.create("http://" + node + ":8000/" + op.kind() + "/" + op.item() + "/" + op.amount()).toURL();
        var connection = (HttpURLConnection) url.openConnection();
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(timeoutMs);
        connection.setDoOutput(true);
        // In any other mode Java silently repeats a request, which may then take effect twice.
        connection.setFixedLengthStreamingMode(0);
        connection.getOutputStream().close();
        try (var stream = connection.getInputStream()) {
            byte[] body = stream.readAllBytes();
            if (body.length < connection.getContentLength()) throw new IOException("the response is incomplete");
            return new String(body);
        }
    }

    /** FILL IN: the errors after which an operation certainly has had no effect, such as that of a follower. */
    boolean notDone(Exception error) {
        return error instanceof ConnectException;
    }

    public static void main(String[] args) throws Exception {
        new Adapter().serve();
    }
}
