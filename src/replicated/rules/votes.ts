/**
 * Applies the invariants on terms and votes to nodes that report each change. Any state may have been sent. A polled
 * node may answer with a vote that it has not stored yet, and a poll may miss the node from which a term has come.
 */

import type { FindingFacts } from '../../plan/finding-facts.ts';
import { READY } from '../../system/definition/cluster.ts';
import { Ballots } from '../memory/ballots.ts';
import type { Breach, Context, Report } from './report.ts';

function sentenceOf(node: string, rule: string, { term, was, is }: FindingFacts, wasRecovered: boolean): string {
  if (rule === READY.oneVote) return `${node} has voted for ${was} and for ${is} in term ${term}`;
  const loss =
    rule === READY.keepsTerm ? `went from term ${was} back to term ${is}` : `lost its vote for ${was} in term ${term}`;
  const when = wasRecovered ? 'after a restart that had kept it' : 'in a restart';
  return `${node} ${loss} ${when}, although the state of another node rests on it`;
}

export class Votes {
  private readonly ballots: Ballots<string>;
  private readonly found: Breach[] = [];
  /** By node: the first report of each of its terms and votes. */
  private readonly reports = new Map<string, Report[]>();
  private compared: Context['compared'] = () => {};

  constructor() {
    const invariants = {
      fail: this.fail.bind(this),
      compared: (_: string, rule: string) => this.compared(rule),
      isOn: (): boolean => false,
    };
    this.ballots = new Ballots<string>(
      invariants,
      () => false,
      () => {},
    );
  }

  take(report: Report, { before, compared }: Context): Breach[] {
    const { node, life, atUs, state } = report;
    const { role, term, vote } = state;
    if (report.askedUs !== undefined || term === undefined || vote === undefined || state.ballot) return [];
    if (before?.state.role === role && before?.state.term === term && before.state.vote === vote) return [];
    const ballot = { term, vote: vote ?? '', role, life };
    this.compared = compared;
    (this.reports.get(node) ?? this.reports.set(node, []).get(node)!).push(report);
    this.ballots.onSeen(node, ballot);
    this.ballots.onSend(node, ballot, atUs, 0);
    this.ballots.onSettled(node, ballot);
    return this.found.splice(0);
  }

  private fail(node: string, rule: string, args: FindingFacts): void {
    const isLost = ({ state: { term, vote } }: Report): boolean =>
      rule === READY.keepsTerm ? term === args.was : term === args.term && vote === args.was;
    const own = this.reports.get(node)!;
    const earlier = own.find(isLost);
    const [last, next] = own.slice(own.findLastIndex(isLost));
    const wasRecovered = next?.life === last!.life && next.state.term! <= last!.state.term!;
    this.found.push({ rule, node, sentence: sentenceOf(node, rule, args, wasRecovered), earlier, forgetful: [node] });
  }
}
