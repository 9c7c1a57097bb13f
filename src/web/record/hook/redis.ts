/** Reads the commands that a process sends to Redis, and saves its keys. */
import type { Peer } from '../events.ts';
import { dumpedBy } from './dump.ts';
import { settings } from './log.ts';
import { currentRequest } from './requests.ts';
import { noteStore, type Store, use } from './scenes.ts';

const WRITE =
  /^(P?SET(EX|NX|RANGE|BIT)?|MSET(NX)?|GET(SET|DEL)|DEL|UNLINK|(INCR|DECR)\w*|APPEND|RENAME\w*|FLUSH\w+|H(M?SET\w*|DEL|INCR\w+)|[LR](PUSHX?|POP\w*)|L(SET|REM|TRIM|INSERT|MOVE)|[SZ](ADD|REM\w*|POP\w*|MOVE|INCRBY)|X(ADD|DEL)|PFADD|EVAL(SHA)?|FCALL)$/;

export class RedisConnection implements Store {
  readonly kind = 'redis';
  readonly title = 'Redis';
  private readonly peer: Peer;
  private readonly isTls: boolean;
  private pending: Buffer = Buffer.alloc(0);
  private credentials: readonly string[] = [];
  private database = 0;

  constructor(peer: Peer, isTls: boolean) {
    this.peer = peer;
    this.isTls = isTls;
    noteStore(this);
  }

  sent(chunk: Buffer): void {
    this.pending = Buffer.concat([this.pending, chunk]);
    for (let words = this.nextCommand(); words !== undefined; words = this.nextCommand()) {
      const [name, rest] = [words[0]?.toUpperCase() ?? '', words.slice(1)];
      const auth = words.findIndex((word) => word.toUpperCase() === 'AUTH');
      if (name === 'AUTH' || (name === 'HELLO' && auth > 0)) this.credentials = words.slice(auth + 1, auth + 3);
      else if (name === 'SELECT') this.database = Number(rest[0]);
      // The workers of a queue run scripts all the time, and these are no fixtures.
      else if (!/^(EVAL|FCALL)/.test(name) || currentRequest() !== undefined)
        use(this, WRITE.test(name) ? `${name} ${rest[0]}` : undefined, rest[0]?.split(':').slice(1) ?? []);
    }
  }

  /** A command is an array of bulk strings. */
  private nextCommand(): string[] | undefined {
    const { pending } = this;
    let at = 0;
    const length = (): number => {
      const [from, end] = [at + 1, pending.indexOf('\r\n', at)];
      at = end + 2;
      return end < 0 ? Number.NaN : Number(pending.toString('latin1', from, end));
    };
    const [words, count] = [[] as string[], length()];
    while (words.length < count) {
      const size = length();
      if (!(at + size + 2 <= pending.length)) return undefined;
      words.push(pending.toString('utf8', at, at + size));
      at += size + 2;
    }
    if (Number.isNaN(count)) return undefined;
    this.pending = pending.subarray(at);
    return words;
  }

  save(): Buffer | 'huge' | null {
    const { peer, credentials, isTls } = this;
    const options = {
      ...peer,
      db: this.database,
      username: credentials.at(-2),
      password: credentials.at(-1),
      // The recorded program has accepted this server already.
      tls: isTls ? { rejectUnauthorized: false } : undefined,
    };
    return dumpedBy(settings.redisDump, options, this.title);
  }
}
