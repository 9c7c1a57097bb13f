import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { System } from '../../engine/system.ts';
import type { UserBinary } from '../../plan/own-code.ts';
import { BinaryTally } from './binary-tally.ts';
import { FOLDER_VARIABLE, type RunNews } from './reached.ts';

/** Workers that start while it is open collect the coverage of binaries, and leave it in its folder. */
export class BinaryFolder {
  private readonly folder: string;
  private readonly tallies: ReadonlyMap<UserBinary, BinaryTally>;

  /** Reads the binaries at once, so that a damaged one is reported before any run, and workers find them in the cache. */
  constructor(systems: readonly System[]) {
    const binaries = systems.flatMap((system) => system.binaries?.() ?? []);
    const unique = new Map(binaries.map((each) => [each.key, each])).values();
    this.tallies = new Map([...unique].map((each) => [each, new BinaryTally(each.path, each.code())]));
    this.folder = mkdtempSync(join(tmpdir(), 'firedrill-binaries-'));
    if (binaries.length > 0) process.env[FOLDER_VARIABLE] = this.folder;
  }

  /** To be called once, after the last run. */
  read(): BinaryTally[] {
    const files = this.files('.jsonl').map((path) => readFileSync(path, 'utf8'));
    // A worker that was killed may have left half a line.
    const news = files.flatMap((text) => text.split('\n').slice(0, -1)).map((line): RunNews => JSON.parse(line));
    news.sort((one, other) => one.atMs - other.atMs);
    const runs = Map.groupBy(news, ({ traceHash }) => traceHash);
    for (const [binary, tally] of this.tallies) {
      const reached =
        binary.placesIn?.([...runs.keys()].map((traceHash) => join(this.folder, `${traceHash}.exec`))) ??
        [...runs.values()].map((repeats) => repeats.flatMap(({ places }) => places[binary.key] ?? []));
      for (const [index, places] of reached.entries()) tally.add(places, index + 1);
    }
    return [...this.tallies.values()];
  }

  /** Writes what JaCoCo's agents have sent to a file, and returns whether there was anything. */
  writeJacoco(file: string): boolean {
    const pieces = this.files('.exec');
    for (const [index, piece] of pieces.entries())
      writeFileSync(file, readFileSync(piece), { flag: index === 0 ? 'w' : 'a' });
    return pieces.length > 0;
  }

  close(): void {
    delete process.env[FOLDER_VARIABLE];
    rmSync(this.folder, { recursive: true, force: true });
  }

  private files(ending: string): string[] {
    return readdirSync(this.folder).flatMap((name) => (name.endsWith(ending) ? [join(this.folder, name)] : []));
  }
}
