import {
  type Attempt,
  compactionOf,
  itemsOf,
  type ListStep,
  type LogEntry,
  type WatchEvent,
  type WorkloadInput,
} from './attempt.ts';

const ITEMS_MAX = 6;

/** Of a long list it shows the first item, and three from `focus` on. */
function listText(items: readonly string[], focus = items.length): string {
  if (items.length <= ITEMS_MAX) return `[${items.join(', ')}]`;
  const from = Math.max(1, Math.min(focus, items.length - 3));
  const more = (count: number): string[] => (count > 0 ? [`${count} more`] : []);
  return `[${[items[0], ...more(from - 1), ...items.slice(from, from + 3), ...more(items.length - from - 3)].join(', ')}]`;
}

function stepText(step: ListStep, list: unknown): string {
  if (step.op === 'append') return `append ${step.value} to ${step.key}`;
  return Array.isArray(list) ? `read ${step.key} = ${listText(list)}` : `read ${step.key}`;
}

/** An operation of a workload in a few words. */
export function inputText(input: WorkloadInput, output?: unknown): string {
  return requestText(input, output) + ('partition' in input ? ` in partition ${input.partition}` : '');
}

function requestText(input: WorkloadInput, output: unknown): string {
  switch (input.op) {
    case 'get':
    case 'delete':
      return `${input.op} ${input.key}`;
    case 'put':
    case 'lease':
      return `${input.op} ${input.key} = ${input.value}`;
    case 'renew':
      return `renew ${input.key ?? `as ${input.owner}`}`;
    case 'commit':
      return `commit offset ${input.offset}`;
    case 'committed':
      return 'read the committed offset';
    case 'trim':
      return `trim before offset ${input.before}`;
    case 'watch':
      return `open watch ${input.watcher} from ${input.from}`;
    case 'poll':
      return `poll watch ${input.watcher} at ${input.from}`;
    case 'unwatch':
      return `close watch ${input.watcher}`;
    case 'fill':
      return `fill with ${input.count} writes`;
    case 'cas':
      return `cas ${input.key} from ${input.from} to ${input.to}`;
    case 'append':
    case 'add':
      return `${input.op} ${input.value}`;
    case 'read':
      return `read from offset ${input.from}`;
    case 'list':
    case 'dump':
      return input.op;
    case 'acquire':
    case 'release':
      return `${input.op} as ${input.owner}`;
    case 'transact':
      return `transaction (${input.steps.map((step, at) => stepText(step, (output as unknown[])?.[at])).join('; ')})`;
    case 'action':
      return `the action ${input.name}`;
  }
}

export function changeText({ key, value }: WatchEvent): string {
  return value === null ? `delete ${key}` : `put ${key} = ${value}`;
}

function itemText(item: LogEntry | WatchEvent, { input }: Attempt): string {
  return input.op === 'read' || 'offset' in item
    ? `${(item as LogEntry).offset}: ${item.value}`
    : `${item.revision}: ${changeText(item)}`;
}

/** A reader must see the place at which the offsets or revisions go back. */
function itemsText(attempt: Attempt): string {
  const items = itemsOf(attempt);
  const positions = items.map((item) => ('offset' in item ? item.offset : item.revision));
  const turn = positions.findIndex((position, at) => position > (positions[at + 1] ?? Infinity));
  const texts = items.map((item) => itemText(item, attempt));
  return listText(texts, turn < 0 ? items.length : turn);
}

/** A label leaves out the auxiliary words. */
function outcomeWords(attempt: Attempt): [words: string, auxiliary?: string] {
  const { input, outcome, output } = attempt;
  if (outcome !== 'ok') return outcome === 'unknown' ? ['unknown outcome', 'has an '] : ['not done', 'is reported as '];
  if (input.op === 'transact') return ['commits'];
  if (input.op === 'list') return [`returns ${listText(output as string[])}`];
  if (input.op === 'dump') return [`returns ${(output as unknown[]).length} items`];
  if (compactionOf(attempt) !== undefined) return [`reports that history before ${compactionOf(attempt)} is compacted`];
  if (Array.isArray(output)) return [`returns ${itemsText(attempt)}`];
  if (output === null && input.op !== 'get' && input.op !== 'committed') return ['acknowledged', 'is '];
  if ('key' in input && typeof output === 'number') return [`acknowledged with revision ${output}`, 'is '];
  return input.op === 'append' ? [`acknowledged with offset ${output}`, 'is '] : [`returns ${output}`];
}

function outcomeText(attempt: Attempt): string {
  const [words, auxiliary = ''] = outcomeWords(attempt);
  return auxiliary + words;
}

/** The request and its outcome, for a drawing. */
export function attemptLabel(attempt: Attempt<unknown>): string[] {
  const { input, output, node } = attempt;
  if (node === undefined) return [attemptText(attempt)];
  return [`${inputText(input as WorkloadInput, output)} on ${node}`, outcomeWords(attempt as Attempt)[0]];
}

/** An operation and how it ended. One without a node was recorded by a user's own client, so it may have any form. */
export function attemptText(attempt: Attempt<unknown>): string {
  const { input, output, node, outcome } = attempt;
  if (node !== undefined)
    return `${inputText(input as WorkloadInput, output)} on ${node} ${outcomeText(attempt as Attempt)}`;
  return `${JSON.stringify(input)} ${outcome === 'ok' ? `returns ${JSON.stringify(output)}` : 'has an unknown outcome'}`;
}
