import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;

/**
 * Speaks firedrill's protocol for the workload "own", and is the same for every system. It needs Java 17.
 * Op, Reply and State travel as JSON, so they must be types that Json.java knows.
 */
abstract class Workload<Op, Reply, State> {
    /** Sends an operation to one node. After an exception its outcome is unknown, unless notDone says that it had no effect. */
    abstract Reply perform(String node, Op op, int timeoutMs) throws Exception;

    abstract boolean notDone(Exception error);

    /** The names of the writes. */
    abstract List<String> writes();

    /** Returns null if no write of this name makes sense now. */
    abstract Op generate(String name, Generator<Op, Reply> from);

    /** The reads by their names. Together they should show all data. */
    abstract Map<String, List<Op>> reads();

    abstract State initial();

    /** What a correct system may do with an operation. It may change its state. got is null if nobody saw the reply. */
    abstract List<Outcome<State, Reply>> step(State state, Op op, Reply got);

    /** These are sent in this order, before all other operations. */
    List<Op> setup() { return List.of(); }

    /** Whether a write that contains its token has no further effect when it is sent again, and gets its first reply. */
    boolean isIdempotent() { return false; }

    /** The times after which something that a write has made expires. */
    List<Integer> timeoutsMs() { return List.of(); }

    /** Operations of different partitions never influence each other, and each partition has its own state. */
    String partition(Op op) { throw new Unsupported(); }

    /** Gets the whole history so far, and returns null if that is right. */
    Complaint check(List<Event<Op, Reply>> history) { throw new Unsupported(); }

    /** Asks one node for its role. */
    Map<String, Object> nodeState(String node, int timeoutMs) throws Exception { throw new Unsupported(); }

    /** Asks one node for its own copy of the data. */
    Map<String, String> dump(String node, int timeoutMs) throws Exception { throw new Unsupported(); }

    void action(String name, String node, int timeoutMs) throws Exception { throw new Unsupported(); }

    record Outcome<State, Reply>(State state, Reply reply) {}

    /**
     * An operation that was sent. Only check gets the fields after output. The outcome is "ok", "not-done" or "unknown",
     * and a read is final if it comes after the faults have ended.
     */
    record Event<Op, Reply>(String name, Op input, Reply output, String outcome, Long callUs, Long returnUs, Boolean isFinal) {}

    /** The operations are indices into the history. */
    record Complaint(String name, String text, List<Integer> operations) {}

    /** All that a write may be chosen from. No other write has its token. The acknowledged writes begin with the newest. */
    record Generator<Op, Reply>(SplittableRandom random, String token, List<Event<Op, Reply>> recent) {
        /** One of the recent writes of this name, or null. */
        Event<Op, Reply> pick(String name) {
            var named = recent.stream().filter(each -> each.name().equals(name)).toList();
            return named.isEmpty() ? null : named.get(random.nextInt(named.size()));
        }
    }

    static class Unsupported extends RuntimeException {}

    private static final int OP = 0, REPLY = 1, STATE = 2;
    private final Type[] types = ((ParameterizedType) getClass().getGenericSuperclass()).getActualTypeArguments();

    @SuppressWarnings("unchecked")
    private <Value> Value typed(int which, Object value) throws ReflectiveOperationException {
        return (Value) Json.as(types[which], value);
    }

    private List<Event<Op, Reply>> events(Object lines) throws ReflectiveOperationException {
        var events = new ArrayList<Event<Op, Reply>>();
        for (Object each : (List<?>) lines) {
            var line = (Map<?, ?>) each;
            events.add(new Event<>((String) line.get("name"), typed(OP, line.get("input")), typed(REPLY, line.get("output")),
                (String) line.get("outcome"), (Long) line.get("callUs"), (Long) line.get("returnUs"), (Boolean) line.get("final")));
        }
        return events;
    }

    private Object result(Map<?, ?> request) throws Exception {
        String node = (String) request.get("node"), name = (String) request.get("name");
        int timeoutMs = node == null ? 0 : ((Long) request.get("timeoutMs")).intValue();
        Op input = typed(OP, request.get("input"));
        return switch ((String) request.get("op")) {
            case "describe" -> Map.of("initial", initial(), "setup", setup(), "writes", writes(), "reads", reads(),
                "idempotent", isIdempotent(), "timeoutsMs", timeoutsMs());
            case "generate" -> generate(name, new Generator<>(new SplittableRandom((Long) request.get("seed")),
                (String) request.get("token"), events(request.get("recent"))));
            case "step" -> step(typed(STATE, request.get("state")), input, typed(REPLY, request.get("output")));
            case "partition" -> partition(input);
            case "check" -> check(events(request.get("history")));
            case "write", "query" -> perform(node, input, timeoutMs);
            case "state" -> nodeState(node, timeoutMs);
            case "dump" -> dump(node, timeoutMs);
            case "action" -> {
                action(name, node, timeoutMs);
                yield null;
            }
            default -> throw new Unsupported();
        };
    }

    private void answer(Map<?, ?> request, PrintStream answers) {
        var line = new HashMap<String, Object>(Collections.singletonMap("id", request.get("id")));
        try {
            line.put("result", result(request));
        } catch (Unsupported error) {
            line.put("unsupported", true);
        } catch (Exception error) {
            if (!request.containsKey("node")) throw new IllegalStateException("the model has failed", error);
            line.putAll(Map.of("error", error.toString(), "notDone", notDone(error)));
        }
        try {
            answers.println(Json.write(line));
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
    }

    /** Answers firedrill's requests until its input ends. Those for a node overlap. */
    void serve() throws Exception {
        var answers = System.out;
        System.setOut(System.err);
        // An error such as a missing class must not look like a node that does not answer.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        // firedrill notices a change only in files that a simulated program has read, and none of those loads the model's classes.
        try (var files = Files.walk(Path.of(getClass().getProtectionDomain().getCodeSource().getLocation().toURI()))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) Files.readAllBytes(file);
        }
        var threads = Executors.newCachedThreadPool();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            var request = (Map<?, ?>) Json.parse(line);
            if (request.containsKey("node")) threads.execute(() -> answer(request, answers));
            else answer(request, answers);
        }
        threads.shutdown();
    }
}
