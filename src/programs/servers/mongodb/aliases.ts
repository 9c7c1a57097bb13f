/** Stands between a run and all that depends on the real server's past: sessions, cluster times, cursors and resume tokens. */
import { randomBytes } from 'node:crypto';
import {
  bigintOf,
  binary,
  type Doc,
  dataOf,
  doc,
  docOf,
  int64,
  listOf,
  opened,
  Raw,
  TYPE,
  type Value,
} from './bson.ts';
import { batchOf, commandName } from './statement.ts';
import { textOf } from './values.ts';

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
const NO_SIGNATURE = { hash: binary(Buffer.alloc(20)), keyId: int64(0) };
/** The real server has no such cursor. */
const NO_CURSOR = int64(1);

export interface Cursor {
  readonly id: Value;
  readonly namespace: string;
  readonly isStream: boolean;
  /** An empty `getMore` waits for data. */
  readonly awaitsData: boolean;
}

/** A write, with its cluster time in the real server and in the run. */
interface Moment {
  readonly real: bigint;
  readonly shown: bigint;
  readonly unixMs: number;
  /** The search for races has put the data back, which no change stream may see. */
  readonly isHidden: boolean;
}

const timestamp = (value: bigint): Raw => int64(value, TYPE.timestamp);

export class Aliases {
  /** By the id that the client knows. */
  readonly cursors = new Map<bigint, Cursor>();
  /** No run sees it, so it may come from the machine. */
  private readonly mask = randomBytes(8);
  private readonly moments: Moment[] = [];
  private readonly realTokens = new Map<string, Value>();
  private readonly eventTokens = new Map<string, Doc>();
  private cursorCount = 0;
  private objectIds = 0;

  /** `reply` is that of the last write before the run. */
  constructor(reply: Doc) {
    this.moments.push({ real: bigintOf(reply.get('operationTime')), shown: 1n << 32n, unixMs: 0, isHidden: false });
  }

  objectId(unixMs: number, random: number): Raw {
    const bytes = Buffer.alloc(12);
    for (const [at, word] of [Math.floor(unixMs / 1_000), random, ++this.objectIds].entries())
      bytes.writeUInt32BE(word >>> 0, 4 * at);
    return new Raw(TYPE.objectId, bytes);
  }

  /**
   * The same seed makes the same session ids, and the server would take their writes for retries of an earlier run. This
   * turns the client's id into the server's, and back.
   */
  otherSession(lsid: Value | undefined): Doc {
    const bytes = Buffer.concat([dataOf(docOf(lsid).get('id'))], 16);
    for (const [at, byte] of this.mask.entries()) bytes[at]! ^= byte;
    return new Map([['id', binary(bytes, 4)]]);
  }

  /** Takes note of the reply to a command that may have written. */
  wrote(reply: Doc, unixMs: number, isHidden = false): void {
    const [next, second] = [this.moments.at(-1)!.shown + 1n, (BigInt(Math.floor(unixMs / 1_000)) << 32n) + 1n];
    this.moments.push({
      real: bigintOf(reply.get('operationTime')),
      shown: next > second ? next : second,
      unixMs,
      isHidden,
    });
  }

  /** Changes a command in place. */
  toServer(command: Doc): void {
    const realCursor = (id: Value | undefined): Value => this.cursors.get(bigintOf(id))?.id ?? NO_CURSOR;
    // Only transactions and retryable writes need a session, and the server never forgets one.
    if (command.has('txnNumber') && command.has('lsid')) command.set('lsid', this.otherSession(command.get('lsid')));
    else command.delete('lsid');
    if (command.has('killCursors')) command.set('cursors', listOf(command.get('cursors')).map(realCursor));
    if (command.has('getMore')) {
      if (this.cursorOf(command)?.awaitsData) command.set('maxTimeMS', 0);
      command.set('getMore', realCursor(command.get('getMore')));
    }
    if (!opensStream(command)) return;
    const [first, ...others] = listOf(command.get('pipeline'));
    const stream = new Map(docOf(docOf(first).get('$changeStream')));
    for (const key of ['resumeAfter', 'startAfter']) {
      const token = this.realTokens.get(String(docOf(stream.get(key)).get('_data')));
      if (token !== undefined) stream.set(key, token);
    }
    if (stream.has('startAtOperationTime')) {
      const before = this.moments.findLast(({ shown }) => shown < bigintOf(stream.get('startAtOperationTime')));
      stream.set('startAtOperationTime', timestamp((before ?? this.moments[0]!).real + 1n));
    }
    command.set('pipeline', [new Map([['$changeStream', stream]]), ...others]);
  }

  cursorOf(command: Doc): Cursor | undefined {
    return command.has('getMore') ? this.cursors.get(bigintOf(command.get('getMore'))) : undefined;
  }

  /** Adds the cluster time to a reply. */
  stamp(reply: Doc): Doc {
    const now = timestamp(this.moments.at(-1)!.shown);
    return reply.set('$clusterTime', doc({ clusterTime: now, signature: NO_SIGNATURE })).set('operationTime', now);
  }

  /** Changes the reply to a client's command in place. */
  toClient(command: Doc, reply: Doc): void {
    const name = commandName(command);
    for (const field of ['opTime', 'electionId', 'topologyVersion']) reply.delete(field);
    for (const each of [reply, ...listOf(reply.get('writeErrors')).map(docOf)])
      if (each.has('errmsg')) each.set('errmsg', cleanMessage(String(each.get('errmsg'))));
    if (name === 'killCursors') this.killed(command, reply);
    if (name === 'listDatabases') withoutSizes(reply);
    const batch = batchOf(reply);
    if (batch === undefined) return;
    const cursor = docOf(reply.get('cursor'));
    const known = this.cursorOf(command);
    const isStream = known?.isStream ?? opensStream(command);
    const field = cursor.has('firstBatch') ? 'firstBatch' : 'nextBatch';
    if (name === 'listCollections') cursor.set(field, collectionsIn(batch));
    if (isStream) {
      cursor.set(
        field,
        batch.flatMap((each) => this.eventOf(docOf(opened(each, 2)))),
      );
      const last = docOf(listOf(cursor.get(field)).at(-1)).get('_id');
      cursor.set('postBatchResumeToken', last ?? this.newToken(cursor.get('postBatchResumeToken')!));
    }
    const alias = known === undefined ? BigInt(this.cursorCount + 1) : bigintOf(command.get('getMore'));
    if (bigintOf(cursor.get('id')) === 0n) return void this.cursors.delete(alias);
    if (known === undefined) {
      this.cursorCount++;
      const awaitsData = isStream || command.get('awaitData') === true;
      this.cursors.set(alias, { id: cursor.get('id')!, namespace: String(cursor.get('ns')), isStream, awaitsData });
    }
    cursor.set('id', int64(alias));
  }

  private killed(command: Doc, reply: Doc): void {
    if (!reply.has('cursorsKilled')) return;
    const all = listOf(command.get('cursors'));
    const killed = all.filter((id) => this.cursors.delete(bigintOf(id)));
    reply.set('cursorsKilled', killed).set(
      'cursorsNotFound',
      all.filter((id) => !killed.includes(id)),
    );
  }

  private eventOf(event: Doc): Doc[] {
    const key = textOf(event.get('_id'));
    // A token has the cluster time after its first byte, even where a pipeline has removed that field.
    const real = BigInt(`0x${String(docOf(event.get('_id')).get('_data')).slice(2, 18)}`);
    const moment = this.moments[this.moments.findLastIndex((each) => each.real < real) + 1] ?? this.moments.at(-1)!;
    if (moment.isHidden) return [];
    if (!this.eventTokens.has(key)) this.eventTokens.set(key, this.newToken(event.get('_id')!));
    event.set('_id', this.eventTokens.get(key)!);
    for (const field of ['clusterTime', 'commitTimestamp'])
      if (event.has(field)) event.set(field, timestamp(moment.shown));
    if (event.has('wallTime')) event.set('wallTime', int64(moment.unixMs, TYPE.date));
    if (event.has('lsid'))
      event.set('lsid', new Map([...docOf(event.get('lsid')), ...this.otherSession(event.get('lsid'))]));
    event.delete('collectionUUID');
    return [event];
  }

  private newToken(real: Value): Doc {
    const data = `82${this.realTokens.size.toString(16).toUpperCase().padStart(16, '0')}`;
    this.realTokens.set(data, real);
    return new Map([['_data', data]]);
  }
}

export const opensStream = (command: Doc): boolean => docOf(listOf(command.get('pipeline'))[0]).has('$changeStream');

/** The values of a duplicate key are the user's own. */
function cleanMessage(message: string): string {
  const [own = '', ...users] = message.split('dup key:');
  const cleaned = own
    .replace(UUID, '00000000-0000-4000-8000-000000000000')
    .replace(/(cursor(?: id)?) \d+/gi, '$1 0')
    .replace(/(active transaction number is) \d+/, '$1 -1')
    .replace(/Timestamp\(\d+, \d+\)/g, 'Timestamp(0, 0)');
  return [cleaned, ...users].join('dup key:');
}

/** The server lists them in the order of their random UUIDs. */
function collectionsIn(batch: readonly Value[]): Doc[] {
  const all = batch.map((each) => docOf(opened(each)));
  for (const each of all) docOf(each.get('info')).delete('uuid');
  return all.sort((one, other) => (String(one.get('name')) < String(other.get('name')) ? -1 : 1));
}

function withoutSizes(reply: Doc): void {
  for (const each of [reply, ...listOf(reply.get('databases')).map(docOf)])
    for (const field of ['sizeOnDisk', 'totalSize', 'totalSizeMb']) if (each.has(field)) each.set(field, int64(0));
}
