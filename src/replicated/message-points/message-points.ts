/**
 * The message points of one run. Some bugs need one message of one exchange to be lost or late, and a fault of a whole link
 * at a random time seldom brings that about. So this does for sends what src/system/faults/crash-points does for file calls.
 *
 * A site is a send together with its functions, the roles of both ends, its rough size and its position (sites.ts). A message
 * point is a site together with one fault: a reset of that connection just before or after the message, the loss of a
 * datagram, or a hold of the message and all that follows it (holds.ts). A recorded hit is a fault that names its site,
 * and waits for the `nth` pass of it. A sweep belongs to a step of a round (src/replicated/rounds/messages.ts). It chooses
 * points while the run goes on (sweep.ts), and injects a recorded hit for each.
 *
 * These rules always hold:
 *   - Only a run with such a fault or such a round watches its sends, because each costs a walk of the stack.
 *   - A hit does only what a real network can do, and a sweep chooses it only if the like fault of a link is allowed.
 *   - A hold is in force like any other network fault, and its packets are released whenever that fault ends.
 *   - In a search the hits are written into the plan, which then gives the same run without the table of tries. A round of
 *     a scenario chooses its hits again in each run.
 *   - Only messages among the services, and between them and the clients' operations, are hit. Readings of states are not.
 */

import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { MESSAGE_FAULTS, type MessageFault, messageFaultOf, messageKey } from '../../plan/message-points.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import type { SendFate, SendInProgress, SendWatcher } from '../../programs/kernel/send-watcher.ts';
import type { Thread } from '../../programs/linux/tasks/tasks.ts';
import type { Us } from '../../sim/time.ts';
import { hasData } from '../clients/wire.ts';
import type { Cluster } from '../run/cluster.ts';
import { Holds } from './holds.ts';
import { Roles } from './roles.ts';
import { type SendSite, SendSites } from './sites.ts';
import type { Choice, Tries } from './sweep.ts';

const OF_CONNECTIONS: readonly MessageFault[] = ['reset-before', 'reset-after', 'hold'];
const OF_DATAGRAMS: readonly MessageFault[] = ['loss', 'hold'];
const FATES: Readonly<Record<MessageFault, SendFate>> = {
  'reset-before': 'lost',
  'reset-after': 'last',
  hold: 'sent',
  loss: 'lost',
};
const SHOWN_FUNCTIONS = 3;

export interface Sweep {
  /** The label of its round, before which the plan lists its hits. */
  readonly round: string;
  /** Comes at the moment at which it begins. */
  readonly trigger: Trigger;
  readonly hits: number;
  readonly choose: Choice;
  isAimedAt(send: SendInProgress): boolean;
  allows(site: string, fault: MessageFault): boolean;
  nextHit(): Pick<FaultPlan, 'label' | 'round' | 'purpose'>;
  holdUs(): Us;
}

interface Armed {
  readonly strike: Strike;
  passes: number;
}

const faultsAt = ({ connection }: SendInProgress) => (connection === undefined ? OF_DATAGRAMS : OF_CONNECTIONS);

export class MessagePoints implements SendWatcher {
  readonly tries: Tries;
  private readonly engine: Engine;
  private readonly roles: Roles;
  private readonly threadOf: (send: SendInProgress) => Thread | undefined;
  private readonly sites: SendSites;
  private readonly held: Holds;
  /** By label. */
  private readonly armed = new Map<string, Armed>();
  /** The hits that sweeps have chosen, with the labels of their rounds. */
  private readonly chosen: { readonly round: string; readonly hit: FaultPlan }[] = [];
  /** `passes` are by sender and site. */
  private sweeping: { readonly sweep: Sweep; readonly passes: Map<string, number>; hits: number } | undefined;

  constructor(cluster: Cluster, threadOf: MessagePoints['threadOf']) {
    const { engine } = cluster.run;
    const { messageTries = {} } = engine.plan;
    const ascending = Object.values(messageTries).sort((one, other) => one - other);
    this.engine = engine;
    this.roles = new Roles(cluster);
    this.threadOf = threadOf;
    this.sites = new SendSites();
    this.held = new Holds(engine);
    this.tries = {
      of: (point) => (messageTries[point] ?? 0) + factsIn(engine.world).countOf('hitSends', { point }),
      usual: ascending[ascending.length >> 1] ?? 0,
    };
    engine.world.network.taps.push({
      onSend() {},
      onDeliver: (from, to, message) => {
        const { leader, elections } = this.roles;
        if (from === leader && hasData(message) && this.roles.isNode(to)) this.held.onLeaderHeard(from, to, elections);
      },
    });
  }

  arm(strike: Strike): InjectionResult {
    const { label } = strike.fault;
    this.armed.set(label, { strike, passes: 0 });
    const end = (): void => {
      this.armed.delete(label);
      this.held.release(label);
    };
    return { kind: 'armed', endsItself: true, end };
  }

  /** It takes the place of the earlier one. */
  sweep(sweep: Sweep | undefined): void {
    this.sweeping = sweep && { sweep, passes: new Map(), hits: 0 };
  }

  holds(host: number, peer: number, packet: Packet): boolean {
    return this.held.take(host, peer, packet);
  }

  visit(send: SendInProgress): SendFate {
    const { roles, engine } = this;
    const { world, subject, nemesis } = engine;
    const { host, peer } = send;
    const now = host === peer || nemesis.hasStopped ? undefined : roles.at(host, peer);
    if (now === undefined) return 'sent';
    const site = this.sites.of(send, now, this.threadOf(send));
    // A hit would change nothing for a message that cannot arrive anyway.
    const isInVain = world.network.isCut(host, peer) || !world.machines[peer]!.isUp || this.held.has(send.connection);
    if (site === undefined || isInVain || subject.isBooting) return 'sent';
    const passes = factsIn(world).add('sites', { id: site.id, words: site.words });
    const strike = this.dueAt(send, site) ?? this.chooseAt(send, site, passes);
    return strike === undefined ? 'sent' : this.hit(strike, send, site, now.elections);
  }

  /** The plan that gives the same run without the search's table. */
  writtenInto(given: RunPlan): RunPlan {
    const { messageTries, ...plan } = given;
    if (messageTries === undefined) return given;
    const hitsOf = (label: string): FaultPlan[] =>
      this.chosen.flatMap(({ round, hit }) => (round === label ? hit : []));
    return { ...plan, faults: plan.faults.flatMap((fault) => [...hitsOf(fault.label), fault]) };
  }

  private dueAt(send: SendInProgress, site: SendSite): Strike | undefined {
    const here = [...this.armed.values()].filter(
      ({ strike }) => strike.choice('site') === site.id && strike.hosts.includes(send.host),
    );
    for (const armed of here) armed.passes++;
    const isDue = ({ strike, passes }: Armed): boolean =>
      passes >= strike.number('nth') && faultsAt(send).includes(messageFaultOf(strike.fault));
    return here.find(isDue)?.strike;
  }

  private chooseAt(send: SendInProgress, site: SendSite, passes: number): Strike | undefined {
    const { sweeping } = this;
    if (sweeping === undefined || sweeping.hits >= sweeping.sweep.hits) return undefined;
    const { sweep } = sweeping;
    const { world, nemesis } = this.engine;
    const key = `${send.host} ${site.id}`;
    const nth = (sweeping.passes.get(key) ?? 0) + 1;
    sweeping.passes.set(key, nth);
    const faults = faultsAt(send).filter((fault) => sweep.allows(site.id, fault));
    if (faults.length === 0 || !sweep.isAimedAt(send)) return undefined;
    const fault = sweep.choose({ site: site.id, faults, passes, passesOfCode: site.passesOfCode, nowUs: world.nowUs });
    if (fault === undefined) return undefined;
    const { kind, params } = MESSAGE_FAULTS[fault];
    // As a text, because shrinking would try to make a number smaller.
    const time = `${world.nowUs - nemesis.originUs}`;
    const hit: FaultPlan = {
      ...sweep.nextHit(),
      kind,
      trigger: sweep.trigger,
      target: { kind: 'hosts', hosts: [send.host] },
      durationUs: 0,
      params: { ...params, site: site.id, nth, time, ...(fault === 'hold' && { forUs: sweep.holdUs() }) },
    };
    sweeping.hits++;
    this.chosen.push({ round: sweep.round, hit });
    nemesis.inject(hit);
    return this.armed.get(hit.label)?.strike;
  }

  private hit(strike: Strike, send: SendInProgress, site: SendSite, elections: number): SendFate {
    const { world, nemesis } = this.engine;
    const { label, params } = strike.fault;
    const fault = messageFaultOf(strike.fault);
    const durationUs = fault === 'hold' ? strike.number('forUs') : 0;
    this.armed.delete(label);
    if (fault === 'hold') this.held.begin(label, send, elections, durationUs);
    else nemesis.mend(label);
    factsIn(world).add('hitSends', { point: messageKey(site.id, fault) });
    this.engine.disturbedUs = world.nowUs;
    // Explanations name the message that this run has hit, which may differ from that of the run that chose the hit.
    const functions = site.functions.slice(0, SHOWN_FUNCTIONS).join(' < ');
    const met = { ...params, to: world.machines[send.peer]!.name, functions, message: site.message };
    nemesis.noteFired({ ...strike.fault, durationUs, params: met }, [send.host, send.peer]);
    return FATES[fault];
  }
}
