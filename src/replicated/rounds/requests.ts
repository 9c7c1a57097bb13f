/** What the clients do in a round. They send nothing else, because further writes would hide much of the harm. */
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Client } from '../clients/client.ts';
import { hasData } from '../clients/wire.ts';
import { atAnyLevel } from '../workloads/read-levels.ts';
import type { Steps } from '../workloads/script.ts';
import { CUT } from './levels.ts';
import type { Round, Waiting } from './round.ts';

/** More writes than this are shared among all clients. */
const WRITES_OF_ONE = 10;
const LOOK_MS = 2;
const SHORT_ATTEMPTS = 3;

export const shortTimeoutUs = ({ timings }: Round): Us => 2 * timings.writesUs(1);

/** The clients that hear answers, with the least busy first. */
function freeClients({ clients, absent }: Round): Client[] {
  const loadOf = ({ isIdle, tasks, open }: Client): number => tasks.length + (isIdle ? 0 : 1) + (open ? 1 : 0);
  const hearing = clients.active.filter(({ machine }) => !absent.has(machine));
  return (hearing.length > 0 ? hearing : clients.active).toSorted((one, other) => loadOf(one) - loadOf(other));
}

/** The result says whether the client has done these steps. */
function assign(round: Round, client: Client, steps: () => Steps): () => boolean {
  let isDone = false;
  function* task(): Steps {
    if (!round.isOver) yield* steps();
    isDone = true;
    round.wake();
  }
  client.tasks.push(task());
  return () => isDone;
}

/** The wanted node if clients may ask it, or else the leader, or else a node that is not away. */
function serverFor(round: Round, client: Client, wanted = round.leader): Machine {
  const { members } = round.cluster;
  if (wanted !== undefined && members.asked.includes(wanted)) return wanted;
  const there = members.asked.filter((node) => !round.absent.has(node) && members.absenceOf(node) === undefined);
  // A client turns to another node after each failure, and so finds one that serves.
  return there.includes(client.node) || there.length === 0 ? client.node : client.draw.pick(there);
}

/** Returns at the last answer, and says whether all were acknowledged in time. */
export function* write(round: Round, count: number, via?: Machine, forUs?: Us): Waiting<boolean> {
  const { pace, script, values } = round.clients;
  const { timings } = round;
  if (count === 0 || (via === undefined && !round.hasQuorum)) return count === 0;
  const isBurst = count > WRITES_OF_ONE;
  // The adapter chooses the values of `fill` itself.
  const fills = isBurst && round.definition.workload!.fill === true && !values.enlargesNew;
  let isWanted = true;
  pace.calm();
  pace.burst(count);
  for (const client of freeClients(round).slice(0, isBurst ? Infinity : 1))
    assign(round, client, function* () {
      // A node that has just lost its leader may never answer, so the first attempts are short.
      for (let turn = 1; isWanted && pace.isBursting; turn++) {
        client.node = serverFor(round, client, via);
        if (turn <= SHORT_ATTEMPTS && kindOf(round.clients.workload).hasData)
          client.nextTimeoutMs = Math.ceil((turn * shortTimeoutUs(round)) / MS);
        yield* pace.burstTurn(script, client.draw, fills);
        client.nextTimeoutMs = undefined;
      }
    });
  const usualUs = timings.electionUs + Math.min(timings.faultUs, timings.writesUs(count));
  const isDone = yield* round.until(() => !pace.isBursting, forUs ?? usualUs);
  isWanted = false;
  pace.calm();
  return isDone;
}

/** The clients hardly wait for answers, so a leader that is cut off gets many entries before it steps down. */
export function* flood(round: Round, node: Machine, count: number): Waiting<boolean> {
  const clients = freeClients(round);
  const timeoutMs = 8;
  let left = count;
  const tasks = clients.map((client) =>
    assign(round, client, function* () {
      while (!round.isOver && left-- > 0) {
        client.node = serverFor(round, client, node);
        client.nextTimeoutMs = timeoutMs;
        yield* round.clients.script.write(client.draw);
      }
    }),
  );
  const isSent = (): boolean => left <= 0 && tasks.some((isDone) => isDone());
  const wasSent = yield* round.until(isSent, round.timings.writesUs(1) + count * timeoutMs * MS);
  left = 0;
  return wasSent;
}

/**
 * One client waits for its answer while the node is away. The node must not take another entry at the same place in the log
 * for this write. The round needs the other clients.
 */
export function* writePatiently(round: Round, node: Machine): Waiting {
  const [client, ...others] = freeClients(round);
  if (others.length < 2) return;
  let isSent = false;
  assign(round, client!, function* () {
    client!.node = serverFor(round, client!, node);
    client!.nextTimeoutMs = Math.ceil(Math.min(round.timings.faultUs, round.engine.subject.restUsMax / 2) / MS);
    isSent = true;
    yield* round.clients.script.write(client!.draw);
  });
  yield* round.until(() => isSent, round.timings.writesUs(1));
}

/** Lets a client open its connection and its session with one write, run `between`, and then send a second write. */
function* secondWrite(round: Round, client: Client, node: Machine | undefined, between: Waiting): Waiting<boolean> {
  const { script } = round.clients;
  let [isReady, mayGoOn] = [false, false];
  assign(round, client, function* () {
    client.node = serverFor(round, client, node);
    yield* script.write(client.draw);
    // The news of that write must not be taken for the second.
    yield 20;
    if (mayGoOn) return;
    isReady = true;
    while (!mayGoOn && !round.isOver) yield LOOK_MS;
    client.node = serverFor(round, client, node);
    yield* script.write(client.draw);
  });
  yield* round.until(() => isReady, round.timings.electionUs);
  yield* between;
  mayGoOn = true;
  return isReady;
}

/**
 * Sends a write to a node, and returns when a peer has heard of it and begins to answer. A follower that does not pass
 * writes on gets one from its leader instead. `before` runs just before the write.
 */
export function* writeInFlight(round: Round, node: Machine, before: Waiting = round.sleep(0)): Waiting<boolean> {
  const client = freeClients(round)[0]!;
  if (!(yield* secondWrite(round, client, node, before))) return false;
  const informed = new Set<number>();
  let server = -1;
  let isInFlight = false;
  round.onPacket = (event, from, to, message) => {
    if (!hasData(message) || from === to || isInFlight) return;
    if (event === 'delivered' && from === client.machine.id) {
      server = to;
      informed.clear();
    } else if (event === 'delivered' && from === server && round.isNode(to)) informed.add(to);
    else if (event === 'sent' && to === server && informed.has(from) && [from, to].includes(node.id)) {
      isInFlight = client.open !== undefined;
      round.wake();
    }
  };
  if (!(yield* round.until(() => isInFlight, round.timings.writesUs(1)))) {
    assign(round, client, function* () {
      client.node = serverFor(round, client);
      yield* round.clients.script.write(client.draw);
    });
    yield* round.until(() => isInFlight, round.timings.writesUs(1));
  }
  round.onPacket = undefined;
  return isInFlight;
}

/** A client's write arrives, but it hears no answer until the fault with the returned label ends. */
export function* loseAnswer(round: Round): Waiting<string> {
  const client = freeClients(round)[0]!;
  if (!(yield* secondWrite(round, client, undefined, round.sleep(0)))) return '';
  const label = round.inject(CUT, [client.machine], { shape: 'clients', direction: 'out' });
  round.absent.add(client.machine);
  yield* round.sleep(2 * (LOOK_MS * MS + round.timings.writeUs));
  return label;
}

export interface Reading {
  reads: number;
  isOver: boolean;
}

/** One client reads the newest write again and again. Other work of that client comes in between. */
export function keepReading(round: Round, reading: Reading, nodeOf: () => Machine | undefined, pauseMs: number): void {
  const client = freeClients(round)[0]!;
  function* read(): Steps {
    if (reading.isOver || round.isOver) return;
    const input = round.clients.script.readOf?.(round.clients.writes.at(-1)!);
    const node = nodeOf();
    if (input !== undefined && node !== undefined) {
      client.node = serverFor(round, client, node);
      // A read that has waited for long may rightly return old data.
      client.nextTimeoutMs = Math.ceil(shortTimeoutUs(round) / MS);
      reading.reads++;
      yield atAnyLevel(round.clients.workload, input, client.draw);
    }
    // Readers of logs and sets may lag, so there is less to see.
    const mayLag = kindOf(round.clients.workload).readersMayLag;
    yield mayLag ? 4 * pauseMs : pauseMs;
    client.tasks.push(read());
  }
  client.tasks.push(read());
}

/** Reads the keys in use, before a further write replaces them. Nothing replaces the entries of a log or a set. */
export function* readKeys(round: Round, node: Machine | undefined): Waiting {
  const { script, workload } = round.clients;
  const client = freeClients(round)[0]!;
  if (!kindOf(workload).overwrites || script.readAll === undefined) return;
  const isDone = assign(round, client, function* () {
    client.node = serverFor(round, client, node);
    client.nextTimeoutMs = Math.ceil(shortTimeoutUs(round) / MS);
    yield* script.readAll!(true);
  });
  yield* round.until(isDone, round.timings.electionUs);
}
