/**
 * The database of campaigns. schema.ts has its tables and migrations, and ../run-row.ts makes the row of a run.
 * Single failures are stored as files instead: the folder bundles has their plans, and the folder pack their programs.
 */

import type Database from 'better-sqlite3';
import { attempt } from '../../../plan/attempt.ts';
import { noteWriter } from '../../../plan/former-names/wanted.ts';
import { upgraded } from '../../../plan/older-files/documents.ts';
import { presentStrategy } from '../../../plan/older-files/names.ts';
import type { BinaryCoverage } from '../../../plan/own-code.ts';
import { learnFrom } from '../../../plan/publishing/data.ts';
import { warnOfSecrets } from '../../../plan/secrets/leaving.ts';
import { hadTriedRaces, SIGNATURE_TEXT, upgradedMemory } from './older-rows.ts';
import { openDatabase, openToRead } from './open.ts';
import { pruneCampaign } from './prune.ts';
import { ofSearch, packedCell, unpackedCell } from './published-cells.ts';
import type {
  CampaignRecord,
  CampaignSpec,
  CampaignState,
  MemoryRow,
  RunRow,
  SignatureRow,
  StoredCounts,
  ThroughputPoint,
} from './rows.ts';
import { UNREPEATED_END } from './rows.ts';
import { decodeRun, type StoredRun } from './run-codec.ts';
import { checkpoint, RunWriter } from './run-writer.ts';
import { storeError } from './store-error.ts';

/** The findings of the search for races are stored from this index on. The runs of seeds begin at 0. */
export const FIRST_INDEX = -1_024;

const BATCH_RUNS = 1_024;

interface StoredCampaign {
  readonly id: number;
  readonly spec: string;
  readonly started_ms: number;
  readonly ended_ms: number;
  readonly state: CampaignState;
}

/** Earlier versions stored no source. Their origin `storm` is that of a derived run, unless the campaign had that strategy. */
const SELECT_RUNS = `
SELECT run.*, observed.coverage, observed.reached, plan.json, failure.detail, ${SIGNATURE_TEXT} AS signature,
  coalesce(source.name, iif(origin = 'storm' AND campaign.spec ->> 'strategy' != origin, origin, NULL)) AS source,
  source.strategy FROM run
JOIN campaign ON campaign.id = run.campaign
JOIN observed ON observed.campaign = run.campaign AND observed.idx = run.idx
LEFT JOIN source ON source.campaign = run.campaign AND source.idx = run.idx
LEFT JOIN plan ON plan.campaign = run.campaign AND plan.idx = run.idx
LEFT JOIN failure ON failure.campaign = run.campaign AND failure.idx = run.idx
LEFT JOIN signature ON signature.id = failure.signature
WHERE run.campaign = ? AND run.idx BETWEEN ? AND ? ORDER BY run.idx`;

/** The first run of a signature is that of its oldest campaign: SQLite takes the bare columns from the row of `min`. */
const SELECT_SIGNATURES = `
SELECT ${SIGNATURE_TEXT} AS signature, signature.known, signature.note, per.count, per.idx AS firstIndex,
  run.seed AS firstSeed
FROM (
  SELECT signature, sum(count) AS count, min(campaign) AS campaign, idx
  FROM (
    SELECT signature, campaign, count(*) AS count, min(idx) AS idx FROM failure
    WHERE signature IS NOT NULL AND (@id IS NULL OR campaign = @id) GROUP BY signature, campaign
  ) GROUP BY signature
) AS per
JOIN signature ON signature.id = per.signature
JOIN run ON run.campaign = per.campaign AND run.idx = per.idx
ORDER BY per.count DESC, signature.text`;

/** The failures of a merge must not look known from its own shards, or from an earlier attempt of the same CI job. */
const IS_OTHER_SEARCH = `(present.spec ->> 'shards' IS NULL OR (earlier.spec ->> 'shard' IS NULL
  AND json_remove(earlier.spec, '$.mergedFrom', '$.untested', '$.prunedFrom') != json_remove(present.spec, '$.mergedFrom', '$.untested', '$.prunedFrom')))`;

const SELECT_EARLIER = `
SELECT ${SIGNATURE_TEXT} AS signature, min(failure.campaign) AS campaign FROM failure
JOIN signature ON signature.id = failure.signature
JOIN run ON run.campaign = failure.campaign AND run.idx = failure.idx
JOIN campaign AS earlier ON earlier.id = failure.campaign
JOIN campaign AS present ON present.id = ? AND present.spec ->> 'system' = earlier.spec ->> 'system'
WHERE earlier.id < present.id AND run.expected = 0 AND ${IS_OTHER_SEARCH}
GROUP BY 1 ORDER BY 1`;

const SELECT_FAILED = `
SELECT failure.campaign, failure.idx AS "index" FROM failure
JOIN run ON run.campaign = failure.campaign AND run.idx = failure.idx
JOIN campaign AS earlier ON earlier.id = failure.campaign
JOIN campaign AS present ON present.id = @id AND present.spec ->> 'system' = earlier.spec ->> 'system'
WHERE failure.signature IN (SELECT id FROM signature WHERE ${SIGNATURE_TEXT} = @signature)
  AND run.expected = 0 AND (earlier.id = present.id OR (earlier.id < present.id AND ${IS_OTHER_SEARCH}))
ORDER BY failure.campaign, failure.idx`;

const SELECT_COUNTS = `
  SELECT count(*) AS runs, total(verdict = 'passed') AS passed, total(verdict = 'failed') AS failed,
    total(verdict = 'inconclusive') AS inconclusive
  FROM run WHERE campaign = ?`;

const SELECT_MEMORY = `
SELECT iif(repeats, at_start, at_end) AS json FROM (
  SELECT memory.*, earlier.spec ->> 'seedFrom' = present.spec ->> 'seedFrom' AS repeats FROM memory
  JOIN campaign AS earlier ON earlier.id = memory.campaign
  JOIN campaign AS present ON present.id = @id
  WHERE digest = @digest AND earlier.id <= @id
) ORDER BY repeats DESC, campaign DESC LIMIT 1`;

/**
 * Results of campaigns in one SQLite file (WAL). One process writes a campaign, any number may read. Every method
 * throws a `UserError` when the file or the file system refuses (damage, lock, full or read-only device).
 */
export class CampaignStore {
  readonly path: string;
  private readonly database: Database.Database;
  private hasWarned = false;
  private writer: RunWriter | null;

  private constructor(path: string, database: Database.Database) {
    this.path = path;
    this.database = database;
    this.writer = null;
  }

  /**
   * Opens, creates or migrates a database. `busyMs` is how long any statement waits for another process. Throws a
   * `UserError` for a damaged, newer or foreign file, and for a place that cannot be written.
   */
  static open(path: string, busyMs?: number): CampaignStore {
    const store = new CampaignStore(path, openDatabase(path, busyMs));
    // A failure is known if an earlier campaign has it, under whatever name.
    for (const { spec } of store.campaigns()) noteWriter(spec.firedrill);
    return store;
  }

  /** Opens a database to read it: one of an older version stays as it is. Whatever writes is refused. */
  static read(path: string, busyMs?: number): CampaignStore {
    return new CampaignStore(path, openToRead(path, busyMs));
  }

  /** Begins a campaign, in state `running`; returns its id. */
  create(spec: CampaignSpec, id: number | null = null): number {
    return this.guarded(() => {
      const { lastInsertRowid } = this.database
        .prepare("INSERT INTO campaign (id, spec, started_ms, ended_ms, state) VALUES (?, ?, ?, 0, 'running')")
        .run(id, JSON.stringify(spec), Date.now());
      checkpoint(this.database);
      return Number(lastInsertRowid);
    });
  }

  /** All campaigns, the newest last. */
  campaigns(): CampaignRecord[] {
    const rows = this.all<StoredCampaign>('SELECT * FROM campaign ORDER BY id');
    return rows.map(readCampaign);
  }

  campaign(id: number): CampaignRecord | null {
    const row = this.all<StoredCampaign>('SELECT * FROM campaign WHERE id = ?', id)[0];
    return row === undefined ? null : readCampaign(row);
  }

  /** The summary of the campaign's search for races. It is empty if there was none. */
  racesOf(id: number): string[] {
    return JSON.parse(this.all<{ lines: string }>('SELECT lines FROM races WHERE campaign = ?', id)[0]?.lines ?? '[]');
  }

  /** Undefined without a search for races. */
  hasTriedRaces(id: number): boolean | undefined {
    const [row] = this.all<{ tried: number }>('SELECT tried FROM races_tried WHERE campaign = ?', id);
    return row === undefined ? hadTriedRaces(this.racesOf(id)) : row.tried === 1;
  }

  setRaces(id: number, lines: readonly string[], hasTried: boolean | undefined): void {
    if (hasTried !== undefined) this.run('INSERT OR REPLACE INTO races_tried VALUES (?, ?)', id, Number(hasTried));
    this.run('INSERT OR REPLACE INTO races VALUES (?, ?)', id, JSON.stringify(lines));
  }

  /**
   * What the search of a campaign begins with, as JSON: the memory of the last campaign with this digest, or else `none`.
   * A campaign that is resumed, or that repeats the first seed of another, begins as before, and so makes the same plans.
   */
  beginMemory(id: number, digest: string, none: string): string {
    const [known] = this.all<{ json: string }>(SELECT_MEMORY, { id, digest });
    const json = known === undefined ? none : upgradedMemory(known.json);
    this.run('INSERT OR IGNORE INTO memory VALUES (?, ?, ?, ?)', id, ...ofSearch(digest, json, json));
    return json;
  }

  endMemory(id: number, json: string): void {
    this.run('UPDATE memory SET at_end = ? WHERE campaign = ?', ...ofSearch(json), id);
  }

  memoryOf(id: number): MemoryRow | undefined {
    return this.all<MemoryRow>(
      'SELECT digest, at_start AS atStart, at_end AS atEnd FROM memory WHERE campaign = ?',
      id,
    )[0];
  }

  setMemory(id: number, { digest, atStart, atEnd }: MemoryRow): void {
    this.run('INSERT OR REPLACE INTO memory VALUES (?, ?, ?, ?)', id, ...ofSearch(digest, atStart, atEnd));
  }

  /** The coverage of the campaign's latest session with `--coverage`. */
  binariesOf(id: number): BinaryCoverage[] {
    return JSON.parse(this.all<{ json: string }>('SELECT json FROM binaries WHERE campaign = ?', id)[0]?.json ?? '[]');
  }

  setBinaries(id: number, binaries: readonly BinaryCoverage[]): void {
    learnFrom({ binaries });
    this.run('INSERT OR REPLACE INTO binaries VALUES (?, ?)', id, JSON.stringify(binaries));
  }

  explained<Value>(id: number, index: number): Value | undefined {
    const [row] = this.all<{ packed: Buffer }>(
      'SELECT packed FROM explained WHERE campaign = ? AND idx = ?',
      id,
      index,
    );
    // If it is damaged, the run's plan gives the same again.
    return attempt(() => row && (upgraded(unpackedCell(row.packed)) as Value), undefined);
  }

  setExplained(id: number, index: number, value: object): void {
    this.run('INSERT OR REPLACE INTO explained VALUES (?, ?, ?)', id, index, packedCell(value));
  }

  /** `running` clears the end, the other two set it to now. `error` says what has ended the campaign before its time. */
  setState(id: number, state: CampaignState, error = ''): void {
    const endedMs = state === 'running' ? 0 : Date.now();
    this.run('UPDATE campaign SET state = ?, ended_ms = ? WHERE id = ?', state, endedMs, id);
    if (error !== this.errorOf(id)) this.run('INSERT OR REPLACE INTO error VALUES (?, ?)', id, error);
  }

  errorOf(id: number): string {
    return this.all<{ text: string }>('SELECT text FROM error WHERE campaign = ?', id)[0]?.text ?? '';
  }

  /**
   * Stores a batch in one transaction that is on stable storage when this returns. Rows whose index is stored already
   * are ignored. On any error nothing of the batch is stored.
   */
  putRuns(id: number, rows: readonly RunRow[]): void {
    learnFrom(rows);
    this.guarded(() => (this.writer ??= new RunWriter(this.database)).writeBatch(id, rows));
    for (const { planJson } of rows) this.hasWarned ||= warnOfSecrets(this.path, planJson);
  }

  /** What a resumed campaign need not run again. */
  storedIndexes(id: number): Set<number> {
    return this.guarded(
      () =>
        new Set(
          this.database.prepare('SELECT idx FROM run WHERE campaign = ? AND idx >= 0').pluck().all(id) as number[],
        ),
    );
  }

  failedIndexes(id: number): number[] {
    const query = "SELECT idx FROM run WHERE campaign = ? AND verdict = 'failed' ORDER BY idx";
    return this.all<{ idx: number }>(query, id).map(({ idx }) => idx);
  }

  /** The failures whose second run was interrupted. */
  unrepeated(id: number): RunRow[] {
    const query = `SELECT idx FROM failure WHERE campaign = ? AND detail LIKE '%${UNREPEATED_END}' ORDER BY idx`;
    return this.all<{ idx: number }>(query, id).flatMap(({ idx }) => this.runs(id, idx, idx));
  }

  /** Runs with indexes from `fromIndex` to `toIndex`, both included, ascending. */
  runs(id: number, fromIndex: number, toIndex: number): RunRow[] {
    const names = new Map(
      this.all<{ id: number; name: string }>('SELECT id, name FROM mark').map((mark) => [mark.id, mark.name]),
    );
    const rows = this.all<StoredRun>(SELECT_RUNS, id, fromIndex, toIndex);
    const runs = rows.map((row) => decodeRun(row, (mark) => names.get(mark) ?? `mark ${mark}`));
    learnFrom(runs.map((run) => ({ ...run, detail: attempt(() => JSON.parse(run.detail), '') })));
    return runs;
  }

  /** All runs of a campaign in their order. A night may have millions, so they are read a batch at a time. */
  *batches(id: number): Generator<RunRow[]> {
    const { last } = this.all<{ last: number | null }>('SELECT max(idx) AS last FROM run WHERE campaign = ?', id)[0]!;
    if (last === null) return;
    for (let from = FIRST_INDEX; from <= last; from += BATCH_RUNS) yield this.runs(id, from, from + BATCH_RUNS - 1);
  }

  *allRuns(id: number): Generator<RunRow> {
    for (const batch of this.batches(id)) yield* batch;
  }

  totals(id: number): StoredCounts {
    return this.all<StoredCounts>(SELECT_COUNTS, id)[0]!;
  }

  /** Marks with the number of runs that reached them, by name. */
  marks(id: number): readonly (readonly [mark: string, runs: number])[] {
    return this.all<{ name: string; runs: number }>(
      'SELECT name, runs FROM reached JOIN mark ON mark.id = mark WHERE campaign = ? ORDER BY name',
      id,
    ).map(({ name, runs }) => [name, runs] as const);
  }

  featureCount(id: number): number {
    return this.all<{ count: number }>('SELECT count(*) AS count FROM coverage WHERE campaign = ?', id)[0]!.count;
  }

  /** Failures by signature, the most frequent first; null: over all campaigns. */
  signatures(id: number | null): SignatureRow[] {
    type Stored = Omit<SignatureRow, 'known'> & { readonly known: number };
    return this.all<Stored>(SELECT_SIGNATURES, { id }).map((row) => ({ ...row, known: row.known === 1 }));
  }

  /** The first campaign of its system before `id` with an undeclared failure of each signature, by signature. */
  earlierCampaigns(id: number): Map<string, number> {
    const rows = this.all<{ signature: string; campaign: number }>(SELECT_EARLIER, id);
    return new Map(rows.map(({ signature, campaign }) => [signature, campaign]));
  }

  /** The runs with an undeclared failure of a signature, in the campaigns of its system up to `id`. The oldest come first. */
  failedWith(signature: string, id: number): readonly { campaign: number; index: number }[] {
    return this.all(SELECT_FAILED, { signature, id });
  }

  /** Marks a signature as known to us, in all campaigns, whether it was met already or not. */
  setKnown(signature: string, note: string): void {
    this.run('INSERT OR IGNORE INTO signature (text) VALUES (?)', signature);
    this.run(`UPDATE signature SET known = 1, note = ? WHERE ${SIGNATURE_TEXT} = ?`, note, signature);
  }

  throughput(id: number, { atMs, runs, events, features }: ThroughputPoint): void {
    this.run('INSERT INTO throughput VALUES (?, ?, ?, ?, ?)', id, Math.round(atMs), runs, events, features);
  }

  throughputOf(id: number): readonly ThroughputPoint[] {
    return this.all<ThroughputPoint>(
      'SELECT at_ms AS atMs, runs, events, features FROM throughput WHERE campaign = ? ORDER BY at_ms, rowid',
      id,
    );
  }

  /** Removes all of a campaign but the runs with these indexes. Without any, the campaign itself goes too. */
  prune(id: number, kept: readonly number[]): void {
    // It remembers features and marks that are about to go.
    this.writer = null;
    this.guarded(() => this.database.transaction(pruneCampaign).immediate(this.database, id, kept));
  }

  /** The size that the file has after {@link compact}, or a little more. */
  usedBytes(): number {
    const query = `SELECT (page_count - freelist_count) * page_size AS bytes
      FROM pragma_page_count, pragma_freelist_count, pragma_page_size`;
    return this.all<{ bytes: number }>(query)[0]!.bytes;
  }

  compact(): void {
    this.guarded(() => this.database.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)'));
  }

  close(): void {
    this.guarded(() => this.database.close());
  }

  private all<Row>(sql: string, ...values: readonly unknown[]): Row[] {
    return this.guarded(() => this.database.prepare<unknown[], Row>(sql).all(...values));
  }

  private run(sql: string, ...values: readonly unknown[]): void {
    this.guarded(() => this.database.prepare(sql).run(...values));
  }

  private guarded<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw storeError(this.path, error);
    }
  }
}

function readCampaign({ id, spec, started_ms, ended_ms, state }: StoredCampaign): CampaignRecord {
  const stored = JSON.parse(spec) as CampaignSpec;
  learnFrom(stored);
  return {
    id,
    spec: { ...stored, strategy: presentStrategy(stored.strategy) },
    startedMs: started_ms,
    endedMs: ended_ms,
    state,
  };
}
