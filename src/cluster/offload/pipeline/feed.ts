import type { Host } from '../../../sim/api.ts';
import { DOMAIN, mix2, scale } from '../../../sim/mix.ts';
import { HOUR, MS, SECOND, type Us } from '../../../sim/time.ts';
import { type Block, INSERT } from '../../infrastructure/clickhouse/protocol.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { Service } from '../../infrastructure/runtime/service.ts';
import { attempt, Signal, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import { HOST } from '../layout.ts';
import { type Site, unixUs } from './site.ts';

/** The exchanges, as the run and its faults set them. */
export interface Market {
  readonly seed: number;
  isOpen: boolean;
  /** Of the usual volume. */
  percent: number;
  /** By how much rows are older than usual when they arrive. */
  lateUs: Us;
  onProduced(): void;
  onStored(): void;
}

/** Each table gets one sampled row for so long: six to a cycle. */
const SAMPLE_US: Us = 150 * SECOND;
const BACKLOG_SAMPLES = 6;
const INSERT_US: Us = 30 * SECOND;

/** The exchanges with Redpanda behind them: trades wait here, in their order, until ClickHouse has stored them. */
export class Feed extends Service {
  acknowledged = 0;
  private sequence = 0;
  private newestUs = 0;
  private readonly waiting: Block[] = [];
  private readonly produced = new Signal();
  private readonly site: Site;
  private readonly market: Market;

  constructor(host: Host, site: Site, market: Market) {
    super(host);
    this.site = site;
    this.market = market;
  }

  get request(): number {
    return this.waiting.length === 0 ? 0 : this.sequence;
  }

  /** The trades of a span of time that ended so long ago. */
  produce(spanUs = SAMPLE_US, agoUs = 0): void {
    const { site, market } = this;
    const sequence = ++this.sequence;
    const draw = (purpose: number, min: number, max: number): number =>
      scale(mix2(market.seed, DOMAIN.clientOperation, sequence, purpose), min, max);
    const atMs = Math.floor((unixUs(site, this.host) - agoUs) / MS) - draw(0, 5_000, 60_000);
    this.newestUs = Math.max(this.newestUs + MS, atMs * MS);
    const trades = (((site.settings.rowsPerHour * spanUs) / HOUR) * market.percent * draw(1, 90, 110)) / 10_000;
    for (const { name, perMille } of trades === 0 ? [] : site.tables) {
      const row = { sequence, atUs: this.newestUs - market.lateUs, count: Math.ceil((trades * perMille) / 1_000) };
      this.waiting.push({ table: name, rows: [row] });
      market.onProduced();
    }
    this.produced.notify();
  }

  protected override *main(): Task {
    const spanUs = this.site.settings.backlogUs / BACKLOG_SAMPLES;
    for (let back = BACKLOG_SAMPLES; back > 0; back--) this.produce(spanUs, back * spanUs);
    this.spawn(this.deliver());
    for (; this.market.isOpen; yield* sleep(SAMPLE_US)) this.produce();
  }

  private *deliver(): Task {
    for (;;) {
      yield* this.until(this.produced, () => this.waiting.length > 0);
      const blocks = [...this.waiting];
      if ((yield* attempt(this.call(HOST.clickhouse, INSERT, blocks, INSERT_US))) instanceof Failure) {
        yield* sleep(INSERT_US);
        continue;
      }
      this.acknowledged += blocks.length;
      for (const _ of this.waiting.splice(0, blocks.length)) this.market.onStored();
    }
  }
}
