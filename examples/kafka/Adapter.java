import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** Reads one operation a line, and does it with Kafka's own clients. They find the leader by themselves. */
public class Adapter {
  static final Map<String, Object> SETTINGS = Map.of(
      "bootstrap.servers", "n1:9092,n2:9092,n3:9092", "max.block.ms", 500, "request.timeout.ms", 3000,
      "fetch.max.wait.ms", 100, "allow.auto.create.topics", false);
  static final TopicPartition LOG = new TopicPartition("log", 0);
  static final Duration PATIENCE = Duration.ofMillis(900);

  final Producer<String, String> producer = new KafkaProducer<>(SETTINGS, new StringSerializer(), new StringSerializer());
  final KafkaConsumer<String, String> consumer = new KafkaConsumer<>(SETTINGS, new StringDeserializer(), new StringDeserializer());

  long append(String value) throws Exception {
    return producer.send(new ProducerRecord<>(LOG.topic(), value)).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).offset();
  }

  /** An empty result says that the log ends here, so a poll that only timed out must fail. */
  List<?> read(long from) throws Exception {
    consumer.assign(List.of(LOG));
    if (from >= consumer.endOffsets(List.of(LOG), PATIENCE).get(LOG)) return List.of();
    consumer.seek(LOG, from);
    var records = consumer.poll(PATIENCE).records(LOG);
    if (records.isEmpty()) throw new Exception("the poll timed out");
    return records.stream().map(each -> Map.of("offset", each.offset(), "value", each.value())).toList();
  }

  Map<String, Object> answer(JsonNode request) {
    JsonNode id = request.get("id");
    try {
      return switch (request.get("op").asText()) {
        case "append" -> Map.of("id", id, "result", append(request.get("value").asText()));
        case "read" -> Map.of("id", id, "result", read(request.get("from").asLong()));
        default -> Map.of("id", id, "unsupported", true);
      };
    } catch (Exception error) {
      return Map.of("id", id, "error", error.toString());
    }
  }

  static void createTopic() throws Exception {
    try (Admin admin = Admin.create(SETTINGS)) {
      while (admin.describeCluster().nodes().get().size() < 3) Thread.sleep(200);
      admin.createTopics(List.of(new NewTopic(LOG.topic(), 1, (short) 3))).all().get();
    }
  }

  public static void main(String[] args) throws Exception {
    if (args.length > 0) {
      createTopic();
      return;
    }
    var adapter = new Adapter();
    var json = new ObjectMapper();
    for (var lines = new Scanner(System.in); lines.hasNextLine(); )
      System.out.println(json.writeValueAsString(adapter.answer(json.readTree(lines.nextLine()))));
  }
}
