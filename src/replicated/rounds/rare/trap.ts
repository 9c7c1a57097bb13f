/**
 * A round that waits for a rare step. Many bugs need a fault inside one such step, as in the install of a snapshot. The
 * round's levels only lead there. When a node passes the place that the round names, the round's own faults end, and a
 * reaction takes over.
 *
 * These rules always hold:
 *   - The plan has the place, the pass and the reaction, so a replay needs no table, and shrinking resets them like levels.
 *   - Until the place is passed, the run is that of the same round without it.
 *   - A step counts as met only if the reaction's fault has taken effect.
 *   - No code here knows the name of any function. The places come from survey.ts.
 *
 * Read places.ts and survey.ts first, and reactions.ts and pending-election.ts next. src/replicated/search/rare-runs.ts plans these rounds.
 */
import { factsIn } from '../../../plan/facts/fact-log.ts';
import { shortName } from '../../../plan/own-code.ts';
import type { Reaction } from '../../../plan/rare-steps.ts';
import { endMessageFaults } from '../messages.ts';
import { allFollow, prove } from '../proofs.ts';
import type { Round, Waiting } from '../round.ts';
import { type Pass, reactionsAtCall, reactionsAtFunction, watchPlaces } from './places.ts';
import { type Hit, holdCall, react } from './reactions.ts';

/** Plays `course` until the place is passed. */
export function* withTrap(round: Round, course: Waiting): Waiting {
  const { step, nth } = round.params;
  const reaction = round.params.reaction as Reaction;
  const facts = factsIn(round.engine.world);
  let passes = 0;
  let hit: Hit | undefined;
  const stop = watchPlaces(round, step, (pass) => {
    if (hit === undefined && ++passes >= nth && isAllowedAt(round, pass)) hit = begin(round, pass, reaction);
    else if (hit === undefined || hit.rival !== undefined || pass.host === hit.node.id || reaction !== 'overtake')
      return false;
    else hit.rival = round.engine.world.machines[pass.host];
    pass.thread?.process.job.steps?.reachesFailpoint(shortName(step));
    round.wake();
    return true;
  });
  round.closers.push(stop);
  facts.add('stepFaults', { outcome: 'missed', reaction, place: step });
  while (hit === undefined && !course.next().done) yield;
  if (hit === undefined) return;

  if (reaction !== 'overtake') stop();
  abandon(round, hit);
  // A failure may end the run in the middle of the reaction.
  const onMet = (): void => {
    facts.add('stepFaults', { outcome: 'missed', reaction, place: step }, -1);
    for (const outcome of ['met', 'open'] as const) facts.add('stepFaults', { outcome, reaction, place: step });
  };
  round.beginStep('reaction');
  yield* react(round, reaction, hit, onMet);
  stop();
  round.end(...round.labels);
  round.absent.clear();
  yield* round.awaitLeader();
  // A further fault would often cure a stall, so a node that still lags goes straight to the check.
  const hasProof = round.params.proof !== 'converge' || round.params.restart === 'yes';
  round.beginStep('proof');
  if (hasProof && (yield* allFollow(round))) yield* prove(round, hit.node);
}

function isAllowedAt({ kinds, params }: Round, { call }: Pass): boolean {
  const reactions = call === undefined ? reactionsAtFunction(kinds, true) : reactionsAtCall(kinds, call);
  return reactions.some((each) => each === params.reaction);
}

/** A call begins in the very event in which it is passed, so it must be held at once. */
function begin(round: Round, { host, call }: Pass, reaction: Reaction): Hit {
  const node = round.engine.world.machines[host]!;
  return { node, held: call && holdCall(round, node, reaction === 'hold-error'), rival: undefined };
}

function abandon(round: Round, { held }: Hit): void {
  const { states } = round.cluster;
  round.onPacket = undefined;
  round.outlasting.clear();
  round.end(...round.labels.filter((label) => label !== held));
  endMessageFaults(round);
  round.absent.clear();
  round.clients.pace.calm();
  round.clients.isWorking = false;
  round.clients.script.chooseKeys?.('fresh');
  if (states !== undefined) states.haste = 1;
}
