/** MongoDB's protocol for `record`: what a real program sends, and a reader of a real server's collections. */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import {
  bigintOf,
  binary,
  type Doc,
  dataOf,
  decode,
  docOf,
  isTrue,
  listOf,
  nameOf,
  type Value,
} from '../../programs/servers/mongodb/bson.ts';
import { extendedJson, toJson } from '../../programs/servers/mongodb/values.ts';
import { BODY_AT, parse, request } from '../../programs/servers/mongodb/wire.ts';

export interface SeenCommand {
  readonly database: string;
  /** Such as `INSERT users`. */
  readonly write: string | undefined;
  readonly usesData: boolean;
  /** The values in its filters. */
  readonly values: readonly string[];
  /** The user as whom it logs in. */
  readonly login: { readonly user: string; readonly source: string } | undefined;
}

/** A collection as `record` saves it. Its texts are Extended JSON. */
export interface SavedCollection {
  /** `database.collection`. */
  readonly name: string;
  /** The commands that create it and its indexes. */
  readonly commands: readonly string[];
  /** The fields of each unique index. */
  readonly unique: readonly (readonly string[])[];
  readonly documents: readonly string[];
}

const VERBS: Readonly<Record<string, string>> = {
  insert: 'INSERT',
  update: 'UPDATE',
  findAndModify: 'UPDATE',
  delete: 'DELETE',
  drop: 'DELETE',
  dropDatabase: 'DELETE',
};

/** Undefined for a message that is no plain command, such as a compressed one. */
export function commandIn(bytes: Buffer): SeenCommand | undefined {
  const message = parse(bytes);
  if (typeof message === 'number') return undefined;
  const { command } = message;
  const name = nameOf(command);
  const parts = [command, ...listOf(command.get('updates') ?? command.get('deletes')).map(docOf)];
  const verb = isTrue(command.get('remove'))
    ? 'DELETE'
    : parts.some((each) => isTrue(each.get('upsert')))
      ? 'INSERT'
      : VERBS[name];
  const leaves = (value: unknown): string[] =>
    typeof value === 'object' ? Object.values(value ?? {}).flatMap(leaves) : [String(value)];
  const start = name === 'saslStart' ? command : docOf(command.get('speculativeAuthenticate'));
  const user = /^.,[^,]*,n=([^,]*)/.exec(dataOf(start.get('payload')).toString())?.[1];
  return {
    database: String(command.get('$db')),
    write: verb && `${verb} ${command.get(name)}`,
    usesData: verb !== undefined || /^(find|aggregate|count|distinct)$/.test(name),
    values: parts.flatMap((each) =>
      leaves(toJson(each.get('filter') ?? each.get('query') ?? each.get('q') ?? each.get('pipeline') ?? null)),
    ),
    login: user === undefined ? undefined : { user, source: String(start.get('db') ?? start.get('$db')) },
  };
}

/** A client that only reads. The project's own driver may be of any age, and may be bundled out of reach. */
export class Reader {
  private readonly socket: Duplex;
  private readonly chunks: AsyncIterator<Buffer>;

  constructor(socket: Duplex) {
    this.socket = socket;
    this.chunks = socket[Symbol.asyncIterator]();
  }

  /** False if the server rejects the password in both kinds of SCRAM. `user` is escaped as in SCRAM's messages. */
  async logIn({ user, source }: NonNullable<SeenCommand['login']>, password: string): Promise<boolean> {
    const name = user.replaceAll('=2C', ',').replaceAll('=3D', '=');
    const digest = createHash('md5').update(`${name}:mongo:${password}`).digest('hex');
    for (const [mechanism, algorithm, secret, size] of [
      ['SCRAM-SHA-256', 'sha256', password.normalize('NFKC'), 32],
      ['SCRAM-SHA-1', 'sha1', digest, 20],
    ] as const) {
      const first = `n=${user},r=${randomBytes(18).toString('hex')}`;
      const step = (command: object, text: string) =>
        this.send({ ...command, payload: binary(Buffer.from(text)), $db: source });
      const started = await step({ saslStart: 1, mechanism }, `n,,${first}`);
      const answer = dataOf(started.get('payload')).toString();
      const [, nonce, salt, iterations] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(answer) ?? [];
      if (salt === undefined) continue;
      const salted = pbkdf2Sync(secret, Buffer.from(salt, 'base64'), Number(iterations), size, algorithm);
      const key = createHmac(algorithm, salted).update('Client Key').digest();
      const last = `c=biws,r=${nonce}`;
      const signature = createHmac(algorithm, createHash(algorithm).update(key).digest())
        .update(`${first},${answer},${last}`)
        .digest();
      const proof = Buffer.from(key.map((byte, at) => byte ^ signature[at]!)).toString('base64');
      const next = { saslContinue: 1, conversationId: started.get('conversationId') };
      const proved = await step(next, `${last},p=${proof}`);
      if (isTrue(proved.get('ok')) && (isTrue(proved.get('done')) || isTrue((await step(next, '')).get('ok'))))
        return true;
    }
    return false;
  }

  async collectionsOf($db: string): Promise<SavedCollection[]> {
    const saved: SavedCollection[] = [];
    for (const entry of await this.all({ listCollections: 1, $db })) {
      const [name, options] = [String(entry.get('name')), docOf(entry.get('options'))];
      if (name.startsWith('system.')) continue;
      const isView = options.has('viewOn');
      const indexes = isView
        ? []
        : (await this.all({ listIndexes: name, $db })).filter((each) => each.get('name') !== '_id_');
      for (const index of indexes) index.delete('ns');
      const commands: [string, Value][][] = [];
      if (options.size > 0) commands.push([['create', name], ...options]);
      if (indexes.length > 0)
        commands.push([
          ['createIndexes', name],
          ['indexes', indexes],
        ]);
      saved.push({
        name: `${$db}.${name}`,
        commands: commands.map((each) => extendedJson(new Map([...each, ['$db', $db]]))),
        unique: indexes.filter((each) => isTrue(each.get('unique'))).map((each) => [...docOf(each.get('key')).keys()]),
        documents: isView ? [] : (await this.all({ find: name, $db })).map(extendedJson),
      });
    }
    return saved.sort((one, other) => (one.name < other.name ? -1 : 1));
  }

  private async all(command: { readonly $db: string; readonly [field: string]: unknown }): Promise<Doc[]> {
    const { $db } = command;
    let documents: Doc[] = [];
    for (let reply = await this.send(command); ;) {
      if (!isTrue(reply.get('ok'))) throw new Error(String(reply.get('errmsg')));
      const cursor = docOf(reply.get('cursor'));
      documents = documents.concat(listOf(cursor.get('firstBatch') ?? cursor.get('nextBatch')).map(docOf));
      if (bigintOf(cursor.get('id')) === 0n) return documents;
      reply = await this.send({
        getMore: cursor.get('id'),
        collection: String(cursor.get('ns')).slice($db.length + 1),
        $db,
      });
    }
  }

  private async send(command: object): Promise<Doc> {
    this.socket.write(request(command));
    let bytes: Buffer = Buffer.alloc(0);
    while (bytes.length < 4 || bytes.length < bytes.readInt32LE(0)) {
      const { value, done } = await this.chunks.next();
      if (done) throw new Error('the server has closed the connection');
      bytes = Buffer.concat([bytes, value]);
    }
    return decode(bytes.subarray(BODY_AT));
  }
}
