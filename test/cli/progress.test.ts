import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { during, openTasks, type Task } from '../../src/campaign/workers/tasks.ts';
import { canDraw, wantsColour } from '../../src/cli/terminal/output.ts';
import { Panel } from '../../src/cli/terminal/panel.ts';
import { displayOf, progressOn } from '../../src/cli/terminal/progress.ts';
import { tellWhileWaiting } from '../../src/cli/terminal/waiting.ts';
import { listen } from './kit.ts';

afterEach(() => void vi.useRealTimers());

/** A terminal that knows the few sequences of the panel. */
function terminal(rows = 24) {
  const lines = [''];
  let [row, column] = [0, 0];
  const write = (text: string): void => {
    for (const [token, count, order] of text.matchAll(/\p{Cc}\[\??(\d*)(\w)|./gsu)) {
      if (order === 'A') row -= Number(count);
      else if (order === 'J') lines.splice(row, Infinity, lines[row]!.slice(0, column));
      else if (token === '\r') column = 0;
      else if (token === '\n') [column, lines[row + 1], row] = [0, lines[row + 1] ?? '', row + 1];
      else if (order === undefined) lines[row] = lines[row]!.slice(0, column) + token + lines[row]!.slice(++column);
    }
  };
  const panel = new Panel(write, () => rows);
  const out = { ...listen(), terminal: true, panel, stderr: (text: string) => panel.printAbove(text, write) };
  return { out, lines };
}

const stateAt = (done: number) => ({ label: 'running', total: 600, done, latest: 'x' });

describe('a command that takes long', () => {
  function waiting(name: string | undefined) {
    // Other files interrupt commands in this process, whose tasks then never end.
    (openTasks() as Task[]).length = 0;
    vi.useFakeTimers();
    const display = {
      hasOwnProgress: false,
      lines: [] as string[],
      showRun: (line: string) => display.lines.push(line),
    };
    onTestFinished(tellWhileWaiting(name, display, () => {}));
    return display;
  }

  it('says within ten seconds what it does, also if it knows no end', () => {
    const { lines } = waiting('report');
    vi.advanceTimersByTime(7_000);
    expect(lines).toEqual([]);
    vi.advanceTimersByTime(3_000);
    expect(lines).toEqual(['still working on `report`, for 8 s so far; its end is not known yet']);
  });

  it('expects its end by its pace, or by its deadline if that comes first', async () => {
    const { lines } = waiting('confirm');
    await during('playing', { total: 5, untilMs: performance.now() + 100_000 }, async (advance) => {
      vi.advanceTimersByTime(8_000);
      advance();
      vi.advanceTimersByTime(18_000);
    });
    expect(lines).toEqual(
      ['at most 1 min 32 s', 'about 1 min', 'at most 1 min 18 s'].map((left) => `still playing, ${left} left`),
    );
  });

  it('says nothing beside its own progress, or while it may wait for a person', () => {
    const [own, interactive] = [Object.assign(waiting('fuzz'), { hasOwnProgress: true }), waiting(undefined)];
    vi.advanceTimersByTime(30_000);
    expect([own.lines, interactive.lines]).toEqual([[], []]);
  });
});

describe('progress', () => {
  it('gives a log at most one line a minute, of the command and of its slow runs together', () => {
    vi.useFakeTimers();
    const heard = listen();
    const progress = progressOn(heard, false);
    for (let second = 0; second < 150; second++) {
      if (second < 100) progress.show(stateAt(second));
      if (second % 5 === 4) displayOf(heard, false).showRun('still running y');
      vi.advanceTimersByTime(1_000);
    }
    expect(heard.err).toBe(
      'running 1/600: x\nrunning 62/600 (about 9 min left): x\nrunning 99/600 (about 8 min left): x; still running y\n',
    );
  });

  it('gives the log of a quick command no line', () => {
    vi.useFakeTimers();
    const heard = listen();
    const progress = progressOn(heard, false);
    for (const done of [0, 600]) progress.show(stateAt(done));
    progress.end();
    vi.advanceTimersByTime(5_000);
    expect(heard.err).toBe('');
  });

  it('is one panel on a terminal, below all that is printed meanwhile', () => {
    vi.useFakeTimers();
    const { out, lines } = terminal();
    const progress = progressOn(out, false);
    progress.show(stateAt(1));
    displayOf(out, false).showRun('still running y');
    out.stderr('a failure\n');
    displayOf(out, false).showRun('still running z');
    progress.show({ ...stateAt(150), left: 'about 3 min left' });
    const bar = `running [${'#'.repeat(7)}${'.'.repeat(23)}] 150/600 (about 3 min left) x`;
    expect(lines).toEqual(['a failure', bar, 'still running z']);
    vi.advanceTimersByTime(15_000);
    expect(lines).toEqual(['a failure', bar]);
    progress.end();
    expect(lines).toEqual(['a failure', '']);
  });

  it('is never higher than the terminal, and does not overwrite an unfinished line', () => {
    const { out, lines } = terminal(3);
    displayOf(out, false).show(['a', 'b\nc', 'd'], '');
    expect(lines).toEqual(['a', 'b']);
    out.stderr('Continue? ');
    displayOf(out, false).show(['e'], '');
    expect(lines).toEqual(['Continue? ']);
  });

  it('is not drawn with --json', () => {
    vi.useFakeTimers();
    const { out, lines } = terminal();
    progressOn(out, true).show(stateAt(1));
    vi.advanceTimersByTime(2_000);
    expect(lines).toEqual(['running 1/600: x', '']);
  });

  it.each([
    [{ isTTY: true, rows: 24, columns: 80 }, 'xterm', true],
    [{ isTTY: true, rows: 24, columns: 80 }, 'dumb', false],
    [{ isTTY: true, rows: 0, columns: 0 }, 'xterm', false],
    [{}, 'xterm', false],
  ])('is drawn on %j (%s): %s', (stream, term, drawn) => {
    expect(canDraw(stream, term)).toBe(drawn);
  });

  it.each([
    [{}, true, true],
    [{}, false, false],
    [{ NO_COLOR: '1' }, true, false],
    [{ NO_COLOR: '' }, true, true],
    [{ TERM: 'dumb' }, true, false],
    [{ TERM: 'xterm' }, true, true],
  ])('with %j and a terminal: %s, colours: %s', (variables, isTerminal, colours) => {
    expect(wantsColour(variables, isTerminal)).toBe(colours);
  });
});
