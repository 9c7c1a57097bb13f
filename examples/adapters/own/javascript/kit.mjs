// Makes an adapter for the workload "own" from a description, and is the same for every system.
import { createHash } from 'node:crypto';

/**
 * An operation that was sent. Only `check` gets the fields after `output`.
 * @template Op, Reply
 * @typedef {{ name: string, input: Op, output: Reply, outcome?: 'ok' | 'not-done' | 'unknown', callUs?: number, returnUs?: number | null, final?: boolean }} Event
 */

/**
 * All that a write may be chosen from.
 * @template Op, Reply
 * @typedef {object} Generator
 * @property {(count: number) => number} below A number from 0 to `count - 1`.
 * @property {string} token No other write of the run has it.
 * @property {Event<Op, Reply>[]} recent Acknowledged writes, the newest first.
 * @property {(name: string) => Event<Op, Reply> | undefined} pick One of the recent writes of this name.
 */

/**
 * Operations, replies and states are values of JSON. It may also have the `state`, `dump` and `actions` of any adapter.
 * @template Op, Reply, State
 * @typedef {object} Workload
 * @property {(op: Op, request: { node: string, signal: AbortSignal }) => Promise<Reply>} perform Sends an operation to one node.
 * @property {(error: any) => boolean} notDone Whether an error means that the operation certainly had no effect.
 * @property {Record<string, (from: Generator<Op, Reply>) => Op | undefined>} writes Each returns nothing if it makes no sense now.
 * @property {Record<string, Op[]>} reads Together they should show all data.
 * @property {State} initial
 * @property {(state: State, op: Op, got: Reply | undefined) => { state: State, reply: Reply }[]} step What a correct system may do. It may change its state.
 * @property {Op[]} [setup] These are sent in this order, before all other operations.
 * @property {boolean} [idempotent] Whether a write that contains its token has no further effect when it is sent again, and gets its first reply.
 * @property {number[]} [timeoutsMs] The times after which something that a write has made expires.
 * @property {(op: Op) => string} [partition] Operations of different partitions never influence each other, and each has its own state.
 * @property {(history: Event<Op, Reply>[]) => { name: string, text: string, operations: number[] } | undefined} [check] Gets the whole history so far.
 */

function generatorOf({ seed, token, recent }) {
  let drawn = 0;
  const below = (count) => createHash('sha256').update(`${seed} ${drawn++}`).digest().readUInt32LE() % count;
  function pick(name) {
    const named = recent.filter((each) => each.name === name);
    return named[below(named.length)];
  }
  return { below, token, recent, pick };
}

/**
 * @template Op, Reply, State
 * @param {Workload<Op, Reply, State>} workload
 */
export function adapterOf(workload) {
  const { perform, writes, reads, initial, step, setup, idempotent, timeoutsMs, partition, check, ...rest } = workload;
  const send = (request) => perform(request.input, request);
  return {
    ...rest,
    describe: () => ({ initial, setup, writes: Object.keys(writes), reads, idempotent, timeoutsMs }),
    generate: (request) => writes[request.name](generatorOf(request)),
    step: ({ state, input, output }) => step(state, input, output),
    partition: partition && (({ input }) => partition(input)),
    check: check && (({ history }) => check(history)),
    write: send,
    query: send,
  };
}
