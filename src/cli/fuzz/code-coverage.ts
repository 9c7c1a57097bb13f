/** `fuzz --coverage`: what the workers counted in the user's files, as lcov and as a list of unreached error handlers. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { BinaryFolder } from '../../campaign/code-coverage/binary-folder.ts';
import type { Counts } from '../../campaign/code-coverage/collector.ts';
import type { System } from '../../engine/system.ts';
import { writeInReports, writeWhole } from '../../plan/input/write-file.ts';
import type { BinaryCoverage } from '../../plan/own-code.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { binaryCoverageLines } from '../../report/binary-coverage.ts';

export interface CodeCoverage {
  readonly lcov: string;
  readonly lines: number;
  readonly linesReached: number;
  readonly handlers: number;
  readonly unreached: readonly { readonly file: string; readonly line: number; readonly kind: string }[];
  /** Only with Linux programs. The other fields are about JavaScript. */
  readonly binaries?: readonly BinaryCoverage[];
  /** The file with the data of JaCoCo's agents, if there were any. */
  readonly jacoco?: string;
}

/** Workers that start while it is open count, and leave their counts in its folder. */
export class CoverageFolder {
  private readonly folder: string;
  private readonly binaries: BinaryFolder;

  constructor(system: System) {
    this.binaries = new BinaryFolder([system]);
    this.folder = mkdtempSync(join(tmpdir(), 'firedrill-coverage-'));
    // V8's counting slows the simulator down too.
    if (system.scripts?.().length !== 0) process.env['FIREDRILL_COVERAGE'] = this.folder;
  }

  close(): void {
    this.binaries.close();
    delete process.env['FIREDRILL_COVERAGE'];
    rmSync(this.folder, { recursive: true, force: true });
  }

  write(lcov: string): CodeCoverage {
    const files = Object.entries(this.merged())
      .map(([real, probes]) => ({ file: relative('.', real), probes, lines: linesOf(probes) }))
      .sort((left, right) => (left.file < right.file ? -1 : 1));
    const hitIn = (lines: readonly [number, number][]): number => lines.filter(([, count]) => count > 0).length;
    const records = files.flatMap(({ file, lines }) => [
      `SF:${file}`,
      ...lines.map(([line, count]) => `DA:${line},${count}`),
      `LF:${lines.length}`,
      `LH:${hitIn(lines)}`,
      'end_of_record',
    ]);
    const tallies = this.binaries.read();
    const text = `${[...records, ...tallies.flatMap((each) => each.lcov())].join('\n')}\n`;
    // It has only the names of files and functions.
    declareNames(text);
    writeInReports(lcov, () => writeWhole(lcov, text));
    const lines = files.flatMap((each) => each.lines);
    const handlers = files.flatMap(({ file, probes }) =>
      probes
        .filter(({ handler }) => handler !== '')
        .sort((left, right) => left.line - right.line)
        .map((probe) => ({ file, ...probe })),
    );
    const unreached = handlers.flatMap(({ file, line, handler, count }) =>
      count > 0 ? [] : [{ file, line, kind: handler }],
    );
    const binaries = tallies.length > 0 && { binaries: tallies.map((each) => each.summary()) };
    const jacoco = join(dirname(lcov), 'jacoco.exec');
    const ofJava = this.binaries.writeJacoco(jacoco) && { jacoco };
    return {
      lcov,
      lines: lines.length,
      linesReached: hitIn(lines),
      handlers: handlers.length,
      unreached,
      ...binaries,
      ...ofJava,
    };
  }

  private merged(): Counts {
    const all: Counts = {};
    for (const name of readdirSync(this.folder).filter((each) => each.endsWith('.json'))) {
      const counts: Counts = JSON.parse(readFileSync(join(this.folder, name), 'utf8'));
      for (const [file, probes] of Object.entries(counts))
        all[file] = probes.map((probe, at) => ({ ...probe, count: probe.count + (all[file]?.[at]?.count ?? 0) }));
    }
    return all;
  }
}

/** A line counts as often as its most reached statement. */
function linesOf(probes: Counts[string]): [line: number, count: number][] {
  const lines = new Map<number, number>();
  for (const { line, count, handler } of probes)
    if (handler === '') lines.set(line, Math.max(count, lines.get(line) ?? 0));
  return [...lines].sort(([left], [right]) => left - right);
}

export function coverageText(coverage: CodeCoverage): string {
  const { lcov, lines, linesReached, handlers, unreached, binaries = [], jacoco } = coverage;
  const ofBinaries = binaries.flatMap((each) => ['', ...binaryCoverageLines(each)]);
  if (jacoco)
    ofBinaries.push(`For JaCoCo's report: java -jar jacococli.jar report ${jacoco} --classfiles JAR --html FOLDER`);
  if (binaries.length > 0 && lines === 0)
    return [...ofBinaries, ...(binaries.some((each) => each.lines > 0) ? [`All lines are in ${lcov}.`] : []), ''].join(
      '\n',
    );
  return [
    ...ofBinaries,
    '',
    `Runs reached ${linesReached} of ${lines} lines in the files that they loaded (${lcov}).`,
    `They reached ${handlers - unreached.length} of ${handlers} catch blocks and error handlers.${unreached.length > 0 ? ' No run reached:' : ''}`,
    ...unreached.map(({ file, line, kind }) => `  ${file}:${line}  ${kind}`),
    '',
  ].join('\n');
}
