import { LINK_OPTION_MAX } from '../../sim/network/link.ts';
import type { WayPart } from '../../sim/network/topology.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { choice, defineKind, number, UNTREATED } from '../kind.ts';
import { ALIKE } from '../recipe.ts';
import { fired } from '../strike.ts';
import { DIRECTION, linkChanges, linksOf } from './link.ts';

/** How often a flow fills its share of the buffer again. */
const TICK_US: Us = 10 * MS;

/** A part of the way between hosts is in trouble: a cable loses frames, or a switch holds them back. */
export const NET_WAY = defineKind({
  kind: 'net.way',
  words: 'a cable or a switch on the path to a host loses or delays packets',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [
    choice('part', ['cable', 'switch'], 'switch'),
    number('lossPer65536', 0, 65536, 0),
    number('latencyUsMin', 0, LINK_OPTION_MAX, 0),
    number('latencyUsMean', 0, LINK_OPTION_MAX, 0),
    DIRECTION,
  ],
  random: { never: ALIKE },
  strike(strike) {
    const { label } = strike.fault;
    const { network, topology } = strike.world;
    const links = linksOf(strike);
    const changes = linkChanges(strike, ['lossPer65536', 'latencyUsMin', 'latencyUsMean']);
    for (const { from, to } of links) topology.trouble(label, strike.choice('part') as WayPart, from, to);
    network.degrade(label, links, changes);
    return fired(() => {
      topology.endTrouble(label);
      network.restore(label);
    });
  },
});

/** The provider has started the hosts again in regions of their own, far from each other. */
export const NET_PLACEMENT = defineKind({
  kind: 'net.placement',
  words: 'the hosts are far from each other',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('latencyUsMin', 1, LINK_OPTION_MAX, 50_000), number('latencyUsMean', 0, LINK_OPTION_MAX, 0)],
  random: { never: ALIKE },
  strike(strike) {
    const { topology } = strike.world;
    const minUs = strike.number('latencyUsMin');
    topology.setFar(minUs, Math.max(minUs, strike.number('latencyUsMean')));
    const zones = ['us-east-1a', 'us-west-2a', 'eu-west-1a', 'eu-central-1a', 'ap-south-1a'];
    for (const [index, host] of strike.hosts.entries()) {
      const zone = zones[index % zones.length] as string;
      topology.place(host, { zone, rack: `${zone}-r1` });
    }
    return fired(() => topology.clearSites());
  },
});

/**
 * Another process sends to the target from each of the hosts in `fromHost` (-1: every other replica) as much as the link
 * takes and keeps a queue of `bufferUs` standing in the sender's buffer: messages wait behind it.
 */
export const NET_COMPETING_TRAFFIC = defineKind({
  kind: 'net.competing-traffic',
  words: 'other traffic fills the network of a host',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('fromHost', -1, 100, -1), number('bufferUs', 1_000, 60_000_000, 100_000)],
  random: { never: ALIKE },
  strike(strike) {
    const { network, nowUs } = strike.world;
    const from = strike.number('fromHost');
    const senders = strike.surface.replicaHosts.filter((host) =>
      from < 0 ? !strike.hosts.includes(host) : host === from,
    );
    const bufferUs = strike.number('bufferUs');
    const { service } = strike;
    const command = `rsync -a /var/lib/${service}/backup/ rsync://archive.${service}.prod/backup`;
    const flows = senders.map((host) => ({
      host,
      job: strike.machine(host).jobs.start('backup', command, false, nowUs),
    }));
    return fired(
      () => {
        for (const { job } of flows) job.stopped = true;
      },
      -1,
      () => {
        for (const { host, job } of flows) {
          if (!strike.machine(host).powered) job.stopped = true;
          if (job.stopped) continue;
          for (const to of strike.hosts) {
            const link = network.link(host, to);
            const atUs = strike.world.nowUs;
            const roomUs = atUs + bufferUs - Math.max(atUs, link.busyUntilUs);
            const bytes = Math.floor((Math.max(0, roomUs) * link.bytesPerMs) / 1_000);
            link.transmit(atUs, bytes);
            link.otherBytes += bytes;
            job.sentBytes += bytes;
          }
        }
        return flows.every(({ job }) => job.stopped) ? SECOND : TICK_US;
      },
    );
  },
});
