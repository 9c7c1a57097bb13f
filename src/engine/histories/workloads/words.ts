import {
  type Attempt,
  compactionOf,
  type Delivery,
  isOwn,
  itemsOf,
  type ListStep,
  type LogEntry,
  levelOf,
  type WatchEvent,
  type WorkloadInput,
} from './attempt.ts';

const ITEMS_MAX = 6;
const JSON_LENGTH_MAX = 120;

/** The keys and values that an anomaly is about. A shortened text keeps them, and leaves out the rest. */
type Conflict = ReadonlySet<string>;

const NO_CONFLICT: ReadonlySet<string> = new Set();

const mentions = (text: string, conflict: Conflict): boolean =>
  conflict.size > 0 && text.split(/[^\w.-]+/).some((word) => conflict.has(word));

/** What its text names, what a list holds twice, and the first values in which two lists of one key differ. */
export function conflictOf(text: string, attempts: readonly Attempt<unknown>[]): Conflict {
  const lists = attempts.flatMap(({ input, output, outcome, node }) => {
    const { op, steps = [] } = Object(input) as { op?: string; steps?: readonly ListStep[] };
    if (outcome !== 'ok' || op !== 'transact' || node === undefined) return [];
    return steps.flatMap(({ op, key }, at) => (op === 'read' ? { key, values: (output as string[][])[at]! } : []));
  });
  const odd = lists.flatMap(({ key, values }) => {
    const peers = lists.filter((other) => other.key === key);
    const seen = new Set<string>();
    return [
      values.find((value) => seen.size === seen.add(value).size),
      values.find((value, at) => peers.some((other) => (other.values[at] ?? value) !== value)),
    ];
  });
  return new Set([...(text.match(/\b[a-z]+\d+\b/gi) ?? []), ...odd.filter((value) => value !== undefined)]);
}

/** Of a long list it shows the first item, and those in conflict with the last, or else three from `focus` on. */
function listText(items: readonly string[], conflict: Conflict, focus = items.length): string {
  if (items.length <= ITEMS_MAX) return `[${items.join(', ')}]`;
  const from = Math.max(1, Math.min(focus, items.length - 3));
  const inConflict = [...items.keys()].filter((at) => mentions(items[at]!, conflict)).slice(0, ITEMS_MAX);
  const kept = inConflict.length > 0 ? [...inConflict, items.length - 1] : [from, from + 1, from + 2];
  return `[${shortened(items, [0, ...kept]).join(', ')}]`;
}

/** The items at these places, and the numbers of those between them. */
function shortened(items: readonly string[], places: readonly number[]): string[] {
  const sorted = [...new Set([...places, items.length])].sort((one, other) => one - other);
  return sorted.flatMap((place, at) => {
    const left = place - (sorted[at - 1] ?? -1) - 1;
    return [...(left > 0 ? [`${left} more`] : []), ...items.slice(place, place + 1)];
  });
}

function transactionText(steps: readonly ListStep[], output: unknown, conflict: Conflict): string {
  const texts = steps.map((step, at) => stepText(step, (output as unknown[])?.[at], conflict));
  const kept = [...texts.keys()].filter((at) => mentions(texts[at]!, conflict));
  return `transaction (${(kept.length > 0 ? shortened(texts, kept) : texts).join('; ')})`;
}

function stepText(step: ListStep, list: unknown, conflict: Conflict): string {
  if (step.op === 'append') return `append ${step.value} to ${step.key}`;
  return Array.isArray(list) ? `read ${step.key} = ${listText(list, conflict)}` : `read ${step.key}`;
}

/** It leaves out a field that only repeats the name of the operation. */
function jsonText(value: unknown, name?: string): string {
  const text = JSON.stringify(value ?? null, (key, each) =>
    /^(op|kind|type)$/i.test(key) && each === name ? undefined : each,
  );
  return text.length > JSON_LENGTH_MAX ? `${text.slice(0, JSON_LENGTH_MAX)}...` : text;
}

/** An operation of a workload in a few words. */
export function inputText(input: WorkloadInput, output?: unknown, conflict = NO_CONFLICT): string {
  const partition = 'partition' in input ? ` in partition ${input.partition}` : '';
  const level = levelOf(input) === undefined ? '' : ` at the level ${levelOf(input)}`;
  return requestText(input, output, conflict) + partition + level;
}

function requestText(input: WorkloadInput, output: unknown, conflict: Conflict): string {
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
    case 'enqueue':
      return `${input.op} ${input.value}`;
    case 'read':
      return `read from offset ${input.from}`;
    case 'acknowledge':
      return `acknowledge ${input.message}`;
    case 'list':
    case 'receive':
    case 'dump':
      return input.op;
    case 'acquire':
    case 'release':
      return `${input.op} as ${input.owner}`;
    case 'transact':
      return transactionText(input.steps, output, conflict);
    case 'write':
    case 'query':
      return `${'isRepeat' in input ? 'repeated ' : ''}${input.name} ${jsonText(input.input, input.name)}`;
    case 'action':
      return `the action ${input.name}${input.via === undefined ? '' : ` (sent to ${input.via})`}`;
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
function itemsText(attempt: Attempt, conflict: Conflict): string {
  const items = itemsOf(attempt);
  const positions = items.map((item) => ('offset' in item ? item.offset : item.revision));
  const turn = positions.findIndex((position, at) => position > (positions[at + 1] ?? Infinity));
  const texts = items.map((item) => itemText(item, attempt));
  return listText(texts, turn < 0 ? conflict : NO_CONFLICT, turn < 0 ? items.length : turn);
}

/** A label leaves out the auxiliary words. */
function outcomeWords(attempt: Attempt, conflict: Conflict): [words: string, auxiliary?: string] {
  const { input, outcome, output } = attempt;
  if (outcome !== 'ok') return outcome === 'unknown' ? ['unknown outcome', 'has an '] : ['not done', 'is reported as '];
  if (isOwn(input)) return [`returns ${jsonText(output)}`];
  if (input.op === 'receive') return [`returns ${(output as Delivery | null)?.value ?? 'nothing'}`];
  if (input.op === 'acknowledge') return [output === false ? 'refused' : 'confirmed', 'is '];
  if (input.op === 'transact') return ['commits'];
  if (input.op === 'list') return [`returns ${listText(output as string[], conflict)}`];
  if (input.op === 'dump') return [`returns ${(output as unknown[]).length} items`];
  if (compactionOf(attempt) !== undefined) return [`reports that history before ${compactionOf(attempt)} is compacted`];
  if (Array.isArray(output)) return [`returns ${itemsText(attempt, conflict)}`];
  if (output === null && input.op !== 'get' && input.op !== 'committed') return ['acknowledged', 'is '];
  if ('key' in input && typeof output === 'number') return [`acknowledged with revision ${output}`, 'is '];
  return input.op === 'append' ? [`acknowledged with offset ${output}`, 'is '] : [`returns ${output}`];
}

/** The request and its outcome, for a drawing. */
export function attemptLabel(attempt: Attempt<unknown>, conflict = NO_CONFLICT): string[] {
  const { input, output, node } = attempt;
  if (node === undefined) return [attemptText(attempt)];
  return [
    `${inputText(input as WorkloadInput, output, conflict)} on ${node}`,
    outcomeWords(attempt as Attempt, conflict)[0],
  ];
}

/** An operation and how it ended. One without a node was recorded by a user's own client, so it may have any form. */
export function attemptText(attempt: Attempt<unknown>, conflict = NO_CONFLICT): string {
  const { input, output, node, outcome } = attempt;
  if (node === undefined)
    return `${JSON.stringify(input)} ${outcome === 'ok' ? `returns ${JSON.stringify(output)}` : 'has an unknown outcome'}`;
  const [words, auxiliary = ''] = outcomeWords(attempt as Attempt, conflict);
  // An operation without an answer is known by its whole text.
  return `${inputText(input as WorkloadInput, output, outcome === 'ok' ? conflict : NO_CONFLICT)} on ${node} ${auxiliary}${words}`;
}
