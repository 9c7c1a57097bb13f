package firedrill;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the quick form of each fixed bug in firedrill's corpus as a test. Only a proven pass is green. */
public class FixedBugsTest {
    private static final File PROJECT = new File("$ROOT");
    private static final String CONFIG = "$CONFIG";
    private static final String RUN = "$FIREDRILL corpus run --quick --screens --json --config \"$1\" \"$2\"";
    private static final Pattern PASSED = Pattern.compile("\"outcome\":\\s*\"kept\"");
    private static final Pattern SCREEN = Pattern.compile("\"screen\":\\s*\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    @TestFactory
    Stream<DynamicTest> fixedBugs() throws Exception {
        assertTrue(new File(PROJECT, CONFIG).isFile(), "There is no " + CONFIG + " in " + PROJECT.getAbsolutePath());
        String[] entries = new File(PROJECT, "corpus").list((folder, name) -> name.endsWith(".json"));
        // The build script may run the tests itself.
        if (entries == null || entries.length == 0 || System.getenv("FIREDRILL_IN_TEST") != null) return Stream.empty();
        // Otherwise the nodes would run the code of an earlier build.
        Shell build = new Shell("sh firedrill.build.sh");
        assertTrue(build.code == 0, "firedrill.build.sh has failed:\n" + build.out + build.err);
        return Arrays.stream(entries).sorted().map(name -> DynamicTest.dynamicTest(name, () -> check(name)));
    }

    /** Without JUnit 4, a Surefire before 2.22 runs methods with such a name, and would ignore the tests above. */
    public void testSurefireKnowsJUnit5() {
        if (new File(PROJECT, "corpus").exists())
            fail("This version of maven-surefire-plugin runs no tests of JUnit 5. Use 2.22 or later.");
    }

    private static void check(String entry) throws Exception {
        Shell run = new Shell(RUN, CONFIG, "corpus/" + entry);
        if (run.code == 0 && PASSED.matcher(run.out).find()) return;
        Matcher screen = SCREEN.matcher(run.out);
        if (screen.find()) fail(unescaped(screen.group(1)));
        fail("firedrill gave no result for " + entry + ", and exited with " + run.code + ":\n" + run.out + run.err);
    }

    /** A screen has no control characters but line ends. */
    private static String unescaped(String json) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < json.length(); at++) {
            boolean isEscape = json.charAt(at) == '\\';
            char each = json.charAt(isEscape ? ++at : at);
            text.append(isEscape && each == 'n' ? '\n' : each);
        }
        return text.toString();
    }

    /** A line that has run in the project's folder, with the words as $1 and so on. */
    private static class Shell {
        final int code;
        final String out;
        final String err;

        Shell(String line, String... words) throws Exception {
            File outFile = Files.createTempFile("firedrill", ".out").toFile();
            File errFile = Files.createTempFile("firedrill", ".err").toFile();
            ProcessBuilder builder = new ProcessBuilder("sh", "-c", line, "sh").directory(PROJECT);
            builder.command().addAll(Arrays.asList(words));
            builder.environment().put("FIREDRILL_IN_TEST", "1");
            Process process = builder.redirectOutput(outFile).redirectError(errFile).start();
            process.getOutputStream().close();
            code = process.waitFor();
            out = take(outFile);
            err = take(errFile);
        }

        private static String take(File file) throws Exception {
            String text = new String(Files.readAllBytes(file.toPath()), StandardCharsets.UTF_8);
            Files.delete(file.toPath());
            return text;
        }
    }
}
