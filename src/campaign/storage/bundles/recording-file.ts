/**
 * The file from which the views show its run without making it again. Its first line is JSON, and lists
 * the parts that follow. Each part is JSON in gzip, so that a view unpacks only what it shows.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { attempt } from '../../../plan/attempt.ts';
import { packedJson } from '../../../plan/input/packed-json.ts';
import { writeUnmasked } from '../../../plan/input/write-file.ts';
import { upgraded } from '../../../plan/older-files/documents.ts';
import { learnFrom } from '../../../plan/publishing/data.ts';
import { declareUsersText, withholdsText } from '../../../plan/publishing/mode.ts';
import { privatePath } from '../../../plan/publishing/private.ts';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import type { BundleContent } from '../bundle-form.ts';
import { type Part, type PartName, RECORDING_PARTS } from './recording-form.ts';

const FORMAT = 'firedrill-recording';
const VERSION = 2;
const MIB = 2 ** 20;
/** What one part may take, unpacked and packed. Reading a part of this size takes about a second. */
export const PART_BYTES_MAX = 64 * MIB;
const PACKED_BYTES_MAX = 9 * MIB;
/** The seven parts at their largest, and the first line. */
const FILE_BYTES_MAX = 64 * MIB;
const HEAD_BYTES_MAX = 4_096;
/** Higher levels take twice the time, and save a tenth of the bytes. */
const GZIP_LEVEL = 4;

const HEAD = z.object({
  /** The trace hash of the run. */
  hash: z.string(),
  events: z.int(),
  parts: z.array(z.tuple([z.string(), z.int().min(0)])),
  /** Of the list of the parts, and of all that follows the first line. */
  sha256: z.string(),
});

type Run = Pick<BundleContent['expected'], 'hash' | 'events'>;

/** Not `.json`, so that nothing takes it for a bundle. */
const besideBundle = (bundle: string): string => `${bundle.replace(/\.json$/, '')}.recording`;

/** It goes by the bundle's name and run, so that it is found after the bundle has been moved. */
function inPrivate(bundle: string): string {
  const run = attempt(() => JSON.parse(readFileSync(bundle, 'utf8')).expected.hash, '');
  return privatePath(basename(besideBundle(bundle)), String(run));
}

/** Where a new recording goes. It has all that the programs have printed and sent. */
export const recordingPlace = (bundle: string): string => (withholdsText() ? inPrivate(bundle) : besideBundle(bundle));

/** Where the recording of this bundle is, or else would be. */
export function recordingPath(bundle: string): string {
  const beside = besideBundle(bundle);
  if (existsSync(beside) || statSync(bundle, { throwIfNoEntry: false })?.isFile() !== true) return beside;
  return withholdsText() || existsSync(inPrivate(bundle)) ? inPrivate(bundle) : beside;
}

export const hasRecording = (bundle: string): boolean => existsSync(recordingPath(bundle));

const digestOf = (parts: unknown, body: Uint8Array): string =>
  createHash('sha256').update(JSON.stringify(parts)).update(body).digest('hex');

/** A list that is too large loses its beginning, because a failure is at the end of its run. Any other part is left out. */
function packed(part: object): Buffer | undefined {
  // The text of a very long run can exceed the longest string that Node has.
  const text = attempt(() => JSON.stringify(part), undefined);
  const fits = text !== undefined && Buffer.byteLength(text) <= PART_BYTES_MAX;
  const bytes = fits ? packedJson(text, GZIP_LEVEL) : undefined;
  if (bytes !== undefined && bytes.length <= PACKED_BYTES_MAX) return bytes;
  const { items = [], leftOut = 0 } = part as { items?: unknown[]; leftOut?: number };
  if (items.length < 2) return undefined;
  const dropped = Math.ceil(items.length / 3);
  return packed({ ...part, items: items.slice(dropped), leftOut: leftOut + dropped });
}

/** The content of a recording's file, with all secrets masked. */
export function recordingBytes({ hash, events }: Run, given: Readonly<Record<PartName, object>>): Uint8Array {
  const kept = Object.entries(given).flatMap(([name, part]) => {
    const bytes = packed(part);
    return bytes === undefined ? [] : [{ name, bytes }];
  });
  const parts = kept.map(({ name, bytes }) => [name, bytes.length]);
  const body = Buffer.concat(kept.map(({ bytes }) => bytes));
  const head = { format: FORMAT, version: VERSION, hash, events, parts, sha256: digestOf(parts, body) };
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), body]);
}

/** For a bundle that has just been written. Without new content, only a recording of the same run stays beside it. */
export function keepRecording(bundle: string, run: Run, content: Uint8Array | undefined): void {
  const path = recordingPath(bundle);
  if (content !== undefined) {
    // A link or a pipe of that name is replaced, and not written through.
    rmSync(path, { force: true });
    writeUnmasked(recordingPlace(bundle), content);
  } else if (
    statSync(path, { throwIfNoEntry: false })?.isFile() &&
    !attempt(() => new RecordingFile(bundle, run), false)
  )
    rmSync(path);
}

/** Throws a `UserError` for a file that is damaged, too large, of another version or of another run. */
export class RecordingFile {
  readonly path: string;
  private readonly parts = new Map<string, Buffer>();

  constructor(bundle: string, run: Run) {
    this.path = recordingPath(bundle);
    if (this.path !== besideBundle(bundle)) declareUsersText();
    const bytes = this.read();
    const headEnd = bytes.subarray(0, HEAD_BYTES_MAX).indexOf('\n');
    const first = Object(attempt(() => JSON.parse(bytes.toString('utf8', 0, Math.max(0, headEnd))), null));
    if (first.format !== FORMAT) throw this.error('this is not a recording, or its beginning is damaged');
    if (first.version !== VERSION && first.version !== 1)
      throw new UserError(
        `${this.path}: this is not a recording of version 1 or ${VERSION} (version: ${JSON.stringify(first.version)})`,
        'read it with the firedrill that wrote it, or add --rerun to run the plan',
      );
    const head = HEAD.safeParse(first).data;
    const body = bytes.subarray(headEnd + 1);
    if (head === undefined || head.sha256 !== digestOf(head.parts, body))
      throw this.error('the recording is damaged: its checksum does not match');
    if (head.hash !== run.hash || head.events !== run.events)
      throw this.error(`this is the recording of another run than ${bundle} (hashes ${head.hash} and ${run.hash})`);
    let at = 0;
    for (const [name, length] of head.parts) {
      this.parts.set(name, body.subarray(at, at + length));
      at += length;
    }
  }

  has(name: PartName): boolean {
    return this.parts.has(name);
  }

  part<Name extends PartName>(name: Name): Part<Name> {
    const bytes = this.parts.get(name);
    if (bytes === undefined)
      throw new UserError(`${this.path}: the part "${name}" was too large to keep`, 'add --rerun to run the plan');
    let value: unknown;
    try {
      value = JSON.parse(gunzipSync(bytes, { maxOutputLength: PART_BYTES_MAX }).toString());
    } catch (error) {
      const isLarge = Object(error).code === 'ERR_BUFFER_TOO_LARGE';
      const problem = isLarge ? `unpacks to more than the limit of ${PART_BYTES_MAX / MIB} MiB` : 'cannot be unpacked';
      throw this.error(`the recording is damaged: its part "${name}" ${problem}`);
    }
    if (!RECORDING_PARTS[name].safeParse(value).success)
      throw this.error(`the recording is damaged: its part "${name}" has another form`);
    learnFrom(value);
    return upgraded(value as Part<Name>);
  }

  error(problem: string): UserError {
    return new UserError(
      `${this.path}: ${problem}`,
      'fetch the bundle and its recording again; to run the plan in its place, delete the recording or add --rerun',
    );
  }

  private read(): Buffer {
    const found = attempt(() => statSync(this.path), undefined);
    if (found?.isFile() === false) throw this.error('this is not an ordinary file');
    if ((found?.size ?? 0) > FILE_BYTES_MAX)
      throw this.error(`the file is larger than a recording can be (${FILE_BYTES_MAX / MIB} MiB)`);
    try {
      return readFileSync(this.path);
    } catch (error) {
      throw this.error(`the recording cannot be read: ${systemReason(error)}`);
    }
  }
}
