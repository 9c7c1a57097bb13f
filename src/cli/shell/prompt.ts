import { createInterface, type Interface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { formatTime } from '../../platform/shell/text/dates.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { complete } from '../../scenarios/operator/completion.ts';
import { isIncomplete, Terminal } from '../../scenarios/operator/terminal.ts';
import type { Visit } from '../../scenarios/running/visit.ts';
import { SECOND } from '../../sim/time.ts';
import { printable } from '../terminal/output.ts';
import { News } from './news.ts';

/** Handed in so that tests can hand in others. */
export interface Streams {
  readonly stdin: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  readonly stdout: NodeJS.WritableStream;
}

/** Real time for each virtual second of a command: what has no end can then be read, and stopped, before the run is over. */
const PAUSE_MS = 25;

/** A prompt with history and completion. Virtual time passes only while a command runs. */
export class Prompt {
  private readonly visit: Visit;
  private readonly terminal: Terminal<unknown>;
  private readonly lines: Interface;
  private readonly out: TextOutput;
  /** Lines of a command that is not complete yet. */
  private begun: string[] = [];
  /** A prompt wipes its line, so output that has not ended one gets the end. */
  private isLineOpen = false;
  private isClosed = false;

  constructor(visit: Visit, host: string, hosts: readonly string[], out: TextOutput, { stdin, stdout }: Streams) {
    this.visit = visit;
    this.out = out;
    this.terminal = new Terminal(visit.shells, host, (text, descriptor) => {
      out[descriptor === 1 ? 'stdout' : 'stderr'](text);
      this.isLineOpen = !text.endsWith('\n');
    });
    const completer = (line: string): [string[], string] => {
      const { shell } = this.terminal;
      return shell === undefined ? [[], line] : complete(visit.shells, shell, hosts, line);
    };
    this.lines = createInterface({ input: stdin, output: stdout, terminal: true, historySize: 1_000, completer });
    this.lines.on('SIGINT', () => this.interrupt());
    this.lines.on('close', () => {
      this.isClosed = true;
    });
    const { scenario, seed } = visit.engine.plan;
    out.stdout(
      `${scenario}, seed ${seed}. Hosts: ${hosts.join(' ')}. Firing: ${visit.firing.join(' ') || 'nothing'}.\n`,
    );
    out.stdout('Time stands still at the prompt. Tab completes, Ctrl-C interrupts, exit leaves.\n');
  }

  /** Until `exit` or the end of the input; answers the last exit code. */
  async run(): Promise<number> {
    const news = new News(this.visit.engine, this.out);
    try {
      news.tell();
      this.ask();
      for await (const line of this.lines) {
        this.begun.push(line);
        if (!isIncomplete(this.begun.join('\n')) && !(await this.enter(this.begun.splice(0).join('\n'))))
          return news.exhausted();
        news.tell();
        if (this.terminal.shell === undefined) return this.terminal.code;
        this.ask();
      }
      this.out.stdout('exit\n');
      return this.terminal.code;
    } finally {
      this.lines.close();
    }
  }

  /** Runs a command to its end; false when the run ended first. */
  private async enter(text: string): Promise<boolean> {
    const { terminal } = this;
    const { shells, engine } = this.visit;
    terminal.enter(text);
    while (shells.pass(() => !terminal.isBusy, engine.world.nowUs + SECOND)) {
      if (!terminal.isBusy) return true;
      await pause(PAUSE_MS);
      if (this.isClosed) terminal.interrupt();
    }
    return false;
  }

  private ask(): void {
    const { shell } = this.terminal;
    if (shell === undefined || this.isClosed) return;
    if (this.isLineOpen) this.out.stdout('\n');
    this.isLineOpen = false;
    const place = `root@${shell.host.name.split('.')[0]}:${shell.directory.replace(/^\/root(?=\/|$)/, '~')}`;
    this.lines.setPrompt(
      this.begun.length > 0 ? '> ' : printable(`${formatTime('%T', shell.host.wallMs())} ${place}# `),
    );
    this.lines.prompt(true);
  }

  private interrupt(): void {
    this.lines.write(null, { ctrl: true, name: 'e' });
    this.out.stdout('^C\n');
    const { isBusy } = this.terminal;
    this.terminal.interrupt();
    if (isBusy) return;
    this.begun = [];
    this.lines.write(null, { ctrl: true, name: 'u' });
    this.ask();
  }
}
