import type { Message } from '../../../../src/sim/api.ts';
import { mix2 } from '../../../../src/sim/mix.ts';
import type { DirectedLink, Link } from '../../../../src/sim/network/link.ts';
import { Network } from '../../../../src/sim/network/network.ts';
import { ANSWERS, CLOG, KEYED_FATES, type NetworkMaker, OVERLAP, RATES, REACH } from './network-checks.ts';
import { type Check, type HarnessMutant, plant } from './row.ts';

class LeakyPartition extends Network {
  override cut(label: string, links: readonly DirectedLink[]): void {
    super.cut(label, links.slice(0, -1));
  }
}

class ReversedCut extends Network {
  override cut(label: string, links: readonly DirectedLink[]): void {
    super.cut(
      label,
      links.map(({ from, to }) => ({ from: to, to: from })),
    );
  }
}

class CutSparesFlight extends Network {
  override arrive(from: number, to: number, message: Message): boolean {
    const link = this.link(from, to);
    const cuts = link.cutCount;
    link.cutCount = 0;
    const arrived = super.arrive(from, to, message);
    link.cutCount = cuts;
    return arrived;
  }
}

/** As a firewall that tracks connections: what has come in opens the way back. */
class AnswersPass extends Network {
  override send(from: number, to: number, message: Message): void {
    const back = this.link(to, from);
    if (back.cutCount === 0 && back.delivered > 0) this.link(from, to).cutCount = 0;
    super.send(from, to, message);
  }
}

class FirstHealOpens extends Network {
  private readonly labels = new Set<string>();

  override cut(label: string, links: readonly DirectedLink[]): void {
    this.labels.add(label);
    super.cut(label, links);
  }

  override heal(label: string): boolean {
    const known = super.heal(label);
    for (const other of this.labels) super.heal(other);
    this.labels.clear();
    return known;
  }
}

/** Fates by the number of the question on the link. */
class CountedFates extends Network {
  private questions = 0;

  protected override draw(domain: number, link: Link): number {
    this.questions++;
    return mix2(this.core.seed, domain, link.from * this.hostCount + link.to, this.questions);
  }
}

class ClogDrops extends Network {
  override arrive(from: number, to: number, message: Message): boolean {
    const link = this.link(from, to);
    if (link.clogUntilUs <= this.core.nowUs) return super.arrive(from, to, message);
    link.landed();
    return false;
  }
}

function maker(Made: typeof Network): NetworkMaker {
  return (core, hostCount, link) => new Made(core, hostCount, link);
}

function without(option: 'lossPer65536' | 'duplicatePer65536' | 'corruptPer65536'): NetworkMaker {
  return (core, hostCount, link) => new Network(core, hostCount, { ...link, [option]: 0 });
}

function row(id: string, what: string, source: string, check: Check<NetworkMaker>, planted: NetworkMaker) {
  return plant({ id, what, source, part: 'simulator' }, check, maker(Network), planted);
}

const PARTITION = 'fault model, partitions: any set of directed links';
const RATE = 'fault model, class A: decided for each packet by key';

/** Bugs planted in the network. */
export const NETWORK_MUTANTS: readonly HarnessMutant[] = [
  row('partition-leaks', 'a partition leaves the last of its links open', PARTITION, REACH, maker(LeakyPartition)),
  row('cut-reversed', 'a one-way cut stops the other direction', `R27; ${PARTITION}`, REACH, maker(ReversedCut)),
  row('answers-pass-cut', 'answers pass a one-way cut', PARTITION, ANSWERS, maker(AnswersPass)),
  row('cut-spares-flight', 'what is on its way passes a cut', PARTITION, REACH, maker(CutSparesFlight)),
  row(
    'first-heal-opens',
    'the first of two overlapping cuts to heal opens the link',
    PARTITION,
    OVERLAP,
    maker(FirstHealOpens),
  ),
  row('loss-disabled', 'no packet is ever lost', RATE, RATES, without('lossPer65536')),
  row('duplicates-never', 'no packet ever comes twice', RATE, RATES, without('duplicatePer65536')),
  row('corruption-never', 'no packet is ever damaged', RATE, RATES, without('corruptPer65536')),
  row(
    'fates-by-counter',
    'the fate of a packet is drawn by its number on the link',
    'R20',
    KEYED_FATES,
    maker(CountedFates),
  ),
  row('clog-drops', 'a clogged link drops instead of holding', 'fault model, clogged link', CLOG, maker(ClogDrops)),
];
