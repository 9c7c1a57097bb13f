/** What earlier answers have given: ids, tokens and the like, each as a reference that a journey can use. */

import type { Header, HttpResponse } from '../../system/http/messages.ts';
import { jsonOf } from '../races/journeys/journey.ts';
import type { Line } from './line.ts';
import type { Operation } from './openapi.ts';

interface Known {
  readonly reference: string;
  /** These two are normalised. `owner` is the key of the object around it, or else the resource of the route. */
  readonly key: string;
  readonly owner: string;
  readonly depth: number;
  /** The path of the route without a closing verb, such as `/notes` for `/notes/create`. */
  readonly collection: string;
  readonly isCreated: boolean;
}

export type Path = readonly string[];

const ID = /^(id|uuid|uid|publicid)$/;
const WRAPPER = /^(data|result|item|row|payload|record|body|response|doc|value|content|list|\d+)$/;
const VERB = /\/(create|add|new|all|list|get|update|edit|delete|remove)$/i;
const PERSON = /^(user|author|owner|creator|member|customer|account|profile|sender|assignee|createdby)$/;
const TOKEN = /token$|^(jwt|access|bearer|authorization|apikey)$/;

/** `user_ID`, `userId` and `user-id` are one name. */
export const normal = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, '');
export const singular = (name: string): string =>
  normal(name)
    .replace(/ies$/, 'y')
    .replace(/(ss|us|x|ch)es$/, '$1')
    .replace(/(?<![su])s$/, '');

export function resourceOf(path: string): string {
  const name = singular(
    path
      .replace(/\/\{[^}]*\}/g, '')
      .replace(VERB, '')
      .split('/')
      .at(-1)!
      .replace(/^(create|add|new|get|update|delete)(?=[A-Z_-])/, ''),
  );
  return /regist|signup|login|signin|^me$|^auth|session/.test(name) ? 'user' : name;
}

/** The plain values in a JSON value with their paths. An empty object or list counts as one. */
export function leavesOf(value: unknown, path: Path = []): [Path, unknown][] {
  const entries = typeof value === 'object' ? Object.entries(value ?? {}) : [];
  if (entries.length === 0) return path.length === 0 ? [] : [[path, value]];
  return (Array.isArray(value) ? entries.slice(0, 1) : entries).flatMap(([key, each]) =>
    leavesOf(each, [...path, key]),
  );
}

export class Memory {
  private readonly line: Line;
  private readonly known: Known[] = [];

  constructor(line: Line) {
    this.line = line;
  }

  /** The reference to a value in the body of a named request or its answer; undefined if it cannot be pasted into a request. */
  refer(name: string, side: 'request' | 'response', path: Path, value: unknown): string | undefined {
    const isPlain = typeof value === 'number' || (typeof value === 'string' && /^[^"\\{}\p{Cc}]+$/u.test(value));
    if (!isPlain || path.length > 5 || !path.every((key) => /^[\w-]+$/.test(key))) return undefined;
    const steps = path.map((key) => (/^\d+$/.test(key) ? `[${key}]` : `.${key}`));
    return this.define(`${name}.${side}.body.$${steps.join('')}`, value);
  }

  learn(name: string, { method, path }: Operation, sent: unknown, { body }: HttpResponse): void {
    const answer = jsonOf(body);
    const isCreated = method === 'POST';
    const collection = path.replace(/\/$/, '').replace(VERB, '');
    const resource = resourceOf(path);
    const add = (reference: string | undefined, at: Path): void => {
      const around = at.slice(0, -1).filter((key) => !WRAPPER.test(singular(key)));
      const owner = singular(around.at(-1) ?? resource).replace(/^(new|added|created)(?=...)/, '');
      const depth = owner === resource ? 0 : around.length;
      if (reference !== undefined)
        this.known.push({ reference, key: normal(at.at(-1)!), owner, depth, collection, isCreated });
    };
    // Some services answer with nothing but the new id.
    if (isCreated && /^(\d+|[\da-f-]{24,36})$/.test(body))
      add(this.define(`${name}.response.body.*`, typeof answer === 'number' ? answer : body), ['id']);
    for (const [at, value] of leavesOf(answer)) add(this.refer(name, 'response', at, value), at);
    for (const [at, value] of isCreated ? leavesOf(sent) : [])
      if (!this.line.values.has(String(value))) add(this.refer(name, 'request', at, value), at);
  }

  /** Values for a parameter of a path, the most likely first. `before` is the path up to the parameter. */
  forParameter(name: string, before: string, mustBeCreated = false): string[] {
    const collection = before.replace(/\/$/, '').replace(VERB, '');
    const [key, resource] = [normal(name), resourceOf(collection)];
    const shape = (path: string): string => path.replace(/\{[^}]*\}/g, '{}');
    const isOwn = (each: Known): boolean =>
      (shape(each.collection) === shape(collection) && each.depth <= 1) || each.owner === resource;
    const isId = (each: Known): boolean => ID.test(each.key) || each.key === `${resource}id`;
    const stem = key.replace(/(uu)?id$/, '');
    return this.ranked(mustBeCreated, [
      (each) => isOwn(each) && each.key === key,
      (each) => stem !== key && stem !== '' && (each.key === key || (each.owner === stem && ID.test(each.key))),
      (each) => isOwn(each) && stem === key && key.endsWith(each.key),
      (each) => isOwn(each) && isId(each),
      (each) => stem === key && each.key === key,
      (each) => isOwn(each) && /^(name|slug|key|code)$/.test(each.key),
    ]);
  }

  /** The ids that a field such as `authorId` or `category` may mean. */
  forField(name: string): string[] {
    const key = singular(name);
    const stem = key.replace(/(uu)?id$|^id/, '');
    if (stem === '') return [];
    return this.ranked(false, [
      (each) => ID.test(each.key) && each.owner === stem,
      (each) => stem !== key && each.key === key,
      (each) =>
        stem !== key &&
        ID.test(each.key) &&
        each.owner.length > 2 &&
        (stem.endsWith(each.owner) || each.owner.endsWith(stem)),
      (each) => stem !== key && ID.test(each.key) && PERSON.test(stem) && each.owner === 'user',
    ]);
  }

  /** The ways to present the tokens of an answer, the most usual first. */
  credentialsIn(name: string, { headers, body }: HttpResponse, keyHeaders: readonly string[]): Header[] {
    const inBody = leavesOf(jsonOf(body))
      .filter(
        ([at, value]) =>
          typeof value === 'string' &&
          value.length >= 8 &&
          (TOKEN.test(normal(at.at(-1)!)) || /^(Bearer )?eyJ/.test(value)),
      )
      .filter(([at]) => !/refresh|csrf|reset|verif/i.test(at.join()))
      .flatMap(([at, value]) => this.refer(name, 'response', at, value) ?? []);
    const inHeaders = headers.filter(([each]) => TOKEN.test(normal(each)) && !/csrf|refresh/.test(each));
    const [token] = [
      ...inBody,
      ...inHeaders.map(([each, value]) => this.define(`${name}.response.headers.${each}`, value)),
      ...(/^eyJ[\w.-]+$/.test(body) ? [this.define(`${name}.response.body.*`, body)] : []),
    ];
    if (token === undefined) return [];
    const schemes = /\s/.test(this.line.filled(token)) ? [] : ['Bearer', 'Token', 'JWT'];
    const names = [
      ...keyHeaders,
      ...inHeaders.map(([each]) => each),
      'Authorization',
      'x-access-token',
      'x-auth-token',
      'token',
    ];
    return [
      ...schemes.map((scheme): Header => ['Authorization', `${scheme} ${token}`]),
      ...[...new Set(names)].map((each): Header => [each, token]),
      ...['token', 'jwt', 'access_token'].map((each): Header => ['Cookie', `${each}=${token}`]),
    ];
  }

  private define(text: string, value: string | number): string {
    this.line.values.set(`{{${text}}}`, value);
    return `{{${text}}}`;
  }

  /** What the journey has created comes before what it has only read. */
  private ranked(mustBeCreated: boolean, tests: readonly ((each: Known) => boolean)[]): string[] {
    const known = this.known.toSorted((one, other) => one.depth - other.depth);
    const found = (mustBeCreated ? [true] : [true, false]).flatMap((isCreated) =>
      tests.flatMap((test) => known.filter((each) => each.isCreated === isCreated && test(each))),
    );
    const byValue = Map.groupBy(found, ({ reference }) => this.line.values.get(reference));
    return [...byValue.values()].map(([first]) => first!.reference);
  }
}
