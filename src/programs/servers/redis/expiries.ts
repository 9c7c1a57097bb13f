import { MS } from '../../../sim/time.ts';
import type { ServerHost } from '../server.ts';
import { type Command, classOf } from './commands.ts';
import type { Reply } from './resp.ts';

/** Each look reads all keys, so there are only a few for each class of commands, and none at a large data set. */
const LOOKS_MAX = 3;
const KEYS_MAX = 1_000;

type Ask = (...commands: (readonly (string | number)[])[]) => Reply[];

/** Finds the keys that a command has given a time to live. It asks the server, because scripts set them too. */
export class Expiries {
  private readonly host: ServerHost;
  private readonly ask: Ask;
  private readonly looks = new Map<string, number>();
  private readonly known = new Set<string>();

  constructor(host: ServerHost, ask: Ask) {
    this.host = host;
    this.ask = ask;
  }

  after(command: Command): void {
    const what = classOf(command);
    const looks = (this.looks.get(what) ?? 0) + 1;
    if (looks > LOOKS_MAX) return;
    this.looks.set(what, looks);
    for (const [, db, count] of String(this.ask(['INFO', 'keyspace'])[0]).matchAll(
      /^db(\d+):keys=(\d+),expires=[1-9]/gm,
    )) {
      if (Number(count) > KEYS_MAX) continue;
      const keys = [this.ask(['SELECT', db!], ['KEYS', '*'])[1]].flat().map(String).sort();
      const endsMs = this.ask(['SELECT', db!], ...keys.map((key) => ['PEXPIRETIME', key])).slice(1);
      for (const [at, endMs] of endsMs.entries()) {
        const name = `${db} ${keys[at]} ${endMs}`;
        const inUs = Number(endMs) * MS - this.host.unixUs();
        if (inUs > 0 && !this.known.has(name)) this.host.expires(inUs);
        this.known.add(name);
      }
    }
  }
}
