/** The addresses and uids of the pods of one run, and what becomes of the packets between them. */
import type { Engine } from '../../engine/engine.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Approach, PodNetwork, Silence } from '../../programs/kernel/names.ts';
import { addressOf, addressOn } from '../../programs/kernel/packet.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { uidFrom } from '../definition/pod-context.ts';
import { ADDRESS_CHOICES, DNS_CACHE, POD_ADDRESSES } from '../planner/pod-plans.ts';
import { Firewall } from './firewall.ts';
import type { Kubelet } from './kubelet.ts';
import type { Pods } from './pods.ts';

/** The part of the hosts' subnet in which no host begins. */
const POOL = Array.from({ length: 155 }, (_, at) => addressOf(99 + at));
/** A connection to a vacant address fails after so long. */
const ARP_US = 3 * SECOND;

export class PodAddresses implements PodNetwork {
  readonly cacheUs: Us;
  /** It rises whenever a pod that changes its address goes or comes back. */
  changes = 0;
  private readonly world: World;
  private readonly pods: Pods;
  private readonly choice: string;
  private readonly firewall: Firewall;
  private readonly first: readonly string[];
  /** By address, the last host that has given it up. The oldest comes first. */
  private readonly givenUp = new Map<string, number>();
  private readonly noted = new Set<string>();
  private readonly onMisled: (host: number, untilUs: Us) => void;

  /** `onMisled` hears of a host that cannot reach a peer, because that was replaced. */
  constructor({ plan }: Engine, world: World, pods: Pods, onMisled: (host: number, untilUs: Us) => void) {
    this.world = world;
    this.pods = pods;
    this.onMisled = onMisled;
    this.choice = String(plan.settings?.[POD_ADDRESSES] ?? 'kept');
    if (!ADDRESS_CHOICES.includes(this.choice))
      throw new UserError(
        `settings.${POD_ADDRESSES}: ${this.choice} is unknown`,
        `use one of ${ADDRESS_CHOICES.join(', ')}`,
      );
    this.firewall = new Firewall(world, pods.kubelets);
    this.first = world.machines.map(addressOn);
    const moving = [...pods.kubelets.values()].filter(
      ({ spec: { set, context } }) => this.choice !== 'kept' && set && context && !context.keepsAddress,
    );
    this.cacheUs = moving.length === 0 ? 0 : Number(plan.settings?.[DNS_CACHE] ?? 0) * MS;
    for (const kubelet of moving)
      kubelet.mover = { cacheUs: this.cacheUs, onGone: () => this.move(kubelet), onBack: () => this.changes++ };
  }

  formerHostAt(address: string): number | undefined {
    return this.givenUp.has(address) && this.isVacant(address) ? this.givenUp.get(address) : undefined;
  }

  silenceOf(approach: Approach): Silence | undefined {
    const { from, to, address } = approach;
    if (this.formerHostAt(address) === undefined) return this.firewall.admits(approach) ? undefined : 'filtered';
    this.misleads(from);
    const { machine, isFoundByName } = this.pods.kubelets.get(to)!;
    const old = `${address}, the old address of ${machine.name}`;
    if (isFoundByName) this.note(from, `still sends to ${old}, although no lookup gives that any more`);
    return 'vacant';
  }

  reachesNameServer(host: number): boolean {
    return this.firewall.admitsLookup(host);
  }

  renewed(host: number, text: string): string {
    const { spec, deletions, machine } = this.pods.kubelets.get(host)!;
    const { ownTexts, uid } = spec.context ?? {};
    if (deletions === 0 || !ownTexts?.includes(text)) return text;
    const moved = text.replace(/\d+(\.\d+){3}/g, (each) => (each === this.first[host] ? addressOn(machine) : each));
    return uid === undefined ? moved : moved.replaceAll(uid, uidFrom(`${uid} ${deletions}`));
  }

  /** A host has got, or has used, what was true of an earlier pod. */
  misleads(host: number): void {
    this.onMisled(host, this.world.nowUs + ARP_US);
  }

  private isVacant(address: string): boolean {
    return this.world.machines.every((each) => addressOn(each) !== address);
  }

  private nextAddressOf(host: number): string {
    const vacant = [...this.givenUp.keys()].filter((each) => this.isVacant(each));
    const ofOther = vacant.find((each) => this.choice === 'reused' && this.givenUp.get(each) !== host);
    return ofOther ?? POOL.find((each) => !this.givenUp.has(each) && this.isVacant(each)) ?? vacant[0]!;
  }

  private move({ machine }: Kubelet): void {
    const { installations, kubelets } = this.pods;
    const [old, next] = [addressOn(machine), this.nextAddressOf(machine.id)];
    const former = this.world.machines[this.givenUp.get(next) ?? -1];
    machine.address = next;
    this.givenUp.delete(old);
    this.givenUp.set(old, machine.id);
    this.changes++;
    // An adapter gets a reset, because a connection that hangs in it would say nothing about the system.
    for (const peer of kubelets.keys()) {
      installations[peer]!.kernel?.sockets.loseTouchWith(machine.id);
      installations[machine.id]!.kernel?.sockets.loseTouchWith(peer);
    }
    const whose = former === undefined ? '' : `, the old address of ${former.name}`;
    this.note(machine.id, `gives up the address ${old} with its pod; the next pod gets ${next}${whose}`);
  }

  private note(host: number, text: string): void {
    if (this.noted.has(`${host} ${text}`)) return;
    this.noted.add(`${host} ${text}`);
    leaveNote(this.world, 'node', text, host);
  }
}
