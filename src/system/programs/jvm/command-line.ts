/** Reads what a `java` command tells its JVM, as the launcher does: in arguments, variables and files of options. */

export interface JavaCommand {
  /** All options of the JVM. One whose value is the next word is joined with it by `=`. */
  readonly options: readonly string[];
  /** The class, module, JAR file or source file. */
  readonly main: string;
  readonly isJar: boolean;
  readonly classPath: string;
  /** The index of the main class in the arguments, or -1 if a file of options names it. */
  readonly mainAt: number;
}

/** Returns undefined for a file that cannot be read. */
type ReadText = (path: string) => string | undefined;

const TAKES_VALUE =
  /^(-cp|-classpath|-p|--(class-path|module-path|upgrade-module-path|add-(modules|opens|exports|reads)|limit-modules|patch-module|enable-native-access|source))$/;
const CLASS_PATH = /^(?:-cp|-classpath|--class-path|-Djava\.class\.path)=(.*)$/s;
const MODULE = /^(?:-m|--module)(?:=(.*))?$/;
const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;
const QUOTED = /"([^"]*)"|'([^']*)'/g;

function wordsIn(text = ''): string[] {
  return (text.match(WORD) ?? []).map((word) => word.replace(QUOTED, '$1$2'));
}

/** A file may have comments, and lines that continue. */
function wordsInFile(text: string): string[] {
  return wordsIn(text.replace(/\\\r?\n\s*/g, '').replace(/("[^"\n]*"|'[^'\n]*')|#.*/g, '$1'));
}

/** The JVM reads these two kinds of files itself. The second has its options without `-XX:`. */
function withFilesOfJvm(options: readonly string[], read: ReadText): string[] {
  return options.flatMap((option) => {
    const [, kind, path] = /^-XX:(VMOptionsFile|Flags)=(.*)/.exec(option) ?? [];
    const words = path === undefined ? [option] : wordsInFile(read(path) ?? '');
    return kind === 'Flags' ? words.map((word) => `-XX:${word}`) : words;
  });
}

/** Undefined if the command starts no program, as `java -version` does, or names a file of options that is missing. */
export function readJavaCommand(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  read: ReadText,
): JavaCommand | undefined {
  const unplaced = (word: string): [string, number] => [word, -1];
  const rest = [...wordsIn(env['JDK_JAVA_OPTIONS']).map(unplaced), ...args.map((word, at) => [word, at] as const)];
  const given: string[] = [];
  while (rest.length > 0) {
    const [word, mainAt] = rest.shift()!;
    const module = MODULE.exec(word);
    if (word.startsWith('@')) {
      const text = read(word.slice(1));
      if (text === undefined) return undefined;
      rest.unshift(
        ...wordsInFile(text)
          .filter((each) => !each.startsWith('@'))
          .map(unplaced),
      );
    } else if (word.startsWith('-') && module === null) {
      given.push(TAKES_VALUE.test(word) ? `${word}=${rest.shift()?.[0]}` : word);
    } else {
      const around = [...wordsIn(env['JAVA_TOOL_OPTIONS']), ...given, ...wordsIn(env['_JAVA_OPTIONS'])];
      const options = withFilesOfJvm(module ? [...around, '--module'] : around, read);
      const main = module ? (module[1] ?? rest[0]?.[0] ?? '') : word;
      const isJar = given.includes('-jar');
      const named = given.flatMap((option) => CLASS_PATH.exec(option)?.[1] ?? []).at(-1);
      return { options, main, isJar, classPath: isJar ? main : (named ?? env['CLASSPATH'] ?? '.'), mainAt };
    }
  }
  return undefined;
}
