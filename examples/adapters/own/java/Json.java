import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The JDK has no JSON. This reads and writes records, enums, lists, sets, maps with strings as keys, strings, numbers and booleans. */
final class Json {
    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** For firedrill's lines, which have no white space between their parts. */
    static Object parse(String text) {
        return new Json(text).value();
    }

    private boolean skip(String expected) {
        boolean isThere = text.startsWith(expected, at);
        if (isThere) at += expected.length();
        return isThere;
    }

    private Object value() {
        if (skip("null")) return null;
        if (skip("true")) return true;
        if (skip("false")) return false;
        if (skip("\"")) return string();
        if (skip("[")) {
            var items = new ArrayList<Object>();
            for (; !skip("]"); skip(",")) items.add(value());
            return items;
        }
        if (skip("{")) {
            var fields = new LinkedHashMap<Object, Object>();
            for (; !skip("}"); skip(",")) fields.put(value(), skip(":") ? value() : null);
            return fields;
        }
        int from = at;
        while (at < text.length() && "+-.eE0123456789".indexOf(text.charAt(at)) >= 0) at++;
        String number = text.substring(from, at);
        return number.contains(".") || number.contains("e") ? (Object) Double.valueOf(number) : (Object) Long.valueOf(number);
    }

    private String string() {
        var result = new StringBuilder();
        while (!skip("\"")) {
            if (skip("\\u")) result.append((char) Integer.parseInt(text.substring(at, at += 4), 16));
            else if (skip("\\")) result.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
            else result.append(text.charAt(at++));
        }
        return result.toString();
    }

    /** Gives a parsed value its type. The collections that it makes can be changed. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    static Object as(Type type, Object value) throws ReflectiveOperationException {
        if (value == null || type == Object.class) return value;
        if (type instanceof ParameterizedType generic) {
            Type[] inner = generic.getActualTypeArguments();
            if (value instanceof Map<?, ?> fields) {
                var map = new TreeMap<Object, Object>();
                for (var field : fields.entrySet()) map.put(field.getKey(), as(inner[1], field.getValue()));
                return map;
            }
            Collection<Object> items = generic.getRawType() == Set.class ? new LinkedHashSet<>() : new ArrayList<>();
            for (Object item : (List<?>) value) items.add(as(inner[0], item));
            return items;
        }
        var plain = (Class<?>) type;
        if (plain.isEnum()) return Enum.valueOf((Class) plain, (String) value);
        if (plain == int.class || plain == Integer.class) return ((Number) value).intValue();
        if (plain == double.class || plain == Double.class) return ((Number) value).doubleValue();
        if (!plain.isRecord()) return value;
        var parts = plain.getRecordComponents();
        var types = new Class<?>[parts.length];
        var values = new Object[parts.length];
        for (int at = 0; at < parts.length; at++) {
            types[at] = parts[at].getType();
            values[at] = as(parts[at].getGenericType(), ((Map<?, ?>) value).get(parts[at].getName()));
        }
        var constructor = plain.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }

    static String write(Object value) throws ReflectiveOperationException {
        if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof Record) {
            var fields = new LinkedHashMap<String, Object>();
            for (var part : value.getClass().getRecordComponents()) {
                part.getAccessor().setAccessible(true);
                fields.put(part.getName(), part.getAccessor().invoke(value));
            }
            return write(fields);
        }
        if (value instanceof Map<?, ?> map) {
            var fields = new StringJoiner(",", "{", "}");
            for (var field : map.entrySet()) fields.add(write(field.getKey()) + ":" + write(field.getValue()));
            return fields.toString();
        }
        if (value instanceof Iterable<?> all) {
            var items = new StringJoiner(",", "[", "]");
            for (Object each : all) items.add(write(each));
            return items.toString();
        }
        if (!(value instanceof String || value instanceof Enum))
            throw new IllegalArgumentException(value.getClass() + " cannot be written as JSON; use a record or a list");
        var text = new StringBuilder("\"");
        for (char each : (value instanceof Enum<?> constant ? constant.name() : (String) value).toCharArray()) {
            if (each < ' ' || each > '~' || each == '"' || each == '\\') text.append(String.format("\\u%04x", (int) each));
            else text.append(each);
        }
        return text.append('"').toString();
    }
}
