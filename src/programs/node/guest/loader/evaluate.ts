import { allows, sources } from './files.ts';
import { evaluating } from './kept.ts';
import { type Cell, type ModuleRecord, SourceRecord, type ValueRecord } from './records.ts';

/** The order in which linked modules run: ECMAScript's "Cyclic Module Records", with cycles and top-level `await`. */

/** Only the order of its values matters, so it need not start again with each life. */
let waitsBegun = 0;

/** Runs a module after all that it imports. Returns a promise if a top-level `await` delays its end. */
export function evaluate(record: ModuleRecord): Promise<void> | undefined {
  const stack: SourceRecord[] = [];
  try {
    visit(record, stack, 0);
  } catch (error) {
    for (const each of stack) Object.assign(each, { state: 'done', failure: { error }, waitsSince: 0 });
    throw error;
  }
  if (!(record instanceof SourceRecord)) return undefined;
  const root = record.cycleRoot;
  if (root.failure !== null) throw root.failure.error;
  return root.waitsSince === 0 ? undefined : (root.finished ??= Promise.withResolvers()).promise;
}

function visit(record: ModuleRecord, stack: SourceRecord[], first: number): number {
  if (!(record instanceof SourceRecord)) {
    (record as ValueRecord).load();
    record.hasRun();
    return first;
  }
  if (record.failure !== null) throw record.failure.error;
  if (record.state === 'done') record.hasRun();
  if (record.state !== 'linked') return first;
  record.state = 'running';
  record.index = record.lowest = first;
  stack.push(record);
  let next = first + 1;
  for (const requested of record.requested) {
    next = visit(requested, stack, next);
    if (requested instanceof SourceRecord) dependOn(record, requested);
  }
  if (record.lowest < record.index && !record.file.isInstalled && !sources.isStrict) bindInCycle(record);
  if (record.pending > 0 || record.linkage.awaits) record.waitsSince = ++waitsBegun;
  if (record.pending === 0) run(record);
  while (record.lowest === record.index && record.state === 'running') {
    const member = stack.pop()!;
    member.state = member.waitsSince === 0 ? 'done' : 'waiting';
    member.cycleRoot = record;
  }
  return next;
}

/** In a bundle, a variable of a module that has not run yet is undefined. In Node it throws, which a `try` may expect. */
function bindInCycle(record: SourceRecord): void {
  const tolerant = (cell: Cell) => (): unknown => {
    try {
      return cell();
    } catch {
      return void allows('cycle');
    }
  };
  record.bind(record.imported.map((cell, at) => (record.linkage.imports[at]!.isTried ? cell : tolerant(cell))));
}

function dependOn(record: SourceRecord, requested: SourceRecord): void {
  const isInCycle = requested.state === 'running';
  const awaited = isInCycle ? requested : requested.cycleRoot;
  if (isInCycle) record.lowest = Math.min(record.lowest, requested.lowest);
  if (awaited.failure !== null) throw awaited.failure.error;
  if (awaited.waitsSince === 0) return;
  record.pending++;
  awaited.waiters.push(record);
}

function run(record: SourceRecord): void {
  const step = evaluating(record.file, () => record.body.next());
  if (record.linkage.awaits)
    (step as Promise<unknown>).then(
      () => succeed(record),
      (error) => fail(record, error),
    );
  else record.hasRun();
}

function finish(record: SourceRecord): void {
  record.state = 'done';
  record.waitsSince = 0;
  record.finished?.resolve();
}

function succeed(record: SourceRecord): void {
  if (record.state === 'done') return;
  record.hasRun();
  finish(record);
  const ready = gatherReady(record, []).sort((left, right) => left.waitsSince - right.waitsSince);
  for (const each of ready) {
    if (each.state === 'done') continue;
    try {
      run(each);
      if (!each.linkage.awaits) finish(each);
    } catch (error) {
      fail(each, error);
    }
  }
}

function gatherReady(record: SourceRecord, ready: SourceRecord[]): SourceRecord[] {
  for (const waiter of record.waiters) {
    if (waiter.failure !== null || waiter.cycleRoot.failure !== null || --waiter.pending > 0) continue;
    ready.push(waiter);
    if (!waiter.linkage.awaits) gatherReady(waiter, ready);
  }
  return ready;
}

function fail(record: SourceRecord, error: unknown): void {
  if (record.state === 'done') return;
  Object.assign(record, { state: 'done', failure: { error }, waitsSince: 0 });
  record.finished?.reject(error);
  for (const waiter of record.waiters) fail(waiter, error);
}
