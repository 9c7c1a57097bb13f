import { createRequire } from 'node:module';
import { extname } from 'node:path';
import type * as Compose from './compose.ts';
import type * as Kubernetes from './kubernetes/kubernetes.ts';
import type { Entry } from './programs.ts';

/** Other configs need not wait for a reader to load. */
const load = <Module>(name: string): Module => createRequire(import.meta.url)(`./${name}${extname(import.meta.url)}`);

/** The services and jobs of a Compose file, or of several that are merged, for `defineSystem` (docs/reference/images.md). */
export function compose(files: Entry | readonly Entry[], options: Compose.ComposeOptions = {}): Compose.Composed {
  const { composed, projectOf } = load<typeof Compose>('compose');
  return composed(projectOf(files, options), options);
}

/** The same for Kubernetes manifests, a folder of them, a chart or a kustomization (docs/reference/kubernetes.md). */
export function kubernetes(
  files: Entry | readonly Entry[],
  options: Kubernetes.KubernetesOptions = {},
): Kubernetes.Deployed {
  const { deployed, manifestsOf } = load<typeof Kubernetes>('kubernetes/kubernetes');
  return deployed(manifestsOf(files, options), options);
}
