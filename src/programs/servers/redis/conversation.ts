import type { Us } from '../../../sim/time.ts';
import type { Site } from '../../kernel/calls.ts';
import { type Command, endsConversation } from './commands.ts';
import { endOfReply, INCOMPLETE, MALFORMED, readCommand } from './resp.ts';

/** A command with its bytes. `command` is null for bytes that only the server understands. */
export interface Request {
  readonly command: Command | null;
  readonly bytes: string;
}

/** A reply with the command that it answers. `command` is null for a message that nobody asked for. */
export interface Response {
  readonly command: Command | null;
  readonly bytes: string;
}

const SUBSCRIPTION = /^[PS]?(UN)?SUBSCRIBE$/;
/** The first word of a message or of a confirmation. In RESP 2 these look like any other array. */
const PUSH = /[*>]\d\r\n\$\d+\r\n([ps]?(?:message|subscribe|unsubscribe))\r\n/y;

/** Splits both directions of a connection into commands and replies, and pairs them. It never changes a byte. */
export class Conversation {
  /** The commands that the server has not answered, the oldest first. */
  readonly unanswered: Command[] = [];
  /** The bytes are passed on as they come, because they are replication or not RESP at all. */
  isOpaque: boolean;
  private isSubscriber = false;
  private request = '';
  private requestSite = '';
  private response = '';

  constructor(isOpaque: boolean) {
    this.isOpaque = isOpaque;
  }

  /** The commands that `bytes` complete. A command that arrives in pieces has the site of its first piece. */
  requests(bytes: string, sites: readonly Site[], sentUs: Us): Request[] {
    const text = this.request + bytes;
    const requests: Request[] = [];
    const before = this.request.length;
    let at = 0;
    while (at < text.length) {
      const words: string[] = [];
      if (at >= before) this.requestSite = sites.findLast(([offset]) => offset <= at - before)?.[1] ?? '';
      const end = this.isOpaque ? MALFORMED : readCommand(text, at, words);
      if (end === INCOMPLETE) break;
      const command = { name: words[0]?.toUpperCase() ?? '', words, site: this.requestSite, sentUs };
      const isCommand = end !== MALFORMED && words.length > 0;
      requests.push({ command: isCommand ? command : null, bytes: text.slice(at, end < 0 ? text.length : end) });
      if (end === MALFORMED || endsConversation(command)) this.isOpaque = true;
      at = end < 0 ? text.length : end;
    }
    this.request = text.slice(at);
    return requests;
  }

  /** The replies that `bytes` complete. */
  responses(bytes: string): Response[] {
    const text = this.response + bytes;
    const responses: Response[] = [];
    let at = 0;
    while (at < text.length) {
      const isRaw = this.isOpaque && this.unanswered.length === 0;
      const end = isRaw ? text.length : endOfReply(text, at);
      if (end === INCOMPLETE) break;
      const command = !isRaw && this.isAnswer(text, at) ? this.unanswered.shift()! : null;
      responses.push({ command, bytes: text.slice(at, end) });
      at = end;
    }
    this.response = text.slice(at);
    return responses;
  }

  /** A command has been given to the server. */
  expect(command: Command): void {
    if (!endsConversation(command)) this.unanswered.push(command);
  }

  private isAnswer(text: string, at: number): boolean {
    const name = this.unanswered[0]?.name;
    if (name === undefined) return false;
    if (name === 'RESET' && text[at] === '+') this.isSubscriber = false;
    else if (text[at] === '*' && SUBSCRIPTION.test(name)) this.isSubscriber = true;
    if (text[at] !== '>' && !this.isSubscriber) return true;
    PUSH.lastIndex = at;
    // SUBSCRIBE is confirmed once for each channel. The first confirmation counts as its answer.
    const pushed = PUSH.exec(text)?.[1];
    return pushed === undefined ? text[at] !== '>' : pushed.toUpperCase() === name;
  }
}
