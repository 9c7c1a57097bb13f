import com.fasterxml.jackson.databind.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/**
 * Reads one operation a line, and does it with Kafka's own clients. Each kind of operation on each partition has a thread,
 * which does all waiting requests in one batch.
 */
public class Adapter extends Thread {
  record Request(JsonNode fields, CompletableFuture<Object> result) {
    long number(String name) { return fields.path(name).asLong(); }
    String text(String name) { return fields.path(name).asText(); }
  }

  static final ObjectMapper JSON = new ObjectMapper();
  static final Map<String, Adapter> threads = new HashMap<>();
  final BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();
  final Map<String, Consumer<String, String>> consumers = new HashMap<>();
  Producer<String, String> producer;
  Admin admin;
  TopicPartition log;
  Duration patience;

  static Properties settings(String rack) throws Exception {
    var settings = new Properties();
    try (var file = new java.io.FileReader("client.properties")) { settings.load(file); }
    settings.put("client.rack", rack);
    return settings;
  }

  /** Each broker is a rack, so its consumer reads the node's own replica while that is in sync. */
  Consumer<String, String> consumer(String node) throws Exception {
    if (!consumers.containsKey(node))
      consumers.put(node, new KafkaConsumer<>(settings(node), new StringDeserializer(), new StringDeserializer()));
    return consumers.get(node);
  }

  Admin admin() throws Exception {
    return admin == null ? admin = Admin.create(settings("")) : admin;
  }

  <T> T await(Future<T> future) throws Exception {
    return future.get(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  void append(List<Request> batch) throws Exception {
    if (producer == null) producer = new KafkaProducer<>(settings(""), new StringSerializer(), new StringSerializer());
    producer.partitionsFor(log.topic());
    var sent = batch.stream().map(each -> producer.send(new ProducerRecord<>(log.topic(), log.partition(), null, each.text("value")))).toList();
    for (int at = 0; at < batch.size(); at++) batch.get(at).result.complete(await(sent.get(at)).offset());
  }

  /** An empty result says that the log ends here, so a poll that only timed out must fail. */
  void read(List<Request> batch) throws Exception {
    var consumer = consumer(batch.getLast().text("node"));
    consumer.assign(List.of(log));
    long end = consumer.endOffsets(List.of(log), patience).get(log);
    List<ConsumerRecord<String, String>> records = List.of();
    batch.sort(Comparator.comparing(each -> each.number("from")));
    for (var request : batch) {
      long from = request.number("from");
      try {
        if (from < end && (records.isEmpty() || records.getLast().offset() < from)) {
          consumer.seek(log, from);
          records = consumer.poll(patience).records(log);
          if (records.isEmpty()) throw new TimeoutException("the poll timed out");
        }
        request.result.complete(records.stream().dropWhile(each -> each.offset() < from)
            .map(each -> Map.of("offset", each.offset(), "value", each.value())).toList());
      } catch (OffsetOutOfRangeException error) {
        long first = consumer.beginningOffsets(List.of(log), patience).get(log);
        if (first <= from) throw error;
        request.result.complete(Map.of("compacted", first));
      }
    }
  }

  void assign(Integer... replicas) throws Exception {
    await(admin().alterPartitionReassignments(Map.of(log, Optional.of(new NewPartitionReassignment(List.of(replicas))))).all());
  }

  /** An action can be aimed at any node, so each controller stands for one broker, and that broker for it. */
  void act(String name, int node) throws Exception {
    int controller = (node - 1) % 3 + 1;
    int broker = controller + 3, next = broker % 3 + 4, last = next % 3 + 4;
    switch (name) {
      case "transfer" -> {
        assign(broker, next, last);
        await(admin().electLeaders(ElectionType.PREFERRED, Set.of(log)).all());
      }
      case "reassign" -> {
        assign(next, last);
        assign(broker, next, last);
      }
      case "rejoin" -> {
        var directory = Uuid.fromString("firedrill-kafka-node" + controller + "A");
        await(admin().removeRaftVoter(controller, directory).all());
        await(admin().addRaftVoter(controller, directory, Set.of(new RaftVoterEndpoint("CONTROLLER", "n" + controller, 9093))).all());
      }
      default -> throw new UnsupportedOperationException();
    }
  }

  static long highest(List<Request> batch, String field) {
    return batch.stream().mapToLong(each -> each.number(field)).max().getAsLong();
  }

  void perform(List<Request> batch) throws Exception {
    log = new TopicPartition("log", (int) highest(batch, "partition"));
    patience = Duration.ofMillis(highest(batch, "timeoutMs") / 2);
    OffsetAndMetadata committed = null;
    switch (batch.getFirst().text("op")) {
      case "append" -> append(batch);
      case "read" -> read(batch);
      case "commit" -> consumer("").commitSync(Map.of(log, new OffsetAndMetadata(highest(batch, "offset"))), patience);
      case "committed" -> committed = consumer("").committed(Set.of(log), patience).get(log);
      case "trim" -> await(admin().deleteRecords(Map.of(log, RecordsToDelete.beforeOffset(highest(batch, "before")))).all());
      case "action" -> { for (var each : batch) act(each.text("name"), Integer.parseInt(each.text("node").substring(1))); }
      default -> throw new UnsupportedOperationException();
    }
    for (var each : batch) each.result.complete(committed == null ? null : committed.offset());
  }

  @Override
  public void run() {
    for (var batch = new ArrayList<Request>(); ; batch.clear()) {
      try {
        batch.add(waiting.take());
        sleep(Long.getLong("batch.ms", 0));
        waiting.drainTo(batch);
        perform(batch);
      } catch (Exception error) {
        for (var each : batch) each.result.completeExceptionally(error);
      }
    }
  }

  static CompletableFuture<String> answer(String line) throws Exception {
    var request = new Request(JSON.readTree(line), new CompletableFuture<>());
    var thread = threads.computeIfAbsent(request.text("op") + request.number("partition"), _ -> new Adapter());
    if (!thread.isAlive()) thread.start();
    thread.waiting.add(request);
    var answer = JSON.createObjectNode().put("id", request.number("id"));
    return request.result.handle((result, error) ->
        (error == null ? answer.putPOJO("result", result) : answer.put("error", error.toString())).toString());
  }

  public static void main(String[] args) throws Exception {
    for (String line; (line = IO.readln()) != null; ) answer(line).thenAccept(text -> IO.print(text + "\n"));
  }
}
