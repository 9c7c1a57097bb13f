/** With `state: 'hook'`, each node writes a line of JSON whenever its state changes. */

import { attempt } from '../../plan/attempt.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import { STATE_VARIABLE, type StateWriter } from '../../programs/kernel/state-file.ts';
import { cut } from '../../report/explain/words.ts';
import type { CodeStack } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import type { ProgramFaults } from '../../system/faults/program-faults.ts';
import type { Cluster } from '../run/cluster.ts';
import { checkedState } from '../states/state-shape.ts';
import type { NodeStates } from '../states/states.ts';

const SHOWN_MAX = 200;
const REMEDY = 'write one JSON object on each line, with the fields of docs/reference/state-rules.md';

type Fields = Readonly<Record<string, unknown>>;

/** The lines of one process. */
interface Source {
  readonly writer: StateWriter;
  life: number;
  lines: number;
  fields: Fields;
}

/** A line keeps the fields that it leaves out, and null removes one. Only for `vote` is null a value. */
function merged(earlier: Fields, line: Fields): Fields {
  const { matches, ...lasting } = earlier;
  // Matches belong to one leadership, and a node need not clear them when that ends.
  const keepsMatches = ['role', 'term'].every((field) => (line[field] ?? earlier[field]) === earlier[field]);
  const all = Object.entries({ ...(keepsMatches ? earlier : lasting), ...line });
  return Object.fromEntries(all.filter(([field, value]) => value !== null || field === 'vote'));
}

/** Adds a line to the fields of its process. A text says what is wrong with the line. */
export function stateAfter(
  source: { fields: Fields },
  text: string,
  names: readonly string[],
): NodeState | null | string {
  const line: unknown = attempt(() => JSON.parse(text), undefined);
  if (line === undefined) return 'it is not JSON';
  if (typeof line !== 'object' || Array.isArray(line)) return 'it is neither an object nor null';
  source.fields = line === null ? {} : merged(source.fields, line as Fields);
  return line === null ? null : checkedState(source.fields, names);
}

export class StateHook {
  private readonly cluster: Cluster;
  private readonly states: NodeStates;
  private readonly sources = new Map<number, Source>();
  private lives = 0;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.states = cluster.states!;
  }

  /** To be called before any program starts. */
  start(faults: ProgramFaults): void {
    const { world } = this.cluster.run.engine;
    const { afterEvent } = world;
    faults.onStateLine = (host, writer, ...line) => {
      this.take(host, writer, ...line);
      faults.afterStateLine?.(host, writer);
    };
    world.afterEvent = (host) => {
      this.afterEvent(host);
      afterEvent?.(host);
    };
    for (const node of this.cluster.members.quorumGroup)
      this.states.lose(node, `it has written no line to the file that ${STATE_VARIABLE} names`);
  }

  /** Forgets the state of a process that has ended. */
  private afterEvent(host: number): void {
    if (this.sources.get(host)?.writer.isAlive !== false) return;
    this.sources.delete(host);
    this.states.lose(this.nodeOn(host)!, 'it has written no line since its process ended');
  }

  private take(host: number, writer: StateWriter, text: string, stack: () => CodeStack): void {
    const node = this.nodeOn(host);
    if (node === undefined || !writer.isAlive) return;
    if (this.sources.get(host)?.writer !== writer)
      this.sources.set(host, { writer, life: ++this.lives, lines: 0, fields: {} });
    const source = this.sources.get(host)!;
    source.lines++;
    const state = stateAfter(source, text, this.states.names);
    if (state === null) source.life = ++this.lives;
    if (typeof state === 'string') this.reject(node, source, state, text);
    else if (state === null) this.states.lose(node, 'its last line was null');
    else {
      this.states.accept(node, source.life, state, { stack });
      this.cluster.claims.check(host);
    }
  }

  private reject({ name }: Machine, { lines }: Source, problem: string, text: string): void {
    const place = `state of ${name}, line ${lines} of its process (seed ${this.cluster.run.engine.plan.seed})`;
    const message = `${place}: ${cut(masked(problem), SHOWN_MAX)}; the line was ${cut(masked(text), SHOWN_MAX)}`;
    this.cluster.evidence.abandon(new UserError(message, REMEDY, { code: 'wrong-answer' }));
  }

  private nodeOn(host: number): Machine | undefined {
    return this.cluster.members.quorumGroup.find(({ id }) => id === host);
  }
}
