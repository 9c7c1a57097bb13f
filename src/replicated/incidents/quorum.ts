import type { Engine } from '../../engine/engine.ts';
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import { inputText } from '../../engine/histories/workloads/words.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { WRITES_NEED_QUORUM } from '../../plan/facts/facts.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { switchHint } from '../checks/switches.ts';
import type { Cluster } from '../run/cluster.ts';
import { MARK, NEEDS_QUORUM, QUORUM_SERVES } from './terms.ts';

const READS = [
  'get',
  'read',
  'list',
  'query',
  'receive',
  'acknowledge',
  'committed',
  'dump',
  'watch',
  'poll',
  'unwatch',
];

/** The elections of the examples end within this time. */
const WITHOUT_WRITE_US = 5 * SECOND;

function hasMajority(nodes: readonly Machine[], of: readonly Machine[]): boolean {
  return 2 * of.filter((node) => nodes.includes(node)).length > of.length;
}

/** Checks the two promises about a quorum. The simulation's own hosts and links say whether there is one. */
export class QuorumChecks {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly checked: readonly string[];
  private readonly outageUsMax: Us;
  private readonly isOnDuty: (host: number) => boolean;
  /** Since when no majority of the voters can have exchanged a message. */
  private lostUs: Us = Infinity;
  /** The last time at which a write was acknowledged, or at which none could be demanded. */
  private excusedUs: Us = 0;
  private attemptsSeen = 0;
  private losses = 0;

  /** `isOnDuty` is false for a host that is up while its node is not, as a pod between two containers is. */
  constructor(
    engine: Engine,
    cluster: Cluster,
    outageUsMax: Us,
    checked: readonly string[],
    isOnDuty: (host: number) => boolean,
  ) {
    this.isOnDuty = isOnDuty;
    this.checked = checked;
    this.engine = engine;
    this.cluster = cluster;
    this.outageUsMax = outageUsMax;
  }

  /** Nodes that run and reach each other are no quorum if they have lost their data. That shows as a long outage. */
  get isLost(): boolean {
    const writtenUs = this.cluster.clients!.writes.at(-1)?.returnUs ?? 0;
    return !this.mayHaveQuorum() || this.engine.world.nowUs - writtenUs > WITHOUT_WRITE_US;
  }

  /** To be called whenever a host or a link may have changed. */
  update(): void {
    const { world, nemesis } = this.engine;
    const { history, lastError, areHeldBack } = this.cluster.clients!;
    for (; this.attemptsSeen < history.length; this.attemptsSeen++) {
      const { callUs, input, node } = history[this.attemptsSeen]!;
      if (callUs > this.lostUs && !READS.includes(input.op) && world.machine(node!)!.isUp)
        world.mark(MARK.noQuorum, -1);
    }
    if (this.mayHaveQuorum()) this.lostUs = Infinity;
    else if (this.lostUs === Infinity) this.onLoss();
    if (nemesis.firstFiredUs < 0 || areHeldBack || !this.hasHealthyQuorum()) this.excusedUs = world.nowUs;
    const { restartedUs } = this.cluster.evidence.exits.putOff;
    if (world.nowUs - Math.max(this.excusedUs, restartedUs) > this.outageUsMax)
      this.report(QUORUM_SERVES, 'no-write', {
        waitedUs: this.outageUsMax,
        last: lastError,
        ...switchHint('raise operations.tolerates.outageMs'),
      });
  }

  onAcknowledged({ callUs, input, output, node }: Attempt): void {
    this.excusedUs = this.engine.world.nowUs;
    this.update();
    // A lock that is refused counts as progress, and changes nothing.
    if (callUs > this.lostUs && output !== false)
      this.report(NEEDS_QUORUM, 'acknowledged', {
        on: node!,
        write: inputText(input),
        ...switchHint('set writesNeedQuorum: false'),
      });
  }

  /** The clients may spend a whole outage waiting for reads. If that happened twice, the run would prove nothing. */
  private onLoss(): void {
    const { world, plan } = this.engine;
    this.lostUs = world.nowUs;
    if (this.checked.includes(NEEDS_QUORUM)) checksIn(world).compared('other', WRITES_NEED_QUORUM);
    if (++this.losses > 1 && plan.mustReach.includes(MARK.noQuorum) && !world.marks.has(MARK.noQuorum))
      this.cluster.clients!.writeNext();
  }

  private report(property: string, site: string, args: FindingFacts): void {
    const { engine } = this;
    if (engine.running && this.checked.includes(property)) engine.report(property, site, args);
  }

  /** Any path counts here, because a node may pass messages on. */
  private mayHaveQuorum(): boolean {
    const { network } = this.engine.world;
    const { electorates } = this.cluster.members;
    const running = this.cluster.nodes.filter(({ isUp }) => isUp);
    return running.some((first) => {
      const reached = new Set([first]);
      for (const from of reached) for (const to of running) if (!network.isCut(from.id, to.id)) reached.add(to);
      return electorates.some((voters) => voters.length === 0 || hasMajority([...reached], voters));
    });
  }

  private hasHealthyQuorum(): boolean {
    const { nemesis, world } = this.engine;
    const hit = [...nemesis.inForce].flatMap(({ fault, hosts }) => (fault.kind === ROUND ? [] : hosts));
    const well = this.cluster.nodes.filter(({ id, isUp }) => isUp && !hit.includes(id) && this.isOnDuty(id));
    const reachesAll = (from: Machine): boolean =>
      well.every((to) => from === to || !world.network.isCut(from.id, to.id));
    const connected = well.filter(reachesAll);
    const { electorates, activeGroups } = this.cluster.members;
    return [...electorates, ...activeGroups].every((group) => group.length === 0 || hasMajority(connected, group));
  }
}
