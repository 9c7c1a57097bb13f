/** The last step of a round. Peers hide what a node has got wrong until it leads, or until its copy is the only one. */
import type { Machine } from '../../sim/host/machine.ts';
import { changesMembers } from '../../system/definition/hosts.ts';
import { act, canAct } from './actions.ts';
import { CUT, KILL, POWER_LOSS } from './levels.ts';
import { readKeys, write } from './requests.ts';
import { catchUpTest } from './returning.ts';
import type { Round, Waiting } from './round.ts';

export function* prove(round: Round, node: Machine): Waiting {
  const { proof, restart, members, actionName, transfer } = round.params;
  const canElect = round.kinds.includes(CUT) || canAct(round, transfer);
  const mayLead = canElect && round.present.includes(node) && round.cluster.states?.hasElected === true;
  const mustLead = mayLead && proof === 'lead';
  // A restart repairs what is wrong only in memory, so the node proves itself on both sides of it.
  // What it has got wrong about the members shows only when it leads.
  if (mustLead ? restart === 'yes' : mayLead && (members === 'changed' || changesMembers(actionName))) {
    yield* proveLead(round, node);
    if (!(yield* allFollow(round))) return;
  } else if (restart === 'yes' && proof !== 'quorum') yield* readKeys(round, node);

  const group = round.cluster.members.activeGroups.find((each) => each.includes(node));
  round.reach('restart', restart === 'no');
  if (proof === 'quorum' && group !== undefined) return yield* proveQuorum(round, node, group);
  if (restart === 'yes') {
    restartNode(round, node);
    yield* awaitStart(round, node);
  }
  yield* mustLead ? proveLead(round, node) : readKeys(round, node);
  round.reach('proof', proof === 'converge');
}

/** If they do not, the check after the round must see that before a further fault cures it. */
export function* allFollow(round: Round): Waiting<boolean> {
  const { cluster, timings } = round;
  const { states, members } = cluster;
  if (states === undefined) return true;
  const { committed } = states;
  // Some systems pass a commit on only with the next write.
  yield* write(round, 2);
  const agree = (): boolean => !states.disagreement(members.voters, committed + 1) && cluster.ending.votersAgree;
  return yield* round.until(agree, timings.electionUs);
}

/** The others may lose power with it, and then cannot repair it from their memory. */
function restartNode(round: Round, node: Machine): void {
  const kind = round.pick([KILL, POWER_LOSS, POWER_LOSS].filter((each) => round.kinds.includes(each)));
  const nodes = new Set([node, ...(round.draw.chance(1, 2) ? round.present : [])]);
  round.reach('restart', round.hasHit(kind === KILL ? round.kill(node) : round.losePower([...nodes])));
}

function* awaitStart(round: Round, node: Machine): Waiting {
  const hasNumbers = round.cluster.states?.has('commit_number') === true;
  yield* round.until(catchUpTest(round, node, hasNumbers ? 0 : -1), round.timings.recoveryUs);
  yield* round.awaitLeader();
}

/** Cuts these nodes off. The result brings them back. */
export function takeAway(round: Round, nodes: readonly Machine[]): () => void {
  const labels = nodes.map((node) => round.cut(node));
  for (const node of nodes) round.absent.add(node);
  return () => {
    round.end(...labels);
    round.absent.clear();
  };
}

/** The node gets a few chances to be elected. */
export function* makeLeader(round: Round, node: Machine): Waiting {
  const { params, timings } = round;
  for (let tries = round.present.length; tries > 0; tries--) {
    yield* round.awaitLeader();
    const old = round.leader;
    if (old === undefined || old === node) break;
    if (canAct(round, params.transfer)) {
      yield* act(round, params.transfer, node);
      yield* round.until(() => round.leader === node, timings.electionUs / 3);
    } else {
      const bringBack = takeAway(round, [old]);
      yield* round.awaitLeader();
      // The old leader is then behind, and cannot win the next election.
      if (round.leader !== node) yield* write(round, 1);
      bringBack();
    }
  }
}

function* proveLead(round: Round, node: Machine): Waiting {
  yield* makeLeader(round, node);
  round.reach('proof', round.params.proof === 'lead' && round.leader === node);
  yield* readKeys(round, node);
  yield* write(round, 2);
}

/** Neither half of an even number of voters is a quorum, and both get a write. */
function* splitInHalves(round: Round, node: Machine, others: readonly Machine[]): Waiting {
  const { timings } = round;
  const halves = [[node, ...others.slice(0, others.length >> 1)], others.slice(others.length >> 1)];
  const old = round.leader ?? node;
  const apart = round.inject(CUT, halves[0]!, { shape: 'symmetric' });
  yield* write(round, 1, old, timings.writesUs(1));
  const hasRival = yield* round.until(() => (round.leader ?? old) !== old, timings.electionUs / 2);
  const rival = hasRival ? round.leader : halves.find((half) => !half.includes(old))![0];
  yield* write(round, 1, rival, timings.writesUs(1));
  round.end(apart);
  yield* round.awaitLeader();
}

/** The node is needed for some writes. Then the nodes that have missed them take the place of the others that have them. */
function* proveQuorum(round: Round, node: Machine, group: readonly Machine[]): Waiting {
  const { draw, params } = round;
  const shuffled = draw.shuffle(group.filter((each) => each !== node));
  yield* round.awaitLeader();
  if (group.length % 2 === 0) yield* splitInHalves(round, node, shuffled);
  const others = shuffled.toSorted((one, other) => Number(one === round.leader) - Number(other === round.leader));
  const minority = others.length >> 1;
  const bringBack = takeAway(round, others.slice(0, minority));
  yield* readKeys(round, node);
  // An answer that does not wait for its sync shows only if the sync takes longer than the answer.
  const isSlow = params.restart === 'yes' && draw.chance(2, 3);
  const slow = isSlow ? round.injectStrong('disk.slow', node) : '';
  round.reach('proof', (yield* write(round, draw.int(1, 3))) && round.kinds.includes(CUT));
  round.clients.script.chooseKeys?.('fresh');
  if (params.restart === 'yes') restartNode(round, node);
  round.end(slow);
  bringBack();
  const bringBackRest = takeAway(round, others.slice(others.length - minority));
  yield* params.restart === 'yes' ? awaitStart(round, node) : round.awaitLeader();
  yield* readKeys(round, round.leader ?? node);
  yield* write(round, 1);
  bringBackRest();
}
