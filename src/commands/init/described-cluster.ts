/** What `init` writes and reports for a cluster that a Compose file or manifests describe. The config reads those at every run. */
import { relative } from 'node:path';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { Files } from '../../system/project/files.ts';
import { commandOf, quoted } from '../../system/project/names.ts';
import type { InitOptions } from '../../system/project/options.ts';
import { toolingOf } from '../../system/project/package.ts';
import { BUILD_SCRIPT } from './cluster-jobs.ts';
import { writeTypes } from './editor-types.ts';
import {
  adapterTemplate,
  CLUSTER_CONFIG,
  kindText,
  languageOf,
  readTemplate,
  SET_UP_NOTE,
  untriedReport,
} from './languages.ts';
import { buildScript } from './linux-project.ts';

interface DescribedCluster {
  readonly template: string;
  /** For the template's `$NAME` and their like. */
  readonly values: Readonly<Record<string, string>>;
  readonly build: readonly string[];
  readonly found: Readonly<Record<string, string>>;
  readonly notes: readonly string[];
  readonly missing: readonly string[];
  /** Throws what the reader refuses. */
  check(): unknown;
}

/** A path as the first argument of `new URL`. */
export const quotedPath = (path: string): string =>
  quoted(`./${relative('.', path).split('/').map(encodeURIComponent).join('/')}`);

export function initialiseDescribed(cluster: DescribedCluster, options: InitOptions) {
  const adapter = adapterTemplate(languageOf(options) ?? 'javascript', options.workload);
  const values: Record<string, string> = { ...cluster.values, KIND: kindText(options), ADAPTER: adapter.expression };
  const [files, tooling] = [new Files(), toolingOf(options.manager)];
  files.write(
    CLUSTER_CONFIG,
    writeTypes(files, tooling) +
      readTemplate(cluster.template).replace(/\$([A-Z]+)/g, (_, key: string) => values[key]!),
  );
  for (const [path, text] of adapter.texts) files.write(path, text);
  files.write(BUILD_SCRIPT, buildScript([...cluster.build, ...adapter.build]));
  const firedrill = commandOf({ tooling });
  // This comes after the config is written, because a refusal can be settled there.
  try {
    cluster.check();
  } catch (error) {
    if (!isUserError(error)) throw error;
    throw new UserError(
      error.message,
      `init has written ${CLUSTER_CONFIG}; settle the above, and run ${firedrill} boot`,
    );
  }
  const missing = [
    ...cluster.missing,
    `Watch the cluster start with ${firedrill} boot.`,
    `Complete the places marked FILL IN in ${adapter.texts[0]![0]}.`,
    ...(adapter.build.length > 0 ? [`Build the adapter with sh ${BUILD_SCRIPT}.`] : []),
  ];
  return untriedReport(files, firedrill, { found: cluster.found, notes: [...cluster.notes, SET_UP_NOTE], missing });
}
