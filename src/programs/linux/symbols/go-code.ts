import { posix } from 'node:path';
import { type CodeChoice, type CodeMap, CodeMapBuilder, type Frame, matcherOf } from './code-map.ts';
import { instructionsOf, withJumpTargets } from './decoding.ts';
import type { Elf } from './elf.ts';
import type { GoTable } from './go-table.ts';

/** The linker puts these bytes before the text that `go version -m` prints. */
const BUILD_INFO = Buffer.concat([Buffer.from('3077af0c9274080241e1c107e6d618e6', 'hex'), Buffer.from('path\t')]);
const REPOSITORY =
  /^((github\.com|gitlab\.com|bitbucket\.org|codeberg\.org|golang\.org)\/[^/]+\/|[^/]*\.[^/]*\/)?[^/]+/;
/** The compiler makes these functions. */
const WRAPPER = /^(type|go)(:|\.\.)|-fm$|\.(defer|go)wrap\d+$|·dwrap·/;
const GENERATED_OR_VENDORED = /\.pb(\.gw)?\.go$|_cgo_\w+\.go$|\/vendor\//;
const WITHOUT_INLINING = 'has a table of inlined calls that cannot be read, so inlined functions may look untested';

const packageIn = (name: string): string => /^([^([]*\/)?[^.]*/.exec(name)![0];

/** The folder of the file that has a function, with a slash at its end; or ''. */
function folderOf(table: GoTable, name: string): string {
  const routine = table.routines.find((each) => each.name === name);
  return routine === undefined ? '' : `${posix.dirname(table.fileOf(routine))}/`;
}

/** The repository of the main package, which may hold several modules. A build without modules has it in GOPATH. */
function repositoryOf(elf: Elf, table: GoTable): string {
  for (const section of ['.go.buildinfo', '.rodata']) {
    const bytes = elf.section(section);
    const at = bytes.indexOf(BUILD_INFO);
    if (at < 0) continue;
    const info = bytes.toString('latin1', at + BUILD_INFO.length, at + 65_536);
    // `go build main.go` has no import path, and lists its module as a dependency without a version.
    const path = /^command-line-arguments\n.*?^(?:mod|dep)\t(\S+)\t\(devel\)/ms.exec(info)?.[1] ?? info.split('\n')[0]!;
    return REPOSITORY.exec(path)?.[0] ?? 'main';
  }
  return REPOSITORY.exec(folderOf(table, 'main.main').replace(/.*\/src\//, ''))?.[0] ?? 'main';
}

/** Tells the user's and other people's packages from Go's own, whose paths have no domain. */
export function outsideStandardLibrary(elf: Elf, table: GoTable): (name: string) => boolean {
  const own = ['main', repositoryOf(elf, table)];
  return (name) => {
    const first = packageIn(name).split('/')[0]!;
    return !WRAPPER.test(name) && (first.includes('.') || own.includes(first));
  };
}

export function mapGo(elf: Elf, table: GoTable, { hasOwn, patterns }: CodeChoice): CodeMap {
  const own = hasOwn ? ['main.', ...['.', '/'].map((end) => repositoryOf(elf, table) + end)] : [];
  const [matches, isListed] = [matcherOf([...own, ...patterns]), matcherOf(patterns)];
  const isChosen = (name: string): boolean => matches({ name, file: '', line: 0 }) && !WRAPPER.test(name);
  const goRoot = folderOf(table, 'runtime.main').replace(/runtime\/$/, '');
  // A closure of a library takes the name of the function into which it is inlined.
  const isOfLibrary = ({ name, file }: Frame): boolean =>
    goRoot !== '' && file.startsWith(goRoot) && !file.startsWith(goRoot + packageIn(name));
  const builder = new CodeMapBuilder((frame) => {
    const { name, file } = frame;
    const isForeign = GENERATED_OR_VENDORED.test(file) && !isListed({ name, file: '', line: 0 });
    const isLeftOut = !file.endsWith('.go') || isOfLibrary(frame) || isForeign;
    return isChosen(name) && !isLeftOut ? packageIn(name) : undefined;
  });
  for (const routine of table.routines) {
    if (!isChosen(routine.name) && !table.inlinedIn(routine).some(isChosen)) continue;
    // A damaged table could put a breakpoint into the middle of an instruction, and so crash a program that works.
    const starts = new Set(instructionsOf(elf, routine, () => true));
    const entry = table.entryOf(routine);
    const lines = withJumpTargets(elf, routine, table.lines(routine));
    builder.add({ routine, entry: starts.has(entry) ? entry : routine.from, lines });
  }
  return builder.finish(table.gofunc === undefined ? WITHOUT_INLINING : '');
}
