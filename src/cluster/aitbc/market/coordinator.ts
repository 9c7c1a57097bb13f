import type { Host } from '../../../sim/api.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { Pool } from '../../infrastructure/postgres/client.ts';
import { RedisClient } from '../../infrastructure/redis/client.ts';
import type { Reply } from '../../infrastructure/redis/protocol.ts';
import { Failure, failureOf } from '../../infrastructure/runtime/failure.ts';
import type { Method } from '../../infrastructure/runtime/packet.ts';
import { Service } from '../../infrastructure/runtime/service.ts';
import { attempt, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { App } from '../layout.ts';
import type { PodEnvironment } from '../pod-environment.ts';
import { JobTable } from './job-table.ts';
import {
  CANCEL,
  DELIVER,
  HEALTH,
  LOG_IN,
  OFFERS,
  POLL,
  READ_JOB,
  RESERVATION_US,
  RESERVE,
  SESSION_US,
  SUBMIT,
} from './protocol.ts';

/** The product's own figures, but for the wait for the database, which is ours: it has none. */
const POOL_SIZE = 15;
const DATABASE_TIMEOUT_US: Us = 8 * SECOND;
const REDIS_TIMEOUT_US: Us = 5 * SECOND;
const CACHE_S = 300;
/** Between the work of a request and its answer, where a kill leaves the one without the other. */
const RENDER_US: Us = 2 * MS;
/** PostgreSQL's read_only_sql_transaction. */
const READ_ONLY = '25006';

/** The API. Jobs are in PostgreSQL; sessions, the reservation and the cache of offers are in Redis. */
export class Coordinator extends Service {
  /** Whether its last command got through. */
  reachesRedis = true;
  offersAsked = 0;
  offersFailed = 0;
  private readonly pool: Pool;
  private readonly around: PodEnvironment;
  private redis: RedisClient | null = null;
  private ids = 0;

  constructor(host: Host, around: PodEnvironment) {
    super(host);
    this.around = around;
    const server = (): number => this.resolve('postgresql');
    this.pool = new Pool(
      this,
      { user: 'coordinator', application: 'coordinator', server, timeoutUs: DATABASE_TIMEOUT_US },
      POOL_SIZE,
    );
    const jobs = new JobTable(host, this.pool, around.guards, () => this.freshId());
    this.serve(HEALTH, ({ isDeep }) => this.health(isDeep));
    this.offer(LOG_IN, () => this.logIn());
    this.offer(OFFERS, ({ session }) => this.signed(session, this.offers()));
    this.offer(RESERVE, ({ session }) => this.signed(session, this.reserve()));
    this.offer(SUBMIT, ({ session, intent }) => this.signed(session, jobs.submit(intent)));
    this.offer(READ_JOB, ({ session, job }) => this.signed(session, jobs.stateOf(job)));
    this.offer(CANCEL, ({ session, job }) => this.signed(session, jobs.cancel(job)));
    this.offer(POLL, (claim) => jobs.claim(claim));
    this.offer(DELIVER, (result) => jobs.complete(result.job, result));
  }

  protected override *main(): Task {
    yield* sleep(this.around.queueUs(this.host.id));
    this.host.log('info', () => 'Application startup complete.');
  }

  private offer<Request, Answer>(about: Method<Request, Answer>, begin: (request: Request) => Task<Answer>): void {
    this.serve(about, (request) => this.work(about.name, begin(request)));
  }

  private *work<Answer>(route: string, task: Task<Answer>): Task<Answer> {
    yield* sleep(this.around.queueUs(this.host.id));
    const answer = yield* attempt(task);
    if (answer instanceof Failure) {
      if (answer.code === '401' || answer.code === '404') throw answer;
      // A login that a partition held back may reach the old primary when it has become a standby.
      if (answer.code === READ_ONLY && this.around.guards.has('leave-standby')) this.pool.closeIdle();
      this.host.log('error', () => `${route} failed: ${answer.message}`);
      throw new Failure('500', 'Internal Server Error');
    }
    if (answer !== '') yield* sleep(RENDER_US);
    return answer;
  }

  /** It needs no worker, so it answers while all of them hang. */
  private *health(isDeep: boolean): Task<string> {
    if (isDeep && (yield* attempt(this.pool.query('SELECT 1'))) instanceof Failure)
      throw new Failure('503', 'database unavailable');
    return 'ok';
  }

  private *logIn(): Task<string> {
    const session = `session:${this.freshId()}`;
    yield* this.command('SET', session, 'tenant', 'EX', SESSION_US / SECOND);
    this.host.reached('logged-in');
    return session;
  }

  /** Without an answer of Redis the token's signature has to do. */
  private *signed<Answer>(session: string, task: Task<Answer>): Task<Answer> {
    if (session !== '' && (yield* attempt(this.command('GET', session))) === null)
      throw new Failure('401', 'session not found');
    return yield* task;
  }

  private *offers(): Task<string> {
    this.offersAsked++;
    const cached = this.reachesRedis ? yield* attempt(this.command('GET', 'cache:offers')) : null;
    if (typeof cached === 'string') return cached;
    const result = yield* attempt(this.pool.query('SELECT gpu, price FROM offers'));
    if (result instanceof Failure) {
      this.offersFailed++;
      throw result;
    }
    const text = JSON.stringify(result.rows);
    this.spawn(attempt(this.command('SET', 'cache:offers', text, 'EX', CACHE_S)));
    return text;
  }

  private *reserve(): Task<boolean> {
    const exclusive = this.around.guards.waives('exclusive-reservation') ? [] : ['NX'];
    return (
      (yield* this.command('SET', 'reservation:gpu', this.freshId(), 'EX', RESERVATION_US / SECOND, ...exclusive)) !==
      null
    );
  }

  private *command(...words: readonly (string | number)[]): Task<Reply> {
    this.redis ??= new RedisClient(this, { server: () => this.resolve('redis'), timeoutUs: REDIS_TIMEOUT_US });
    try {
      const reply = yield* this.redis.command(...words);
      this.reachesRedis = true;
      return reply;
    } catch (thrown) {
      const failure = failureOf(thrown);
      this.reachesRedis = failure.code === 'OOM';
      if (!this.reachesRedis) this.redis = null;
      this.host.reached('redis-failed');
      this.host.log('warn', () => `redis: ${failure.message}`);
      throw failure;
    }
  }

  private resolve(service: App): number {
    return this.around.resolvesNames ? this.around.route(service, this.host.id) : -1;
  }

  private freshId(): string {
    return `${this.host.id}.${this.host.incarnation}.${++this.ids}`;
  }
}
