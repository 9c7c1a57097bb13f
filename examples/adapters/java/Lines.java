import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Speaks firedrill's protocol, and is the same for every store. The JDK has no JSON, so this reads only fields that are
 * plain strings or numbers, and the steps of a transaction.
 */
class Lines {
    static class Unsupported extends Exception {}

    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\":(?:\"([^\"]*)\"|(-?\\d+|\\[[^\\]]*\\]))");

    static void serve() throws IOException {
        var answers = System.out;
        System.setOut(System.err);
        // An error such as a missing class must not look like a node that does not answer.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        var threads = Executors.newCachedThreadPool();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var request = fieldsOf(line);
            threads.execute(() -> {
                var answer = new HashMap<>(outcomeOf(request));
                answer.put("id", Long.valueOf(request.get("id")));
                answers.println(json(answer));
            });
        }
        threads.shutdown();
    }

    static List<Map<String, String>> stepsOf(Map<String, String> request) {
        var steps = new ArrayList<Map<String, String>>();
        for (String step : request.get("steps").split("},")) steps.add(fieldsOf(step));
        return steps;
    }

    private static Map<String, String> fieldsOf(String text) {
        var fields = new HashMap<String, String>();
        for (var field = FIELD.matcher(text); field.find(); )
            fields.putIfAbsent(field.group(1), field.group(field.group(2) == null ? 3 : 2));
        return fields;
    }

    private static Map<String, Object> outcomeOf(Map<String, String> request) {
        try {
            return Collections.singletonMap("result", Adapter.perform(request));
        } catch (Unsupported error) {
            return Map.of("unsupported", true);
        } catch (Exception error) {
            return Map.of("error", error.toString(), "notDone", Adapter.notDone(error));
        }
    }

    private static String json(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof Map) {
            var fields = new StringJoiner(",", "{", "}");
            ((Map<?, ?>) value).forEach((key, each) -> fields.add(json(key) + ":" + json(each)));
            return fields.toString();
        }
        if (value instanceof Iterable) {
            var items = new StringJoiner(",", "[", "]");
            for (Object each : (Iterable<?>) value) items.add(json(each));
            return items.toString();
        }
        var text = new StringBuilder("\"");
        for (char each : value.toString().toCharArray()) {
            if (each < ' ' || each > '~' || each == '"' || each == '\\') text.append(String.format("\\u%04x", (int) each));
            else text.append(each);
        }
        return text.append('"').toString();
    }
}
