/** Which real node plays which simulated one. Another node may win a real election, and the two then swap their parts. */
import type { Link } from '../schedule.ts';
import type { Cluster } from './cluster.ts';
import type { RealNode } from './node.ts';

export class Roles {
  /** By the names of the simulated hosts. */
  private links: readonly Link[] = [];
  private readonly cluster: Cluster;
  private readonly players: Map<string, RealNode>;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.players = new Map(cluster.nodes.map((node) => [node.name, node]));
  }

  nodeOf(part: string): RealNode {
    return this.players.get(part)!;
  }

  /** Lets this node play the part, if no present fault tells it from the one that does. Returns whether it plays it now. */
  give(part: string, node: RealNode): boolean {
    const { states, notes } = this.cluster;
    const other = this.nodeOf(part);
    if (other === node) return true;
    const [own] = [...this.players].find(([, each]) => each === node)!;
    const swapped = (name: string): string => (name === part ? own : name === own ? part : name);
    const isSymmetric = this.links.every(([from, to]) =>
      this.links.some(([a, b]) => a === swapped(from) && b === swapped(to)),
    );
    const isFree = (each: RealNode): boolean =>
      each.isStarted && !each.isPaused && !each.isHeld && !each.isStalled && states.isVoter(each);
    const areAlike = states.asked.includes(node) === states.asked.includes(other);
    if (!isSymmetric || !isFree(node) || !isFree(other) || !areAlike) return false;
    this.players.set(part, node).set(own, other);
    notes.log(node.name, `plays ${part} from now on, and ${other.name} plays ${own}`);
    notes.add('nodes swapped their parts, because another one led');
    return true;
  }

  /** Cuts these links, and all those of the hosts without power. */
  cut(links = this.links): Promise<void> {
    const { hosts, nodes, network } = this.cluster;
    const addressOf = (part: string): string =>
      (this.players.get(part) ?? hosts.find(({ host }) => host.name === part)!).host.address;
    const ofOutages = nodes
      .filter(({ hasPower }) => !hasPower)
      .flatMap(({ host: { address } }): Link[] => [
        [address, 'all'],
        ['all', address],
      ]);
    this.links = links;
    return network.cut([...links.map(([from, to]): Link => [addressOf(from), addressOf(to)]), ...ofOutages]);
  }
}
