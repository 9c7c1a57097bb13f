import { DOMAIN, mix3 } from '../../../sim/mix.ts';
import { type Header, type HttpRequest, type HttpResponse, headerOf } from '../../../system/http/messages.ts';
import { cookieHeader, type Jar, pairOf, withCookies } from './cookies.ts';
import { freshValue, withFields } from './fields.ts';
import { type Journey, mediaTypeOf, NESTING_MAX, type Step } from './journey.ts';
import { valueIn } from './paths.ts';
import { generatorOf, OF_REQUEST, REFERENCE, referencesIn } from './references.ts';
import { requestOf } from './request.ts';

const FILLED_MB_MAX = 16;

/** A step cannot be sent, usually because it needs a value that an earlier answer does not have. */
export class MissingValue extends Error {}

/** By the index of a step, the places of the fields that differ for each user but the first. */
type FreshPlaces = readonly (readonly string[] | undefined)[];

export interface Stage {
  readonly journey: Journey;
  readonly fresh: FreshPlaces;
  readonly seed: number;
  unixMs(): number;
}

interface Exchange {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
}

/** One user of a journey, with the answers and cookies that this user has got. It sends nothing itself. */
export class Player {
  /** User 0 sends the values of the file. */
  readonly user: number;
  private readonly stage: Stage;
  /** By the index of the step. */
  private exchanges: (Exchange | undefined)[] = [];
  private jar: Jar = [];
  private draws = 0;

  constructor(stage: Stage, user: number) {
    this.stage = stage;
    this.user = user;
  }

  copy(): Player {
    const { exchanges, jar, draws } = this;
    return Object.assign(new Player(this.stage, this.user), { exchanges: [...exchanges], jar, draws });
  }

  /**
   * The request of a step. Throws `MissingValue`. With an `actor`, it is about this user's objects, but it has the actor's
   * headers and cookies, and the values of the answers that gave the actor those, such as the actor's own id.
   */
  request(step: Step, actor: Player = this): HttpRequest {
    const own = this.withFreshValues(this.unchanged(step, actor), this.stage.fresh[step.index] ?? []);
    return actor === this ? own : { ...own, headers: actor.request(step).headers };
  }

  /** The request without fresh values. */
  unchanged(step: Step, actor: Player = this): HttpRequest {
    const logins = actor === this ? [] : actor.loginsFor(step);
    const { variables, environment } = this.stage.journey;
    // As in the editor, a variable has one value within a request, and each `{{$guid}}` has its own.
    const values = new Map<string, string>();
    const textFor = (reference: string): string => {
      const text = variables.get(reference);
      if (text !== undefined && !values.has(reference)) values.set(reference, fill(text));
      const known = values.get(reference) ?? environment.get(reference) ?? generatorOf(reference)?.(this);
      if (known !== undefined) return known;
      const from = this.sourceOf(reference, step)!;
      return (logins.includes(from) ? actor : this).answered(reference, from);
    };
    let length = 0;
    const fill = (text: string): string =>
      text.replace(REFERENCE, (_, each: string) => {
        const value = each.startsWith('%') ? encodeURIComponent(textFor(each.slice(1))) : textFor(each);
        length += value.length;
        if (length > FILLED_MB_MAX * 2 ** 20)
          throw new MissingValue(`its variables grow beyond the limit of ${FILLED_MB_MAX} MB`);
        return value;
      });
    const request = requestOf(step, fill);
    if (isTooDeep(request)) throw new MissingValue(`its JSON is nested deeper than the limit of ${NESTING_MAX}`);
    const url = URL.parse(request.url);
    if (url === null || !/^https?:$/.test(url.protocol)) throw new MissingValue(`${request.url} is not an HTTP URL`);
    const cookies = step.usesCookies ? cookieHeader(this.jar, url, this.unixMs()) : '';
    return { ...request, url: url.href, headers: withCookieHeader(request.headers, cookies) };
  }

  withFreshValues(request: HttpRequest, places: readonly string[]): HttpRequest {
    if (this.user === 0 || places.length === 0) return request;
    return withFields(request, ({ place, value }) => (places.includes(place) ? freshValue(value, this.user) : value));
  }

  accept(step: Step, request: HttpRequest, response: HttpResponse): void {
    this.exchanges[step.index] = { request, response };
    if (step.usesCookies) this.jar = withCookies(this.jar, new URL(request.url), response.headers, this.unixMs());
  }

  unixMs(): number {
    return this.stage.unixMs();
  }

  random(): number {
    return mix3(this.stage.seed, DOMAIN.program, -1, this.user, this.draws++) >>> 0;
  }

  /** The step that a reference names: the last one of that name before `step`. */
  private sourceOf(reference: string, step: Step): Step | undefined {
    const name = OF_REQUEST.exec(reference)?.[1];
    return this.stage.journey.steps.findLast((each) => each.index < step.index && name && each.name === name);
  }

  /** The steps whose answers say who this user is: those that the headers use, or else those that set a cookie. */
  private loginsFor(step: Step): Step[] {
    const { steps, variables } = this.stage.journey;
    const texts = step.headers.filter(([name]) => !/^if-/i.test(name)).map(([, value]) => value);
    const used = referencesIn(texts.join(' '), variables).flatMap((each) => this.sourceOf(each, step) ?? []);
    const setsCookie = ({ index }: Step): boolean =>
      headerOf(this.exchanges[index]?.response.headers ?? [], 'set-cookie') !== undefined;
    // Some services renew the cookie in every answer.
    return used.length > 0 ? used : steps.filter(setsCookie).slice(0, 1);
  }

  private answered(reference: string, from: Step): string {
    const [, , side = 'response', part = 'cookies', , , path = ''] = OF_REQUEST.exec(reference)!;
    const message = this.exchanges[from.index]?.[side as keyof Exchange];
    const value = message && valueIn(message, part, path);
    if (value !== undefined) return value;
    const seen = part === 'body' && message ? `: ${message.body.toString().replace(/\s+/g, ' ').slice(0, 300)}` : '';
    throw new MissingValue(`{{${reference}}} is not in the ${side} of line ${from.line}${seen}`);
  }
}

function isTooDeep({ headers, body }: HttpRequest): boolean {
  if (body.length <= NESTING_MAX || !mediaTypeOf(headers).endsWith('json')) return false;
  const brackets = String(body)
    .replace(/\\./g, '')
    .replace(/"[^"]*"|[^"[\]{}]+/g, '');
  let depth = 0;
  return [...brackets].some((sign) => (depth += '[{'.includes(sign) ? 1 : -1) > NESTING_MAX);
}

/** A cookie that the step names itself takes the place of the jar's. */
function withCookieHeader(headers: readonly Header[], cookies: string): readonly Header[] {
  if (cookies === '') return headers;
  const own = headerOf(headers, 'cookie')?.split(/;\s*/) ?? [];
  const others = cookies.split('; ').filter((each) => !own.some((text) => pairOf(text)[0] === pairOf(each)[0]));
  return [...headers.filter(([name]) => name.toLowerCase() !== 'cookie'), ['Cookie', [...own, ...others].join('; ')]];
}
