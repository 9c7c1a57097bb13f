/** The exits of services with an error code. Those that nothing excuses become findings. */
import type { Engine } from '../../engine/engine.ts';
import { SPARES_CRASH } from '../../plan/losses.ts';
import { messageOf } from '../../plan/messages.ts';
import type { Finding } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { Us } from '../../sim/time.ts';

type Args = Finding['args'];

/** A finding may have only the beginning of a long line. */
const COMPARED_LENGTH = 100;

/** A service that has crashed so often may never get further. */
const PUT_OFF_MAX = 8;
/** A crash explains why a cluster does not serve. */
const ABOUT_PROGRESS = ['INV-RECOVERS', 'INV-QUORUM-SERVES'];

const kindOf = (line: unknown): string => messageOf(masked(String(line)));

export class Exits {
  private readonly engine: Engine;
  private readonly latest = new Map<number, { readonly atUs: Us; readonly args: Args }>();
  /** The first of each kind. */
  private readonly unexplained = new Map<string, Pick<Finding, 'site' | 'args'>>();
  /** The crashes that will be reported at the end. */
  private readonly putOff: Pick<Finding, 'site' | 'args'>[] = [];

  constructor(engine: Engine) {
    this.engine = engine;
    engine.lastChecks.push(() => this.report());
  }

  /** `origin` has the arguments that tell this exit from others, beside its line. */
  note(host: number, printed: string, origin: Args): void {
    this.latest.set(host, { atUs: this.engine.world.nowUs, args: { lastWords: printed, ...origin } });
  }

  addUnexplained(site: string, args: Args): void {
    this.noteFatal(args);
    const kind = JSON.stringify([
      site,
      args['code'],
      args['crashStack'],
      kindOf(args['error']),
      kindOf(args['linesAround']),
    ]);
    if (!this.unexplained.has(kind)) this.unexplained.set(kind, { site, args });
  }

  /** Reports a crash or a fatal line. That ends the run, unless its plan is made to see what such a failure hides. */
  addCrash(site: string, args: Args): void {
    const { engine, putOff } = this;
    this.noteFatal(args);
    putOff.push({ site, args });
    if (!engine.plan.settings?.[SPARES_CRASH] || putOff.length >= PUT_OFF_MAX) this.reportCrashes();
  }

  /** For a finding about a service that does not come back: how it has ended last. */
  latestOf(host: number): Args {
    const { world, subject } = this.engine;
    const { atUs = -Infinity, args = {} } = this.latest.get(host) ?? {};
    return world.nowUs - atUs <= subject.restUsMax ? args : {};
  }

  /**
   * Exits are reported when the services are back or the run has failed, because a service that stays down is the graver
   * finding. The exits that such a finding is about are not reported again. Returns whether the run goes on.
   */
  report(): boolean {
    const { engine } = this;
    if (this.putOff.length > 0) {
      const others = engine.findings.filter(({ property }) => !ABOUT_PROGRESS.includes(property));
      engine.findings.splice(0, Infinity, ...others);
      this.reportCrashes();
    }
    const told = engine.findings
      .filter(({ property }) => property === 'INV-RECOVERS')
      .flatMap(({ args }) => [
        ...(args['lastWords'] === undefined ? [] : [kindOf(args['lastWords'])]),
        ...(args['printed'] === undefined ? [] : [kindOf(args['printed']).slice(0, COMPARED_LENGTH)]),
      ]);
    for (const { site, args } of this.unexplained.values()) {
      const own = kindOf(args['error']);
      if (!told.includes(own) && !told.includes(own.slice(0, COMPARED_LENGTH)))
        engine.report('INV-NO-EXCEPTION', site, args);
    }
    this.unexplained.clear();
    return engine.running;
  }

  private noteFatal({ on, error, line = error }: Args): void {
    const { machines, trace, nowUs } = this.engine.world;
    const host = machines.findIndex(({ name }) => name === on);
    trace.note(nowUs, host, 'has a fatal error that nothing excuses', { type: 'fatal', line: masked(String(line)) });
  }

  private reportCrashes(): void {
    for (const { site, args } of this.putOff.splice(0)) this.engine.report('INV-NO-EXCEPTION', site, args);
  }
}
