import type { Steps } from '../../../platform/host/tool.ts';
import { decode, encode, endOfReply, INCOMPLETE, type Reply, toBytes } from '../../../programs/servers/redis/resp.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { Link } from '../link.ts';
import type { Site } from '../site.ts';

/** A connection to a real Redis. Replies have one character for each byte. */
export class RedisClient {
  private readonly link: Link;
  private unread = '';

  static *open(site: Site, from: Machine, to: Machine, port: number, endUs: Us): Steps<RedisClient | string> {
    const link = yield* Link.open(site, from, to, port, endUs);
    return typeof link === 'string' ? link : new RedisClient(link);
  }

  private constructor(link: Link) {
    this.link = link;
  }

  /** Each word has one character for each byte. */
  send(...commands: readonly (readonly (string | number)[])[]): void {
    this.link.write(Buffer.from(commands.map(encode).join(''), 'latin1'));
  }

  /** The next reply as it came. Undefined when the connection is over, or when none comes by `endUs`. */
  *next(endUs: Us): Steps<string | undefined> {
    for (;;) {
      const end = endOfReply(this.unread, 0);
      if (end !== INCOMPLETE) {
        const reply = this.unread.slice(0, end);
        this.unread = this.unread.slice(end);
        return reply;
      }
      const bytes = yield* this.link.read(endUs);
      if (bytes === null) return undefined;
      this.unread += bytes.toString('latin1');
    }
  }

  *ask(words: readonly string[], endUs: Us): Steps<Reply | undefined> {
    this.send(words.map(toBytes));
    const reply = yield* this.next(endUs);
    return reply === undefined ? undefined : decode(reply);
  }

  close(): void {
    this.link.close();
  }
}
