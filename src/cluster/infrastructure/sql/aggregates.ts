import type { FuncCall } from 'libpg-query';
import { unmodelled } from '../runtime/failure.ts';
import { groupsOf, sorted, sortKeys } from './ordering.ts';
import type { Type, Value } from './relation.ts';
import { cast, constant, type Expression, type Frame, type Scope } from './scope.ts';
import { refuse } from './tree.ts';
import { compare, isNumber, round } from './values.ts';

export const AGGREGATES: readonly string[] = ['count', 'sum', 'avg', 'min', 'max', 'bool_and', 'bool_or', 'string_agg'];

/** The parser's flag for a frame that was written out. */
const OWN_FRAME = 1;

interface Fold {
  readonly type: Type;
  over(frames: readonly Frame[]): Value;
}

export function aggregateCall(name: string, call: FuncCall, scope: Scope): Expression {
  if (!scope.allowsAggregates) refuse('42803', 'aggregate functions are not allowed here');
  const bare = scope.bare.length;
  scope.allowsAggregates = false;
  const { type, over } = foldOf(name, call, scope);
  scope.allowsAggregates = true;
  scope.hasAggregates = true;
  scope.bare.length = bare;
  return { type, at: (frame) => over(frame.group ?? []) };
}

function foldOf(name: string, call: FuncCall, scope: Scope): Fold {
  const given = call.args?.length ?? Number(name === 'count');
  if (given !== (name === 'string_agg' ? 2 : 1))
    refuse('42883', `function ${name} with ${given} arguments does not exist`);
  const [argument = constant(true, 'boolean'), separator] = (call.args ?? []).map((node) => scope.compile(node));
  const filter = scope.condition(call.agg_filter);
  const order = sortKeys(call.agg_order, (node) => scope.compile(node));
  const weightAt = call.agg_distinct === true ? -1 : scope.fields.findIndex(({ isWeight }) => isWeight);
  const total = (frames: readonly Frame[], of: (frame: Frame) => Value): number =>
    frames.reduce((sum, frame) => sum + Number(of(frame)) * (weightAt < 0 ? 1 : Number(frame.row[weightAt])), 0);
  const fold = (type: Type, of: (frames: readonly Frame[]) => Value, empty: Value = null): Fold => ({
    type,
    over(all) {
      let frames = all.filter((frame) => filter.at(frame) === true && argument.at(frame) !== null);
      if (call.agg_distinct === true) frames = groupsOf(frames, [argument]).map(([first]) => first);
      return frames.length === 0 ? empty : of(sorted(frames, order));
    },
  });
  const { type, at } = argument;
  if (name === 'count') return fold('integer', (frames) => total(frames, () => 1), 0);
  if (name === 'string_agg') {
    return fold('text', (frames) => frames.map(at).join(String(separator?.at(frames[0] as Frame) ?? '')));
  }
  if (name !== 'sum' && name !== 'avg') {
    const sign = name === 'min' || name === 'bool_and' ? -1 : 1;
    return fold(type, (frames) => frames.map(at).reduce((best, each) => (compare(each, best) === sign ? each : best)));
  }
  if (!isNumber(type) && type !== 'interval') refuse('42883', `function ${name}(${type}) does not exist`);
  if (name === 'sum') return fold(type, (frames) => total(frames, at));
  const mean = (frames: readonly Frame[]): number => total(frames, at) / total(frames, () => 1);
  return type === 'interval' ? fold(type, (frames) => round(mean(frames))) : fold('numeric', mean);
}

/** A row's place in its sorted partition. Peers are rows that sort alike. */
interface Place {
  readonly partition: readonly Frame[];
  readonly index: number;
  readonly peersFrom: number;
  readonly peersTo: number;
  readonly peerGroup: number;
}

export function windowCall(name: string, call: FuncCall, scope: Scope): Expression {
  const { partitionClause = [], orderClause, frameOptions = 0, name: named, refname } = call.over ?? {};
  if (!scope.allowsAggregates) refuse('42P20', 'window functions are not allowed here');
  if ((frameOptions & OWN_FRAME) !== 0 || (named ?? refname) !== undefined)
    unmodelled('a window with a frame or a name');
  const by = partitionClause.map((node) => scope.compile(node));
  const order = sortKeys(orderClause, (node) => scope.compile(node));
  const [type, valueAt] = windowFunction(name, call, scope);
  const slot = scope.windows.length;
  scope.windows.push((frames) => {
    for (const partition of groupsOf(sorted(frames, order), by)) {
      let index = 0;
      for (const [peerGroup, peers] of groupsOf(partition, order).entries()) {
        const place = { partition, peerGroup, peersFrom: index, peersTo: index + peers.length };
        for (const frame of peers) frame.windows = [...(frame.windows ?? []), valueAt({ ...place, index: index++ })];
      }
    }
  });
  return { type, at: (frame) => frame.windows?.[slot] ?? null };
}

function windowFunction(name: string, call: FuncCall, scope: Scope): [Type, (place: Place) => Value] {
  if (name === 'row_number') return ['integer', ({ index }) => index + 1];
  if (name === 'rank') return ['integer', ({ peersFrom }) => peersFrom + 1];
  if (name === 'dense_rank') return ['integer', ({ peerGroup }) => peerGroup + 1];
  if (AGGREGATES.includes(name)) {
    const { type, over } = foldOf(name, call, scope);
    return [type, ({ partition, peersTo }) => over(partition.slice(0, peersTo))];
  }
  if (name !== 'lag' && name !== 'lead') unmodelled(`the window function ${name}`);
  const value = scope.compile(call.args?.[0]);
  const offset = scope.compile(call.args?.[1]);
  const otherwise = cast(scope.compile(call.args?.[2]), value.type);
  const neighbour = ({ partition, index }: Place): Value => {
    const here = partition[index] as Frame;
    const there = partition[index + Number(offset.at(here) ?? 1) * (name === 'lag' ? -1 : 1)];
    return there === undefined ? otherwise.at(here) : value.at(there);
  };
  return [value.type, neighbour];
}
