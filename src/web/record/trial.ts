/** A recording on its way into files: it makes the files for some drafts, and plays them in the simulation. */
import { readFileSync } from 'node:fs';
import { isUserError } from '../../plan/user-error.ts';
import { parseJourney } from '../races/journeys/parse.ts';
import { blocksOf } from './blocks.ts';
import { type Changes, changedConfig } from './config-changes.ts';
import { type Data, plainName } from './data.ts';
import { type Files, filesOf } from './files.ts';
import type { Material } from './material.ts';
import type { Recording } from './recording.ts';
import type { Hidden } from './secrets.ts';
import { type Draft, routesIn } from './selection.ts';
import type { Stage } from './stage.ts';
import { play, shown, type Verdict } from './verdict.ts';

type Fixed = Omit<Changes, 'material' | 'folder' | 'otherJourneys'>;

export class Trial {
  readonly stage: Stage;
  /** These three are settled by the first boots. */
  changes: Fixed;
  args: readonly string[];
  env: Material['env'];
  base = 'http://localhost';
  /** This journey is played first, because it is likely to fail again. */
  private lastFailed = '';
  private readonly configText: string;
  private readonly schema: string;
  private readonly common: Data['tables'];

  constructor(stage: Stage, configText: string, changes: Fixed, { scenes, exchanges }: Recording) {
    [this.stage, this.configText, this.changes] = [stage, configText, changes];
    [this.args, this.env] = [[], changes.service.env];
    const saved = scenes.filter((scene) => routesIn(scene).size > 0).flatMap((scene) => scene.data() ?? []);
    const schemas = [...Map.groupBy(saved, ({ schema }) => schema)].filter(([schema]) => schema !== '');
    const [schema = '', usual = []] = schemas.sort((left, right) => right[1].length - left[1].length)[0] ?? [];
    const written = new Set(
      exchanges.flatMap(({ writes }) => writes.map((write) => plainName(write.split(' ')[1] ?? ''))),
    );
    const isCommon = (name: string, rows: readonly string[]): boolean =>
      !written.has(plainName(name)) &&
      usual.every(({ tables }) => tables.get(name)?.rows.join('\n') === rows.join('\n'));
    this.schema = schema;
    this.common = new Map([...(usual[0]?.tables ?? [])].filter(([name, { rows }]) => isCommon(name, rows)));
  }

  /** `emptied` names tables whose rows are left out. */
  materialOf(drafts: readonly Draft[], emptied: ReadonlySet<string> = new Set()): Material {
    const { service, hosts } = this.changes;
    const names: string[] = [];
    const journeys = drafts.map((draft, at) => {
      const { exchanges, data } = draft;
      const rows = [
        ...[...data.tables.values()].flatMap((table) => table.rows),
        ...data.mongodb.flatMap((each) => each.documents),
      ].join('\n');
      const blocks = blocksOf(exchanges, (text) => rows.includes(text), hosts.smtp);
      const tables = new Map([...data.tables].filter(([name]) => !this.common.has(name) && !emptied.has(name)));
      const stem = nameOf(draft, drafts.slice(0, at));
      const count = names.push(stem) && names.filter((each) => each === stem).length;
      return { name: count === 1 ? stem : `${stem}-${count}`, blocks, data: { ...data, tables } };
    });
    const common = new Map([...this.common].filter(([name]) => !emptied.has(name)));
    const answers = new Map(service.outside.map(({ host, answers: each }) => [host, each]));
    return { env: this.env, args: this.args, schema: this.schema, common, answers, journeys };
  }

  output(hidden: Hidden, folder: string, otherJourneys: readonly string[] = []): { config: string; files: Files } {
    const config = changedConfig(this.configText, {
      ...this.changes,
      material: hidden.material,
      folder,
      otherJourneys,
    });
    return { config, files: filesOf(hidden, { base: this.base, hosts: this.changes.hosts }) };
  }

  load(hidden: Hidden): ReturnType<Stage['load']> {
    const { config, files } = this.output(hidden, this.stage.folder);
    return this.stage.load(config, files);
  }

  journeyNamed(name: string): ReturnType<typeof parseJourney> {
    const file = `${this.stage.folder}/${name}.http`;
    return parseJourney(file, readFileSync(file, 'utf8'));
  }

  /** Plays the journeys, up to the first that fails. */
  async verify(hidden: Hidden): Promise<Verdict> {
    const verdict: Verdict = { failed: new Map(), changing: new Set() };
    const isSuspect = ({ name }: { name: string }): number => Number(name === this.lastFailed);
    for (const { name, blocks } of hidden.material.journeys.toSorted(
      (left, right) => isSuspect(right) - isSuspect(left),
    )) {
      try {
        const system = await this.load(hidden);
        await system.drive(
          (run, subject) => play(run, subject, blocks, this.changes.hosts.api, verdict),
          this.journeyNamed(name),
        );
      } catch (error) {
        if (!isUserError(error)) throw error;
        for (const { exchange } of blocks)
          if (exchange) verdict.failed.set(exchange, shown(error.message.split('\n')[0]!));
      }
      if (verdict.failed.size === 0) continue;
      this.lastFailed = name;
      break;
    }
    return verdict;
  }
}

/** After the things that it writes to and that earlier journeys do not, such as `users-orders`. */
function nameOf(draft: Draft, earlier: readonly Draft[]): string {
  const known = new Set(earlier.flatMap((each) => [...routesIn(each)]));
  const isThing = (part: string): boolean => /^[a-z][\w-]*$/.test(part) && !/^(api|v\d+|schema)$/.test(part);
  const things = [...routesIn(draft)]
    .filter((route) => !known.has(route))
    .flatMap((route) => {
      const parts = route.toLowerCase().split(/[ /]/).slice(1).filter(isThing);
      return parts.findLast((part) => part.endsWith('s')) ?? parts[0] ?? [];
    });
  return [...new Set(things)].slice(0, 3).join('-').slice(0, 60) || 'journey';
}
