/** All progress of a command goes to one display: a panel on a terminal, and otherwise at most one line a minute. */
import { type CommandOutput, printable } from './output.ts';
import type { Panel } from './panel.ts';
import { type ProgressState, runLine, runLines } from './progress-text.ts';
import { timeLeftText } from './waiting.ts';

/** Where progress is shown. */
export interface Progress {
  show(state: ProgressState): void;
  /** Takes away what was drawn. */
  end(): void;
}

interface Display {
  readonly hasOwnProgress: boolean;
  /** How far the command is, as a panel and as the line of a log. */
  show(lines: readonly string[], line: string): void;
  /** How far a single slow run is, or other work that reports every few seconds. */
  showRun(line: string): void;
  end(): void;
}

/** Nobody waits longer for the first word of what is done. A quicker command needs no progress in its log. */
const SILENT_MS_MAX = 1_500;
const ESTIMATED_FROM_MS = 5_000;
const LINE_EVERY_MS = 60_000;
/** Such work reports at least every ten seconds, so it has ended if it is silent for longer. */
const RUN_SHOWN_MS = 12_000;

class PanelDisplay implements Display {
  private readonly panel: Panel;
  private lines: readonly string[] = [];
  private run: readonly string[] = [];
  private expiry: NodeJS.Timeout | undefined;

  constructor(panel: Panel) {
    this.panel = panel;
  }

  get hasOwnProgress(): boolean {
    return this.lines.length > 0;
  }

  show(lines: readonly string[]): void {
    this.lines = lines;
    this.panel.show([...lines, ...this.run].flatMap((line) => printable(line).split('\n')));
  }

  showRun(line: string): void {
    this.run = [line];
    this.show(this.lines);
    clearTimeout(this.expiry);
    this.expiry = setTimeout(() => this.forgetRun(this.lines), RUN_SHOWN_MS).unref();
  }

  end(): void {
    this.forgetRun([]);
  }

  private forgetRun(lines: readonly string[]): void {
    clearTimeout(this.expiry);
    this.run = [];
    this.show(lines);
  }
}

class LogDisplay implements Display {
  private readonly out: CommandOutput;
  private line = '';
  private dueMs: number | undefined;
  private first: NodeJS.Timeout | undefined;

  constructor(out: CommandOutput) {
    this.out = out;
  }

  get hasOwnProgress(): boolean {
    return this.line !== '';
  }

  show(_lines: readonly string[], line: string): void {
    this.line = line;
    if (this.dueMs === undefined) {
      this.dueMs = performance.now() + SILENT_MS_MAX;
      this.first = setTimeout(() => this.write(this.line), SILENT_MS_MAX);
    } else if (performance.now() >= this.dueMs) this.write(line);
  }

  /** The line also says how far the command is, because it takes the turn of a line about that. */
  showRun(line: string): void {
    if (performance.now() >= (this.dueMs ?? 0)) this.write(this.line ? `${this.line}; ${line}` : `firedrill: ${line}`);
  }

  end(): void {
    clearTimeout(this.first);
    this.line = '';
  }

  private write(line: string): void {
    clearTimeout(this.first);
    this.dueMs = performance.now() + LINE_EVERY_MS;
    this.out.stderr(`${line}\n`);
  }
}

const displays = new WeakMap<CommandOutput, Display>();

/** With `json` nothing is drawn: stdout is then read by a program, and its user watches a log. The first call decides. */
export function displayOf(out: CommandOutput, json: boolean): Display {
  if (!displays.has(out)) displays.set(out, out.panel && !json ? new PanelDisplay(out.panel) : new LogDisplay(out));
  return displays.get(out)!;
}

export function progressOn(out: CommandOutput, json: boolean): Progress {
  const display = displayOf(out, json);
  const beganMs = performance.now();
  const show = (given: ProgressState): void => {
    const isKnown = performance.now() - beganMs >= ESTIMATED_FROM_MS && given.done >= (given.atOnce ?? 1);
    const state = { left: isKnown ? timeLeftText({ ...given, beganMs }) : '', ...given };
    display.show(runLines(state), runLine(state));
  };
  return { show, end: () => display.end() };
}
