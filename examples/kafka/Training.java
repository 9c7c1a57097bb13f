/** Runs the real nodes and the adapter for a moment, so that the JVM learns which classes to put in its cache. */
public class Training {
  static final String REQUEST = """
      {"node":"n4","timeoutMs":20000,"op":"%s","value":"v","from":0,"offset":1,"before":1,"name":"reassign"}""";

  public static void main(String[] files) throws Exception {
    for (String file : files) Thread.ofPlatform().start(() -> kafka.Kafka.main(new String[] {file}));
    for (String op : "append read commit committed trim read action append".split(" "))
      while (Adapter.answer(REQUEST.formatted(op)).get().contains("error")) Thread.sleep(500);
    Runtime.getRuntime().halt(0);
  }
}
