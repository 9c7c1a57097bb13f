/** Tries every route of the running service in the order of a user's visit: register, log in, create, read, change, delete. */

import { type HttpResponse, headerOf } from '../../system/http/messages.ts';
import { jsonOf } from '../races/journeys/journey.ts';
import { type Account, adminIn, signedTokens, waysToLogIn } from './accounts.ts';
import { BodySearch, type Recall } from './body.ts';
import { type Draft, type Line, UNKNOWN_ROUTE } from './line.ts';
import { leavesOf, Memory, normal, resourceOf } from './memory.ts';
import type { Connection } from './observed.ts';
import type { Operation } from './openapi.ts';
import type { Routes } from './routes.ts';
import { type Attempt, isDenied, Sender, type SenderOptions } from './sender.ts';
import type { Tables } from './tables.ts';
import { another, textFor, valuesByName } from './values.ts';

/** The last attempt at a route. */
export interface Visit extends Draft {
  /** The method and the path with its parameters, as in `GET /notes/{id}`. */
  readonly route: string;
  readonly name: string;
  readonly response: HttpResponse;
  readonly works: boolean;
  /** Whether it is meant to change data, which a login is not. */
  readonly isWrite: boolean;
  readonly mayHaveWritten?: boolean;
  /** The first errors that the service printed meanwhile. */
  readonly errors?: readonly string[];
  /** The connections that failed while it was handled. */
  readonly calls?: readonly Connection[];
}

export interface TourOptions extends SenderOptions {
  readonly mailHost: string | undefined;
  readonly tables: Tables;
  /** The accounts in the tables may have one of these. */
  readonly passwords: readonly string[];
}

const REGISTER =
  /(regist(er|ration|ro)|sign[-_]?up|create[-_]?(admin|user|account)|setup|bootstrap|install|first[-_]?(run|user))(\/\w+|[-_]?(local|email|user|account))?$|\/(users?|accounts?|customers)(\/(create|add|new))?\/?$/i;
const LOGIN =
  /(log[-_]?in|sign[-_]?in|authenticat\w+)([-_/]?(local|email|password|user|account))?$|\/(sessions?|tokens?|auth)\/?$/i;
const PLAIN_ACCOUNT = { username: null, email: null, password: null };
const CSRF = /[cx]srf/i;
const CONFIRM = /confirm|verif|activat/i;
/** These may end the session, so they come last. */
const LEAVING = /log[-_]?out|sign[-_]?out|revoke|password|refresh/i;
const REMOVING = /(\/admin)?\/(delete|remove|destroy|ban|block|deactivate|disable|archive|cancel|close)\b/i;
const OWN_ACCOUNT = /^(user|account|profile|session|token|authentication)$/;
const [ATTEMPTS_MAX, REPEATS_MAX, WRAPPERS_MAX] = [24, 4, 3];
/** These bound the time for a service with hundreds of routes. */
const REQUESTS_MAX = 2_000;

const depthOf = ({ path }: Operation): number => path.split('{').length;

/** Requests that take something away come last, and the very last are those that may end the session. */
function lateness({ method, path }: Operation): number {
  if (method === 'GET' && !/out\b/i.test(path)) return 0;
  const removes = method === 'DELETE' || REMOVING.test(path);
  if (/(log|sign)[-_]?out/i.test(path) || (removes && OWN_ACCOUNT.test(resourceOf(path.replace(REMOVING, '')))))
    return 3;
  return LEAVING.test(path) ? 2 : Number(removes);
}

/** Some services answer 200 whatever happens. */
const SAYS_FAILURE = /^\{[^{]*"(?:(?:success|ok|status)":(?:false|"(?:error|fail\w*)")|error":(?:true|"[^"]|\{"))/;

function works({ status, headers, body }: HttpResponse, { path }: Operation): boolean {
  const isSentToLogin =
    /log-?in|sign-?in/i.test(headerOf(headers, 'location') ?? '') && !REGISTER.test(path) && !LEAVING.test(path);
  return status >= 200 && status < 400 && !isSentToLogin && !SAYS_FAILURE.test(body);
}

export class Tour {
  /** Those that work are in the order in which they were sent. */
  readonly visits = new Map<string, Visit>();
  private readonly line: Line;
  private readonly routes: Routes;
  private readonly options: TourOptions;
  private readonly memory: Memory;
  private readonly accounts: Account[] = [];
  private readonly sender: Sender;
  private mailed: string[] = [];

  constructor(line: Line, routes: Routes, options: TourOptions) {
    this.line = line;
    this.routes = routes;
    this.options = options;
    this.memory = new Memory(line);
    this.sender = new Sender(line, options);
  }

  run(): void {
    const all = this.routes.operations.filter(
      (each) => !/graphi?ql/i.test(each.path) && (!each.isGuess || this.exists(each)),
    );
    const having = (pattern: RegExp, ...methods: string[]): Operation[] =>
      all
        .filter(({ method, path }) => methods.includes(method) && pattern.test(path))
        .sort((one, other) => depthOf(one) - depthOf(other));
    const logins = having(LOGIN, 'POST').filter(({ path }) => !LEAVING.test(path) || /log-?in/i.test(path));
    const usual = (...methods: string[]): Operation[] =>
      having(/./, ...methods).filter((each) => lateness(each) === 0 && !logins.includes(each));
    for (const each of having(CSRF, 'GET')) this.fetchCsrfToken(each);
    for (const each of having(REGISTER, 'POST')) if (depthOf(each) === 1) this.register(each);
    this.confirm(having(CONFIRM, 'POST', 'GET', 'PUT', 'PATCH'));
    this.logIn(logins);
    // What one route creates or lists may be what another needs.
    const [creates, lists] = [usual('POST'), usual('GET').filter((each) => depthOf(each) === 1)];
    for (const each of creates) if (this.hasParameters(each)) this.visit(each);
    for (const each of lists) this.visit(each);
    for (let pass = 0, before = -1; pass < 3 && before < this.working; pass++) {
      before = this.working;
      for (const each of creates) this.visit(each);
    }
    // What belongs to something else is deleted before that is.
    const late = all
      .toReversed()
      .filter(lateness)
      .sort((one, other) => lateness(one) - lateness(other) || depthOf(other) - depthOf(one));
    for (const each of [...usual('PUT', 'PATCH'), ...usual('GET').filter((one) => !lists.includes(one)), ...late])
      this.visit(each);
  }

  private get working(): number {
    return [...this.visits.values()].filter((each) => each.works).length;
  }

  private exists({ method, path }: Operation): boolean {
    const statusOf = (target: string): number =>
      this.line.send({ method, target, headers: this.options.headers, ...(method === 'POST' && { body: {} }) }).response
        .status;
    const status = statusOf(path);
    return status < 400 || (status !== 404 && status !== 405 && (status === 401 || status !== statusOf(UNKNOWN_ROUTE)));
  }

  private fetchCsrfToken(operation: Operation): void {
    const visit = this.visit(operation);
    const [path, value] =
      leavesOf(jsonOf(visit?.response.body ?? '')).find(([at]) => /srf|token/i.test(at.join())) ?? [];
    const token = visit?.works && path && this.memory.refer(visit.name, 'response', path, value);
    if (token) this.sender.csrf = [['X-CSRF-Token', token]];
  }

  private register(operation: Operation): void {
    const visit = this.visit(operation);
    if (!visit?.works) return;
    const sent = (pattern: RegExp): string | undefined => {
      const [path, value] = leavesOf(visit.body).find(([at]) => pattern.test(normal(at.at(-1)!))) ?? [];
      return path && (visit.isForm ? String(value) : this.memory.refer(visit.name, 'request', path, value));
    };
    this.accounts.push({
      email: sent(/mail/),
      username: sent(/^(username|login|handle)$/) ?? sent(/^name$/),
      password: sent(/pass|pwd|senha/),
    });
  }

  /** Reads the mail that the registration has caused, and sends its token to the route that wants it. */
  private confirm(operations: readonly Operation[]): void {
    const [{ mailHost }, email] = [this.options, this.accounts[0]?.email];
    if (mailHost === undefined || email === undefined || operations.length === 0) return;
    const draft = { method: 'GET', target: `http://${mailHost}/latest?to=${email}`, headers: [] };
    const { response } = this.line.send(draft);
    const { links: [link] = [], codes = [] } = Object(response.status === 200 ? jsonOf(response.body) : {});
    const last = (link?.segments?.length ?? 0) - 1;
    const places = [
      ...leavesOf(link?.query, ['links', '0', 'query']),
      [['links', '0', 'segments', `${last}`], link?.segments?.[last]],
      [['codes', '0'], codes[0]],
    ] as const;
    this.mailed = places.flatMap(
      ([path, value]) => (/\d/.test(value) && this.memory.refer('mail', 'response', path, value)) || [],
    );
    if (this.mailed.length === 0) return;
    this.visits.set('mail', { ...draft, route: 'the mail', name: 'mail', response, works: true, isWrite: false });
    operations.filter(({ path }) => !/send|new|reset/i.test(path)).some((each) => this.visit(each)?.works);
  }

  private logIn(operations: readonly Operation[]): void {
    const { env, tables, passwords } = this.options;
    const seeded = tables.accounts.flatMap((account) => passwords.map((password) => ({ ...account, password })));
    const accounts = [adminIn(env), ...this.accounts, ...seeded].filter(({ password }) => password);
    const recalls = (accounts.length > 0 ? accounts : [{}]).flatMap(waysToLogIn);
    const earlier = this.sender.credentials;
    this.sender.credentials = [];
    recalls.some((recall) => operations.some((operation) => this.visit(operation, recall)?.works));
    if (this.sender.credentials.length > 0) return;
    this.sender.credentials =
      earlier.length > 0 || this.visits.get(`POST ${operations[0]?.path}`)?.works ? earlier : signedTokens(env);
  }

  private hasParameters(operation: Operation): boolean {
    return this.targetsOf(operation).length > 0 && !this.targetsOf(operation)[0]!.isGuess;
  }

  /** The path and the query with the most likely values, and then with the second most likely ones. */
  private targetsOf({ method, path, parameters = {}, query = {} }: Operation): { target: string; isGuess: boolean }[] {
    const literal = (value: unknown): string => encodeURIComponent(String(value || 1).toWellFormed());
    const targets = [0, 1].map((choice) => {
      let isGuess = false;
      const filled = path.replace(/\{([^}]*)\}|[^{]+/g, (text, name: string | undefined, offset: number) => {
        if (name === undefined) return encodeURI(text.toWellFormed());
        const isOwnOnly = method !== 'GET' && OWN_ACCOUNT.test(resourceOf(path));
        const known = [...this.fromMail(name), ...this.memory.forParameter(name, path.slice(0, offset), isOwnOnly)];
        isGuess ||= known.length === 0;
        return known[choice] ?? known[0] ?? literal(parameters[name]);
      });
      const pairs = Object.entries(query).map(
        ([name, value]) => `${literal(name)}=${this.recall(name)[0] ?? literal(value)}`,
      );
      return { target: pairs.length === 0 ? filled : `${filled}?${pairs.join('&')}`, isGuess };
    });
    return targets[0]!.target === targets[1]!.target ? targets.slice(1) : targets;
  }

  private fromMail(name: string): string[] {
    return /token|hash|^(otp|code)$|(verif|confirm|activat)/i.test(name) && !/pass|refresh/i.test(name)
      ? this.mailed
      : [];
  }

  private recall(name: string): string[] {
    const password = /^(current|old)_?password$/i.test(name) ? this.accounts[0]?.password : undefined;
    const refresh = /^refresh_?token$/i.test(name) ? this.memory.forParameter(name, '') : [];
    return [
      ...(password === undefined ? [] : [password]),
      ...refresh,
      ...this.fromMail(name),
      ...this.memory.forField(name),
      ...(/^(access_?|auth_?)?token$/i.test(name) && this.sender.token ? [this.sender.token] : []),
    ].slice(0, 2);
  }

  /** Undefined if the route works already. `login` gives the values of an account. */
  private visit(operation: Operation, login?: Recall): Visit | undefined {
    const route = `${operation.method} ${operation.path}`;
    const earlier = this.visits.get(route);
    if (earlier?.works || (earlier !== undefined && this.line.sent > REQUESTS_MAX)) return undefined;
    let last: Attempt | undefined;
    for (const { target } of this.targetsOf(operation)) {
      const tried = this.search(operation, target, login ?? ((name) => this.recall(name)));
      if (last === undefined || works(tried.response, operation)) last = tried;
      if (works(tried.response, operation) || isDenied(tried.response)) break;
    }
    const { observed, printed, ...sent } = last!;
    const name = earlier?.name ?? this.nameFor(operation, login !== undefined);
    const visit = {
      ...sent,
      route,
      name,
      errors: printed.filter((line) => /error/i.test(line)).slice(0, 3),
      calls: observed.flatMap(({ fails }) => fails ?? []),
      works: works(sent.response, operation),
      isWrite: operation.method !== 'GET' && !login && !LEAVING.test(operation.path),
    };
    this.visits.delete(route);
    this.visits.set(route, visit);
    if (!visit.works) return visit;
    this.memory.learn(name, operation, visit.isForm ? undefined : visit.body, visit.response);
    const mayLogIn = login !== undefined || (this.sender.credentials.length === 0 && REGISTER.test(operation.path));
    const given = mayLogIn ? this.memory.credentialsIn(name, visit.response, this.routes.keyHeaders) : [];
    if (given.length > 0) this.sender.takeToken(given);
    return visit;
  }

  private nameFor({ method, path }: Operation, isLogin: boolean): string {
    const resource = resourceOf(path) || 'root';
    const stem = isLogin ? 'login' : method === 'POST' ? resource : `${method.toLowerCase()}-${resource}`;
    const taken = new Set(['mail', ...[...this.visits.values()].map(({ name }) => name)]);
    for (let count = 1; ; count++)
      if (!taken.has(count === 1 ? stem : stem + count)) return count === 1 ? stem : stem + count;
  }

  /** Sends the request until it works or no change is left to try. */
  private search(operation: Operation, target: string, recall: Recall): Attempt {
    const { method, bodies = [] } = operation;
    if (bodies.length === 0 && (method === 'GET' || method === 'DELETE'))
      return this.sender.send({ method, target, headers: [] });
    let first: Attempt | undefined;
    const { tables } = this.options;
    const stated = bodies.length > 0 ? bodies : [...this.updatesFor(operation), {}];
    const starts = [...stated, ...(method === 'POST' && !LOGIN.test(target) ? tables.bodiesFor(operation.path) : [])];
    for (const body of starts) {
      const search = new BodySearch(operation, body, this.line, recall, tables, this.visits.size + 1);
      const last = this.refine(operation, target, search);
      // Reads from a text are not seen, so each field that got one is tried as an object too.
      if (body === stated.at(-1) && search.sought.length <= WRAPPERS_MAX)
        starts.push(...search.sought.filter((name) => !valuesByName(name, 0)).map((name) => ({ [name]: {} })));
      if (works(last.response, operation)) return last;
      first ??= last;
      if (isDenied(last.response) || last.response.status === 404 || this.line.sent > REQUESTS_MAX) break;
    }
    if (method !== 'POST' || !REGISTER.test(operation.path) || isDenied(first!.response)) return first!;
    // A service may read many optional fields, and accept none of the values that they were given.
    const { body } = new BodySearch(operation, PLAIN_ACCOUNT, this.line, recall, tables, this.visits.size + 1);
    const plain = this.sender.send({ method, target, headers: [], body });
    return works(plain.response, operation) ? plain : first!;
  }

  /** An update mostly takes the fields that the resource was created with. */
  private updatesFor({ method, path }: Operation): unknown[] {
    const resource = resourceOf(path);
    const created = [...this.visits.values()].find(
      (each) => each.works && each.isWrite && each.method === 'POST' && resourceOf(each.route) === resource,
    );
    if (method === 'POST' || created?.body === undefined) return [];
    const changed = (key: string, value: unknown): unknown => {
      if (/pass|mail|^(user_?name|login)$/i.test(key)) return undefined;
      return typeof value === 'string' && value === textFor(key) ? another(value, 1) : value;
    };
    return [JSON.parse(JSON.stringify(created.body, changed))];
  }

  private refine(operation: Operation, target: string, search: BodySearch): Attempt {
    const isUndocumented = (operation.bodies ?? []).length === 0;
    let isForm = operation.isForm ?? false;
    let [best, kept]: [Attempt?, Attempt?] = [];
    let [repeats, wasFilled, isSimplified] = [0, false, false];
    const fillFromCopies = (last: Attempt): boolean => search.fill(this.sender.followCopies(last));
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const last = this.sender.send({
        method: operation.method,
        target,
        headers: [],
        body: structuredClone(search.body),
        isForm,
      });
      const { response, observed } = last;
      const isAccepted = works(response, operation);
      if (isAccepted) kept = last;
      // Of attempts that get the same answer, the first has the most natural values.
      repeats =
        response.body === best?.response.body && !observed.some(({ field }) => field) && !wasFilled ? repeats + 1 : 0;
      if (
        !isSimplified &&
        repeats === 0 &&
        (attempt === 0 || isForm === best!.isForm || observed.some(({ field }) => field))
      )
        best = last;
      // A service without checks accepts an empty body, but a request with the fields that it reads tests more.
      wasFilled = (!isAccepted || isUndocumented) && search.fill(last);
      if (isUndocumented && leavesOf(search.body).length === 0) wasFilled ||= fillFromCopies(last);
      if (wasFilled) continue;
      if (
        attempt === 0 &&
        !isAccepted &&
        isUndocumented &&
        !observed.some(({ parsed }) => parsed) &&
        !isDenied(response) &&
        response.status !== 404
      ) {
        isForm = true;
        continue;
      }
      if (isAccepted && operation.method === 'POST' && search.unwrap()) continue;
      // A handler may log an error of the database, and then answer as if nothing had happened or not at all.
      const isRejected = observed.some(({ sqlError }) => sqlError);
      // A service may refuse a registration for the role that it asks for.
      const mayBeRole =
        !isSimplified && REGISTER.test(operation.path) && /role|admin/i.test(JSON.stringify(search.body));
      if (isDenied(response) && mayBeRole && (isSimplified = search.simplify())) continue;
      if (isDenied(response) || this.line.sent > REQUESTS_MAX) break;
      if (isAccepted || response.status === 0) {
        if (isRejected && repeats < REPEATS_MAX && search.correct(last)) continue;
        break;
      }
      if ((repeats < REPEATS_MAX && search.correct(last)) || fillFromCopies(last) || search.unwrap()) continue;
      if (isSimplified || !search.simplify()) break;
      isSimplified = true;
    }
    return kept ?? best!;
  }
}
