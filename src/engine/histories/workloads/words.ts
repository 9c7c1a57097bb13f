import type { Attempt, ListStep, LogEntry, WorkloadInput } from './attempt.ts';

const ITEMS_MAX = 6;

function listText(items: readonly string[]): string {
  const shown = items.length > ITEMS_MAX ? [items[0], `${items.length - 4} more`, ...items.slice(-3)] : items;
  return `[${shown.join(', ')}]`;
}

function stepText(step: ListStep, list: unknown): string {
  if (step.op === 'append') return `append ${step.value} to ${step.key}`;
  return Array.isArray(list) ? `read ${step.key} = ${listText(list)}` : `read ${step.key}`;
}

/** An operation of a workload in a few words. */
export function inputText(input: WorkloadInput, output?: unknown): string {
  switch (input.op) {
    case 'get':
      return `get ${input.key}`;
    case 'put':
      return `put ${input.key} = ${input.value}`;
    case 'cas':
      return `cas ${input.key} from ${input.from} to ${input.to}`;
    case 'append':
    case 'add':
      return `${input.op} ${input.value}`;
    case 'read':
      return `read from offset ${input.from}`;
    case 'list':
      return 'list';
    case 'acquire':
    case 'release':
      return `${input.op} as ${input.owner}`;
    case 'transact':
      return `transaction (${input.steps.map((step, at) => stepText(step, (output as unknown[])?.[at])).join('; ')})`;
    case 'action':
      return `the action ${input.name}`;
  }
}

function outcomeText({ input, outcome, output }: Attempt): string {
  if (outcome !== 'ok') return outcome === 'unknown' ? 'has an unknown outcome' : 'is reported as not done';
  if (input.op === 'transact') return 'commits';
  if (input.op === 'list') return `returns ${listText(output as string[])}`;
  if (input.op === 'read')
    return `returns ${listText((output as LogEntry[]).map(({ offset, value }) => `${offset}: ${value}`))}`;
  if (output === null && input.op !== 'get') return 'is acknowledged';
  return input.op === 'append' ? `is acknowledged with offset ${output}` : `returns ${output}`;
}

/** An operation and how it ended. One without a node was recorded by a user's own client, so it may have any form. */
export function attemptText(attempt: Attempt<unknown>): string {
  const { input, output, node, outcome } = attempt;
  if (node !== undefined)
    return `${inputText(input as WorkloadInput, output)} on ${node} ${outcomeText(attempt as Attempt)}`;
  return `${JSON.stringify(input)} ${outcome === 'ok' ? `returns ${JSON.stringify(output)}` : 'has an unknown outcome'}`;
}
