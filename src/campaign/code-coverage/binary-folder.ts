import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { System } from '../../engine/system.ts';
import type { OwnCode, UserBinary } from '../../plan/own-code.ts';
import { BinaryTally } from './binary-tally.ts';
import { FOLDER_VARIABLE, type RunNews, type SentNews, saveNews } from './reached.ts';

/** Workers that start while it is open collect the coverage of binaries, and leave it in its folder. */
export class BinaryFolder {
  private readonly folder: string;
  private readonly codes: ReadonlyMap<UserBinary, OwnCode>;

  /** Reads the binaries at once, so that a damaged one is reported before any run, and workers find them in the cache. */
  constructor(systems: readonly System[]) {
    const binaries = systems.flatMap((system) => system.binaries?.() ?? []);
    const unique = new Map(binaries.map((each) => [each.key, each])).values();
    this.codes = new Map([...unique].map((each) => [each, each.code()]));
    this.folder = mkdtempSync(join(tmpdir(), 'firedrill-binaries-'));
    if (binaries.length > 0) process.env[FOLDER_VARIABLE] = this.folder;
  }

  /** For a run whose coverage has come with its result. */
  add(news: SentNews): void {
    saveNews(this.folder, news);
  }

  /** What the runs so far have reached, or those among them that `counts` chooses. */
  read(counts: (run: RunNews) => boolean = () => true): BinaryTally[] {
    const files = this.files('.jsonl').map((path) => readFileSync(path, 'utf8'));
    // A worker that was killed may have left half a line.
    const news = files.flatMap((text) => text.split('\n').slice(0, -1)).map((line): RunNews => JSON.parse(line));
    news.sort((one, other) => one.atMs - other.atMs);
    const runs = Map.groupBy(news.filter(counts), ({ traceHash }) => traceHash);
    return [...this.codes].map(([binary, code]) => {
      const tally = new BinaryTally(binary.path, code);
      const reached =
        binary.placesIn?.([...runs.keys()].map((traceHash) => join(this.folder, `${traceHash}.exec`))) ??
        [...runs.values()].map((repeats) => repeats.flatMap(({ places }) => places[binary.key] ?? []));
      for (const [index, places] of reached.entries()) tally.add(places, index + 1);
      return tally;
    });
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
