/** Finds the configuration and the layers of an image, in an OCI layout or among the files that `docker save` writes. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { z } from 'zod';
import { UserError } from '../../../plan/user-error.ts';
import { damaged, healthCommand, type ImageDefaults, LIMITS, pastLimit } from './image.ts';

/** Gives the real path of a file in the archive or layout, if it is there. */
export type Parts = (name: string) => string | undefined;

export interface Manifest {
  readonly digest: string;
  readonly defaults: ImageDefaults;
  /** `digest` is that of the layer after decompression. */
  readonly layers: readonly { readonly real: string; readonly digest: string }[];
}

interface Candidate {
  readonly tags: readonly string[];
  readonly config: string;
  /** As an index gives it, such as `v3`. */
  readonly variant?: string | undefined;
  readonly layers: readonly string[];
}

const PLATFORM = 'linux/amd64';
const MANIFESTS_MAX = 1_000;
const DIGEST = z.string().regex(/^sha256:[0-9a-f]{64}$/, 'expected a SHA-256 digest');
const TEXT = z.string().refine((text) => !text.includes('\0'), 'expected a text without a NUL');
const WORDS = z.array(TEXT).nullish();
const DESCRIPTOR = z.object({
  digest: DIGEST,
  annotations: z.record(z.string(), z.string()).nullish(),
  platform: z.object({ os: z.string(), architecture: z.string(), variant: z.string().nullish() }).nullish(),
});
const OCI_DOCUMENT = z.object({
  manifests: z.array(DESCRIPTOR).nullish(),
  config: DESCRIPTOR.optional(),
  layers: z.array(DESCRIPTOR).nullish(),
});
const DOCKER_MANIFEST = z.array(z.object({ Config: z.string(), RepoTags: WORDS, Layers: WORDS }));
const SETTINGS = z.object({
  Entrypoint: WORDS,
  Cmd: WORDS,
  Env: WORDS,
  User: TEXT.nullish(),
  WorkingDir: TEXT.nullish(),
  StopSignal: TEXT.nullish(),
  Volumes: z.record(z.string(), z.unknown()).nullish(),
  Healthcheck: z.object({ Test: WORDS }).nullish(),
});
const CONFIG = z.object({
  os: z.string(),
  architecture: z.string(),
  variant: z.string().nullish(),
  config: SETTINGS.nullish(),
  rootfs: z.object({ diff_ids: z.array(DIGEST).nullish() }),
});

const blobOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(':', '/')}`;
const listed = (texts: Iterable<string>): string => [...new Set(texts)].join(', ').replace(/\p{Cc}/gu, ' ');

/** The level of x86-64 that a variant such as `v3` needs. */
const levelOf = (variant: string | null | undefined): number => Number(/\d+/.exec(variant ?? '')?.[0] ?? 1);

function realPathOf(parts: Parts, name: string): string {
  const real = parts(name);
  if (real === undefined) throw damaged(`it lacks the file ${listed([name])}`);
  return real;
}

function readDocument<Value>(parts: Parts, name: string, form: z.ZodType<Value>): Value & { digest: string } {
  const real = realPathOf(parts, name);
  const title = listed([name]);
  if (statSync(real).size > LIMITS.documentBytes) throw pastLimit(`${LIMITS.documentBytes / 2 ** 20} MiB in ${title}`);
  const bytes = readFileSync(real);
  const sum = hash('sha256', bytes);
  const promised = /([0-9a-f]{64})(\.json)?$/.exec(name)?.[1] ?? sum;
  if (sum !== promised) throw damaged(`${title} has the wrong digest sha256:${sum}`);
  try {
    return Object.assign(form.parse(JSON.parse(bytes.toString()))!, { digest: `sha256:${sum}` });
  } catch (error) {
    const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
    throw damaged(issue ? `${title}: ${listed([issue.path.join('.')])}: ${issue.message}` : `${title} is not JSON`);
  }
}

/** The manifests of other platforms are often absent, so they are only noted in `platforms`. */
function ociCandidates(parts: Parts, platforms: Set<string>): Candidate[] {
  const candidates: Candidate[] = [];
  const queue: (Pick<Candidate, 'tags' | 'variant'> & { name: string })[] = [{ name: 'index.json', tags: [] }];
  for (const { name, tags, variant } of queue) {
    if (queue.length > MANIFESTS_MAX) throw pastLimit(`${MANIFESTS_MAX} manifests`);
    const { manifests, config, layers } = readDocument(parts, name, OCI_DOCUMENT);
    if (config !== undefined)
      candidates.push({ tags, variant, config: blobOf(config), layers: (layers ?? []).map(blobOf) });
    for (const each of manifests ?? []) {
      const platform = each.platform ? `${each.platform.os}/${each.platform.architecture}` : PLATFORM;
      const names = ['org.opencontainers.image.ref.name', 'io.containerd.image.name'];
      const own = names.flatMap((key) => each.annotations?.[key] ?? []);
      const next = { name: blobOf(each), tags: [...tags, ...own], variant: each.platform?.variant ?? variant };
      const isSavedWithout =
        parts(next.name) === undefined &&
        (parts('manifest.json') !== undefined || (each.platform && manifests!.length > 1));
      if (platform !== PLATFORM) platforms.add(platform);
      else if (!isSavedWithout) queue.push(next);
    }
  }
  return candidates;
}

function candidatesIn(parts: Parts, platforms: Set<string>): Candidate[] {
  if (parts('manifest.json') !== undefined) {
    const saved = readDocument(parts, 'manifest.json', DOCKER_MANIFEST).map(({ RepoTags, Config, Layers }) => ({
      tags: RepoTags ?? [],
      config: Config,
      layers: Layers ?? [],
    }));
    if (parts('index.json') === undefined) return saved;
    // containerd lists there only the platform that suits the machine which has saved the archive.
    const isWhole = ({ config, layers }: Candidate): boolean =>
      [config, ...layers].every((name) => parts(name) !== undefined);
    const indexed = ociCandidates(parts, platforms).filter(isWhole);
    const variantOf = ({ config }: Candidate) => indexed.find((each) => each.config === config)?.variant;
    const namesOfOnly = saved.length === 1 ? saved[0]!.tags : [];
    return [
      ...saved.map((each) => ({ ...each, variant: variantOf(each) })),
      ...indexed.map((each) => ({ ...each, tags: [...each.tags, ...namesOfOnly] })),
    ];
  }
  if (parts('index.json') !== undefined) return ociCandidates(parts, platforms);
  throw new UserError(
    'it has neither manifest.json nor index.json',
    'name an archive of docker save (not of docker export), an OCI archive or an OCI layout',
  );
}

function defaultsOf(settings: z.output<typeof SETTINGS>): ImageDefaults {
  const variables = (settings.Env ?? []).filter((pair) => pair.includes('='));
  return {
    entrypoint: settings.Entrypoint ?? [],
    command: settings.Cmd ?? [],
    env: Object.fromEntries(variables.map((pair) => pair.split(/=(.*)/s, 2))),
    user: settings.User || '0',
    workingDir: settings.WorkingDir || '/',
    volumes: Object.keys(settings.Volumes ?? {}).sort(),
    stopSignal: settings.StopSignal || 'SIGTERM',
    healthCheck: healthCommand(settings.Healthcheck?.Test ?? []),
  };
}

/** `tag` chooses among several images, and is '' otherwise. */
export function readManifest(parts: Parts, tag: string): Manifest {
  const platforms = new Set<string>();
  const all = candidatesIn(parts, platforms);
  const isMeant = (name: string): boolean => name === tag || name.endsWith(`/${tag}`) || name.endsWith(`:${tag}`);
  const exact = all.filter(({ tags }) => tags.includes(tag));
  const tagged = exact.length > 0 ? exact : all.filter(({ tags }) => tag === '' || tags.some(isMeant));
  const remedy = `end its path with # and one of its tags: ${listed(all.flatMap(({ tags }) => tags)) || 'it has none'}`;
  if (tagged.length === 0 && all.length > 0) throw new UserError(`it has no image with the tag ${tag}`, remedy);
  const read = tagged.map(({ config, layers, variant }) => {
    const document = readDocument(parts, config, CONFIG);
    return { ...document, layers, level: levelOf(variant ?? document.variant) };
  });
  // The plainest variant runs on every processor.
  const [chosen, ...others] = read
    .filter(({ os, architecture }) => `${os}/${architecture}` === PLATFORM)
    .sort((one, other) => one.level - other.level);
  if (chosen === undefined) {
    for (const { os, architecture } of read) platforms.add(`${os}/${architecture}`);
    if (platforms.size === 0) throw damaged('it lists no image');
    const problem = `it is for the architecture ${listed(platforms)}, and only ${PLATFORM} runs`;
    throw new UserError(problem, `build or pull it with --platform ${PLATFORM}`);
  }
  if (others.some(({ digest, level }) => digest !== chosen.digest && level === chosen.level))
    throw new UserError('it holds several images', remedy);
  const digests = chosen.rootfs.diff_ids ?? [];
  if (chosen.layers.length > LIMITS.layers) throw pastLimit(`${LIMITS.layers} layers`);
  if (digests.length !== chosen.layers.length)
    throw damaged(`its manifest lists ${chosen.layers.length} layers, and its configuration lists ${digests.length}`);
  return {
    digest: chosen.digest,
    defaults: defaultsOf(chosen.config ?? {}),
    layers: chosen.layers.map((name, at) => ({ real: realPathOf(parts, name), digest: digests[at]! })),
  };
}
