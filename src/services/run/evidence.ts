import type { Engine } from '../../engine/engine.ts';
import { NEVER_RETURNED, type Operation } from '../../engine/histories/sequential-model.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { checkHistory } from '../check.ts';
import type { Definition, Fail, Outcome, World } from '../definition.ts';
import { Exposure } from './exposure.ts';

/** Real time for an async `atEnd`. It is below the time after which a campaign takes a worker for hung. */
const AT_END_MS = 15_000;

/** What a run leaves for the user's checks, and the way from those to findings. */
export class Evidence {
  readonly history: Operation<unknown, unknown>[] = [];
  readonly exposure = new Exposure();
  isUndecided = false;
  /** Why the run cannot go on, and has no verdict. */
  mistake: UserError | null = null;
  private readonly engine: Engine;
  private readonly lines: string[][] = [];
  private sequence = 0;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  print(host: number, line: string): void {
    (this.lines[host] ??= []).push(line);
  }

  logs(host: number): string[] {
    return [...(this.lines[host] ?? [])];
  }

  invoke(host: number, input: unknown): (output: unknown) => void {
    const operation = { input, output: undefined as unknown, callSeq: this.sequence++, returnSeq: NEVER_RETURNED };
    const span = { startUs: this.engine.world.nowUs, endUs: null as number | null };
    this.history.push(operation);
    this.exposure.note(operation, span);
    return (output) => {
      span.endUs = this.engine.world.nowUs;
      operation.output = output ?? null;
      operation.returnSeq = this.sequence++;
      this.engine.returns(host);
    };
  }

  abandon(mistake: UserError): void {
    this.mistake ??= mistake;
    this.engine.failed = true;
  }

  failing(property: string): Fail {
    const plain = (value: unknown) =>
      typeof value === 'string' || Number.isFinite(value) ? (value as string | number) : String(JSON.stringify(value));
    return (name, details = {}) => {
      const entries = typeof details === 'object' ? Object.entries(details ?? {}) : [['detail', details]];
      this.engine.report(
        property,
        String(name),
        Object.fromEntries(entries.map(([key, value]) => [key, plain(value)])),
      );
    };
  }

  machine(name: string): Machine {
    const { world } = this.engine;
    const machine = world.machine(name);
    if (machine === null)
      throw new UserError(
        `the system has no host ${name}`,
        `name one of ${world.machines.map((each) => each.name).join(', ')}`,
      );
    return machine;
  }

  /** Runs a check of the user's: what it throws is a failure. */
  judge(name: string, fail: Fail, check: () => unknown): void {
    try {
      const result = check();
      if (!(result instanceof Promise)) return;
      result.catch(() => {});
      throw new UserError(
        `${name} returns a promise, and a run cannot wait`,
        'make it synchronous; put code that queries a service under `auditors`',
      );
    } catch (error) {
      thrown(name, fail, error);
    }
  }

  view(nameOnDisk: (file: string) => string): World {
    const { engine } = this;
    const durableBytes: World['durableBytes'] = (host, file) => {
      const { disk } = this.machine(host);
      const size = disk.durableSizeBytes(nameOnDisk(file));
      return size < 0 ? null : disk.peekDurable(nameOnDisk(file), 0, size);
    };
    return {
      get nowUs() {
        return engine.world.nowUs;
      },
      history: this.history,
      logs: (host) => this.logs(this.machine(host).id),
      durableBytes,
      durable: (host, file) => Buffer.from(durableBytes(host, file) ?? []).toString(),
    };
  }

  /** Whether `atEnd` is content with the present state. What it finds is not reported. */
  passesAtEnd(definition: Definition<unknown>, world: World): boolean {
    let passes = true;
    const judging = this.atEnd(definition, world, () => void (passes = false));
    judging?.catch(() => {});
    return passes && judging === undefined;
  }

  /** Returns a promise only where `atEnd` does. */
  atEnd(definition: Definition<unknown>, world: World, fail = this.failing('INV-AT-END')): Promise<void> | undefined {
    const outcome: Outcome = {
      ...world,
      fail,
      touched: (subject: string | object, host?: string) => {
        const [request, name] = typeof subject === 'string' ? [undefined, subject] : [subject ?? {}, host];
        return this.exposure.touched(request, name === undefined ? undefined : this.machine(name).id);
      },
      check: (history, model) => {
        if (this.history.length === 0)
          throw new UserError(
            'the history is empty, so checking it proves nothing',
            "record the clients' requests with operation()",
          );
        const checked = checkHistory(history, model);
        this.isUndecided ||= checked.verdict === 'unknown';
        if (checked.verdict === 'illegal')
          fail('not linearizable', { input: checked.operation.input, output: checked.operation.output });
      },
    };
    let returned: unknown;
    this.judge('atEnd', fail, () => void (returned = definition.atEnd?.(outcome)));
    if (typeof Object(returned).then !== 'function') return undefined;
    return inTime(returned).catch((error) => thrown('atEnd', fail, error));
  }
}

function thrown(name: string, fail: Fail, error: unknown): void {
  if (isUserError(error)) throw error;
  fail(`${name} throws`, { error: String(error).replace(/\s+/g, ' ') });
}

async function inTime(promise: unknown): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise((_, reject) => {
    const remedy = 'simulated time stands still in atEnd: put code that queries a service under `auditors`';
    const giveUp = () => reject(new UserError(`atEnd has not ended after ${AT_END_MS / 1_000} s`, remedy));
    if (!isDebugged()) timer = setTimeout(giveUp, AT_END_MS);
  });
  await Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

export function isDebugged(): boolean {
  return process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined;
}
