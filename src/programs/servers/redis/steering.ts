import { hash } from 'node:crypto';
import type { Access, SteeredStatement } from '../data.ts';
import type { ServerHost } from '../server.ts';
import type { Command } from './commands.ts';
import type { Response } from './conversation.ts';
import { patternOf } from './data.ts';
import { commandText, replyText } from './words.ts';

const SETUP = /^(HELLO|AUTH|SELECT|CLIENT|PING|INFO|SCRIPT|COMMAND|CONFIG|QUIT|[PS]?(UN)?SUBSCRIBE)$/;

/** Runs actions in their order. Each says when the next one may begin. */
class Line {
  private readonly waiting: ((next: () => void) => void)[] = [];

  add(action: (next: () => void) => void): void {
    if (this.waiting.push(action) === 1) this.begin();
  }

  private begin(): void {
    this.waiting[0]?.(() => {
      this.waiting.shift();
      this.begin();
    });
  }
}

/** A script has one shape, whether it comes as text or as its digest. */
function shapeOf({ name, words }: Command): string {
  if (!name.startsWith('EVAL')) return `${name} ${patternOf(words[1] ?? '')}`.trim();
  const sha = name.startsWith('EVALSHA') ? words[1] : hash('sha1', Buffer.from(words[1] ?? '', 'latin1'));
  return `EVAL ${sha?.slice(0, 8)} ${Number(words[2]) > 0 ? patternOf(words[3] ?? '') : ''}`.trim();
}

/**
 * Stops one connection before its commands and before their replies, for the search for races. Commands that arrive
 * together count as one statement, because the real server also runs them without a pause.
 */
export class Steering {
  private readonly host: ServerHost;
  private readonly client: string;
  private readonly accessOf: (commands: readonly Command[]) => Access;
  private readonly cut: () => void;
  private readonly requests = new Line();
  private readonly replies = new Line();
  /** By their last command. */
  private readonly running = new Map<Command, SteeredStatement>();

  constructor(host: ServerHost, client: string, accessOf: (commands: readonly Command[]) => Access, cut: () => void) {
    this.host = host;
    this.client = client;
    this.accessOf = accessOf;
    this.cut = cut;
  }

  before(commands: readonly Command[], run: () => void): void {
    const statement = this.statementOf(commands);
    this.pass(this.requests, 'before', statement, () => {
      const last = commands.at(-1)!;
      if (statement !== undefined) this.running.set(last, statement);
      run();
      if (statement !== undefined && this.running.has(last)) statement.hasWaited = true;
    });
  }

  after({ command, bytes }: Response, send: () => void): void {
    const statement = command === null ? undefined : this.running.get(command);
    if (statement !== undefined) {
      this.running.delete(command!);
      statement.outcome = this.host.isRecording ? replyText(bytes) : '';
    }
    this.pass(this.replies, 'after', statement, send);
  }

  private pass(
    line: Line,
    when: 'before' | 'after',
    statement: SteeredStatement | undefined,
    action: () => void,
  ): void {
    line.add((next) => {
      const then = (first: () => void) => (): void => {
        first();
        next();
      };
      if (statement === undefined) then(action)();
      else this.host.stop({ when, statement, go: then(action), cut: then(this.cut) });
    });
  }

  private statementOf(all: readonly Command[]): SteeredStatement | undefined {
    const commands = all.filter(({ name }) => !SETUP.test(name));
    if (commands.length === 0) return undefined;
    let access: Access | undefined;
    return {
      session: this,
      client: this.client,
      shape: [...new Set(commands.map(shapeOf))].join('; '),
      kind: 'work',
      isInTransaction: false,
      site: commands[0]!.site,
      text: () => commands.map(commandText).join('; '),
      access: () => (access ??= this.accessOf(commands)),
      hasWaited: false,
      leavesIdle: true,
      outcome: '',
    };
  }
}
