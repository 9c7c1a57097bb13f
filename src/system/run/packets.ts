import { describePacket, type Packet, rebuff } from '../../programs/kernel/packet.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { World } from '../../sim/world.ts';
import type { Disturbances } from './disturbances.ts';

/** Gives the world words for packets, and lets a host whose programs were killed still refuse connections. */
export function watchPackets(world: World, kernels: readonly Kernel[], disturbances: Disturbances): void {
  const answerForTheDead = (from: number, to: number, packet: Packet): void => {
    const { isUp, powered, boot } = world.machines[to]!;
    if (!powered || isUp) return;
    const kernel = kernels[to];
    const answer = rebuff(packet);
    if (kernel?.boot === boot) kernel.onMessageWhileDown(from, packet);
    else if (answer !== null) world.network.send(to, from, answer);
  };
  world.describe = describePacket;
  // This tap sends answers, so taps that must see a packet before its answer go in front of it.
  world.network.taps.push({
    onSend: (from, to, packet) => disturbances.notePacket(from, to, packet as Packet),
    onDeliver: (from, to, packet) => answerForTheDead(from, to, packet as Packet),
  });
}
