import { gunzipSync, gzipSync } from 'node:zlib';
import type Database from 'better-sqlite3';
import { attempt } from '../../../plan/attempt.ts';
import { withoutFileText } from '../../../plan/secrets/older-files.ts';

/** `PRAGMA application_id` of our files: the letters FDRL. Another program's database is refused by it. */
export const APPLICATION_ID = 0x4644524c;

/** The schema that this firedrill writes and the newest that it reads: the number of migrations. */
export const SCHEMA_VERSION = 11;

/**
 * Version 1. `observed`, `plan` and `failure` stand apart from `run`, so that totals over a million runs read none of
 * them. The blobs of `observed` are packed as `run-codec.ts` says: features, and pairs of mark and count.
 */
const CAMPAIGNS = `
CREATE TABLE campaign (
  id INTEGER PRIMARY KEY,
  spec TEXT NOT NULL,
  started_ms INTEGER NOT NULL,
  ended_ms INTEGER NOT NULL,
  state TEXT NOT NULL CHECK (state IN ('running', 'finished', 'interrupted'))
) STRICT;
CREATE TABLE run (
  campaign INTEGER NOT NULL REFERENCES campaign (id),
  idx INTEGER NOT NULL,
  seed INTEGER NOT NULL,
  scenario TEXT NOT NULL,
  variant TEXT NOT NULL,
  generation INTEGER NOT NULL,
  origin TEXT NOT NULL,
  plan_hash TEXT NOT NULL,
  verdict TEXT NOT NULL,
  reason TEXT NOT NULL,
  property TEXT NOT NULL,
  site TEXT NOT NULL,
  trace_hash TEXT NOT NULL,
  events INTEGER NOT NULL,
  virtual_us INTEGER NOT NULL,
  acknowledged INTEGER NOT NULL,
  faults_fired INTEGER NOT NULL,
  wall_ms REAL NOT NULL,
  expected INTEGER NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT, WITHOUT ROWID;
CREATE TABLE observed (
  campaign INTEGER NOT NULL,
  idx INTEGER NOT NULL,
  coverage BLOB NOT NULL,
  reached BLOB NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT;
CREATE TABLE plan (
  campaign INTEGER NOT NULL,
  idx INTEGER NOT NULL,
  json TEXT NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT;
CREATE TABLE signature (
  id INTEGER PRIMARY KEY,
  text TEXT NOT NULL UNIQUE
) STRICT;
CREATE TABLE failure (
  campaign INTEGER NOT NULL,
  idx INTEGER NOT NULL,
  signature INTEGER REFERENCES signature (id),
  detail TEXT NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT;
CREATE TABLE coverage (
  campaign INTEGER NOT NULL,
  feature INTEGER NOT NULL,
  first_idx INTEGER NOT NULL,
  PRIMARY KEY (campaign, feature)
) STRICT, WITHOUT ROWID;
CREATE TABLE mark (
  id INTEGER PRIMARY KEY,
  name TEXT NOT NULL UNIQUE
) STRICT;
CREATE TABLE reached (
  campaign INTEGER NOT NULL,
  mark INTEGER NOT NULL REFERENCES mark (id),
  runs INTEGER NOT NULL,
  PRIMARY KEY (campaign, mark)
) STRICT, WITHOUT ROWID;
CREATE TABLE throughput (
  campaign INTEGER NOT NULL,
  at_ms INTEGER NOT NULL,
  runs INTEGER NOT NULL,
  events INTEGER NOT NULL,
  features INTEGER NOT NULL
) STRICT;
CREATE INDEX throughput_of ON throughput (campaign, at_ms);
`;

/** Version 2: triage. A signature may be known, with a note; failures are found by it. */
const TRIAGE = `
ALTER TABLE signature ADD COLUMN known INTEGER NOT NULL DEFAULT 0;
ALTER TABLE signature ADD COLUMN note TEXT NOT NULL DEFAULT '';
CREATE INDEX failure_by_signature ON failure (signature, campaign, idx);
`;

/** Version 3: how long recovery took, for distributions against targets; -1: it did not recover, or had nothing to. */
const RECOVERY = `ALTER TABLE run ADD COLUMN recovery_us INTEGER NOT NULL DEFAULT -1;`;

/** Version 4: the summary of the search for races, as a JSON list of lines. Its notes are in no run. */
const RACES = 'CREATE TABLE races (campaign INTEGER PRIMARY KEY REFERENCES campaign (id), lines TEXT NOT NULL) STRICT;';

/** Version 5: what the search knew when a campaign began, and when it last ended. Both are JSON. */
const MEMORY = `
CREATE TABLE memory (
  campaign INTEGER PRIMARY KEY REFERENCES campaign (id),
  digest TEXT NOT NULL,
  at_start TEXT NOT NULL,
  at_end TEXT NOT NULL
) STRICT;`;

/** Version 6: what `--coverage` has found in the binaries of the services, as JSON. */
const BINARIES =
  'CREATE TABLE binaries (campaign INTEGER PRIMARY KEY REFERENCES campaign (id), json TEXT NOT NULL) STRICT;';

/** Version 7: what reports show of the first failure of each signature, as JSON packed with gzip. */
const EXPLAINED = `
CREATE TABLE explained (
  campaign INTEGER NOT NULL REFERENCES campaign (id),
  idx INTEGER NOT NULL,
  packed BLOB NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT;`;

/** Version 8: what has made each run. The runs of earlier versions have no row here. */
const SOURCES = `
CREATE TABLE source (
  campaign INTEGER NOT NULL REFERENCES campaign (id),
  idx INTEGER NOT NULL,
  name TEXT NOT NULL,
  strategy TEXT NOT NULL,
  PRIMARY KEY (campaign, idx)
) STRICT, WITHOUT ROWID;`;

/** Version 9: the error that has ended a campaign. It is '' once the campaign has been resumed. */
const ERROR = 'CREATE TABLE error (campaign INTEGER PRIMARY KEY REFERENCES campaign (id), text TEXT NOT NULL) STRICT;';

/** Version 10: whether the search for races has tried anything. The campaigns of earlier versions have no row here. */
const RACES_TRIED =
  'CREATE TABLE races_tried (campaign INTEGER PRIMARY KEY REFERENCES campaign (id), tried INTEGER NOT NULL) STRICT;';

/** Version 11: explanations have no text of the user's files. CI publishes the same database night after night. */
const NO_FILE_TEXT = 'UPDATE explained SET packed = without_file_text(packed);';

const VERSIONS_WITH_FILE_TEXT = [7, 8, 9, 10];

/** Readers take a damaged explanation for a missing one. */
const repacked = (packed: Buffer): Buffer =>
  attempt(() => gzipSync(JSON.stringify(withoutFileText(JSON.parse(gunzipSync(packed).toString())))), Buffer.alloc(0));

/** Migration n leads from version n to n + 1. What has been released is never edited, only followed by another. */
const MIGRATIONS: readonly string[] = [
  CAMPAIGNS,
  TRIAGE,
  RECOVERY,
  RACES,
  MEMORY,
  BINARIES,
  EXPLAINED,
  SOURCES,
  ERROR,
  RACES_TRIED,
  NO_FILE_TEXT,
];

/**
 * How a reader sees a table that a migration changed, in a database from before: entry n stands for migration n. The
 * views are temporary, so they go before the tables of the same names and leave the file as it is.
 */
const SEEN_AS: readonly string[] = [
  '',
  `CREATE TEMP VIEW signature AS SELECT *, 0 AS known, '' AS note FROM main.signature;`,
  'CREATE TEMP VIEW run AS SELECT *, -1 AS recovery_us FROM main.run;',
  'CREATE TEMP VIEW races AS SELECT NULL AS campaign, NULL AS lines WHERE false;',
  '',
  'CREATE TEMP VIEW binaries AS SELECT NULL AS campaign, NULL AS json WHERE false;',
  'CREATE TEMP VIEW explained AS SELECT NULL AS campaign, NULL AS idx, NULL AS packed WHERE false;',
  'CREATE TEMP VIEW source (campaign, idx, name, strategy) AS SELECT 0, 0, 0, 0 WHERE false;',
  'CREATE TEMP VIEW error AS SELECT NULL AS campaign, NULL AS text WHERE false;',
  'CREATE TEMP VIEW races_tried AS SELECT NULL AS campaign, NULL AS tried WHERE false;',
  '',
];

/** Lets statements for the present schema read a database of an older one, without a change of it. */
export function readAsNewest(database: Database.Database): void {
  const from = database.pragma('user_version', { simple: true }) as number;
  for (const view of SEEN_AS.slice(from)) database.exec(view);
}

/** Brings a database to a version in one transaction, so that a crash leaves the old one or the new one. */
export function migrate(database: Database.Database, to: number = SCHEMA_VERSION): void {
  database.function('without_file_text', repacked);
  const hadFileText = database
    .transaction(() => {
      // Read inside: another process may have migrated while we waited for the lock.
      const from = database.pragma('user_version', { simple: true }) as number;
      if (from >= to) return false;
      for (const step of MIGRATIONS.slice(from, to)) database.exec(step);
      database.pragma(`application_id = ${APPLICATION_ID}`);
      database.pragma(`user_version = ${to}`);
      return VERSIONS_WITH_FILE_TEXT.includes(from);
    })
    .immediate();
  // Free pages still have the former rows. Without room for this, later rows overwrite them.
  if (hadFileText) attempt(() => database.exec('VACUUM'), undefined);
}
