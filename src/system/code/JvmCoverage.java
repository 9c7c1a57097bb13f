import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.jacoco.cli.internal.asm.ClassReader;
import org.jacoco.cli.internal.core.analysis.*;
import org.jacoco.cli.internal.core.data.ExecutionDataStore;
import org.jacoco.cli.internal.core.tools.ExecFileLoader;

/**
 * Runs JaCoCo's analysis for jvm-classes.ts. JaCoCo's own `report` cannot choose packages, does not say which method has
 * a line, and would have to start again for each run.
 */
class JvmCoverage {
  /** A reversed domain, with the project where many share that domain; or else the first name of a package. */
  static final Pattern PROJECT = Pattern.compile("^((org\\.(apache|eclipse)|\\w+\\.github|com|org|net|io|dev)\\.)?\\w+\\.");
  static final Map<String, byte[]> classes = new HashMap<>();
  static final Set<Path> folders = new HashSet<>();
  static final ExecutionDataStore reached = new ExecutionDataStore();
  static final Set<String> printed = new HashSet<>();
  static Pattern chosen;
  static boolean wantsAll = true;

  /**
   * The arguments are a pattern of class names, the main class or JAR, and the alternatives that add packages to its project.
   * The input names a file on each line.
   */
  public static void main(String[] args) throws IOException {
    chosen = Pattern.compile(args[0] + (args[1].isEmpty() ? "" : "(" + projectOf(args[1]) + args[2] + ")"));
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String file; (file = input.readLine()) != null; ) {
      if (file.endsWith(".exec")) readRun(new File(file));
      else if (file.matches(".*/\\d+\\.class")) readImage(Path.of(file).getParent());
      else if (file.endsWith(".class")) readFolderOf(Path.of(file));
      else readJar(new File(file));
    }
  }

  static String projectOf(String main) throws IOException {
    if (main.endsWith(".jar"))
      try (var jar = new JarFile(main)) {
        var values = jar.getManifest().getMainAttributes();
        main = Objects.requireNonNullElse(values.getValue("Start-Class"), values.getValue("Main-Class"));
      }
    var project = PROJECT.matcher(main);
    return project.find() ? Pattern.quote(project.group()) : "[^.]+$";
  }

  static void readJar(File file) throws IOException {
    try (var jar = new JarFile(file, false, ZipFile.OPEN_READ, Runtime.version())) {
      for (var entry : jar.versionedStream().toList())
        if (isChosen(entry.getName().replace("BOOT-INF/classes/", ""))) add(jar.getInputStream(entry).readAllBytes());
    }
  }

  /** The folder also has the classes that no run has loaded. */
  static void readFolderOf(Path file) throws IOException {
    var folder = file;
    for (var name : new ClassReader(Files.readAllBytes(file)).getClassName().split("/")) folder = folder.getParent();
    if (!folders.add(folder)) return;
    for (var path : Files.walk(folder).sorted().toList())
      if (isChosen(folder.relativize(path).toString())) add(Files.readAllBytes(path));
  }

  /** The files of a container image are stored under numbers, so only its bytes tell the name of a class. */
  static void readImage(Path folder) throws IOException {
    if (!folders.add(folder)) return;
    for (var path : Files.list(folder).filter(each -> each.toString().endsWith(".class")).sorted().toList()) {
      var bytes = Files.readAllBytes(path);
      if (isChosen(new ClassReader(bytes).getClassName() + ".class")) add(bytes);
    }
  }

  static boolean isChosen(String path) {
    return path.endsWith(".class") && chosen.matcher(path.replace(".class", "").replace('/', '.')).lookingAt();
  }

  /** As on a class path, the first class of a name hides the others. */
  static void add(byte[] bytes) throws IOException {
    var name = new ClassReader(bytes).getClassName();
    if (classes.putIfAbsent(name, bytes) == null) analyse(name);
  }

  static void readRun(File file) throws IOException {
    System.out.println("run");
    wantsAll = false;
    var loader = new ExecFileLoader();
    if (file.exists()) loader.load(file);
    for (var data : loader.getExecutionDataStore().getContents()) {
      var probes = reached.get(data.getId(), data.getName(), data.getProbes().length).getProbes();
      var before = probes.clone();
      reached.put(data);
      if (classes.containsKey(data.getName()) && !Arrays.equals(before, probes)) analyse(data.getName());
    }
  }

  /** Prints each method of a class: before the first run with all its lines, and then with those that were reached. */
  static void analyse(String name) throws IOException {
    new Analyzer(reached, type -> type.getMethods().forEach(method -> print(type, method)))
        .analyzeClass(classes.get(name), name);
  }

  static void print(IClassCoverage type, IMethodCoverage method) {
    if (!wantsAll && method.getInstructionCounter().getCoveredCount() == 0) return;
    var row = new StringJoiner("\t").add(type.getName()).add(method.getName());
    row.add(Objects.toString(type.getSourceFileName(), ""));
    for (int line = method.getFirstLine(); line <= method.getLastLine(); line++) {
      var counter = method.getLine(line).getInstructionCounter();
      if ((wantsAll ? counter.getTotalCount() : counter.getCoveredCount()) > 0) row.add(String.valueOf(line));
    }
    if (wantsAll || printed.add(row.toString())) System.out.println(row);
  }
}
