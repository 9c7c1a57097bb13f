import java.util.*;
import org.apache.zookeeper.*;
import org.json.JSONObject;

/** Keeps a set as the children of the root, with ZooKeeper's own client. */
public class Adapter {
  static final Map<String, ZooKeeper> sessions = new HashMap<>();

  /** Each session stays with its node, so that every node gets asked. */
  static synchronized ZooKeeper sessionOn(String node) throws Exception {
    if (!sessions.containsKey(node) || !sessions.get(node).getState().isAlive())
      sessions.put(node, new ZooKeeper(node + ":2181", 4000, event -> {}));
    return sessions.get(node);
  }

  static JSONObject answer(JSONObject request) {
    var answer = new JSONObject().put("id", request.get("id"));
    try {
      ZooKeeper session = sessionOn(request.getString("node"));
      return switch (request.getString("op")) {
        case "add" -> answer.put("result",
            session.create("/" + request.getString("value"), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        case "list" -> answer.put("result",
            session.getChildren("/", false).stream().filter(name -> !name.equals("zookeeper")).toList());
        default -> answer.put("unsupported", true);
      };
    } catch (Exception error) {
      return answer.put("error", error.toString());
    }
  }

  public static void main(String[] args) {
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      var request = new JSONObject(lines.nextLine());
      new Thread(() -> System.out.println(answer(request))).start();
    }
  }
}
