/** Writes a history of our own format as Jepsen's events. */
import type { ListStep } from '../../engine/histories/workloads/attempt.ts';

// biome-ignore lint/suspicious/noExplicitAny: the fields depend on the model
type Line = any;

function edn(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  const pairs = Object.entries(value).map(
    ([key, each]) => `${/^[a-z][\w-]*$/i.test(key) ? `:${key}` : edn(key)} ${edn(each)}`,
  );
  return `{${pairs.join(', ')}}`;
}

/** `:f` and `:value` of an event. A key comes with its value, as `jepsen.independent` has it. */
function contentOf(line: Line, hasResult: boolean): string {
  const { op = 'call', name = op, key, value, from, to, owner, message, input, steps } = line;
  const result = hasResult ? line.result : null;
  const event = (f: string, shown: unknown): string =>
    `:f :${f}, :value ${edn(key === undefined ? shown : [key, shown])}`;
  // Jepsen's checkers would take any `:read` for a linearizable one.
  if (op === 'get' || op === 'list') return event(line.level === undefined ? 'read' : `read-${line.level}`, result);
  if (op === 'put' || op === 'delete') return event('write', value);
  if (op === 'cas') return event('cas', [from, to]);
  if (op !== 'transact')
    return event(name, input ?? value ?? from ?? owner ?? message) + (hasResult ? `, :result ${edn(result)}` : '');
  const micro = (steps as ListStep[]).map((step, at) =>
    step.op === 'read' ? `[:r ${edn(step.key)} ${edn(result?.[at])}]` : `[:append ${edn(step.key)} ${edn(step.value)}]`,
  );
  return `:f :txn, :value [${micro.join(' ')}]`;
}

function endingOf(line: Line): string {
  if (line.return === null) return 'info';
  return line.notDone || (['cas', 'acquire'].includes(line.op) && line.result === false) ? 'fail' : 'ok';
}

/** A process of Jepsen has one open operation at most, so a client that has another continues as a new process. */
export function historyEdn(lines: readonly Line[]): string {
  const latest = new Map<number, { readonly process: number; readonly until: number }>();
  let processes = 0;
  const events = lines
    .toSorted((one, other) => one.call - other.call)
    .flatMap((line) => {
      const before = latest.get(line.client);
      const process = before !== undefined && before.until < line.call ? before.process : processes++;
      const until = line.return ?? Number.MAX_SAFE_INTEGER;
      latest.set(line.client, { process, until });
      const text = (type: string): string => `:process ${process}, :type :${type}, ${contentOf(line, type === 'ok')}`;
      // Equal positions mean that two operations overlap, so calls go first.
      return [
        { at: line.call - 0.5, text: text('invoke') },
        { at: until, text: text(endingOf(line)) },
      ];
    });
  events.sort((one, other) => one.at - other.at);
  return events.map(({ text }, index) => `{:index ${index}, ${text}}\n`).join('');
}
