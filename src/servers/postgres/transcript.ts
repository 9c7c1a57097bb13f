/** What a migration has made PostgreSQL do, as plain data that another process can repeat without the migration program. */
import { hash } from 'node:crypto';
import type { Backend, Clock, Identity, Order, Report } from './backend.ts';
import type { Engine } from './engine.ts';
import type { Login } from './names.ts';

/** Backends are numbered in the order of their connections. */
export type Call =
  | { readonly kind: 'connect'; readonly identity: Identity }
  | { readonly kind: 'turn'; readonly backend: number; readonly order: Order; readonly answer: string }
  | { readonly kind: 'crash' };

/** All that a migration leaves behind: in the real server, and in what firedrill knows of it. */
export interface Transcript {
  readonly calls: readonly Call[];
  readonly clock: Clock;
  readonly used: readonly string[];
  readonly created: readonly Partial<Login>[];
}

const answerOf = ({ output, ...rest }: Report): string =>
  hash('sha1', hash('sha1', output) + JSON.stringify(rest), 'base64');

/** The engine for a run without faults. It adds all that the run does with it to `calls`. */
export function transcribed(engine: Engine, calls: Call[]): Engine {
  let count = 0;
  const crash = (): void => {
    calls.push({ kind: 'crash' });
    engine.crash();
  };
  const connect = (identity: Identity): Backend => {
    const [real, backend] = [engine.connect(identity), count++];
    calls.push({ kind: 'connect', identity });
    return {
      turn(given, doing) {
        const order = given.input === undefined ? given : { ...given, input: Buffer.from(given.input) };
        const report = real.turn(order, doing);
        calls.push({ kind: 'turn', backend, order, answer: answerOf(report) });
        return report;
      },
    };
  };
  return Object.create(engine, { connect: { value: connect }, crash: { value: crash } });
}

/** False as soon as the server answers differently than it did, as it may after an extension was upgraded. */
export function repeat(engine: Engine, calls: readonly Call[]): boolean {
  const backends: Backend[] = [];
  for (const call of calls) {
    if (call.kind === 'connect') backends.push(engine.connect(call.identity));
    else if (call.kind === 'crash') engine.crash();
    else if (answerOf(backends[call.backend]!.turn(call.order, () => 'a cached migration')) !== call.answer)
      return false;
  }
  return true;
}
