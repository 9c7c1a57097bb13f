/** What stands below the steps of a chain in the views that have room for it. */
import { type Link, linkTo, RANK } from '../../engine/chain.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { type Step, secondsText } from '../explanation.ts';
import type { FaultLink } from './brief-faults.ts';
import { cut, stackLines } from './words.ts';

type Details = Pick<Step, 'details' | 'operation'>;
type Shown = Link & Partial<FaultLink>;

/** A lighter moment is left out, unless a step has its record. Up to the second weight, it must be at the instant of a step. */
const [AT_STEP_WEIGHT, ALONE_WEIGHT] = [6, 12];
const [ALONE_MAX, LENGTH_MAX] = [10, 280];

function extraOf({ records }: FailedRun, moment: Moment): Link {
  const { place, atUs, host, text } = moment;
  // A moment with a time of its own has no record.
  const at = { atUs: atUs ?? records[place]!.atUs, place: atUs ? records.length : place, host, event: moment };
  return { ...moment, ...linkTo(at, text, RANK.aside) };
}

/** `steps` have the links of each step. The links that are `left` and the weighty moments follow the last step before them. */
export function detailsOf(
  run: FailedRun,
  steps: readonly (readonly Shown[])[],
  left: readonly Link[],
  moments: readonly Moment[],
): Details[] {
  const haveOneRecord = (one: Link, other: Link): boolean =>
    one.place === other.place && one.place < run.records.length;
  const stepOf = (extra: Link, weight: number): number => {
    const own = steps.findIndex((links) => links.some((link) => haveOneRecord(link, extra)));
    // A call has only its own record. A fault or an answer to a client also has what happens at its instant.
    const isAtOnce = ({ atUs, host, place, fault }: Shown): boolean =>
      atUs === extra.atUs &&
      (fault !== undefined || host < 0 || place >= run.records.length) &&
      (host < 0 || (fault?.hosts ?? [host]).includes(extra.host));
    return own >= 0 || weight < AT_STEP_WEIGHT ? own : steps.findIndex((links) => links.some(isAtOnce));
  };
  const placed = moments.map((moment) => {
    const extra = extraOf(run, moment);
    return { extra, weight: moment.weight, step: stepOf(extra, moment.weight) };
  });
  const alone = placed
    .filter(
      ({ extra, step, weight }) =>
        step < 0 && (weight >= ALONE_WEIGHT || left.some((link) => haveOneRecord(link, extra))),
    )
    .sort((one, other) => other.weight - one.weight)
    .slice(0, ALONE_MAX)
    .map(({ extra }) => extra);
  const asides: Link[] = [...alone, ...left.filter((link) => !alone.some((each) => haveOneRecord(each, link)))];
  asides.sort((one, other) => one.atUs - other.atUs || one.place - other.place);
  const isBefore = (aside: Link, link: Link | undefined): boolean =>
    link === undefined || aside.atUs < link.atUs || (aside.atUs === link.atUs && aside.place < link.place);

  return steps.map(([link], at) => {
    const own = placed.filter(({ step }) => step === at).map(({ extra }) => extra);
    const after = asides.filter((each) => (at === 0 || !isBefore(each, link)) && isBefore(each, steps[at + 1]?.[0]));
    const said = own.flatMap(({ text, details = [] }) => [...(link!.text.includes(text) ? [] : [text]), ...details]);
    const lines = [
      ...new Set([...stackLines(link!.stack ?? []), ...said, ...(link!.details ?? [])]),
      ...after.flatMap(({ atUs, host, text, stack = [], details = [] }) => [
        `at ${secondsText(atUs)}, ${host < 0 ? '' : `${run.nameOf(host)}: `}${text}`,
        ...[...stackLines(stack), ...details].map((line) => `  ${line}`),
      ]),
    ];
    const operation = [link!, ...own].find((each) => each.operation)?.operation;
    return { details: lines.map((line) => cut(line, LENGTH_MAX)), ...(operation && { operation }) };
  });
}
