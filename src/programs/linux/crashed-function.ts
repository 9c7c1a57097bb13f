/** Names the function in which a program has crashed. Unlike a line or an address, that name outlasts an edit. */
import { shortName } from '../../plan/own-code.ts';

/** A frame as Java, Python, and Zig or a sanitizer print it. */
const PRINTED_FRAMES = [
  /^\s*at (?:\S*\/)?([\w.$<>]+)\(/,
  /^\s*File "(?!.*\/python3[.\d]*\/(?!\w+-packages)).*", line \d+, in (\S+)/,
  /\b0x[\da-f]+ in ([^\s(]+)/,
];
/** Go prints a function with its arguments, and its file in the next line. */
const GO_CALL = /^(\S+)\([^()]*\)$/;
const GO_FILE = /^\s*\S+\.go:\d+/;
/** Runtimes, standard libraries and loggers, which many crashes have in common. */
const LIBRARIES = [
  /^(java|jdk|sun|scala|kotlin)\.|^(__|std::|panic$)/,
  /^(runtime|internal|sync|reflect|log|fmt|net|os|io|bufio|bytes|strings|slices|sort|encoding|container|math|time)[./]/,
  /\/(zap|zapcore|capnslog|logrus|zerolog)\./,
];
/** A program's own way to stop. It is named together with its caller. */
const HELPER = /(assert|panic|fatal|abort|unreachable|\b(die|must|check|verify|require|ensure|fail|bug))\w*$/i;
/** Compilers number closures and copies of functions anew in each build. */
const NUMBERED = /\.(func|gowrap|deferwrap|constprop|isra|part|cold|llvm)[.\d]*\b|[$#]\d+|__anon_\d+|::h[\da-f]{16}$/g;

/** The functions in the report of a crash, in the order of its lines. */
export function printedFunctions(report: readonly string[]): string[] {
  return report.flatMap((line, at) => {
    const patterns = GO_FILE.test(report[at + 1] ?? '') ? [GO_CALL] : PRINTED_FRAMES;
    const [name] = patterns.flatMap((pattern) => pattern.exec(line)?.[1] ?? []);
    return name === undefined || LIBRARIES.some((pattern) => pattern.test(name)) ? [] : [shortName(name)];
  });
}

/** The program's own functions on a stack, under names that are the same in each build. */
export function ownFunctions(stack: readonly string[]): string[] {
  return stack
    .filter((name) => !LIBRARIES.some((pattern) => pattern.test(name)))
    .map((name) => name.replace(NUMBERED, ''));
}

/** After some errors Go prints all goroutines, of which only the first has crashed. */
export function firstStackIn(report: readonly string[]): readonly string[] {
  const starts = report.flatMap((line, at) => (/^goroutine \d+ /.test(line) ? [at] : []));
  return report.slice(0, starts[1]);
}

/** `stack` begins with the innermost function. The result is '' if it is empty. */
export function crashedFunction(stack: readonly string[]): string {
  const names = stack.map((name) => name.replace(NUMBERED, ''));
  const culprit = names.findIndex((name) => !HELPER.test(name));
  return names.slice(0, Math.max(0, culprit) + 1).join(' < ');
}
