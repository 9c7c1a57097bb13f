import { withoutTime } from '../../../plan/line-kinds.ts';
import { type ClientOperation, numberedText } from '../../clients/history.ts';
import { instantText } from '../../duration.ts';
import { cell, cellText, fitLine, type Line, shortNames, type Tone } from '../line.ts';
import type { RowMatch } from '../match.ts';
import { contradictingRows } from '../recording/contradiction.ts';
import type { Recording } from '../recording/recording.ts';
import { printedIn } from '../recording/row-text.ts';
import { FLAG, ROW_KINDS, type RowKind } from '../recording/words.ts';
import { nameCells } from './names.ts';

const TONES: Partial<Readonly<Record<RowKind, Tone>>> = {
  fault: 'bad',
  crash: 'bad',
  finding: 'bad',
  alert: 'warn',
  drop: 'warn',
  operator: 'title',
  command: 'title',
  timer: 'quiet',
  disk: 'quiet',
};

/** Part of the lines that stands above the present one. */
const ABOVE = 0.6;

/** The log around a row: what caused an event first, what it did indented below it. `>` marks the row itself. */
export function logLines(run: Recording, row: number, filter: RowMatch | null, height: number, width: number): Line[] {
  const isOutput = filter?.isOutput === true;
  const answers = contradictingRows(run);
  const lineAt = (at: number): Line =>
    isOutput ? outputLine(run, at, at === row, answers.get(at)) : logLine(run, at, at === row, width);
  const own = lineAt(row);
  // A printed line is often wider than the screen, so the chosen one is shown whole.
  const present = isOutput ? unfolded(own, Math.ceil(height / 2), width) : [own];
  const room = height - present.length;
  const before = near(run, row, -1, filter, room);
  const after = near(run, row, 1, filter, room - Math.min(Math.floor(room * ABOVE), before.length));
  const kept = before.slice(0, room - after.length).reverse();
  return [...kept.map(lineAt), ...present, ...after.map(lineAt)].map((line) => fitLine(line, width));
}

function unfolded([part]: Line, height: number, width: number): Line[] {
  const { text, tone } = part!;
  const length = Math.min(height, Math.ceil(text.length / width));
  return Array.from({ length }, (_, at) => [
    { text: text.slice(at * width, at === length - 1 ? undefined : (at + 1) * width), tone },
  ]);
}

function near(run: Recording, row: number, direction: 1 | -1, filter: RowMatch | null, count: number): number[] {
  const found: number[] = [];
  const accepts = filter?.accepts ?? (() => true);
  for (let at = row; found.length < count;) {
    at = run.find(at, direction, accepts);
    if (at < 0) break;
    found.push(at);
  }
  return found;
}

function logLine(run: Recording, row: number, here: boolean, width: number): Line {
  const { atUs, host, kind, text, flags } = run.row(row);
  const word = ROW_KINDS[kind] ?? 'note';
  const cause = (flags & FLAG.event) !== 0;
  const wide = width >= 60;
  const name = host < 0 ? '-' : (run.layout.parts.hosts[host]?.name ?? '');
  const time = wide ? cell(instantText(atUs), 11, 'right') : cell(instantText(atUs), 10, 'right');
  const where = wide ? cell(name, nameCells(run, 10, width)) : cell(shortNames(name), 5);
  const tone = TONES[word] ?? 'plain';
  const said = `${cell(word, 8)} ${cause ? '' : '  '}${cellText(wide ? text : shortNames(text))}`;
  return [{ text: `${here ? '>' : ' '}${time} ${where} ${said}`, tone: here ? 'cursor' : tone }];
}

/** As `replay --logs` prints it, but without a program's own time stamp, for which a screen has no room. */
function outputLine(run: Recording, row: number, here: boolean, answer: ClientOperation | undefined): Line {
  const { atUs, host, kind, text } = run.row(row);
  const { hosts, serverCount } = run.layout.parts;
  const word = ROW_KINDS[kind] ?? 'note';
  const nameOf = (id: number | string): string => hosts[Number(id)]?.name ?? '';
  const nameWidth = Math.max(...hosts.slice(0, serverCount).map(({ name }) => name.length));
  const printed = word === 'log' ? printedIn(text) : undefined;
  const named =
    word === 'fault' ? `fault ${text.replace(/hosts? ([\d, ]+)$/, (_, ids) => ids.replace(/\d+/g, nameOf))}` : text;
  const said = printed === undefined ? `* ${named}` : `| ${withoutTime(printed)}`;
  const head = `${here ? '>' : ' '}${cell(instantText(atUs), 11, 'right')} ${cellText(nameOf(host)).padEnd(nameWidth)}`;
  if (answer !== undefined)
    return [{ text: `${head} ${cellText(numberedText(answer))}`, tone: here ? 'cursor' : 'bad' }];
  return [{ text: `${head} ${cellText(said)}`, tone: here ? 'cursor' : (TONES[word] ?? 'plain') }];
}
