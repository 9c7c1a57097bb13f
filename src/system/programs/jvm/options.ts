/** The options that make a JVM cheap which lives for seconds. None changes what a correct Java program does. */
import { readFileSync } from 'node:fs';

interface Addition {
  readonly option: string;
  /** The user's options that decide the same matter. The flag itself always does. */
  readonly unless?: RegExp;
}

const COMPILERS = /^-X(int|comp|mixed)$|TieredCompilation|CompilationMode|JVMCI/;

const ADDITIONS: readonly Addition[] = [
  // The optimising compiler never earns back its cost, and the quick one does so only for the hottest code.
  { option: '-XX:TieredStopAtLevel=1', unless: COMPILERS },
  { option: '-XX:CompileThresholdScaling=10', unless: /^-X(int|comp)$|Threshold=/ },
  // On one core the JVM chooses this collector itself.
  { option: '-XX:+UseSerialGC', unless: /^-XX:[+-]Use\w+GC$|AggressiveHeap|^-X(inc|conc)gc$/ },
  // These counters are a mapped file on the simulated disk, and a thread wakes up to sample them.
  { option: '-XX:-UsePerfData', unless: /^-XX:[+-]?Perf|^-Dcom\.sun\.management/ },
];

/** By default the JVM moves an archive to a random address, and so writes to most of its pages. */
const FIXED_ARCHIVE = '-XX:ArchiveRelocationMode=0';

const flagOf = (option: string): string => /^-XX:[+-]?(\w+)/.exec(option)?.[1] ?? option;

/** By the digest of a JVM's library, those of our options that it knows. */
const known = new Map<string, readonly string[]>();

/** A JVM has the names of its flags in its library, so this also holds for releases that do not exist yet. */
export function knownOptions(library: string, digest: string): readonly string[] {
  if (!known.has(digest)) {
    const bytes = readFileSync(library);
    const ours = [...ADDITIONS.map(({ option }) => option), FIXED_ARCHIVE];
    known.set(
      digest,
      ours.filter((option) => bytes.includes(`${flagOf(option)}\0`)),
    );
  }
  return known.get(digest)!;
}

/** What to add to the user's options. `ofJvm` is the result of {@link knownOptions}. */
export function optionsToAdd(users: readonly string[], ofJvm: readonly string[]): string[] {
  const isOpen = ({ option, unless }: Addition): boolean =>
    ofJvm.includes(option) && !users.some((each) => flagOf(each) === flagOf(option) || unless?.test(each));
  const added = ADDITIONS.filter(isOpen).map(({ option }) => option);
  const isFixed = isOpen({ option: FIXED_ARCHIVE, unless: /^-XX:-UnlockDiagnosticVMOptions$|^-Xshare:off$/ });
  return isFixed ? [...added, '-XX:+UnlockDiagnosticVMOptions', FIXED_ARCHIVE] : added;
}
